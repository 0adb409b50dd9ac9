"""The audit log: a hash chain per team, in which each event includes its predecessor's digest.

Saving a plan writes no event. A plan's revisions form a separate chain
(``services.plans.revisions``), and an event about a plan includes the digest of its latest
revision. As a result, saves of different plans never wait for each other.

Personal data in an event can be erased without breaking the chain, because the chain only covers a
salted digest of it. Once the salt is deleted, nobody can test names against that digest. Every
erasure is itself an event, and ``audit_verification`` reports text that is missing without
such an event as tampering.
"""

import datetime
import hashlib
import json
import re
import secrets
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Self
from uuid import UUID

from django.db import transaction
from django.db.models import Case, CharField, F, QuerySet, Value, When
from django.db.models.functions import Concat
from django.utils import timezone

from planner.models import Event, EventChain, Plan as PlanRow, Revision, Team, User
from planner.services.outages import if_possible
from planner.services.text_matching import contains_text

START = "0" * 64  # the digest that precedes the first entry of a chain
ERASED = "words.erased"
SPLIT = "plan.split"  # a plan's earlier history was split off into a separate plan
REWRITTEN = "plan.rewritten"  # an erased client's name was removed from a plan's history
BLANK = {"who": "", "words": "", "plan_title": "", "detail": {}, "salt": ""}
SAVED = "plan.saved"
DOWNLOADED = "file.downloaded"
EVIDENCE_REMOVED = "evidence.removed"
# Event kinds that only team owners see: invitations, sign-ins, API tokens and webhooks.
FOR_OWNERS = r"^(invitation|session|token|webhook)\."
# The groups are the scheme and the host.
URL_PATTERN = re.compile(r"(https?://)(?:[^\s/@]*@)?([^\s/?#]+)[^\s”]*")
COLUMNS = ("at", "number", "kind", "who", "words", "plan_title", "plan_code", "sha256")
FORMER_MEMBER = "Former member"


@transaction.atomic
def record(
    *,
    team: Team,
    kind: str,
    text: str,
    by: User | None = None,
    who: str = "",
    plan: PlanRow | None = None,
    **detail: Any,
) -> Event:
    """Append an event to a team's audit log, and return the event.

    Call this last in the transaction that the event describes. ``kind`` is an event type of the
    form ``noun.verb``, such as ``link.made``. ``by`` is the user who acted, and ``who`` is the name
    of a person who acted without an account. ``text`` describes the action and is displayed after
    that person's name. URLs in ``text`` are cut down to their host, because the rest is often
    secret. ``detail`` must be plain JSON without secrets.
    """
    event = Event(
        by=by,
        who=(who or _format_actor(by))[:200],
        kind=kind,
        words=URL_PATTERN.sub(r"\1\2", text),
        plan_code=plan.code if plan else None,
        plan_history=plan.history_sha256 if plan else None,
        plan_title=plan.title if plan else "",
        detail=detail,
    )
    return _append(team.pk, event)


def record_for_owners(
    user: User, *, kind: str, text: str, by: User | None = None, who: str = ""
) -> None:
    """Log an event about a user's account in the audit log of each of the user's teams.

    The event type ``kind`` must match the ``FOR_OWNERS`` pattern, so that only team owners see the
    event. The other arguments work as in ``record``.
    """
    for team in Team.objects.of(user).order_by("pk"):
        record(team=team, kind=kind, text=text, by=by, who=who)


def erase_events(*, events: QuerySet[Event], by: User | None) -> int:
    """Erase the personal data in these audit events, and return how many events were changed.

    This is done at a client's request. The audit log's hash chains stay valid. The erasure is
    logged as one new event per affected plan.
    """
    with transaction.atomic():
        erasable = events.exclude(salt="").exclude(kind=ERASED).order_by()
        teams_and_plans = sorted(set(erasable.values_list("team_id", "plan_code")), key=str)
        count = erasable.update(**BLANK)
        for team_id, code in teams_and_plans:
            event = Event(
                by=by,
                who=_format_actor(by)[:200],
                kind=ERASED,
                words="erased the text of activity entries",
            )
            event.plan_code = code
            _append(team_id, event)
    return count


def _format_actor(by: User | None) -> str:
    return f"{by.name} <{by.email}>" if by and by.name else str(by or "Clusterwright")


def _append(team: int, event: Event) -> Event:
    locked_chain = EventChain.objects.select_for_update(no_key=True).filter(team_id=team)
    chain = locked_chain.first()
    if chain is None:
        EventChain.objects.get_or_create(team_id=team, defaults={"sha256": START})
        chain = locked_chain.get()
    event.team_id = team
    event.number = chain.number + 1
    event.at = timezone.now()
    event.salt = secrets.token_hex(16)
    event.words_sha256 = event_text_digest(event)
    event.sha256 = digest(event, chain.sha256)
    event.save(force_insert=True)
    EventChain.objects.filter(team_id=team).update(number=event.number, sha256=event.sha256)
    return event


def event_text_digest(event: Event) -> str:
    """Return the salted SHA-256 digest of an event's erasable text fields."""
    return digest_of([event.salt, event.who, event.words, event.plan_title, event.detail])


def digest(event: Event, before: str) -> str:
    """Return an event's SHA-256 digest, chained to the previous event's digest ``before``."""
    plan = [str(event.plan_code or ""), event.plan_history]
    when = [event.number, event.at.isoformat()]
    return digest_of([before, *when, event.by_id, event.kind, *plan, event.words_sha256])


def digest_of(content: list[Any]) -> str:
    """Return the SHA-256 digest of plain values serialized as canonical JSON."""
    text = json.dumps(content, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


@dataclass(frozen=True, slots=True)
class Activity:
    """An entry in a team's activity list: either an audit event or a plan save.

    ``number`` and ``sha256`` identify the entry in its hash chain, which is the team's for an event
    and the plan's for a save.
    """

    timestamp: datetime.datetime
    number: int
    kind: str
    who: str
    text: str
    plan_title: str
    plan_code: UUID | None
    sha256: str | None

    @classmethod
    def of(cls, row: Iterable[Any]) -> Self:
        """Build an ``Activity`` from a row returned by ``activities``."""
        return cls(*row)

    @property
    def name(self) -> str:
        """Return the person's name without their email address."""
        return self.who.partition(" <")[0] or FORMER_MEMBER

    @property
    def description(self) -> str:
        """Return a description of the action, for display after the person's name."""
        if self.kind == SAVED:
            return f"saved revision {self.number}: {self.text}"
        return self.text or "(text erased)"


def activities(team: Team, *, query: str = "", owner: bool) -> QuerySet[Any, tuple[Any, ...]]:
    """Return a team's audit events and plan saves as tuples for ``Activity.of``, newest first.

    ``query`` is search text to find in the acting person's name, the description or the plan title.
    Set ``owner`` if the viewer is a team owner. Only then are invitation, session, token and
    webhook events included.
    """
    events = Event.objects.filter(team=team)
    if not owner:
        events = events.exclude(kind__regex=FOR_OWNERS)
    saves = Revision.objects.filter(plan__team=team).annotate(
        at=F("made_at"),
        kind=Value(SAVED, CharField()),
        who=_author(),
        words=F("summary"),
        plan_title=F("plan__title"),
        plan_code=F("plan__code"),
    )
    if query:
        matches = contains_text(query, "who", "words", "plan_title")
        events = events.filter(matches)
        saves = saves.filter(matches)
    events_and_saves = (
        events.order_by()
        .values_list(*COLUMNS)
        .union(saves.order_by().values_list(*COLUMNS), all=True)
    )
    return events_and_saves.order_by("-at", "-number")


def _author() -> Case:
    """Return a query expression that formats a revision's author as the audit log does."""
    parts = ("author__name", Value(" <"), "author__email", Value(">"))
    return Case(
        When(author=None, then=Value(FORMER_MEMBER)),
        When(author__name="", then=F("author__email")),
        default=Concat(*parts, output_field=CharField()),
        output_field=CharField(),
    )


def all_activity(team: Team) -> Iterator[Activity]:
    """Return a team's complete activity, including owner-only events, newest first."""
    return map(Activity.of, activities(team, owner=True).iterator(chunk_size=1000))


def record_removed_evidence(*, plan: PlanRow, what: str, by: User, **detail: Any) -> None:
    """Log that a user removed a report, build log or build step completion mark from a plan.

    ``what`` describes the removed item and follows the word "removed" in the audit log.
    """
    record(
        team=plan.team, kind=EVIDENCE_REMOVED, text=f"removed {what}", by=by, plan=plan, **detail
    )


def record_download(*, team: Team, name: str, by: User, plan: PlanRow | None = None) -> None:
    event_text = f"downloaded \u201c{name}\u201d"
    with if_possible(f"{by} {event_text}"):
        record(team=team, kind=DOWNLOADED, text=event_text, by=by, plan=plan)

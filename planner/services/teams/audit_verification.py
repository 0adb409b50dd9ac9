"""Verifies the hash chains of audit events and plan revisions to detect tampering."""

from collections.abc import Iterator
from dataclasses import dataclass
from uuid import UUID

from planner.engine.plan_json import fingerprint_of
from planner.models import Event, EventChain, Plan as PlanRow, Team
from planner.services.plans.revisions import chain_digest
from planner.services.teams.audit import (
    BLANK,
    ERASED,
    REWRITTEN,
    SPLIT,
    START,
    digest,
    event_text_digest,
)

CHANGED = "or an earlier entry has been altered"
CHUNK_SIZE = 2000


@dataclass(frozen=True, slots=True)
class BrokenLink:
    """The first invalid entry in a hash chain, and the reason why it is invalid."""

    number: int
    reason: str


def first_broken_event(team: Team) -> BrokenLink | None:
    """Verify a team's audit log and return the first broken link, or None if it is intact.

    An event's text may be erased, but only if a later ``ERASED`` event for the same plan says so.
    """
    previous_digest = START
    number = 0
    unrecorded_erasures: dict[UUID | None, int] = {}  # number of the first erased event, by plan
    for event in _events(team):
        number += 1
        if event.number != number:
            return BrokenLink(number, "is missing")
        if event.sha256 != digest(event, previous_digest):
            return BrokenLink(number, CHANGED)
        if not _has_original_text(event):
            return BrokenLink(number, "no longer matches the text that was originally recorded")
        if event.erased:
            unrecorded_erasures.setdefault(event.plan_code, number)
        if event.kind == ERASED:
            unrecorded_erasures.pop(event.plan_code, None)
        previous_digest = event.sha256
    if unrecorded_erasures:
        return BrokenLink(
            min(unrecorded_erasures.values()), "is missing its text, but no erasure was recorded"
        )
    return _check_chain_end(team, number, previous_digest)


def _events(team: Team) -> Iterator[Event]:
    return Event.objects.filter(team=team).order_by("number").iterator(chunk_size=CHUNK_SIZE)


def _has_original_text(event: Event) -> bool:
    if event.erased:
        return all(getattr(event, name) == blank_value for name, blank_value in BLANK.items())
    return event.words_sha256 == event_text_digest(event)


def _check_chain_end(team: Team, number: int, sha256: str) -> BrokenLink | None:
    """Return a ``BrokenLink`` if the team's audit log does not end where it should, or None.

    ``number`` and ``sha256`` identify the last event found in the log. They must match the values
    stored in the team's ``EventChain`` row.
    """
    chain = EventChain.objects.filter(team=team).first()
    last_number, last_digest = (chain.number, chain.sha256) if chain else (0, START)
    if last_number > number:
        return BrokenLink(number + 1, "is missing")
    if last_number < number or last_digest != sha256:
        return BrokenLink(max(last_number, 1), "does not match the last event that was recorded")
    return None


def first_broken_revision(row: PlanRow) -> BrokenLink | None:
    """Verify a plan's revision chain and return the first broken link, or None if it is intact.

    Verification starts at the first revision that has a digest. The chain must end at the plan's
    current version and must match the audit events about the plan.
    """
    previous_digest: str | None = None
    number = row.history_from - 1
    revision_digests: set[str] = set()
    for revision in row.revisions.order_by("number").iterator(chunk_size=CHUNK_SIZE):
        number += 1
        if revision.number != number:
            return BrokenLink(number, "is missing")
        if revision.sha256 is None and previous_digest is None:
            continue  # saved before hash chains were introduced
        is_author_deleted = revision.author_id is None
        has_original_author = is_author_deleted or revision.author_id == revision.author_number
        expected_digest = chain_digest(revision, previous_digest)
        if revision.sha256 != expected_digest or not has_original_author:
            return BrokenLink(number, CHANGED)
        previous_digest = expected_digest
        revision_digests.add(expected_digest)
    if number < row.version:
        return BrokenLink(number + 1, "is missing")
    if number > row.version or previous_digest != row.history_sha256:
        return BrokenLink(max(row.version, 1), "does not match the last revision that was saved")
    return _check_event_references(row, revision_digests)


def first_broken_release(row: PlanRow) -> BrokenLink | None:
    """Return a ``BrokenLink`` for the plan's first release that does not match its revision.

    The content fingerprint stored with each release must equal that of the released revision.
    Return None if all releases match.
    """
    for release in row.releases.without_prices().select_related("revision").order_by("number"):
        if release.fingerprint != fingerprint_of(release.revision.digests):
            return BrokenLink(release.number, "does not match the revision it was published from")
    return None


def _check_event_references(row: PlanRow, revision_digests: set[str]) -> BrokenLink | None:
    """Return a ``BrokenLink`` if an audit event refers to a revision that the plan lacks.

    Return None otherwise. ``revision_digests`` holds the digests of the plan's revisions. If the
    history was split or rewritten, earlier events refer to the old hash chain and are skipped.
    """
    events = Event.objects.filter(plan_code=row.code)
    last_rewrite = events.filter(kind__in=(SPLIT, REWRITTEN)).order_by("-at").first()
    if last_rewrite is not None:
        events = events.filter(at__gte=last_rewrite.at)
    elif row.history_from > 1:  # a copied option inherits the history of a plan that was split
        split = Event.objects.filter(kind=SPLIT, plan_history__in=revision_digests)
        if not split.exists():
            return BrokenLink(1, "is missing")
    referenced_digests = events.exclude(plan_history=None).values_list("plan_history", flat=True)
    if revision_digests.issuperset(referenced_digests.order_by().distinct()):
        return None
    return BrokenLink(1, "and later revisions do not match the team's audit log")

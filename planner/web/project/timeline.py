"""The events that History lists between a plan's revisions, as far as the reader may see them."""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from django.db.models import Q
from django.urls import reverse
from django.utils.text import capfirst

from planner.models import Action, ClientReply, Event, NewDates, Plan as PlanRow, User
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.build.validation import files_of, report_state
from planner.services.clients.client_change import since_client_change
from planner.services.comments import comments_on
from planner.services.links.client_replies import describe_reply
from planner.services.links.proposal_links import proposals_of
from planner.services.offers.history import PriceChange, offer_history
from planner.services.offers.storing import current_offer
from planner.services.releases import visible_releases
from planner.services.teams.audit import FOR_OWNERS, FORMER_MEMBER
from planner.web.parts.grid.comment_targets import CommentTarget
from planner.web.parts.plan_access import OpenedPlan

# What only the audit log knows: the kind and title of an entry, by the event's type or its noun
LOGGED = {
    "plan.stage": ("stage", "Project"),
    "plan.owner": ("stage", "Project"),
    "evidence": ("evidence", "Build"),
    "link": ("sharing", "Link"),
    "guest": ("sharing", "Guest"),
    "invitation": ("invitation", "Invitation"),
}


@dataclass(frozen=True, slots=True)
class JobEvent:
    kind: str
    at: datetime.datetime
    by: User | str | None
    title: str
    text: str = ""
    url: str = ""
    quote: str = ""
    price_changes: Sequence[PriceChange] = ()

    @property
    def who(self) -> str:
        return str(self.by or FORMER_MEMBER)


def job_events(opened: OpenedPlan, options: Sequence[PlanRow]) -> list[JobEvent]:
    """Return the events in no order. ``options`` are the project's plans that the user may read."""
    events = [*_releases(opened), *_reports(opened), *_comments(opened, options)]
    if not opened.is_guest:
        events += [*_proposal_edits(opened), *_client_events(opened), *_logged(opened, options)]
    return events


def _releases(opened: OpenedPlan) -> Iterator[JobEvent]:
    for release in visible_releases(opened.row, for_guest=opened.is_guest):
        kind, route = "release", "plan-documents"
        text = f"Published: {release.get_status_display().lower()}"
        if release.has_prices:
            kind, route, text = "proposal", "plan-proposal-send", "Published"
        url = reverse(route, args=[opened.row.code])
        yield JobEvent(kind, release.released_at, release.released_by, release.title, text, url)
        if release.withdrawn_at:
            yield JobEvent(
                kind, release.withdrawn_at, release.withdrawn_by, release.title, "Withdrawn", url
            )


def _reports(opened: OpenedPlan) -> Iterator[JobEvent]:
    for file in opened.filter_visible(files_of(opened.row)):
        text = f"Uploaded: {report_state(file.counts)}"
        url = file.get_absolute_url()
        yield JobEvent("report", file.uploaded_at, file.uploaded_by, "Validation report", text, url)


def _comments(opened: OpenedPlan, options: Sequence[PlanRow]) -> Iterator[JobEvent]:
    comments = comments_on(options, for_guest=opened.is_guest).filter(deleted_at=None)
    page_url = reverse("plan-comments", args=[opened.row.code])
    for comment in comments.select_related("by", "thread", "plan"):
        topic = f"On {CommentTarget.of(comment.thread or comment).label}"
        topic += f", {comment.plan.part}" if len(options) > 1 else ""
        url = f"{page_url}#c-{comment.pk}"
        yield JobEvent("comment", comment.made_at, comment.by, "Comment", topic, url, comment.text)


def _proposal_edits(opened: OpenedPlan) -> Iterator[JobEvent]:
    stored = current_offer(opened.row)
    url = reverse("plan-proposal-edit-prices", args=[opened.row.code], fragment="revisions")
    for revision, changes in offer_history(stored) if stored else ():
        yield JobEvent(
            "proposal-edit",
            revision.made_at,
            revision.author,
            f"Proposal revision {revision.number}",
            revision.summary,
            url,
            price_changes=changes,
        )


def _client_events(opened: OpenedPlan) -> Iterator[JobEvent]:
    first, code = opened.row.proposal_plan, opened.row.code
    url = reverse("plan-proposal-send", args=[code])
    replies = ClientReply.objects.filter(link__plan=first).select_related("release")
    for reply in since_client_change(replies.defer("page", *LARGE_OF_RELEASE), first):
        text = capfirst(describe_reply(reply))
        yield JobEvent("reply", reply.at, str(reply), "Client's reply", text, url, reply.text)
    new_dates = NewDates.objects.filter(release__in=proposals_of(first))
    for sent in new_dates.select_related("sent_by").defer("document"):
        yield JobEvent(
            "new-dates", sent.sent_at, sent.sent_by, "New dates", "Published", url, sent.note
        )


def _logged(opened: OpenedPlan, options: Sequence[PlanRow]) -> Iterator[JobEvent]:
    first = opened.row.proposal_plan
    # A former team keeps whom it gave access, and what it did for a former client.
    moves_with_plan = Q(kind__regex=r"^(plan|evidence)\.", at__gte=first.created_at)
    codes = PlanRow.objects.filter(pk__in=[row.pk for row in options]).values("code")
    events = Event.objects.filter(plan_code__in=codes)
    events = events.filter(Q(team=first.team_id) | moves_with_plan)
    events = events.filter(kind__regex=f"^({'|'.join(LOGGED)})").exclude(salt="").exclude(by=None)
    if first.client_since_at:
        events = events.filter(at__gte=first.client_since_at)
    if Action.MANAGE not in opened.team_may:
        events = events.exclude(kind__regex=FOR_OWNERS)
    for event in events.select_related("by"):
        kind, title = LOGGED.get(event.kind) or LOGGED[event.kind.partition(".")[0]]
        yield JobEvent(kind, event.at, event.by, title, capfirst(event.words))

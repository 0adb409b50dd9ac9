"""The recent activity feed of a plan: saves, comments, releases and client replies."""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from django.urls import reverse

from planner.models import Action, ClientReply, NewDates, Plan as PlanRow, User
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.client_replies import describe_reply
from planner.services.clients.client_change import change_text, since_client_change
from planner.services.comments import comments_on
from planner.services.plans.summaries import without_bookkeeping
from planner.services.proposal_links import proposals_of
from planner.web.grid.comment_targets import CommentTarget
from planner.web.plan_access import OpenedPlan, first_revision, visible_revisions

SHOWN = 5


@dataclass(frozen=True, slots=True)
class Event:
    """An entry in a plan's activity feed, with its time, author and a link to the details."""

    timestamp: datetime.datetime
    by: User | str | None
    title: str
    url: str
    text: str


def recent_events(opened: OpenedPlan, options: Sequence[PlanRow]) -> list[Event]:
    """Return the most recent activity on a plan that the user may see, newest first.

    Comments are collected from all plans in ``options``, which holds the plan and its alternatives.
    The caller must pass only plans that the user may read.
    """
    events = [*_revisions(opened), *_comments(opened, options), *_releases(opened)]
    if not opened.is_guest:
        events += [*_proposals(opened), *_replies(opened)]
    return sorted(events, key=lambda event: event.timestamp, reverse=True)[:SHOWN]


def _revisions(opened: OpenedPlan) -> Iterator[Event]:
    first = first_revision(opened.row)
    url = reverse("plan-history-comparison", args=[opened.row.code])
    revisions = visible_revisions(opened.row).defer("digests")
    for revision in revisions.select_related("author")[:SHOWN]:
        title = f"Revision {revision.number}"
        yield Event(
            revision.made_at,
            revision.author,
            title,
            f"{url}?to={revision.number}",
            without_bookkeeping(change_text(revision, first)),
        )


def _comments(opened: OpenedPlan, options: Sequence[PlanRow]) -> Iterator[Event]:
    comments = comments_on(options, for_guest=opened.is_guest).filter(deleted_at=None)
    url = reverse("plan-comments", args=[opened.row.code])
    newest_comments = comments.select_related("by", "thread", "plan").order_by("-made_at")
    for comment in newest_comments[:SHOWN]:
        topic = CommentTarget.of(comment.thread or comment).label
        topic += f", {comment.plan.display_name}" if len(options) > 1 else ""
        yield Event(
            comment.made_at,
            comment.by,
            f"Comment on {topic}",
            f"{url}#c-{comment.pk}",
            comment.text,
        )


def _releases(opened: OpenedPlan) -> Iterator[Event]:
    url = reverse("plan-proposal-send", args=[opened.row.code])
    releases = opened.filter_visible(
        opened.row.releases.without_prices().select_related("issued_by")
    )
    for release in releases[:SHOWN]:
        yield Event(
            release.issued_at, release.issued_by, str(release), url, release.get_status_display()
        )


def _proposals(opened: OpenedPlan) -> Iterator[Event]:
    url = reverse("plan-proposal-send", args=[opened.row.code])
    for release in proposals_of(opened.row.proposal_plan).select_related("issued_by")[:SHOWN]:
        standing = (
            "" if release.standing == release.Standing.VALID else release.get_standing_display()
        )
        yield Event(release.issued_at, release.issued_by, release.title, url, standing)
    new_dates = NewDates.objects.filter(release__in=proposals_of(opened.row.proposal_plan))
    for sent in new_dates.select_related("sent_by").defer("document")[:SHOWN]:
        yield Event(sent.sent_at, sent.sent_by, "New dates", url, sent.note)


def _replies(opened: OpenedPlan) -> Iterator[Event]:
    """Yield an event for each recent client reply.

    Unread questions are omitted for users who can answer them, because they already appear as the
    next step.
    """
    row = opened.row.proposal_plan
    replies = ClientReply.objects.filter(link__plan=row).select_related("release")
    if Action.SHARE in opened.may:
        replies = replies.exclude(read_at=None, kind=ClientReply.Kind.QUESTION)
    for reply in since_client_change(replies.defer("page", *LARGE_OF_RELEASE), row)[:SHOWN]:
        page = "plan-proposal" if reply.release.has_prices else "plan-proposal-send"
        title = describe_reply(reply)
        title = title[:1].upper() + title[1:]
        yield Event(reply.at, str(reply), title, reverse(page, args=[opened.row.code]), reply.text)

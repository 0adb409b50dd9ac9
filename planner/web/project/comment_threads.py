"""Prepares comments and their replies for display to one user."""

from collections.abc import Sequence
from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.models import Action, Comment, Plan as PlanRow, User
from planner.services.comments import may_edit, text_with_mentions
from planner.services.plans.verdicts import report_of
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.grid.comment_targets import (
    CommentTarget,
)


@dataclass(frozen=True, slots=True)
class ShownComment:
    """A comment prepared for display. ``pieces`` splits its text into (text, is mention) pairs."""

    comment: Comment
    pieces: list[tuple[str, bool]]
    mine: bool
    editable: bool
    hidden: bool = False  # guests see the thread but not this comment


@dataclass(frozen=True, slots=True)
class Thread:
    """A comment with its replies and the part of the plan that it is about.

    If that part no longer exists, ``missing_reason`` says why. ``may_comment`` says whether the
    user may reply. It can differ between threads, because they may belong to different options
    (alternative plans for the same client), and a guest can have a different role in each.
    """

    first: ShownComment
    answers: tuple[ShownComment, ...]
    topic: CommentTarget
    url: str
    missing_reason: str
    may_comment: bool

    @property
    def comment(self) -> Comment:
        return self.first.comment


def build_threads(
    first_comments: Sequence[Comment], user: User, readers: Sequence[User], *, is_guest: bool
) -> list[Thread]:
    """Build a ``Thread`` for each of the ``first_comments``, as ``user`` sees it.

    ``readers`` are the users whose mentions are recognized in the text. A guest sees only the
    comments that are shared with guests.
    """
    row_by_id = {comment.plan_id: comment.plan for comment in first_comments}
    plan_by_id = {pk: row.document for pk, row in row_by_id.items()}
    report_by_id = {pk: report_of(row, plan_by_id[pk]) for pk, row in row_by_id.items()}
    commentable_plans = PlanRow.objects.allowed(user, Action.COMMENT).filter(pk__in=row_by_id)
    commentable_ids = set(commentable_plans.values_list("pk", flat=True))
    replies_by_thread = _visible_replies(first_comments, is_guest=is_guest)

    threads = []
    for comment in first_comments:
        if is_guest and not comment.for_guests:
            first = ShownComment(comment, [], mine=False, editable=False, hidden=True)
        else:
            first = _show_comment(comment, user, readers)
        replies = replies_by_thread.get(comment.pk, [])
        plan = plan_by_id[comment.plan_id]
        topic = CommentTarget.of(comment)
        thread = Thread(
            first=first,
            answers=tuple(_show_comment(reply, user, readers) for reply in replies),
            topic=topic,
            url=topic.url(PlanLinks(plan, comment.plan.code)),
            missing_reason=topic.explain_if_missing(plan, report_by_id[comment.plan_id]),
            may_comment=comment.plan_id in commentable_ids,
        )
        threads.append(thread)
    return threads


def _visible_replies(
    first_comments: Sequence[Comment], *, is_guest: bool
) -> dict[int | None, list[Comment]]:
    """Return the replies by the ID of their thread's first comment."""
    replies = Comment.objects.filter(thread__in=first_comments).select_related("by")
    if is_guest:
        replies = replies.filter(for_guests=True)
    return by_key((reply.thread_id, reply) for reply in replies)


def _show_comment(comment: Comment, user: User, readers: Sequence[User]) -> ShownComment:
    return ShownComment(
        comment,
        pieces=text_with_mentions(comment.text, readers),
        mine=comment.by_id == user.pk and not comment.deleted_at,
        editable=may_edit(comment, user),
    )

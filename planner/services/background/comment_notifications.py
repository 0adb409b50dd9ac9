"""Comment notification emails, queued when a comment is posted and sent in batches by a worker.

An email names the plans and sections and links to the comments. It never contains the comment text,
because plans are confidential and email is not.
"""

from collections.abc import Iterable
from datetime import datetime, time, timedelta

from django.conf import settings
from django.db import transaction
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.grouping import by_key
from planner.engine.core.sections import PAGE_TITLES
from planner.models import (
    Action,
    Comment,
    CommentEmailFrequency,
    CommentNotice,
    Plan as PlanRow,
    User,
)
from planner.services.background import mail

MORNING = time(6)  # time of the daily email, in the server's time zone
BATCH_SIZE = 20  # emails sent between two checks of the job queue


def queue_notifications(comment: Comment, people: Iterable[User]) -> None:
    """Queue a notification about the comment for each user in ``people`` who wants emails.

    Each notification becomes due at the next send time for that user's email frequency.
    """
    notices = [
        CommentNotice(comment=comment, user=user, due_at=next_send_time(user.comment_emails))
        for user in people
        if user.comment_emails != CommentEmailFrequency.NEVER
    ]
    CommentNotice.objects.bulk_create(notices, ignore_conflicts=True)


def next_send_time(choice: str | None) -> datetime:
    now = timezone.localtime()
    if choice != CommentEmailFrequency.DAILY:
        return now
    morning = timezone.make_aware(datetime.combine(now.date(), MORNING))
    return morning if now < morning else morning + timedelta(days=1)


@transaction.atomic
def choose_frequency(*, user: User, choice: str | None) -> None:
    """Set how often a user gets comment emails, and reschedule their queued notifications.

    A ``choice`` of None means immediately.
    """
    user.comment_emails = choice
    user.save(update_fields=["comment_emails"])
    waiting = CommentNotice.objects.filter(user=user)
    if choice == CommentEmailFrequency.NEVER:
        waiting.delete()
    else:
        waiting.update(due_at=next_send_time(choice))


def send_due() -> int:
    """Send one email to each user with due comment notifications, and return the number sent."""
    now = timezone.now()
    due_now = CommentNotice.objects.filter(due_at__lte=now)
    people = due_now.order_by("user").values_list("user", flat=True).distinct()
    return sum(_notify_user(pk, now) for pk in people[:BATCH_SIZE])


@transaction.atomic
def _notify_user(user_id: int, now: datetime) -> bool:
    """Email a user all due notifications and delete them from the queue, in one transaction.

    Return whether an email was sent.
    """
    locked_notices = CommentNotice.objects.select_for_update().filter(user=user_id, due_at__lte=now)
    queue = CommentNotice.objects.filter(pk__in=[notice.pk for notice in locked_notices])
    related = ("user", "comment__by", "comment__thread", "comment__plan")
    ordering = ("comment__plan__title", "comment__plan", "comment__made_at")
    notices = list(queue.select_related(*related).order_by(*ordering))
    queue.delete()
    if not notices:
        return False
    return _send_comment_email(notices[0].user, [notice.comment for notice in notices])


def _send_comment_email(user: User, comments: list[Comment]) -> bool:
    """Email a user about the comments they may still see, and return whether there were any."""
    comments = _visible_comments(user, comments)
    if not comments or not user.is_active:
        return False
    lines_by_plan = by_key((comment.plan, _describe_comment(comment)) for comment in comments)
    count = "1 new comment" if len(comments) == 1 else f"{len(comments)} new comments"
    plans = comments[0].plan.title if len(lines_by_plan) == 1 else f"{len(lines_by_plan)} plans"
    context = {
        "user": user,
        "plans": [
            (row.title, lines, absolute_url("plan-comments", row.code))
            for row, lines in lines_by_plan.items()
        ],
        "setting": absolute_url("account-notifications"),
    }
    mail.send(
        to=user.email, subject=f"{count} on {plans}", template="comments.txt", context=context
    )
    return True


def _visible_comments(user: User, comments: list[Comment]) -> list[Comment]:
    plan_ids = {comment.plan_id for comment in comments}
    readable_plans = PlanRow.objects.allowed(user, Action.READ).filter(pk__in=plan_ids)
    readable_ids = set(readable_plans.values_list("pk", flat=True))
    return [
        comment
        for comment in comments
        if comment.plan_id in readable_ids and not comment.deleted_at
    ]


def _describe_comment(comment: Comment) -> str:
    """Return the line of a notification email that says who commented on which plan section.

    It never includes the comment's text.
    """
    thread = comment.thread or comment
    place = PAGE_TITLES.get(thread.section, "the plan as a whole")
    action = "replied" if comment.thread_id else "commented"
    return f"{comment.by or 'A former member'} {action} on {place}"


def absolute_url(route: str, *args: object) -> str:
    """Return the absolute URL of a named Django route, given its URL arguments.

    The site's base URL comes from the settings, because a worker has no request.
    """
    site = settings.PUBLIC_URL or f"http://127.0.0.1:{settings.PORT}"
    return f"{site}{reverse(route, args=args)}"

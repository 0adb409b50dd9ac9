"""Tracks the @mentions that people have not seen yet, whether or not they also get an email."""

from collections.abc import Iterable, Sequence

from django.db.models import Exists, OuterRef, Q, QuerySet

from planner.models import Comment, Plan as PlanRow, Team, UnseenMention, User
from planner.services.clients.client_change import of_present_client


def update_mentions(
    comment: Comment, *, mentioned: Iterable[User], before: Iterable[User] = ()
) -> None:
    """Record whom a comment mentions, given whom it mentioned ``before`` it was edited."""
    people = set(mentioned) - {comment.by}
    comment.unseen_mentions.exclude(user__in=people).delete()
    added = [UnseenMention(comment=comment, user=user) for user in people.difference(before)]
    UnseenMention.objects.bulk_create(added, ignore_conflicts=True)


def unseen_mentions(user: User) -> QuerySet[Comment]:
    """Return the readable comments with a mention that the user has not seen, oldest first."""
    readable = PlanRow.objects.visible_to(user)
    comments = Comment.objects.filter(unseen_mentions__user=user, plan__in=readable)
    as_member = comments.filter(plan__team__in=Team.objects.of(user))
    as_guest = of_present_client(comments.filter(for_guests=True), "plan")
    return (as_member | as_guest).select_related("plan", "by").order_by("made_at", "pk")


def has_unseen_mention(user: User) -> Exists:
    """Return an annotation for threads that is true if one has a mention that is new to a user."""
    in_thread = Q(comment=OuterRef("pk")) | Q(comment__thread=OuterRef("pk"))
    return Exists(UnseenMention.objects.filter(in_thread, user=user))


def mark_seen(threads: Sequence[Comment], user: User) -> None:
    """Record that the user has seen the mentions in these threads."""
    in_threads = Q(comment__in=threads) | Q(comment__thread__in=threads)
    UnseenMention.objects.filter(in_threads, user=user).delete()

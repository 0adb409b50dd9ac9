"""Views for reading, writing, replying to and resolving the comments on a plan."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import BooleanField, ExpressionWrapper, Q
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from planner.models import Action, Comment, Guest, Plan as PlanRow, User
from planner.services import comments, mentions
from planner.services.comments import may_edit, mention_handles, plan_readers, text_with_mentions
from planner.services.outages import if_possible
from planner.services.plans.stored_plan import load_stored_plan
from planner.services.plans.verdicts import report_of
from planner.web.findings.fix_links import PlanLinks
from planner.web.findings.plan_pages import plan_page_context
from planner.web.grid.comment_targets import (
    CommentTarget,
    comment_target_choices,
    parse_comment_target,
)
from planner.web.http import PageRequest, wants_fragment
from planner.web.plan.comment_forms import CommentForm
from planner.web.plan_access import OpenedPlan, open_plan, recoverable_text_page

THREADS_PER_PAGE = 30
BESIDE_A_STEP = 10  # number of threads in a section's side panel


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

    If that part no longer exists, ``gone`` says why. ``may_comment`` says whether the user may
    reply. It can differ between threads, because they may belong to different options (alternative
    plans for the same client), and a guest can have a different role in each.
    """

    first: ShownComment
    answers: tuple[ShownComment, ...]
    topic: CommentTarget
    url: str
    gone: str
    may_comment: bool

    @property
    def comment(self) -> Comment:
        return self.first.comment


def threads(
    first_comments: Sequence[Comment], user: User, people: Iterable[User], *, guest: bool = False
) -> list[Thread]:
    """Build a ``Thread`` for each top-level comment in ``first_comments``, as ``user`` sees it.

    ``people`` are the users whose mentions are recognized in the text. If ``guest`` is true,
    comments that are not shared with guests are hidden.
    """
    rows = {comment.plan_id: comment.plan for comment in first_comments}
    plans = {
        pk: (load_stored_plan(row), report_of(row, load_stored_plan(row)))
        for pk, row in rows.items()
    }
    able = PlanRow.objects.allowed(user, Action.COMMENT).filter(pk__in=rows)
    commentable = set(able.values_list("pk", flat=True))
    everyone = list(people)

    def present_comment(comment: Comment) -> ShownComment:
        if guest and not comment.for_guests:
            return ShownComment(comment, [], mine=False, editable=False, hidden=True)
        is_mine = comment.by_id == user.pk and not comment.deleted_at
        return ShownComment(
            comment, text_with_mentions(comment.text, everyone), is_mine, may_edit(comment, user)
        )

    answers: dict[int | None, list[ShownComment]] = {}
    for comment in Comment.objects.filter(thread__in=first_comments).select_related("by"):
        if guest and not comment.for_guests:
            continue
        answers.setdefault(comment.thread_id, []).append(present_comment(comment))
    shown_threads = []
    for comment in first_comments:
        topic, (plan, report) = CommentTarget.of(comment), plans[comment.plan_id]
        url = topic.url(PlanLinks(plan, comment.plan.code))
        replies, may_comment = tuple(answers.get(comment.pk, ())), comment.plan_id in commentable
        shown_threads.append(
            Thread(
                present_comment(comment),
                replies,
                topic,
                url,
                topic.explain_if_missing(plan, report),
                may_comment,
            )
        )
    return shown_threads


@recoverable_text_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """List a plan's comments with new mentions and open threads first, or post a new comment.

    This view serves both the Comments page and the side panel of a section.
    """
    opened = open_plan(request, code, Action.COMMENT if request.method == "POST" else Action.READ)
    if request.method != "POST":
        topic = parse_comment_target(request.GET, opened.plan, opened.report) or CommentTarget()
        return _render_comments(request, opened, topic, CommentForm())
    form = CommentForm(request.POST)
    target_query = QueryDict(request.POST.get("about", "")[:2000])
    topic_now = parse_comment_target(target_query, opened.plan, opened.report)
    if topic_now is None:
        form.add_error(None, "The topic that you selected has changed. Select a topic again.")
    if topic_now is None or not form.is_valid():
        return _render_comments(request, opened, topic_now or CommentTarget(), form)
    comment = comments.start_thread(
        row=opened.row,
        text=form.cleaned_data["text"],
        by=request.user,
        section=topic_now.section,
        subject=topic_now.subject,
        field=topic_now.field,
        rule=topic_now.rule,
        for_guests=form.cleaned_data["for_guests"],
    )
    if wants_fragment(request):
        return _render_comments(request, opened, topic_now, CommentForm(), comment.pk)
    return _redirect_to_thread(code, comment)


def _render_comments(
    request: PageRequest,
    opened: OpenedPlan,
    topic: CommentTarget,
    form: CommentForm,
    new_comment_id: int = 0,
) -> HttpResponse:
    beside = wants_fragment(request)
    options = list(PlanRow.objects.visible_to(request.user).of_project(opened.row))
    of_project = comments.threads_on(options, for_guest=opened.is_guest)
    first_comments = (
        of_project.annotate(
            settled=ExpressionWrapper(Q(resolved_at__isnull=False), output_field=BooleanField()),
            mentions_user=mentions.has_unseen_mention(request.user),
        )
        .order_by("-mentions_user", "settled", "-made_at", "-pk")
        .select_related("by", "resolved_by", "plan__team")
    )
    if beside:
        first_comments = first_comments.filter(
            settled=False, section=topic.section, plan=opened.row
        )
    people = list((comments.known_to_guests if opened.is_guest else plan_readers)(opened.row))
    thread_page = Paginator(first_comments, BESIDE_A_STEP if beside else THREADS_PER_PAGE).get_page(
        request.GET.get("page")
    )
    if seen := [comment for comment in thread_page if vars(comment)["mentions_user"]]:
        with if_possible():
            mentions.mark_seen(seen, request.user)
    context: dict[str, Any] = {
        "row": opened.row,
        "form": form,
        "topic": topic,
        "offered": comment_target_choices(topic, opened.plan),
        "shown": thread_page,
        "threads": threads(list(thread_page), request.user, people, guest=opened.is_guest),
        "has_options": len(options) > 1,
        "has_guests": not opened.is_guest
        and Guest.objects.filter(plan__in=options, former_client="").exists(),
        "open": of_project.filter(resolved_at=None).count(),
        "people": mention_handles(user for user in people if user != request.user),
        "may_comment": Action.COMMENT in opened.may,
        "made": new_comment_id,
    }
    if beside:
        return render(request, "plan/_comment_panel.html", context)
    framed = plan_page_context(opened, opened.report)
    return render(request, "plan/comments.html", {**framed, **context})


@recoverable_text_page
@require_POST
def change_thread(request: PageRequest, code: UUID, comment: int) -> HttpResponse:
    """Reply to, resolve or reopen a thread, or edit or delete the user's own comment.

    The thread may belong to this plan or to one of its options (alternative plans for the same
    client).
    """
    opened = open_plan(request, code, Action.COMMENT)
    commentable_plans = list(
        PlanRow.objects.allowed(request.user, Action.COMMENT).of_project(opened.row)
    )
    visible_comments = comments.comments_on(commentable_plans, for_guest=opened.is_guest)
    visible_comments |= comments.threads_on(commentable_plans, for_guest=opened.is_guest)
    comment_row = get_object_or_404(visible_comments.select_related("plan__team"), pk=comment)
    action = _ACTIONS.get(request.POST.get("do", ""))
    if action is None or (comment_row.thread_id and action in _OF_THREADS):
        raise Http404
    try:
        comment_row = action(request, comment_row) or comment_row
    except comments.CommentError as error:
        messages.error(request, str(error))
    return _redirect_to_thread(code, comment_row)


def _answer(request: PageRequest, comment: Comment) -> Comment:
    for_guests = request.POST.get("for_guests") == "on"
    return comments.reply(
        thread=comment, text=_text(request), by=request.user, for_guests=for_guests
    )


def _edit(request: PageRequest, comment: Comment) -> None:
    comments.edit_comment(comment=comment, text=_text(request), by=request.user)


def _delete(request: PageRequest, comment: Comment) -> None:
    comments.delete_comment(comment=comment, by=request.user)


def _resolve(request: PageRequest, comment: Comment) -> None:
    comments.resolve_thread(thread=comment, by=request.user)


def _reopen(request: PageRequest, comment: Comment) -> None:
    comments.reopen_thread(thread=comment, by=request.user)


_ACTIONS: dict[str, Callable[[PageRequest, Comment], Comment | None]] = {
    "answer": _answer,
    "edit": _edit,
    "delete": _delete,
    "resolve": _resolve,
    "reopen": _reopen,
}
_OF_THREADS = (_answer, _resolve, _reopen)


def _text(request: PageRequest) -> str:
    """Return the posted comment text, or raise ``CommentError`` if it is invalid."""
    form = CommentForm(request.POST)
    if not form.is_valid():
        raise comments.CommentError(" ".join(map(str, form.errors["text"])))
    text: str = form.cleaned_data["text"]
    return text


def _redirect_to_thread(code: UUID, comment: Comment) -> HttpResponse:
    """Redirect to the comment's thread on the Comments page."""
    return redirect(f"{reverse('plan-comments', args=[code])}#c-{comment.thread_id or comment.pk}")

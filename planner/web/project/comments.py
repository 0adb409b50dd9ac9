"""Views for reading, writing, replying to and resolving the comments on a plan."""

from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.db.models import BooleanField, ExpressionWrapper, OrderBy, Q, QuerySet
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from planner.models import Action, Comment, Guest, Plan as PlanRow, User
from planner.services import comments, mentions
from planner.services.comments import mention_handles, plan_readers
from planner.services.outages import if_possible
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.grid.comment_targets import (
    CommentTarget,
    comment_target_choices,
    parse_comment_target,
)
from planner.web.parts.plan_access import OpenedPlan, open_plan, recoverable_text_page
from planner.web.project.comment_forms import CommentForm
from planner.web.project.comment_threads import build_threads

THREADS_PER_PAGE = 30
THREADS_IN_PANEL = 10


@recoverable_text_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """List a plan's comments, or start a new thread on POST.

    An htmx request gets the side panel of a section instead of the Comments page.
    """
    if request.method == "POST":
        return _start_thread(request, open_plan(request, code, Action.COMMENT))
    opened = open_plan(request, code, Action.READ)
    topic = parse_comment_target(request.GET, opened.plan, opened.report) or CommentTarget()
    return _render_comments(request, opened, topic, CommentForm())


def _start_thread(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    form = CommentForm(request.POST)
    # The value of each topic in the form's drop-down is a query string.
    topic_query = QueryDict(request.POST.get("about", "")[:2000])
    topic = parse_comment_target(topic_query, opened.plan, opened.report)
    if topic is None:
        form.add_error(None, "The topic that you selected has changed. Select a topic again.")
        return _render_comments(request, opened, CommentTarget(), form)
    if not form.is_valid():
        return _render_comments(request, opened, topic, form)
    comment = comments.start_thread(
        row=opened.row,
        text=form.cleaned_data["text"],
        by=request.user,
        section=topic.section,
        subject=topic.subject,
        field=topic.field,
        rule=topic.rule,
        for_guests=form.cleaned_data["for_guests"],
    )
    if wants_fragment(request):
        return _render_comments(request, opened, topic, CommentForm(), new_comment_id=comment.pk)
    return _redirect_to_thread(opened.row.code, comment)


def _render_comments(
    request: PageRequest,
    opened: OpenedPlan,
    topic: CommentTarget,
    form: CommentForm,
    new_comment_id: int = 0,
) -> HttpResponse:
    """Render all of the project's threads or, in the side panel, the open ones of one section.

    With ``scope=plan``, the panel continues with the plan's other open threads. The wizard uses
    this, because its steps cut across the sections.
    """
    is_panel = wants_fragment(request)
    covers_plan = request.GET.get("scope") == "plan"
    project_plans = list(PlanRow.objects.visible_to(request.user).of_project(opened.row))
    all_threads = comments.threads_on(project_plans, for_guest=opened.is_guest)
    open_threads = all_threads.filter(resolved_at=None)
    if is_panel:
        in_section = Q(section=topic.section)
        panel_threads = open_threads.filter(plan=opened.row)
        if not covers_plan:
            panel_threads = panel_threads.filter(in_section)
        section_first = ExpressionWrapper(in_section, output_field=BooleanField()).desc()
        thread_page = _paginate(request, panel_threads, THREADS_IN_PANEL, section_first)
    else:
        thread_page = _paginate(request, all_threads, THREADS_PER_PAGE)
    _mark_mentions_seen(thread_page, request.user)

    readers = _known_readers(opened)
    guests = Guest.objects.filter(plan__in=project_plans, former_client="")
    context: dict[str, Any] = {
        "row": opened.row,
        "form": form,
        "topic": topic,
        "offered": comment_target_choices(topic, opened.plan),
        "shown": thread_page,
        "threads": build_threads(
            list(thread_page), request.user, readers, is_guest=opened.is_guest
        ),
        "has_options": len(project_plans) > 1,
        "has_guests": not opened.is_guest and guests.exists(),
        "open": open_threads.count(),
        "people": mention_handles(reader for reader in readers if reader != request.user),
        "may_comment": Action.COMMENT in opened.may,
        "covers_plan": covers_plan,
        "new_comment_id": new_comment_id,
    }
    if is_panel:
        return render(request, "project/_comment_panel.html", context)
    return render(
        request, "project/comments.html", plan_page_context(opened, opened.report) | context
    )


def _paginate(
    request: PageRequest, threads: QuerySet[Comment], per_page: int, *ordering: OrderBy
) -> Page[Any]:
    """Return the requested page, with unseen mentions first and resolved threads last."""
    ordered_threads = (
        threads.select_related("by", "resolved_by", "plan__team")
        .annotate(
            settled=ExpressionWrapper(Q(resolved_at__isnull=False), output_field=BooleanField()),
            mentions_user=mentions.has_unseen_mention(request.user),
        )
        .order_by("-mentions_user", "settled", *ordering, "-made_at", "-pk")
    )
    return Paginator(ordered_threads, per_page).get_page(request.GET.get("page"))


def _mark_mentions_seen(thread_page: Page[Any], user: User) -> None:
    threads = [thread for thread in thread_page if thread.mentions_user]
    if threads:
        with if_possible():
            mentions.mark_seen(threads, user)


def _known_readers(opened: OpenedPlan) -> list[User]:
    """Return the people whom the user can mention. A guest does not see the whole team."""
    if opened.is_guest:
        return list(comments.known_to_guests(opened.row))
    return list(plan_readers(opened.row))


@recoverable_text_page
@require_POST
def change_thread(request: PageRequest, code: UUID, comment: int) -> HttpResponse:
    """Reply to, resolve or reopen a thread, or edit or delete the user's own comment.

    The thread may belong to any of the project's plans on which the user may comment.
    """
    opened = open_plan(request, code, Action.COMMENT)
    plans = list(PlanRow.objects.allowed(request.user, Action.COMMENT).of_project(opened.row))
    visible_comments = comments.comments_on(plans, for_guest=opened.is_guest)
    # A guest can take part in a thread even if its first comment is hidden.
    visible_comments |= comments.threads_on(plans, for_guest=opened.is_guest)
    comment_row = get_object_or_404(visible_comments.select_related("plan__team"), pk=comment)
    try:
        _apply_action(request, comment_row)
    except comments.CommentError as error:
        messages.error(request, str(error))
    return _redirect_to_thread(code, comment_row)


def _apply_action(request: PageRequest, comment: Comment) -> None:
    user = request.user
    starts_thread = comment.thread_id is None
    match request.POST.get("do"):
        case "edit":
            comments.edit_comment(comment=comment, text=_posted_text(request), by=user)
        case "delete":
            comments.delete_comment(comment=comment, by=user)
        case "answer" if starts_thread:
            for_guests = request.POST.get("for_guests") == "on"
            comments.reply(
                thread=comment, text=_posted_text(request), by=user, for_guests=for_guests
            )
        case "resolve" if starts_thread:
            comments.resolve_thread(thread=comment, by=user)
        case "reopen" if starts_thread:
            comments.reopen_thread(thread=comment, by=user)
        case _:
            raise Http404


def _posted_text(request: PageRequest) -> str:
    """Return the posted comment text, or raise ``CommentError`` if it is invalid."""
    form = CommentForm(request.POST)
    if not form.is_valid():
        raise comments.CommentError(" ".join(map(str, form.errors["text"])))
    text: str = form.cleaned_data["text"]
    return text


def _redirect_to_thread(code: UUID, comment: Comment) -> HttpResponse:
    """Redirect to the comment's thread on the Comments page."""
    return redirect(f"{reverse('plan-comments', args=[code])}#c-{comment.thread_id or comment.pk}")

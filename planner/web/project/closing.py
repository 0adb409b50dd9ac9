"""Closes a project that needs no more action, and reopens it. Guests may do neither."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from planner.models import Plan as PlanRow, QuestionLink, ShareLink, User
from planner.services.projects.stages import set_closed
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page


@plan_page
@require_POST
def close(request: PageRequest, code: UUID) -> HttpResponse:
    row = open_plan(request, code, for_team=True).row
    set_closed(row=row, is_closed=True, by=request.user)
    messages.success(request, "The project was closed.")
    return redirect(row.chosen_option)


@plan_page
@require_POST
def reopen(request: PageRequest, code: UUID) -> HttpResponse:
    row = open_plan(request, code, for_team=True).row
    set_closed(row=row, is_closed=False, by=request.user)
    messages.success(request, "The project was reopened.")
    return redirect(row.chosen_option)


def open_links(opened: OpenedPlan, user: User) -> list[ShareLink | QuestionLink]:
    """Return the project's links that still work, because closing does not end them."""
    plans = PlanRow.objects.visible_to(user).of_project(opened.row)
    share_links = ShareLink.objects.open().filter(plan__in=plans).select_related("plan")
    question_links = QuestionLink.objects.open().filter(plan__in=plans).select_related("plan")
    return [*share_links, *question_links]

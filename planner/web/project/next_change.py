"""Asks what should change in a cluster that is in operation. Only an answer creates an option."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.models import Action, Plan as PlanRow
from planner.services.plans.built_clusters import (
    ALREADY_PLANNED,
    NOT_IN_OPERATION,
    can_plan_next_change,
)
from planner.services.plans.later_projects import latest_today
from planner.services.plans.today import call_off
from planner.services.projects.stages import set_closed
from planner.services.projects.work_state import unconfirmed_option
from planner.web.design.result.assessment import start_option, wishes_context
from planner.web.design.result.recommended import recommended_context
from planner.web.design.step_checks.checks import checks_for
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.running_cluster import as_running
from planner.web.parts.wizard_steps.steps import LAST

REOPENED = "The project was reopened. Mark this change as in operation, and then plan the next one."
CALLED_OFF = "The work is recorded as called off. The next change starts from this copy of Today."


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the choices, or plan those that were posted. Guests may not do this."""
    opened = open_plan(request, code, Action.EDIT, for_team=True)
    row = opened.row
    latest = latest_today(row.running_plan, request.user) or row.running_plan
    if not can_plan_next_change(row, request.user):
        return _open_project_under_way(request, latest)
    if latest != row:
        return redirect(reverse("plan-change", args=[latest.code], query=request.GET))
    if option := unconfirmed_option(row):
        return _ask_about_work(request, opened, option)
    if "work" in request.POST:  # A colleague has answered in the meantime.
        return redirect("plan-change", row.code)
    running = as_running(opened)
    if request.method == "POST":
        return start_option(request, running)
    context = {
        "row": row,
        "plan": running.plan,
        "report": running.report,
        "editable": True,
        "shows_marks": False,
        "checks": checks_for(LAST, running.report, with_questions=False),
        **recommended_context(request, running, preselects=False),
    }
    context |= wishes_context(request, running, context)
    return render(request, "project/next_change.html", context)


def _ask_about_work(request: PageRequest, opened: OpenedPlan, option: PlanRow) -> HttpResponse:
    """Ask what became of the work in a closed project, because Today may be out of date."""
    answer = request.POST.get("work")
    if answer == "carried-out":
        set_closed(row=option, is_closed=False, by=request.user)
        messages.info(request, REOPENED)
        return redirect("plan-handover", option.code)
    if answer == "called-off":
        today = call_off(option=option, by=request.user)
        messages.success(request, CALLED_OFF)
        return redirect("plan-change", today.code)
    if request.method == "POST":
        return redirect("plan-change", opened.row.code)
    context = {"row": opened.row, "plan": opened.plan, "option": option}
    return render(request, "project/unconfirmed_work.html", context)


def _open_project_under_way(request: PageRequest, today: PlanRow) -> HttpResponse:
    """Open the change that is being planned, or else the assessment from which one starts."""
    if not today.is_today:
        messages.error(request, NOT_IN_OPERATION)
        return redirect(today)
    options = PlanRow.objects.visible_to(request.user).of_project(today).exclude(letter="")
    for option in options.select_related("project").order_by("letter"):
        if not (option.is_closed or option.completed_in):
            messages.info(request, ALREADY_PLANNED)
            return redirect("plan-wizard-result", option.code)
    return redirect(reverse("plan-wizard-result", args=[today.code], fragment="wishes-heading"))

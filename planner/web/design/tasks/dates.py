"""The Dates page, which shows the window and the closed days beside their effect on the work."""

from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.views.decorators.http import require_http_methods

from planner.engine.change_plan import dated_tasks
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.running_cluster import is_description
from planner.services.offers.storing import current_offer
from planner.services.projects.project_dates import dates_after_edit
from planner.services.projects.project_schedule import project_schedule
from planner.web.design.tasks.window_form import WindowForm
from planner.web.design.tasks.work_calendar import WorkCalendar
from planner.web.http.leaving import requested_url
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.own_work import save_form
from planner.web.parts.plan_access import OpenedPlan, open_plan, recoverable_form_page
from planner.web.parts.stale_work import current_form


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show or save the dates. For htmx, return only the calendar for the unsaved input."""
    opened = open_plan(request, code)
    form = None if is_description(opened.plan) else current_form(request, opened, WindowForm)
    if form is None:
        return redirect("plan-wizard-result", code)
    is_post = request.method == "POST"
    edits_rows = "add_period" in request.POST or "remove_period" in request.POST
    if is_post and not (edits_rows or request.htmx) and save_form(request, opened, form):
        return redirect(requested_url(request, opened.row) or request.path)
    if opened.editable and not form.is_bound:
        form.suggest_defaults(opened.row.team)
    plan = form.apply_to(opened.plan) if form.is_valid() else opened.plan
    context = {
        "row": opened.row,
        "form": form,
        "edits_rows": edits_rows,
        "editable": opened.editable,
        "restored": form.is_bound and not is_post,
        "has_proposal": not opened.is_guest and current_offer(opened.row) is not None,
        **_effect(opened, plan),
    }
    template = (
        "design/tasks/_calendar.html" if wants_fragment(request) else "design/tasks/dates.html"
    )
    return render(request, template, context)


def _effect(opened: OpenedPlan, plan: Plan) -> dict[str, Any]:
    """Put the tasks on the calendar or, if the plan has none, the phases of its proposal."""
    calendar = WorkCalendar(plan.work, timezone.localdate())
    if plan.has_tasks:
        dates = dates_after_edit(opened.row, plan)
        change = dated_tasks(plan, dates)
        for task in change.tasks:
            if task.window:
                calendar.windows.add(task.window)
            elif task.starts_on and task.ends_on:
                calendar.add_work(task.starts_on, task.ends_on)
        return {"calendar": calendar, "change": change, "delivery": dates and dates.delivery}
    proposal = None if opened.is_guest else project_schedule(opened.row, plan.work).phases
    if proposal is None:
        return {"calendar": calendar}
    for phase in proposal.phases:
        if phase is not proposal.delivery:
            calendar.add_work(phase.start, phase.end)
    return {"calendar": calendar, "delivery": proposal.delivery and proposal.delivery.end}

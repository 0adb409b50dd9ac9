"""Builds the template context that the wizard's pages and their live updates share."""

from http import HTTPStatus
from typing import Any

from django.http import HttpResponse
from django.shortcuts import render

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.rules import Report
from planner.engine.sizing.node_count import site_count
from planner.web.design.step_checks.checks import checks_for, step_for_checks
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.outdated_form import form_version
from planner.web.design.workload.workload_figures import workload_figures
from planner.web.http.requests import PageRequest
from planner.web.parts.wizard_steps.differences import NO_CHANGE, differences
from planner.web.parts.wizard_steps.steps import Step


def live_parts(draft: Draft, report: Report, *, is_first_run: bool) -> dict[str, Any]:
    """Return the context for everything that changes while the user types.

    On the first run, the drawing fades what later steps decide.
    """
    plan = report.plan
    step = step_for_checks(draft.steps)
    for form in draft.forms:
        form.show_result(plan)
    return {
        "app_version": form_version(),
        "draft": draft,
        "plan": plan,
        "upto": step.drawn_upto if is_first_run else "",
        "is_first_run": is_first_run,
        "checks": checks_for(step, report),
        "comparison": _comparison(step, plan),
        "shows_hosts": step.slug == "nodes" and _can_draw_hosts(plan),
        "marks": step.shows_certification,
        "totals": list(workload_figures(plan)) if step.slug == "workload" else (),
    }


def _can_draw_hosts(plan: Plan) -> bool:
    """Return False for nodes in several rooms, which only the usual drawing tells apart."""
    has_both_sides = plan.moves_from_hosts and existing_hosts(plan) and plan.nodes
    return bool(has_both_sides) and site_count(plan) == 1


def render_live(request: PageRequest, context: dict[str, Any]) -> HttpResponse:
    """Respond to a live check, or to the request for its fix buttons that follows it."""
    if "offer_fixes" not in request.POST:
        return render(request, "design/wizard/_live.html", context)
    shown_keys = request.POST.get("fixable", "").split()
    if context.get("fixable", shown_keys) == shown_keys:
        return HttpResponse(status=HTTPStatus.NO_CONTENT)
    return render(request, "design/step_checks/_checks.html", context)


def _comparison(step: Step, plan: Plan) -> dict[str, str]:
    """Return the step's subject as it is today and as planned, if the plan is a change."""
    difference = differences(plan).get(step.slug)
    if not (difference and plan.baseline and step.summary):
        return {}
    today = step.summary(plan.baseline).line
    planned = step.summary(plan).line
    if difference == NO_CHANGE or planned == today:
        planned = difference
    return {"Today": today, "Planned": planned}

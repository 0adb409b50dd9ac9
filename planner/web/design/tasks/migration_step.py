"""The wizard's Migration step, which lists the tasks that bring the VMs to the new cluster."""

from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe

from planner.engine.change_plan import change_plan
from planner.engine.documents.open_questions import appliance_question
from planner.web.design.tasks.appliances import appliance_choices
from planner.web.design.tasks.tasks import tasks_context
from planner.web.http.requests import PageRequest
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.plan_access import open_plan, plan_page
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.step_marks import navigation
from planner.web.parts.wizard_steps.steps import MIGRATION


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    plan = opened.plan
    if not plan.moves_from_hosts:
        return redirect("plan-wizard-result", code)
    if opened.editable:
        first_run.visit(opened.row, [MIGRATION])
    change = change_plan(plan)
    context = {
        **navigation(MIGRATION, opened.report, first_run.unvisited(opened.row)),
        "row": opened.row,
        "plan": plan,
        "editable": opened.editable,
        "refusals": migration_refusals(plan),
        "work": change,
        "appliances": appliance_choices(opened),
        "appliance_question": appliance_question(plan),
    }
    if any(wave.vms for wave in change.vm_moves):
        context |= tasks_context(request, opened)
    return render(request, "design/tasks/migration.html", context)

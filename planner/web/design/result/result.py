"""The wizard's last step: a build plan, a running cluster's assessment, or a change plan."""

from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.core.text.formatting import join_names
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.documents.chapters.reasoning.room_failures import room_conditions, room_outcomes
from planner.engine.documents.open_questions import guess_question, open_questions
from planner.engine.rules.problems import problems
from planner.services.build.validation import coverage_of
from planner.services.offers.storing import current_offer
from planner.services.projects.plan_stage import may_be_agreed
from planner.web.design.result.assessment import assessment_context, start_option
from planner.web.design.result.fault_form import FaultForm
from planner.web.design.result.guesses import save_answer
from planner.web.design.result.health import mark_repaired, save_form
from planner.web.design.result.recommended import (
    apply_selection,
    recommendation_for,
    recommended_context,
    save_objection,
    selection_url,
)
from planner.web.design.result.upgrade_method import upgrade_context
from planner.web.design.step_checks.checks import checks_for
from planner.web.design.tasks.tasks import tasks_context
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.question_rows import questions_context
from planner.web.parts.forms.switch_form import SwitchForm
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.misplaced_entries import misplaced_entries
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_back_url
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.page_marks import findings_mark
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.step_marks import navigation
from planner.web.parts.wizard_steps.steps import LAST


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the result. A change plan shows its recommendations only with ``?recommended=1``."""
    opened = open_plan(request, code)
    plan = opened.plan
    first_run.end(request, opened.row)
    context = _shared_context(request, opened)
    if is_description(plan):
        context |= assessment_context(request, opened)
        return _render(request, opened, "design/result/assessment.html", context)
    wants_recommendations = "recommended" in request.GET or "selected" in request.GET
    if (wants_recommendations or not plan.is_change) and not opened.stage.is_running:
        context |= recommended_context(request, opened)
    context["refusals"] = migration_refusals(plan)
    context["misplaced_entries"] = list(misplaced_entries(opened))
    if not plan.is_change:
        return _render(request, opened, "design/result/build_plan.html", context)
    context |= tasks_context(request, opened)
    if not request.htmx:
        context |= upgrade_context(plan)
    if context.get("lines"):
        return _render(request, opened, "design/result/build_plan.html", context)
    context["has_no_fix"] = wants_recommendations and not opened.stage.is_running
    return _render(request, opened, "design/result/change_plan.html", context)


def _render(
    request: PageRequest, opened: OpenedPlan, template: str, context: dict[str, Any]
) -> HttpResponse:
    if not request.htmx:  # Selecting a change or a task leaves the questions as they are.
        context |= questions_context(opened, request.user)
        context["lists_questions"] = opened.plan.is_existing  # They decide its advice and tasks.
        guesses = (
            recommendation_for(request, opened).further_guesses if context.get("lines") else []
        )
        asked = {question.key for question in open_questions(opened.report)}
        further = map(guess_question, guesses)
        context["advice_guesses"] = [question for question in further if question.key not in asked]
    return render(request, template, context)


def _shared_context(request: PageRequest, opened: OpenedPlan) -> dict[str, Any]:
    validation = coverage_of(opened.row)
    failures = validation.failed if validation else ()
    return {
        **navigation(LAST, opened.report, first_run.unvisited(opened.row)),
        "row": opened.row,
        "plan": opened.plan,
        "report": opened.report,
        "stage": opened.stage,
        "may_fix": opened.may_fix,
        "may_apply_settings": opened.may_apply_settings,
        "reviews_fixes": may_be_agreed(opened.row),
        "shows_marks": not opened.plan.is_existing,
        "editable": opened.editable,
        "checks": checks_for(LAST, opened.report, with_questions=False),
        "faults": [
            problem
            for problem in problems(opened.plan, opened.report)
            if problem.is_fault and not problem.is_observed
        ],
        "failed_tests": failures,
        "failed_test_names": join_names(failures),
        "room_outcomes": room_outcomes(opened.plan),
        "room_conditions": room_conditions(opened.plan),
        "may_complete": opened.may_complete,
        "checks_url": _open_checks_url(opened.job),
        "may_propose": opened.edits_for_team,
        "has_proposal": not opened.is_guest and bool(current_offer(opened.row)),
    }


def _open_checks_url(job: Job) -> str:
    """Return the first page of Checks that needs attention, or "" if the job can go on."""
    if job.is_closed or job.milestone is None:
        return ""
    if findings_mark(job).state == "attention":
        return reverse("plan-findings", args=[job.row.code])
    return reverse("plan-questions", args=[job.row.code]) if job.due_count else ""


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def changes(request: PageRequest, code: UUID) -> HttpResponse:
    """Apply, plan or decline changes, or answer a guess behind them. A GET lists the changes."""
    opened = open_plan(request, code)
    if "yes" in request.POST or "no" in request.POST:
        save_answer(request, opened)
        if "back" in request.POST:
            return redirect(read_back_url(request.POST, code))
        return redirect("plan-wizard-result", code)
    is_objection = "decline" in request.POST or "reconsider" in request.POST
    if is_objection:
        save_objection(request, opened)
    if is_objection or request.method != "POST":
        return redirect(_list_url(request, opened))
    if "preview" in request.POST:
        return redirect(selection_url(request, opened))
    if is_description(opened.plan):
        return start_option(request, open_plan(request, code, for_team=True))
    if _needs_review(request, opened):
        back = reverse("plan-wizard-result", args=[code])
        selected = {"change": request.POST.getlist("change"), "back": back}
        return redirect(reverse("plan-findings-fix", args=[code], query=selected))
    saved = apply_selection(request, opened)
    if "back" in request.POST and (saved or opened.row) == opened.row:
        return redirect(read_back_url(request.POST, code))
    return redirect("plan-wizard-result", (saved or opened.row).code)


def _list_url(request: PageRequest, opened: OpenedPlan) -> str:
    """Return the page that lists the plan's changes, unless a form names its own."""
    code = opened.row.code
    if "back" in request.POST:
        return read_back_url(request.POST, code)
    if opened.stage.is_in_operation and not is_description(opened.plan):
        return reverse("plan-findings", args=[code])
    query = {"recommended": 1} if opened.plan.is_change else {}
    return reverse("plan-wizard-result", args=[code], query=query)


def _needs_review(request: PageRequest, opened: OpenedPlan) -> bool:
    """Return whether the posted changes would alter what was agreed. A record is never altered."""
    if opened.stage.is_running:
        return True
    is_confirmed = "reviewed" in request.POST or "as_option" in request.POST
    return may_be_agreed(opened.row) and "change" in request.POST and not is_confirmed


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def health(request: PageRequest, code: UUID) -> HttpResponse:
    """Record a running cluster's faults, a repair or the answers about its switches."""
    opened = open_plan(request, code)
    back = redirect("plan-wizard-result", code)
    if request.method != "POST" or not is_description(opened.plan):
        return back
    if "repaired" in request.POST:
        mark_repaired(request, opened)
        return back
    form: FaultForm | SwitchForm
    if "switches" in request.POST:
        name, form = "switch_form", SwitchForm(opened.plan, request.POST)
    else:
        name, form = "fault_form", FaultForm(opened.plan, request.POST)
    if save_form(request, opened, form):
        return back
    context = _shared_context(request, opened) | assessment_context(request, opened) | {name: form}
    return _render(request, opened, "design/result/assessment.html", context)

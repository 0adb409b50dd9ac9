"""The Findings page, which also previews and applies fixes."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import start_change, with_baseline, with_renames_recorded
from planner.engine.documents.open_questions import missing_answer
from planner.engine.recommendation import RecommendedChange
from planner.engine.rules import Level
from planner.engine.rules.problems import problems
from planner.models import Action
from planner.services.offers.options import CannotPlanError
from planner.services.plans.built_clusters import can_plan_next_change, plan_next_change
from planner.services.plans.designing import other_clusters
from planner.services.plans.later_projects import latest_today
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import save_plan
from planner.services.plans.today import plan_change
from planner.web.checks.accept_form import AcceptForm
from planner.web.checks.finding_list import entries_for, verdict_heading, verdict_remarks
from planner.web.checks.fix_review import review_context
from planner.web.design.result.recommended import recommendation_for
from planner.web.design.step_checks.checks import passed_lines
from planner.web.design.step_checks.fixes import is_quick_to_search
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.fix_preview import (
    apply_selected_fixes,
    fix_preview,
    read_selected_fixes,
)
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_back_url,
    read_version,
)
from planner.web.parts.running_cluster import as_running, for_advice

ACCEPTED = "accepted"
NOT_APPLIED = "Nothing was changed, because this cluster is in operation."
IN_LATER_PROJECT = "This cluster continues in a later project, so review the fix for it here."


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the findings and preview the fixes selected in the URL, or apply them on POST."""
    opened = open_plan(request, code)
    if request.method == "POST":
        return apply_selected(request, opened)
    if "fix" in request.GET and opened.may_apply_settings:
        return _preview_page(request, opened)
    return findings_page(request, opened)


def _preview_page(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Show what the automatic fixes in the URL would change."""
    context = fix_preview(opened, request.GET, other_clusters(opened.row, request.user))
    context |= review_context(request, opened, context["result"].plan)
    context["return_to"] = read_back_url(request.GET, opened.row.code)
    choices = context["selected_fixes"]
    context["titles"] = list(dict.fromkeys(choice.fix.title for choice in choices))
    if wants_fragment(request):
        return render(request, "checks/_fix_preview.html", context)
    return render(request, "checks/fix_preview.html", context)


def findings_page(
    request: PageRequest, opened: OpenedPlan, accepting: AcceptForm | None = None
) -> HttpResponse:
    """Render the Findings page, filtered by the severity in the ``level`` query parameter.

    ``accepting`` is a submitted form for accepting a finding, whose errors should be shown.
    """
    report, stage = opened.report, opened.stage
    code = opened.row.code
    links = PlanLinks(opened.plan, code)
    unaccepted = [finding for finding in report.findings if not finding.is_waived]
    waived = [finding for finding in report.findings if finding.is_waived]
    entries = entries_for(unaccepted, links, _recommended_changes(request, opened))
    accepted = entries_for(waived, links, ())
    level = request.GET.get("level", "")
    if level not in {*Level, ACCEPTED}:
        level = ""
    shown = [entry for entry in entries if level in ("", entry.problem.level)]
    tokens = list(dict.fromkeys(button.token for entry in shown for button in entry.settings))
    context = {
        **plan_page_context(opened, report),
        "stage": stage,
        "heading": verdict_heading(report, stage, entries),
        "remarks": verdict_remarks(report, entries),
        "answer": missing_answer(report),
        "refusals": migration_refusals(opened.plan),
        "level": level,
        "entries": shown,
        "accepted": accepted,
        "pins": tuple(entry.pin for entry in entries if entry.pin),
        "passed": list(passed_lines(report)),
        "setting_count": len(tokens),
        "all_settings": urlencode([("fix", token) for token in tokens]),
        "may_fix": opened.may_fix,
        "accepting": accepting,
        "by": str(request.user),
        "may_comment": Action.COMMENT in opened.may,
        "back": reverse("plan-findings", args=[code]) + (f"?level={level}" if level else ""),
    }
    return render(request, "checks/findings.html", context)


def _recommended_changes(
    request: PageRequest, opened: OpenedPlan
) -> Sequence[RecommendedChange] | None:
    """Return the changes that resolve the faults, or None if a search would take too long."""
    faults = [problem for problem in problems(opened.plan, opened.report) if problem.is_fault]
    if not faults:
        return ()
    if not is_quick_to_search(opened.plan, len(faults)):
        return None
    return recommendation_for(request, for_advice(opened)).changes


def apply_selected(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Apply the fixes selected in the URL and save the plan.

    The fixes are applied to the revision that was previewed, because others may have saved since.
    """
    version = read_version(request, opened.row)
    report, stage = opened.report, opened.stage
    is_change = stage.is_running and "as_change" in request.POST
    # A preview from an earlier stage has not asked whether the fix is a correction or a change.
    is_undecided = stage.is_in_operation and not (
        is_change or opened.row.is_today or "correct" in request.POST
    )
    if is_undecided or not opened.may_apply_settings:
        messages.warning(request, NOT_APPLIED)
        return redirect(request.get_full_path())
    if is_change and stage.is_in_operation:
        if later := latest_today(opened.row.running_plan, request.user):
            messages.info(request, IN_LATER_PROJECT)
            return redirect(reverse("plan-findings", args=[later.code], query=request.GET))
        report = as_running(opened).report
    elif version != opened.row.version:
        report = opened.check(plan_as_of(opened.row, version, opened.plan))
    selected = read_selected_fixes(report, request.GET)
    result = apply_selected_fixes(report, selected, other_clusters(opened.row, request.user))
    titles = "; ".join(dict.fromkeys(choice.fix.title for choice in result.done))
    if not result.done:
        messages.warning(
            request, "No fixes were applied because these findings have already been resolved."
        )
    elif is_change:
        change = with_baseline(result.plan, report.plan)
        change = with_renames_recorded(start_change(report.plan), change)
        return _plan_fixes(request, opened, change, titles)
    elif row := save_from_button(request, opened, result.plan, summary=titles, save=save_plan):
        message_done(
            request, row, f"Applied {'fix' if len(result.done) == 1 else 'fixes'}: {titles}."
        )
    return redirect(read_back_url(request.GET, opened.row.code))


def _plan_fixes(request: PageRequest, opened: OpenedPlan, plan: Plan, titles: str) -> HttpResponse:
    """Save the fixes for a running cluster as a new option, which guests may not add."""
    today = open_plan(request, opened.row.code, for_team=True).row
    try:
        if can_plan_next_change(today, request.user):
            option = plan_next_change(row=today, change=plan, by=request.user, summary=titles)
        else:
            option = plan_change(row=today, plan=plan, by=request.user, summary=titles)
    except CannotPlanError as error:
        messages.error(request, str(error))
        return redirect("plan-findings", today.code)
    messages.success(request, f"Added to {option.display_name}: {titles}.")
    return redirect("plan-findings" if today.is_today else "plan-wizard-result", option.code)

"""Leads a recommended change to where the plan's stage allows it: a review or a planned change."""

from collections.abc import Collection
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from planner.engine.comparison.changed_values import changed_values
from planner.engine.core.plan import Plan
from planner.engine.recommendation import Recommendation
from planner.services.offers.options import letter_to_add
from planner.web.design.result.recommended import OUTDATED, recommendation_for
from planner.web.design.review.change_summary import summarize_change
from planner.web.design.step_checks.checks import checks_for
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.change_preview import preview_changes
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_back_url
from planner.web.parts.running_cluster import for_advice
from planner.web.parts.wizard_steps.steps import LAST


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Review the changes with the keys in ``change``."""
    opened = open_plan(request, code)
    back = read_back_url(request.GET, code)
    if not opened.may_fix:
        return redirect(back)
    recommendation = recommendation_for(request, for_advice(opened))
    selection = _with_prerequisites(recommendation, request.GET.getlist("change"))
    keys = [change.key for change in selection.changes]
    if opened.stage.is_running:
        route = "plan-change" if opened.stage.is_in_operation else "plan-wizard-result"
        return redirect(reverse(route, args=[code], query={"selected": 1, "change": keys}))
    if not keys:
        messages.warning(request, OUTDATED)
        return redirect(back)
    context = {
        **review_context(request, opened, selection.plan),
        "changes": selection.changes,
        "letter": letter_to_add(opened.row) if opened.edits_for_team else "",
        "return_to": back,
    }
    return render(request, "checks/fix_review.html", context)


def _with_prerequisites(recommendation: Recommendation, wanted: Collection[str]) -> Recommendation:
    """Select the wanted changes. If they build on others, add those that are listed before them."""
    listed = [change.key for change in recommendation.changes]
    keys = [key for key in listed if key in wanted]
    selection = recommendation.select(keys)
    if len(selection.changes) == len(keys):
        return selection
    return recommendation.select(listed[: listed.index(keys[-1]) + 1])


def review_context(request: PageRequest, opened: OpenedPlan, plan: Plan) -> dict[str, Any]:
    """Return the effects of saving ``plan``, as the wizard shows them for an edit."""
    after = opened.check(plan)
    preview = preview_changes(opened.report, after, opened.row.code)
    # A change to a running cluster has no proposal yet, and so no price.
    member = None if opened.is_guest or opened.stage.is_running else request.user
    return {
        "row": opened.row,
        "stage": opened.stage,
        "summary": summarize_change((), opened.row, preview, priced_for=member),
        "outlook": preview,
        "differences": changed_values(opened.plan, plan),
        "changed_plan": plan,
        "checks": checks_for(LAST, after, with_questions=False),
    }

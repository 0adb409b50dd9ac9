"""The wizard's last step: the verdict, the recommended changes and the documents."""

from collections.abc import Collection
from functools import lru_cache
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_safe

from planner.core.formatting import join_names, pluralize
from planner.core.labels import lower_first
from planner.core.paths import path
from planner.diagrams.cluster.options import Pin
from planner.models import Plan as PlanRow
from planner.recommendation import Recommendation, RecommendedChange, recommend
from planner.rules.report import FAULTS
from planner.services.offers.options import TooManyOptionsError, letter_to_add, save_as_option
from planner.services.offers.storing import current_offer
from planner.services.plans.designing import other_clusters
from planner.services.plans.saving import save_derived_plan
from planner.web.grid.items import save_from_button
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest
from planner.web.plan_access import OpenedPlan, open_plan, plan_page, read_version
from planner.web.wizard import first_run
from planner.web.wizard.checks import checks_for
from planner.web.wizard.navigation import navigation
from planner.web.wizard.passed_checks import of_whole_plan
from planner.web.wizard.saving import TOO_MANY_OPTIONS
from planner.web.wizard.steps import LAST

OUTDATED = (
    "Nothing was applied because the plan or its findings have changed. Review the changes again."
)
_recommend = lru_cache(maxsize=4)(recommend)  # Each click on a checkbox needs the result again.


class Line(NamedTuple):
    """A recommended change. It is applied if it is selected, along with all that it depends on."""

    number: int
    change: RecommendedChange
    is_selected: bool
    is_applied: bool


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the result. All changes are selected, unless the query has ``selected=1&change=KEY``."""
    opened = open_plan(request, code)
    row = opened.row
    report = opened.report
    first_run.end(request, row)
    context = {
        **navigation(LAST, report, is_first_run=False),
        "row": row,
        "plan": opened.plan,
        "report": report,
        "editable": opened.editable,
        "checks": checks_for(LAST, report),
        "may_propose": opened.edits_for_team,
        "has_proposal": not opened.is_guest and bool(current_offer(row)),
    }
    has_faults = any(finding.level in FAULTS for finding in report.findings)
    recommendation = _recommendation(request, opened) if has_faults else None
    context["notes"] = recommendation.notes if recommendation else ()
    if not (recommendation and recommendation.changes):
        return render(request, "wizard/build_plan.html", context)
    keys = _keys(recommendation)
    if "selected" in request.GET:
        keys &= set(request.GET.getlist("change"))
    context |= _selection_context(recommendation, keys)
    context["letter"] = letter_to_add(row) if opened.edits_for_team else ""
    return render(request, "wizard/changes.html", context)


def _recommendation(request: PageRequest, opened: OpenedPlan) -> Recommendation:
    policy, today, stage = opened.terms
    return _recommend(opened.plan, policy, today, stage, other_clusters(opened.row, request.user))


def _keys(recommendation: Recommendation) -> set[str]:
    return {change.key for change in recommendation.changes}


def _selection_context(recommendation: Recommendation, keys: Collection[str]) -> dict[str, Any]:
    selection = recommendation.select(keys)
    applied_by_key = {change.key: change for change in selection.changes}
    lines = []
    pins = []
    for number, change in enumerate(recommendation.changes, 1):
        if applied_change := applied_by_key.get(change.key):
            lines.append(Line(number, applied_change, is_selected=True, is_applied=True))
            part_paths = tuple(path(*names) for names in applied_change.parts)
            pins.append(Pin(number, "change", part_paths))
        else:
            lines.append(Line(number, change, is_selected=change.key in keys, is_applied=False))
    return {
        "lines": lines,
        "chosen": selection,
        "pins": tuple(pins),
        "passed": list(of_whole_plan(selection.report)),
    }


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def changes(request: PageRequest, code: UUID) -> HttpResponse:
    """Apply the selected changes or save them as an option, and return to the result."""
    opened = open_plan(request, code)
    keys = request.POST.getlist("change")
    if "preview" in request.POST:
        return redirect(
            reverse("plan-wizard-result", args=[code], query={"selected": 1, "change": keys})
        )
    saved = _save(request, opened, keys) if request.method == "POST" else None
    return redirect("plan-wizard-result", (saved or opened.row).code)


def _save(request: PageRequest, opened: OpenedPlan, keys: Collection[str]) -> PlanRow | None:
    as_option = "as_option" in request.POST
    if as_option:
        open_plan(request, opened.row.code, for_team=True)  # Guests may not add options.
    recommendation = _recommendation(request, opened)
    has_new_revision = read_version(request, opened.row) != opened.row.version
    if has_new_revision or not _keys(recommendation).issuperset(keys):
        messages.warning(request, OUTDATED)
        return None
    selection = recommendation.select(keys)
    if not selection.changes:
        messages.warning(
            request, "Nothing was applied. Select a change, along with any that it depends on."
        )
        return None
    titles = join_names(lower_first(change.title) for change in selection.changes)
    summary = f"Recommended changes: {titles}"
    try:
        saved = save_from_button(
            request,
            opened,
            selection.plan,
            summary,
            save_as_option if as_option else save_derived_plan,
        )
    except TooManyOptionsError:
        messages.error(request, TOO_MANY_OPTIONS)
        return None
    if saved and as_option:
        messages.success(request, f"Saved as {saved.part}.")
    elif saved:
        message_done(request, saved, f"Applied {pluralize(len(selection.changes), 'change')}.")
    return saved

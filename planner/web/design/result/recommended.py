"""Lists the recommended changes on the wizard's last step, and applies those that are selected."""

from collections.abc import Collection, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

from django.contrib import messages
from django.urls import reverse

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import lower_first
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.recommendation import Recommendation, RecommendedChange, recommend
from planner.engine.recommendation.change import Premise
from planner.engine.recommendation.considerations import Consideration, considerations
from planner.engine.recommendation.declining import with_declined, without_declined
from planner.engine.recommendation.goals import goals_for
from planner.engine.rules import Report
from planner.engine.rules.problems import problems
from planner.models import Plan as PlanRow
from planner.services.offers.options import CannotPlanError, letter_to_add, save_as_option
from planner.services.plans.designing import other_clusters
from planner.services.plans.saving import save_derived_plan
from planner.services.projects.plan_stage import notes_for
from planner.web.design.result.request_form import RequestForm
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, read_version
from planner.web.parts.running_cluster import RunningCluster, for_advice
from planner.web.parts.wizard_steps.passed_checks import of_whole_plan

OUTDATED = (
    "Nothing was applied because the plan or its findings have changed. Review the changes again."
)
STEP_BY_FIELD = {
    "growth_percent": "workload",
    "vcpus_per_core_limit": "workload",
}
_recommend = lru_cache(maxsize=8)(recommend)  # Each click on a checkbox needs the result again.


class Line(NamedTuple):
    """A recommended change. It is applied if it is selected, along with all that it depends on."""

    number: int
    change: RecommendedChange
    is_selected: bool
    is_applied: bool
    assumptions: list[tuple[Premise, str]]  # each with the URL of its answer
    missing_procedure: str


def recommended_context(
    request: PageRequest, opened: OpenedPlan, *, preselects: bool = True
) -> dict[str, Any]:
    """List the changes, with the default selection unless given ``selected=1&change=KEY``."""
    goals = goals_for(opened.report)
    if not any(goals.include(opened.report.judged, finding) for finding in opened.report.findings):
        return {"lines": (), "notes": (), **_points_context(considerations(opened.report))}
    recommendation = recommendation_for(request, opened)
    points = recommendation.considerations
    if not recommendation.changes:
        return {
            "lines": (),
            "notes": recommendation.notes,
            "declined": recommendation.declined,
            **_points_context(points),
        }
    if "selected" in request.GET or not preselects:
        keys = _keys(recommendation) & set(request.GET.getlist("change"))
    else:
        keys = set(recommendation.default_keys)
    # A click on a checkbox does not wait for the tasks, and leaves these texts as they are.
    reasons = {} if request.htmx else recommendation.missing_procedures
    return {
        **_selection_context(opened, recommendation, keys, reasons),
        "declined": recommendation.declined,
        "notes": notes_for(opened.row, recommendation.notes),
        "unsolved": recommendation.unsolved,
        **_points_context(points),
        "letter": letter_to_add(opened.row) if opened.edits_for_team else "",
    }


def _points_context(points: Collection[Consideration]) -> dict[str, list[Consideration]]:
    return {
        "decisions": [point for point in points if point.is_decisive],
        "further_points": [point for point in points if not point.is_decisive],
    }


def recommendation_for(request: PageRequest, opened: OpenedPlan) -> Recommendation:
    return advise(request, opened, opened.plan)


def advise(request: PageRequest, opened: OpenedPlan, plan: Plan) -> Recommendation:
    """Return the advice for the opened plan or a change to it."""
    policy, today, stage = opened.terms
    return _recommend(plan, policy, today, stage, other_clusters(opened.row, request.user))


def _keys(recommendation: Recommendation) -> set[str]:
    return {change.key for change in recommendation.changes}


def _answer_url(opened: OpenedPlan, premise: Premise) -> str:
    if slug := STEP_BY_FIELD.get(premise.field):
        return reverse("plan-wizard", args=[opened.row.code, slug])
    return PlanLinks(opened.plan, opened.row.code).url_of(premise.subject, premise.field)


def _selection_context(
    opened: OpenedPlan,
    recommendation: Recommendation,
    keys: Collection[str],
    missing_procedures: Mapping[str, str],
) -> dict[str, Any]:
    selection = recommendation.select(keys)
    applied_by_key = {change.key: change for change in selection.changes}
    lines = []
    pins = []
    for number, change in enumerate(recommendation.changes, 1):
        links = [(premise, _answer_url(opened, premise)) for premise in change.own_assumptions]
        reason = missing_procedures.get(change.key, "")
        if applied_change := applied_by_key.get(change.key):
            lines.append(
                Line(
                    number,
                    applied_change,
                    is_selected=True,
                    is_applied=True,
                    assumptions=links,
                    missing_procedure=reason,
                )
            )
            part_paths = tuple(path(*names) for names in applied_change.parts)
            pins.append(Pin(number, "change", part_paths))
        else:
            lines.append(
                Line(
                    number,
                    change,
                    is_selected=change.key in keys,
                    is_applied=False,
                    assumptions=links,
                    missing_procedure=reason,
                )
            )
    return {
        "lines": lines,
        "pins": tuple(pins),
        "updated_parts": [
            "#changed-drawing",
            "#changed-checks:innerHTML",
            *(f"#{part}-{line.change.key}" for line in lines for part in ("actions", "depends")),
        ],
        **preview_context(selection.plan, selection.report),
    }


def preview_context(plan: Plan, report: Report) -> dict[str, Any]:
    """Show a changed plan beside the list, with the problems that it still has."""
    return {
        "changed_plan": plan,
        "changed_report": report,
        "changed_faults": [problem for problem in problems(plan, report) if problem.is_fault],
        "passed": list(of_whole_plan(report)),
    }


def is_outdated(request: PageRequest, opened: OpenedPlan) -> bool:
    """Return whether the posted changes were listed for another revision or other findings."""
    if read_version(request, opened.row) != opened.row.version:
        return True
    keys = request.POST.getlist("change")
    return bool(keys) and not _keys(recommendation_for(request, opened)).issuperset(keys)


def read_selection(request: PageRequest, opened: OpenedPlan) -> Recommendation | None:
    """Return the posted changes, or None with a message if they are outdated or do nothing."""
    if is_outdated(request, opened):
        messages.warning(request, OUTDATED)
        return None
    selection = recommendation_for(request, opened).select(request.POST.getlist("change"))
    if not selection.changes:
        messages.warning(
            request, "Nothing was applied. Select a change, along with any that it depends on."
        )
        return None
    return selection


def selection_url(request: PageRequest, opened: OpenedPlan) -> str:
    """Return the URL of the last step with the posted choices."""
    query = {name: request.POST.getlist(name) for name in ("change", *RequestForm.base_fields)}
    return reverse(list_route(opened), args=[opened.row.code], query={"selected": ["1"], **query})


def list_route(opened: OpenedPlan) -> str:
    """Return the route of the page that lists the changes to select from."""
    return "plan-change" if isinstance(opened, RunningCluster) else "plan-wizard-result"


def revision_summary(selection: Recommendation) -> str:
    titles = join_names(lower_first(change.title) for change in selection.changes)
    return f"Recommended changes: {titles}"


def apply_selection(request: PageRequest, opened: OpenedPlan) -> PlanRow | None:
    """Save the posted changes to the plan or as another option, and return where they are."""
    as_option = "as_option" in request.POST
    if as_option:
        open_plan(request, opened.row.code, for_team=True)  # Guests may not add options.
    selection = read_selection(request, opened)
    if selection is None:
        return None
    try:
        saved = save_from_button(
            request,
            opened,
            selection.plan,
            revision_summary(selection),
            save_as_option if as_option else save_derived_plan,
        )
    except CannotPlanError as error:
        messages.error(request, str(error))
        return None
    if saved and as_option:
        messages.success(request, f"Saved as {saved.part}.")
    elif saved:
        message_done(request, saved, f"Applied {pluralize(len(selection.changes), 'change')}.")
    return saved


def save_objection(request: PageRequest, opened: OpenedPlan) -> None:
    """Remember that the user declines a change, or forget it again."""
    recommendation = recommendation_for(request, for_advice(opened))
    is_declining = "decline" in request.POST
    key = request.POST["decline" if is_declining else "reconsider"]
    listed = recommendation.changes if is_declining else recommendation.declined
    title = {change.key: change.title for change in listed}.get(key)
    if title is None or read_version(request, opened.row) != opened.row.version:
        messages.warning(request, OUTDATED)
        return
    plan = with_declined(opened.plan, key) if is_declining else without_declined(opened.plan, key)
    summary = f"{'Declined' if is_declining else 'Reconsidered'}: {lower_first(title)}"
    save_from_button(request, opened, plan, summary, save_derived_plan)

"""The assessment of a running cluster, from which the user plans a change as a new option."""

from collections.abc import Collection, Iterator, Sequence
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect

from planner.engine.analysis.new_cluster import new_cluster_reason
from planner.engine.analysis.recovery import recovery_groups
from planner.engine.change_plan.operations.repairs import needs_repairs
from planner.engine.core.plan import Plan
from planner.engine.core.running.pending_purchases import as_change, has_pending_purchases
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.text.labels import lower_first
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.recommendation import RecommendedChange
from planner.engine.recommendation.headline import assessment_headline
from planner.engine.recommendation.requested_change import RequestedChange, plan_request
from planner.engine.rules import check
from planner.services.offers.options import CannotPlanError
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.built_clusters import plan_next_change
from planner.services.plans.designing import other_clusters
from planner.services.plans.today import plan_change
from planner.web.design.result.health import health_context
from planner.web.design.result.recommended import (
    OUTDATED,
    Line,
    advise,
    is_outdated,
    list_route,
    preview_context,
    read_selection,
    recommendation_for,
    recommended_context,
    revision_summary,
    selection_url,
)
from planner.web.design.result.request_form import RequestForm
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan
from planner.web.parts.running_cluster import RunningCluster
from planner.web.parts.wizard_steps.steps import LAST

PENDING_PURCHASES = (
    "The original plan already had purchases. This option includes them, unless the client has "
    "ordered them. Check that Today shows the hardware, cables and teams that are installed."
)
RECOVERY = "recovery"  # the value of the “Plan replication” button, and the tab that it opens
IN_LATER_PROJECT = "The change is planned in a project of its own."


def assessment_context(request: PageRequest, opened: OpenedPlan) -> dict[str, Any]:
    context = {
        **recommended_context(request, opened),
        **health_context(opened),
        "protected_vm_count": _protected_vm_count(opened.plan),
        "headline": assessment_headline(opened.report),
    }
    if opened.edits_for_team:
        context |= wishes_context(request, opened, context)
    # A click on a checkbox does not wait for the tasks. The page hides the downtime instead.
    if context["lines"] and not request.htmx:
        recommendation = recommendation_for(request, opened)
        context["count"] = in_words(len(recommendation.changes), "change")
        context["downtime"] = recommendation.downtime
    return context


def wishes_context(
    request: PageRequest, opened: OpenedPlan, recommended: dict[str, Any]
) -> dict[str, Any]:
    """Return the context for the wishes, which follow the ``recommended_context``."""
    # Without recommended changes, the board has nothing to compare until a wish is selected.
    board_parts = recommended.get("updated_parts", ["#comparison"])
    return {
        **_request_context(request, opened, recommended["lines"]),
        "updated_parts": [*board_parts, "#wish-list", "#request-outcome:innerHTML"],
    }


def _protected_vm_count(plan: Plan) -> int:
    counts = {vm.name: vm.count for group in recovery_groups(plan) for vm in group.vms}
    return sum(counts.values())


def _request_context(
    request: PageRequest, opened: OpenedPlan, lines: Sequence[Line]
) -> dict[str, Any]:
    """Show the client's wishes, and preview them together with the selected changes."""
    selected = [line.change for line in lines if line.is_selected]
    form = RequestForm(opened.plan, request.GET, selected)
    context: dict[str, Any] = {"request_form": form}
    if not form.request:
        return context
    try:
        planned = _plan(request, opened, form.request, [change.key for change in selected])
    except ChangeError as error:
        return context | {"refusal": str(error)}
    policy, today, stage = opened.terms
    return {
        **context,
        **preview_context(
            planned.plan, check(planned.plan, policy=policy, today=today, stage=stage)
        ),
        "pins": (),
        "superseded": [change.key for change in selected if not planned.includes(change)],
        "outcome": list(_outcome(planned, selected)),
    }


def _outcome(planned: RequestedChange, selected: Sequence[RecommendedChange]) -> Iterator[str]:
    """Yield what the choices lead to, as far as the list does not show it."""
    if reason := new_cluster_reason(planned.plan):
        yield reason
    listed = {change.title for change in selected}
    if added := [
        lower_first(repair.title) for repair in planned.repairs if repair.title not in listed
    ]:
        yield f"With these choices, we also plan to {and_list(added)}."


def _plan(
    request: PageRequest, opened: OpenedPlan, wishes: ChangeRequest, keys: Collection[str]
) -> RequestedChange:
    others = other_clusters(opened.row, request.user)
    return plan_request(opened.plan, wishes, partial(advise, request, opened), keys, others)


def start_option(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Create an option with the posted choices, and open the step that comes next."""
    button = request.POST.get("planned")
    form = RequestForm(opened.plan, request.POST)
    has_selection = "change" in request.POST or not form.is_valid() or form.request
    if button == "other" or (button == RECOVERY and not has_selection):
        return _create(request, opened, as_change(opened.plan), "Change started")
    is_unknown = button not in (None, "", RECOVERY)
    if is_unknown or not form.is_valid() or (form.request and is_outdated(request, opened)):
        messages.warning(request, OUTDATED)
    elif form.request:
        return _create_requested(request, opened, form.request)
    elif "change" not in request.POST and needs_repairs(opened.plan):
        return _create(request, opened, as_change(opened.plan), "Repairs planned")
    elif selection := read_selection(request, opened):
        return _create(request, opened, selection.plan, revision_summary(selection))
    return (
        redirect(selection_url(request, opened))
        if form.request
        else redirect(list_route(opened), opened.row.code)
    )


def _create_requested(
    request: PageRequest, opened: OpenedPlan, wishes: ChangeRequest
) -> HttpResponse:
    try:
        planned = _plan(request, opened, wishes, request.POST.getlist("change"))
    except ChangeError as error:
        messages.warning(request, f"Nothing was planned. {error}")
        return redirect(selection_url(request, opened))
    if planned.plan == as_change(opened.plan):
        messages.warning(
            request, "Nothing was planned, because the cluster already runs this version."
        )
        return redirect(selection_url(request, opened))
    phrases = [*planned.request.phrases, *(lower_first(repair.title) for repair in planned.repairs)]
    return _create(request, opened, planned.plan, f"Planned changes: {join_names(phrases)}")


def _create(request: PageRequest, opened: OpenedPlan, plan: Plan, summary: str) -> HttpResponse:
    try:
        if isinstance(opened, RunningCluster):
            option = plan_next_change(row=opened.row, change=plan, by=request.user, summary=summary)
        else:
            option = plan_change(row=opened.row, plan=plan, by=request.user, summary=summary)
    except CannotPlanError as error:
        messages.error(request, str(error))
        return redirect("plan-wizard-result", opened.row.code)
    if option.project_id != opened.row.project_id and isinstance(opened, RunningCluster):
        messages.success(request, IN_LATER_PROJECT)
    if has_pending_purchases(opened.plan):
        messages.warning(request, PENDING_PURCHASES)
    stored_offer = current_offer(option)
    offered_keys = read_offer(stored_offer).keys if stored_offer else ()
    if len(offered_keys) > 1 and option.letter in offered_keys:
        messages.success(
            request,
            f"The proposal now offers options {and_list(offered_keys)}. If the client has ruled "
            "one out, remove it on the proposal's Prices step.",
        )
    if request.POST.get("planned") == RECOVERY:
        return redirect("plan-workload-tab", option.code, RECOVERY)
    return redirect("plan-wizard", option.code, LAST.slug)

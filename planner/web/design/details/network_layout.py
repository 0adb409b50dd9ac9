"""Completes the network layout of a plan that was entered by hand, keeping all of its values.

The wizard lays out the networks whenever its answers change. This covers the one case that it
leaves: nodes that have their NICs, but are not connected to any network.
"""

from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_http_methods

from planner.engine.analysis.network_layout.nics import with_nics
from planner.engine.analysis.network_layout.requirements import layout_obstacle
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.layout_completion import complete_layout
from planner.engine.plan_json import InvalidPlanError
from planner.services.plans.designing import other_clusters
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_derived_plan
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page


def lacks_layout(plan: Plan) -> bool:
    """Return whether a node that is still to be built has NICs, but no network on them."""
    return not plan.is_existing and any(node.nics and not node.interfaces for node in plan.nodes)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def complete(request: PageRequest, code: UUID) -> HttpResponse:
    """Complete the layout on POST. A GET leads to the page where this plan can get its layout."""
    opened = open_plan(request, code)
    if not opened.editable:
        raise Http404
    if request.method == "POST":
        _apply_layout(request, opened)
    elif not lacks_layout(opened.plan):
        return redirect("plan-wizard", code, "networking")
    return redirect("plan-networks", code)


def _apply_layout(request: PageRequest, opened: OpenedPlan) -> None:
    """Complete the latest revision, so that the layout suits what colleagues have just entered."""
    plan = opened.plan
    if obstacle := layout_obstacle(with_nics(plan)):
        _refuse(request, obstacle)
        return
    if all(node.interfaces for node in plan.nodes):
        messages.info(request, "The layout is already complete.")
        return
    completed = complete_layout(plan, other_clusters(opened.row, request.user))
    try:
        row = save_derived_plan(
            row=opened.row, plan=completed, version=opened.row.version, by=request.user
        )
    except StaleSaveError, InvalidPlanError:
        _refuse(request, "The plan was modified in the meantime. Try again.")
    else:
        message_done(request, row, "The layout was applied.")


def _refuse(request: PageRequest, reason: str) -> None:
    messages.error(request, f"The layout was not applied. {reason}")

"""Loads the migration data used by the VM import, server sizing and migration wave pages."""

from typing import Any

from planner.engine.vmware.move_overview import MoveOverview
from planner.services.workload.move_overview import move_overview
from planner.services.workload.moves import StoredMove
from planner.web.parts.plan_access import OpenedPlan


def overview_of(opened: OpenedPlan) -> tuple[MoveOverview, StoredMove]:
    """Return a plan's computed migration overview and the stored data that it is based on.

    The overview covers the existing VMs, server sizing and migration waves. Guests get no prices.
    """
    return move_overview(opened.row, opened.plan, with_prices=not opened.is_guest)


def page_context(opened: OpenedPlan, overview: MoveOverview) -> dict[str, Any]:
    return {
        "row": opened.row,
        "plan": opened.plan,
        "editable": opened.editable,
        "overview": overview,
        "is_guest": opened.is_guest,
    }

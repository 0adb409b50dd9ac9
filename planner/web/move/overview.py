"""The migration overview and template context shared by the pages from VM import to waves."""

from typing import Any

from planner.services.move_overview import move_overview
from planner.services.moves import StoredMove
from planner.sizing.move_overview import MoveOverview
from planner.web.plan_access import OpenedPlan


def overview_of(opened: OpenedPlan) -> tuple[MoveOverview, StoredMove]:
    """Return the migration overview and stored migration data for a plan. Guests get no prices."""
    return move_overview(opened.row, opened.plan, with_prices=not opened.is_guest)


def page_context(opened: OpenedPlan, overview: MoveOverview) -> dict[str, Any]:
    return {
        "row": opened.row,
        "plan": opened.plan,
        "editable": opened.editable,
        "overview": overview,
        "is_guest": opened.is_guest,
    }

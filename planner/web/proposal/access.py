"""Opens the plan of an offer: prices are for members of its team alone."""

from dataclasses import replace
from uuid import UUID

from planner.models import Action
from planner.web.http import PageRequest
from planner.web.plan_access import OpenedPlan, open_plan


def open_for_team(request: PageRequest, code: UUID, action: Action | None = None) -> OpenedPlan:
    """Read a plan like ``open_plan``, or the one that has the proposal; guests get 404."""
    opened = open_plan(request, code, action, for_team=True)
    first = opened.row.option_of
    if first and not first.deleted_at:
        opened = open_plan(request, first.code, action, for_team=True)
    return replace(opened, is_closed=False)  # a proposal changes whichever option was accepted

"""Lists the prerequisites that each responsible team must provide for the build."""

from collections.abc import Callable, Iterator
from functools import partial

from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.prerequisites.assumed import assumed_statements
from planner.engine.documents.prerequisites.client import client, order
from planner.engine.documents.prerequisites.directory import directory
from planner.engine.documents.prerequisites.facilities import facilities
from planner.engine.documents.prerequisites.model import Owner, Prerequisite, need
from planner.engine.documents.prerequisites.network import network
from planner.engine.documents.prerequisites.storage import storage

__all__ = ["Owner", "Prerequisite", "prerequisites"]

LISTS_BY_OWNER: dict[Owner, Callable[[Plan], Iterator[Prerequisite]]] = {
    "network": network,
    "storage": storage,
    "directory": directory,
    "facilities": facilities,
    "order": order,
}


def prerequisites(
    plan: Plan, dates: ProjectDates | None = None
) -> dict[Owner, tuple[Prerequisite, ...]]:
    """Return each team's prerequisites, ending with those that the failure analysis relies on."""
    statements = assumed_statements(plan)
    needs_by_owner = {}
    lists = dict(LISTS_BY_OWNER)
    lists["client"] = partial(client, dates=dates)
    for owner, list_prerequisites in lists.items():
        needs_by_owner[owner] = (
            *(need(text) for text, team in statements if team == owner),
            *list_prerequisites(plan),
            *_failure_assumptions(plan, owner),
        )
    return needs_by_owner


def _failure_assumptions(plan: Plan, owner: Owner) -> Iterator[Prerequisite]:
    if owner == "facilities" and plan.environment == "lab":
        return
    # New storage is installed during the build, so it cannot be ready earlier.
    is_new_storage = owner == "storage" and not is_rolling_upgrade(plan)
    for prerequisite in failure_prerequisites(plan):
        if prerequisite.owner == owner:
            yield Prerequisite(what=prerequisite.text, during_build=is_new_storage)

"""Tells pages and documents whether a migration's cluster can be built."""

from planner.engine.change_plan.kept_hosts.obstacles import obstacles
from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.change_plan.planning import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts

VALID_BUT_REFUSED = "The design is valid, but the migration cannot be done as planned."


@once_per_plan
def is_refused(plan: Plan) -> bool:
    """Return whether there is an obstacle, without taking the time to plan the tasks."""
    if not plan.moves_from_hosts:
        return False
    return bool(obstacles(plan) or (kept_hosts(plan) and planned_turns(plan).obstacle))


def build_obstacle(plan: Plan) -> str:
    """Return why a migration gets no steps or scripts and what would help, or else ""."""
    return " ".join(change_plan(plan).obstacles) if is_refused(plan) else ""

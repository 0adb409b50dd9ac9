"""Checks the client requirement that the cluster has capacity for the planned growth."""

from planner.engine.analysis.capacity.volume_space import TOGETHER, spaces_to_check
from planner.engine.analysis.failures.explanations import LIMITS
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.requirements.answers import Answer
from planner.engine.analysis.requirements.gaps import describe_gaps, space_gaps
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import growth_text, pluralize, whole_gib
from planner.engine.core.text.labels import lower_first


@once_per_plan
def check_growth(plan: Plan) -> Answer:
    """Check whether the VMs and their disks fit with growth after the tolerated node failures."""
    growth = plan.capacity.growth
    down = plan.capacity.node_failures_to_tolerate
    if not any(growth):
        return Answer(
            None, "The growth reserve is 0%. Enter the expected growth in the capacity policy."
        )
    tolerance = placement_tolerance(plan)
    if missing := tolerance.undecided or space_gaps(plan):
        return Answer(None, describe_gaps(missing))
    with_growth = f"With growth of {growth_text(growth)}"
    scenario = f"{with_growth} and {pluralize(down, 'node')} down" if down else with_growth
    unplaced = tolerance.placement.not_placed
    if not tolerance.placement.proven:
        return Answer(None, f"{scenario}, the analysis could not determine whether all VMs fit.")
    if unplaced:
        limit = LIMITS.get(tolerance.limiting or "", "capacity")
        fit = f"{pluralize(len(unplaced), 'VM')} {'does' if len(unplaced) == 1 else 'do'} not fit"
        return Answer(False, f"{scenario}, {fit} because of insufficient {limit}.")
    if shortfall := _volume_shortfall(plan):
        return Answer(False, f"{with_growth}, {shortfall}.")
    memory = (
        f"{whole_gib(tolerance.needed_gib or 0)} of the available "
        f"{whole_gib(tolerance.available_gib or 0)}"
    )
    return Answer(
        True, f"{scenario}, the VMs require {memory} of memory, and their disks fit on the volumes."
    )


def _volume_shortfall(plan: Plan) -> str:
    """Describe the volume with the largest shortfall after growth, or return an empty string.

    The space that the plan keeps free on a volume counts as usable here.
    """
    spaces = spaces_to_check(plan)
    min_spare_gib, name = min(
        ((space.spare_gib or 0) + (space.free_gib or 0), space.volume.name) for space in spaces
    )
    location = lower_first(name) if name == TOGETHER else name
    if round(min_spare_gib) < 0:
        return f"there is a shortfall of {whole_gib(-min_spare_gib)} on {location}"
    return ""

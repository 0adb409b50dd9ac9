"""Eases the assumed growth and the assumed vCPU limit to what the hardware has room for.

A guess may size hardware, but it may not fault it. Plans are therefore stored and sized with their
guesses, and judged and described without the part of them that does not fit.
"""

import math
from bisect import bisect_left
from dataclasses import fields, replace

from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.capacity.storage_need import is_too_small, sizes_after_retirement
from planner.engine.analysis.capacity.volume_space import spaces_to_check
from planner.engine.analysis.placement.site_loss import site_lacks_memory, site_losses
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.placement.unplaced_vms import certainly_fits, certainly_lacks_room
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import has_assumed_growth, is_assumed
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import StorageArray

MAX_GUESSED_GROWTH = 33  # percent; more was typed into a plan file that still calls it assumed
GROWTH_STEP = 5  # percent
MAX_EASED_RATIO = 6  # vCPUs per core, in the middle of the usual range
RESOURCE_FIELDS = ("vcpu_growth_percent", "memory_growth_percent", "disk_growth_percent")
LIMIT = "vcpus_per_core_limit"


def eased(plan: Plan, team_limit: float | None = None) -> Plan:
    """Return the plan itself if its guesses fit. Never store the result, or size hardware by it."""
    if team_limit is None or team_limit >= MAX_EASED_RATIO:
        return _eased_without_team(plan)
    return _eased(plan, team_limit)


@once_per_plan
def _eased_without_team(plan: Plan) -> Plan:
    return _eased(plan, MAX_EASED_RATIO)


def _eased(plan: Plan, max_ratio: float) -> Plan:
    return with_eased_growth(with_limit(plan, _eased_limit(plan, max_ratio)))


def with_easing_of(plan: Plan, judged: Plan, eased_plan: Plan) -> Plan:
    """Repeat for a plan what was eased in ``judged``, its copy with a team's stricter values."""
    if plan is judged:
        return eased_plan
    values = {
        name: getattr(eased_plan.capacity, name)
        for name in (LIMIT, "growth_percent_per_year", *RESOURCE_FIELDS)
        if getattr(eased_plan.capacity, name) != getattr(judged.capacity, name)
    }
    return replace(plan, capacity=replace(plan.capacity, **values))


def is_too_small_without_guesses(plan: Plan, array: StorageArray) -> bool:
    return is_too_small(plan, array) and is_too_small(eased(plan), array)


def with_demands_of(today: Plan, option: Plan) -> Plan:
    """Return Today with a designed option's growth and vCPU limit, so that both are comparable."""
    if not option.assumed:
        return today
    names = [LIMIT, *(field.name for field in fields(option.capacity) if "growth" in field.name)]
    capacity = replace(today.capacity, **{name: getattr(option.capacity, name) for name in names})
    paths = {path("capacity", name) for name in names}
    assumed = (
        *(assumption for assumption in today.assumed if assumption.field not in paths),
        *(assumption for assumption in option.assumed if assumption.field in paths),
    )
    return replace(today, capacity=capacity, assumed=assumed)


def with_limit(plan: Plan, limit: float | None) -> Plan:
    if limit == plan.capacity.vcpus_per_core_limit:
        return plan
    return replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=limit))


def _eased_limit(plan: Plan, max_ratio: float) -> float | None:
    """Return the lowest limit that suits the plan and any baseline without the assumed growth."""
    limit = plan.capacity.vcpus_per_core_limit
    if not limit or limit >= max_ratio or not is_assumed(plan, "capacity", LIMIT):
        return limit
    limits: list[float] = [limit, *range(math.floor(limit) + 1, math.ceil(max_ratio)), max_ratio]
    if plan.baseline:
        today = _without_guessed_growth(with_demands_of(plan.baseline, plan))
        limits = _sufficient_limits(today, limits)
    if _servers_fit(plan):
        return limits[0]
    known = _without_guessed_growth(plan)
    limits = _sufficient_limits(known, limits)
    # The totals can fit although the VMs cannot be spread evenly enough.
    return next((other for other in limits if _servers_fit(with_limit(known, other))), limits[0])


def _sufficient_limits(plan: Plan, limits: list[float]) -> list[float]:
    """Drop the limits that the vCPUs exceed, unless today's exceed them all."""
    load = processors_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate)
    if not (load.vcpus and load.needed and load.cores_left):
        return limits
    if load.vcpus > load.cores_left * limits[-1]:
        return limits
    return [limit for limit in limits if load.needed <= load.cores_left * limit] or limits[-1:]


def with_eased_growth(plan: Plan) -> Plan:
    if not (plan.nodes and _is_growth_guessed(plan)) or _fits(plan):
        return plan
    steps = range(0, math.ceil(plan.capacity.growth_percent), GROWTH_STEP)
    # The result is one of the plans that were tried, so the rules reuse its placements.
    plans = [_with_growth(plan, percent) for percent in steps]
    first_too_large = bisect_left(plans, True, lo=1, key=lambda grown: not _fits(grown))
    return plans[first_too_large - 1]


def _is_growth_guessed(plan: Plan) -> bool:
    return has_assumed_growth(plan) and 0 < plan.capacity.growth_percent <= MAX_GUESSED_GROWTH


def _without_guessed_growth(plan: Plan) -> Plan:
    return _with_growth(plan, 0) if _is_growth_guessed(plan) else plan


def _with_growth(plan: Plan, percent: int) -> Plan:
    """Leave ``growth_percent`` as it is, because it counts the licenses to buy."""
    values = {name: percent for name in RESOURCE_FIELDS if getattr(plan.capacity, name) is None}
    return replace(plan, capacity=replace(plan.capacity, growth_percent_per_year=None, **values))


def _fits(plan: Plan) -> bool:
    extended_later = sizes_after_retirement(plan)
    spaces = (space for space in spaces_to_check(plan) if space.volume.name not in extended_later)
    return all((space.spare_gib or 0) >= 0 for space in spaces) and _servers_fit(plan)


def _servers_fit(plan: Plan) -> bool:
    failures = plan.capacity.node_failures_to_tolerate
    # Placing many VMs takes seconds, so the totals come first.
    if certainly_lacks_room(plan, failures) or site_lacks_memory(plan):
        return False
    if not certainly_fits(plan, failures) and placement_tolerance(plan).fits is False:
        return False
    return all(loss.fits for loss in site_losses(plan))

"""Calculates how many volumes a plan's VMs need, and how large each must be.

A volume's *load* is what its VMs store today. Multiplying it by the ``size_factor`` from
``volume_size_factor`` adds growth and free space.
"""

from collections.abc import Mapping
from math import ceil, floor, inf

from planner.engine.analysis.capacity.saved_state import saved_state_gib
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.limits import MAX_VOLUMES
from planner.engine.core.plan import Plan
from planner.engine.core.text.quantities import GB_PER_GIB
from planner.engine.schema import CapacityPolicy, Drive
from planner.engine.sizing.pool import Pool, Resiliency
from planner.engine.sizing.vm_volumes import SIMILAR_LOAD, place_vms, stored_gib

MAX_VOLUMES_AT_FIRST = 4  # on an array; Storage Spaces Direct gets one volume per node
LARGEST_VOLUME_GIB = 10 * 1024  # S2D-19; larger volumes are slow to back up and check
ROUND_STEP_GIB = 512  # half of this up to ``SMALL_SIZE_GIB``
SMALL_SIZE_GIB = 2 * 1024
FINE_STEP_GIB = 64  # if the storage has no room for round sizes
SMALL_ARRAY_TB = 10
MAX_FREE_PERCENT = 90  # a plan accepts 100, for which no volume is large enough
Sizes = Mapping[str, float]  # GiB by the volume's name


def volume_gib(disks_gib: float, state_gib: float, policy: CapacityPolicy) -> float:
    """Return the volume size for virtual disks and saved states, with growth and free space."""
    growth = policy.growth
    free_percent = min(policy.volume_free_percent, MAX_FREE_PERCENT)
    grown_gib = disks_gib * (1 + growth.disks / 100) + state_gib * (1 + growth.memory / 100)
    return grown_gib / (1 - free_percent / 100)


def volume_size_factor(plan: Plan) -> float:
    """Return the ratio of a volume's size to its load. Saved states grow with the memory."""
    growth = plan.capacity.growth
    state_share = 0.0  # matters only if memory and disks grow at different rates
    if growth.memory != growth.disks and (total_gib := _load_gib(plan)):
        state_gib = sum(vm.count * saved_state_gib(vm) for vm in plan.vms if vm.disks)
        state_share = state_gib / total_gib
    return volume_gib(1 - state_share, state_share, plan.capacity)


def _load_gib(plan: Plan) -> float:
    return sum(vm.count * stored_gib(vm) for vm in plan.vms)


def needed_gib(plan: Plan) -> float:
    """Return the space that all VMs need, including growth and free space."""
    return _load_gib(plan) * volume_size_factor(plan)


def volume_count(plan: Plan, nodes: int) -> int:
    """Return the number of volumes to create. At the limit, they grow in size instead."""
    return min(volumes_needed(plan, nodes), MAX_VOLUMES)


def volumes_needed(plan: Plan, nodes: int) -> int:
    """Return the number of volumes for the VMs: one per node, or more for a lot of data.

    On an array, the starting number is at most ``MAX_VOLUMES_AT_FIRST``. A multiple of the starting
    number is used if the volumes would otherwise exceed ``LARGEST_VOLUME_GIB``.
    """
    is_local = plan.storage.type == "storage_spaces_direct"
    step = max(1, nodes if is_local else min(nodes, MAX_VOLUMES_AT_FIRST))
    multiple = ceil(needed_gib(plan) / step / LARGEST_VOLUME_GIB)
    count = step * max(1, multiple)
    vm_count = sum(vm.count for vm in plan.vms)
    return max(1, min(count, vm_count))


def volume_sizes(
    loads: Sizes, size_factor: float, fixed_sizes: Sizes, limit_gib: float = inf
) -> Sizes:
    """Return sizes for the ``loads``, which are round if ``limit_gib`` leaves room for that.

    Volumes with similar loads get the same size, except for those in ``fixed_sizes``.
    """
    needs = _equalized_needs(loads, size_factor)
    round_sizes = {name: fixed_sizes.get(name) or _round_size(needs[name]) for name in needs}
    if sum(round_sizes.values()) <= limit_gib:
        return round_sizes
    sizes = {
        name: _round_up(needs[name], FINE_STEP_GIB) for name in needs if name not in fixed_sizes
    }
    available_gib = limit_gib - sum(fixed_sizes.values())
    return {**fixed_sizes, **_shrink_to_fit(sizes, loads, size_factor, available_gib)}


def least_sizes(loads: Sizes, size_factor: float) -> Sizes:
    """Return the size that each volume needs for its own load."""
    return {name: _round_up(load * size_factor, FINE_STEP_GIB) for name, load in loads.items()}


def array_size_gib(taken_gib: float) -> int:
    """Round up to half a TB, or above 10 TB to a whole one, so that prices outlast small edits."""
    needed_tb = taken_gib * GB_PER_GIB / 1000
    step_tb = 1 if needed_tb > SMALL_ARRAY_TB else 0.5
    return max(ceil(taken_gib), round(ceil(needed_tb / step_tb) * step_tb * 1000 / GB_PER_GIB))


def _shrink_to_fit(sizes: Sizes, loads: Sizes, size_factor: float, available_gib: float) -> Sizes:
    """Fit volumes into small storage, by giving up equal sizes first, and then headroom."""
    if not sizes or sum(sizes.values()) <= available_gib:
        return sizes

    own_sizes = least_sizes({name: loads[name] for name in sizes}, size_factor)
    if sum(own_sizes.values()) <= available_gib:
        return own_sizes

    exact_sizes = {name: max(1, ceil(loads[name] * size_factor)) for name in sizes}
    spare_gib = available_gib - sum(exact_sizes.values())
    if spare_gib >= 0:
        extra_gib = floor(spare_gib / len(sizes))
        return {name: size_gib + extra_gib for name, size_gib in exact_sizes.items()}

    scale = available_gib / sum(exact_sizes.values())
    if scale < 1 / size_factor:
        return own_sizes  # Not even today's VMs would fit, which the rules will report.
    return {name: max(1, floor(size_gib * scale)) for name, size_gib in exact_sizes.items()}


def resiliency_for(pool: Pool, loads: Sizes, size_factor: float, fixed_sizes: Sizes) -> Resiliency:
    """Return the best resiliency at which the pool holds the volumes, without round sizes."""
    needs = least_sizes(loads, size_factor)
    sizes = [fixed_sizes.get(name) or needs[name] for name in needs]
    return pool.resiliency(sum(sizes))


def drives_for(plan: Plan, nodes: int) -> Drive:
    """Return the drives that each node of a new Storage Spaces Direct cluster needs."""
    loads = {str(index): 0.0 for index in range(volume_count(plan, nodes))}
    place_vms(plan.vms, loads)  # fills in the loads
    pool = Pool(nodes, plan.windows_server, in_two_rooms=bool(rooms_of(plan)))
    size_factor = volume_size_factor(plan)
    resiliency = resiliency_for(pool, loads, size_factor, {})
    least_gib = sum(least_sizes(loads, size_factor).values())
    sizes = volume_sizes(loads, size_factor, {}, min(least_gib, pool.max_volumes_gib(resiliency)))
    return pool.drives(resiliency, sum(sizes.values()))


def _equalized_needs(loads: Sizes, size_factor: float) -> Sizes:
    """Return the unrounded sizes, which are all the same except for unusually full volumes."""
    average_gib = sum(loads.values()) / len(loads)
    common_gib = max(load for load in loads.values() if load <= average_gib * SIMILAR_LOAD)
    return {name: max(load, common_gib) * size_factor for name, load in loads.items()}


def _round_size(size_gib: float) -> int:
    step_gib = ROUND_STEP_GIB if size_gib > SMALL_SIZE_GIB else ROUND_STEP_GIB // 2
    return _round_up(size_gib, step_gib)


def _round_up(size_gib: float, step_gib: int) -> int:
    return max(1, ceil(size_gib / step_gib)) * step_gib

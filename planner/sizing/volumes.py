"""Calculates how many volumes a plan's VMs need, and how large each must be."""

from collections.abc import Mapping
from math import ceil, floor, inf

from planner.analysis.capacity.saved_state import saved_state_gib
from planner.core.limits import MAX_VOLUMES
from planner.core.plan import Plan
from planner.schema import CapacityPolicy, Drive
from planner.sizing.pool import Pool, Resiliency
from planner.sizing.vm_volumes import SIMILAR_LOAD, place_vms, stored_gib

MAX_VOLUMES_AT_FIRST = 4  # on an array; Storage Spaces Direct gets one volume per node
LARGEST_VOLUME_GIB = 10 * 1024  # S2D-19; larger volumes are slow to back up and check
ROUND_STEP_GIB = 512  # half of this up to ``SMALL_SIZE_GIB``
SMALL_SIZE_GIB = 2 * 1024
FINE_STEP_GIB = 64  # if the storage has no room for round sizes
MAX_FREE_PERCENT = 90  # a plan accepts 100, for which no volume is large enough
Sizes = Mapping[str, float]  # GiB by the volume's name


def volume_gib(disks_gib: float, state_gib: float, policy: CapacityPolicy) -> float:
    """Return the volume size for virtual disks and saved states, with growth and free space."""
    growth, free_percent = policy.growth, min(policy.volume_free_percent, MAX_FREE_PERCENT)
    grown_gib = disks_gib * (1 + growth.disks / 100) + state_gib * (1 + growth.memory / 100)
    return grown_gib / (1 - free_percent / 100)


def volume_room(plan: Plan) -> float:
    """Return the ratio of a volume's size to its load. Saved states grow with the memory."""
    growth, share = plan.capacity.growth, 0.0
    if growth.memory != growth.disks and (total_gib := _load_gib(plan)):
        share = sum(vm.count * saved_state_gib(vm) for vm in plan.vms if vm.disks) / total_gib
    return volume_gib(1 - share, share, plan.capacity)


def _load_gib(plan: Plan) -> float:
    return sum(vm.count * stored_gib(vm) for vm in plan.vms)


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
    rounds = ceil(_load_gib(plan) * volume_room(plan) / step / LARGEST_VOLUME_GIB)
    return max(1, min(step * max(1, rounds), sum(vm.count for vm in plan.vms)))


def volume_sizes(
    loads: Sizes, size_factor: float, fixed_sizes: Sizes, limit_gib: float = inf
) -> Sizes:
    """Return sizes for the ``loads``, which are round if ``limit_gib`` leaves room for that.

    Volumes with similar loads get the same size, except for those whose size is in ``fixed_sizes``.
    """
    needs = _needs(loads, size_factor)
    rounded = {
        name: fixed_sizes.get(name) or _round_size(need_gib) for name, need_gib in needs.items()
    }
    if sum(rounded.values()) <= limit_gib:
        return rounded
    free = {
        name: _round_up(need_gib, FINE_STEP_GIB)
        for name, need_gib in needs.items()
        if name not in fixed_sizes
    }
    free_gib, left_gib = sum(free.values()), limit_gib - sum(fixed_sizes.values())
    exact = {name: max(1, ceil(loads[name] * size_factor)) for name in free}
    # Small storage gives up equal sizes first, and then headroom. If it is too small even for
    # today's VMs, the volumes keep their sizes so that the rules report it.
    if free and sum(exact.values()) <= left_gib < free_gib:
        extra_gib = floor((left_gib - sum(exact.values())) / len(free))
        free = {name: size_gib + extra_gib for name, size_gib in exact.items()}
    elif free and 1 / size_factor <= (part := left_gib / free_gib) < 1:
        free = {name: max(1, floor(size_gib * part)) for name, size_gib in free.items()}
    return {**fixed_sizes, **free}


def resiliency_for(pool: Pool, loads: Sizes, size_factor: float, fixed_sizes: Sizes) -> Resiliency:
    needs = _needs(loads, size_factor).items()
    return pool.resiliency(
        sum(fixed_sizes.get(name) or _round_up(need_gib, FINE_STEP_GIB) for name, need_gib in needs)
    )


def drives_for(plan: Plan, nodes: int) -> Drive:
    """Return the drives that each node of a new Storage Spaces Direct cluster needs."""
    loads = dict.fromkeys(map(str, range(volume_count(plan, nodes))), 0.0)
    place_vms(plan.vms, loads)
    pool, size_factor = Pool(nodes, plan.windows_server), volume_room(plan)
    resiliency = resiliency_for(pool, loads, size_factor, {})
    sizes = volume_sizes(loads, size_factor, {}, pool.max_volumes_gib(resiliency))
    return pool.drives(resiliency, sum(sizes.values()))


def _needs(loads: Sizes, size_factor: float) -> Sizes:
    share_gib = sum(loads.values()) / len(loads)
    usual_gib = max(load for load in loads.values() if load <= share_gib * SIMILAR_LOAD)
    return {name: max(load, usual_gib) * size_factor for name, load in loads.items()}


def _round_size(size_gib: float) -> int:
    return _round_up(size_gib, ROUND_STEP_GIB // (1 if size_gib > SMALL_SIZE_GIB else 2))


def _round_up(size_gib: float, step_gib: int) -> int:
    return max(1, ceil(size_gib / step_gib)) * step_gib

"""Calculates the usable capacity of a plan's storage, alike for arrays and a storage pool."""

from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.core.plan import Plan


def usable_storage_gib(plan: Plan) -> float | None:
    """Return the usable capacity, without the arrays that only hold the replicas of others."""
    targets = {(array.replicates_to or "").casefold() for array in plan.storage.arrays}
    sizes = []
    for space in array_spaces(plan):
        holds_only_replicas = space.volumes_gib == 0 and space.array.name.casefold() in targets
        if not holds_only_replicas:
            sizes.append(space.array.usable_gib)
    if plan.has_storage("storage_spaces_direct"):
        sizes.append(pool_usable_gib(plan))
    if not sizes or None in sizes:
        return None
    return sum(size or 0 for size in sizes)


def pool_usable_gib(plan: Plan) -> float | None:
    """Return the total size of the volumes that the pool can hold at their present resiliency."""
    pool = pool_space(plan)
    if pool is None or pool.undecided or not pool.taken_gib:
        return None
    return pool.volumes_gib * (pool.taken_gib + pool.spare_gib) / pool.taken_gib

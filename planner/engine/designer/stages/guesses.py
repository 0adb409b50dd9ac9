"""Corrects or withdraws the guesses about a running cluster that its answers contradict."""

from dataclasses import replace
from math import ceil

from planner.engine.analysis.capacity.array_space import space_limit_gib
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.nodes import is_known_value
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.edit import Edit
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.capacity import (
    DRIVES,
    STORAGE_SIZES,
    USABLE,
    arrays_fit,
    pool_fits,
)
from planner.engine.designer.stages.nodes import WORKLOAD
from planner.engine.designer.stages.servers import CORES, MEMORY, SIZES, memory_fits, vcpus_fit
from planner.engine.schema import StorageArray

FITS_BY_SIZE = {
    CORES: vcpus_fit,
    MEMORY: memory_fits,
    USABLE: arrays_fit,
    **dict.fromkeys(DRIVES, pool_fits),
}


@stage(reads=["storage/arrays/*/free_gib", *STORAGE_SIZES])
def cover_free_space(plan: Plan, edit: Edit) -> Plan:
    """Raise an array's guessed capacity to what its volumes and its entered free space prove."""

    def raise_if_assumed(names: Names, array: StorageArray) -> StorageArray:
        least_gib = ceil(space_limit_gib(plan, array) or 0)
        is_guess = array.usable_gib is None or is_assumed(edit.after, *names, "usable_gib")
        if is_guess and (array.usable_gib or 0) < least_gib:
            return replace(array, usable_gib=least_gib)
        return array

    if not (is_description(plan) and edit.designs("storage")):
        return plan
    return map_parts(plan, "storage/arrays/*", raise_if_assumed)


@stage(reads=[*WORKLOAD, *SIZES, *STORAGE_SIZES])
def withdraw_small_guesses(plan: Plan, edit: Edit) -> Plan:
    """Clear the assumed sizes that are too small, so that the rules ask for the real ones.

    A larger guess would size the client's hardware, and keeping this one would be a false alarm.
    """
    if edit.is_first_design or not is_description(plan):
        return plan

    def clear_if_assumed(names: Names, size: float | None) -> float | None:
        if names[0] == "nodes" and is_known_value(
            plan.node_by_name[names[1].casefold()], names[-1]
        ):
            return size
        return None if is_assumed(edit.after, *names) else size

    draft = plan
    for pattern, fits in FITS_BY_SIZE.items():
        if edit.designs(pattern) and fits(edit.before) and not fits(plan):
            draft = map_parts(draft, pattern, clear_if_assumed)
    return draft

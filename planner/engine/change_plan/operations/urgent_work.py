"""Finds the work that comes first, because it is urgent and needs no purchase."""

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.change_plan.effects.states import Operation, States
from planner.engine.change_plan.work import ExtendVolumes, SetWitness
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.hardware.witness import is_useless
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import increase
from planner.engine.rules.checks.storage.space import nearly_full_volumes

URGENT = "This comes first, because a volume is running out of space and nothing has to be bought."
ADDS_POOL_SPACE = ("add_drives", "add_node", "replace_drives", "move_storage", "manual")


def is_urgent(states: States, operation: Operation) -> bool:
    """Return whether an operation extends a full volume with space that the client has today."""
    work = operation.work
    if not isinstance(work, ExtendVolumes) or work.are_guessed:
        return False
    growth_gib = {old.name: increase(old.size_gib, new.size_gib) for old, new in work.volumes}
    if _full_volumes(states.start).isdisjoint(growth_gib):
        return False
    uses_drives = states.start.has_storage("storage_spaces_direct") or hosted_arrays(states.start)
    if uses_drives and any(other.work.kind in ADDS_POOL_SPACE for other in states.operations):
        return False
    return not _needs_expansion(states, growth_gib)


def adds_missing_witness(operation: Operation) -> bool:
    return isinstance(operation.work, SetWitness) and is_useless(operation.work.old)


def _full_volumes(today: Plan) -> set[str]:
    names = {space.volume.name for space in nearly_full_volumes(today)}
    for space in volume_spaces(today):
        if space.volume.size_gib and space.taken_gib > space.volume.size_gib:
            names.add(space.volume.name)
    return names


def _needs_expansion(states: States, growth_gib: dict[str, float]) -> bool:
    for key, volumes in volumes_by_array(states.start).items():
        array = states.start.array_by_name[key]
        planned = states.target.array_by_name.get(key, array)
        needed_gib = sum(growth_gib.get(volume.name, 0) for volume in volumes)
        if array.free_gib is None:
            if needed_gib and planned.usable_gib != array.usable_gib:
                return True
        elif needed_gib > array.free_gib:
            return True
    return False

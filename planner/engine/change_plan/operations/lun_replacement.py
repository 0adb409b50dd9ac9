"""Finds the CSVs on an array that need a new LUN for another format, and the space it takes."""

from collections.abc import Iterator
from math import ceil

from planner.engine.analysis.capacity.array_space import unallocated_gib, volumes_by_array
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.quorum.witness_advice import BLOCK_STORAGE
from planner.engine.change_plan.effects.vm_files import reformatted_volumes
from planner.engine.change_plan.work import MoveStorage, VolumeChange, Work
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib
from planner.engine.schema import Volume
from planner.engine.schema.fields import same_name


def reformatted_luns(today: Plan, target: Plan) -> Iterator[VolumeChange]:
    """Yield the CSVs that stay on their array. No procedure sets up a LUN's replication again."""
    unreplicated = set(today.array_by_name)
    for key, array in today.array_by_name.items():
        if array.replicates_to:
            unreplicated -= {key, array.replicates_to.casefold()}
    for old, new in reformatted_volumes(today, target, *BLOCK_STORAGE):
        array_key = array_of_volume(today, old)
        if array_key in unreplicated and array_key == array_of_volume(target, new):
            yield VolumeChange(old, new)


def replacement_lun(work: Work) -> Volume | None:
    """Return the LUN that takes over the name and the VMs of another on the same array."""
    for old, new in work.successors if isinstance(work, MoveStorage) else ():
        if new.array and old.array == new.array and same_name(old.name, new.name):
            return new
    return None


def lun_shortfall(today: Plan, cluster: Plan, work: Work) -> str:
    """Say what an array is known to lack for a replacement LUN in the state ``cluster``, or ""."""
    lun = replacement_lun(work)
    if lun is None or lun.array is None or lun.size_gib is None:
        return ""
    key = lun.array.casefold()
    free_gib = unallocated_gib(today, cluster, cluster.array_by_name[key])
    if free_gib is None:
        return ""
    growth_gib = _volumes_gib(cluster, key) - _volumes_gib(today, key)
    missing_gib = ceil(lun.size_gib + growth_gib - free_gib)
    if missing_gib <= 0:
        return ""
    return (
        f"{lun.array} needs another {gib(missing_gib)} to hold a new {lun.name} beside the old "
        "one. Free that space or expand the array first."
    )


def _volumes_gib(plan: Plan, array_key: str) -> float:
    return sum(volume.size_gib or 0 for volume in volumes_by_array(plan)[array_key])

"""Determines which of the VMs' files move between two states, even if their volume is not set."""

from collections.abc import Collection, Iterator, Sequence
from itertools import cycle

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.new_cluster.copying import data_gib
from planner.engine.change_plan.operations.differences import differences
from planner.engine.change_plan.work import DiskMove, Manual, VolumeChange
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.schema import Volume

FIXED_AT_CREATION = (
    "storage/volumes/*/allocation_unit_kib",
    "storage/volumes/*/dynamic_disk",
    "storage/volumes/*/file_system",
    "storage/volumes/*/partition_style",
    "storage/volumes/*/resiliency",
)


def vm_volumes(plan: Plan) -> list[Volume]:
    """Return the volumes that can hold a VM whose volume is not set."""
    volumes = plan.storage.volumes
    shared = [volume for volume in volumes if volume.purpose in ("csv", None)]
    return shared or [volume for volume in volumes if volume.purpose == "disk"]


def unlocated_vms(plan: Plan) -> list[str]:
    """Return the VMs that list no disks, or that have a disk without a volume."""
    return [
        name
        for name, instance in vm_instances(plan).items()
        if not instance.vm.disks or not all(disk.volume for disk in instance.vm.disks)
    ]


def recreated_volumes(work: Manual) -> set[str]:
    """Return the case-folded names of the volumes that must be emptied and created again."""
    return {
        difference.names[2].casefold()
        for difference in work.differences
        if difference.old and difference.is_in(*FIXED_AT_CREATION)
    }


def reformatted_pool_volumes(today: Plan, target: Plan) -> Iterator[VolumeChange]:
    return reformatted_volumes(today, target, "storage_spaces_direct")


def reformatted_volumes(today: Plan, target: Plan, *storage_types: str) -> Iterator[VolumeChange]:
    """Yield the CSVs that keep their name, but must be created again."""
    planned = target.volumes_on(*storage_types)
    for old in today.volumes_on(*storage_types):
        new = target.volume_by_name.get(old.name.casefold())
        if new is None or new not in planned or not old.purpose == new.purpose == "csv":
            continue
        changes = differences(old, new, prefix="storage/volumes/*/")
        if any(change.old and change.is_in(*FIXED_AT_CREATION) for change in changes):
            yield VolumeChange(old, new)


def disk_moves(before: Plan, after: Plan) -> Iterator[DiskMove]:
    for name, instance in vm_instances(before).items():
        for old, new in zip(instance.vm.disks, vm_instances(after)[name].vm.disks, strict=True):
            source = before.volume_by_name.get((old.volume or "").casefold())
            target = after.volume_by_name.get((new.volume or "").casefold())
            if target and source != target:
                size_gib = None if old.size_gib is None else data_gib(before, instance.vm, old)
                yield DiskMove(name, old.name, source, target, size_gib)


def immovable_vms(cluster: Plan, moves: Collection[DiskMove]) -> set[str]:
    """Return the VMs with a disk that storage live migration cannot move."""
    vms = vm_instances(cluster)
    return {
        move.vm
        for move in moves
        if find_item(vms[move.vm].vm.disks, move.disk).format == "pass_through"
        or has_shared_disk(vms[move.vm].vm)
    }


def pair_volumes(
    retired: Sequence[Volume], candidates: Sequence[Volume], moves: Collection[DiskMove]
) -> Iterator[VolumeChange]:
    """Pair each retired volume with the one that gets its disks, or else with the next unused."""
    targets = {move.source: move.target for move in moves if move.source in retired}
    unused = cycle(
        [volume for volume in candidates if volume not in targets.values()] or candidates
    )
    for old in retired:
        if new := targets.get(old) or next(unused, None):
            yield VolumeChange(old, new)

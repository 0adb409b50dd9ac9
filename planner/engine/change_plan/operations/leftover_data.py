"""Finds data on retired storage that no task moves, so that nobody erases it unknowingly."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.array_space import array_spaces, is_calculated_minimum
from planner.engine.analysis.capacity.saved_state import saved_state_gib
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.model import ChangePlan, Confirmation
from planner.engine.change_plan.new_cluster.moves import has_guessed_placement
from planner.engine.change_plan.operations.repairs import prepared_cluster
from planner.engine.change_plan.work import RetireCluster
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, join_names
from planner.engine.schema import Volume

# Smaller differences come from rounded sizes, metadata and a few ISO files.
MIN_LEFTOVER_GIB = 100
MIN_LEFTOVER_SHARE = 0.03


@dataclass(frozen=True, slots=True, kw_only=True)
class LeftoverData(Confirmation):
    """A point that takes work by the client. ``location`` names the array or the volumes."""

    amount_gib: int
    location: str


def leftover_confirmations(change: ChangePlan) -> Iterator[LeftoverData]:
    """Yield a point to confirm for each kind of data that the change would leave behind."""
    if not change.tasks:
        return
    old, new = prepared_cluster(change.tasks), change.tasks[-1].after
    for array, amount_gib in other_data_gib(old, new):
        yield LeftoverData(
            "other-data",
            f"The client moves or gives up about {gib(amount_gib)} of other data on {array} before "
            "it is retired. No task copies that data.",
            "List all of the array's LUNs and snapshots, including those that are not mapped.",
            amount_gib=amount_gib,
            location=array,
        )
    volumes = _retired_volumes(change)
    amount_gib = _unlisted_gib(old, volumes)
    if amount_gib and not change.duration_caveat:  # Disks of unknown size could explain it.
        names = join_names(volume.name for volume in volumes)
        yield LeftoverData(
            "unlisted-data",
            f"The listed VMs leave about {gib(amount_gib)} of the used space on {names} "
            "unexplained. The client moves or gives up that data, because no task copies it.",
            "Compare the folders with the VM list, and add any missing VMs or disks to Today.",
            amount_gib=amount_gib,
            location=names,
        )


def other_data_gib(old: Plan, new: Plan) -> Iterator[tuple[str, int]]:
    """Yield each retired array that holds more than the cluster's volumes, with the amount."""
    for space in array_spaces(old):
        array = space.array
        if array.name.casefold() in new.array_by_name or is_calculated_minimum(old, array):
            continue
        if _is_significant(space.others_gib, array.usable_gib or 0):
            yield array.name, round(space.others_gib)


def _retired_volumes(change: ChangePlan) -> list[Volume]:
    """Return the measured volumes whose VMs are copied elsewhere."""
    volumes: list[Volume] = []
    for task in change.tasks:
        if isinstance(task.work, RetireCluster):
            volumes += task.work.volumes
        elif task.kind == "move_storage":
            kept = task.after.volume_by_name
            volumes += [
                volume for key, volume in task.before.volume_by_name.items() if key not in kept
            ]
    return [volume for volume in volumes if volume.used_gib and volume.purpose != "witness"]


def _unlisted_gib(old: Plan, volumes: Collection[Volume]) -> int:
    """Return the used space that the VMs would not fill even at their full size."""
    keys = {volume.name.casefold() for volume in volumes}
    may_be_anywhere = has_guessed_placement(old)
    listed_gib = 0.0
    for instance in vm_instances(old).values():
        vm = instance.vm
        disks = [
            disk for disk in vm.disks if may_be_anywhere or (disk.volume or "").casefold() in keys
        ]
        if disks:
            listed_gib += saved_state_gib(vm) + sum(disk.size_gib or 0 for disk in disks)
    used_gib = sum(volume.used_gib or 0 for volume in volumes)
    return round(used_gib - listed_gib) if _is_significant(used_gib - listed_gib, used_gib) else 0


def _is_significant(leftover_gib: float, total_gib: float) -> bool:
    return leftover_gib >= max(MIN_LEFTOVER_GIB, MIN_LEFTOVER_SHARE * total_gib)

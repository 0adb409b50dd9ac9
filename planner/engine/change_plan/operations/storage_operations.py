"""The operations on the witness, arrays, pool drives and volumes."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.failures.cluster_state import witness_disk
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.quorum.witness_advice import BLOCK_STORAGE
from planner.engine.change_plan.effects.states import Edits, edited, edits_of
from planner.engine.change_plan.effects.vm_files import (
    disk_moves,
    pair_volumes,
    reformatted_pool_volumes,
    unlocated_vms,
    vm_volumes,
)
from planner.engine.change_plan.operations.backlog import Backlog
from planner.engine.change_plan.operations.differences import differences
from planner.engine.change_plan.operations.lun_replacement import reformatted_luns
from planner.engine.change_plan.operations.storage_batches import in_batches
from planner.engine.change_plan.work import (
    AddArray,
    AddDrives,
    AddedDrives,
    AddVolumes,
    ArrayPortChange,
    CableArray,
    ExtendVolumes,
    MoveStorage,
    RemoveArray,
    SetTemporaryWitness,
    SetWitness,
    VolumeChange,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.witness import is_useless, wants_temporary_witness
from planner.engine.core.paths import Names, find_item
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.schema import Volume

ARRAYS = ("storage", "arrays")
VOLUMES = ("storage", "volumes")
TEMPORARY_WITNESS = "TempWitness"


def has_witness(plan: Plan) -> bool:
    return plan.quorum.witness.type not in (None, "none")


def _witness_volume(plan: Plan) -> Volume | None:
    return witness_disk(plan) if plan.quorum.witness.type in ("disk", "disk_only") else None


def _has_volume(plan: Plan, volume: Volume, source: Plan) -> bool:
    """Return whether a plan has a volume of the plan ``source``, on the same array."""
    own = plan.volume_by_name.get(volume.name.casefold())
    if own is None:
        return False
    arrays = array_of_volume(plan, own), array_of_volume(source, volume)
    return None in arrays or arrays[0] == arrays[1]


def _on_its_array(plan: Plan, volume: Volume) -> Volume:
    """Name a volume's array, which a plan with only one may leave out."""
    array = plan.array_by_name.get(array_of_volume(plan, volume) or "")
    return replace(volume, array=array.name) if array else volume


def witness_awaits_mpio(backlog: Backlog) -> bool:
    """Return whether the witness is a new LUN, and a node that stays has yet to get MPIO."""
    current, target = backlog.current, backlog.target
    disk = _witness_volume(target)
    if disk is None or _has_volume(current, disk, target) or not target.storage.mpio.enabled:
        return False
    kept_nodes = target.node_by_name.keys() - backlog.servers_to_add
    return has_paths_without_mpio(current) and any(
        key in kept_nodes and node.name not in backlog.nodes_with_new_setup
        for key, node in current.node_by_name.items()
    )


def set_witness(backlog: Backlog) -> None:
    """Set the witness, unless its disk is on an array that is not there yet."""
    current, target = backlog.current, backlog.target
    old, new = _witness_volume(current), _witness_volume(target)
    if new and array_of_volume(target, new) not in (None, *current.array_by_name):
        return
    created = _on_its_array(target, new) if new and not _has_volume(current, new, target) else None
    if not created and not backlog.left("quorum/witness"):
        return
    is_retired = old and not _has_volume(target, old, current)
    retired = old if old and is_retired and not _holds_vms(current, old) else None
    edits: dict[Names, Any] = {("quorum", "witness"): target.quorum.witness}
    if retired:
        edits[(*VOLUMES, retired.name)] = None
    if created:
        edits[(*VOLUMES, created.name)] = created
    backlog.add(SetWitness(current.quorum.witness, target.quorum.witness, created, retired), edits)


def set_temporary_witness(backlog: Backlog) -> None:
    """Protect a cluster without a useful witness while the planned disk waits for its array."""
    current, planned = backlog.current, _witness_volume(backlog.target)
    if not is_useless(current.quorum.witness) or planned is None:
        return
    if not wants_temporary_witness(current, backlog.target.work):
        return
    is_name_taken = TEMPORARY_WITNESS.casefold() in current.volume_by_name
    if is_name_taken or not current.volumes_on(*BLOCK_STORAGE):
        return
    for array in current.storage.arrays:
        has_room = array.free_gib is None or array.free_gib >= (planned.size_gib or 1)
        if has_room and current.type_of(array) in BLOCK_STORAGE:
            disk = replace(planned, name=TEMPORARY_WITNESS, array=array.name, lun_id=None)
            witness = replace(backlog.target.quorum.witness, volume=disk.name)
            edits: Edits = {("quorum", "witness"): witness, (*VOLUMES, disk.name): disk}
            backlog.add(SetTemporaryWitness(current.quorum.witness, witness, disk), edits)
            return


def _holds_vms(plan: Plan, volume: Volume) -> bool:
    return volume.name.casefold() in disks_by_volume(plan)


def cable_arrays(backlog: Backlog) -> None:
    """Add and move array ports, with one operation for each switch that they are cabled to."""
    changes = [pair for pair in _port_changes(backlog) if pair[1].new]
    changes.sort(key=lambda pair: pair[1].old is not None)  # New paths make the moves safer.
    _cable(backlog, changes)


def unplug_array_ports(backlog: Backlog) -> None:
    _cable(backlog, [pair for pair in _port_changes(backlog) if not pair[1].new])


def _port_changes(backlog: Backlog) -> Iterator[tuple[str, ArrayPortChange]]:
    places = [change.names for change in backlog.left("storage/arrays/*/ports")]
    for array, port in dict.fromkeys((names[2], names[4]) for names in places):
        old = find_item(backlog.current.array_by_name[array.casefold()].ports, port)
        new = find_item(backlog.target.array_by_name[array.casefold()].ports, port)
        yield array, ArrayPortChange(port, old, new)


def _cable(backlog: Backlog, changes: list[tuple[str, ArrayPortChange]]) -> None:
    groups = by_key(
        ((array, bool(change.old), change.old and change.new and change.new.switch), change)
        for array, change in changes
    )
    for (array, *_), ports in groups.items():
        edits: dict[Names, Any] = {(*ARRAYS, array, "ports", port.name): port.new for port in ports}
        backlog.add(CableArray(array, tuple(ports)), edits, array)


def add_drives(backlog: Backlog) -> None:
    """Add drives to the pool. A node in which drives are also replaced is left to a manual task."""
    if backlog.current.storage.type != "storage_spaces_direct":
        return
    drives = []
    edits: dict[Names, Any] = {}
    by_node = by_key((change.names[1], change) for change in backlog.left("nodes/*/drives"))
    others = []
    for name, changes in by_node.items():
        if name.casefold() in backlog.servers_to_add:
            continue
        planned = pool_drives(backlog.target.node_by_name[name.casefold()])
        added = []
        for change in changes:
            drive = find_item(planned, change.names[3])
            if drive and change.is_item and drive.count:
                added.append(AddedDrives(name, drive, drive.count))
            elif drive and change.names[-1] == "count" and change.old and change.new > change.old:
                added.append(AddedDrives(name, drive, change.new - change.old))
        if len(added) == len(changes):
            drives += added
            edits |= edits_of(changes)
        else:
            others += changes
    if drives:
        backlog.add(AddDrives(tuple(drives)), edits)
    backlog.add_manual(others)


def add_arrays(backlog: Backlog) -> None:
    for key, array in backlog.target.array_by_name.items():
        current = backlog.current
        if key in current.array_by_name:
            continue
        # With a second array, the types and the volumes' arrays no longer go without saying.
        edits: dict[Names, Any] = {
            (*VOLUMES, volume.name, "array"): _on_its_array(current, volume).array
            for volume in current.storage.volumes
            if not volume.array
        }
        storage_type = backlog.target.type_of(array)
        is_other_type = storage_type != current.storage.type
        added = edited(array, {("type",): storage_type}) if is_other_type else array
        backlog.add(AddArray(added), edits | {(*ARRAYS, array.name): added}, array.name)


def grow_volumes(backlog: Backlog) -> None:
    """Extend and add volumes. Those on an array that replaces another come with the VMs' move."""
    current, target = backlog.current, backlog.target
    extended, added = [], []
    for key, volume in target.volume_by_name.items():
        old = current.volume_by_name.get(key)
        if old is None:
            if volume is not _witness_volume(target) and not _is_on_successor(backlog, volume):
                added.append(_on_its_array(target, volume))
        elif _has_volume(current, volume, target) and _is_extension(old, volume):
            extended.append(VolumeChange(old, replace(old, size_gib=volume.size_gib)))
    if extended:
        are_guessed = all(old.name in guessed_volumes(current) for old, _ in extended)
        backlog.add(
            ExtendVolumes(tuple(extended), are_guessed),
            {(*VOLUMES, new.name, "size_gib"): new.size_gib for _, new in extended},
        )
    if added:
        backlog.add(AddVolumes(tuple(added)), {(*VOLUMES, new.name): new for new in added})


def _is_extension(old: Volume, new: Volume) -> bool:
    if any(change.is_in("file_system", "resiliency") for change in differences(old, new)):
        return False  # The volume has to be created again.
    return 0 < (old.size_gib or 0) < (new.size_gib or 0)


def _retired_arrays(backlog: Backlog) -> list[str]:
    return [key for key in backlog.current.array_by_name if key not in backlog.target.array_by_name]


def _is_on_successor(backlog: Backlog, volume: Volume) -> bool:
    array = array_of_volume(backlog.target, volume)
    return bool(_retired_arrays(backlog)) and array not in backlog.states.start.array_by_name


def replace_pool_volumes(backlog: Backlog) -> None:
    """Replace one volume at a time, so that the pool never has to hold all of them twice."""
    if not backlog.current.has_storage("storage_spaces_direct"):
        return
    for old, new in _pool_successors(backlog):
        _replace_volume(backlog, old, new)


def replace_luns(backlog: Backlog) -> None:
    """Give each CSV whose format changes a new LUN, so that no LUN with VMs is ever formatted."""
    for old, planned in reformatted_luns(backlog.current, backlog.target):
        new = _on_its_array(backlog.target, planned)
        _replace_volume(backlog, old, new, new.array or "")


def _replace_volume(backlog: Backlog, old: Volume, new: Volume, subject: str = "") -> None:
    current = backlog.current
    edits: dict[Names, Any] = {(*VOLUMES, old.name): None, (*VOLUMES, new.name): new}
    edits |= _relocations(current, old, new)
    if new.name.casefold() in (backlog.target.host.vm_path or "").casefold().split("\\"):
        edits |= edits_of(backlog.left("host/vm_path"))
    work = MoveStorage(
        moves=tuple(disk_moves(current, edited(current, edits))),
        new_volumes=(new,),
        retired_volumes=(old,),
        successors=(VolumeChange(_on_its_array(current, old), new),),
        unlocated_vms=tuple(unlocated_vms(current)),
    )
    backlog.add(work, edits, subject)


def _pool_successors(backlog: Backlog) -> list[VolumeChange]:
    """Return the pool's volumes whose whole content moves to a new volume of the pool."""
    work, _ = _remaining_move(backlog)
    old_volumes = _in_pool(backlog.current, work.retired_volumes)
    new_volumes = _in_pool(backlog.target, work.new_volumes)
    pairs = list(reformatted_pool_volumes(backlog.current, backlog.target))
    for old, new in list(pair_volumes(old_volumes, new_volumes, work.moves)):
        is_split = any(move.source == old and move.target != new for move in work.moves)
        if new in new_volumes and not is_split:
            new_volumes.remove(new)
            pairs.append(VolumeChange(old, new))
    return pairs


def _in_pool(plan: Plan, volumes: tuple[Volume, ...]) -> list[Volume]:
    pool = plan.volumes_on("storage_spaces_direct")
    return [volume for volume in volumes if volume in pool and volume.purpose == "csv"]


def _relocations(plan: Plan, old: Volume, new: Volume) -> Edits:
    key = old.name.casefold()
    edits: dict[Names, Any] = {}
    for vm in plan.vms:
        for disk in vm.disks:
            if (disk.volume or "").casefold() == key:
                edits["vms", vm.name, "disks", disk.name, "volume"] = new.name
        more = tuple(new.name if name.casefold() == key else name for name in vm.more_volumes)
        if more != vm.more_volumes:
            edits["vms", vm.name, "more_volumes"] = more
    return edits


def move_storage(backlog: Backlog) -> None:
    """Move the virtual disks whose volume or array changes, and retire the volumes they leave."""
    work, edits = _remaining_move(backlog)
    arrays = {volume.array or "" for volume in (*work.new_volumes, *work.targets)}
    if not arrays:
        return
    subject = arrays.pop() if len(arrays) == 1 else ""
    *earlier_batches, last_batch = in_batches(backlog.current, work)
    # A row of VMs cannot be on two sets of volumes, so the disks change only with the last batch.
    for batch in earlier_batches:
        backlog.add(batch, {(*VOLUMES, new.name): new for new in batch.new_volumes}, subject)
    backlog.add(last_batch, edits, subject)


def _remaining_move(backlog: Backlog) -> tuple[MoveStorage, Edits]:
    current, target = backlog.current, backlog.target
    created = tuple(
        _on_its_array(target, volume)
        for volume in target.storage.volumes
        if not _has_volume(current, volume, target)
    )
    edits = edits_of(backlog.left("vms/*/disks/*/volume", "vms/*/more_volumes"))
    edits |= {(*VOLUMES, volume.name): volume for volume in created}
    moved = edited(current, edits)
    # A volume stays as long as a disk on it has nowhere to go.
    retired = tuple(
        volume
        for key, volume in current.volume_by_name.items()
        if not _has_volume(target, volume, current)
        and volume is not _witness_volume(current)
        and (key in target.volume_by_name or not _holds_vms(moved, volume))
    )
    work = MoveStorage(tuple(disk_moves(current, moved)) if edits else (), created, retired)
    emptied = [volume for volume in vm_volumes(current) if volume in retired]
    if emptied and ((unlocated := unlocated_vms(moved)) or not moved.vms):
        successors = pair_volumes(emptied, _destinations(backlog), work.moves)
        work = replace(work, successors=tuple(successors), unlocated_vms=tuple(unlocated))
    edits |= edits_of(backlog.left("host/vm_path"))  # The old folder may be on a retired volume.
    removals: dict[Names, Any] = {(*VOLUMES, volume.name): None for volume in retired}
    return work, removals | edits


def _destinations(backlog: Backlog) -> list[Volume]:
    """Return the volumes for VMs that the change adds, or else those that it keeps."""
    start, target = backlog.states.start, backlog.target
    volumes = [_on_its_array(target, volume) for volume in vm_volumes(target)]
    return [volume for volume in volumes if not _has_volume(start, volume, target)] or volumes


def remove_arrays(backlog: Backlog) -> None:
    for key in _retired_arrays(backlog):
        array = backlog.current.array_by_name[key]
        edits = edits_of(backlog.left("storage/type")) | {(*ARRAYS, array.name): None}
        backlog.add(RemoveArray(array), edits, array.name)

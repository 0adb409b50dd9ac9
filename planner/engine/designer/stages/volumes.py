"""Provides the volumes for the VMs, and chooses each VM's volume."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import islice

from planner.engine.analysis.capacity.volume_space import corrected_loads
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.rooms import primary_arrays
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import names_after
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.edit import Edit, Values, only_missing
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.capacity import (
    VM_SIZES,
    VM_VOLUMES,
    fit_new_pool,
    fixed_sizes,
    size_storage,
)
from planner.engine.designer.stages.servers import may_resize
from planner.engine.designer.stages.storage import (
    has_simple_storage,
    shared_volumes,
    volume_format,
)
from planner.engine.designer.stages.vms import completes_vms, placeholders
from planner.engine.schema import Vm, Volume
from planner.engine.sizing.vm_volumes import SIMILAR_LOAD, place_vms, stored_gib, volume_loads
from planner.engine.sizing.volumes import volume_count, volume_size_factor


@stage(reads=[*VM_SIZES, "capacity", "storage/type", "nodes/*"])
def count_volumes(plan: Plan, edit: Edit) -> Plan:
    """Add or remove volumes when the suggested number changes, unless all were entered."""
    has_single_storage = plan.storage.type and len(primary_arrays(plan)) <= 1
    if not (has_single_storage and may_resize(plan, edit) and edit.designs("storage")):
        return plan
    volumes = shared_volumes(plan)
    if plan.is_change and volumes:
        return plan
    count = _target_count(plan, edit.before)
    if count == len(volumes) and _name_prefix(plan) == _name_prefix(edit.before):
        return plan
    assumed_names = [
        volume.name for volume in volumes if edit.may_replace("storage", "volumes", volume.name)
    ]
    if volumes and not assumed_names:
        return plan

    removed_names = _volumes_to_remove(plan, edit, assumed_names, max(0, len(volumes) - count))
    volumes = [volume for volume in volumes if volume.name not in removed_names]
    other_volumes = [volume for volume in plan.storage.volumes if volume.purpose != "csv"]
    last_name = volumes[-1].name if volumes else f"{_name_prefix(plan)}00"
    free_names = names_after(last_name, [volume.name for volume in (*volumes, *other_volumes)])
    for name in islice(free_names, max(0, count - len(volumes))):
        volumes.append(Volume(name=name, purpose="csv", bitlocker=False, **volume_format(plan)))
    return with_value(plan, "storage/volumes", (*volumes, *other_volumes))


def _target_count(plan: Plan, before: Plan) -> int:
    """Return the usual number of volumes, plus or minus those that the user added or removed."""
    count = len(shared_volumes(plan))
    if count and count != len(shared_volumes(before)):
        return count  # The user has just chosen this number.
    usual_count = volume_count(plan, len(plan.nodes))
    if not (count and before.vms):
        return usual_count
    added_by_user = count - volume_count(before, len(before.nodes))
    return max(1, usual_count + added_by_user)


def _volumes_to_remove(plan: Plan, edit: Edit, assumed_names: list[str], surplus: int) -> list[str]:
    """Return the volumes named for the former storage type, or else the last ``surplus`` ones."""
    former_prefix = _name_prefix(edit.before)
    if not surplus and former_prefix == _name_prefix(plan):
        return []
    pinned_names = {name for vm in plan.vms if _is_pinned(vm, edit) for name in volumes_of(vm)}
    removable_names = [name for name in reversed(assumed_names) if name not in pinned_names]
    if former_prefix != _name_prefix(plan):
        outdated_names = [name for name in removable_names if name.startswith(former_prefix)]
        if outdated_names:
            return outdated_names
    return removable_names[:surplus]


def _name_prefix(plan: Plan) -> str:
    return "VMStore" if plan.storage.type == "smb" else "CSV"


def _is_pinned(vm: Vm, edit: Edit) -> bool:
    """Return whether the user chose where a VM is stored."""
    if _has_lost_guessed_volume(vm, edit):
        return False
    if any(edit.is_entered("vms", vm.name, "disks", disk.name, "volume") for disk in vm.disks):
        return True
    return edit.is_entered("vms", vm.name, "more_volumes")


def _has_lost_guessed_volume(vm: Vm, edit: Edit) -> bool:
    """Return whether the edit removed a volume on which a VM was only assumed to be."""
    if edit.before.storage.volumes is edit.after.storage.volumes:
        return False
    former = edit.former("vms", vm.name)
    if former is None or len(volumes_of(vm)) >= len(volumes_of(former)):
        return False
    return all(
        is_assumed(edit.after, "vms", vm.name, "disks", disk.name, "volume")
        for disk in vm.disks
        if disk.volume
    ) and (not vm.more_volumes or is_assumed(edit.after, "vms", vm.name, "more_volumes"))


@stage(reads=["storage/volumes/*/purpose"], fills=["storage/volumes"])
def complete_volumes(plan: Plan, edit: Edit) -> Plan:
    """Complete a volume that the user added, so that it is like the others."""
    if not has_simple_storage(plan):
        return plan
    usual_values = {**volume_format(plan), "bitlocker": False}

    def volume_values(volume: Volume) -> Values:
        return only_missing(usual_values, volume) if volume.purpose == "csv" else {}

    return edit.suggest(plan, "storage/volumes/*", volume_values)


@stage(
    reads=[*VM_SIZES, *VM_VOLUMES, "capacity", "storage/type", "storage/volumes/*/purpose"],
    fills=VM_VOLUMES,
)
def assign_vm_volumes(plan: Plan, edit: Edit) -> Plan:
    """Give new VMs a volume, and move the others only if that is worth it.

    Two placements are compared. The *stable* one leaves every VM where it is, and the *balanced*
    one places all movable VMs afresh, as in a new plan. The stable one wins unless its fullest
    volume is much fuller, or it needs other storage sizes.
    """
    volume_names = {volume.name for volume in shared_volumes(plan)}
    if not (volume_names and completes_vms(plan, edit)):
        return plan
    vms = [_with_disks_together(vm, edit) for vm in plan.vms]
    # Volumes that follow the workload must hold all of it.
    places_all = any(
        edit.may_write("storage", "volumes", name, "size_gib") for name in volume_names
    )
    movable_rows = [
        row for row, vm in enumerate(vms) if _is_movable(vm, plan, edit, places_all=places_all)
    ]
    if _starts_placement_over(plan, edit):
        unplaced_rows = movable_rows
    else:
        unplaced_rows = [row for row in movable_rows if not _is_stored_on(vms[row], volume_names)]

    stable_plan, stable_max_load = _place_rows(plan, edit, vms, unplaced_rows)
    if unplaced_rows == movable_rows or not edit.changed(plan, *VM_SIZES, "capacity"):
        return stable_plan
    balanced_plan, balanced_max_load = _place_rows(plan, edit, vms, movable_rows)
    if edit.changed(plan, *VM_SIZES) and stable_max_load > SIMILAR_LOAD * balanced_max_load:
        return balanced_plan
    stable_storage = size_storage.run(stable_plan, edit).storage
    balanced_storage = size_storage.run(balanced_plan, edit).storage
    return stable_plan if stable_storage == balanced_storage else balanced_plan


def _is_stored_on(vm: Vm, volume_names: set[str]) -> bool:
    return bool(vm.disks[0].volume) and volume_names.issuperset(volumes_of(vm))


def _starts_placement_over(plan: Plan, edit: Edit) -> bool:
    """Return whether there are other volumes to fill, or real VMs replace the examples."""
    volume_names = [volume.name for volume in shared_volumes(plan)]
    if "volumes" in edit.answers:
        return True
    if volume_names != [volume.name for volume in shared_volumes(edit.after)]:
        return True
    for volume_name in volume_names:
        names = ("storage", "volumes", volume_name)
        if edit.is_new(*names) and edit.may_write(*names, "size_gib"):
            return True
    example_count = len(placeholders(edit.before))
    had_only_examples = example_count > 0 and example_count == len(edit.before.vms)
    return had_only_examples and edit.changed(plan, *VM_SIZES)


def _with_disks_together(vm: Vm, edit: Edit) -> Vm:
    """Put a VM's new disks beside its others."""
    if all(disk.volume for disk in vm.disks):
        return vm
    volumes = [disk.volume for disk in vm.disks if disk.volume and disk.format != "pass_through"]
    if not volumes:
        return vm
    disks = list(vm.disks)
    for index, disk in enumerate(disks):
        if not disk.volume and disk.format != "pass_through":
            names = ("vms", vm.name, "disks", disk.name)
            disks[index] = edit.suggest_for(names, disk, {"volume": volumes[0]})
    return replace(vm, disks=tuple(disks))


def _is_movable(vm: Vm, plan: Plan, edit: Edit, *, places_all: bool) -> bool:
    """Return whether the designer may choose a VM's volume."""
    has_physical_disk = any(disk.format == "pass_through" for disk in vm.disks)
    if not vm.disks or has_physical_disk or _is_pinned(vm, edit):
        return False
    disk_names = ("vms", vm.name, "disks", vm.disks[0].name)
    if edit.is_installed(*disk_names) and not edit.today(*disk_names, "volume"):
        return False  # Nobody knows where it is.
    if places_all or vm.disks[0].volume or edit.may_write(*disk_names, "volume"):
        return True
    # The VM has no volume, and an empty value normally stays empty. The exceptions follow.
    former_volume = edit.former(*disk_names, "volume")
    has_lost_volume = bool(former_volume) and former_volume.casefold() not in plan.volume_by_name
    return has_lost_volume or edit.is_new(*disk_names)


def _place_rows(
    plan: Plan, edit: Edit, vms: Sequence[Vm], rows: Sequence[int]
) -> tuple[Plan, float]:
    """Return the plan with these rows of ``vms`` placed, and the load of the fullest volume."""
    volumes = shared_volumes(plan)
    moving_rows = set(rows)
    staying_vms = [vm for row, vm in enumerate(vms) if row not in moving_rows]
    loads = volume_loads(staying_vms, (volume.name for volume in volumes))
    # A volume that is smaller than the largest one counts as that much fuller.
    sizes = fixed_sizes(volumes, edit)
    largest_gib = max(sizes.values(), default=0)
    for name, size_gib in sizes.items():
        loads[name] += (largest_gib - size_gib) / volume_size_factor(plan)
    if plan.is_change:
        loads = corrected_loads(plan, loads)
    if plan.is_existing:
        smallest_vm_gib = min((stored_gib(vms[row]) for row in rows), default=0)
        too_small = {name for name, size_gib in sizes.items() if 0 < size_gib < smallest_vm_gib}
        loads = {name: load for name, load in loads.items() if name not in too_small} or loads

    placed_vms = place_vms([vms[row] for row in rows], loads)  # This adds the VMs to the loads.
    all_vms = list(vms)
    for row, vm in zip(rows, placed_vms, strict=True):
        all_vms[row] = vm
    return with_value(plan, "vms", tuple(all_vms)), max(loads.values())


STAGES = (count_volumes, complete_volumes, assign_vm_volumes, size_storage, fit_new_pool)

"""Carries a change of workload from one option of a project to another, and finds differences.

The workload is what the client wants to run: the VMs with their sizes, and their growth. Where a VM
is stored and how it is connected is part of each option's own design.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any, TypeVar

from planner.core.accepted_findings import remove_accepted
from planner.core.assumptions import (
    assumed_places,
    confirm,
    confirm_edited,
    follow_assumed,
    is_assumed,
)
from planner.core.paths import Names, map_parts, names_in, path
from planner.core.plan import Plan, at_least
from planner.core.rename_detection import apply_renames, moved_paths
from planner.core.renaming import canonical, without_broken_references
from planner.core.vms import vm_by_name, volumes_of
from planner.designer.design import design
from planner.designer.edit import Edit
from planner.schema import Vm, VmDisk, VmNic
from planner.sizing.vm_volumes import at_place, place_vms, volume_loads

VM_FIELDS = (
    *("name", "count", "vcpus", "memory_gib", "dynamic_memory", "priority", "anti_affinity"),
    *("highly_available", "virtual_tpm", "depends_on", "roles", "local_device"),
)
GROWTH_FIELDS = (
    *("growth_percent", "growth_percent_per_year"),
    *("vcpu_growth_percent", "memory_growth_percent", "disk_growth_percent"),
)
SHARED_PATTERNS = frozenset(
    {
        *(f"vms/*/{name}" for name in (*VM_FIELDS, "guest_os", "disks/*/size_gib")),
        *(f"capacity/{name}" for name in GROWTH_FIELDS),
    }
)
Part = TypeVar("Part", VmDisk, VmNic)
T = TypeVar("T")


def differing_vms(plan: Plan, other: Plan) -> list[str]:
    """Return the names of the VM rows that only one of the plans has, or that differ in load."""
    if plan.vms == other.vms:
        return []
    with_guest = plan.windows_server == other.windows_server  # the assumed guest OS follows it
    loads, other_loads = (
        {vm.name: _load(vm, with_guest) for vm in option.vms} for option in (plan, other)
    )
    return [name for name in loads | other_loads if loads.get(name) != other_loads.get(name)]


def has_same_workload(plan: Plan, other: Plan) -> bool:
    return _scope(plan) == _scope(other) and not differing_vms(plan, other)


def may_affect_workload(old: Plan, new: Plan) -> bool:
    """Return False if ``follow_workload`` would have nothing to carry to another option."""
    is_same = (old.vms, _scope(old), old.scenario) == (new.vms, _scope(new), new.scenario)
    return not is_same or bool(_confirmed(old, new))


def follow_workload(plan: Plan, old: Plan, new: Plan, *, resize: bool = False) -> Plan:
    """Return ``plan`` with the workload changes that turned another option's ``old`` into ``new``.

    Only the changes are carried over, so any other differences between the options remain. With
    ``resize``, the servers and volumes of ``plan`` follow where they are assumed.
    """
    if not may_affect_workload(old, new):
        return plan
    followed = _with_changes(plan, old, new)
    if not (resize and plan.nodes and followed.vms) or has_same_workload(plan, followed):
        return followed
    old_vms = vm_by_name(plan)

    def unplaced(at: Names, vm: Vm) -> Vm:
        is_open = all(is_assumed(new, *at, "disks", disk.name, "volume") for disk in vm.disks)
        is_added = vm.name.casefold() not in old_vms and edit.former(*at) is None
        return at_place(vm, ((None,) * len(vm.disks), ())) if is_added and is_open else vm

    edit = Edit(plan, followed)
    return design(plan, map_parts(followed, "vms/*", unplaced) if plan.assumed else followed)


def _scope(plan: Plan) -> tuple[object, ...]:
    return (plan.powered_off_vms, *(getattr(plan.capacity, name) for name in GROWTH_FIELDS))


def _load(vm: Vm, with_guest: bool) -> tuple[object, ...]:
    return (
        *(getattr(vm, name) for name in VM_FIELDS),
        with_guest and vm.guest_os,
        {disk.name: disk.size_gib for disk in vm.disks},
        {nic.name for nic in vm.nics},
    )


def _confirmed(old: Plan, new: Plan) -> set[str]:
    """Return the paths of the workload's values that are assumed in ``old``, but not in ``new``."""
    if old.assumed == new.assumed:
        return set()
    assumed_before = {
        place
        for place, assumption in assumed_places(old).items()
        if assumption.field in SHARED_PATTERNS
    }
    return assumed_before - assumed_places(new).keys()


def _with_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    changed = _with_vm_changes(plan, old, new) if old.vms != new.vms else plan
    is_planned = not (plan.is_existing or new.is_existing)
    changed = _copy_changes(changed, old, new, ("powered_off_vms", *("scenario",) * is_planned))
    capacity = _copy_changes(plan.capacity, old.capacity, new.capacity, GROWTH_FIELDS)
    changed = replace(changed, capacity=capacity)
    changed = replace(changed, assumed=follow_assumed(plan, changed).assumed)  # after renames
    edited = assumed_places(changed).keys() - assumed_places(confirm_edited(plan, changed)).keys()
    entered = edited - assumed_places(new).keys()
    if has_same_workload(plan, old):
        entered |= _confirmed(old, new)
    return confirm(changed, entered) if entered else changed


def _copy_changes(own: T, old: T, new: T, names: Iterable[str]) -> T:
    """Return ``own`` with each of the named fields that differs between ``old`` and ``new``."""
    values: Any = {
        name: getattr(new, name) for name in names if getattr(old, name) != getattr(new, name)
    }
    return replace(own, **values) if values else own  # type: ignore[type-var]  # a dataclass


def _with_vm_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    moves = moved_paths(old, new)
    renames = {
        vm.name: names_in(new_path)[-1]
        for vm in old.vms
        if (new_path := moves.get(path("vms", vm.name).casefold()))
    }
    target, unplaced = _Target(plan, old, new), []
    changed, old = (apply_renames(option, ("vms",), "vms", renames) for option in (plan, old))
    before, after, vms = vm_by_name(old), vm_by_name(new), dict(vm_by_name(changed))
    for key in before.keys() - after.keys():
        if removed := vms.pop(key, None):
            changed = remove_accepted(changed, path("vms", removed.name))
    for key, vm in after.items():
        target_vm, old_vm = vms.get(key), before.get(key)
        if target_vm and old_vm != vm:
            vms[key] = target.change_vm(target_vm, old_vm or target_vm, vm)
        elif not (target_vm or old_vm):
            vms[key] = target.add_vm(vm)
        else:
            continue
        if vm.disks and not (target_vm and target_vm.disks) and not target.has_volumes_of(vm):
            unplaced.append(key)
    for key in unplaced:
        vms[key] = at_place(vms[key], ((None,) * len(vms[key].disks), ()))
    if unplaced and target.volumes:
        loads = volume_loads(vms.values(), target.volumes)
        vms.update(zip(unplaced, place_vms([vms[key] for key in unplaced], loads), strict=True))
    is_in_step = list(before) == list(vm_by_name(changed)) and vms.keys() == after.keys()
    order = after if is_in_step else vms
    return canonical(
        without_broken_references(replace(changed, vms=tuple(vms[key] for key in order)))
    )


def _vm_volumes(plan: Plan) -> list[str]:
    """Return the names of a plan's CSVs or, if it has none, of its other volumes for VMs."""
    volumes = plan.storage.volumes
    shared = [volume.name for volume in volumes if volume.purpose == "csv"]
    return shared or [volume.name for volume in volumes if volume.purpose in (None, "disk")]


class _Target:
    """Fits VMs into ``plan`` that were added or changed between another option's two states."""

    def __init__(self, plan: Plan, old: Plan, new: Plan) -> None:
        self.plan = plan
        self.volumes = _vm_volumes(plan)
        self._is_same_storage = self.volumes == _vm_volumes(new)
        # A value that only followed the other option's design is not a change of workload.
        self._is_same_lan = old.networks_for("vm") == new.networks_for("vm")
        is_same_version = old.windows_server == new.windows_server
        self._vm_fields = (*VM_FIELDS, *("guest_os",) * is_same_version)
        if is_same_version and plan.windows_server == new.windows_server:
            self._vm_fields += ("generation",)
        target_networks, source_networks = plan.networks_for("vm"), new.networks_for("vm")
        self._vlans = {
            source.vlan: target.vlan
            for source, target in zip(source_networks[:1], target_networks[:1], strict=False)
        }
        self._vlans |= {
            source.vlan: target.vlan
            for source in source_networks
            for target in target_networks
            if source.name == target.name
        }
        vm_switches = (
            nic.virtual_switch for vm in plan.vms for nic in vm.nics if nic.virtual_switch
        )
        self._switch = next(vm_switches, None) or next(
            (switch.name for switch in plan.virtual_switches), None
        )

    def has_volumes_of(self, vm: Vm) -> bool:
        """Return whether the VM can stay on the volumes that it has in the other option."""
        return self._is_same_storage and set(volumes_of(vm)) <= set(self.volumes)

    def add_vm(self, vm: Vm) -> Vm:
        has_owners = all(name.casefold() in self.plan.node_by_name for name in vm.owners)
        has_generations = at_least(self.plan.windows_server, "2012r2")
        has_fabric = self.plan.has_storage("fibre_channel")
        return replace(
            vm,
            disks=tuple(map(self._add_disk, vm.disks)),
            nics=tuple(map(self._add_nic, vm.nics)),
            hbas=vm.hbas if has_fabric else (),
            virtual_fibre_channel=vm.virtual_fibre_channel and has_fabric,
            owners=vm.owners if has_owners else (),
            generation=vm.generation if has_generations else vm.generation and 1,
        )

    def change_vm(self, vm: Vm, old: Vm, new: Vm) -> Vm:
        def add_disk(disk: VmDisk) -> VmDisk:
            vm_volumes = (other.volume for other in vm.disks if other.format != "pass_through")
            volume = disk.volume if self.has_volumes_of(new) else next(vm_volumes, None)
            return replace(self._add_disk(disk), volume=volume)

        def change_disk(disk: VmDisk, old_disk: VmDisk, new_disk: VmDisk) -> VmDisk:
            return _copy_changes(disk, old_disk, new_disk, ("name", "size_gib"))

        return replace(
            _copy_changes(vm, old, new, self._vm_fields),
            disks=_follow_parts(vm.disks, old.disks, new.disks, add_disk, change_disk),
            nics=_follow_parts(vm.nics, old.nics, new.nics, self._add_nic, self._change_nic),
        )

    def _add_disk(self, disk: VmDisk) -> VmDisk:
        if not at_least(self.plan.windows_server, "2012"):
            return replace(disk, format=disk.format and "vhd")
        return replace(disk, format="vhdx") if disk.format == "pass_through" else disk

    def _add_nic(self, nic: VmNic) -> VmNic:
        switch = nic.virtual_switch
        if (switch or "").casefold() not in self.plan.virtual_switch_by_name:
            switch = self._switch
        return replace(nic, virtual_switch=switch, vlan=self._vlans.get(nic.vlan, nic.vlan))

    def _change_nic(self, nic: VmNic, old: VmNic, new: VmNic) -> VmNic:
        if not self._is_same_lan:
            return _copy_changes(nic, old, new, ("name",))
        nic = _copy_changes(nic, old, new, ("name", "address"))
        return nic if old.vlan == new.vlan else replace(nic, vlan=self._add_nic(new).vlan)


def _follow_parts(
    own: tuple[Part, ...],
    old: tuple[Part, ...],
    new: tuple[Part, ...],
    add: Callable[[Part], Part],
    change: Callable[[Part, Part, Part], Part],
) -> tuple[Part, ...]:
    """Return a VM's ``own`` disks or NICs with the changes from ``old`` to ``new``.

    A part that has another name at the same position counts as renamed.
    """
    parts, before, after = (
        {part.name.casefold(): part for part in group} for group in (own, old, new)
    )
    for old_key, now in zip(before.copy(), after, strict=False):
        if old_key not in after and now not in before and now not in parts:
            before[now] = before.pop(old_key)
            parts = {now if key == old_key else key: part for key, part in parts.items()}
    for key, part in after.items():
        if key in parts:
            parts[key] = change(parts[key], before.get(key, parts[key]), part)
        elif key not in before:
            parts[key] = add(part)
    return tuple(part for key, part in parts.items() if key in after or key not in before)

"""Carries a change of workload from one option of a project to another, and finds differences.

The workload is what the client wants to run: the VMs with their sizes, growth and backup. Where a
VM is stored and how it is connected is part of each option's own design. The migration
choices and the client's calendar are shared too, but waves, the copy rate and the decision to keep
a host are not.

Throughout this module, ``old`` and ``new`` are the edited option before and after its change, and
``plan`` is the option that follows it.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.assumptions import (
    assumed_places,
    confirm,
    confirm_edited,
    follow_assumed,
    is_assumed,
)
from planner.engine.core.editing.rename_detection import apply_renames, moved_paths
from planner.engine.core.editing.renaming import canonical, without_broken_references
from planner.engine.core.paths import Names, map_parts, names_in, path
from planner.engine.core.plan import Plan, at_least, with_migration
from planner.engine.core.running.kept_hosts import described_hosts, existing_hosts, kept_hosts
from planner.engine.core.workload.backup import BACKUP_FIELDS
from planner.engine.core.workload.vms import vm_by_name, volumes_of
from planner.engine.designer.changes.host_nodes import with_described_hosts
from planner.engine.designer.changes.move_defaults import with_move_defaults
from planner.engine.designer.design import design
from planner.engine.designer.edit import Edit
from planner.engine.designer.model_facts import with_model_facts
from planner.engine.designer.questions.software import SOFTWARE_FIELDS
from planner.engine.schema import MigrationChoices, OldHost, Software, Vm, VmDisk, VmNic
from planner.engine.sizing.vm_volumes import place_vms, volume_loads, without_volumes

VM_FIELDS = (
    "name",
    "count",
    "vcpus",
    "memory_gib",
    "dynamic_memory",
    "priority",
    "anti_affinity",
    "highly_available",
    "virtual_tpm",
    "shares_disks",
    "configuration_version",
    "depends_on",
    "roles",
    "local_device",
    "origin",
    "former_name",
)
GROWTH_FIELDS = (
    "growth_percent",
    "growth_percent_per_year",
    "vcpu_growth_percent",
    "memory_growth_percent",
    "disk_growth_percent",
)
MIGRATION_FIELDS = (
    "method",
    "applications",
    "max_vms_per_wave",
    "rollback_days",
    "setup_hours",
    "erase_hours",
    "vmware_ends_on",
    "retired_vms",
    "migrated_appliances",
    "confirmed_vms",
)
CALENDAR_FIELDS = ("window", "closed", "holidays")
NO_CHOICES = MigrationChoices()
SHARED_PATTERNS = frozenset(
    {
        *(f"vms/*/{name}" for name in (*VM_FIELDS, "guest_os")),
        "vms/*/disks/*/size_gib",
        *(f"capacity/{name}" for name in GROWTH_FIELDS),
    }
)


def differing_vms(plan: Plan, other: Plan) -> list[str]:
    """Return the names of the VM rows that only one of the plans has, or that differ in load."""
    if plan.vms == other.vms:
        return []
    # An assumed guest OS follows the plan's version, so it may differ if the versions do.
    compares_guest_os = plan.windows_server == other.windows_server
    loads = {vm.name: _vm_load(vm, compares_guest_os) for vm in plan.vms}
    other_loads = {vm.name: _vm_load(vm, compares_guest_os) for vm in other.vms}
    return [name for name in loads | other_loads if loads.get(name) != other_loads.get(name)]


def has_same_workload(plan: Plan, other: Plan) -> bool:
    return _workload_settings(plan) == _workload_settings(other) and not differing_vms(plan, other)


def may_affect_workload(old: Plan, new: Plan) -> bool:
    """Return False if ``follow_workload`` would have nothing to carry to another option."""
    return (
        old.vms != new.vms
        or old.scenario != new.scenario
        or old.migration != new.migration
        or old.operations.backup_vm != new.operations.backup_vm
        or (old.software, old.other_servers) != (new.software, new.other_servers)
        or existing_hosts(old) != existing_hosts(new)
        or any(getattr(old.work, name) != getattr(new.work, name) for name in CALENDAR_FIELDS)
        or _workload_settings(old) != _workload_settings(new)
        or bool(_newly_confirmed(old, new))
    )


def follow_workload(plan: Plan, old: Plan, new: Plan, *, resize: bool = False) -> Plan:
    """Return ``plan`` with the workload changes that turned another option's ``old`` into ``new``.

    Only the changes are carried over, so any other differences between the options remain. With
    ``resize``, the servers and volumes of ``plan`` follow where they are assumed.
    """
    if not may_affect_workload(old, new):
        return plan
    updated = with_move_defaults(plan, _with_changes(plan, old, new))
    can_resize = resize and plan.nodes and updated.vms
    has_corrected_hosts = updated.nodes != plan.nodes
    if has_corrected_hosts and not can_resize:
        return with_model_facts(Edit(before=plan, after=updated)).after
    if not can_resize or (has_same_workload(plan, updated) and not has_corrected_hosts):
        return updated
    if plan.assumed:
        updated = _leave_added_vms_to_designer(Edit(before=plan, after=updated), new)
    return design(plan, updated)


def _leave_added_vms_to_designer(edit: Edit, new: Plan) -> Plan:
    """Empty the volumes of the added VMs, unless they were entered in the edited option."""
    existing_vms = vm_by_name(edit.before)

    def clear_volumes(names: Names, vm: Vm) -> Vm:
        is_added = vm.name.casefold() not in existing_vms and edit.former(*names) is None
        has_assumed_volumes = all(
            is_assumed(new, *names, "disks", disk.name, "volume") for disk in vm.disks
        )
        return without_volumes(vm) if is_added and has_assumed_volumes else vm

    return map_parts(edit.after, "vms/*", clear_volumes)


def _workload_settings(plan: Plan) -> tuple[object, ...]:
    growth = (getattr(plan.capacity, name) for name in GROWTH_FIELDS)
    backup = (getattr(plan.operations, name) for name in BACKUP_FIELDS)
    return (plan.powered_off_vms, *growth, *backup)


def _vm_load(vm: Vm, compares_guest_os: bool) -> tuple[object, ...]:
    return (
        *(getattr(vm, name) for name in VM_FIELDS),
        vm.guest_os if compares_guest_os else None,
        {disk.name: disk.size_gib for disk in vm.disks},
        {nic.name for nic in vm.nics},
    )


def _newly_confirmed(old: Plan, new: Plan) -> set[str]:
    """Return the paths of the workload's values that are assumed in ``old``, but not in ``new``."""
    if old.assumed == new.assumed:
        return set()
    assumed_before = {
        value_path
        for value_path, assumption in assumed_places(old).items()
        if assumption.field in SHARED_PATTERNS
    }
    return assumed_before - assumed_places(new).keys()


def _with_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    updated = _with_vm_changes(plan, old, new) if old.vms != new.vms else plan
    updated = _copy_changes(updated, old, new, ["powered_off_vms", "other_servers"])
    updated = _with_software_changes(updated, old, new)
    if not plan.is_existing and not new.is_existing:
        updated = _copy_changes(updated, old, new, ["scenario"])
        updated = _with_migration_changes(updated, old, new)
    work = _copy_changes(updated.work, old.work, new.work, CALENDAR_FIELDS)
    capacity = _copy_changes(plan.capacity, old.capacity, new.capacity, GROWTH_FIELDS)
    backup_fields = (*BACKUP_FIELDS, "backup_vm")
    operations = _copy_changes(updated.operations, old.operations, new.operations, backup_fields)
    updated = replace(updated, capacity=capacity, work=work, operations=operations)
    updated = without_broken_references(updated, plan)  # This option may do without a VM.
    return _mark_copied_values(updated, plan, old, new)


def _with_software_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    if old.software == new.software:
        return plan
    target, before, after = (option.software or Software() for option in (plan, old, new))
    software = _copy_changes(target, before, after, SOFTWARE_FIELDS)
    return replace(plan, software=None if software == Software() else software)


def _with_migration_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    choices = _copy_changes(
        plan.migration or NO_CHOICES,
        old.migration or NO_CHOICES,
        new.migration or NO_CHOICES,
        MIGRATION_FIELDS,
    )
    plan = with_migration(plan, choices)
    if described_hosts(old) == described_hosts(new):
        return plan
    return with_described_hosts(plan, _with_own_decisions(plan, described_hosts(new)))


def _with_own_decisions(plan: Plan, hosts: Sequence[OldHost]) -> list[OldHost]:
    """Keep the hosts that ``plan`` keeps, even if the other option has renamed or removed them."""
    own_names = [host.name for host in existing_hosts(plan)]
    by_name = {host.name: host for host in hosts}
    missing_names = [name for name in own_names if name not in by_name]
    added_names = [name for name in by_name if name not in own_names]
    renames = {}
    if len(missing_names) == len(added_names):
        renames = dict(zip(missing_names, added_names, strict=True))
    for host, node in kept_hosts(plan):
        name = renames.get(host.name, host.name)
        by_name[name] = replace(by_name.get(name, host), becomes_node=node.name)
    return list(by_name.values())


def _mark_copied_values(updated: Plan, plan: Plan, old: Plan, new: Plan) -> Plan:
    """Mark the values that ``updated`` took over as entered, unless ``new`` only assumes them."""
    # The assumptions list paths, which must follow the renamed VMs.
    updated = replace(updated, assumed=follow_assumed(plan, updated).assumed)

    # ``confirm_edited`` confirms every changed value, so what it leaves assumed was not copied.
    untouched_paths = assumed_places(confirm_edited(plan, updated)).keys()
    copied_paths = assumed_places(updated).keys() - untouched_paths
    entered_paths = copied_paths - assumed_places(new).keys()
    if has_same_workload(plan, old):  # Then confirming a value in one option confirms it in both.
        entered_paths |= _newly_confirmed(old, new)
    return confirm(updated, entered_paths) if entered_paths else updated


def _copy_changes[T](target: T, old: T, new: T, fields: Iterable[str]) -> T:
    """Return ``target`` with each of the fields that differs between ``old`` and ``new``."""
    values: Any = {
        field: getattr(new, field) for field in fields if getattr(old, field) != getattr(new, field)
    }
    return replace(target, **values) if values else target  # type: ignore[type-var]  # a dataclass


def _with_vm_changes(plan: Plan, old: Plan, new: Plan) -> Plan:
    """Rename, remove, change and add the VMs of ``plan``, as was done in the edited option."""
    target = _TargetOption(plan, old, new)
    renames = _vm_renames(old, new)
    plan = apply_renames(plan, ("vms",), "vms", renames)
    old_vms = vm_by_name(apply_renames(old, ("vms",), "vms", renames))
    new_vms = vm_by_name(new)
    vms = dict(vm_by_name(plan))
    had_same_order = list(vms) == list(old_vms)

    for key in old_vms.keys() - new_vms.keys():
        if removed_vm := vms.pop(key, None):
            plan = remove_accepted(plan, path("vms", removed_vm.name))

    keys_to_place = []
    for key, new_vm in new_vms.items():
        vm, old_vm = vms.get(key), old_vms.get(key)
        if vm is not None and old_vm != new_vm:
            # If the edited option added a VM that this one already has, all differences are copied.
            vms[key] = target.change_vm(vm, old_vm or vm, new_vm)
        elif vm is None and old_vm is None:
            vms[key] = target.add_vm(new_vm)
        else:
            continue  # The VM is unchanged, or this option does without it.
        gets_first_disks = new_vm.disks and (vm is None or not vm.disks)
        if gets_first_disks and not target.has_volumes_of(new_vm):
            keys_to_place.append(key)
    _place_on_volumes(vms, keys_to_place, target.volumes)

    if had_same_order and vms.keys() == new_vms.keys():
        vms = {key: vms[key] for key in new_vms}
    return canonical(without_broken_references(replace(plan, vms=tuple(vms.values()))))


def _vm_renames(old: Plan, new: Plan) -> dict[str, str]:
    new_paths = moved_paths(old, new)
    renames = {}
    for vm in old.vms:
        if new_path := new_paths.get(path("vms", vm.name).casefold()):
            renames[vm.name] = names_in(new_path)[-1]
    return renames


def _place_on_volumes(vms: dict[str, Vm], keys: list[str], volumes: list[str]) -> None:
    """Update ``vms`` so that those with these keys are distributed across the volumes."""
    for key in keys:
        vms[key] = without_volumes(vms[key])
    if keys and volumes:
        loads = volume_loads(vms.values(), volumes)
        placed_vms = place_vms([vms[key] for key in keys], loads)
        vms.update(zip(keys, placed_vms, strict=True))


def _matching_vlans(source: Plan, target: Plan) -> dict[int | None, int | None]:
    """Map one option's VM VLANs to another's: by network name, or else the first to the first."""
    source_networks = source.networks_for("vm")
    target_networks = target.networks_for("vm")
    vlans = {}
    if source_networks and target_networks:
        vlans[source_networks[0].vlan] = target_networks[0].vlan
    target_vlan_by_name = {network.name: network.vlan for network in target_networks}
    for network in source_networks:
        if network.name in target_vlan_by_name:
            vlans[network.vlan] = target_vlan_by_name[network.name]
    return vlans


def _default_switch(plan: Plan) -> str | None:
    """Return the first virtual switch that a VM uses, or else the plan's first one."""
    for vm in plan.vms:
        for nic in vm.nics:
            if nic.virtual_switch:
                return nic.virtual_switch
    return plan.virtual_switches[0].name if plan.virtual_switches else None


def _vm_volumes(plan: Plan) -> list[str]:
    """Return the names of a plan's CSVs or, if it has none, of its other volumes for VMs."""
    volumes = plan.storage.volumes
    shared = [volume.name for volume in volumes if volume.purpose == "csv"]
    return shared or [volume.name for volume in volumes if volume.purpose in (None, "disk")]


class _TargetOption:
    """Adapts added and changed VMs to the version, storage and networks of ``plan``."""

    def __init__(self, plan: Plan, old: Plan, new: Plan) -> None:
        self.plan = plan
        self.volumes = _vm_volumes(plan)
        self._vlans = _matching_vlans(new, plan)
        self._switch = _default_switch(plan)
        self._is_same_storage = self.volumes == _vm_volumes(new)
        # A value that only followed the edited option's LAN or version is not a change of workload.
        self._is_same_lan = old.networks_for("vm") == new.networks_for("vm")
        self._vm_fields = [*VM_FIELDS, "source"]
        if old.windows_server == new.windows_server:
            self._vm_fields.append("guest_os")
            if plan.windows_server == new.windows_server:
                self._vm_fields.append("generation")

    def has_volumes_of(self, vm: Vm) -> bool:
        """Return whether the VM can stay on the volumes that it has in the other option."""
        return self._is_same_storage and set(volumes_of(vm)) <= set(self.volumes)

    def add_vm(self, vm: Vm) -> Vm:
        has_owners = all(name.casefold() in self.plan.node_by_name for name in vm.owners)
        needs_generation_1 = vm.generation and not at_least(self.plan.windows_server, "2012r2")
        has_fabric = self.plan.has_storage("fibre_channel")
        return replace(
            vm,
            disks=tuple(map(self._add_disk, vm.disks)),
            nics=tuple(map(self._add_nic, vm.nics)),
            hbas=vm.hbas if has_fabric else (),
            virtual_fibre_channel=vm.virtual_fibre_channel and has_fabric,
            owners=vm.owners if has_owners else (),
            generation=1 if needs_generation_1 else vm.generation,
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
            return replace(disk, format="vhd" if disk.format else None)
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


def _follow_parts[Part: (VmDisk, VmNic)](
    target: tuple[Part, ...],
    old: tuple[Part, ...],
    new: tuple[Part, ...],
    add: Callable[[Part], Part],
    change: Callable[[Part, Part, Part], Part],
) -> tuple[Part, ...]:
    """Return a VM's disks or NICs, ``target``, with the changes from ``old`` to ``new``.

    A part that has another name at the same position counts as renamed.
    """
    parts = {part.name.casefold(): part for part in target}
    old_parts = {part.name.casefold(): part for part in old}
    new_parts = {part.name.casefold(): part for part in new}

    for old_key, new_key in zip(list(old_parts), new_parts, strict=False):
        is_renamed = old_key not in new_parts and new_key not in old_parts
        if is_renamed and new_key not in parts:
            old_parts[new_key] = old_parts.pop(old_key)
            parts = {new_key if key == old_key else key: part for key, part in parts.items()}

    for key, new_part in new_parts.items():
        if key in parts:
            old_part = old_parts.get(key, parts[key])
            parts[key] = change(parts[key], old_part, new_part)
        elif key not in old_parts:
            parts[key] = add(new_part)

    removed_keys = old_parts.keys() - new_parts.keys()
    return tuple(part for key, part in parts.items() if key not in removed_keys)

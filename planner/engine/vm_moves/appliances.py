"""Decides which VMs only VMware needs, such as vCenter. They are retired instead of migrated.

The designer moves them from the plan's VMs to ``migration.retired_vms``, so that no total includes
them. Where the evidence is weaker, the VM is migrated and the plan has an open question.
"""

from collections.abc import Collection
from dataclasses import replace

from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import without_stale_assumptions
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.appliance_names import (
    has_appliance_name,
    is_appliance,
    may_be_appliance,
    may_be_vcenter,
)
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.schema import RetiredVm, Vm, VmDisk, VmNic
from planner.engine.vm_moves.choices import choices_of, source_platform


def _first_name(vm: Vm) -> str:
    return next(iter(instance_names(vm)))


def _is_appliance(vm: Vm) -> bool:
    return not vm.roles and any(
        is_appliance(name, vm.guest_os) for name in (vm.name, _first_name(vm))
    )


@once_per_plan
def _named_like_appliances(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs that the usual waves leave out, unless there are no others to migrate."""
    if source_platform(plan) != "vmware" or not (plan.work.even_waves or kept_hosts(plan)):
        return ()
    rows = [vm for vm in plan.vms if not vm.roles and has_appliance_name(_first_name(vm))]
    chosen = choices_of(plan).migrated_appliances
    return tuple(vm for vm in rows if vm.name not in chosen) if len(rows) < len(plan.vms) else ()


@once_per_plan
def separate_vms(plan: Plan) -> frozenset[str]:
    """Return the rows that get a late wave of their own, which is easy to drop."""
    return frozenset(vm.name for vm in _named_like_appliances(plan) if not _is_appliance(vm))


@once_per_plan
def possible_appliances(plan: Plan) -> tuple[Vm, ...]:
    """Return the plan's VMs that VMware may be the only reason for."""
    if source_platform(plan) != "vmware":
        return ()
    return tuple(
        vm for vm in plan.vms if not vm.roles and may_be_appliance(_first_name(vm), vm.guest_os)
    )


def unlisted_appliances(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs that the existing hosts run besides those of the plan."""
    retired = choices_of(plan).retired_vms if source_platform(plan) == "vmware" else ()
    return tuple(_as_vm(vm) for vm in retired if vm.name.casefold() not in vm_by_name(plan))


@once_per_plan
def retired_appliances(plan: Plan) -> dict[str, Vm]:
    """Map the name of each single VM that is in no wave to its row."""
    retired = {name: vm for vm in unlisted_appliances(plan) for name in instance_names(vm)}
    in_waves = {name.casefold() for wave in plan.work.waves for name in wave.vms}
    for vm in filter(_is_appliance, _named_like_appliances(plan)):
        retired.update({name: vm for name in instance_names(vm) if name.casefold() not in in_waves})
    return retired


def converted_appliances(plan: Plan) -> list[Vm]:
    retired = retired_appliances(plan).keys()
    return [vm for vm in possible_appliances(plan) if set(instance_names(vm)) - retired]


def undecided_vms(plan: Plan) -> list[str]:
    """Return the rows that may be migrated in vain, or that are retired without evidence."""
    choices = choices_of(plan)
    decided = {*choices.migrated_appliances, *choices.confirmed_vms}
    retired = [vm for vm in unlisted_appliances(plan) if not _is_appliance(vm)]
    return [vm.name for vm in (*retired, *converted_appliances(plan)) if vm.name not in decided]


def conversion_warning(plan: Plan, vm: Vm) -> str:
    """Return a warning about a converted appliance if it is vCenter, and nobody chose that."""
    if not may_be_vcenter(vm.name, vm.guest_os) or vm.name not in undecided_vms(plan):
        return ""
    return f"A wave shuts down and converts {vm.name}, although conversion tools can need vCenter."


def retirement_note(plan: Plan) -> str:
    if names := [vm.name for vm in unlisted_appliances(plan)]:
        return f"The workload excludes {join_names(names)}, which will be retired with VMware."
    return ""


def with_retired(plan: Plan, names: Collection[str]) -> Plan:
    """Take the named rows out of the plan's VMs and its fixed waves."""
    rows = [vm for vm in plan.vms if vm.name in names]
    choices = choices_of(plan)
    retired = {vm.name.casefold(): vm for vm in (*choices.retired_vms, *map(_as_retired, rows))}
    choices = replace(
        choices,
        retired_vms=tuple(retired.values()),
        migrated_appliances=tuple(vm for vm in choices.migrated_appliances if vm not in names),
    )
    leaving = {name.casefold() for vm in rows for name in instance_names(vm)}
    waves = tuple(
        replace(wave, vms=tuple(name for name in wave.vms if name.casefold() not in leaving))
        for wave in plan.work.waves
    )
    vms = tuple(vm for vm in plan.vms if vm.name not in names)
    edited = replace(plan, vms=vms, migration=choices, work=replace(plan.work, waves=waves))
    return without_stale_assumptions(without_broken_references(edited, plan))


def with_restored(plan: Plan, names: Collection[str]) -> Plan:
    """Return the named retired VMs to the plan's VMs."""
    choices = choices_of(plan)
    restored = tuple(
        _as_vm(vm)
        for vm in choices.retired_vms
        if vm.name in names and vm.name.casefold() not in vm_by_name(plan)
    )
    others = tuple(vm for vm in choices.retired_vms if vm.name not in names)
    plan = replace(plan, vms=plan.vms + restored)
    return with_migration(plan, replace(choices, retired_vms=others))


def with_migrated(plan: Plan, name: str) -> Plan:
    """Record the decision to migrate a retired VM."""
    plan = with_restored(plan, [name])
    if not any(vm.name == name and _is_appliance(vm) for vm in plan.vms):
        return with_confirmed(plan, [name])
    choices = choices_of(plan)
    names = (*choices.migrated_appliances, name)
    return with_migration(plan, replace(choices, migrated_appliances=names))


def with_confirmed(plan: Plan, names: Collection[str]) -> Plan:
    """Record that the plan is right to migrate or to retire these rows."""
    choices = choices_of(plan)
    confirmed = tuple(dict.fromkeys((*choices.confirmed_vms, *names)))
    return with_migration(plan, replace(choices, confirmed_vms=confirmed))


def _as_retired(vm: Vm) -> RetiredVm:
    return RetiredVm(
        name=vm.name,
        count=vm.count,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        disk_gib=sum(disk.size_gib or 0 for disk in vm.disks) or None,
        guest_os=vm.guest_os,
        generation=vm.generation,
        source=vm.source,
    )


def _as_vm(retired: RetiredVm) -> Vm:
    return Vm(
        name=retired.name,
        count=retired.count or 1,
        vcpus=retired.vcpus,
        memory_gib=retired.memory_gib,
        disks=(VmDisk(name="Disk 1", size_gib=retired.disk_gib),),
        nics=(VmNic(name="NIC 1"),),
        guest_os=retired.guest_os,
        generation=retired.generation,
        source=retired.source,
    )

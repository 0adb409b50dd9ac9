"""Stores in a plan what an export says about where its VMs run today."""

from collections.abc import Mapping
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.old_hosts import HostNames, with_old_hosts
from planner.engine.importers.vms.scenario import HYPER_V_TOOL, VMWARE_TOOL
from planner.engine.schema import VmSource

POWERED_OFF = "powered_off"


def with_sources(plan: Plan, inventory: Inventory, rows: Mapping[str, SourceVm]) -> Plan:
    """Return the plan with the sources and hosts of ``rows``, which are keyed by planned name."""
    if not plan.is_existing and not plan.is_change:
        plan = with_old_hosts(plan, inventory, rows)
    host_names = HostNames(plan)
    vms = []
    for vm in plan.vms:
        if vm.name not in rows:
            vms.append(vm)
            continue
        row = rows[vm.name]
        source = _source_of(row, inventory, host_names.planned(row.host))
        if vm.source and vm.source != source:
            source = _completed(source, vm.source, row, inventory)
        # Saving skips the VMs that are still the same objects.
        vms.append(vm if source == vm.source else replace(vm, source=source))
    return replace(plan, vms=tuple(vms))


def describes_source(row: SourceVm, inventory: Inventory) -> bool:
    """Return whether a row has more than sizes, unlike those in the plan's own VM list."""
    if not inventory.by_hand:
        return True
    return _source_of(row, inventory, row.host) != VmSource(inventory=inventory.source)


def _source_of(row: SourceVm, inventory: Inventory, host: str) -> VmSource:
    return VmSource(
        inventory=inventory.source or None,
        host=host or None,
        used_gib=row.used_gib,
        folder=row.group or None,
        networks=tuple(dict.fromkeys(nic.network for nic in row.nics if nic.network)),
        traits=(*row.traits, POWERED_OFF) if row.power == "off" else row.traits,
        together=row.ties,
        apart=row.apart,
        counted_files=row.shared_files,
    )


def _completed(new: VmSource, old: VmSource, row: SourceVm, inventory: Inventory) -> VmSource:
    """Keep what an earlier import found out, unless this export can contradict it."""
    kept_traits: list[str]
    if VMWARE_TOOL in inventory.source or HYPER_V_TOOL in inventory.source:
        kept_traits = [trait for trait in old.traits if trait in inventory.unknown_traits]
        keeps_ties = "shared_disk" in kept_traits
    else:  # No other format lists rules or migration issues.
        kept_traits = [trait for trait in old.traits if trait != POWERED_OFF or not row.power]
        keeps_ties = True
        new = replace(new, inventory=old.inventory, apart=old.apart)
    if keeps_ties:
        new = replace(new, together=tuple(dict.fromkeys((*old.together, *new.together))))
        if not (row.shared_files or row.attached_files):
            new = replace(new, counted_files=old.counted_files)
    return replace(
        new,
        host=new.host or old.host,
        used_gib=old.used_gib if new.used_gib is None else new.used_gib,
        folder=new.folder or old.folder,
        networks=new.networks or old.networks,
        traits=tuple(dict.fromkeys((*new.traits, *kept_traits))),
    )

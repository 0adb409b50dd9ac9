"""Says whether a VM row exists today, is a physical server, or is still to be created."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Literal

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.rename_detection import find_renames
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.schema import Vm

Origin = Literal["existing", "physical", "new"]


def origin_of(vm: Vm) -> Origin:
    """Return what a user has selected, or else what the VM's inventory says."""
    is_physical = vm.source is not None and "physical" in vm.source.traits
    return vm.origin or ("physical" if is_physical else "existing")


def rows_of(plan: Plan, *origins: Origin) -> tuple[Vm, ...]:
    """Return a migration's rows with these origins."""
    if not plan.moves_from_hosts or _origins(plan).isdisjoint(origins):
        return ()
    if _origins(plan).issubset(origins):
        return plan.vms
    return tuple(vm for vm in plan.vms if origin_of(vm) in origins)


@once_per_plan
def _origins(plan: Plan) -> frozenset[Origin]:
    return frozenset(map(origin_of, plan.vms))


@once_per_plan
def migrated_rows(plan: Plan) -> tuple[Vm, ...]:
    return rows_of(plan, "existing", "physical") if rows_of(plan, "new") else plan.vms


@once_per_plan
def migrated_count(plan: Plan) -> int:
    return sum(vm.count for vm in migrated_rows(plan))


def has_only_physical(plan: Plan) -> bool:
    """Return whether a migration has no hypervisor to leave.

    This must not affect the tasks, because stored plans would get other waves and step keys.
    """
    has_hosts = plan.is_vmware_migration or bool(plan.migration and plan.migration.hosts)
    return bool(rows_of(plan, "physical")) and not (has_hosts or rows_of(plan, "existing"))


def source_servers(plan: Plan, hosts: str = "existing hosts") -> str:
    """Return what to call the servers that a migration leaves, which may not be ``hosts``."""
    return "physical servers" if has_only_physical(plan) else hosts


def source_vm(plan: Plan) -> str:
    """Return what to call the original of a migrated VM."""
    return "physical server" if has_only_physical(plan) else "source VM"


def new_vm_count(plan: Plan) -> int:
    """Count the VMs that a migration or a change adds. A new cluster has a phase for its VMs."""
    if plan.baseline is None:
        return sum(vm.count for vm in rows_of(plan, "new"))
    running = {name: vm.count for name, vm in vm_by_name(plan.baseline).items()}
    if not running:
        return 0
    added = unrecorded = 0
    # A row that keeps its name has the first claim to the running VMs.
    for vm in sorted(plan.vms, key=lambda vm: vm.name.casefold() not in running):
        if name := name_today(plan, vm):
            kept = min(vm.count, running[name.casefold()])
            running[name.casefold()] -= kept
            added += vm.count - kept
        elif is_recorded_as_new(plan, vm):
            added += vm.count
        else:
            unrecorded += vm.count
    # A row without a record may hold any of the remaining VMs under another name.
    return added + max(0, unrecorded - sum(running.values()))


def new_rows(plan: Plan) -> tuple[Vm, ...]:
    """Return the rows with exactly the new VMs, or none if those share a row with running ones."""
    if plan.baseline is None:
        return rows_of(plan, "new")
    unmatched = tuple(vm for vm in plan.vms if not name_today(plan, vm))
    for rows in (unmatched, tuple(vm for vm in unmatched if is_recorded_as_new(plan, vm))):
        if sum(vm.count for vm in rows) == new_vm_count(plan):
            return rows
    return ()


def is_recorded_as_new(change: Plan, vm: Vm) -> bool:
    """Return whether a row is marked as new, unless it may have the mark from an earlier job."""
    return vm.origin == "new" and not _lacks_marked_row(change)


@once_per_plan
def _lacks_marked_row(change: Plan) -> bool:
    """Up to version 1.9.0, a migration's new VMs kept their mark in the running cluster."""
    names = {name_today(change, vm) for vm in change.vms}
    running = change.baseline.vms if change.baseline else ()
    return any(vm.origin == "new" and vm.name not in names for vm in running)


def name_today(change: Plan, vm: Vm) -> str:
    """Return the name of the running row that a change's row comes from, or "" if none is known."""
    running = vm_by_name(change.baseline) if change.baseline else {}
    for name in (vm.name, vm.former_name or ""):
        if name.casefold() in running:
            return running[name.casefold()].name
    return ""


def reduced_rows(change: Plan) -> list[str]:
    """Return the running rows of which a change keeps only some VMs. The rest may be split off."""
    kept: Counter[str] = Counter()
    for vm in change.vms:
        kept[name_today(change, vm)] += vm.count
    running = change.baseline.vms if change.baseline else ()
    return [vm.name for vm in running if 0 < kept[vm.name] < vm.count]


def with_vm_edits_recorded(before: Plan, after: Plan, renames: Mapping[str, str]) -> Plan:
    """Record which rows a form has renamed, and which it has added to a change.

    ``renames`` maps old names to new ones. A row that may have been split off stays unrecorded.
    """
    if not (after.has_tasks or after.is_existing) or after.vms == before.vms:
        return after
    old_rows = vm_by_name(before)
    originals = {new: old_rows[old.casefold()] for old, new in renames.items()}
    lookalikes = {rename.new for rename in find_renames(before, after, ("vms",))}
    rows = []
    for vm in after.vms:
        original = originals.get(vm.name)
        if original is None:
            # Its own name keeps an added row from passing for the removed one in its position.
            is_lookalike = vm.name in lookalikes and not after.is_change
            rows.append(replace(vm, former_name=vm.name) if is_lookalike else vm)
        else:
            first_name = original.former_name or original.name
            name = name_today(before, original) if after.is_change else first_name
            rows.append(replace(vm, former_name=name if name not in ("", vm.name) else None))
    after = replace(after, vms=tuple(rows))
    if not (after.baseline and after.baseline.vms) or reduced_rows(after):
        return after

    def as_recorded(vm: Vm) -> Vm:
        is_added = vm.name.casefold() not in old_rows and vm.name not in originals
        return (
            replace(vm, origin="new")
            if is_added and not (vm.origin or name_today(after, vm))
            else vm
        )

    return replace(after, vms=tuple(map(as_recorded, after.vms)))


def without_vm_origins(plan: Plan) -> Plan:
    """Return a finished change, whose VMs all exist under their new names."""
    rows = (
        replace(vm, former_name=None, origin=None if vm.origin == "new" else vm.origin)
        for vm in plan.vms
    )
    return replace(plan, vms=tuple(rows))

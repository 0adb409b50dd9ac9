"""Keeps an edit from taking VMs out of a plan that its waves have already moved."""

from collections.abc import Collection
from dataclasses import replace

from planner.engine.analysis.placement.model import instance_names
from planner.engine.change_plan.new_cluster.successors import vm_successors
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan


def with_vms_kept(before: Plan, after: Plan, moved: Collection[str]) -> Plan:
    """Return the edited plan with every ``moved`` VM that it had before, named as in its waves."""
    if before.baseline is None or after.baseline is None:
        return _with_rows_kept(before, after, moved)
    baseline = _with_rows_kept(before.baseline, after.baseline, moved)
    planned_names = vm_successors(before.baseline, before)
    after = _with_rows_kept(
        before, after, [planned_names[vm] for vm in moved if vm in planned_names]
    )
    return after if baseline is after.baseline else replace(after, baseline=baseline)


def _with_rows_kept(before: Plan, after: Plan, moved: Collection[str]) -> Plan:
    successors, moved = vm_successors(before, after), set(moved)
    row_by_vm = {name: row for row in after.vms for name in instance_names(row)}
    rows = {vm.name.casefold(): vm for vm in after.vms}
    for row in before.vms:
        names = instance_names(row)
        numbers = [number for number, name in enumerate(names, start=1) if name in moved]
        if not numbers:
            continue
        edited = row_by_vm[successors[names[0]]] if names[0] in successors else None
        if edited is None:
            rows[row.name.casefold()] = replace(row, count=max(numbers))
            continue
        if any(names[number - 1] not in successors for number in numbers):
            edited = replace(edited, count=max(numbers))
        if edited.origin == "new":
            edited = replace(edited, origin=row.origin)
        rows[edited.name.casefold()] = edited
    vms = tuple(rows.values())
    return after if vms == after.vms else without_broken_references(replace(after, vms=vms), after)

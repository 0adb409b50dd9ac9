"""Finds each VM of one plan in another, where its row can have another name or quantity."""

from planner.engine.analysis.placement.model import instance_names, vm_instances
from planner.engine.core.editing.rename_detection import find_renames
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import vm_by_name


def vm_successors(old: Plan, new: Plan) -> dict[str, str]:
    """Map the names of single VMs to those in ``new``, leaving out the VMs that it lacks."""
    old_rows, new_rows = vm_by_name(old), dict(vm_by_name(new))
    for rename in find_renames(old, new, ("vms",)):
        new_rows[rename.old.casefold()] = new_rows[rename.new.casefold()]
    successors = {name: name for name in vm_instances(old) if name in vm_instances(new)}
    for row in old.vms:
        if new_row := new_rows.get(row.name.casefold()):
            successors.update(zip(instance_names(row), instance_names(new_row), strict=False))
    gone = [row for row in old.vms if row.name.casefold() not in new_rows]
    renamed_again = {row.former_name.casefold(): row for row in gone if row.former_name}
    for row in new.vms:
        former_name = (row.former_name or "").casefold()
        original = renamed_again.get(former_name) or old_rows.get(former_name)
        if original and row.name.casefold() not in old_rows:
            remaining = [name for name in instance_names(original) if name not in successors]
            successors.update(zip(remaining, instance_names(row), strict=False))
    claimed = set(successors.values())
    for row in gone:  # A rename or a split may have been undone.
        if former_row := new_rows.get((row.former_name or "").casefold()):
            remaining = [name for name in instance_names(row) if name not in successors]
            free = [name for name in instance_names(former_row) if name not in claimed]
            successors.update(zip(remaining, free, strict=False))
            claimed.update(free[: len(remaining)])
    return successors

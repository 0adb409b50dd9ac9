"""Finds each VM of one plan in another, where its row can have another name or quantity."""

from planner.analysis.placement.model import instance_names, vm_instances
from planner.core.plan import Plan
from planner.core.rename_detection import find_renames


def vm_successors(old: Plan, new: Plan) -> dict[str, str]:
    """Map the names of single VMs to those in ``new``, leaving out the VMs that it lacks."""
    new_rows = {row.name.casefold(): row for row in new.vms}
    for rename in find_renames(old, new, ("vms",)):
        new_rows[rename.old.casefold()] = new_rows[rename.new.casefold()]
    successors = {name: name for name in vm_instances(old) if name in vm_instances(new)}
    for row in old.vms:
        if new_row := new_rows.get(row.name.casefold()):
            successors.update(zip(instance_names(row), instance_names(new_row), strict=False))
    return successors

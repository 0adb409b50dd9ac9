"""Imports VMs into a stored plan without going through the importer's pages."""

from planner.engine.vmware.existing_vms import with_counted_vms
from planner.services.workload.import_vms import import_selection, imported_vms
from planner.services.workload.moves import stored_move
from planner.services.workload.vm_uploads import hold_inventory


def add_export(*, row, by, inventory, file_name):
    """Import the VMs that are in the plan's scope, and return the plan row."""
    plan, rules = row.document, stored_move(row).settings.count
    joined = with_counted_vms(plan, inventory, rules, imported_vms(row, plan))
    upload = hold_inventory(row=row, by=by, inventory=inventory, file_name=file_name)
    return import_selection(
        row=row,
        plan=joined.plan,
        version=row.version,
        by=by,
        summary="VMs imported",
        upload=upload,
        import_history=joined.import_history,
    ).row

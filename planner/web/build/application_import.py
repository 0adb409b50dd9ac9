"""Previews a list that assigns VMs to applications."""

from dataclasses import replace

from django.urls import reverse

from planner.core.formatting import join_names, pluralize
from planner.core.grouping import by_key
from planner.importers.application_list import MAX_NAMED, ApplicationList
from planner.importers.import_report import ImportRemark
from planner.models import Plan as PlanRow
from planner.vmware.move_overview import MoveOverview
from planner.web.list_preview import ListPreview


def application_preview(
    row: PlanRow, overview: MoveOverview, application_list: ApplicationList
) -> ListPreview:
    """Return a list's applications, with a remark about VMs that are not being migrated."""
    migrated_names = {vm.name.casefold() for vm in overview.existing.counted}
    unknown_names = [
        vm.vm
        for vm in application_list.vms
        if "*" not in vm.vm and vm.vm.casefold() not in migrated_names
    ]
    report = application_list.report
    if unknown_names:
        names = join_names(unknown_names, MAX_NAMED)
        remark = ImportRemark(f"The list includes VMs that are not part of the migration: {names}.")
        report = replace(report, remarks=(remark, *report.remarks))
    applications = by_key((vm.application.casefold(), vm) for vm in application_list.vms).values()
    vms = pluralize(len({vm.vm.casefold() for vm in application_list.vms}), "VM")
    return ListPreview(
        title="Import applications",
        summary=f"The list assigns {vms} to {pluralize(len(applications), 'application')}.",
        button="Import applications",
        back=("Migration", reverse("plan-move", args=[row.code])),
        report=report,
        headers=("Application", "VMs", "Criticality"),
        rows=[
            (
                members[0].application,
                join_names((vm.vm for vm in members), MAX_NAMED),
                next((vm.criticality.capitalize() for vm in members if vm.criticality), ""),
            )
            for members in applications
        ],
    )

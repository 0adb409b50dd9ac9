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


def application_preview(row: PlanRow, overview: MoveOverview, read: ApplicationList) -> ListPreview:
    """Return a list's applications, with a remark about VMs that are not being migrated."""
    known = {vm.name.casefold() for vm in overview.existing.counted}
    others = [e.vm for e in read.vms if "*" not in e.vm and e.vm.casefold() not in known]
    report = read.report
    if others:
        names = join_names(others, MAX_NAMED)
        remark = ImportRemark(f"The list includes VMs that are not part of the migration: {names}.")
        report = replace(report, remarks=(remark, *report.remarks))
    applications = by_key((each.application.casefold(), each) for each in read.vms).values()
    vms = pluralize(len({each.vm.casefold() for each in read.vms}), "VM")
    return ListPreview(
        title="Import applications",
        summary=f"The list assigns {vms} to {pluralize(len(applications), 'application')}.",
        button="Import applications",
        back=("Migration", reverse("plan-move", args=[row.code])),
        report=report,
        headers=("Application", "VMs", "Criticality"),
        rows=[
            (
                own[0].application,
                join_names((each.vm for each in own), MAX_NAMED),
                next((each.criticality.capitalize() for each in own if each.criticality), ""),
            )
            for own in applications
        ],
    )

"""Previews and imports a list that assigns VMs to applications."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from django.urls import reverse

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.new_cluster.host_moves import groups_of
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.application_list import MAX_NAMED, ApplicationList, ListedVm
from planner.engine.importers.import_report import ImportRemark
from planner.engine.schema import Application
from planner.engine.vm_moves.choices import choices_of
from planner.engine.vm_moves.groups import matches_any, merge_applications
from planner.models import Plan as PlanRow
from planner.web.parts.list_preview import ListPreview


def unmatched_names(plan: Plan, patterns: Iterable[str]) -> list[str]:
    """Return the names and wildcard patterns that match neither a VM nor a row of VMs."""
    names = {name.casefold() for name in (*vm_instances(plan), *(vm.name for vm in plan.vms))}
    return [pattern for pattern in patterns if not matches_any(pattern, names)]


def imported_applications(plan: Plan, listed_vms: Sequence[ListedVm]) -> list[Application]:
    """Return the plan's applications, with those that a list adds or changes."""
    return list(merge_applications(listed_vms, groups_of(plan), choices_of(plan).applications))


def application_preview(row: PlanRow, plan: Plan, application_list: ApplicationList) -> ListPreview:
    """Return a list's applications, with a remark about VMs that are not being migrated."""
    listed_vms = application_list.vms
    listed_names = [listed_vm.vm for listed_vm in listed_vms]
    unknown_names = unmatched_names(plan, (name for name in listed_names if "*" not in name))
    report = application_list.report
    if unknown_names:
        names = join_names(unknown_names, MAX_NAMED)
        remark = ImportRemark(f"The list includes VMs that are not part of the migration: {names}.")
        report = replace(report, remarks=(remark, *report.remarks))
    vms_by_application = by_key((vm.application.casefold(), vm) for vm in listed_vms)
    vms = pluralize(len({name.casefold() for name in listed_names}), "VM")
    return ListPreview(
        title="Import applications",
        summary=f"The list assigns {vms} to {pluralize(len(vms_by_application), 'application')}.",
        button="Import applications",
        back=("Migration", reverse("plan-waves", args=[row.code])),
        report=report,
        headers=("Application", "VMs", "Criticality"),
        rows=[_application_cells(members) for members in vms_by_application.values()],
    )


def _application_cells(members: list[ListedVm]) -> tuple[str, str, str]:
    vm_names = join_names((member.vm for member in members), MAX_NAMED)
    criticality = next((member.criticality for member in members if member.criticality), "")
    return members[0].application, vm_names, criticality.capitalize()

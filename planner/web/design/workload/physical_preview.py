"""Previews a list of physical servers before they are added to a plan as VMs."""

from dataclasses import replace

from django.urls import reverse

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import number, pluralize
from planner.engine.importers.import_report import ImportRemark
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.physical_servers import PhysicalList, physical_servers
from planner.engine.sizing.totals import rows_from_totals
from planner.models import Plan as PlanRow
from planner.services.workload.moves import stored_move
from planner.web.parts.list_preview import ListPreview

REPLACES_TOTALS = "replaces_totals"
SIZE_HEADERS = ("vCPUs", "Memory (GiB)", "Disks (GiB)")


def physical_preview(row: PlanRow, plan: Plan, server_list: PhysicalList) -> ListPreview:
    """Return the VMs that a list's servers become, and say which ones replace earlier servers."""
    earlier_servers = physical_servers(stored_move(row).inventory)
    earlier_names = {server.name.casefold() for server in earlier_servers}
    remarks = list(server_list.report.remarks)
    for server in server_list.servers:
        if server.name.casefold() in earlier_names:
            text = f"{server.name} replaces the physical server of the same name."
            remarks.append(ImportRemark(text, server.row))
    count = sum(server.count for server in server_list.servers)
    noun = "a VM" if count == 1 else "VMs"
    summary = f"{pluralize(count, 'physical server')} will be added to the plan as {noun}."
    alternative = None
    if estimated := sum(vm.count for vm in rows_from_totals(plan)):
        vms = pluralize(estimated, "VM")
        summary += f" Do they replace the {vms} from your totals, or are they additional?"
        alternative = (REPLACES_TOTALS, f"Replace the {vms}")
    return ListPreview(
        title="Add physical servers",
        summary=summary,
        button="Add servers",
        alternative=alternative,
        back=("Current environment", reverse("plan-workload-existing", args=[row.code])),
        report=replace(server_list.report, remarks=tuple(remarks)),
        headers=("Server", *SIZE_HEADERS, "Operating system"),
        figures=SIZE_HEADERS,
        rows=[_server_cells(server) for server in server_list.servers],
    )


def _server_cells(server: SourceVm) -> tuple[str, ...]:
    name = server.name if server.count == 1 else f"{server.name} ({server.count:,} servers)"
    sizes = (server.vcpus, server.memory_gib, server.disk_gib)
    size_texts = [number(size) if size else "" for size in sizes]
    return (name, *size_texts, server.guest_os)

"""Exports a plan's VMs in Clusterwright's own spreadsheet format, with one row per VM.

A cell may hold several values separated by semicolons, one for each disk or NIC in order.
"""

from collections.abc import Callable, Iterable
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.importers.table_export import ExportTable
from planner.engine.importers.text_tables import cell_text
from planner.engine.schema import Vm

SEPARATOR = "; "


def _join_values(values: Iterable[Any]) -> str:
    texts = ["" if value is None else cell_text(value) for value in values]
    return SEPARATOR.join(texts) if any(texts) else ""


def _choice_label_getter(name: str) -> Callable[[Vm], str]:
    return lambda vm: choices("Vm", name).get(getattr(vm, name), "")


# Maps each header to a function that returns a VM's value. The importer accepts the same headers.
COLUMNS: dict[str, Callable[[Vm], Any]] = {
    "Name": lambda vm: vm.name,
    "Count": lambda vm: vm.count,
    "vCPUs": lambda vm: vm.vcpus,
    "Memory (GiB)": lambda vm: vm.memory_gib,
    "Generation": lambda vm: vm.generation,
    "Startup priority": _choice_label_getter("priority"),
    "Anti-affinity group": lambda vm: vm.anti_affinity,
    "Guest operating system": lambda vm: vm.guest_os,
    "Disks (GiB)": lambda vm: _join_values(disk.size_gib for disk in vm.disks),
    "Disk names": lambda vm: _join_values(disk.name for disk in vm.disks),
    "Volumes": lambda vm: _join_values(disk.volume for disk in vm.disks),
    "NIC names": lambda vm: _join_values(nic.name for nic in vm.nics),
    "Virtual switches": lambda vm: _join_values(nic.virtual_switch for nic in vm.nics),
    "VLANs": lambda vm: _join_values(nic.vlan for nic in vm.nics),
    "Addresses": lambda vm: _join_values(nic.address for nic in vm.nics),
}


def vm_table(plan: Plan) -> ExportTable:
    """Return an export table with one row for each VM entry in the plan."""
    rows = ([value(vm) for value in COLUMNS.values()] for vm in plan.vms)
    return ExportTable("Virtual machines", [*COLUMNS], rows)

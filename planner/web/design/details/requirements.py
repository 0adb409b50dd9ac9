"""The tabs for the VMs to run and the project details."""

from dataclasses import dataclass
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, join_names
from planner.engine.documents.chapters.operations.recovery import recovery_table
from planner.engine.schema import Vm
from planner.web.design.workload.workload_figures import workload_figures
from planner.web.parts.grid.section import tab_view


def _facts(plan: Plan) -> dict[str, Any]:
    return {
        "totals": list(workload_figures(plan)) if plan.vms else (),
        "vm_kinds": vm_kinds(plan),
        "recovery": recovery_table(plan),
    }


page = tab_view("requirements", "design/details/requirements.html", _facts)


@dataclass(frozen=True, slots=True)
class VmKind:
    """A group of VMs with the same guest OS, vCPUs, memory and disk space."""

    quantity: int
    guest_os: str
    vcpus: int | None
    memory: str
    disks: str
    names: str


def vm_kinds(plan: Plan) -> list[VmKind]:
    """Group the plan's VMs by guest OS and size, with the most common group first.

    Return an empty list if no two rows of the VM list fall into the same group.
    """
    vms_by_kind: dict[tuple[str | None, int | None, float | None, float | None], list[Vm]] = {}
    for vm in plan.vms:
        key = (vm.guest_os, vm.vcpus, vm.memory_gib, _total_disk_gib(vm))
        vms_by_kind.setdefault(key, []).append(vm)
    if len(vms_by_kind) == len(plan.vms):
        return []
    rows = [
        VmKind(
            sum(vm.count for vm in vms),
            guest or "Not set",
            vcpus,
            gib(memory),
            gib(disks),
            join_names(vm.name for vm in vms),
        )
        for (guest, vcpus, memory, disks), vms in vms_by_kind.items()
    ]
    return sorted(rows, key=lambda row: -row.quantity)


def _total_disk_gib(vm: Vm) -> float | None:
    sizes = [disk.size_gib for disk in vm.disks]
    if not sizes or None in sizes:
        return None
    return sum(filter(None, sizes))

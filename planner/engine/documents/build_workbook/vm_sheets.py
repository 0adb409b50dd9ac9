"""The build workbook's sheets about VMs: one row per group of VMs, and one row per VM."""

from itertools import cycle

from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.core.workload.vms import split_by_volume, volumes_of
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.workload.vm_data import vm_names
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout
from planner.engine.schema import Vm


def vm_sheets(plan: Plan) -> tuple[SheetLayout, ...]:
    return vms(plan), vms_by_name(plan)


def vms(plan: Plan) -> SheetLayout:
    """Return the VMs sheet, for engineers who create or verify the VMs manually."""
    headers = (
        "VM",
        "Quantity",
        "vCPUs",
        "Memory GiB",
        "Disks GiB",
        "Volumes",
        "NICs",
        "Guest OS",
        "Startup priority",
        "Possible owners",
        "Disk GiB per VM",
        "Disk GiB in total",
    )
    return SheetLayout(name="VMs", headers=headers, rows=tuple(_row(plan, vm) for vm in plan.vms))


def _row(plan: Plan, vm: Vm) -> tuple[Cell, ...]:
    nics = []
    for nic in vm.nics:
        vlan = f", VLAN {nic.vlan}" if nic.vlan else ""
        nics.append(f"{nic.name}: {nic.virtual_switch or 'no switch'}{vlan}")
    sizes = [disk.size_gib for disk in vm.disks]
    total = _disk_gib(vm)
    return (
        Cell(vm.name),
        Cell(vm.count),
        Cell(vm.vcpus),
        Cell(vm.memory_gib),
        Cell(" + ".join("?" if size is None else f"{size:g}" for size in sizes)),
        Cell(", ".join(volumes_of(vm))),
        Cell("\n".join(nics)),
        Cell(vm.guest_os),
        Cell(None if is_2008r2(plan) else choices("Vm", "priority").get(vm.priority)),
        Cell(", ".join(vm.owners)),
        Cell(total),
        Cell(total and total * vm.count),
    )


def _disk_gib(vm: Vm) -> float | None:
    """Return the size of all disks of one VM, or None unless the plan has every size."""
    sizes = [disk.size_gib for disk in vm.disks if disk.size_gib is not None]
    return sum(sizes) if sizes and len(sizes) == len(vm.disks) else None


def vms_by_name(plan: Plan) -> SheetLayout:
    """Return the sheet that lists each VM by name. It is empty if the VMs sheet does that."""
    has_groups = any(vm.count > 1 for vm in plan.vms)
    listed_vms = plan.vms if has_groups else ()
    # A group has one part for each volume that it uses, and its VMs go to those volumes in turn.
    rows = tuple(
        (
            Cell(name),
            Cell(vm.name),
            Cell(vm.vcpus),
            Cell(vm.memory_gib),
            Cell(_disk_gib(vm)),
            Cell(", ".join(volumes_of(part))),
        )
        for vm in listed_vms
        for name, part in zip(vm_names(vm), cycle(split_by_volume(vm)))
    )
    headers = ("VM", "Group", "vCPUs", "Memory GiB", "Disk GiB", "Volumes")
    return SheetLayout(name="VM names", headers=headers, rows=rows)

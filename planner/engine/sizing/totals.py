"""Create a plan's VMs from totals alone, for a first estimate without an inventory export."""

from dataclasses import dataclass
from string import ascii_uppercase

from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import is_average_vm
from planner.engine.schema import Vm, VmDisk
from planner.engine.sizing.node_count import Size, Workload

LINUX = "Linux"
LARGEST_VM = "Largest VM"
ROW_NAMES = tuple(f"VMs {letter}" for letter in ascii_uppercase)


@dataclass(frozen=True, slots=True, kw_only=True)
class Totals:
    """Totals across all VMs, plus the size of the largest VM, which limits the server size."""

    vms: int
    windows_vms: int
    vcpus: int
    memory_gib: float
    disk_gib: float = 0
    largest_vcpus: int = 0
    largest_memory_gib: float = 0


def rows_from_totals(plan: Plan) -> list[Vm]:
    """Return the rows that were generated from totals."""
    names = (LARGEST_VM, *ROW_NAMES)
    return [
        vm
        for vm in plan.vms
        if (is_average_vm(vm) or vm.name in names) and not vm.source and vm.origin != "new"
    ]


def vms_of_totals(totals: Totals, windows: str) -> tuple[Vm, ...]:
    """Create rows of identical VMs that add up to the given totals.

    ``windows`` is the guest OS name for the Windows VMs; the others run Linux.
    """
    rows = []
    disk_gib = totals.disk_gib / totals.vms
    if totals.largest_memory_gib:
        size = totals.largest_memory_gib, totals.largest_vcpus or 1
        rows.append(_row(LARGEST_VM, 1, size, disk_gib, windows if totals.windows_vms else LINUX))
        totals = _without_one_vm(totals, size)
    if not totals.vms:
        return tuple(rows)

    windows_vms_left = totals.windows_vms
    work = Workload.of_totals(totals.vms, totals.vcpus, totals.memory_gib)
    for size, vms_of_size in work.sizes.items():
        windows_count = min(vms_of_size, windows_vms_left)
        windows_vms_left -= windows_count
        for guest_os, count in ((windows, windows_count), (LINUX, vms_of_size - windows_count)):
            if count:
                name = ROW_NAMES[len(rows)]
                rows.append(_row(name, count, size, disk_gib, guest_os))
    return tuple(rows)


def _without_one_vm(totals: Totals, size: Size) -> Totals:
    memory_gib, vcpus = size
    return Totals(
        vms=totals.vms - 1,
        windows_vms=max(0, totals.windows_vms - 1),
        vcpus=totals.vcpus - vcpus,
        memory_gib=totals.memory_gib - memory_gib,
    )


def _row(name: str, count: int, size: Size, disk_gib: float, guest_os: str) -> Vm:
    memory_gib, vcpus = size
    disks = (VmDisk(name="Disk 1", size_gib=round(disk_gib, 1)),) if disk_gib else ()
    return Vm(
        name=name,
        count=count,
        vcpus=vcpus,
        memory_gib=round(memory_gib, 3),
        disks=disks,
        guest_os=guest_os,
    )

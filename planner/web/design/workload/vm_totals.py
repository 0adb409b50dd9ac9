"""Converts a workload's totals to rows of average VMs, and those rows back to the totals."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from math import ceil
from typing import NamedTuple

from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import path, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vm_origins import rows_of
from planner.engine.core.workload.vms import (
    AVERAGE_VM_NAMES,
    FORMER_AVERAGE_VM_NAMES,
    is_average_vm,
)
from planner.engine.designer.assumptions import assume_fields, with_reason
from planner.engine.designer.reasons import ESTIMATED_VCPUS
from planner.engine.designer.stages.vms import vm_row
from planner.engine.schema import Vm

VCPUS = "vms/*/vcpus"
GIB_PER_VCPU = 4
MIN_VCPUS = 2
MAX_VCPUS = 16


class VmTotals(NamedTuple):
    vms: int
    vcpus: int
    memory_gib: float
    disk_gib: float


def estimate_vcpus(vm_count: int, memory_gib: float) -> int:
    """Return a usual total of vCPUs, which clients rarely know."""
    by_memory = ceil(memory_gib / GIB_PER_VCPU)
    return min(max(by_memory, MIN_VCPUS * vm_count), MAX_VCPUS * vm_count)


def mark_vcpus(plan: Plan, *, is_estimate: bool) -> Plan:
    if is_estimate:
        typed = {path("vms", vm.name, "vcpus") for vm in plan.vms if not is_average_vm(vm)}
        return confirm(with_reason(assume_fields(plan, VCPUS), VCPUS, ESTIMATED_VCPUS), typed)
    return confirm(plan, values_at(plan, VCPUS))


def _row_names(stored: Sequence[Vm]) -> tuple[str, ...]:
    """Keep the names of stored rows, which would otherwise lose their other settings."""
    has_former_names = stored and stored[0].name in FORMER_AVERAGE_VM_NAMES
    return FORMER_AVERAGE_VM_NAMES if has_former_names else AVERAGE_VM_NAMES


def average_vms(totals: VmTotals, stored: Sequence[Vm] = ()) -> tuple[Vm, ...]:
    """Return rows that add up to exactly the totals, with sizes that differ by at most 1."""
    sizes = zip(
        _split(totals.vcpus, totals.vms),
        _split(totals.memory_gib, totals.vms),
        _split(totals.disk_gib, totals.vms),
        strict=True,
    )
    rows: list[Vm] = []
    for (vcpus, memory, disk), count in Counter(sizes).items():
        name = _row_names(stored)[len(rows)]
        rows.append(
            vm_row(name=name, count=count, vcpus=int(vcpus), memory_gib=memory, disk_gib=disk)
        )
    return tuple(rows)


def with_marked_rows(rows: Sequence[Vm], plan: Plan) -> tuple[Vm, ...]:
    """Add the plan's named rows that totals of VMs leave out, which are physical or new.

    If the client has only physical servers, the totals describe those.
    """
    kept = rows_of(plan, "physical", "new")
    if rows_of(plan, "physical") and not rows_of(plan, "existing"):
        rows = [replace(row, origin="physical") for row in rows]
        kept = rows_of(plan, "new")
    return (*rows, *(vm for vm in kept if not is_average_vm(vm)))


def _split(total: float, count: int) -> list[float]:
    """Split a total into equal whole shares, and hand out the remainder one unit at a time.

    For example, 10 splits into 4, 3 and 3, and 10.5 into 4, 3.5 and 3.
    """
    share, remainder = divmod(total, count)
    extras = (min(1, max(0, remainder - index)) for index in range(count))
    return [round(share + extra, 2) for extra in extras]


def entered_totals(vms: Sequence[Vm]) -> VmTotals | None:
    """Return the totals of rows that ``average_vms`` created, or None for any other workload."""
    if not vms or tuple(vm.name for vm in vms) != _row_names(vms)[: len(vms)]:
        return None
    return VmTotals(
        sum(vm.count for vm in vms),
        sum(vm.count * (vm.vcpus or 0) for vm in vms),
        round(sum(vm.count * (vm.memory_gib or 0) for vm in vms), 2),
        round(sum(vm.count * (disk.size_gib or 0) for vm in vms for disk in vm.disks), 2),
    )

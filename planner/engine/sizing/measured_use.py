"""Sizes by measured VM usage: the cores that VMs really need, and oversized or idle VMs."""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.sizing.vms import is_sized

Basis = Literal["allocated", "average", "p95", "peak"]
BASES: Mapping[Basis, str] = {
    "allocated": "Allocated size",
    "average": "Average utilization",
    "p95": "95th percentile",
    "peak": "Peak utilization",
}
USE_FIELDS: Mapping[Basis, tuple[str, str]] = {  # ``SourceUse`` fields for CPU and memory
    "average": ("cpu_percent", "memory_gib"),
    "p95": ("cpu_95_percent", "memory_95_gib"),
    "peak": ("peak_cpu_percent", "peak_memory_gib"),
}
# Rules of thumb: the target load of the new cores, and the maximum vCPUs per core.
TARGET_LOAD = 0.7
MAX_PER_CORE = 8
USE_NOTE = (
    f"Sizing by measured utilization keeps the new cores at or below {TARGET_LOAD:.0%} "
    f"utilization, with no more than {MAX_PER_CORE} vCPUs per core. Peak sizing assumes that all "
    "VMs peak at the same time. Memory is always sized by allocation, because Hyper-V assigns "
    "static memory in full and a VM with Dynamic Memory needs its startup memory to restart."
)


@dataclass(frozen=True, slots=True)
class MeasuredUse:
    """The measured usage of VMs on one basis: average, 95th percentile or peak.

    ``vms`` is the number of VMs, and ``measured`` is how many of them have a CPU measurement. VMs
    without a measurement count with their allocated size, in ``memory_gib`` too. ``vcpus_per_core``
    is the ratio at which the cores reach the target load.
    """

    basis: Basis
    vms: int
    measured: int
    vcpus_per_core: float
    memory_gib: float

    @property
    def title(self) -> str:
        return BASES[self.basis]


def measured_uses(vms: Iterable[SourceVm], usual_ratio: float) -> tuple[MeasuredUse, ...]:
    """Return the VMs' usage for each basis that has measurements.

    ``usual_ratio`` is the vCPU-to-core ratio for VMs without a measurement.
    """
    sized = [vm for vm in vms if is_sized(vm)]
    uses = (_measure_use(sized, basis, usual_ratio) for basis in USE_FIELDS)
    return tuple(use for use in uses if use.measured)


def _measure_use(vms: Sequence[SourceVm], basis: Basis, usual_ratio: float) -> MeasuredUse:
    cpu_field, memory_field = USE_FIELDS[basis]
    measured = vcpus = 0
    cores = memory_gib = 0.0
    for vm in vms:
        row_vcpus = vm.count * (vm.vcpus or 0)
        percent = getattr(vm.use, cpu_field, None)
        used_gib = getattr(vm.use, memory_field, None)
        vcpus += row_vcpus
        memory_gib += vm.count * (used_gib or vm.memory_gib or 0)
        if percent:
            measured += vm.count
            cores += row_vcpus * min(100, percent) / 100 / TARGET_LOAD
        else:  # tools report 0 for a VM that was off
            cores += row_vcpus / usual_ratio
    max_ratio = max(MAX_PER_CORE, usual_ratio)
    # Round down to two decimals, ignoring floating-point error.
    ratio = math.floor(round(100 * vcpus / cores, 6)) / 100 if cores else usual_ratio
    return MeasuredUse(
        basis, sum(vm.count for vm in vms), measured, min(max_ratio, ratio), memory_gib
    )


SPARE_PERCENT = 20  # memory headroom above the measured peak: a rule of thumb


def with_less_memory(vms: Iterable[SourceVm]) -> tuple[tuple[SourceVm, ...], int]:
    """Return the VMs with memory cut to their measured peak plus headroom, and how many shrank.

    VMs without a known size are left out.
    """
    new_vms = []
    reduced_count = 0
    for vm in filter(is_sized, vms):
        peak_gib = vm.use.peak_memory_gib if vm.use else None
        needed_gib = math.ceil((peak_gib or 0) * (1 + SPARE_PERCENT / 100))
        if 0 < needed_gib < (vm.memory_gib or 0):
            vm = replace(vm, memory_gib=needed_gib)
            reduced_count += vm.count
        new_vms.append(vm)
    return tuple(new_vms), reduced_count


@dataclass(frozen=True, slots=True)
class TooLarge:
    """An oversized VM, which uses little of its memory even at its peak."""

    name: str
    memory_gib: float
    peak_memory_gib: float


OVERSIZED_BELOW = 0.5  # peak share of allocated memory: a rule of thumb
# Peaks barely above an idle operating system
IDLE_CPU_PERCENT = 2
IDLE_IOPS = 2


def too_large(vms: Sequence[SourceVm]) -> tuple[TooLarge, ...]:
    """Return the VMs that peak below half of their memory, largest possible saving first."""
    vms_too_large = [
        TooLarge(vm.name, vm.memory_gib, vm.use.peak_memory_gib)
        for vm in vms
        if vm.memory_gib
        and vm.use
        and vm.use.peak_memory_gib
        and vm.use.peak_memory_gib < OVERSIZED_BELOW * vm.memory_gib
    ]
    return tuple(sorted(vms_too_large, key=lambda vm: vm.peak_memory_gib - vm.memory_gib))


def idle(vms: Sequence[SourceVm]) -> Iterator[str]:
    """Yield the names of VMs that were almost idle during the measurement period."""
    for vm in vms:
        use = vm.use
        if (
            use
            and use.peak_cpu_percent is not None
            and use.peak_cpu_percent < IDLE_CPU_PERCENT
            and (use.peak_iops or 0) < IDLE_IOPS
        ):
            yield vm.name

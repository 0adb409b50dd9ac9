"""Measured use of VMs: the cores that they need by it, and VMs larger than what they use."""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from planner.importers.vms.inventory import SourceVm
from planner.sizing.vms import is_sized

Basis = Literal["allocated", "average", "p95", "peak"]
BASES: Mapping[Basis, str] = {
    "allocated": "Allocated size",
    "average": "Average use",
    "p95": "95th percentile",
    "peak": "Peak use",
}
FIGURES: Mapping[Basis, tuple[str, str]] = {  # of ``SourceUse``, for processors and memory
    "average": ("cpu_percent", "memory_gib"),
    "p95": ("cpu_95_percent", "memory_95_gib"),
    "peak": ("peak_cpu_percent", "peak_memory_gib"),
}
# Rules of thumb: how busy the new cores may be, and the most vCPUs that share one.
TARGET_LOAD, MAX_PER_CORE = 0.7, 8
USE_NOTE = (
    f"By measured use, the new cores are at most {TARGET_LOAD:.0%} busy, and one runs at most "
    f"{MAX_PER_CORE} vCPUs; the peak counts as if all VMs had it at once. Memory counts as "
    "allocated on every basis: Hyper-V gives static memory in full, and a VM with Dynamic Memory "
    "needs its startup memory to restart."
).replace("%", " %")


@dataclass(frozen=True, slots=True)
class MeasuredUse:
    """What VMs use by one measure.

    ``measured`` of all ``vms`` have a figure for their processors; the others count as allocated,
    also in ``memory_gib``. At ``vcpus_per_core``, the cores have the target load.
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
    """The use by each measure that an export has; ``usual_ratio`` is that of allocated vCPUs."""
    sized = [vm for vm in vms if is_sized(vm)]
    uses = (_use(sized, basis, usual_ratio) for basis in FIGURES)
    return tuple(each for each in uses if each.measured)


def _use(vms: Sequence[SourceVm], basis: Basis, usual_ratio: float) -> MeasuredUse:
    processors, memory = FIGURES[basis]
    measured = vcpus = 0
    cores = memory_gib = 0.0
    for vm in vms:
        own = vm.count * (vm.vcpus or 0)
        percent = getattr(vm.use, processors, None)
        used_gib = getattr(vm.use, memory, None)
        vcpus += own
        memory_gib += vm.count * (used_gib or vm.memory_gib or 0)
        if percent:
            measured += vm.count
            cores += own * min(100, percent) / 100 / TARGET_LOAD
        else:  # 0 is what programs write of a VM that was off
            cores += own / usual_ratio
    most = max(MAX_PER_CORE, usual_ratio)
    fitting = math.floor(round(100 * vcpus / cores, 6)) / 100 if cores else usual_ratio
    return MeasuredUse(basis, sum(vm.count for vm in vms), measured, min(most, fitting), memory_gib)


SPARE_PERCENT = 20  # of memory above the measured peak: a rule of thumb


def with_less_memory(vms: Iterable[SourceVm]) -> tuple[tuple[SourceVm, ...], int]:
    """All VMs with sizes, with memory for their measured peak, and how many of them get less."""
    smaller, number = [], 0
    for vm in filter(is_sized, vms):
        peak_gib = vm.use.peak_memory_gib if vm.use else None
        enough = math.ceil((peak_gib or 0) * (1 + SPARE_PERCENT / 100))
        if 0 < enough < (vm.memory_gib or 0):
            vm, number = replace(vm, memory_gib=enough), number + vm.count
        smaller.append(vm)
    return tuple(smaller), number


@dataclass(frozen=True, slots=True)
class TooLarge:
    """A VM that uses little of what it has, even at its peak."""

    name: str
    memory_gib: float
    peak_memory_gib: float


LITTLE = 0.5  # of the memory, at the peak: a rule of thumb
IDLE_CPU_PERCENT, IDLE_IOPS = 2, 2  # at the peak: hardly more than its operating system


def too_large(vms: Sequence[SourceVm]) -> tuple[TooLarge, ...]:
    """VMs whose measured peak is below half of their memory, the largest saving first."""
    vms_too_large = [
        TooLarge(vm.name, vm.memory_gib, vm.use.peak_memory_gib)
        for vm in vms
        if vm.memory_gib
        and vm.use
        and vm.use.peak_memory_gib
        and vm.use.peak_memory_gib < LITTLE * vm.memory_gib
    ]
    return tuple(sorted(vms_too_large, key=lambda each: each.peak_memory_gib - each.memory_gib))


def idle(vms: Sequence[SourceVm]) -> Iterator[str]:
    """Names of VMs that did hardly anything while they were measured."""
    for vm in vms:
        use = vm.use
        if (
            use
            and use.peak_cpu_percent is not None
            and use.peak_cpu_percent < IDLE_CPU_PERCENT
            and (use.peak_iops or 0) < IDLE_IOPS
        ):
            yield vm.name

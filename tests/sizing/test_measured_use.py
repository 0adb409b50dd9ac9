"""Tests for deriving the vCPU-to-core ratio from measured CPU usage."""

from planner.engine.importers.vms.inventory import SourceUse, SourceVm
from planner.engine.sizing.measured_use import measured_uses


def vm(percent=None, vcpus=8, **changes):
    use = None if percent is None else SourceUse(peak_cpu_percent=percent)
    return SourceVm(row=2, name="A", vcpus=vcpus, memory_gib=16, use=use, **changes)


def per_core(*vms):
    return [each.vcpus_per_core for each in measured_uses(vms, 4)]


def test_measured_ratio_is_capped_at_eight_vcpus_per_core():
    """Eight vCPUs at 1% need 0.11 cores, which would be 70 vCPUs per core without the cap."""
    assert per_core(vm(1)) == [8]
    assert per_core(vm(35)) == [2]


def test_cpu_usage_above_100_percent_counts_as_100_percent():
    assert per_core(vm(180)) == per_core(vm(100)) == [0.7]


def test_vm_with_missing_or_zero_cpu_usage_is_sized_by_its_allocated_vcpus():
    """Eight vCPUs at 35% need 4 cores, and the eight unmeasured vCPUs need 2."""
    assert per_core(vm(35), vm()) == per_core(vm(35), vm(0)) == [2.66]
    assert per_core(vm(0)) == per_core(vm()) == []

"""The totals of a plan's VMs, as the wizard and the VM table show them."""

from collections.abc import Iterator

from planner.engine.core.editing.derived_values import YEARS_OF_GROWTH
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize, storage_size


def workload_figures(plan: Plan) -> Iterator[tuple[str, str]]:
    """Yield the workload's totals, each as a figure and its label."""
    count = sum(vm.count for vm in plan.vms)
    vcpus = sum(vm.count * (vm.vcpus or 0) for vm in plan.vms)
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in plan.vms)
    disks_gib = sum(vm.count * (disk.size_gib or 0) for vm in plan.vms for disk in vm.disks)
    yield f"{count:,}", f"{'VM' if count == 1 else 'VMs'}, {pluralize(vcpus, 'vCPU')}"
    yield gib(round(memory_gib)), "memory today"
    has_rate = plan.capacity.growth_percent_per_year is not None
    when = f"in {YEARS_OF_GROWTH} years" if has_rate else "with growth"
    yield gib(round(memory_gib * (1 + plan.capacity.growth.memory / 100))), f"memory {when}"
    yield storage_size(disks_gib), "virtual disks today"

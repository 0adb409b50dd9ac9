"""Puts a change of the VMs or their growth into words, such as "20 more VMs"."""

from collections.abc import Iterator, Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, percent, pluralize
from planner.engine.schema import Vm


def describe_workload(before: Plan, after: Plan) -> Iterator[str]:
    """Yield a phrase for each change of the VMs and of their growth rate."""
    yield from describe_vms(before.vms, after.vms)
    old_rate = before.capacity.growth_percent_per_year
    new_rate = after.capacity.growth_percent_per_year
    if old_rate is not None and new_rate is not None and old_rate != new_rate:
        yield describe_growth(old_rate, new_rate)


def describe_vms(before: Sequence[Vm], after: Sequence[Vm]) -> Iterator[str]:
    """Yield how the number of VMs changed, and which VMs were resized."""
    if difference := sum(vm.count for vm in after) - sum(vm.count for vm in before):
        yield pluralize(abs(difference), f"{'more' if difference > 0 else 'fewer'} VM")
    sizes = {vm.name: _size(vm) for vm in before}
    resized = [vm.name for vm in after if vm.name in sizes and sizes[vm.name] != _size(vm)]
    if resized:
        yield f"new sizes for {join_names(resized)}"


def describe_growth(old_rate: float | None, new_rate: float | None) -> str:
    return f"{percent(new_rate)} growth per year instead of {percent(old_rate)}"


def _size(vm: Vm) -> tuple[object, ...]:
    return vm.vcpus, vm.memory_gib, [disk.size_gib for disk in vm.disks]

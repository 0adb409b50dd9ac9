"""Applies the Windows Server limits on VMs and vCPUs per cluster (LIM-02, LIM-06, LIM-40)."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace

from planner.engine.analysis.placement.model import Placement, vm_instances
from planner.engine.analysis.placement.placement import vm_names
from planner.engine.core.plan import Plan
from planner.engine.schema import Vm

VMS_PER_CLUSTER = {"2008r2": 1000}  # LIM-02, later 8,000
VMS_PER_CLUSTER_LATER = 8000
VCPUS_PER_HOST = {"2008r2": 512}  # LIM-06, later 2,048
VCPUS_PER_HOST_LATER = 2048

# How much one VM counts toward each limit
SIZES: dict[str, Callable[[Vm], int]] = {
    "vms_per_cluster": lambda vm: int(vm.highly_available),
    "vcpus_per_host": lambda vm: vm.vcpus or 0,
}


@dataclass(frozen=True, slots=True)
class ClusterLimit:
    """A Windows Server limit, such as VMs per cluster: how many the plan needs and may have."""

    name: str
    needed: int
    maximum: int


def cluster_limits(plan: Plan, vms: Iterable[Vm], nodes: int) -> tuple[ClusterLimit, ...]:
    """Return the Windows Server limits on VMs and vCPUs, each with the number that ``vms`` need.

    ``nodes`` is the number of running nodes, which determines the vCPU limit.
    """
    version = plan.oldest_version
    running = tuple(vms)
    maximums = {
        "vms_per_cluster": VMS_PER_CLUSTER.get(version, VMS_PER_CLUSTER_LATER),
        "vcpus_per_host": nodes * VCPUS_PER_HOST.get(version, VCPUS_PER_HOST_LATER),
    }
    return tuple(
        ClusterLimit(name, sum([size(vm) for vm in running]), maximums[name])
        for name, size in SIZES.items()
    )


def keep_within_limits(
    plan: Plan, placement: Placement, limits: tuple[ClusterLimit, ...]
) -> Placement:
    """Remove VMs from a placement, lowest priority first, until the cluster limits are met."""
    if all(limit.needed <= limit.maximum for limit in limits):
        return placement
    all_vms = vm_instances(plan)
    hosts = dict(placement.hosts)
    limiting = placement.limiting
    for limit in limits:
        size = SIZES[limit.name]
        excess = sum([size(all_vms[name].vm) for name in hosts]) - limit.maximum
        lowest_priority_first = vm_names([all_vms[name] for name in hosts])
        for name in lowest_priority_first:
            if excess <= 0:
                break
            if vm_size := size(all_vms[name].vm):
                excess -= vm_size
                del hosts[name]
                limiting = limiting or limit.name
    unplaced = [*placement.not_placed, *(name for name in placement.hosts if name not in hosts)]
    return replace(
        placement,
        hosts=hosts,
        not_placed=vm_names([all_vms[name] for name in unplaced]),
        moved=tuple([name for name in placement.moved if name in hosts]),
        limiting=limiting,
    )

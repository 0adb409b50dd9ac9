"""Validates a VM placement against its plan, independently of the placement algorithm."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator
from math import fsum

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.placement.model import VMS_PER_HOST, VMS_PER_HOST_LATER, Placement
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Vm

DUST = 1e-6  # GiB and vCPUs; rounding errors of binary fractions are smaller


def placement_faults(
    plan: Plan,
    placement: Placement,
    *,
    up: Collection[str] | None = None,
    home: Placement | None = None,
    growth_percent: float = 0,
) -> tuple[str, ...]:
    """Return a message for every error in a VM placement, or an empty tuple if it is valid.

    ``up`` holds the casefolded names of the running nodes (default: all). ``home`` is the placement
    with every node up. A VM that is not highly available or uses a local device must stay on the
    node it has in ``home``.
    """
    nodes = {node.name: node for node in plan.nodes if up is None or node.name.casefold() in up}
    faults = list(_names(plan, placement))
    there: defaultdict[str, list[Vm]] = defaultdict(list)
    for vm in plan.vms:
        for number in range(1, vm.count + 1):
            name = vm.name if vm.count == 1 else f"{vm.name}-{number}"
            host = placement.hosts.get(name)
            if host is None:
                continue
            there[host].append(vm)
            if host not in nodes:
                faults.append(f"{name} runs on {host}, which is down")
            if vm.owners and host.casefold() not in map(str.casefold, vm.owners):
                faults.append(f"{name} runs on {host}, which may not own it")
            tied = not vm.highly_available or vm.local_device is not None
            if tied and home is not None and home.hosts.get(name) != host:
                faults.append(f"{name} left its node for {host}")
    for host, vms in there.items():
        if host in nodes:
            faults += _too_much(plan, nodes[host], vms, 1 + growth_percent / 100)
            faults += _together(plan, nodes[host], vms)
    return tuple(faults)


def _names(plan: Plan, placement: Placement) -> Iterator[str]:
    """Yield a message for each VM that is listed twice, is missing, or is not in the plan."""
    planned = Counter(
        vm.name if vm.count == 1 else f"{vm.name}-{number}"
        for vm in plan.vms
        for number in range(1, vm.count + 1)
    )
    counts = Counter([*placement.hosts, *placement.not_placed, *placement.gone])
    for name in (planned - counts) + (counts - planned):
        yield f"{name} is listed {counts[name]} times"


def _too_much(plan: Plan, node: Node, vms: list[Vm], growth: float) -> Iterator[str]:
    """Yield a message for each memory, vCPU or VM count limit that the node exceeds."""
    memory = fsum(vm.memory_gib or 0 for vm in vms) * growth
    usable = node_memory(plan, node).usable_gib or 0
    if memory > usable + DUST * len(vms):
        yield f"{node.name} has {usable:g} GiB for VMs of {memory:g} GiB"
    cores, limit = node.processor.cores, plan.capacity.vcpus_per_core_limit
    vcpus = sum(vm.vcpus or 0 for vm in vms) * growth
    if cores is not None and limit is not None and vcpus > cores * limit + DUST * len(vms):
        yield f"{node.name} has {cores} cores for {vcpus:g} vCPUs"
    if len(vms) > VMS_PER_HOST.get(plan.version_of(node), VMS_PER_HOST_LATER):
        yield f"{node.name} runs {len(vms)} VMs"


def _together(plan: Plan, node: Node, vms: list[Vm]) -> Iterator[str]:
    nics = {nic.name.casefold() for nic in node.nics}
    own = Counter(vm.dedicated_nic.casefold() for vm in vms if vm.dedicated_nic)
    for nic, count in own.items():
        if nic not in nics or count > 1:
            yield f"{count} VMs on {node.name} have NIC {nic} for themselves"
    if plan.cluster.properties.enforced_anti_affinity:
        groups = Counter(
            vm.anti_affinity.casefold() for vm in vms if vm.anti_affinity and vm.highly_available
        )
        for group, count in groups.items():
            if count > 1:
                yield f"{count} VMs of group {group} are on {node.name}"

"""Rules about what a host provides to its VMs: NUMA nodes, MAC addresses, memory.

A NUMA node is a group of a host's cores with their local memory. The rules assume that a host is
divided evenly, so 512 GiB in two NUMA nodes gives 256 GiB each.
"""

import math
from collections.abc import Callable, Collection, Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.core.workload.vms import clustered_load, vms_with_dynamic_memory
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import has_nodes_and_vms, nodes_left, owners_by_size
from planner.engine.schema import Node, Vm

MAX_NUMA_NODES = 8  # maximum of NUMA nodes of a server with two or four processors
DYNAMIC_MACS = 256  # LIM-25
DEFAULT_MAXIMUM_GIB = 1024  # the Dynamic Memory maximum that Hyper-V gives a new VM


@rule(
    Level.ADVICE,
    title="VM larger than a NUMA node",
    why=(
        "A VM that spans NUMA nodes can run more slowly because processors take longer to access "
        "memory in another NUMA node."
    ),
    remedy=(
        "Reduce the VM to fit in one NUMA node, or configure fewer NUMA nodes in the firmware. You "
        "can also accept the size if the guest OS and its applications are NUMA-aware."
    ),
    source=source("C-NUMA"),
    facts=("MEM-09", "CPU-21", "CPU-23"),
    applies=has_nodes_and_vms,
)
def vm_spans_numa_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that fits on a possible owner only by spanning several NUMA nodes.

    Both memory and vCPUs are checked. A missing NUMA node count is an open question only if it
    could change the result for memory. VMs that cannot see the NUMA topology because of Dynamic
    Memory have their own rule. The source counts logical processors in one place and cores in
    another, so this rule uses cores, which is the stricter reading (CPU-21).
    """
    skipped = _vms_without_virtual_numa(plan)
    yield from _more_memory_than_numa_node(plan, skipped)
    yield from _more_vcpus_than_numa_node(plan, "core", lambda node: node.processor.cores, skipped)


def _more_memory_than_numa_node(
    plan: Plan, skipped: Collection[str]
) -> Iterator[Problem | Unknown]:
    """Report each VM that is larger than a NUMA node, but not larger than a whole host.

    ``owners_by_size`` groups the VMs by their possible owners, always in the same order. For each
    group, ``largest`` is the largest size among the owners, or 0 if none is known.
    """
    unknown: dict[str, None] = {}
    by_numa_memory = owners_by_size(plan, _numa_node_gib)
    by_host_memory = owners_by_size(plan, lambda node: node.memory_gib)
    for (numa, vms), (hosts, _) in zip(by_numa_memory, by_host_memory, strict=True):
        spanning = [vm for vm in vms if numa.largest < (vm.memory_gib or 0) <= hosts.largest]
        spanning = [vm for vm in spanning if vm.name not in skipped]
        largest_vm_gib = max((vm.memory_gib or 0 for vm in spanning), default=0)
        min_gib_by_unknown_host = _possibly_smaller_numa_nodes(numa.undecided, largest_vm_gib)
        unknown |= dict.fromkeys(min_gib_by_unknown_host)
        if not numa.largest:
            continue
        # Larger VMs are not reported until the open questions are answered.
        max_reported_gib = min(min_gib_by_unknown_host.values(), default=largest_vm_gib)
        for vm in spanning:
            memory = vm.memory_gib or 0
            if memory <= max_reported_gib:
                message = (
                    f"{vm.name} has {format_rounded(memory)} GiB of memory, but the largest NUMA "
                    f"node on its possible owners has only {format_rounded(numa.largest)} GiB."
                )
                yield Problem(vm_subject(vm), message)
    for name in unknown:
        yield Unknown(path("nodes", name), "numa_nodes")


def _possibly_smaller_numa_nodes(hosts: Collection[Node], vm_gib: float) -> dict[str, float]:
    """Find the hosts, all without a NUMA node count, whose NUMA nodes may be too small for a VM.

    Return the GiB of the smallest possible NUMA node by host name.
    """
    smallest = {host.name: host.memory_gib / MAX_NUMA_NODES for host in hosts if host.memory_gib}
    return {name: gib for name, gib in smallest.items() if gib < vm_gib}


def _numa_node_gib(node: Node) -> float | None:
    return _per_numa_node(node, node.memory_gib)


def _per_numa_node(node: Node, total: float | None) -> float | None:
    """Return one NUMA node's share of a host's cores or memory, or None if it is not known.

    The share is infinite if the host has a single NUMA node, because no VM can span it.
    """
    if node.numa_nodes == 1:
        return math.inf
    return total / node.numa_nodes if total and node.numa_nodes else None


@once_per_plan
def _vms_without_virtual_numa(plan: Plan) -> frozenset[str]:
    """Return the names of the VMs that would see the NUMA topology if they had static memory."""
    vms = vms_with_dynamic_memory(plan) if at_least(plan.oldest_version, "2012") else ()
    return frozenset(vm.name for vm in vms)


def _more_vcpus_than_numa_node(
    plan: Plan, unit: str, total_of: Callable[[Node], int | None], skipped: Collection[str] = ()
) -> Iterator[Problem]:
    """Report each VM whose vCPUs do not fit in one NUMA node on any of its possible owners.

    ``total_of`` is a function that returns a host's total number of cores or logical processors.
    ``unit`` is the name of that unit in the message. ``skipped`` names VMs to leave out.
    """
    for owners, vms in owners_by_size(plan, lambda node: _per_numa_node(node, total_of(node))):
        if not owners.largest or owners.undecided:
            continue
        for vm in vms:
            if (vm.vcpus or 0) > owners.largest and vm.name not in skipped:
                limit_text = pluralize(int(owners.largest), unit)
                message = (
                    f"{vm.name} has {vm.vcpus} vCPUs, but the largest NUMA node on its possible "
                    "owners has"
                )
                yield Problem(vm_subject(vm), f"{message} only {limit_text}.")


@rule(
    since("2012", Level.ADVICE),
    title="Dynamic Memory hides the NUMA topology",
    why=(
        "A VM with Dynamic Memory sees only one NUMA node, so its guest OS and applications such "
        "as SQL Server cannot avoid slower access to another processor's memory."
    ),
    remedy=(
        "Disable “Dynamic Memory” for the VM, and set “Memory” to the full amount that the VM "
        "needs. Alternatively, reduce the VM so that it fits in one NUMA node."
    ),
    source=source("C-NUMA"),
    facts=("HVS-39",),
    applies=lambda plan: bool(plan.nodes and _vms_without_virtual_numa(plan)),
)
def dynamic_memory_hides_numa(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with Dynamic Memory that can outgrow a NUMA node on all its possible owners.

    A missing NUMA node count is an open question only if it could change the result for memory.
    """
    unknown: dict[str, None] = {}
    by_cores = owners_by_size(plan, lambda node: _per_numa_node(node, node.processor.cores))
    by_memory = owners_by_size(plan, _numa_node_gib)
    for (memory, vms), (cores, _) in zip(by_memory, by_cores, strict=True):
        sizes = [(vm, _peak_memory_gib(vm)) for vm in vms if vm.dynamic_memory is not None]
        largest = max((gib for _, gib in sizes), default=0)
        unknown |= dict.fromkeys(_possibly_smaller_numa_nodes(memory.undecided, largest))
        for vm, gib in sizes:
            if not cores.undecided and (vm.vcpus or 0) > cores.largest:
                size = f"{vm.vcpus} vCPUs"
                limit = pluralize(int(cores.largest), "core")
            elif not memory.undecided and gib > memory.largest:
                size = f"up to {format_rounded(gib)} GiB of memory"
                limit = f"{format_rounded(memory.largest)} GiB"
            else:
                continue
            message = (
                f"{vm.name} uses Dynamic Memory and has {size}, but the largest NUMA node on its "
                f"possible owners has only {limit}."
            )
            yield Problem(vm_subject(vm), message)
    for name in unknown:
        yield Unknown(path("nodes", name), "numa_nodes")


def _peak_memory_gib(vm: Vm) -> float:
    """Return the memory that a VM is expected to grow to.

    Hyper-V's default maximum says nothing about the workload, so the startup memory counts instead.
    """
    startup = vm.memory_gib or 0
    maximum = vm.dynamic_memory.maximum_gib if vm.dynamic_memory else None
    if maximum is None or maximum == DEFAULT_MAXIMUM_GIB:
        return startup
    return max(startup, maximum)


@rule(
    since("2025", Level.BLOCKER),
    title="VM requires NUMA spanning",
    why=(
        "In Windows Server 2025 and later, if a VM's vCPUs do not fit in a single NUMA node, you "
        "must enable NUMA spanning to start or live migrate the VM."
    ),
    remedy="Set “NUMA spanning allowed” to Yes on all hosts, or reduce the VM's vCPUs.",
    source=source("C-NUMA"),
    facts=("CPU-21", "CPU-22"),
    applies=lambda plan: plan.host.numa_spanning is False and has_nodes_and_vms(plan),
)
def vm_needs_numa_spanning(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with more vCPUs than a NUMA node has logical processors.

    Sources disagree on whether cores or logical processors count. A VM is only certain to fail to
    start if it exceeds both.
    """
    yield from _more_vcpus_than_numa_node(
        plan, "logical processor", lambda node: node.processor.logical_processors
    )


@rule(
    Level.RISK,
    title="Not enough dynamic MAC addresses per host",
    why=(
        "Each host has 256 dynamic MAC addresses by default, and a VM cannot start if no address "
        "is available."
    ),
    remedy=(
        "Extend the dynamic MAC address range on every node, or assign static MAC addresses to "
        "the VMs."
    ),
    source=source("S-MAC"),
    facts=("LIM-25", "LIM-40", "NET-48"),
    applies=lambda plan: has_nodes_and_vms(plan) and nodes_left(plan) > 0,
)
def too_few_mac_addresses(plan: Plan) -> Iterator[Problem | Unknown]:
    macs_per_host = math.ceil(clustered_load(plan).nics / nodes_left(plan))
    if macs_per_host > DYNAMIC_MACS:
        down = pluralize(plan.capacity.node_failures_to_tolerate, "node")
        message = f"With {down} down, each host needs {macs_per_host} MAC addresses for VMs"
        yield Problem("capacity", f"{message}, but only {DYNAMIC_MACS} are available by default.")


@rule(
    until("2008r2", Level.ADVICE),
    title="Minimum memory ignored in Windows Server 2008 R2",
    why=(
        "Before Windows Server 2012, Dynamic Memory offers only startup and maximum settings, so "
        "Hyper-V cannot reclaim any of the startup memory."
    ),
    remedy="Base the capacity plan on startup memory, or use Windows Server 2012 or later.",
    source=source("B-MINMEM"),
    more_sources=(source("W-DYNMEM"),),
    facts=("MEM-06",),
    applies=lambda plan: not at_least(plan.oldest_version, "2012"),
)
def minimum_memory_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in vms_with_dynamic_memory(plan):
        minimum_gib = vm.dynamic_memory.minimum_gib if vm.dynamic_memory else None
        if minimum_gib is not None and vm.memory_gib is not None and minimum_gib < vm.memory_gib:
            minimum_label = f"The minimum memory for {vm.name} ({format_rounded(minimum_gib)} GiB)"
            message = (
                f"{minimum_label} is lower than its startup memory "
                f"({format_rounded(vm.memory_gib)} GiB)."
            )
            yield Problem(vm_subject(vm), message, plan.oldest_version)

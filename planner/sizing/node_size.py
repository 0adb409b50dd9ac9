"""Chooses the usual number of nodes for a workload, and their smallest standard size."""

from dataclasses import replace
from itertools import pairwise
from math import ceil

from planner.analysis.new_cluster import replaces_all_servers
from planner.core.assumptions import is_assumed
from planner.core.known_hardware.nodes import max_offered_memory_gib, offered_cores
from planner.core.plan import Plan
from planner.core.rooms import rooms_of
from planner.schema import Node, Processor
from planner.sizing.node_count import (
    THREADS_PER_CORE,
    Workload,
    every_vm_restarts,
    max_cluster_nodes,
    nodes_by_limit,
    nodes_needed,
    nodes_up,
)
from planner.sizing.vms import is_sized

FIRST_NODE = "HV01"
SOCKETS = 2
CORES_PER_SOCKET = (8, 12, 16, 24, 32, 48, 64)
MEMORY_GIB = (64, 128, 192, 256, 384, 512, 768, 1024, 1536, 2048, 3072, 4096)
VCPUS_PER_CORE = 4
USUAL_NODES = 3
# Beyond these loads per node, adding a node is preferred to a larger server.
LARGE_NODE_GIB = 900
LARGE_NODE_CORES = 64
# Below this load after growth and failures, more headroom is not worth its hardware and licenses.
COMFORTABLE_LOAD = 0.7
SIZE_FIELDS = {"vcpus": ("processor", "cores_per_socket"), "memory": ("memory_gib",)}


def usual_node_count(plan: Plan) -> int:
    policy = plan.capacity
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in plan.vms)
    vcpus = sum(vm.count * (vm.vcpus or 0) for vm in plan.vms)
    cores = vcpus / (policy.vcpus_per_core_limit or VCPUS_PER_CORE)
    large_nodes = max(memory_gib / LARGE_NODE_GIB, cores / LARGE_NODE_CORES)
    surviving_nodes = max(2, ceil((1 + policy.growth_percent / 100) * large_nodes))
    count = max(USUAL_NODES, surviving_nodes + policy.node_failures_to_tolerate)
    hosts = plan.migration.hosts if plan.migration and plan.moves_from_hosts else ()
    kept_count = sum(1 for host in hosts if host.becomes_node)
    if rooms_of(plan):
        count = nodes_needed(plan, [max(surviving_nodes, ceil(kept_count / 2))])
    elif kept_count and kept_count == len(hosts):  # These hosts already carry the workload.
        count = max(2, 1 + policy.node_failures_to_tolerate)
    return min(max(count, kept_count), max_cluster_nodes(plan))


def sized_node(plan: Plan, node: Node, count: int) -> Node:
    """Fill in a node's empty cores and memory, so that ``count`` of them survive a failure.

    As many nodes fail as the plan tolerates, or else a whole site. If even the largest size is too
    small, the rules report it. VMs without vCPUs or memory, which an export may have, are ignored.
    """
    work = Workload.of_vms(filter(is_sized, plan.vms))
    if node.processor.cores_per_socket is None:
        node = _with_fewest_cores(plan, node, work, count)
    if node.memory_gib is None:
        node = _with_least_memory(plan, node, work, count)
    return node


def available_cores(node: Node, cores: float) -> float:
    """Return the fewest cores per socket from ``cores`` up that the node can have, or its most."""
    offered = offered_cores(node)
    return next((size for size in offered if size >= cores), max(offered, default=cores))


def available_gib(node: Node, memory_gib: float) -> float:
    return min(memory_gib, max_offered_memory_gib(node) or memory_gib)


def _with_fewest_cores(plan: Plan, node: Node, work: Workload, count: int) -> Node:
    largest_vcpus = max((vcpus for _, vcpus in work.sizes), default=0)
    for cores in CORES_PER_SOCKET:
        node = replace(node, processor=replace(node.processor, cores_per_socket=cores))
        fits_largest_vm = largest_vcpus <= _threads(node.processor)
        fits_all_vms = fits_largest_vm and "vcpus" not in _shortages(plan, node, work, count)
        if fits_all_vms and _keeps_headroom(plan, node, work, count, "vcpus"):
            break
    return node


def _with_least_memory(plan: Plan, node: Node, work: Workload, count: int) -> Node:
    largest_gib = max((memory_gib for memory_gib, _ in work.sizes), default=0)
    numa_gib = largest_gib * (node.numa_nodes or 1)
    for memory_gib, next_gib in pairwise(MEMORY_GIB):
        node = replace(node, memory_gib=memory_gib)
        if _has_enough_memory(plan, node, work, count):
            # Use the next size if it lets the largest VM fit into one NUMA node.
            return replace(node, memory_gib=next_gib) if memory_gib < numa_gib <= next_gib else node
    return replace(node, memory_gib=MEMORY_GIB[-1])


def _has_enough_memory(plan: Plan, node: Node, work: Workload, count: int) -> bool:
    shortages = _shortages(plan, node, work, count)
    if "memory" in shortages or not _keeps_headroom(plan, node, work, count, "memory"):
        return False
    if "vcpus" in shortages or nodes_up(plan, count) <= 0:
        return True  # Not every VM can restart, but more memory would not help.
    return every_vm_restarts(plan, node, work, count)


def _shortages(plan: Plan, node: Node, work: Workload, count: int) -> set[str]:
    """Return the resources whose total is too small once the tolerated nodes have failed."""
    surviving_nodes = max(1, nodes_up(plan, count))
    return {
        resource
        for resource, needed_nodes in nodes_by_limit(plan, node, work).items()
        if round(needed_nodes, 9) > surviving_nodes  # ignore floating-point error
    }


def _keeps_headroom(plan: Plan, node: Node, work: Workload, count: int, resource: str) -> bool:
    """Return whether the load is comfortable, or no higher than on the servers being replaced.

    A guess about those servers is no reason to buy more.
    """
    today = plan.baseline
    if today is None or not replaces_all_servers(plan):
        return True
    load = nodes_by_limit(plan, node, work)[resource] / max(1, nodes_up(plan, count))
    if load <= COMFORTABLE_LOAD:
        return True
    shares = []  # of the workload that each of today's nodes can carry
    for old_node in today.nodes:
        if is_assumed(today, "nodes", old_node.name, *SIZE_FIELDS[resource]):
            return True
        shares.append(1 / nodes_by_limit(plan, old_node, work)[resource])
    surviving_shares = sorted(shares)[: max(1, nodes_up(plan, len(shares)))]
    return round(load * sum(surviving_shares), 9) <= 1  # ignore floating-point error


def _threads(processor: Processor) -> int:
    return (processor.cores or 0) * (processor.threads_per_core or THREADS_PER_CORE)

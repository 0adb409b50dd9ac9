"""Chooses the usual number of nodes for a workload, and their smallest standard size."""

from dataclasses import replace
from itertools import pairwise
from math import ceil

from planner.core.plan import Plan
from planner.schema import Node, Processor
from planner.sizing.node_count import (
    THREADS_PER_CORE,
    Workload,
    every_vm_restarts,
    max_cluster_nodes,
    nodes_by_limit,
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
LARGE_NODE_GIB, LARGE_NODE_CORES = 900, 64


def usual_node_count(plan: Plan) -> int:
    policy = plan.capacity
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in plan.vms)
    vcpus = sum(vm.count * (vm.vcpus or 0) for vm in plan.vms)
    cores = vcpus / (policy.vcpus_per_core_limit or VCPUS_PER_CORE)
    load = max(memory_gib / LARGE_NODE_GIB, cores / LARGE_NODE_CORES)
    running = max(2, ceil((1 + policy.growth_percent / 100) * load))
    count = max(USUAL_NODES, running + policy.node_failures_to_tolerate)
    return min(count, max_cluster_nodes(plan))


def sized_node(plan: Plan, node: Node, count: int) -> Node:
    """Fill in a node's unset cores and memory, so that ``count`` of them survive a failure.

    As many nodes fail as the plan tolerates, or else a whole site. If even the largest size is too
    small, the rules report it. VMs without vCPUs or memory, which an export may have, are ignored.
    """
    work, up = Workload.of_vms(filter(is_sized, plan.vms)), max(1, nodes_up(plan, count))
    largest_gib, largest_vcpus = work.largest if work.sizes else (0, 0)

    def has_enough(candidate: Node, resource: str) -> bool:
        return (
            round(nodes_by_limit(plan, candidate, work)[resource], 9) <= up
        )  # ignore rounding errors

    for cores in CORES_PER_SOCKET if node.processor.cores_per_socket is None else ():
        node = replace(node, processor=replace(node.processor, cores_per_socket=cores))
        if has_enough(node, "vcpus") and largest_vcpus <= _threads(node.processor):
            break
    if node.memory_gib is not None:
        return node
    numa_gib = largest_gib * (node.numa_nodes or 1)
    can_restart = nodes_up(plan, count) > 0
    for memory_gib, next_gib in pairwise((*MEMORY_GIB, MEMORY_GIB[-1])):
        node = replace(node, memory_gib=memory_gib)
        if has_enough(node, "memory") and (
            not (can_restart and has_enough(node, "vcpus"))  # more memory would not help
            or every_vm_restarts(plan, node, work, count)
        ):
            # Use the next size if it lets the largest VM fit into one NUMA node.
            return replace(node, memory_gib=next_gib) if memory_gib < numa_gib <= next_gib else node
    return node


def _threads(processor: Processor) -> int:
    return (processor.cores or 0) * (processor.threads_per_core or THREADS_PER_CORE)

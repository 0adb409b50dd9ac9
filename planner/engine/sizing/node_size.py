"""Chooses the usual number of nodes for a workload, and their smallest standard size."""

from collections import Counter
from dataclasses import replace
from itertools import pairwise
from math import ceil

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.nodes import (
    max_offered_memory_gib,
    offered_cores,
    usable_memory_slots,
)
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Processor
from planner.engine.sizing.node_count import (
    THREADS_PER_CORE,
    Size,
    Workload,
    every_vm_restarts,
    max_cluster_nodes,
    nodes_by_limit,
    nodes_needed,
    nodes_up,
    site_count,
)
from planner.engine.sizing.pairs import MODEST_SERVER, pair_obstacle, runs_alone
from planner.engine.sizing.vms import is_sized

FIRST_NODE = "HV01"
SOCKETS = 2
CORES_PER_SOCKET = (8, 12, 16, 24, 32, 48, 64)
MEMORY_GIB = (64, 128, 192, 256, 384, 512, 768, 1024, 1536, 2048, 3072, 4096)
USUAL_MODULE_GIB = 64  # Larger memory modules cost much more per GiB.
VCPUS_PER_CORE = 4
USUAL_NODES = 3
# Beyond these loads per node, adding a node is preferred to a larger server.
LARGE_NODE_GIB = 900
LARGE_NODE_CORES = 64
# Below this load after growth and failures, more headroom is not worth its hardware and licenses.
COMFORTABLE_LOAD = 0.7
SIZE_FIELDS = {"vcpus": ("processor", "cores_per_socket"), "memory": ("memory_gib",)}


@once_per_plan
def workload_to_size(plan: Plan) -> Workload:
    """Return the VMs that have a size and fit on some server. The rules report the others."""
    work = Workload.of_vms(filter(is_sized, plan.vms))
    memory_gib = max([MEMORY_GIB[-1], *(node.memory_gib or 0 for node in plan.nodes)])
    max_gib = node_memory(plan, Node(name="", memory_gib=memory_gib)).usable_gib or 0
    usual_threads = SOCKETS * CORES_PER_SOCKET[-1] * THREADS_PER_CORE
    max_vcpus = max([usual_threads, *(_threads(node.processor) for node in plan.nodes)])
    sizes = {
        (vm_gib, vcpus): count
        for (vm_gib, vcpus), count in work.sizes.items()
        if vm_gib <= max_gib and vcpus <= max_vcpus
    }
    return Workload(sizes, {size: work.windows.get(size, 0) for size in sizes})


def is_small_workload(plan: Plan) -> bool:
    """Return whether the VMs of a new cluster in one room would be safe on two modest servers."""
    if plan.is_existing or plan.capacity.node_failures_to_tolerate > 1 or site_count(plan) > 1:
        return False
    work = workload_to_size(plan)
    if plan.capacity.vcpus_per_core_limit is None:
        plan = with_value(plan, "capacity/vcpus_per_core_limit", VCPUS_PER_CORE)
    return runs_alone(plan, MODEST_SERVER, work)


@once_per_plan
def usual_node_count(plan: Plan) -> int:
    policy = plan.capacity
    work = workload_to_size(plan)
    cores = work.vcpus / (policy.vcpus_per_core_limit or VCPUS_PER_CORE)
    growth = 1 + policy.growth_percent / 100
    # A VM cannot be split, so even the largest one calls for only one node.
    memory_gib = sum(
        vms * min(vm_gib * growth, LARGE_NODE_GIB) for (vm_gib, _), vms in work.sizes.items()
    )
    large_nodes = max(memory_gib / LARGE_NODE_GIB, cores * growth / LARGE_NODE_CORES)
    surviving_nodes = max(2, ceil(large_nodes))
    count = max(USUAL_NODES, surviving_nodes + policy.node_failures_to_tolerate)
    hosts = plan.migration.hosts if plan.migration and plan.moves_from_hosts else ()
    kept_count = sum(1 for host in hosts if host.becomes_node)
    if rooms_of(plan):
        count = nodes_needed(plan, [max(surviving_nodes, ceil(kept_count / 2))])
    elif kept_count and kept_count == len(hosts):  # These hosts already carry the workload.
        count = max(2, 1 + policy.node_failures_to_tolerate)
    elif not kept_count and is_small_workload(plan) and not pair_obstacle(plan, work):
        count = 2
    return min(max(count, kept_count), max_cluster_nodes(plan))


def sized_node(plan: Plan, node: Node, count: int) -> Node:
    """Fill in a node's empty cores and memory, so that ``count`` of them survive a failure.

    As many nodes fail as the plan tolerates, or else a whole site. If even the largest size is too
    small, the rules report it.
    """
    work = workload_to_size(plan)
    if node.processor.cores_per_socket is None:
        node = _with_fewest_cores(plan, node, work, count)
    if node.memory_gib is None:
        node = _with_least_memory(plan, node, work, count)
    return node


def is_one_processor_enough(plan: Plan, node: Node, count: int) -> bool:
    """Return whether one processor in each of ``count`` nodes serves its VMs and its memory."""
    node = replace(node, processor=replace(node.processor, sockets=1), numa_nodes=1)
    if not _has_enough_cores(plan, node, workload_to_size(plan), count):
        return False
    memory_gib = sized_node(plan, node, count).memory_gib or 0
    slots = usable_memory_slots(node)
    if slots and memory_gib > slots * USUAL_MODULE_GIB:
        return False
    return available_gib(node, memory_gib) == memory_gib


def available_cores(node: Node, cores: float) -> float:
    """Return the fewest cores per socket from ``cores`` up that the node can have, or its most."""
    offered = offered_cores(node)
    return next((size for size in offered if size >= cores), max(offered, default=cores))


def available_gib(node: Node, memory_gib: float) -> float:
    return min(memory_gib, max_offered_memory_gib(node) or memory_gib)


def _with_fewest_cores(plan: Plan, node: Node, work: Workload, count: int) -> Node:
    for cores in CORES_PER_SOCKET:
        node = replace(node, processor=replace(node.processor, cores_per_socket=cores))
        if _has_enough_cores(plan, node, work, count):
            break
    return node


def _has_enough_cores(plan: Plan, node: Node, work: Workload, count: int) -> bool:
    return _vcpus_fit(plan, node, work, count) and _keeps_headroom(plan, node, work, count, "vcpus")


def _vcpus_fit(plan: Plan, node: Node, work: Workload, count: int) -> bool:
    """Return whether whole VMs fit the cores, which their total alone does not prove."""
    if not work.vms:
        return True
    _, largest_vcpus = work.largest
    shortages = _shortages(plan, node, work, count) - {"memory"}
    if largest_vcpus > _threads(node.processor) or "vcpus" in shortages:
        return False
    if shortages or nodes_up(plan, count) <= 0:
        return True  # Not every VM can restart, but more cores would not help.
    sizes = Counter[Size]()
    for (_, vcpus), vms in work.sizes.items():
        sizes[1, vcpus] += vms
    return every_vm_restarts(plan, replace(node, memory_gib=MEMORY_GIB[-1]), Workload(sizes), count)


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
    if shortages or nodes_up(plan, count) <= 0:
        return True  # Not every VM can restart, but more memory would not help.
    return every_vm_restarts(plan, node, work, count) or not _vcpus_fit(plan, node, work, count)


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

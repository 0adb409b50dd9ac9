"""Calculate how many identical nodes a set of VMs needs: from totals, then by placing each VM.

Microsoft publishes no formula. The host memory reserve and the vCPU ratio come from
``analysis.capacity``, so that the resulting plan is checked against the same figures.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cache, cached_property
from itertools import cycle

from planner.engine.analysis.capacity.licenses import needs_rights
from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.placement.cluster_limits import (
    VCPUS_PER_HOST,
    VCPUS_PER_HOST_LATER,
    VMS_PER_CLUSTER,
    VMS_PER_CLUSTER_LATER,
)
from planner.engine.analysis.placement.feasibility import reason_against
from planner.engine.analysis.placement.model import (
    PARTS_OF_A_GIB,
    VMS_PER_HOST,
    VMS_PER_HOST_LATER,
    VmKind,
    node_room,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.packing import pack_vms
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.rules.checks.nodes.nodes import (
    MAX_NODES,
    MAX_NODES_IN_2008_R2,
    MAX_NODES_OF_A_POOL,
)
from planner.engine.rules.checks.quorum.voters import possible_sites
from planner.engine.schema import Growth, Node, Vm

MIN_NODES = 2
MIN_CAPACITY = 1e-6  # lower bound for a node's capacity, to avoid dividing by zero
THREADS_PER_CORE = 2  # default for servers that do not specify it
STEPS = 5000  # limit of the placement search, after which one more node is used

# Typical vCPUs per core for each VM pool. These are rules of thumb; Microsoft publishes none.
USUAL_RATIOS = {"database": 2, "general": 4, "test": 6}

Size = tuple[float, int]  # memory in GiB, vCPUs


@dataclass(frozen=True)
class Workload:
    """The VMs that must keep running after a failure, counted by size (memory and vCPUs).

    ``windows`` counts the VMs of each size that need a Windows Server license.
    """

    sizes: Mapping[Size, int]
    windows: Mapping[Size, int] = field(default_factory=dict)

    @classmethod
    def of_totals(cls, vms: int, vcpus: int, memory_gib: float) -> Workload:
        """Build a workload of ``vms`` equally sized VMs from their total vCPUs and memory.

        A real VM that is larger than the average may then not fit on a node.
        """
        vcpus_per_vm, larger_vms = divmod(vcpus, vms)
        sizes = {
            (memory_gib / vms, vcpus_per_vm + 1): larger_vms,
            (memory_gib / vms, vcpus_per_vm): vms - larger_vms,
        }
        return cls({size: count for size, count in sizes.items() if count})

    @classmethod
    def of_vms(cls, vms: Iterable[Vm | SourceVm]) -> Workload:
        """Build a workload from the VMs of a plan or an export.

        To be safe, VMs with an unknown guest OS are licensed like Windows Server.
        """
        sizes, windows = Counter[Size](), Counter[Size]()
        is_windows = cache(needs_rights)  # thousands of VMs share a few guest OS names
        for vm in vms:
            size = vm.memory_gib or 0, vm.vcpus or 0
            sizes[size] += vm.count
            if not vm.guest_os or is_windows(vm.guest_os):
                windows[size] += vm.count
        return cls(sizes, windows)

    def __add__(self, other: Workload) -> Workload:
        sizes = Counter(self.sizes) + Counter(other.sizes)
        return Workload(sizes, Counter(self.windows) + Counter(other.windows))

    @cached_property
    def windows_guests(self) -> int:
        """Return the number of VMs that need a Windows Server license."""
        return sum(self.windows.values())

    @cached_property
    def vms(self) -> int:
        return sum(self.sizes.values())

    @cached_property
    def memory_gib(self) -> float:
        return math.fsum(memory * count for (memory, _), count in self.sizes.items())

    @cached_property
    def vcpus(self) -> int:
        return sum(vcpus * count for (_, vcpus), count in self.sizes.items())

    @cached_property
    def largest(self) -> Size:
        """Return the largest memory size and vCPU count, which may belong to different VMs."""
        memory, vcpus = zip(*self.sizes, strict=True)
        return max(memory), max(vcpus)


def combined_ratio(vcpus_by_ratio: Mapping[float, int]) -> float:
    """Return the overall vCPUs per core of several VM pools with different ratios.

    The combined ratio needs as many cores as the separate pools do.
    """
    cores = sum(vcpus / ratio for ratio, vcpus in vcpus_by_ratio.items())
    return sum(vcpus_by_ratio.values()) / cores


def nodes_by_limit(plan: Plan, node: Node, work: Workload) -> dict[str, float]:
    """Map each resource, such as memory, to the number of nodes like ``node`` that it requires.

    The numbers are unrounded, and cover the VMs in ``work`` plus planned growth. The keys match
    ``Placement.limiting``. If numbers are equal, the first key counts as the limiting resource.
    """
    policy = plan.capacity
    vms = work.vms * (1 + policy.growth_percent / 100)
    vcpus = work.vcpus * (1 + policy.growth.vcpus / 100)
    memory_gib = work.memory_gib * (1 + policy.growth.memory / 100)

    node_gib = node_memory(plan, node).usable_gib or 0
    node_vcpus = math.inf
    if policy.vcpus_per_core_limit is not None:
        node_vcpus = (node.processor.cores or 0) * policy.vcpus_per_core_limit
    version = plan.version_of(node)
    return {
        "memory": memory_gib / max(node_gib, MIN_CAPACITY),
        "vcpus": vcpus / max(node_vcpus, MIN_CAPACITY),
        "vms_per_host": vms / VMS_PER_HOST.get(version, VMS_PER_HOST_LATER),
        "vcpus_per_host": vcpus / VCPUS_PER_HOST.get(version, VCPUS_PER_HOST_LATER),
    }


def nodes_needed(plan: Plan, by_limit: Iterable[float]) -> int:
    """Return how many nodes the cluster needs, including spares for the tolerated failures.

    ``by_limit`` holds the fractional node count that each resource requires. The largest is rounded
    up, and the result is at least ``MIN_NODES``. A cluster that spans sites gets the same number of
    nodes in each, and enough of them to lose one site.
    """
    surviving_nodes = math.ceil(round(max(by_limit), 9))  # ignore floating-point error
    nodes = max(MIN_NODES, surviving_nodes + plan.capacity.node_failures_to_tolerate)
    sites = site_count(plan)
    if sites == 1:
        return nodes
    nodes_per_site = max(nodes / sites, surviving_nodes / (sites - 1))
    return sites * math.ceil(nodes_per_site)


def site_count(plan: Plan) -> int:
    """Return the number of sites that the nodes are in or, without nodes, that could hold some."""
    if plan.nodes:
        return max(1, len({node.site.casefold() for node in plan.nodes if node.site}))
    return max(1, len(possible_sites(plan)))


def nodes_up(plan: Plan, nodes: int) -> int:
    """Return how many of ``nodes`` nodes remain after the tolerated failures or the loss of a site.

    A number of nodes that the plan does not have yet is spread evenly over the sites.
    """
    failures = plan.capacity.node_failures_to_tolerate
    sites = site_count(plan)
    if sites == 1:
        return nodes - failures
    site_sizes = Counter(node.site.casefold() for node in plan.nodes if node.site)
    has_these_nodes = site_sizes.total() == nodes
    largest_site = max(site_sizes.values()) if has_these_nodes else math.ceil(nodes / sites)
    return nodes - max(failures, largest_site)


def in_sites(plan: Plan, nodes: Iterable[Node]) -> tuple[Node, ...]:
    """Return the nodes spread evenly over the plan's sites, if the plan spans several."""
    if site_count(plan) == 1:
        return tuple(nodes)
    pairs = zip(nodes, cycle(possible_sites(plan)), strict=False)
    return tuple(replace(node, site=site) for node, site in pairs)


def max_cluster_nodes(plan: Plan) -> int:
    if plan.storage.type == "storage_spaces_direct":
        return MAX_NODES_OF_A_POOL
    return MAX_NODES if at_least(plan.oldest_version, "2012") else MAX_NODES_IN_2008_R2


def too_many_vms(plan: Plan, work: Workload) -> str:
    """Return a message if there are too many VMs for a single cluster, or "" otherwise."""
    max_vms = VMS_PER_CLUSTER.get(plan.oldest_version, VMS_PER_CLUSTER_LATER)
    if work.vms <= max_vms:
        return ""
    clusters = math.ceil(work.vms / max_vms)
    return (
        f"{work.vms:,} VMs require {clusters} clusters because a cluster supports up to "
        f"{max_vms:,} VMs. Compare cluster layouts to split the VMs"
    )


def too_large_for(plan: Plan, node: Node, work: Workload) -> str:
    """Return the reason why the largest VM does not fit on the node, or "" if it fits."""
    memory_gib, vcpus = work.largest
    usable = format_rounded(node_memory(plan, node).usable_gib or 0)
    cores = node.processor.cores or 0
    threads = cores * (node.processor.threads_per_core or THREADS_PER_CORE)
    if vcpus > threads:
        return (
            f"the largest VM has {vcpus} vCPUs, but each node has only {threads} logical processors"
        )
    for growth in (Growth(), plan.capacity.growth):  # Mention growth only if it is the cause.
        room = node_room(plan, node, growth)
        if memory_gib * PARTS_OF_A_GIB > room.memory:
            needed, growth_text = _format_with_growth(memory_gib, growth.memory)
            return (
                f"the largest VM needs {needed} GiB of memory{growth_text}, but each node has only "
                f"{usable} GiB available for VMs"
            )
        if vcpus > room.vcpus:
            needed, growth_text = _format_with_growth(vcpus, growth.vcpus)
            max_vcpus = format_rounded(cores * (plan.capacity.vcpus_per_core_limit or 0))
            return (
                f"the largest VM needs {needed} vCPUs{growth_text}, but each node is limited to "
                f"{max_vcpus} vCPUs"
            )
    return ""


def _format_with_growth(amount: float, growth_percent: float) -> tuple[str, str]:
    """Return two texts for a message: the amount after growth, and the growth rate.

    The second text looks like " after 20% growth", and is "" if there is no growth.
    """
    growth_text = f" after {format_rounded(growth_percent)}% growth" if growth_percent else ""
    return format_rounded(amount * (1 + growth_percent / 100)), growth_text


def every_vm_restarts(plan: Plan, node: Node, work: Workload, nodes: int) -> bool:
    """Return whether the VMs in ``work`` can all run on the nodes that ``nodes_up`` leaves.

    The cluster consists of ``nodes`` copies of ``node``, so it does not matter which ones fail.
    Running VMs may be moved to free up capacity. The result is also False if a placement exists but
    the search does not find it.
    """
    surviving_nodes = nodes_up(plan, nodes)
    all_nodes_mask = (1 << surviving_nodes) - 1
    capacity = NodeCapacity(
        [node_room(plan, node, plan.capacity.growth)] * surviving_nodes, up=all_nodes_mask
    )
    demand: Counter[VmKind] = Counter()
    for (memory_gib, vcpus), count in work.sizes.items():
        demand[VmKind(round(memory_gib * PARTS_OF_A_GIB), vcpus, all_nodes_mask, 0)] += count
    return (
        reason_against(capacity, demand) is None
        and pack_vms(capacity, demand, STEPS).contents is not None
    )

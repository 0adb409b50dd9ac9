"""Rules that check whether the VMs fit, with all nodes up and after the tolerated failures."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.capacity.memory import (
    CSV_CACHE_DEFAULT_MIB,
    csv_cache_gib,
    memory_after_failures,
    node_memory,
)
from planner.engine.analysis.placement.cluster_limits import (
    VCPUS_PER_HOST,
    VCPUS_PER_HOST_LATER,
    VMS_PER_CLUSTER,
    VMS_PER_CLUSTER_LATER,
)
from planner.engine.analysis.placement.model import VMS_PER_HOST, VMS_PER_HOST_LATER
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, pluralize, sum_text
from planner.engine.core.workload.vms import (
    VmLoad,
    clustered_load,
    clustered_vms,
    total_load,
    vms_with_dynamic_memory,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.rules.queries.nodes import (
    OwnerSizes,
    has_nodes_and_vms,
    nodes_left,
    owners_by_size,
)
from planner.engine.schema import Node, Vm
from planner.engine.schema.fields import Version

CSV_CACHE_SHARE: dict[Version, float] = {"2012": 0.2}  # CSV-16: maximum share of memory
CSV_CACHE_SHARE_LATER = 0.8


@once_per_plan
def _owners_by_memory(plan: Plan) -> tuple[tuple[OwnerSizes, list[Vm]], ...]:
    """Group the VMs that have the same possible owners, and return (owners, VMs) pairs.

    The owners are given with the memory that each of those nodes has available for VMs. An
    oversized CSV cache is not subtracted from that memory, because a separate rule reports it.
    """

    return tuple(owners_by_size(plan, lambda node: _memory_for_vms(plan, node)))


def _memory_for_vms(plan: Plan, node: Node) -> float | None:
    memory = node_memory(plan, node)
    if memory.memory_gib is None or memory.reserve_gib is None:
        return None
    is_cache_oversized = memory.csv_cache_gib > _max_cache_share(plan, node) * memory.memory_gib
    if is_cache_oversized:  # The reserve includes the cache, so add the cache back.
        return max(0.0, memory.memory_gib - memory.reserve_gib + memory.csv_cache_gib)
    return memory.usable_gib


def _max_cache_share(plan: Plan, node: Node) -> float:
    return CSV_CACHE_SHARE.get(plan.version_of(node), CSV_CACHE_SHARE_LATER)


@rule(
    Level.BLOCKER,
    title="VM memory exceeds the capacity of every node",
    why="A VM cannot start if it needs more memory than any single node can provide.",
    remedy="Reduce the VM's memory, or add memory to the nodes that are allowed to run the VM.",
    source=source("DERIVED"),
    facts=("MEM-02", "LM-12"),
    applies=has_nodes_and_vms,
)
def vm_larger_than_any_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that needs more memory than any of its possible owners can provide."""
    nodes_without_memory: dict[str, None] = {}
    for owners, vms in _owners_by_memory(plan):
        largest_gib = owners.largest
        too_large = [vm for vm in vms if vm.memory_gib is not None and vm.memory_gib > largest_gib]
        if too_large and owners.undecided:
            missing = (node.name for node in owners.undecided if node.memory_gib is None)
            nodes_without_memory.update(dict.fromkeys(missing))
            continue
        for vm in too_large:
            message = (
                f"{vm.name} needs {format_rounded(vm.memory_gib or 0)} GiB of memory, but no node "
                f"that can host it has more than {format_rounded(largest_gib)} GiB available for "
                "VMs."
            )
            yield Problem(vm_subject(vm), message)
    for name in nodes_without_memory:
        yield Unknown(path("nodes", name), "memory_gib")


@rule(
    Level.RISK,
    title="VM too large for the remaining nodes",
    why="If the larger nodes fail, none of the remaining nodes has enough memory to start the VM.",
    remedy="Add memory to the smaller nodes, or reduce the VM's memory.",
    source=source("DERIVED"),
    facts=("MEM-02",),
    applies=lambda plan: has_nodes_and_vms(plan) and nodes_left(plan) > 0,
)
def vm_fits_lost_nodes_only(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each highly available VM that is too large for all nodes that survive a failure.

    The check assumes that as many nodes fail as the plan is meant to tolerate.
    """
    down = f"{pluralize(plan.capacity.node_failures_to_tolerate, 'node')} down"
    for owners, vms in _owners_by_memory(plan):
        if owners.undecided or owners.largest_remaining is None:
            continue
        if owners.largest_remaining == owners.largest:
            continue
        for vm in vms:
            memory = vm.memory_gib or 0
            fits_only_failed_nodes = owners.largest_remaining < memory <= owners.largest
            if fits_only_failed_nodes and vm.highly_available:
                message = (
                    f"{vm.name} needs {format_rounded(memory)} GiB of memory, but with {down}, "
                    "none of its remaining possible owners has more than "
                    f"{format_rounded(owners.largest_remaining)} GiB available for VMs."
                )
                yield Problem(vm_subject(vm), message)


@rule(
    Level.BLOCKER,
    title="Not enough memory for all VMs",
    why=(
        "If the nodes do not have enough total memory, some VMs cannot start even when all nodes "
        "are running."
    ),
    remedy="Add memory or nodes, or reduce VM memory.",
    source=source("DERIVED"),
    facts=("MEM-01", "MEM-05", "MEM-07"),
    applies=has_nodes_and_vms,
)
def too_little_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if the VMs, without growth, need more memory than all nodes have together.

    Other rules report missing values.
    """
    memory = memory_after_failures(plan)
    if _is_short_of_memory(plan):
        installed = sum_text(node.memory_gib or 0 for node in memory.nodes)
        reserve_gib = sum(node.reserve_gib or 0 for node in memory.nodes)
        cache_gib = sum(node.csv_cache_gib for node in memory.nodes)
        cache_note = ""
        if cache_gib > reserve_gib / 2:
            cache_note = f", including {format_rounded(cache_gib)} GiB for the CSV cache"
        message = (
            f"The VMs need {format_rounded(_min_memory_gib(plan))} GiB of memory, but the nodes "
            f"provide only {format_rounded(memory.supply_all_gib or 0)} GiB in total ({installed} "
            f"GiB installed, minus {format_rounded(reserve_gib)} GiB reserved for the "
            f"hosts{cache_note})."
        )
        yield Problem("capacity", message + _cache_remark(plan))


def cache_causes_shortage(plan: Plan) -> bool:
    """Return whether a large CSV cache takes memory with which the VMs would fit."""
    if (plan.cluster.properties.csv_cache_mib or 0) <= CSV_CACHE_DEFAULT_MIB:
        return False
    properties = replace(plan.cluster.properties, csv_cache_mib=CSV_CACHE_DEFAULT_MIB)
    reduced = replace(plan, cluster=replace(plan.cluster, properties=properties))
    return not _is_short_of_memory(reduced) and not _is_short_after_failures(reduced)


def _cache_remark(plan: Plan) -> str:
    if not cache_causes_shortage(plan):
        return ""
    cache_gib = format_rounded((plan.cluster.properties.csv_cache_mib or 0) / 1024)
    return f" The VMs would fit with a CSV cache of 1 GiB instead of {cache_gib} GiB."


def _is_short_after_failures(plan: Plan) -> bool:
    """Return whether the remaining nodes lack memory. A single node has its own rule."""
    spare_gib = memory_after_failures(plan).spare_gib
    return spare_gib is not None and spare_gib < 0 and several_nodes(plan)


@once_per_plan
def _is_short_of_memory(plan: Plan) -> bool:
    """Return whether all nodes together have too little memory for the VMs."""
    available = memory_after_failures(plan).supply_all_gib
    return available is not None and _min_memory_gib(plan) > available + 1e-6


@once_per_plan
def _min_memory_gib(plan: Plan) -> float:
    """Return the minimum total memory that the VMs need, in GiB.

    A VM with Dynamic Memory counts at its minimum, because it gives back memory after startup.
    """
    if not vms_with_dynamic_memory(plan) or not at_least(plan.oldest_version, "2012"):
        return total_load(plan).memory_gib
    return sum([vm.count * _min_vm_memory_gib(vm) for vm in plan.vms])


def _min_vm_memory_gib(vm: Vm) -> float:
    if vm.dynamic_memory is None:
        return vm.memory_gib or 0
    return min(vm.memory_gib or 0, vm.dynamic_memory.minimum_gib or 0)


@rule(
    Level.RISK,
    title="Not enough memory after a node failure",
    why=(
        "If the remaining nodes do not have enough memory, some VMs stay offline until a failed "
        "node is restored."
    ),
    remedy="Add memory to the nodes, add another node or reduce VM memory.",
    source=source("DERIVED"),
    facts=("MEM-01", "MEM-05", "MEM-07", "LIM-40", "S2D-07"),
    applies=lambda plan: bool(plan.nodes),
)
def too_little_memory_after_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if memory is sufficient with all nodes up, but not after the tolerated failures.

    If a VM's memory is not set, the rule for the VM memory limit reports the open question.
    """
    memory = memory_after_failures(plan)
    for subject, field in memory.undecided:
        asks_for_vm_list = (subject, field) == ("", "vms")
        if asks_for_vm_list or subject.startswith("nodes/"):
            yield Unknown(subject, field)
    if _is_short_after_failures(plan) and not _is_short_of_memory(plan):
        down = pluralize(memory.failures_to_tolerate, "node")
        message = (
            f"With {down} down, only {format_rounded(memory.supply_left_gib or 0)} GiB of memory "
            "is available, but the highly available VMs need "
            f"{format_rounded(memory.demand_gib or 0)} "
            f"GiB{format_growth_suffix(memory.growth_percent)}."
        )
        yield Problem("capacity", message + _cache_remark(plan))


def format_growth_suffix(growth_percent: float) -> str:
    """Return text such as ", including 20% growth" to append to a total, or "" without growth."""
    return f", including {format_rounded(growth_percent)}% growth" if growth_percent else ""


@rule(
    Level.ADVICE,
    title="Dynamic Memory limited after a node failure",
    why=(
        "The VMs can start on the nodes that the plan expects to be available, but they cannot all "
        "expand to their maximum memory."
    ),
    remedy="Reduce the maximum memory of the largest VMs, or add memory to the nodes.",
    source=source("DERIVED"),
    facts=("MEM-07",),
    applies=lambda plan: has_nodes_and_vms(plan) and bool(vms_with_dynamic_memory(plan)),
)
def too_little_memory_at_maximum(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if the remaining nodes can hold the VMs' startup memory, but not their maximum."""
    memory = memory_after_failures(plan)
    if memory.supply_left_gib is None or memory.spare_gib is None or memory.spare_gib < 0:
        return
    total = 0.0
    for vm in clustered_vms(plan):
        peak_gib = vm.memory_gib or 0
        if vm.dynamic_memory is not None:
            if vm.dynamic_memory.maximum_gib is None:
                yield Unknown(vm_subject(vm), "dynamic_memory/maximum_gib")
            peak_gib = max(peak_gib, vm.dynamic_memory.maximum_gib or 0)
        total += vm.count * peak_gib
    if total > memory.supply_left_gib:
        message = (
            f"The VMs need {format_rounded(total)} GiB at their maximum memory settings, but only "
            f"{format_rounded(memory.supply_left_gib)} GiB is available with "
            f"{pluralize(memory.failures_to_tolerate, 'node')} down."
        )
        yield Problem("capacity", message)


@rule(
    Level.BLOCKER,
    title="Too many VMs for one cluster",
    why="A cluster supports up to 8,000 running VMs (1,000 in Windows Server 2008 R2).",
    remedy="Distribute the VMs across multiple clusters.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-02",),
    applies=has_nodes_and_vms,
)
def too_many_vms(plan: Plan) -> Iterator[Problem | Unknown]:
    vm_count = clustered_load(plan).vms
    maximum = VMS_PER_CLUSTER.get(plan.oldest_version, VMS_PER_CLUSTER_LATER)
    if vm_count > maximum:
        yield Problem(
            "vms", f"The plan includes {vm_count:,} VMs, but a cluster can run at most {maximum:,}."
        )


@rule(
    Level.BLOCKER,
    title="Per-host VM limit exceeded",
    why="Hyper-V limits the number of running VMs per host, regardless of the hardware.",
    remedy="Add more nodes to the cluster.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-03",),
    applies=has_nodes_and_vms,
)
def too_many_vms_per_host(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _too_many_vms(plan, len(plan.nodes), total_load(plan))


@rule(
    Level.RISK,
    title="VM or vCPU limit exceeded after node failures",
    why=(
        "The per-host limits for running VMs and vCPUs also apply to the nodes that remain after a "
        "failure, so those nodes cannot run all the VMs."
    ),
    remedy="Add more nodes to the cluster.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limits for Windows Server 2008 R2 come from the third-party table.",
    facts=("LIM-03", "LIM-06", "LIM-40"),
    applies=lambda plan: has_nodes_and_vms(plan) and 0 < nodes_left(plan) < len(plan.nodes),
)
def too_many_vms_per_host_after_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _too_many_vms(plan, nodes_left(plan), clustered_load(plan))
    yield from too_many_vcpus(plan, nodes_left(plan), clustered_load(plan))


def _too_many_vms(plan: Plan, host_count: int, load: VmLoad) -> Iterator[Problem]:
    maximum = host_count * VMS_PER_HOST.get(plan.oldest_version, VMS_PER_HOST_LATER)
    if load.vms > maximum:
        message = (
            f"The plan includes {load.vms:,} VMs, but {_can_run(plan, host_count)} at most "
            f"{maximum:,}."
        )
        yield Problem("capacity", message, plan.oldest_version)


def too_many_vcpus(plan: Plan, host_count: int, load: VmLoad) -> Iterator[Problem]:
    """Report if the VMs have more vCPUs in total than Hyper-V supports on the given hosts.

    ``host_count`` is the number of hosts, and ``load`` holds the VMs' totals.
    """
    maximum = host_count * VCPUS_PER_HOST.get(plan.oldest_version, VCPUS_PER_HOST_LATER)
    if load.vcpus > maximum:
        message = (
            f"The VMs have a total of {load.vcpus:,} vCPUs, but {_can_run(plan, host_count)} at "
            f"most {maximum:,}."
        )
        yield Problem("capacity", message, plan.oldest_version)


def _can_run(plan: Plan, host_count: int) -> str:
    noun = "remaining node" if host_count < len(plan.nodes) else "node"
    return f"{pluralize(host_count, noun)} can run"


@rule(
    Level.ADVICE,
    title="Anti-affinity group has more VMs than available nodes",
    why=(
        "If an anti-affinity group has more VMs than the cluster has nodes, some of the VMs must "
        "share a node, so a single node failure takes them down together."
    ),
    remedy=(
        "Split the VMs into multiple anti-affinity groups, or accept that some of the VMs will "
        "share a node."
    ),
    source=source("DERIVED"),
    facts=("OPS-04",),
    applies=lambda plan: (
        has_nodes_and_vms(plan) and plan.cluster.properties.enforced_anti_affinity is not True
    ),
)
def anti_affinity_beyond_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each anti-affinity group that has more VMs than the cluster has nodes.

    The finding is attached to the group's first VM.
    """
    groups = by_key(
        (vm.anti_affinity.casefold(), vm) for vm in plan.vms if vm.anti_affinity is not None
    )
    for vms in groups.values():
        vm_count = sum(vm.count for vm in vms)
        if vm_count > len(plan.nodes):
            message = (
                f"Anti-affinity group {vms[0].anti_affinity} contains {vm_count} VMs, but the "
                f"cluster has only {pluralize(len(plan.nodes), 'node')}."
            )
            yield Problem(vm_subject(vms[0]), message)


@rule(
    since("2012", Level.RISK),
    title="CSV cache too large",
    why=(
        "The CSV cache reduces the memory available to VMs. The cache can use up to 20% of a "
        "node's memory in Windows Server 2012 and up to 80% in later versions."
    ),
    remedy=(
        "Reduce the CSV read cache to between 512 and 2048 MiB, and measure performance before you "
        "increase it."
    ),
    source=source("W-CSVM"),
    facts=("CSV-16", "CSV-17", "MEM-05"),
    applies=lambda plan: bool(plan.cluster.properties.csv_cache_mib),
)
def csv_cache_too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a CSV cache that is too large for a node's memory, naming only the smallest node."""
    for node in sorted(plan.nodes, key=lambda node: node.memory_gib or 0):
        cache = csv_cache_gib(plan, node)
        share = _max_cache_share(plan, node)
        if node.memory_gib is not None and cache > share * node.memory_gib:
            message = (
                f"The {format_rounded(cache)} GiB CSV cache exceeds {format_rounded(share * 100)}% "
                f"of the memory installed in {node.name} ({format_rounded(node.memory_gib)} GiB)."
            )
            yield Problem("cluster", message)
            return

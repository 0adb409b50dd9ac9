"""Rules that compare the VMs' vCPUs with the nodes' cores and logical processors."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.core.workload.vms import clustered_load, total_load, vms_by_guest
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.checks.capacity.capacity import too_many_vcpus
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.rules.queries.nodes import has_nodes_and_vms, nodes_left, owners_by_size
from planner.engine.schema import Node

VCPUS_PER_LP = 8  # LIM-07
VCPUS_PER_LP_WINDOWS_7 = 12


@rule(
    Level.BLOCKER,
    title="VM has too many vCPUs for any node",
    why="Hyper-V cannot start a VM that has more vCPUs than the host has logical processors.",
    remedy="Reduce the VM's vCPU count, or use processors with more cores.",
    source=source("PRACTICE"),
    applies=lambda plan: has_nodes_and_vms(plan) and any(map(_threads, plan.nodes)),
)
def more_vcpus_than_any_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose vCPUs exceed the logical processors of every possible owner node.

    If no node has processor details, the rule for the per-host limit reports the open question.
    """
    unknown: dict[str, Node] = {}
    for owners, vms in owners_by_size(plan, _threads):
        too_many = [vm for vm in vms if vm.vcpus is not None and vm.vcpus > owners.largest]
        if too_many and owners.undecided:
            unknown.update({node.name: node for node in owners.undecided})
            continue
        largest = pluralize(int(owners.largest), "logical processor")
        for vm in too_many:
            vm_size = f"{vm.name} has {pluralize(vm.vcpus or 0, 'vCPU')}"
            message = f"{vm_size}, but no node that can host it has more than {largest}."
            yield Problem(vm_subject(vm), message)
    for node in unknown.values():
        yield from _missing_processor(node, threads=True)


def _threads(node: Node) -> int | None:
    return node.processor.logical_processors


def _missing_processor(node: Node, *, threads: bool) -> Iterator[Unknown]:
    fields = ["sockets", "cores_per_socket"]
    if threads:
        fields.append("threads_per_core")
    for field in fields:
        if getattr(node.processor, field) is None:
            yield Unknown(path("nodes", node.name), f"processor/{field}")


@rule(
    since("2012", Level.BLOCKER, Level.RISK),
    title="Per-host vCPU limit exceeded",
    why="Hyper-V limits the number of running vCPUs per host, regardless of the hardware.",
    remedy="Add more nodes to the cluster.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-06",),
    applies=has_nodes_and_vms,
)
def too_many_vcpus_per_host(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from too_many_vcpus(plan, len(plan.nodes), total_load(plan))


@rule(
    Level.RISK,
    title="Not enough processor cores after a node failure",
    why="If the ratio of vCPUs to cores exceeds the planned limit, VMs have to wait for CPU time.",
    remedy=(
        "Add cores or another node, reduce the number of vCPUs, or agree on a higher vCPU-to-core "
        "ratio (typically 4:1 to 8:1)."
    ),
    source=source("PRACTICE"),
    source_note=(
        "The limit comes from the plan. Microsoft does not specify a vCPU-to-core ratio for "
        "Windows Server 2012 or later."
    ),
    facts=("LIM-40", "MEM-12"),
    applies=has_nodes_and_vms,
)
def too_many_vcpus_after_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if the vCPUs per core exceed the plan's limit after the tolerated node failures."""
    limit = plan.capacity.vcpus_per_core_limit
    if limit is None:
        yield Unknown("capacity", "vcpus_per_core_limit")
        return
    for node in plan.nodes:
        yield from _missing_processor(node, threads=False)
    cores = processors_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate).cores_left
    if cores is None:
        return
    vcpus = clustered_load(plan).vcpus
    growth = plan.capacity.growth.vcpus
    needed = vcpus * (1 + growth / 100)
    if needed > cores * limit + 1e-6 and several_nodes(plan):
        with_growth = f" (including {format_rounded(growth)}% growth)" if growth else ""
        down = pluralize(plan.capacity.node_failures_to_tolerate, "node")
        message = (
            f"With {down} down, {format_rounded(needed)} vCPUs{with_growth} must share "
            f"{pluralize(cores, 'core')}, which exceeds the plan's vCPU-to-core limit of "
            f"{format_rounded(limit)}:1."
        )
        yield Problem("capacity", message)


@rule(
    until("2008r2", Level.UNSUPPORTED),
    title="Too many vCPUs per logical processor",
    why=(
        "Windows Server 2008 R2 supports up to 8 vCPUs per logical processor. With SP1, it "
        "supports 12 if the guests run Windows 7."
    ),
    remedy="Reduce the number of vCPUs, add cores or use Windows Server 2012 or later.",
    source=source("B-RATIO"),
    more_sources=(source("T-EE405267"),),
    facts=("LIM-07", "LIM-40"),
    applies=lambda plan: has_nodes_and_vms(plan) and nodes_left(plan) > 0,
)
def too_many_vcpus_per_logical_processor(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if the tolerated node failures leave too many vCPUs per logical processor.

    The limit applies only to Windows Server 2008 R2. Other rules report missing processor details.
    """
    threads = [node.processor.logical_processors for node in plan.nodes]
    if None in threads:
        return
    smallest_first = sorted(count or 0 for count in threads)
    remaining_threads = sum(smallest_first[: nodes_left(plan)])
    vcpus = clustered_load(plan).vcpus
    is_all_windows_7 = all("windows 7" in (guest or "").casefold() for guest in vms_by_guest(plan))
    limit = VCPUS_PER_LP_WINDOWS_7 if is_all_windows_7 else VCPUS_PER_LP
    if vcpus > remaining_threads * limit:
        down = pluralize(plan.capacity.node_failures_to_tolerate, "node")
        message = (
            f"With {down} down, {pluralize(vcpus, 'vCPU')} must share "
            f"{pluralize(remaining_threads, 'logical processor')}, but Windows Server 2008 R2 "
            f"supports only {limit} vCPUs per logical processor."
        )
        yield Problem("capacity", message, plan.oldest_version, names_version=True)

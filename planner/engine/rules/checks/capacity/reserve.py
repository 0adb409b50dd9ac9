"""Rules about failover capacity and the host memory reserve."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.site_loss import SiteLoss, site_losses
from planner.engine.analysis.placement.unplaced_vms import certainly_fits
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.checks.capacity.capacity import format_growth_suffix
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.rules.queries.nodes import has_nodes_and_vms, nodes_left
from planner.engine.schema import Vm

MANY_NODES = 8  # OPS-19
MIN_FOR_THE_HOST_GIB = 2  # the lowest value in common rules of thumb
OVERSIZE_FACTOR = 8  # good designs have up to four times the memory that their VMs need
WORTH_SAVING_GIB = 256  # below this, less memory barely lowers a server's price


@rule(
    Level.RISK,
    title="No failover capacity planned",
    why=(
        "If no failover capacity is reserved, the other nodes may be unable to run a node's VMs "
        "when it fails or is drained for updates."
    ),
    remedy="Reserve enough capacity for the failure of at least one node.",
    source=source("PRACTICE"),
    facts=("LIM-41", "OPS-11", "UPG-06"),
    applies=several_nodes,
)
def no_node_may_fail(plan: Plan) -> Iterator[Problem | Unknown]:
    if not plan.capacity.node_failures_to_tolerate:
        yield Problem(
            "capacity",
            f"The plan reserves no failover capacity on its {len(plan.nodes)} nodes.",
        )


@rule(
    Level.RISK,
    title="Too few nodes for the planned fault tolerance",
    why="If as many nodes fail as the plan allows, no nodes are left to run the VMs.",
    remedy="Set “Node failures to tolerate” to a value lower than the number of nodes.",
    source=source("DERIVED"),
    facts=("MEM-01", "LIM-40"),
    applies=several_nodes,
)
def no_node_left(plan: Plan) -> Iterator[Problem | Unknown]:
    if not nodes_left(plan):
        failures = pluralize(plan.capacity.node_failures_to_tolerate, "node failure")
        message = (
            f"The plan is set to tolerate {failures}, but the cluster has only {len(plan.nodes)} "
            "nodes."
        )
        yield Problem("capacity", message)


@rule(
    Level.ADVICE,
    title="Large cluster with only one spare node",
    why=(
        "In a large cluster, a node is often down for updates. With only one spare node, no "
        "capacity is reserved for a failure during that time."
    ),
    remedy=(
        "Size the cluster for two node failures, so that a node can fail while another is in "
        "maintenance."
    ),
    source=source("PRACTICE"),
    facts=("OPS-19",),
    applies=lambda plan: len(plan.nodes) >= MANY_NODES,
)
def none_during_maintenance(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.capacity.node_failures_to_tolerate == 1:
        message = f"The sizing allows for the failure of only one of the {len(plan.nodes)} nodes."
        yield Problem("capacity", message)


@rule(
    Level.ADVICE,
    title="Host memory reserve too small",
    why=(
        "The host uses as much memory as it needs, regardless of the planned reserve. If the "
        "reserve is too small, the node can run fewer VMs than planned."
    ),
    remedy="Reserve 4 GiB or 10% of each node's memory for the host, whichever is greater.",
    source=source("PRACTICE"),
    source_note="Hyper-V calculates its reserve automatically, and Microsoft publishes no figure.",
    facts=("MEM-03", "MEM-04", "MEM-05"),
    applies=lambda plan: plan.capacity.host_reserve_gib is not None,
)
def little_for_the_host(plan: Plan) -> Iterator[Problem | Unknown]:
    reserve_gib = plan.capacity.host_reserve_gib
    if reserve_gib is not None and reserve_gib < MIN_FOR_THE_HOST_GIB:
        yield Problem(
            "capacity",
            f"The plan reserves only {format_rounded(reserve_gib)} GiB of memory per node for the "
            "host.",
        )


def _spans_sites(plan: Plan) -> bool:
    return len(node_sites(plan)) > 1 and has_nodes_and_vms(plan)


@once_per_plan
def _site_losses(plan: Plan) -> tuple[SiteLoss, ...]:
    """Simulate each site's failure, or return nothing if that would add no information.

    Other rules report VMs that do not fit with all nodes up or after the tolerated node failures.
    No simulation is needed if the VMs certainly fit without as many nodes as the largest site has.
    """
    spare_gib = memory_after_failures(plan).spare_gib
    if spare_gib is None or spare_gib < 0:
        return ()
    node_counts = [len(site.nodes) for site in site_topology(plan).places if site.nodes]
    if len(node_counts) < 2 or certainly_fits(plan, max(node_counts)):
        return ()
    if place_all(plan).not_placed:
        return ()
    return site_losses(plan)


@rule(
    Level.RISK,
    title="Not enough capacity after a site failure",
    why=(
        "If all nodes in one site fail, some VMs stay offline because the other sites lack the "
        "capacity to run them."
    ),
    remedy="Add memory, cores or nodes at the other sites, or document which VMs can stay offline.",
    source=source("DERIVED"),
    facts=("MEM-01",),
    applies=_spans_sites,
)
def none_for_a_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each site whose failure leaves no room for some of today's VMs.

    VMs that are bound to the site are not expected to restart. Other rules report missing values.
    """
    for loss in _site_losses(plan):
        if loss.today.left_out:
            message = f"If site {loss.site} fails, {loss.describe_shortfall(loss.today)}."
            yield Problem(path("sites", loss.site), message)


@rule(
    Level.ADVICE,
    title="No headroom for growth after a site failure",
    why=(
        "The other sites can take over today's VMs, but once the VMs have grown as planned, some "
        "of them will stay offline after a site failure."
    ),
    remedy=(
        "Add memory, cores or nodes at the other sites, or plan to add them before the growth "
        "reserve is used."
    ),
    source=source("DERIVED"),
    facts=("MEM-01",),
    applies=_spans_sites,
)
def no_growth_without_a_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each site whose failure leaves room for today's VMs, but not for their growth."""
    for loss in _site_losses(plan):
        if loss.grown.left_out and not loss.today.left_out:
            message = (
                f"If site {loss.site} fails after the planned growth, "
                f"{loss.describe_shortfall(loss.grown)}."
            )
            yield Problem(path("sites", loss.site), message)


@rule(
    Level.ADVICE,
    title="Far more memory than the VMs need",
    why=(
        "Memory accounts for a large share of a server's price, and most of the planned memory "
        "would go unused."
    ),
    remedy="Reduce the memory per node, or add any VMs that are missing from the plan.",
    source=source("PRACTICE"),
    applies=lambda plan: has_nodes_and_vms(plan) and nodes_left(plan) > 0,
)
def idle_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes with many times the memory needed, even allowing for growth and failures.

    Nothing is reported while the volumes are mostly empty, since VMs are then probably still
    missing from the plan.
    """
    memory = memory_after_failures(plan)
    if memory.supply_left_gib is None or not _are_volumes_used(plan):
        return
    total_gib = 0.0
    largest_vm_gib = 0.0
    for vm in plan.vms:
        peak_gib = _peak_memory_gib(vm)
        if peak_gib is None:
            return
        total_gib += vm.count * peak_gib
        largest_vm_gib = max(largest_vm_gib, peak_gib)
    needed_gib = total_gib * (1 + memory.growth_percent / 100)
    needed_per_node_gib = max(needed_gib / nodes_left(plan), largest_vm_gib)
    usable_gib = min(node.usable_gib or 0 for node in memory.nodes)
    installed_gib = min(node.memory_gib or 0 for node in memory.nodes)
    if installed_gib >= WORTH_SAVING_GIB and usable_gib >= OVERSIZE_FACTOR * needed_per_node_gib:
        down = pluralize(memory.failures_to_tolerate, "node")
        message = (
            f"Even with {down} down, {format_rounded(memory.supply_left_gib)} GiB of memory is "
            f"available, but the VMs need only {format_rounded(needed_gib)} "
            f"GiB{format_growth_suffix(memory.growth_percent)}."
        )
        yield Problem("capacity", message)


def _peak_memory_gib(vm: Vm) -> float | None:
    if vm.dynamic_memory is None:
        return vm.memory_gib
    if vm.memory_gib is None or vm.dynamic_memory.maximum_gib is None:
        return None
    return max(vm.memory_gib, vm.dynamic_memory.maximum_gib)


def _are_volumes_used(plan: Plan) -> bool:
    """Return whether virtual disks fill at least half of the total volume capacity.

    Return False if any volume's size is not set.
    """
    spaces = volume_spaces(plan)
    sizes = [space.volume.size_gib for space in spaces if space.volume.size_gib is not None]
    if not spaces or len(sizes) < len(spaces):
        return False
    return sum(space.taken_gib for space in spaces) >= sum(sizes) / 2

"""Rules about the number of nodes and the differences between them."""

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import lru_cache

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.processors import vendor_of
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices, version_name
from planner.engine.core.workload.vms import vms_by_guest_system
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import (
    ask_to_compare,
    compare_nodes,
    group_nodes,
    groups_text,
    several_nodes,
)
from planner.engine.rules.queries.storage import uses_s2d
from planner.engine.schema import Node

MIN_NODES = 2  # CERT-10
MAX_NODES = 64  # LIM-01, from 2012 on
MAX_NODES_IN_2008_R2 = 16  # LIM-01
MAX_NODES_OF_A_POOL = 16  # LIM-27


def _single_node_design(plan: Plan) -> bool:
    """Return whether a single-node cluster is a supported design for this plan.

    This requires Storage Spaces Direct on Windows Server 2022 or later (LIM-27).
    """
    return uses_s2d(plan) and at_least(plan.oldest_version, "2022")


@rule(
    Level.RISK,
    title="Single-node cluster cannot fail over",
    why=(
        "If the only node fails, its VMs have no other node to restart on. In addition, the "
        "storage tests in cluster validation require at least two nodes."
    ),
    remedy="Add a second node, and then run all cluster validation tests.",
    source=source("W-CREATE"),
    facts=("CERT-10",),
    applies=lambda plan: bool(plan.nodes),
)
def too_few_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a single-node cluster, unless it uses Storage Spaces Direct, which has other rules."""
    if len(plan.nodes) < MIN_NODES and not uses_s2d(plan):
        yield Problem(
            "nodes", f"{plan.nodes[0].name} is the only node, so its VMs cannot fail over."
        )


@rule(
    {"2016": Level.UNSUPPORTED, "2019": Level.UNSUPPORTED},
    title="Too few nodes for Storage Spaces Direct",
    why="Storage Spaces Direct requires at least two servers.",
    remedy="Add a second node.",
    source=source("W-S2DHW"),
    more_sources=(source("W-ARCH"),),
    source_note=(
        "The newer page on storage architectures allows a single node, so the rule applies only to "
        "Windows Server 2016 and 2019."
    ),
    facts=("S2D-02",),
    applies=uses_s2d,
)
def too_few_nodes_for_storage_spaces_direct(plan: Plan) -> Iterator[Problem | Unknown]:
    if len(plan.nodes) == 1:
        version = plan.oldest_version
        needs = (
            f"Storage Spaces Direct in {version_name(version)} requires at least {MIN_NODES} nodes"
        )
        message = f"{plan.nodes[0].name} is the only node, but {needs}."
        yield Problem("nodes", message, version, names_version=True)


@rule(
    since("2022", Level.RISK),
    title="Storage Spaces Direct on a single node",
    why="If the only node fails, all VMs and their storage go offline.",
    remedy="Add a second node, or accept this finding and explain why one node is sufficient.",
    source=source("DERIVED"),
    source_note=(
        "Microsoft's pages disagree on whether a single node is supported. The storage "
        "architectures page allows it, but the hardware requirements call for two nodes."
    ),
    facts=("LIM-27",),
    applies=_single_node_design,
)
def nobody_to_take_over(plan: Plan) -> Iterator[Problem | Unknown]:
    if len(plan.nodes) == 1:
        message = f"{plan.nodes[0].name} is the only node in this Storage Spaces Direct cluster."
        yield Problem("nodes", message, plan.oldest_version)


@rule(
    Level.BLOCKER,
    title="Too many nodes for one cluster",
    why="A failover cluster can have no more than 64 nodes (16 in Windows Server 2008 R2).",
    remedy="Split the nodes across multiple clusters.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-01",),
)
def too_many_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a plan with more nodes than its oldest Windows Server version allows.

    Also report an open question if there are no nodes, so that such a plan counts as incomplete.
    """
    if not plan.nodes:
        yield Unknown("", "nodes")
    version = plan.oldest_version
    max_nodes = MAX_NODES if at_least(version, "2012") else MAX_NODES_IN_2008_R2
    if len(plan.nodes) > max_nodes:
        limit = f"a {version_name(version)} cluster supports a maximum of {max_nodes}"
        yield Problem("nodes", f"The plan has {len(plan.nodes)} nodes, but {limit}.")


@rule(
    since("2016", Level.BLOCKER),
    title="Too many nodes for Storage Spaces Direct",
    why=(
        "A Storage Spaces Direct pool can span no more than 16 servers, even if the cluster "
        "supports more nodes."
    ),
    remedy=(
        "Split the nodes across multiple clusters, or use shared storage instead of Storage "
        "Spaces Direct."
    ),
    source=source("W-S2DHW"),
    facts=("S2D-02", "LIM-27", "STO-15"),
    applies=uses_s2d,
)
def too_many_nodes_for_storage_spaces_direct(plan: Plan) -> Iterator[Problem | Unknown]:
    number = len(plan.nodes)
    if number > MAX_NODES_OF_A_POOL:
        limit = f"Storage Spaces Direct supports a maximum of {MAX_NODES_OF_A_POOL}"
        yield Problem("nodes", f"The plan has {number} nodes, but {limit}.", plan.oldest_version)


def _compare_processor_models(plan: Plan) -> Iterator[Problem | Unknown]:
    """Compare the models within each vendor, since no setting lets VMs move between vendors."""
    if models := _unlike_processor_models(plan):
        yield Problem("nodes", f"The processor model differs between nodes: {groups_text(models)}.")
        return
    models_by_path = {
        path("nodes", node.name): node.processor.model
        for nodes in _vendor_groups(plan)
        for node in nodes
    }
    yield from ask_to_compare(list(models_by_path.items()), "processor/model")


def _unlike_processor_models(plan: Plan) -> dict[str, list[str]]:
    """Return the nodes by processor model, for the vendors that have several models."""
    unlike_models: dict[str, list[str]] = {}
    for nodes in _vendor_groups(plan):
        models = _nodes_by_processor_model(nodes)
        if len(models) > 1:
            unlike_models |= models
    return unlike_models


def _vendor_groups(plan: Plan) -> Iterator[list[Node]]:
    """Yield the nodes that share a processor vendor. An unknown vendor could be either one."""
    vendors = dict.fromkeys(vendor_of(node.processor) for node in plan.nodes)
    if len(vendors) > 1:
        vendors.pop(None, None)
    for vendor in vendors:
        nodes = [node for node in plan.nodes if vendor_of(node.processor) in (vendor, None)]
        if len(nodes) > 1:
            yield nodes


def _nodes_by_processor_model(nodes: Iterable[Node]) -> dict[str, list[str]]:
    return group_nodes((node, node.processor.model) for node in nodes if node.processor.model)


def _processor_vendor(node: Node) -> str | None:
    vendor = vendor_of(node.processor)
    return vendor and choices("Processor", "vendor")[vendor]


@rule(
    Level.UNSUPPORTED,
    title="Intel and AMD processors in one cluster",
    why=(
        "Running and saved VMs cannot move between Intel and AMD nodes, even in processor "
        "compatibility mode."
    ),
    remedy="Use processors from the same vendor in all nodes.",
    source=source("W-PCM"),
    more_sources=(source("W-CREQ"),),
    source_note=(
        "No page calls a mixed cluster unsupported in so many words. Cluster validation tests for "
        "matching processor manufacturers, and Microsoft supports only clusters that pass "
        "validation."
    ),
    facts=("CPU-07", "LM-11", "LM-21"),
    tests=("HV-08",),
    applies=several_nodes,
)
def mixed_processor_makes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report mixed vendors even if only the models reveal them."""
    vendors = {vendor_of(node.processor) for node in plan.nodes} - {None}
    if len(vendors) > 1:
        return compare_nodes(
            plan.nodes,
            _processor_vendor,
            "processor vendor",
            "processor/vendor",
            consequence="Running VMs cannot move between them.",
        )
    values = [(path("nodes", node.name), node.processor.vendor) for node in plan.nodes]
    return ask_to_compare(values, "processor/vendor")


@rule(
    Level.RISK,
    title="Different processors without compatibility mode",
    why=(
        "A VM that uses newer processor instructions cannot be live migrated to a node that does "
        "not support those instructions."
    ),
    remedy=(
        "Use the same processor model in all nodes, or shut down the VMs and enable processor "
        "compatibility mode."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-PCM"),),
    source_note=(
        "The page refers to processor feature sets. The rule compares model names, so it also "
        "reports different models that have the same features."
    ),
    facts=("CPU-08", "CPU-09"),
    applies=lambda plan: several_nodes(plan) and not plan.live_migration.processor_compatibility,
)
def unlike_processors_without_compatibility(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report different processor models if processor compatibility mode is off or not set."""
    for finding in _compare_processor_models(plan):
        if isinstance(finding, Unknown):
            yield finding
        elif plan.live_migration.processor_compatibility is None:
            yield Unknown("live_migration", "processor_compatibility")
        else:
            models = _unlike_processor_models(plan)
            message = (
                "Processor compatibility mode is off, but the processor model differs between "
                f"nodes: {groups_text(models)}."
            )
            yield Problem("live_migration", message)


@rule(
    Level.ADVICE,
    title="Live migration between different processors",
    why=(
        "Processor compatibility mode does not cover differences in speculative execution "
        "mitigations, so live migration can still fail in one direction."
    ),
    remedy=(
        "Update the firmware on all nodes. Then start a VM on each processor model, and test live "
        "migration to the other models and back."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-LMT"),),
    source_note=(
        "The page names differing mitigations as a cause of failed live migrations. The rule "
        "compares model names, so it also reports different models of the same generation."
    ),
    facts=("CPU-13",),
    applies=lambda plan: (
        several_nodes(plan) and plan.live_migration.processor_compatibility is True
    ),
)
def unlike_processors_with_compatibility(plan: Plan) -> Iterator[Problem | Unknown]:
    return _compare_processor_models(plan)


@rule(
    until("2022", Level.ADVICE),
    title="Unnecessary processor compatibility mode",
    why=(
        "Processor compatibility mode hides newer instruction sets, such as AES acceleration, "
        "which can slow down workloads that rely on them."
    ),
    remedy=(
        "Disable processor compatibility mode, unless you add nodes with a different processor "
        "generation."
    ),
    source=source("W-PCM"),
    more_sources=(source("W-UBUNTU"),),
    source_note=(
        "Generation 2 Ubuntu VMs need the mode for live migration, so the rule does not report "
        "plans that include them."
    ),
    facts=("CPU-10",),
    applies=lambda plan: (
        several_nodes(plan) and plan.live_migration.processor_compatibility is True
    ),
)
def compatibility_without_need(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if processor compatibility mode is on but all processor models match.

    Plans with a generation 2 Ubuntu VM are exempt because that guest OS needs the mode.
    """
    for guest, _, vms in vms_by_guest_system(plan):
        if guest.family == "ubuntu" and any(vm.generation == 2 for vm in vms):
            return
    models = _nodes_by_processor_model(plan.nodes)
    if len(models) > 1:
        return
    values = [(path("nodes", node.name), node.processor.model) for node in plan.nodes]
    yield from ask_to_compare(values, "processor/model")
    if all(model is not None for _, model in values):
        message = (
            "Processor compatibility mode is on, but all nodes have the same processor model "
            f"({next(iter(models))})."
        )
        yield Problem("live_migration", message)


@rule(
    Level.ADVICE,
    title="Different server models",
    why="Microsoft recommends matching servers with the same or similar components for all nodes.",
    remedy=(
        "Use the same server vendor and model for all nodes, or verify that each node can run the "
        "VMs that fail over to it."
    ),
    source=source("W-CREQ"),
    facts=("CERT-28", "S2D-03"),
    applies=several_nodes,
)
def unlike_server_models(plan: Plan) -> Iterator[Problem | Unknown]:
    return compare_nodes(plan.nodes, lambda node: node.model, "server model", "model")


@rule(
    Level.ADVICE,
    title="NICs differ between nodes",
    why=(
        "If the NICs differ, a VM can fail over to a node that has fewer NICs, slower NICs or a "
        "different driver."
    ),
    remedy="Use the same number of NICs, the same link speeds and the same drivers on every node.",
    source=source("PRACTICE"),
    more_sources=(source("W-CREQ"),),
    source_note=(
        "The page recommends matching servers but does not say which components must match."
    ),
    facts=("CERT-28",),
    applies=several_nodes,
)
def unlike_nics(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that differ in NIC count or speed, or in the driver for the same NIC model."""
    yield from compare_nodes(
        plan.nodes,
        _describe_nics,
        "NIC configuration",
        _ask_for_nic_speeds,
        is_list=_has_mixed_speeds,
    )
    drivers_by_nic: dict[str, list[tuple[Node, str]]] = {}
    for node in plan.nodes:
        for nic in node.nics:
            if nic.model and nic.driver:
                key = f"{nic.model} {nic.name}".casefold()
                drivers_by_nic.setdefault(key, []).append((node, nic.driver))
    differences = []
    for drivers in drivers_by_nic.values():
        nodes_by_driver = group_nodes(drivers)
        if len(nodes_by_driver) > 1:
            differences.append(groups_text(nodes_by_driver))
    for difference in dict.fromkeys(differences):
        yield Problem("nodes", f"The NIC driver differs between nodes: {difference}.")


def _has_mixed_speeds(node: Node) -> bool:
    return len({nic.speed_gbps for nic in node.nics}) > 1


def _describe_nics(node: Node) -> str | None:
    speeds = tuple(nic.speed_gbps for nic in node.nics)
    return _format_speeds(speeds) if speeds and None not in speeds else None


@lru_cache(maxsize=256)
def _format_speeds(speeds: tuple[float | None, ...]) -> str:
    counts = Counter(speed for speed in speeds if speed is not None)
    return join_names(
        [f"{counts[speed]} x {speed:g} Gbit/s" for speed in sorted(counts, reverse=True)]
    )


def _ask_for_nic_speeds(node: Node) -> Iterator[Unknown]:
    if not node.nics:
        yield Unknown(path("nodes", node.name), "nics")
    for nic in node.nics:
        if nic.speed_gbps is None:
            yield Unknown(path("nodes", node.name, "nics", nic.name), "speed_gbps")


def _describe_memory(node: Node) -> str | None:
    return None if node.memory_gib is None else f"{node.memory_gib:,.10g} GiB"


@rule(
    Level.ADVICE,
    title="Memory size differs between nodes",
    why="If a larger node fails, its VMs might not all fit on a node that has less memory.",
    remedy=(
        "Install the same amount of memory in every node, or reserve enough memory to tolerate the "
        "failure of the largest node."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-CREQ"),),
    source_note=(
        "The page recommends matching servers but does not say which components must match."
    ),
    facts=("MEM-11", "CERT-28"),
    applies=several_nodes,
)
def unlike_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    return compare_nodes(plan.nodes, _describe_memory, "amount of memory", "memory_gib")


@rule(
    Level.RISK,
    title="Different firmware on identical servers",
    why=(
        "Different firmware can expose different processor features, which can cause live "
        "migration to fail."
    ),
    remedy="Use the same firmware version and settings on all servers of the same model.",
    source=source("PRACTICE"),
    facts=("CPU-13", "LM-11"),
    applies=several_nodes,
)
def unlike_firmware(plan: Plan) -> Iterator[Problem | Unknown]:
    models = by_key((node.model.casefold(), node) for node in plan.nodes if node.model)
    for same_model_nodes in models.values():
        if len(same_model_nodes) > 1:
            yield from compare_nodes(
                same_model_nodes, lambda node: node.firmware, "firmware", "firmware"
            )

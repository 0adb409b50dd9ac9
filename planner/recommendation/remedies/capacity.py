"""Adds memory, cores or nodes, whichever is the smaller purchase."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import dropwhile, islice

from planner.analysis.failures.phrases import names_text
from planner.core.formatting import gib
from planner.core.grouping import by_key
from planner.core.guessed_hardware import guessed_topics
from planner.core.paths import map_parts
from planner.core.plan import Plan
from planner.designer.node_copies import with_node_count
from planner.recommendation.change import (
    Changed,
    Option,
    Purchase,
    RecommendedChange,
    Remedy,
    Step,
    nodes_text,
)
from planner.recommendation.remedies.replacement import counted, server_text, to_buy
from planner.recommendation.remedies.space import drive_text, with_best_resiliency
from planner.recommendation.remedies.storage_paths import more_host_ports, with_direct_cables
from planner.rules import RULES, Finding
from planner.rules.fixes.edits import faulty_subjects
from planner.schema import Node
from planner.sizing.node_count import max_cluster_nodes
from planner.sizing.node_size import CORES_PER_SOCKET, MEMORY_GIB

MEMORY_RULES = (
    *("capacity.too-little-memory", "capacity.too-little-memory-after-failures"),
    *("capacity.vm-fits-lost-nodes-only", "capacity.vm-larger-than-any-node"),
    *("hardware.too-little-memory", "hosting.vm-needs-numa-spanning", "reserve.none-for-a-site"),
)
PROCESSOR_RULES = tuple(rule_id for rule_id in RULES if rule_id.startswith("processors."))
NODE_RULES = (
    *("nodes.nobody-to-take-over", "nodes.too-few-nodes", "reserve.no-node-left"),
    *("nodes.too-few-nodes-for-storage-spaces-direct", "voters.too-few-for-failures"),
    *("capacity.too-many-vms-per-host", "capacity.too-many-vms-per-host-after-failures"),
    "resiliency.fewer-copies-than-failures",
)
MAX_ADDED_NODES = 8
COMPARED, TRIED = 6, 5  # options
USUAL_MAX_GIB = 1536  # A server is not expected to take more, unless another node already has it.
# Rough prices that only rank the options, in GiB of memory. A core includes its licenses.
SERVER_COST, CORE_COST = 800, 40


def _options(others: Sequence[Plan], plan: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    """Yield the cheapest combinations that resolve everything, and then those without a node."""
    if not plan.nodes or "memory" in guessed_topics(plan):
        return
    rules = {finding.rule.id for finding in faults}
    sites = len({node.site for node in plan.nodes})
    most = min(MAX_ADDED_NODES, max_cluster_nodes(plan) - len(plan.nodes))
    rules_to_pass = rules if plan.environment == "lab" else {*MEMORY_RULES, *PROCESSOR_RULES}

    def options_with(count: int, cores: Sequence[int]) -> Iterator[Option]:
        nodes: Option = [partial(_with_nodes, count, others), with_best_resiliency] if count else []
        larger = _after(plan, nodes[:1])
        steps = [partial(_with_cores, core_count) for core_count in (0, *cores)]
        for processors in _enough(larger, steps, rules.intersection(PROCESSOR_RULES))[:1]:
            for memory in memory_for(larger):
                yield [memory, processors, *nodes]

    def memory_for(cluster: Plan) -> Sequence[Step]:
        """Return two sizes, since the total may fit although the VMs cannot be placed."""
        return _enough(cluster, _memory_steps(plan), rules_to_pass.intersection(MEMORY_RULES))[:2]

    are_chosen = plan.is_existing or any(node.owned or node.processor.model for node in plan.nodes)
    counts = range(sites if rules.intersection(NODE_RULES) else 0, most + 1, sites)
    options = (
        option
        for count in counts
        for option in options_with(count, () if are_chosen else CORES_PER_SOCKET)
    )
    yield from sorted(islice(options, COMPARED), key=lambda option: _cost(_after(plan, option)))[
        :TRIED
    ]
    yield from islice(options_with(0, CORES_PER_SOCKET), 1)
    yield from ([step] for step in memory_for(plan))


def _after(plan: Plan, steps: Iterable[Step]) -> Plan:
    for step in steps:
        plan = changed[0] if (changed := step(plan)) else plan
    return plan


def _enough(plan: Plan, steps: Sequence[Step], rules: set[str]) -> Sequence[Step]:
    """Return those of the increasingly large steps after which the rules find nothing."""

    def is_enough(step: Step) -> bool:
        new = _after(plan, [step])
        return not any(faulty_subjects(new, rule) for rule in rules)

    return list(dropwhile(lambda step: not is_enough(step), steps))


def _cost(plan: Plan) -> float:
    return sum(
        SERVER_COST + CORE_COST * (node.processor.cores or 0) + (node.memory_gib or 0)
        for node in plan.nodes
    )


def _memory_steps(plan: Plan) -> list[Step]:
    present = {node.memory_gib or 0 for node in plan.nodes}
    sizes = present.union(
        size_gib for size_gib in MEMORY_GIB if min(present) < size_gib <= USUAL_MAX_GIB
    )
    return [partial(_with_memory, size) for size in sorted(sizes)]


def _with_memory(size_gib: float, plan: Plan) -> Changed:
    added = {
        node.name: size_gib - node.memory_gib
        for node in plan.nodes
        if node.memory_gib and node.memory_gib < size_gib
    }
    if not added:
        return None
    amounts = by_key((amount, name) for name, amount in added.items())
    nodes = nodes_text(plan, list(added))
    new = map_parts(plan, "nodes/*/memory_gib", lambda at, old: size_gib if at[1] in added else old)
    return new, RecommendedChange(
        "memory",
        f"Add {gib(*amounts)} of memory to {nodes}"
        if len(amounts) == 1
        else f"Increase the memory of {nodes} to {gib(size_gib)}",
        (f"Check in the vendor's population rules which modules give a total of {gib(size_gib)}.",),
        tuple(_memory_kits(amount, names) for amount, names in amounts.items()),
        tuple(("nodes", name) for name in added),
    )


def _memory_kits(size_gib: float, nodes: Sequence[str]) -> Purchase:
    if len(nodes) == 1:
        return Purchase(1, f"{gib(size_gib)} memory kit for {nodes[0]}")
    return Purchase(
        len(nodes), f"{gib(size_gib)} memory kit (one kit per node, for {names_text(nodes)})"
    )


def _with_cores(cores: int, plan: Plan) -> Changed:
    small = {
        node.name: node for node in plan.nodes if (node.processor.cores_per_socket or cores) < cores
    }
    if not small:
        return None
    new = map_parts(
        plan,
        "nodes/*/processor",
        lambda at, processor: (
            replace(processor, cores_per_socket=cores, model=None) if at[1] in small else processor
        ),
    )
    sockets = sum(node.processor.sockets or 1 for node in small.values())
    return new, RecommendedChange(
        "processors",
        f"Use {cores}-core processors in {nodes_text(plan, list(small))}",
        ("Check that the server takes them. The additional cores need Windows Server licenses.",),
        (Purchase(sockets, f"Processor with {cores} cores"),),
        tuple(("nodes", name) for name in small),
    )


def _with_nodes(count: int, others: Sequence[Plan], plan: Plan) -> Changed:
    new = with_node_count(plan, len(plan.nodes) + count, others)
    added = tuple(map(to_buy, new.nodes[len(plan.nodes) :]))
    names = [node.name for node in added]
    new = map_parts(
        replace(new, nodes=plan.nodes + added),
        "storage/volumes/*/presented_to",
        lambda _, nodes: (*nodes, *names) if nodes and len(nodes) == len(plan.nodes) else nodes,
    )
    if (cabled := with_direct_cables(plan, new)) is None:
        return None
    return cabled, RecommendedChange(
        "nodes",
        "Add a node" if count == 1 else f"Add {count} nodes",
        (
            "This is based on the planned VM sizes, so measure the actual load before you order.",
            f"Equip and cable the new {'node' if count == 1 else 'nodes'} like the others.",
            "If their generation of processor is no longer sold, the VMs need compatibility mode.",
            *more_host_ports(plan, cabled),
        ),
        _purchases(added),
        tuple(("nodes", name) for name in names),
    )


def _purchases(nodes: Sequence[Node]) -> tuple[Purchase, ...]:
    drives = by_key(
        (drive_text(drive), drive.count) for node in nodes for drive in node.drives if drive.count
    )
    return (
        *counted([server_text(node) for node in nodes]),
        *(Purchase(sum(counts), item) for item, counts in drives.items()),
        Purchase(len(nodes), "Windows Server licenses for one node"),
    )


def remedy(others: Sequence[Plan]) -> Remedy:
    """Return the remedy. Its new nodes avoid the names in ``others``, the neighboring clusters."""
    rules = (*MEMORY_RULES, *PROCESSOR_RULES, *NODE_RULES, "fitting.")
    return Remedy(rules, partial(_options, others))

"""Adds memory, cores or nodes, or replaces the servers with larger ones, whichever costs least.

A *step* is a function that makes one such change, and an *option* is a list of steps. A step does
nothing if the nodes are already large enough. An *upgrade* adds memory and cores, but no node.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from operator import itemgetter

from planner.engine.analysis.capacity.guessed_demands import eased, with_limit
from planner.engine.core.hardware.known_hardware.nodes import fitting_sockets, offered_cores
from planner.engine.core.paths import map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.core.text.formatting import gib
from planner.engine.recommendation.change import (
    Option,
    Outcome,
    RecommendedChange,
    Remedy,
    Step,
    apply_steps,
)
from planner.engine.recommendation.costs import cost
from planner.engine.recommendation.goals import SPANS_NUMA_NODES, is_production_order
from planner.engine.recommendation.remedies.added_nodes import (
    add_nodes,
    addable_counts,
    is_switchless,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.new_parts import (
    owned_names,
    renewal_advice,
    server_change,
)
from planner.engine.recommendation.remedies.replacement import server_replacements
from planner.engine.recommendation.remedies.space import use_best_resiliency
from planner.engine.recommendation.remedies.upgrade_room import memory_checks
from planner.engine.rules import RULES, Finding
from planner.engine.rules.fixes.edits import faulty_subjects
from planner.engine.schema import Node, Processor
from planner.engine.sizing.node_size import CORES_PER_SOCKET, MEMORY_GIB, SOCKETS, available_gib

MEMORY_RULES = (
    "capacity.too-little-memory",
    "capacity.too-little-memory-after-failures",
    "capacity.vm-fits-lost-nodes-only",
    "capacity.vm-larger-than-any-node",
    "hardware.too-little-memory",
    "hosting.vm-needs-numa-spanning",
    "reserve.none-for-a-site",
)
PROCESSOR_RULES = tuple(rule_id for rule_id in RULES if rule_id.startswith("processors."))
NODE_RULES = (
    "nodes.nobody-to-take-over",
    "nodes.too-few-nodes",
    "reserve.no-node-left",
    "nodes.too-few-nodes-for-storage-spaces-direct",
    "voters.too-few-for-failures",
    "capacity.too-many-vms-per-host",
    "capacity.too-many-vms-per-host-after-failures",
    "resiliency.fewer-copies-than-failures",
)
FITTING_RULES = tuple(rule_id for rule_id in RULES if rule_id.startswith("fitting."))
MAX_PROPOSED_OPTIONS = 6
MIN_NODE_COUNTS = 2  # to try even if they cost more, since a node can resolve other faults too
USUAL_MAX_GIB = 1536  # A server is not expected to take more, unless another node already has it.


def _options(
    others: Sequence[Plan], declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Option]:
    """Yield the cheapest combinations that resolve everything, and then partial upgrades."""
    if not plan.nodes or "memory" in guessed_topics(plan):
        return
    failed_rules = {fault.rule.id for fault in faults}
    rules = _rules_to_satisfy(plan, failed_rules)
    needs_nodes = not failed_rules.isdisjoint(NODE_RULES)
    fleets: list[tuple[Option, Collection[str]]] = [([], declined)]
    owned = [node.name for node in plan.nodes if node.name in owned_names(plan)]
    if owned and "replace-servers" not in declined and failed_rules.difference(NODE_RULES):
        for replace_all in server_replacements(plan, owned, None, "larger", others):
            fleets.append(([replace_all], set(declined) - {"memory", "processors"}))

    priced: list[tuple[float, Option]] = []
    for first_steps, excluded in fleets:
        counts = [] if needs_nodes else [0]
        counts += [] if "nodes" in declined else addable_counts(plan)
        for index, count in enumerate(counts):
            growth = [partial(add_nodes, count, others)] if count else []
            grown = _marked(plan, [*first_steps, *growth])
            if count and priced and is_switchless(plan):  # Recabling all nodes is the last resort.
                break
            is_hopeless = any(cost(grown) > other_cost for other_cost, _ in priced)
            if is_hopeless and (first_steps or index >= MIN_NODE_COUNTS):
                break
            for upgrade in _upgrades(grown, rules, excluded):
                mirror = [partial(use_best_resiliency, declined)] if count else []
                option: Option = [*first_steps, *upgrade, *growth, *mirror]
                priced.append((cost(_marked(plan, option)), option))
    priced.sort(key=itemgetter(0))
    yield from (option for _, option in priced[:MAX_PROPOSED_OPTIONS])

    for some_rules in ((*MEMORY_RULES, *PROCESSOR_RULES), MEMORY_RULES, PROCESSOR_RULES):
        yield from _upgrades(plan, rules.intersection(some_rules), declined)


def _marked(plan: Plan, steps: Option) -> Plan:
    return with_upgrades_marked(plan, apply_steps(plan, steps))


def _rules_to_satisfy(plan: Plan, failed_rules: set[str]) -> set[str]:
    """Return the sizing rules, except accepted ones. A lab is sized only for those it fails."""
    rules = {*MEMORY_RULES, *FITTING_RULES, *PROCESSOR_RULES}
    if plan.environment == "lab":
        rules &= failed_rules
        if "capacity.too-little-memory" in rules:  # This blocker hides the shortage after failures.
            rules.add("capacity.too-little-memory-after-failures")
        return rules
    if eased(plan) is not plan and failed_rules.isdisjoint(NODE_RULES):
        # What is short today is bought with headroom, and nothing is bought for a guess alone.
        for family in ((*MEMORY_RULES, *FITTING_RULES), PROCESSOR_RULES):
            if failed_rules.isdisjoint(family):
                rules.difference_update(family)
    accepted_rules = {finding.rule for finding in plan.accepted}
    if "capacity.too-little-memory-after-failures" in accepted_rules:
        accepted_rules.update(FITTING_RULES)
    return rules - (accepted_rules - failed_rules)


def _upgrades(plan: Plan, rules: set[str], declined: Collection[str]) -> Iterator[Option]:
    """Yield the smallest processors and memory that satisfy the rules, if there are any."""
    core_steps = [] if "processors" in declined else _processor_steps(plan)
    processors = _first_sufficient(plan, core_steps, rules.intersection(PROCESSOR_RULES))
    if processors is None:
        return
    memory_steps = [] if "memory" in declined else _memory_steps(plan)
    plan = apply_steps(plan, processors)
    # A VM's place also depends on its vCPUs, which more memory cannot help with.
    sized = with_limit(plan, None) if rules.isdisjoint(PROCESSOR_RULES) else plan
    memory = _first_sufficient(sized, memory_steps, rules.difference(PROCESSOR_RULES))
    if memory and "numa-memory" not in declined and _fit_numa_nodes(apply_steps(plan, memory)):
        memory = [_fit_numa_nodes]
    if memory is not None:
        yield [*memory, *processors]


def _first_sufficient(plan: Plan, steps: Sequence[Step], rules: set[str]) -> Option | None:
    """Return no step if the rules are satisfied, or else the first one that satisfies them."""
    quickest_first = sorted(rules, key=lambda rule: rule in FITTING_RULES)
    options: list[Option] = [[], *([step] for step in steps)]
    for option in options:
        new_plan = apply_steps(plan, option)
        if not any(faulty_subjects(new_plan, rule) for rule in quickest_first):
            return option
    return None


def _memory_steps(plan: Plan) -> list[Step]:
    installed = {node.memory_gib or 0 for node in plan.nodes}
    largest_vm_gib = max((vm.memory_gib or 0 for vm in plan.vms), default=0)
    max_gib = max(USUAL_MAX_GIB, 2 * largest_vm_gib)
    sizes = installed | {size for size in MEMORY_GIB if size <= max_gib}
    return [partial(_add_memory, size) for size in sorted(sizes) if size > min(installed)]


def _processor_steps(plan: Plan) -> list[Step]:
    """Return steps to more and more cores per node."""
    if "cores" in guessed_topics(plan):
        return []
    totals = {sockets * cores for sockets in (1, 2, 4) for cores in CORES_PER_SOCKET}
    totals.update(node.processor.cores or 0 for node in plan.nodes)
    return [partial(_add_cores, total) for total in sorted(totals)]


def _add_memory(size_gib: float, plan: Plan) -> Outcome | None:
    """Bring each node up to ``size_gib`` of memory, except for those that cannot take as much."""
    added_gib = {
        node.name: size_gib - node.memory_gib
        for node in plan.nodes
        if node.memory_gib and node.memory_gib < size_gib <= available_gib(node, size_gib)
    }
    if not added_gib:
        return None
    title = f"Increase the memory of {{nodes}} to {gib(size_gib)}"
    if len(set(added_gib.values())) == 1:
        title = f"Add {gib(max(added_gib.values()))} of memory to {{nodes}}"
    checks = memory_checks(plan, added_gib, size_gib)
    change = RecommendedChange("memory", title, checks, objection="The server can't take this much")
    new_plan = change_items(plan, "nodes/*", added_gib, memory_gib=size_gib)
    return new_plan, server_change(
        plan, added_gib, change, ordered_with=f"{gib(size_gib)} of memory"
    )


def _fit_numa_nodes(plan: Plan) -> Outcome | None:
    """Order enough memory for the largest VM to fit in one NUMA node, beside the host's own."""
    is_accepted = any(finding.rule == SPANS_NUMA_NODES for finding in plan.accepted)
    if is_accepted or "memory" in plan.declined_changes or not is_production_order(plan):
        return None
    vm_gib = max((vm.memory_gib or 0 for vm in plan.vms), default=0)
    needed_gib = vm_gib * max(node.numa_nodes or 0 for node in plan.nodes)
    size_gib = next((size for size in MEMORY_GIB if needed_gib < size <= USUAL_MAX_GIB), None)
    is_spanning = needed_gib > max(vm_gib, *(node.memory_gib or 0 for node in plan.nodes))
    outcome = _add_memory(size_gib, plan) if size_gib and is_spanning else None
    if outcome is None:
        return None
    new_plan, change = outcome
    return new_plan, replace(
        change,
        key="numa-memory",
        alternative=(
            f"This size keeps the largest VM's {gib(vm_gib)} within one NUMA node. Less may do if "
            "its applications are NUMA-aware."
        ),
        objection="VMs may span NUMA nodes",
    )


def _add_cores(total: int, plan: Plan) -> Outcome | None:
    """Bring each node up to a total number of cores, provided that all of them can take it."""
    owned = owned_names(plan)
    new_nodes = {}
    for node in plan.nodes:
        if 0 < (node.processor.cores or 0) < total:
            choices = _processor_choices(plan, node, is_owned=node.name in owned)
            processor = next((choice for choice in choices if (choice.cores or 0) >= total), None)
            if processor is None:
                return None
            numa_nodes = node.numa_nodes and max(node.numa_nodes, processor.sockets or 1)
            new_nodes[node.name] = replace(node, processor=processor, numa_nodes=numa_nodes)
    if not new_nodes:
        return None
    kinds = dict.fromkeys(_processor_text(node.processor) for node in new_nodes.values())
    processors = " or ".join(kinds)
    check = "Check that the vendor offers them for this server, in the same processor generation."
    change = RecommendedChange(
        key="processors",
        title=f"Upgrade {{nodes}} to {processors}",
        actions=(check,),
        alternative=renewal_advice(plan),
        objection="The server can't take these processors",
    )
    new_plan = map_parts(plan, "nodes/*", lambda _, node: new_nodes.get(node.name, node))
    return new_plan, server_change(plan, new_nodes, change, ordered_with=processors)


def _processor_choices(plan: Plan, node: Node, *, is_owned: bool) -> list[Processor]:
    """Return what a server can be expected to take, with the fewest cores and sockets first.

    The client's server may have no free socket. Unless its processors' generation is known, they
    are at most doubled.
    """
    old = node.processor
    offered = offered_cores(node)
    if not offered:
        max_cores = 2 * (old.cores_per_socket or 0) if is_owned else CORES_PER_SOCKET[-1]
        offered = [cores for cores in CORES_PER_SOCKET if cores <= max_cores]
    peers = [peer.processor for peer in plan.nodes if peer.processor.model == old.model]
    sizes = dict.fromkeys(offered) | {peer.cores_per_socket or 0: old.model for peer in peers}
    socket_counts = {old.sockets} if is_owned else {old.sockets, fitting_sockets(node, SOCKETS)}
    choices = [
        replace(old, sockets=sockets, cores_per_socket=cores, model=model)
        for sockets in socket_counts
        for cores, model in sizes.items()
    ]
    return sorted(choices, key=lambda choice: (choice.cores or 0, choice.sockets or 0))


def _processor_text(processor: Processor) -> str:
    sockets = processor.sockets or 1
    count = {1: "one", 2: "two", 4: "four"}.get(sockets, sockets)
    return f"{count} {processor.cores_per_socket}-core processor{'s' if sockets > 1 else ''}"


def remedy(others: Sequence[Plan], declined: Collection[str]) -> Remedy:
    """Return the remedy. Its new nodes avoid the names in ``others``, the neighboring clusters."""
    rules = (*MEMORY_RULES, *PROCESSOR_RULES, *NODE_RULES, *FITTING_RULES)
    return Remedy(rules, partial(_options, others, declined), has_competing_options=True)


NUMA_REMEDY = Remedy((SPANS_NUMA_NODES,), lambda *_: [[_fit_numa_nodes]])

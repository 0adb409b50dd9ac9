"""Rules about single points of failure, meaning components that have no redundancy.

``single_points`` finds these components. A point's ``nodes`` lists the nodes that contain the
component, so it is empty for shared devices such as switches. The rules here skip whatever a more
specific rule reports.
"""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.connections.storage_paths import (
    fabric_of,
    stack_members,
    stack_of,
    storage_ports,
)
from planner.engine.analysis.failures.components import Component, components_of, components_text
from planner.engine.analysis.failures.explanations import main_reason
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.failures.open_values import open_settings
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.failures.single_points import (
    SinglePoint,
    single_points,
    storage_network_points,
    worse_than_failover,
)
from planner.engine.analysis.failures.untraceable_traffic import STORAGE
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.wiring import copy_networks, wiring_by_kind, wiring_kinds
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.checks.failures.survival import (
    one_rack,
    switch_label,
    teams_on_one_switch,
)
from planner.engine.rules.checks.network import backbone
from planner.engine.rules.checks.storage.paths import one_switch
from planner.engine.rules.checks.storage.reach import array_on_one_switch
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import heartbeat_timeout_ms
from planner.engine.rules.queries.storage import SWITCHED_TYPES

PART_WORDS = {"nic": "NIC", "hba": "HBA port", "card": "card"}
FAULT_DOMAIN_PATHS = {
    "rack": ("nodes",),
    "chassis": ("nodes",),
    "link": ("site_links",),
    "array": ("storage", "arrays"),
}


def has_nodes_to_fail_over(plan: Plan) -> bool:
    return len(plan.nodes) > 1


@rule(
    Level.RISK,
    title="Single port or card for management or VMs",
    why=(
        "If a port or card that has no redundancy fails, either you lose management access to the "
        "node or its VMs lose network or storage connectivity."
    ),
    remedy=(
        "Add a second adapter on a different card to each affected node, and team the NICs for "
        "management and VM traffic."
    ),
    source=source("DERIVED"),
    more_sources=(source("W-CREQ"), source("W-HVNET"), source("W-ARCH")),
    source_note=(
        "The pages advise against single points of failure in general. The rule finds them by "
        "tracing the plan's cabling."
    ),
    facts=("CERT-29", "NET-13"),
    applies=has_nodes_to_fail_over,
)
def single_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each NIC, HBA port or card that is a node's only path for some type of traffic.

    Nodes with the same problem share one finding. Separate rules cover storage paths and teams
    whose members are all on one card.
    """
    # For example: {("nic", ("HV01", "HV02")): ["management traffic (NIC1)"]}
    traffic_by_nodes: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for point in single_points(plan):
        if point.nodes and not _holds_a_team(plan, point):
            traffic_types = [traffic_type for traffic_type, _nodes in point.traffic]
            traffic = f"{_traffic_label(traffic_types)} ({point.part.last})"
            traffic_by_nodes.setdefault((point.part.kind, point.nodes), []).append(traffic)

    # Merge the groups of nodes that would get the same message.
    nodes_by_traffic: dict[tuple[str, str], list[str]] = {}
    for (kind, nodes), descriptions in traffic_by_nodes.items():
        traffic = join_names(sorted(descriptions))
        nodes_by_traffic.setdefault((kind, traffic), []).extend(nodes)

    for (kind, traffic), names in nodes_by_traffic.items():
        nodes = tuple(node.name for node in plan.nodes if node.name in names)
        subject = path("nodes", nodes[0]) if len(nodes) == 1 else "nodes"
        yield Problem(subject, _describe_dependency(nodes, PART_WORDS[kind], traffic))


def _holds_a_team(plan: Plan, point: SinglePoint) -> bool:
    """Return whether a single point of failure is a card with all ports of one NIC team.

    The NIC teaming rules already report that case.
    """
    if point.part.kind != "card":
        return False
    node = plan.node_by_name[point.nodes[0].casefold()]
    cards_by_team = by_key(
        (nic.team.casefold(), (nic.card or "").casefold()) for nic in node.nics if nic.team
    )
    card = point.part.last.casefold()
    return any(len(cards) > 1 and set(cards) == {card} for cards in cards_by_team.values())


def _traffic_label(kinds_of_traffic: Iterable[str]) -> str:
    return f"{join_names(kinds_of_traffic)} traffic"


def _describe_dependency(nodes: tuple[str, ...], part_noun: str, traffic: str) -> str:
    verb = "depends" if len(nodes) == 1 else "depend"
    return f"{names_text(nodes)} {verb} on a single {part_noun} for {traffic}."


@rule(
    Level.RISK,
    title="Dependency on a single network or storage device",
    why=(
        "If the only switch, fabric or controller fails or restarts, nodes drop out of the "
        "cluster or lose their storage, management or VM connectivity."
    ),
    remedy=(
        "Give the affected traffic a second path through another switch, fabric or controller. "
        "This may require more ports on the nodes or another uplink."
    ),
    source=source("DERIVED"),
    more_sources=(source("W-CREQ"), source("W-ARCH")),
    source_note=(
        "The pages advise against single points of failure in general. The rule finds them by "
        "tracing the plan's cabling."
    ),
    facts=("CERT-29", "NET-12", "HB-09"),
    applies=has_nodes_to_fail_over,
)
def single_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each switch, fabric or controller that is a single point of failure.

    Its failure either partitions the cluster or cuts off some of the nodes' traffic. Nodes that
    another rule already reports are omitted. For a partition, other lost traffic is not listed,
    because it depends on which side keeps running.
    """
    for point in single_points(plan):
        if point.nodes:  # The component is inside a node, so ``single_nic`` reports it.
            continue
        reported = _already_reported_nodes(plan, point.part)
        if point.partitions:
            sides = [_unreported(side, reported) for side in point.partitions]
            sides = [side for side in sides if side]
            message = _describe_partition(plan, point.part, sides) if len(sides) > 1 else ""
        else:
            message = _describe_lost_traffic(plan, point, reported)
        if message:
            yield Problem(_component_subject(plan, point.part), message)


def _describe_lost_traffic(plan: Plan, point: SinglePoint, reported: set[str]) -> str:
    """Return a sentence for each group of nodes that lose the same traffic, or "" if none do."""
    traffic_by_nodes: dict[tuple[str, ...], list[str]] = {}
    for traffic_type, nodes in point.traffic:
        if traffic_type == STORAGE and _is_storage_reported(plan, point.part):
            continue
        if unreported := _unreported(nodes, reported):
            traffic_by_nodes.setdefault(unreported, []).append(traffic_type)
    sentences = []
    for nodes, traffic_types in traffic_by_nodes.items():
        traffic = f"{_traffic_label(traffic_types)} ({_component_label(plan, point.part)})"
        sentences.append(_describe_dependency(nodes, point.part.kind, traffic))
    return " ".join(sentences)


def _unreported(nodes: tuple[str, ...], reported: set[str]) -> tuple[str, ...]:
    return tuple(name for name in nodes if name.casefold() not in reported)


def _already_reported_nodes(plan: Plan, part: Component) -> set[str]:
    """Return the casefolded names of nodes that another rule reports as relying on ``part``.

    These are the nodes that connect a whole NIC team, or all of their networks, to that switch. The
    result is empty if ``part`` is not a switch.
    """
    if part.kind != "switch":
        return set()
    stack = stack_of(plan, part.last)
    reported = {
        name.casefold()
        for (_, team_stack), names in teams_on_one_switch(plan).items()
        if team_stack == stack
        for name in names
    }
    for name, kind in wiring_kinds(plan).items():
        wiring = wiring_by_kind(plan)[kind]  # shared by all nodes that are cabled alike
        ends = {end for _, network_ends in wiring.networks for end in network_ends}
        if len(ends) > 1 and {end.switch for end in ends} == {stack}:
            reported.add(name)
    return reported


def _is_storage_reported(plan: Plan, part: Component) -> bool:
    """Return whether another rule already reports this switch or fabric for storage traffic.

    Those rules report nodes, or an array, whose storage paths all go through one switch or fabric.
    """
    if part.kind == "fabric":
        fabrics: set[str | None] = {f"fabric {part.last}".casefold()}
    else:
        fabrics = {fabric_of(plan, switch) for switch in stack_members(plan, part.last)}
    node_switches = {
        port.switch
        for node in plan.nodes
        for kind in SWITCHED_TYPES
        for port in storage_ports(plan, node, kind)
    }
    array_switches = {port.switch for array in plan.storage.arrays for port in array.ports}
    serves_nodes = any(fabric_of(plan, switch) in fabrics for switch in node_switches)
    if serves_nodes and _has_problem(one_switch(plan)):
        return True
    serves_arrays = any(fabric_of(plan, switch) in fabrics for switch in array_switches)
    return serves_arrays and _has_problem(array_on_one_switch(plan))


def _has_problem(findings: Iterable[Problem | Unknown]) -> bool:
    return any(isinstance(finding, Problem) for finding in findings)


def _describe_partition(plan: Plan, part: Component, groups: list[tuple[str, ...]]) -> str:
    """Return a message that says which nodes lose contact with each other if ``part`` fails.

    ``groups`` holds the names of the nodes on each side of the partition. The message also gives
    the heartbeat timeout, after which at most one side keeps running.
    """
    largest = max(groups, key=len)
    others = [name for group in groups for name in group if group is not largest]
    if len(largest) == 1:
        reachability = f"{names_text([*largest, *others])} can reach each other"
    else:
        reachability = f"{names_text(others)} can reach {names_text(largest)}"
    timeout = f"{heartbeat_timeout_ms(plan) / 1000:g} s"
    consequence = (
        f"If this connection is lost for {timeout}, at most one side of the cluster will keep "
        "running"
    )
    return f"{reachability} only through {_component_label(plan, part)}. {consequence}."


def _component_label(plan: Plan, part: Component) -> str:
    """Return a component's name for a message, naming a stacked switch by its whole stack."""
    if part.kind == "controller":
        return f"{part.last} on {part.names[0]}"
    return switch_label(plan, part.last) if part.kind == "switch" else part.last


def _component_subject(plan: Plan, part: Component) -> str:
    if part.kind == "controller":
        return path("storage", "arrays", part.names[0])
    is_unstacked_switch = part.kind == "switch" and switch_label(plan, part.last) == part.last
    return path("switches", part.last) if is_unstacked_switch else "switches"


@rule(
    Level.ADVICE,
    title="Storage network without a second path",
    why=(
        "The VMs keep running if the only path fails, but storage performance or redundancy is "
        "reduced until it is repaired."
    ),
    remedy=(
        "Connect each pair of nodes through two storage paths that share no card or switch. "
        "Without switches, this takes two cables for each pair."
    ),
    source=source("DERIVED"),
    facts=("CERT-29",),
    applies=lambda plan: has_nodes_to_fail_over(plan) and bool(copy_networks(plan)),
)
def storage_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the NICs, cards and switches that nodes need to mirror their drives to each other.

    Another rule reports Storage Spaces Direct nodes that have only one storage NIC.
    """
    reported = set()
    if plan.storage.type == "storage_spaces_direct":
        reported = {problem.subject for problem in backbone.single_nic(plan)}
    points = storage_network_points(plan)
    yield from _single_storage_adapters(points, reported)
    for point in points:
        if not point.nodes:  # The component is outside the nodes, such as a switch.
            message = (
                f"Storage traffic between nodes depends on {_component_label(plan, point.part)}."
            )
            yield Problem(_component_subject(plan, point.part), message)


def _single_storage_adapters(
    points: Iterable[SinglePoint], reported: set[str]
) -> Iterator[Problem]:
    """Report the points inside nodes, with one finding for nodes that depend on the same parts."""
    parts_by_node: dict[tuple[str, str], list[str]] = {}
    for point in points:
        for node in point.nodes:
            if path("nodes", node) not in reported:
                parts_by_node.setdefault((node, point.part.kind), []).append(point.part.last)
    nodes_by_parts: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for (node, kind), parts in parts_by_node.items():
        nodes_by_parts.setdefault((kind, tuple(parts)), []).append(node)
    for (kind, part_names), nodes in nodes_by_parts.items():
        traffic = f"storage traffic to another node ({names_text(part_names, 'or')})"
        subject = path("nodes", nodes[0]) if len(nodes) == 1 else "nodes"
        yield Problem(subject, _describe_dependency(tuple(nodes), PART_WORDS[kind], traffic))


@rule(
    Level.ADVICE,
    title="No automatic recovery across racks or sites",
    why=(
        "A cluster that spans several racks, chassis, arrays or sites is often expected to survive "
        "the loss of any one of them."
    ),
    remedy=(
        "Spread the nodes, switches and copies of the data evenly, keep the witness elsewhere, and "
        "let replicas take over automatically. Otherwise, agree on a manual recovery procedure."
    ),
    source=source("DERIVED"),
    facts=("CERT-29",),
    applies=has_nodes_to_fail_over,
)
def fault_domain(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each rack, chassis, site link or replicated array that the cluster cannot do without.

    Other rules cover sites, ask for the open settings, and report switches that share a rack.
    """
    if open_settings(plan):
        return
    shared_results = SharedResults(plan)
    for part in components_of(plan):
        if part.kind not in FAULT_DOMAIN_PATHS or not _has_counterpart(plan, part):
            continue
        impact = worse_than_failover(shared_results, part)
        if impact is None or not (impact.is_outage or impact.lost_data_volumes):
            continue
        has_rack_finding = impact.state.broken.switches and any(one_rack(plan))
        if not has_rack_finding:
            effect = "cause an outage" if impact.is_outage else "take volumes offline"
            message = (
                f"The failure of {components_text([part])} can {effect}. {main_reason(impact)}"
            )
            names = part.names if part.kind in ("link", "array") else ()
            yield Problem(path(*FAULT_DOMAIN_PATHS[part.kind], *names), message)


def _has_counterpart(plan: Plan, part: Component) -> bool:
    """Return whether the design appears to be meant to survive the loss of a fault domain.

    Other nodes and a replica of each lost array must remain. A domain that holds just one node or
    switch does not count.
    """
    failed = failed_components(plan, (part,), at_best=True)
    survivors = [node for node in plan.nodes if node.name.casefold() not in failed.nodes]
    if part.kind == "rack":  # A node whose rack is not set may be in this one.
        survivors = [node for node in survivors if node.rack]
    if not survivors:
        return False
    if failed.arrays:
        return all(plan.array_by_name[name].replicates_to for name in failed.arrays)
    return bool(failed.links) or len(failed.nodes) + len(failed.switches) > 1

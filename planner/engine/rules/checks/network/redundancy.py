"""Rules about single points of failure in the network, such as a shared card or switch stack."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.assessment import assess
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE, UNKNOWN
from planner.engine.analysis.failures.open_values import open_settings
from planner.engine.analysis.failures.single_points import identically_cabled, worse_than_failover
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.wiring import heartbeat_networks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import switch_not_set
from planner.engine.schema import Network, Nic, Node

IF_IT_FAILS = {
    FAILOVER: " If it fails, the node's VMs restart elsewhere.",
    DEGRADED: " Its failure can leave the cluster degraded.",
    OUTAGE: " Its failure can cause an outage of all VMs.",
}


@rule(
    Level.RISK,
    title="All cluster networks on one network card",
    why=(
        "If the card fails, the node loses contact with the other nodes. This is a risk if the "
        "result can be worse than a failover, and otherwise a recommendation."
    ),
    remedy="Move one team member or cluster network to a NIC on a second network card.",
    source=source("DERIVED"),
    facts=("NET-12", "NET-13", "CERT-29"),
    applies=lambda plan: bool(plan.connections),
)
def shared_card(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with several NICs whose management and heartbeat NICs are on one card.

    Heartbeats use every network that is open to the cluster, not only the heartbeat network. A node
    without a heartbeat network is left to other rules, unless its card can cause an outage.
    """
    yield from _shared_card_findings(plan)


def reported_cards(plan: Plan) -> dict[str, set[str]]:
    """Map each node that ``shared_card`` reports to the casefolded name of that card, if known."""
    subjects = {found.subject for found in shared_card(plan) if isinstance(found, Problem)}
    cards = {}
    for node in plan.nodes:
        if path("nodes", node.name) in subjects:
            nics = _cluster_nics(plan, plan.connections_by_node[node.name.casefold()])
            cards[node.name] = {nic.card.casefold() for nic in nics if nic.card}
    return cards


@once_per_plan
def _shared_card_findings(plan: Plan) -> tuple[Problem | Unknown, ...]:
    shared_results = SharedResults(plan)
    return tuple(
        finding
        for nodes in identically_cabled(plan)
        for finding in _check_identical_nodes(shared_results, nodes)
    )


def _check_identical_nodes(
    shared_results: SharedResults, nodes: list[Node]
) -> Iterator[Problem | Unknown]:
    """Check a group of identically cabled nodes, for which one simulation is enough."""
    plan = shared_results.plan
    effect = None
    for node in nodes:
        connections = plan.connections_by_node[node.name.casefold()]
        networks = [connection.network for connection in connections if connection.nics]
        purposes = {purpose for network in networks for purpose in network.purposes}
        nics = _cluster_nics(plan, connections)
        cards = {nic.card.casefold() for nic in nics if nic.card}
        may_share_one_card = len(node.nics) > 1 and len(cards) <= 1
        if not may_share_one_card or "management" not in purposes:
            continue
        has_heartbeat_network = "cluster" in purposes
        without_card = [nic.name for nic in nics if not nic.card]
        is_sharing_unknown = len(nics) > 1 and bool(without_card)
        if is_sharing_unknown:
            if has_heartbeat_network:
                for name in without_card:
                    yield Unknown(path("nodes", node.name, "nics", name), "card")
            continue
        part, cause = _shared_component(node, nics)
        if effect is None:  # Simulate the first affected node, and reuse the result for the rest.
            effect = _effect_of_losing(shared_results, part)
        card_causes_outage = effect == OUTAGE and part.kind == "card"
        if has_heartbeat_network or card_causes_outage:
            message = f"{cause} ({part.last}).{IF_IT_FAILS.get(effect, '')}"
            yield Problem(path("nodes", node.name), message, is_minor=effect == FAILOVER)


def _shared_component(node: Node, nics: list[Nic]) -> tuple[Component, str]:
    """Return the only NIC or the card that holds all ``nics``, and a sentence that says so."""
    if len(nics) == 1:
        cause = f"Management and heartbeat traffic on {node.name} share a single NIC"
        return Component("nic", (node.name, nics[0].name)), cause
    ports = join_names(nic.name for nic in nics)
    cause = f"All cluster traffic on {node.name} uses {ports}, which are on one card"
    return Component("card", (node.name, nics[0].card or "")), cause


def _effect_of_losing(shared_results: SharedResults, part: Component) -> str:
    """Return the effect of a failure that isolates a node. Other rules check the capacity."""
    if len(shared_results.plan.nodes) < 2:
        return UNKNOWN
    impact = worse_than_failover(shared_results, part)
    if impact is None:
        return FAILOVER
    if open_settings(shared_results.plan) and assess([impact]).is_undecided:
        return UNKNOWN
    return OUTAGE if impact.is_outage else DEGRADED


def _cluster_nics(plan: Plan, connections: tuple[Connection, ...]) -> list[Nic]:
    """Return the distinct NICs that carry management or heartbeat traffic in ``connections``."""
    nics = {
        nic.name: nic
        for connection in connections
        if carries_heartbeats(plan, connection.network)
        or not {"management", "cluster"}.isdisjoint(connection.network.purposes)
        for nic in connection.nics
    }
    return list(nics.values())


def carries_heartbeats(plan: Plan, network: Network) -> bool:
    """Return whether heartbeats use the network.

    iSCSI networks never count, because they should be closed to the cluster.
    """
    return network.name.casefold() in heartbeat_networks(plan) and "iscsi" not in network.purposes


@rule(
    Level.RISK,
    title="All networks depend on one switch or stack",
    why="If the switch or stack fails, every network path to the affected nodes is interrupted.",
    remedy=(
        "Connect each node's second network path to an independent switch. Another member of the "
        "same stack is not enough, because a stack can restart as one unit during an update."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-CREQ"),),
    source_note=(
        "The page calls for redundant switches. Counting a stack as one switch is field practice."
    ),
    facts=("NET-12", "CERT-29"),
    applies=lambda plan: bool(plan.connections),
)
def shared_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each switch or stack that carries all of a node's network connections."""
    nodes_by_stack: dict[str, list[str]] = {}
    switches_by_stack: dict[str, list[str]] = {}
    for node in plan.nodes:
        connections = plan.connections_by_node[node.name.casefold()]
        nics = {nic.name: nic for connection in connections for nic in connection.nics}
        switches = [nic.switch for nic in nics.values() if nic.switch]
        undecided = [nic for nic in nics.values() if switch_not_set(nic)]
        direct_cables = len(nics) - len(switches) - len(undecided)
        stacks = {stack_of(plan, switch) for switch in switches}
        if len(nics) < 2 or len(stacks) > 1 or direct_cables:
            continue
        for nic in undecided:
            yield Unknown(path("nodes", node.name, "nics", nic.name), "switch")
        if not undecided:
            stack = stacks.pop()
            nodes_by_stack.setdefault(stack, []).append(node.name)
            switches_by_stack.setdefault(stack, []).extend(switches)
    for stack, nodes in nodes_by_stack.items():
        switches = switches_by_stack[stack]
        message = f"All network connections on {join_names(nodes)} depend on {join_names(switches)}"
        if len(set(switches)) == 1:
            yield Problem(path("switches", switches[0]), f"{message}.")
        else:
            yield Problem("switches", f"{message}, which are in the same stack.")


@rule(
    Level.RISK,
    title="All NICs on one physical port",
    why=(
        "A converged adapter presents one port as several NICs, so a single cable failure "
        "disconnects all of them."
    ),
    remedy="Distribute the networks across two physical ports, preferably on different cards.",
    source=source("DERIVED"),
    facts=("NET-13",),
    applies=lambda plan: any(nic.port for node in plan.nodes for nic in node.nics),
)
def one_port(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        if len(node.nics) > 1 and len({physical_port(nic) for nic in node.nics}) == 1:
            names = join_names(nic.name for nic in node.nics)
            message = f"All NICs on {node.name} ({names}) share one physical port."
            yield Problem(path("nodes", node.name), message)

"""Finds the hardware that a finding is about, so that the drawing can show its number there."""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.connections.storage_paths import storage_ports
from planner.engine.analysis.failures.single_points import single_points, storage_network_points
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.rules.queries.network import carrying
from planner.engine.rules.report import Finding
from planner.engine.schema import Hba, Nic, Node

CLIENT_NETWORK = "client-network"  # the drawing's name for everything outside the cluster
_ABOUT_PORTS = """
adapters aggregation atc backbone bandwidth cabling heartbeat migration network paths rdma reach
redundancy roce roles teams traffic transfer uplinks guest_networks.beside-iscsi
nodes.unlike-nics s2d.no-full-mesh s2d.slow-network smb.no-network smb.no-rdma smb.single-nic
smb.unequal-links subnets.two-nics-in-one-subnet single_points.single-nic
single_points.storage-network
"""
ABOUT_PORTS = frozenset(_ABOUT_PORTS.split())  # modules and rules
SINGLE_POINT_FINDERS = {
    "single_points.single-nic": single_points,
    "single_points.storage-network": storage_network_points,
}
ONE_CARD_RULES = ("aggregation.one-card", "paths.one-card")
MEMORY_RULES = ("capacity.too-little-memory", "capacity.too-little-memory-after-failures")


def parts_of(finding: Finding, plan: Plan) -> Iterator[str]:
    """Yield the paths of the hardware to mark for a finding.

    This is often narrower than the finding's subject, which can be all of the storage.
    """
    section, *names = names_in(finding.subject)
    nodes = list(plan.nodes)
    if section == "nodes" and names:
        nodes = [node for node in nodes if node.name == names[0]]
    if _is_specific_hardware(finding.subject):
        yield finding.subject
    elif section == "networks" or _is_about_ports(finding.rule.id):
        for node in nodes:
            for port in _ports_to_mark(finding, plan, node):
                yield path("nodes", node.name, "nics" if port in node.nics else "hbas", port.name)
    elif finding.rule.id in MEMORY_RULES:
        smallest_gib = min((node.memory_gib or 0 for node in nodes), default=0)
        yield from (path("nodes", node.name) for node in nodes if node.memory_gib == smallest_gib)
    elif section in ("cluster", "directory"):
        yield CLIENT_NETWORK
    elif section == "quorum":
        yield "nodes" if plan.quorum.witness.type in (None, "none") else "quorum/witness"
    elif section in ("capacity", "host", "vms"):
        yield "nodes"
    else:
        yield finding.subject


def _ports_to_mark(finding: Finding, plan: Plan, node: Node) -> list[Nic | Hba]:
    """Skip a node with redundant cards if the finding is about the other nodes' single card."""
    node_ports = list(ports_of(finding, plan, node))
    cards = {port.card.casefold() for port in node_ports if port.card}
    return [] if finding.rule.id in ONE_CARD_RULES and len(cards) > 1 else node_ports


def _is_specific_hardware(subject: str) -> bool:
    """Return whether a path leads to switches, ports, arrays or volumes."""
    match names_in(subject):
        case ["switches", *_] | [_, _, "nics" | "hbas", *_] | [_, "arrays" | "volumes", *_]:
            return True
    return False


def _is_about_ports(rule_id: str) -> bool:
    module, _, _ = rule_id.partition(".")
    return rule_id in ABOUT_PORTS or module in ABOUT_PORTS


def ports_of(finding: Finding, plan: Plan, node: Node) -> Iterable[Nic | Hba]:
    """Return the ports of a node that a finding about its connections concerns.

    If the subject does not narrow them down to a team or a network, all of the node's NICs count.
    """
    rule_id = finding.rule.id
    if rule_id.startswith(("paths.", "reach.")):
        names = {port.name for port in storage_ports(plan, node, plan.storage.type)}
        return [port for port in ports(node) if port.name in names] or node.nics
    if rule_id in SINGLE_POINT_FINDERS:
        points = SINGLE_POINT_FINDERS[rule_id](plan)
        names = {point.part.last for point in points if node.name in point.nodes}
        return [nic for nic in node.nics if nic.name in names or nic.card in names]
    connections = plan.connections_by_node[node.name.casefold()]
    if rule_id == "redundancy.shared-card":
        management = carrying("management", connections)
        return [nic for connection in management for nic in connection.nics]
    team_nics = [
        nic for nic in node.nics if nic.team and path("teams", nic.team) == finding.subject
    ]
    if team_nics:
        return team_nics
    network_nics: list[Nic] = []
    for connection in connections:
        if path("networks", connection.network.name) == finding.subject:
            network_nics += connection.nics
    return network_nics or node.nics

"""Finds the hardware that a finding is about, so that the drawing can show its number there."""

from collections.abc import Iterable, Iterator

from planner.analysis.connections.storage_paths import storage_ports
from planner.analysis.failures.single_points import single_points, storage_network_points
from planner.core.host_ports import ports
from planner.core.paths import names_in, path
from planner.core.plan import Plan
from planner.rules.report import Finding
from planner.schema import Hba, Nic, Node

CLIENT_NETWORK = "client-network"  # the drawing's name for everything outside the cluster
_ABOUT_PORTS = """
adapters aggregation atc backbone bandwidth cabling heartbeat migration network paths rdma reach
redundancy roce roles teams traffic transfer uplinks guest_networks.beside-iscsi
nodes.unlike-nics s2d.no-full-mesh s2d.slow-network smb.no-network smb.no-rdma smb.single-nic
smb.unequal-links subnets.two-nics-in-one-subnet single_points.single-nic
single_points.storage-network
"""
ABOUT_PORTS = frozenset(_ABOUT_PORTS.split())  # modules and rules
POINTS = {
    "single_points.single-nic": single_points,
    "single_points.storage-network": storage_network_points,
}
MEMORY_RULES = ("capacity.too-little-memory", "capacity.too-little-memory-after-failures")


def parts_of(finding: Finding, plan: Plan) -> Iterator[str]:
    """Yield paths in the plan. A finding's subject is often wider, such as all of the storage."""
    rule_id = finding.rule.id
    section, name, part = (*names_in(finding.subject), "", "", "")[:3]
    nodes = [node for node in plan.nodes if section != "nodes" or name in ("", node.name)]
    if section == "switches" or part in ("nics", "hbas") or name in ("arrays", "volumes"):
        yield finding.subject
    elif section == "networks" or not ABOUT_PORTS.isdisjoint((rule_id, rule_id.partition(".")[0])):
        for node in nodes:
            for port in ports_of(finding, plan, node):
                yield path("nodes", node.name, "nics" if port in node.nics else "hbas", port.name)
    elif rule_id in MEMORY_RULES:
        least = min((node.memory_gib or 0 for node in nodes), default=0)
        yield from (path("nodes", node.name) for node in nodes if node.memory_gib == least)
    elif section in ("cluster", "directory"):
        yield CLIENT_NETWORK
    elif section == "quorum":
        yield "nodes" if plan.quorum.witness.type in (None, "none") else "quorum/witness"
    else:
        yield "nodes" if section in ("capacity", "host", "vms") else finding.subject


def ports_of(finding: Finding, plan: Plan, node: Node) -> Iterable[Nic | Hba]:
    """Return the ports of a node that a finding about its connections concerns."""
    rule_id, subject = finding.rule.id, finding.subject
    if rule_id.startswith(("paths.", "reach.")):
        names = {port.name for port in storage_ports(plan, node, plan.storage.type)}
        return [port for port in ports(node) if port.name in names] or node.nics
    if rule_id in POINTS:
        names = {point.part.last for point in POINTS[rule_id](plan) if node.name in point.nodes}
        return [nic for nic in node.nics if names & {nic.name, nic.card}]
    connections = plan.connections_by_node[node.name.casefold()]
    if rule_id == "redundancy.shared-card":
        return [
            nic
            for connection in connections
            if "management" in connection.network.purposes
            for nic in connection.nics
        ]
    in_team = [nic for nic in node.nics if nic.team and path("teams", nic.team) == subject]
    on_network = (
        connection.nics
        for connection in connections
        if path("networks", connection.network.name) == subject
    )
    return in_team or [nic for nics in on_network for nic in nics] or node.nics

"""Finds the hardware that a finding is about, so that the drawing can show its number there."""

from collections.abc import Iterable, Iterator

from planner.analysis.connections.storage_paths import stack_members, stack_of, storage_ports
from planner.analysis.failures.single_points import single_points
from planner.core.host_ports import ports
from planner.core.plan import Plan, names_in, path
from planner.diagrams.cluster.model import CLIENT_NETWORK
from planner.diagrams.cluster.ports import port_id
from planner.rules import Finding
from planner.rules.checks.failures.survival import teams_on_one_switch
from planner.schema import Hba, Nic, Node
from planner.web.wizard.finding_steps import step_of

MEMORY_RULES = ("capacity.too-little-memory", "capacity.too-little-memory-after-failures")


def parts_of(finding: Finding, plan: Plan) -> Iterator[str]:
    """Yield paths in the plan. A finding's subject is often wider, such as all of the storage."""
    rule, step = finding.rule.id, step_of(finding.rule, plan)
    section, name, part = (*names_in(finding.subject), "", "", "")[:3]
    nodes = [e for e in plan.nodes if section != "nodes" or name in ("", e.name)]
    if switches := single_switches(finding, plan):
        yield from (path("switches", each) for each in switches)
    elif section == "switches" or part in ("nics", "hbas") or name in ("arrays", "volumes"):
        yield finding.subject
    elif rule == "paths.one-switch":
        used = (port for node in nodes for port in _ports(finding, plan, node))
        yield from (path("switches", port.switch) for port in used if port.switch)
    elif step == "networking" or section == "networks" or rule.startswith("paths."):
        yield from (port_id(node, port) for node in nodes for port in _ports(finding, plan, node))
    elif rule in MEMORY_RULES:
        least = min((node.memory_gib or 0 for node in nodes), default=0)
        yield from (path("nodes", node.name) for node in nodes if node.memory_gib == least)
    elif section in ("cluster", "directory"):
        yield CLIENT_NETWORK
    elif section == "quorum":
        yield "nodes" if plan.quorum.witness.type in (None, "none") else "quorum/witness"
    else:
        yield "nodes" if section in ("capacity", "host", "vms") else finding.subject


def single_switches(finding: Finding, plan: Plan) -> list[str]:
    """Return the names of the switches that a finding reports as a network's only route."""
    names = [switch.name for switch in plan.switches]
    if finding.rule.id == "survival.team-on-one-switch":
        stacks = {stack for _, stack in teams_on_one_switch(plan)}
        return [name for name in names if stack_of(plan, name) in stacks]
    if finding.rule.id not in ("redundancy.shared-switch", "single_points.single-switch"):
        return []
    if finding.subject == "switches":
        return [name for name in names if len(stack_members(plan, name)) > 1]
    return [name for name in names if path("switches", name) == finding.subject]


def _ports(finding: Finding, plan: Plan, node: Node) -> Iterable[Nic | Hba]:
    """Return the ports of a node that a finding about its connections concerns."""
    rule, subject = finding.rule.id, finding.subject
    if rule.startswith(("paths.", "reach.")):
        names = {port.name for port in storage_ports(plan, node, plan.storage.type)}
        return [port for port in ports(node) if port.name in names] or node.nics
    if rule == "single_points.single-nic":
        names = {each.part.last for each in single_points(plan) if node.name in each.nodes}
        return [nic for nic in node.nics if names & {nic.name, nic.card}]
    connections = plan.connections_by_node[node.name.casefold()]
    if rule == "redundancy.shared-card":
        return [nic for e in connections if "management" in e.network.purposes for nic in e.nics]
    in_team = [nic for nic in node.nics if nic.team and path("teams", nic.team) == subject]
    on_network = (e.nics for e in connections if path("networks", e.network.name) == subject)
    return in_team or [nic for nics in on_network for nic in nics] or node.nics

"""The design decisions about the nodes' ports and the switches."""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE, UNNOTICED
from planner.engine.analysis.network_atc import has_rdma, typical_node, uses_network_atc
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct, vm_switches
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.documents.build_steps.plan_terms import uses_storage_replica
from planner.engine.documents.chapters.design.resilience import (
    capitalize,
    in_words,
    single_failures,
    worst_impact,
)
from planner.engine.schema import Nic, NicTeam, Node

TRAFFIC = {
    "management": "management",
    "vm": "VM",
    "cluster": "cluster",
    "live_migration": "live migration",
    "iscsi": "iSCSI",
    "smb": "SMB storage",
    "backup": "backup",
    "replica": "replica",
}
TEAMS: dict[str | None, str] = {
    "set": "a SET team",
    "lbfo": "an LBFO team",
    "vendor": "a vendor team",
    None: "a team",
}
IMPACTS: dict[str | None, str] = {
    UNNOTICED: "Any one {} can fail without interrupting the VMs.",
    FAILOVER: "The failure of one {} can cause a failover.",
    DEGRADED: "If one {} fails, the cluster may run in a degraded state.",
    OUTAGE: "The failure of one {} can cause an outage.",
}


class Decision(NamedTuple):
    topic: str
    decision: str
    reasons: list[str]


def network_decisions(plan: Plan) -> Iterator[Decision]:
    node = typical_node(plan)
    if node and (traffic_by_nic := _traffic_by_nic(plan, node)):
        yield _networking(plan, node, traffic_by_nic)
    if uses_network_atc(plan):
        reason = "Network ATC applies the same network settings to every node and corrects drift."
        yield Decision("Network setup", "Network ATC", [reason])
    yield from _switches(plan)


def _impact(plan: Plan, kind: str, noun: str) -> str:
    impact = worst_impact(plan, kind)
    certain = [row.loss for row in single_failures(plan, kind) if not row.loss.is_undecided]
    if impact == DEGRADED and any(loss.cut_off for loss in certain):
        return f"If one {noun} fails, some VMs can lose their network connection."
    if impact == DEGRADED and any(loss.far for loss in certain):
        return f"A {noun} failure can force a node to reach its storage through another node."
    return IMPACTS.get(impact, "").format(noun)


def _traffic_by_nic(plan: Plan, node: Node) -> dict[str, set[str]]:
    """Map the name of each NIC in use to the kinds of traffic that it carries."""
    traffic_by_nic: dict[str, set[str]] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        host_traffic = set(connection.network.purposes) - {"vm"}
        for nic in connection.nics:
            traffic_by_nic.setdefault(nic.name, set()).update(host_traffic)
    for switch in vm_switches(plan):
        nics = plan.nics_below(node, switch.name).nics
        for nic in nics:
            traffic_by_nic.setdefault(nic.name, set()).add("vm")
    return {name: purposes for name, purposes in traffic_by_nic.items() if purposes}


def _networking(plan: Plan, node: Node, traffic_by_nic: dict[str, set[str]]) -> Decision:
    nics_by_team_and_traffic = by_key(
        ((nic.team, frozenset(traffic_by_nic[nic.name])), nic)
        for nic in node.nics
        if nic.name in traffic_by_nic
    )
    *others, last = (
        _describe_ports(plan, nics, traffic)
        for (_, traffic), nics in nics_by_team_and_traffic.items()
    )
    ports = ", ".join((*others, f"and {last}")) if others else last
    are_nodes_alike = all(
        _traffic_by_nic(plan, other_node) == traffic_by_nic
        and _speeds(other_node, traffic_by_nic) == _speeds(node, traffic_by_nic)
        for other_node in plan.nodes
    )
    subject = "Each node" if are_nodes_alike else node.name
    reasons = _port_reasons(plan, node, traffic_by_nic)
    return Decision("Networking", f"{subject} uses {ports}.", reasons)


def _speeds(node: Node, names: Collection[str]) -> dict[str, float | None]:
    return {nic.name: nic.speed_gbps for nic in node.nics if nic.name in names}


def _port_reasons(plan: Plan, node: Node, traffic_by_nic: dict[str, set[str]]) -> list[str]:
    reasons = []
    storage = [traffic for traffic in traffic_by_nic.values() if traffic & {"iscsi", "smb"}]
    if any("vm" in traffic for traffic in storage):
        reasons.append("Sharing ports saves hardware, but storage and VMs compete for bandwidth.")
    elif uses_storage_replica(plan):
        reasons.append("Storage Replica sends every write to the other site over SMB.")
    elif storage and any("vm" in traffic for traffic in traffic_by_nic.values()):
        # SMB Multichannel also uses the LAN if the file server can be reached there.
        is_exclusive = not plan.has_storage("smb")
        reasons.append(
            "Storage and VM traffic use separate ports."
            if is_exclusive
            else "Separate ports are reserved for storage traffic."
        )
    smb_nics = [nic for nic in node.nics if "smb" in traffic_by_nic.get(nic.name, ())]
    if smb_nics and all(_can_use_rdma(plan, nic) for nic in smb_nics):
        reasons.append("RDMA reduces the latency and processor load of SMB storage traffic.")
        if any("roce" in (nic.rdma or "") and not is_direct(nic) for nic in smb_nics):
            reasons.append("The NICs use RoCE, so the switches need Data Center Bridging (DCB).")
    reasons.append(_impact(plan, "nic", "NIC"))
    if worst_impact(plan, "card") != worst_impact(plan, "nic"):
        reasons.append(_impact(plan, "card", "card"))
    return reasons


def _team_of(plan: Plan, nic: Nic) -> NicTeam | None:
    return plan.team_by_name.get((nic.team or "").casefold())


def _can_use_rdma(plan: Plan, nic: Nic) -> bool:
    """Return whether a NIC has RDMA, which works only without a team or in a SET team."""
    team = _team_of(plan, nic)
    return has_rdma(nic) and (team is None or team.kind == "set")


def _describe_ports(plan: Plan, nics: list[Nic], traffic: frozenset[str]) -> str:
    speeds = {nic.speed_gbps for nic in nics}
    speed = f"{gbps(nics[0].speed_gbps)} " if len(speeds) == 1 and nics[0].speed_gbps else ""
    cabling = "directly connected " if all(map(is_direct, nics)) else ""
    text = in_words(len(nics), f"{cabling}{speed}port")
    if team := _team_of(plan, nics[0]):
        text += f" in {TEAMS[team.kind]}"
    kinds = and_list(word for purpose, word in TRAFFIC.items() if purpose in traffic)
    return f"{text} for {kinds} traffic"


def _switches(plan: Plan) -> Iterator[Decision]:
    phrases = []
    for kind, label in (("ethernet", "Ethernet"), ("fibre_channel", "Fibre Channel")):
        names = {switch.name for switch in plan.switches if switch.kind == kind}
        if names:
            phrases.append(in_words(len(names), f"{label} switch", f"{label} switches"))
    if not phrases:
        return
    reasons = [_impact(plan, "switch", "switch")]
    if len(plan.switches) == 1 and plan.environment == "lab":
        reasons.insert(0, "A single switch keeps the cost of a lab low.")
    yield Decision("Switches", capitalize(and_list(phrases)), reasons)

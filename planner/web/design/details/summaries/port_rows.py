"""Describes what each port of a node carries."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from django.utils.text import capfirst

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices, lower_first
from planner.engine.diagrams.cluster.ports import traffic_role
from planner.engine.schema import Nic, Node

TRAFFIC = {
    "management": "management",
    "vm": "VMs",
    "iscsi": "iSCSI",
    "smb": "SMB storage",
    "cluster": "heartbeat",
    "live_migration": "live migration",
}


class PortRow(NamedTuple):
    """A port or a team of ports. ``role`` selects the color that the drawing uses for it."""

    names: str
    role: str
    carries: str
    switches: str


def port_rows(plan: Plan, nodes: Sequence[Node] = ()) -> Iterator[PortRow]:
    """Yield a row for each port or team of the first of ``nodes``, by default the plan's."""
    nodes = nodes or plan.nodes
    if not nodes:
        return
    node = nodes[0]
    # A NIC without a team gets its own row. The slash sets it apart from a team of the same name.
    nic_groups = by_key((nic.team or f"/{nic.name}", nic) for nic in node.nics)
    for nics in nic_groups.values():
        yield _nic_row(nics, _purposes(plan, node, nics[0]))
    for kind, hbas in by_key((hba.kind, hba) for hba in node.hbas).items():
        switches = ", ".join(dict.fromkeys(hba.switch or "Direct" for hba in hbas))
        carries = choices("Hba", "kind").get(kind, "Storage")
        yield PortRow(", ".join(hba.name for hba in hbas), "storage", carries, switches)


def _nic_row(nics: list[Nic], purposes: set[str]) -> PortRow:
    carries = ", ".join(_traffic_names(purposes)) or "nothing"
    first_purpose = next((purpose for purpose in TRAFFIC if purpose in purposes), None)
    if nics[0].team:
        carries = f"Team: {carries}"
    elif first_purpose != "iscsi":  # "iSCSI" keeps its spelling.
        carries = capfirst(carries)
    names = ", ".join(nic.name for nic in nics)
    return PortRow(names, traffic_role(frozenset(purposes)), carries, _switches(nics))


def _purposes(plan: Plan, node: Node, nic: Nic) -> set[str]:
    purposes: set[str] = set()
    for connection in plan.connections_by_node[node.name.casefold()]:
        if nic in connection.nics:
            purposes.update(connection.network.purposes)
    for switch in plan.virtual_switches:
        uplinks = plan.nics_below(node, switch.name).nics
        if nic in uplinks:
            purposes.add("vm")
    return purposes


def _traffic_names(purposes: set[str]) -> list[str]:
    others = sorted(purposes - TRAFFIC.keys())
    names = [name for purpose, name in TRAFFIC.items() if purpose in purposes]
    return names + [
        lower_first(choices("Network", "purposes").get(purpose, purpose)) for purpose in others
    ]


def _switches(nics: list[Nic]) -> str:
    ends = (nic.switch or ("Direct" if nic.direct_cable else "None") for nic in nics)
    return ", ".join(dict.fromkeys(ends))

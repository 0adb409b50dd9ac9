"""Build the tables that present a suggested network layout: its networks and their NICs."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from ipaddress import ip_address

from planner.analysis.network_layout import LayoutChoice, LayoutProposal
from planner.analysis.network_layout.reasons import KEPT
from planner.core.formatting import join_names
from planner.core.grouping import by_key
from planner.core.labels import choices
from planner.core.plan import Plan, path
from planner.schema import Network, Nic, Node

NODES_APART = 8  # with more nodes than this, identical ones share a row


@dataclass(frozen=True, slots=True)
class NetworkRow:
    """A network in the suggested layout. ``state`` is "new", "filled in" or "kept"."""

    network: Network
    carries: str
    use: str
    state: str
    reason: str
    detail: str


@dataclass(frozen=True, slots=True)
class Carrier:
    """A column of the network layout table: a single NIC, or the NICs of one NIC team.

    ``above`` names the NIC team and virtual switch that are built on these NICs, and ``cables``
    names the physical switches that they connect to.
    """

    nics: tuple[str, ...]
    above: str
    cables: str

    @property
    def name(self) -> str:
        """Return the NIC names, shortened to fit a column header."""
        first, last = self.nics[0], self.nics[-1]
        if len(self.nics) < 3:
            return join_names(list(self.nics))
        if _are_consecutive(self.nics):
            return f"{first} to {last}"
        return f"{first} and {len(self.nics) - 1} more"


@dataclass(frozen=True, slots=True)
class CarriedNetwork:
    """A network on a NIC or team, with the node's IP address or a range for several nodes."""

    network: str
    address: str


@dataclass(frozen=True, slots=True)
class CarrierCell:
    """A table cell that lists a node's networks on one NIC or team."""

    carrier: str
    carried: list[CarriedNetwork]


@dataclass(frozen=True, slots=True)
class NodeRow:
    """A table row for one node or several identical nodes, with a cell per NIC or team."""

    name: str
    number: int
    cells: list[CarrierCell]


def network_rows(before: Plan, proposal: LayoutProposal) -> list[NetworkRow]:
    about = {c.subject: c for c in proposal.choices if c.subject and c.kind != "warning"}
    rows = []
    for network in proposal.plan.networks:
        choice = about.get(path("networks", network.name))
        old = before.network_by_name.get(network.name.casefold())
        changed = choice is not None and choice.kind == "set"
        state = "new" if old is None else "filled in" if changed else "kept"
        rows.append(
            NetworkRow(
                network,
                ", ".join(choices("Network", "purposes")[p] for p in network.purposes),
                choices("Network", "cluster_use").get(network.cluster_use, ""),
                state,
                choice.reason if choice else KEPT,
                choice.detail if choice and state == "filled in" else "",
            )
        )
    return rows


def other_choices(proposal: LayoutProposal) -> list[LayoutChoice]:
    """Return the settings of a suggested network layout, except for those of the networks.

    Both new and unchanged settings are included, but warnings are not.
    """
    return [
        choice
        for choice in proposal.choices
        if choice.kind != "warning" and not choice.subject.startswith("networks/")
    ]


def carriers(plan: Plan) -> list[Carrier]:
    """Return the distinct NICs and teams of all nodes, in NIC order."""
    by_names: dict[tuple[str, ...], Carrier] = {}
    for node in plan.nodes:
        for nics in _together(node):
            names = tuple(nic.name for nic in nics)
            key = tuple(name.casefold() for name in names)
            if key not in by_names:
                by_names[key] = Carrier(names, _above(plan, nics), _cables(plan, names))
    return list(by_names.values())


def _together(node: Node) -> list[list[Nic]]:
    groups: dict[str, list[Nic]] = {}
    for nic in node.nics:
        groups.setdefault(f"team {nic.team}".casefold() if nic.team else nic.name, []).append(nic)
    return list(groups.values())


def _above(plan: Plan, nics: list[Nic]) -> str:
    uplink = nics[0].team or nics[0].name
    switches = [
        s.name for s in plan.virtual_switches if (s.via or "").casefold() == uplink.casefold()
    ]
    return ", ".join([*([nics[0].team] if nics[0].team else []), *switches])


def _cables(plan: Plan, names: tuple[str, ...]) -> str:
    """Return the switches that the NICs connect to, or "" if they differ between nodes."""
    wanted = {name.casefold() for name in names}
    ends = {
        tuple(nic.switch for nic in node.nics if nic.name.casefold() in wanted)
        for node in plan.nodes
    }
    only = ends.pop() if len(ends) == 1 else ()
    return join_names(list(dict.fromkeys(end for end in only if end)))


def node_rows(plan: Plan, columns: list[Carrier]) -> list[NodeRow]:
    """Return a table row for each node, merging identical nodes if there are many."""
    cells = {
        node.name: [CarrierCell(column.name, _on(plan, node, column)) for column in columns]
        for node in plan.nodes
    }
    if len(plan.nodes) <= NODES_APART:
        return [NodeRow(name, 1, own) for name, own in cells.items()]
    identical = by_key(
        (repr([[each.network for each in cell.carried] for cell in own]), name)
        for name, own in cells.items()
    )
    return [
        NodeRow(_span(names), len(names), _merge_cells([cells[name] for name in names]))
        for names in identical.values()
    ]


def _on(plan: Plan, node: Node, column: Carrier) -> list[CarriedNetwork]:
    own = {name.casefold() for name in column.nics}
    met = [
        CarriedNetwork(connection.network.name, connection.interface.address or "")
        for connection in plan.connections_by_node[node.name.casefold()]
        if own & {nic.name.casefold() for nic in connection.nics}
    ]
    return [*met, *(CarriedNetwork(name, "") for name in _for_vms(plan, node, column))]


def _for_vms(plan: Plan, node: Node, column: Carrier) -> Iterable[str]:
    """Return labels that say how VMs use the NICs of a table column.

    If any VMs use one of the NICs as a dedicated NIC, the labels name those VMs. Otherwise, they
    name the VM-only networks, provided that the NICs belong to a virtual switch.
    """
    own = {name.casefold() for name in column.nics}
    alone = [vm for vm in plan.vms if vm.dedicated_nic and vm.dedicated_nic.casefold() in own]
    if alone:
        return [f"Dedicated to {vm.name}" for vm in alone]
    carries_vms = any(
        own & {nic.name.casefold() for nic in plan.nics_below(node, switch.name)[0]}
        for switch in plan.virtual_switches
    )
    return [n.name for n in plan.networks if carries_vms and n.purposes == ("vm",)]


def _span(names: list[str]) -> str:
    return names[0] if len(names) == 1 else f"{names[0]} to {names[-1]}"


def _merge_cells(rows: list[list[CarrierCell]]) -> list[CarrierCell]:
    """Merge the cells of identical nodes, showing addresses as a range from first to last."""
    spanned = []
    for column in zip(*rows, strict=True):
        carried = []
        for same in zip(*(cell.carried for cell in column), strict=True):
            given = sorted((each.address for each in same if each.address), key=ip_address_key)
            span = given[:1] if len(set(given)) < 2 else [f"{given[0]} to {given[-1]}"]
            carried.append(CarriedNetwork(same[0].network, "".join(span)))
        spanned.append(CarrierCell(column[0].carrier, carried))
    return spanned


def ip_address_key(address: str) -> tuple[int, int]:
    parsed = ip_address(address)
    return parsed.version, int(parsed)


def _are_consecutive(names: tuple[str, ...]) -> bool:
    """Return whether the names are numbered consecutively, such as NIC1, NIC2, NIC3."""
    matches = [re.fullmatch(r"(.*?)([0-9]{1,4})", name) for name in names]
    parts = [(match[1], int(match[2])) for match in matches if match]
    stem, start = parts[0] if parts else ("", 0)
    return parts == [(stem, start + index) for index in range(len(names))]

"""Builds the networks, teams and virtual switches for a table of what each port carries."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from string import ascii_uppercase
from typing import Any, NamedTuple

from planner.analysis.network_layout.hosts import SWITCH_NAME, new_switch
from planner.analysis.network_layout.networks import free_name
from planner.analysis.network_layout.requirements import storage_kind
from planner.core.grouping import by_key
from planner.core.plan import Plan, at_least
from planner.core.renaming import rename_all_references
from planner.designer.nic_cards import nic_kind
from planner.designer.port_traffic import TRAFFIC, Ports, Traffic, is_storage_path
from planner.designer.teaming import with_teaming
from planner.schema import Interface, Network, NicTeam, Node, VirtualSwitch

BETWEEN_NODES = {"cluster": "Heartbeat", "live_migration": "Live-Migration"}
LAN = frozenset({"management", "vm"})
FAST_GBPS = 10  # enough for storage and VMs, and for sharing a team with other traffic
PATHS = 2  # to the storage, and between two nodes of a mesh


class Wiring(NamedTuple):
    """Everything that decides a layout."""

    ports: Ports
    teaming: str
    is_direct: bool = False  # the storage paths are cables without a switch
    has_one_subnet: bool = False  # all iSCSI paths are on one network


def has_virtual_nics(plan: Plan) -> bool:
    """Return whether a host can have several adapters on one team or virtual switch."""
    return at_least(plan.oldest_version, "2012")


def wired(plan: Plan, wiring: Wiring) -> Plan:
    """Lay out a plan that has only the client's networks, and whose NICs are all free."""
    builder = _Builder(plan, wiring)
    groups = by_key(
        (traffic, name)
        for name, traffic in wiring.ports
        if traffic and not is_storage_path(traffic)
    )
    for traffic in sorted(groups, key=lambda traffic: [kind not in traffic for kind in TRAFFIC]):
        builder.add_group(traffic, groups[traffic])
    builder.add_storage_paths()
    return with_teaming(builder.result(), wiring.teaming)


class _Path(NamedTuple):
    """An adapter on which a node reaches the storage."""

    via: str
    traffic: Traffic


class _Builder:
    def __init__(self, plan: Plan, wiring: Wiring) -> None:
        self.plan, self.wiring, self.kind = plan, wiring, storage_kind(plan)
        self.networks = {network.name: network for network in plan.networks}
        self.lan = plan.networks_for("management")[0].name
        self.team_of: dict[str, str] = {}
        self.unbound = [
            switch for switch in plan.virtual_switches if switch.type in (None, "external")
        ]
        self.switches: list[VirtualSwitch] = []
        self.interfaces: dict[str, list[Interface]] = {node.name: [] for node in plan.nodes}
        self.shared_paths: list[_Path] = []

    def add_group(self, traffic: Traffic, nics: Sequence[str]) -> None:
        """Add the ports that carry the same traffic, as a team if there are several."""
        via, for_host = nics[0], traffic - {"vm"}
        if len(nics) > 1:
            via = free_name(_team_name(traffic), self.team_of.values())
            self.team_of |= dict.fromkeys(nics, via)
        if "vm" in traffic:
            via = self._add_switch(via, is_shared=bool(for_host))
        if via == nics[0] or not has_virtual_nics(self.plan):
            self._add_adapter(via, for_host)  # Without virtual NICs, it is all one network.
            return
        if "storage" in for_host:
            shared = for_host - LAN if self.kind == "smb" else frozenset({"storage"})
            self.shared_paths += [_Path(via, shared)] * len(nics)
            for_host -= shared
        for kind in TRAFFIC:
            self._add_adapter(via, for_host & {kind})

    def _add_switch(self, uplink: str, *, is_shared: bool) -> str:
        """Bind the plan's next virtual switch, which keeps its settings, or else a new one."""
        used_names = (
            virtual_switch.name for virtual_switch in (*self.plan.virtual_switches, *self.switches)
        )
        switch = new_switch(self.plan, free_name(SWITCH_NAME, used_names), uplink, is_shared)
        if self.unbound:
            existing = self.unbound.pop(0)
            switch = replace(
                existing,
                via=uplink,
                type=switch.type,
                allow_management_os=is_shared,
                bandwidth_mode=existing.bandwidth_mode or switch.bandwidth_mode,
            )
        self.switches.append(switch)
        return switch.name

    def _add_adapter(self, via: str, traffic: Traffic) -> None:
        if "management" in traffic:
            self._connect(self.lan, _Path(via, traffic), self.plan.nodes)
        elif "storage" in traffic:
            self.shared_paths.append(_Path(via, traffic))
        elif traffic:
            name = next(name for kind, name in BETWEEN_NODES.items() if kind in traffic)
            self._connect(free_name(name, self.networks), _Path(via, traffic), self.plan.nodes)

    def add_storage_paths(self) -> None:
        nodes, dedicated_paths = (
            self.plan.nodes,
            [_Path(*port) for port in self.wiring.ports if is_storage_path(port[1])],
        )
        paths = (
            self.shared_paths if self.wiring.is_direct else [*self.shared_paths, *dedicated_paths]
        )
        is_one = self.kind == "iscsi" and (self.wiring.has_one_subnet or len(paths) == 1)
        only = free_name("iSCSI", self.networks)
        for index, path in enumerate(dict.fromkeys(paths) if is_one else paths):
            self._connect(only if is_one else self._path_name(index), path, nodes)
        if self.wiring.is_direct and self.kind == "iscsi":  # Each cable is a network of its own.
            for number, node in enumerate(nodes, 1):
                for index, path in enumerate(dedicated_paths):
                    self._connect(self._path_name(index, str(number)), path, [node])
        elif self.wiring.is_direct:
            for index, cable in enumerate(_mesh(len(nodes), len(dedicated_paths)), len(paths)):
                name = self._path_name(index)
                for number, port in cable:
                    self._connect(name, dedicated_paths[port], [nodes[number]])

    def _path_name(self, index: int, node: str = "") -> str:
        name = (
            f"iSCSI-{ascii_uppercase[index]}{node}"
            if self.kind == "iscsi"
            else f"Storage-{index + 1}"
        )
        return free_name(name, self.networks)

    def _connect(self, name: str, path: _Path, nodes: Sequence[Node]) -> None:
        network = self.networks.get(name) or Network(name=name)
        added: Any = (
            self.kind if kind == "storage" else kind for kind in TRAFFIC if kind in path.traffic
        )
        self.networks[name] = replace(
            network, purposes=tuple(dict.fromkeys((*network.purposes, *added)))
        )
        for node in nodes:
            self.interfaces[node.name].append(Interface(network=name, via=path.via))

    def result(self) -> Plan:
        """Return the plan. The VMs of a virtual switch that has no ports left move to the first."""
        nodes = (
            replace(
                node,
                nics=tuple(replace(nic, team=self.team_of.get(nic.name)) for nic in node.nics),
                interfaces=tuple(self.interfaces[node.name]),
            )
            for node in self.plan.nodes
        )
        local_switches = (
            switch
            for switch in self.plan.virtual_switches
            if switch.type in ("internal", "private")
        )
        plan = replace(
            self.plan,
            networks=tuple(self.networks.values()),
            teams=tuple(NicTeam(name=name) for name in dict.fromkeys(self.team_of.values())),
            virtual_switches=(*self.switches, *local_switches),
            nodes=tuple(nodes),
        )
        moves = {virtual_switch.name: self.switches[0].name for virtual_switch in self.unbound}
        return rename_all_references(plan, "virtual_switches", moves) if moves else plan


def _team_name(traffic: Traffic) -> str:
    if "vm" not in traffic:
        return "Management-Team" if "management" in traffic else "Cluster-Team"
    return "Converged-Team" if traffic - LAN else "LAN-Team" if traffic == LAN else "VM-Team"


def _mesh(nodes: int, ports: int) -> Iterator[list[tuple[int, int]]]:
    """Yield the node and the port at both ends of each cable, joining all pairs in turn."""
    next_port = [0] * nodes
    for _ in range(ports):
        for pair in combinations(range(nodes), 2):
            if all(next_port[node] < ports for node in pair):
                yield [(node, next_port[node]) for node in pair]
                for node in pair:
                    next_port[node] += 1


def with_storage_apart(plan: Plan, peers: int) -> Ports:
    """Suggest a table in which the best ports carry the storage, and a team carries the rest.

    ``peers`` is the number of nodes that are cabled directly, or 1 with switches.
    """
    nics = plan.nodes[0].nics
    cards = by_key((nic.card, nic) for nic in nics)
    across_cards = sorted(nics, key=lambda nic: cards[nic.card].index(nic))
    kinds = by_key((nic_kind(nic), nic.name) for nic in across_cards)
    best = kinds[
        max(kinds, key=lambda kind: (len(kinds[kind]) >= peers, kind[1] != "none", kind[0]))
    ]
    has_room = len(best) >= PATHS * peers and len(nics) > PATHS * peers
    storage = best[-min(PATHS * peers if has_room else peers, len(nics) - 1) :]
    remaining = {
        kind: [name for name in names if name not in storage] for kind, names in kinds.items()
    }
    team_kind = max(remaining, key=lambda kind: (min(len(remaining[kind]), PATHS), kind[0]))
    # No network of a mesh reaches all nodes, so live migration uses the team if it is fast.
    on_team = LAN | {"live_migration"} if peers > 1 and team_kind[0] >= FAST_GBPS else LAN
    traffic = dict.fromkeys(storage, frozenset(TRAFFIC) - on_team) | dict.fromkeys(
        remaining[team_kind], on_team
    )
    return tuple((nic.name, traffic.get(nic.name, frozenset())) for nic in nics)

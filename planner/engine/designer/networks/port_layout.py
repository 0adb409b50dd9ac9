"""Builds the networks, teams and virtual switches for a table of what each port carries.

Ports with the same traffic form a team, which gets a virtual switch if it carries VMs. Storage
ports without management or VM traffic are not teamed, because each is a path of its own.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from string import ascii_uppercase
from typing import Any, NamedTuple

from planner.engine.analysis.network_layout.hosts import SWITCH_NAME, new_switch
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.analysis.network_layout.requirements import storage_kind
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.designer.networks.nic_cards import NicKind, nic_kind
from planner.engine.designer.networks.port_traffic import TRAFFIC, Ports, Traffic, is_storage_path
from planner.engine.designer.networks.teaming import with_teaming
from planner.engine.schema import Interface, Network, NicTeam, Node, VirtualSwitch

NETWORK_NAMES = {"cluster": "Heartbeat", "live_migration": "Live-Migration"}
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


def with_port_layout(plan: Plan, wiring: Wiring) -> Plan:
    """Lay out a plan that has only the client's networks, and whose NICs are all free."""
    builder = _LayoutBuilder(plan, wiring)
    nics_by_traffic = by_key(
        (traffic, name)
        for name, traffic in wiring.ports
        if traffic and not is_storage_path(traffic)
    )
    for traffic in sorted(nics_by_traffic, key=_traffic_order):
        builder.add_group(traffic, nics_by_traffic[traffic])
    builder.add_storage_paths()
    return with_teaming(builder.build_plan(), wiring.teaming)


def _traffic_order(traffic: Traffic) -> list[bool]:
    """Return a sort key that follows ``TRAFFIC``: management first, then VMs, and so on."""
    return [kind not in traffic for kind in TRAFFIC]


class _Adapter(NamedTuple):
    """A host's connection to one network, ``via`` a NIC, a team or a virtual switch."""

    via: str
    traffic: Traffic


class _LayoutBuilder:
    """Collects the networks, teams, virtual switches and host interfaces of a layout."""

    def __init__(self, plan: Plan, wiring: Wiring) -> None:
        self.plan = plan
        self.wiring = wiring
        self.storage_kind = storage_kind(plan)
        self.lan_name = plan.networks_for("management")[0].name
        self.networks = {network.name: network for network in plan.networks}
        self.team_by_nic: dict[str, str] = {}
        self.unbound_switches = [
            switch for switch in plan.virtual_switches if switch.type in (None, "external")
        ]
        self.bound_switches: list[VirtualSwitch] = []
        self.interfaces: dict[str, list[Interface]] = {node.name: [] for node in plan.nodes}
        # The storage paths on ports that also carry management or VM traffic
        self.shared_paths: list[_Adapter] = []

    def add_group(self, traffic: Traffic, nics: Sequence[str]) -> None:
        """Add the ports that carry the same traffic, as a team if there are several.

        The layers are NIC, team and virtual switch. The host connects ``via`` the topmost one.
        """
        host_traffic = traffic - {"vm"}
        via = nics[0]
        if len(nics) > 1:
            via = free_name(_team_name(traffic), self.team_by_nic.values())
            self.team_by_nic |= dict.fromkeys(nics, via)
        if "vm" in traffic:
            via = self._add_switch(via, is_shared_with_host=bool(host_traffic))

        is_plain_nic = via == nics[0]
        if is_plain_nic or not has_virtual_nics(self.plan):
            self._add_adapter(via, host_traffic)  # Without virtual NICs, it is all one network.
        else:
            self._add_virtual_nics(via, host_traffic, port_count=len(nics))

    def _add_switch(self, uplink: str, *, is_shared_with_host: bool) -> str:
        """Bind the plan's next virtual switch, which keeps its settings, or else a new one."""
        used_names = [switch.name for switch in (*self.plan.virtual_switches, *self.bound_switches)]
        name = free_name(SWITCH_NAME, used_names)
        switch = new_switch(self.plan, name, uplink, is_shared_with_host)
        if self.unbound_switches:
            existing = self.unbound_switches.pop(0)
            switch = replace(
                existing,
                via=uplink,
                type=switch.type,
                allow_management_os=is_shared_with_host,
                bandwidth_mode=existing.bandwidth_mode or switch.bandwidth_mode,
            )
        self.bound_switches.append(switch)
        return switch.name

    def _add_virtual_nics(self, via: str, traffic: Traffic, port_count: int) -> None:
        """Add one virtual NIC for each type of traffic, but one per port for the storage."""
        if "storage" in traffic:
            # SMB networks also carry the heartbeat and live migration.
            path_traffic = traffic - LAN if self.storage_kind == "smb" else frozenset({"storage"})
            self.shared_paths += [_Adapter(via, path_traffic)] * port_count
            traffic -= path_traffic
        for kind in TRAFFIC:
            if kind in traffic:
                self._add_adapter(via, frozenset({kind}))

    def _add_adapter(self, via: str, traffic: Traffic) -> None:
        adapter = _Adapter(via, traffic)
        if "management" in traffic:
            self._connect(self.lan_name, adapter, self.plan.nodes)
        elif "storage" in traffic:
            self.shared_paths.append(adapter)
        elif traffic:
            name = next(name for kind, name in NETWORK_NAMES.items() if kind in traffic)
            self._connect(free_name(name, self.networks), adapter, self.plan.nodes)

    def add_storage_paths(self) -> None:
        """Add the storage networks, after all groups have been added."""
        dedicated_paths = [
            _Adapter(nic, traffic) for nic, traffic in self.wiring.ports if is_storage_path(traffic)
        ]
        if not self.wiring.is_direct:
            self._add_switched_paths(self.shared_paths + dedicated_paths)
            return
        self._add_switched_paths(self.shared_paths)
        if self.storage_kind == "iscsi":
            self._add_cables_to_array(dedicated_paths)
        else:
            self._add_cables_between_nodes(dedicated_paths)

    def _add_switched_paths(self, paths: list[_Adapter]) -> None:
        has_one_network = self.wiring.has_one_subnet or len(paths) == 1
        if self.storage_kind == "iscsi" and has_one_network:
            name = free_name("iSCSI", self.networks)
            for path in dict.fromkeys(paths):  # A team joins the network only once.
                self._connect(name, path, self.plan.nodes)
        else:
            for index, path in enumerate(paths):
                self._connect(self._storage_network_name(index), path, self.plan.nodes)

    def _add_cables_to_array(self, paths: list[_Adapter]) -> None:
        """Add a network for each direct iSCSI cable, such as iSCSI-A1 for the first node."""
        for node_number, node in enumerate(self.plan.nodes, 1):
            for index, path in enumerate(paths):
                self._connect(self._storage_network_name(index, str(node_number)), path, [node])

    def _add_cables_between_nodes(self, paths: list[_Adapter]) -> None:
        """Add a network for each cable of a switchless mesh."""
        cables = _mesh_cables(len(self.plan.nodes), len(paths))
        for index, cable in enumerate(cables, start=len(self.shared_paths)):
            name = self._storage_network_name(index)
            for node_index, port_index in cable:
                self._connect(name, paths[port_index], [self.plan.nodes[node_index]])

    def _storage_network_name(self, index: int, suffix: str = "") -> str:
        if self.storage_kind == "iscsi":
            return free_name(f"iSCSI-{ascii_uppercase[index]}{suffix}", self.networks)
        return free_name(f"Storage-{index + 1}", self.networks)

    def _connect(self, network_name: str, adapter: _Adapter, nodes: Sequence[Node]) -> None:
        """Connect nodes to a new or existing network, and add their traffic to its purposes."""
        network = self.networks.get(network_name) or Network(name=network_name)
        purposes: list[Any] = list(network.purposes)
        for kind in TRAFFIC:
            if kind in adapter.traffic:
                purposes.append(self.storage_kind if kind == "storage" else kind)
        self.networks[network_name] = replace(network, purposes=tuple(dict.fromkeys(purposes)))
        for node in nodes:
            self.interfaces[node.name].append(Interface(network=network_name, via=adapter.via))

    def build_plan(self) -> Plan:
        """Return the plan. The VMs of a virtual switch that has no ports left move to the first."""
        nodes = []
        for node in self.plan.nodes:
            nics = tuple(replace(nic, team=self.team_by_nic.get(nic.name)) for nic in node.nics)
            nodes.append(replace(node, nics=nics, interfaces=tuple(self.interfaces[node.name])))
        local_switches = [
            switch
            for switch in self.plan.virtual_switches
            if switch.type in ("internal", "private")
        ]
        plan = replace(
            self.plan,
            networks=tuple(self.networks.values()),
            teams=tuple(NicTeam(name=name) for name in dict.fromkeys(self.team_by_nic.values())),
            virtual_switches=(*self.bound_switches, *local_switches),
            nodes=tuple(nodes),
        )
        renames = {switch.name: self.bound_switches[0].name for switch in self.unbound_switches}
        return rename_all_references(plan, "virtual_switches", renames) if renames else plan


def _team_name(traffic: Traffic) -> str:
    if traffic == {"vm"}:
        return "VM-Team"
    if traffic == LAN:
        return "LAN-Team"
    if "vm" in traffic:
        return "Converged-Team"
    return "Management-Team" if "management" in traffic else "Cluster-Team"


def _mesh_cables(node_count: int, port_count: int) -> Iterator[list[tuple[int, int]]]:
    """Yield the (node index, port index) at both ends of each cable, joining all pairs in turn."""
    next_port = [0] * node_count
    for _ in range(port_count):
        for pair in combinations(range(node_count), 2):
            if all(next_port[node] < port_count for node in pair):
                yield [(node, next_port[node]) for node in pair]
                for node in pair:
                    next_port[node] += 1


def with_storage_apart(plan: Plan, peers: int) -> Ports:
    """Suggest a table in which the best ports carry the storage, and a team carries the rest.

    ``peers`` is the number of nodes that are cabled directly, or 1 with switches.
    """
    nics = plan.nodes[0].nics
    nics_by_card = by_key((nic.card, nic) for nic in nics)
    # The first port of every card, then the second, so that neighbors are on different cards
    alternating_cards = sorted(nics, key=lambda nic: nics_by_card[nic.card].index(nic))
    ports_by_kind = by_key((nic_kind(nic), nic.name) for nic in alternating_cards)
    storage_ports = _choose_storage_ports(ports_by_kind, peers, max_count=len(nics) - 1)
    team_ports, team_gbps = _choose_team_ports(ports_by_kind, storage_ports)

    team_traffic = LAN
    if peers > 1 and team_gbps >= FAST_GBPS:
        team_traffic = LAN | {"live_migration"}  # No network of a mesh reaches all nodes.
    traffic_by_port = dict.fromkeys(team_ports, team_traffic)
    traffic_by_port |= dict.fromkeys(storage_ports, frozenset(TRAFFIC) - team_traffic)
    return tuple((nic.name, traffic_by_port.get(nic.name, frozenset())) for nic in nics)


def _choose_storage_ports(
    ports_by_kind: dict[NicKind, list[str]], peers: int, max_count: int
) -> list[str]:
    """Return the last ports of the best kind: two for each peer if possible, and otherwise one."""

    def suitability(kind: NicKind) -> tuple[bool, bool, float]:
        speed_gbps, rdma = kind
        reaches_all_peers = len(ports_by_kind[kind]) >= peers
        return reaches_all_peers, rdma != "none", speed_gbps

    ports = ports_by_kind[max(ports_by_kind, key=suitability)]
    count = PATHS * peers
    if count > min(len(ports), max_count):
        count = min(peers, max_count)
    return ports[-count:]


def _choose_team_ports(
    ports_by_kind: dict[NicKind, list[str]], storage_ports: list[str]
) -> tuple[list[str], float]:
    """Return the remaining ports of one kind, and their speed. Redundancy comes before speed."""

    def free_ports(kind: NicKind) -> list[str]:
        return [port for port in ports_by_kind[kind] if port not in storage_ports]

    def suitability(kind: NicKind) -> tuple[bool, bool, float]:
        speed_gbps, _ = kind
        port_count = len(free_ports(kind))
        is_usable = port_count > 0
        is_redundant = port_count > 1
        return is_usable, is_redundant, speed_gbps

    best_kind = max(ports_by_kind, key=suitability)
    speed_gbps, _ = best_kind
    return free_ports(best_kind), speed_gbps

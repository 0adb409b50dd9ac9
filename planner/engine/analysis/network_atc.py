"""Derives Network ATC intents from the planned NICs, and the names that Network ATC assigns."""

import re
from collections import Counter
from collections.abc import Hashable
from dataclasses import dataclass, replace

from planner.engine.analysis.new_cluster import upgraded_from
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.accepted_findings import move_accepted
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.schema import Network, Nic, Node, VirtualSwitch

INTENT_SWITCH_NAME = re.compile(r"(?:Converged|Compute)Switch\((?P<intent>.+)\)", re.IGNORECASE)
STORAGE = {"smb", "cluster", "live_migration"}  # the traffic that a storage intent carries


@dataclass(frozen=True, slots=True)
class Intent:
    """A Network ATC intent, with its NICs and the traffic that they carry.

    ``storage`` lists the network of each NIC, in the same order. If ``virtual_switch`` is set, the
    NICs are its uplinks and also carry VM traffic.
    """

    name: str
    nics: tuple[str, ...]
    virtual_switch: VirtualSwitch | None = None
    management: Network | None = None
    storage: tuple[Network, ...] = ()

    @property
    def types(self) -> tuple[str, ...]:
        users = {
            "Management": self.management,
            "Compute": self.virtual_switch,
            "Storage": self.storage,
        }
        return tuple(name for name, user in users.items() if user)

    @property
    def switch_name(self) -> str:
        """Return the name that Network ATC gives to the intent's virtual switch."""
        kind = "Compute" if self.types == ("Compute",) else "Converged"
        return f"{kind}Switch({self.name})"


def uses_network_atc(plan: Plan) -> bool:
    """Return whether Network ATC sets up the network, which it never does for an upgrade."""
    is_selected = plan.network_setup == "network_atc"
    return is_selected and at_least(plan.oldest_version, "2025") and upgraded_from(plan) is None


def typical_node(plan: Plan) -> Node | None:
    """Return the first node with the most common NIC configuration, or None without nodes.

    The nodes' names decide a tie, so that their order does not.
    """
    counts = Counter(map(_nic_configuration, sorted(plan.nodes, key=lambda node: node.name)))
    most_common = max(counts, key=counts.__getitem__, default=None)
    return next((node for node in plan.nodes if _nic_configuration(node) == most_common), None)


def _nic_configuration(node: Node) -> Hashable:
    return tuple((nic.name, nic.model, nic.speed_gbps) for nic in node.nics)


@once_per_plan
def intents(plan: Plan) -> tuple[Intent, ...]:
    """Return the Network ATC intents: one per external virtual switch and one for storage NICs."""
    node = typical_node(plan)
    if node is None:
        return ()
    all_intents = [
        _switch_intent(plan, node, switch)
        for switch in plan.virtual_switches
        if switch.via and switch.type in ("external", None)
    ]
    if storage_intent := _storage_intent(plan, node):
        all_intents.append(storage_intent)
    return tuple(all_intents)


def _storage_intent(plan: Plan, node: Node) -> Intent | None:
    """Return the intent for the storage NICs that are in no team or virtual switch, if any."""
    connections = [
        connection
        for connection in plan.connections_by_node[node.name.casefold()]
        if connection.virtual_switch is None and connection.team is None and _is_storage(connection)
    ]
    nics = []
    networks = []
    for nic in node.nics:
        nic_networks = [connection.network for connection in connections if nic in connection.nics]
        if nic_networks:
            nics.append(nic.name)
            networks += nic_networks
    return Intent("Storage", tuple(nics), storage=tuple(networks)) if nics else None


def _switch_intent(plan: Plan, node: Node, switch: VirtualSwitch) -> Intent:
    management, storage = _switch_connections(plan, node, switch)
    return Intent(
        intent_name(switch),
        tuple(nic.name for nic in plan.nics_below(node, switch.name).nics),
        switch,
        management[0].network if management else None,
        tuple(connection.network for connection in storage),
    )


def intent_name(switch: VirtualSwitch) -> str:
    """Derive an intent's name from the name of its virtual switch."""
    match = INTENT_SWITCH_NAME.fullmatch(switch.name)
    return match["intent"] if match else re.sub(r"[^\w-]+", "_", switch.name).strip("_")


def _switch_connections(
    plan: Plan, node: Node, switch: VirtualSwitch
) -> tuple[list[Connection], list[Connection]]:
    """Return a node's management and storage connections that use a virtual switch."""
    connections = [
        connection
        for connection in plan.connections_by_node[node.name.casefold()]
        if connection.virtual_switch is switch
    ]
    management = [
        connection for connection in connections if "management" in connection.network.purposes
    ]
    storage = [connection for connection in connections if _is_storage(connection)]
    return management, storage


def _is_storage(connection: Connection) -> bool:
    """Return whether a connection suits a storage intent, which needs RDMA and excludes iSCSI."""
    purposes = set(connection.network.purposes)
    fits = bool(purposes & STORAGE) and not purposes & {"management", "iscsi"}
    return fits and bool(connection.nics) and all(map(has_rdma, connection.nics))


def has_rdma(nic: Nic) -> bool:
    return nic.rdma not in (None, "none", "infiniband")


def host_adapter(plan: Plan, connection: Connection) -> str | None:
    """Return the name of the host adapter that Network ATC creates for a connection, if any."""
    switch = connection.virtual_switch
    if switch is None:
        return None
    management, storage = _switch_connections(plan, connection.node, switch)
    if management and connection == management[0]:
        return f"vManagement({intent_name(switch)})"
    # The first storage network belongs to the switch's first NIC, the second to its second NIC.
    for storage_connection, nic in zip(storage, connection.nics, strict=False):
        if storage_connection == connection:
            return f"vSMB({intent_name(switch)}#{nic.name})"
    return None


def with_network_atc(plan: Plan) -> Plan:
    """Return the plan converted to use Network ATC.

    Virtual switches get the names that Network ATC assigns, their teams become SET teams, and
    bandwidth weights are removed.
    """
    new_names = {}
    uplinks = set()
    for intent in intents(plan):
        if intent.virtual_switch:
            new_names[intent.virtual_switch.name] = intent.switch_name
            uplinks.add((intent.virtual_switch.via or "").casefold())

    switches = list(plan.virtual_switches)
    for index, switch in enumerate(switches):
        if switch.name in new_names:
            switches[index] = replace(switch, name=new_names[switch.name], bandwidth_mode="none")
    teams = list(plan.teams)
    for index, team in enumerate(teams):
        if team.name.casefold() in uplinks:
            teams[index] = replace(team, kind="set", mode="switch_independent")
    networks = plan.networks
    if new_names:
        networks = tuple(replace(network, bandwidth_weight=None) for network in networks)

    plan = replace(
        plan,
        network_setup="network_atc",
        networks=networks,
        teams=tuple(teams),
        virtual_switches=tuple(switches),
    )
    plan = rename_all_references(plan, "virtual_switches", new_names)
    moves = [
        (path("virtual_switches", old), path("virtual_switches", new))
        for old, new in new_names.items()
    ]
    return move_accepted(plan, moves)

"""Rules about cables: switch ports, direct cables and ports of converged adapters."""

from collections import Counter
from collections.abc import Iterator
from itertools import chain

from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import (
    certainly_direct,
    is_direct,
    physical_port,
    ports,
)
from planner.engine.core.paths import part_at, path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import storage_network_nics
from planner.engine.rules.queries.nodes import is_stretched
from planner.engine.rules.queries.storage import uses_s2d
from planner.engine.schema import ArrayPort, Hba, Network, Nic, Node


@once_per_plan
def _ports_with_switch_port(plan: Plan) -> list[CabledPort]:
    """Return the node, BMC and array ports for which the plan names a switch and a switch port.

    On a converged adapter, several NICs or HBAs share one physical port and its cable, so only the
    first of them is returned. A NIC or HBA is left out if its ``port`` field is set but its
    ``card`` field is not.
    """
    cabled: dict[tuple[str, ...], CabledPort] = {}
    for port in cabled_ports(plan):
        part = part_at(plan, port.place)
        lacks_card = isinstance(part, Nic | Hba) and bool(part.port) and not part.card
        if port.switch and port.switch_port and not lacks_card:
            cabled.setdefault(port.socket, port)
    return list(cabled.values())


@rule(
    Level.RISK,
    title="Switch port assigned twice",
    why=(
        "If two cables are assigned to the same switch port, one of them will end up in an "
        "undocumented port."
    ),
    remedy="Assign a separate switch port to each NIC, HBA port, BMC and array port.",
    source=source("DERIVED"),
    applies=lambda plan: bool(_ports_with_switch_port(plan)),
)
def port_taken_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each switch port that has more than one cable assigned to it."""
    ports_by_switch_port: dict[tuple[str, str], list[CabledPort]] = {}
    for port in _ports_with_switch_port(plan):
        key = ((port.switch or "").casefold(), _normalize_port_name(port.switch_port))
        ports_by_switch_port.setdefault(key, []).append(port)
    for (switch_name, _), device_ports in ports_by_switch_port.items():
        switch = plan.switch_by_name.get(switch_name)
        cables = _one_port_per_cable(plan, device_ports)
        if switch is not None and len(cables) > 1:
            names = join_names(f"{port.name} on {port.device.name}" for port in cables)
            message = (
                f"Port {device_ports[0].switch_port} on switch {switch.name} is assigned to more "
                f"than one connection: {names}."
            )
            yield Problem(path("switches", switch.name), message)


def _normalize_port_name(text: str | None) -> str:
    return " ".join((text or "").split()).casefold()


def _one_port_per_cable(plan: Plan, device_ports: list[CabledPort]) -> list[CabledPort]:
    """Return the device ports in ``device_ports``, keeping only one of those that share a cable.

    ``device_ports`` lists the ports that the plan connects to the same switch port. The BMCs of a
    chassis can share a cable, and so can a storage controller's interfaces in different VLANs.
    """
    port_by_cable: dict[tuple[str, ...], CabledPort] = {}
    ports_seen: Counter[tuple[str, ...]] = Counter()
    for port in device_ports:
        part = part_at(plan, port.place)
        cable_key = port.socket
        if isinstance(part, Node) and part.chassis:
            cable_key = ("chassis", part.chassis.casefold())
        elif isinstance(part, ArrayPort) and part.controller and part.network:
            # A controller's first port in each network uses cable 1, its second cable 2, and so on.
            controller = (port.device.name, part.controller.casefold())
            controller_network = (*controller, part.network.casefold())
            ports_seen[controller_network] += 1
            cable_key = (*controller, str(ports_seen[controller_network]))
        port_by_cable.setdefault(cable_key, port)
    return list(port_by_cable.values())


@rule(
    Level.ADVICE,
    title="Node cabled to a switch in another site",
    why=(
        "Connecting a node to a switch in another site requires a separate link between the sites. "
        "If only one node is connected this way, it usually indicates a cabling error."
    ),
    remedy=(
        "Select a switch in the same site as the node, or confirm that a separate link between "
        "the sites is available."
    ),
    source=source("PRACTICE"),
    applies=lambda plan: is_stretched(plan) and any(switch.site for switch in plan.switches),
)
def switch_of_another_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that is cabled to a switch in another site.

    A node is exempt if all nodes in its site are cabled that way. Report an open question if a
    switch's site is not set. The quorum vote rules report the open question if a node's site is not
    set.
    """
    switches_by_node = {node.name: _switches(plan, node) for node in plan.nodes}
    nodes_by_site = by_key((node.site.casefold(), node.name) for node in plan.nodes if node.site)
    for name in dict.fromkeys(chain.from_iterable(switches_by_node.values())):
        if plan.switch_by_name[name.casefold()].site is None:
            yield Unknown(path("switches", name), "site")
    for node in plan.nodes:
        if not node.site:
            continue
        site_nodes = nodes_by_site[node.site.casefold()]
        for name in switches_by_node[node.name]:
            switch_site = plan.switch_by_name[name.casefold()].site
            if not switch_site or switch_site.casefold() == node.site.casefold():
                continue
            serves_whole_site = all(name in switches_by_node[other] for other in site_nodes)
            if not serves_whole_site:
                message = (
                    f"{node.name} is in site {node.site} but is cabled to switch {name} in "
                    f"site {switch_site}."
                )
                yield Problem(path("nodes", node.name), message)


def _switches(plan: Plan, node: Node) -> tuple[str, ...]:
    """Return the names of the switches that the node is cabled to, as spelled in the plan."""
    switches = dict.fromkeys(port.switch.casefold() for port in ports(node) if port.switch)
    return tuple(plan.switch_by_name[key].name for key in switches if key in plan.switch_by_name)


@rule(
    Level.ADVICE,
    title="Directly cabled port also assigned to a switch",
    why=(
        "A direct cable runs straight to another node or to the storage array, so a port cannot "
        "be both directly cabled and connected to a switch."
    ),
    remedy="Clear “Switch” for the port, or set “Direct cable” to No.",
    source=source("DERIVED"),
    applies=lambda plan: any(port.direct_cable for node in plan.nodes for port in ports(node)),
)
def direct_cable_into_a_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        port_labels = [
            f"{port.name} ({port.switch})"
            for port in ports(node)
            if port.direct_cable and port.switch
        ]
        if port_labels:
            message = (
                f"The following ports on {node.name} are marked as directly cabled but are also "
                f"assigned to a switch: {join_names(port_labels)}."
            )
            yield Problem(path("nodes", node.name), message)


@once_per_plan
def _inter_node_nics(plan: Plan) -> list[tuple[Network, Connection, Nic]]:
    """Return (network, connection, NIC) for each NIC on a cluster or live migration network.

    iSCSI networks are left out. So are Storage Spaces Direct storage NICs, whose full mesh has its
    own rule.
    """
    storage_nics = storage_network_nics(plan) if uses_s2d(plan) else {}
    return [
        (network, connection, nic)
        for network in plan.networks_for("cluster", "live_migration")
        for connection in plan.connections_by_network[network.name.casefold()]
        for nic in connection.nics
        if "iscsi" not in network.purposes and (connection.node.name, nic.name) not in storage_nics
    ]


@rule(
    Level.BLOCKER,
    title="Not enough direct cables between nodes",
    why="Without a switch, each node needs a direct cable to every other node.",
    remedy="Add cables until each node is connected to every other node, or use a switch.",
    source=source("DERIVED"),
    applies=lambda plan: any(is_direct(nic) for _, _, nic in _inter_node_nics(plan)),
)
def too_few_direct_cables(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each switchless network in which a node has too few cables to reach all the others.

    If some NICs on the network are connected to a switch, a NIC whose switch is not set is not
    assumed to be cabled directly. An open question asks for its switch instead.
    """
    unknown: dict[str, None] = {}
    networks_with_switch = {
        network.name for network, _, nic in _inter_node_nics(plan) if nic.switch
    }
    ports_by_network: dict[str, dict[str, set[tuple[str, str]]]] = {}
    maybe_switched: set[tuple[str, str]] = set()  # (network name, node name)
    for network, connection, nic in _inter_node_nics(plan):
        node = connection.node.name
        ports_by_node = ports_by_network.setdefault(network.name, {})
        ports_by_node.setdefault(node, set()).add(physical_port(nic))
        if certainly_direct(nic, network.name in networks_with_switch):
            continue
        maybe_switched.add((network.name, node))
        if is_direct(nic):  # It only looks direct, because it has a switch port but no switch.
            unknown[path("nodes", node, "nics", nic.name)] = None
    for name, ports_by_node in ports_by_network.items():
        node_count = len(ports_by_node)
        cables_needed = node_count - 1
        short_nodes = [
            node
            for node, node_ports in ports_by_node.items()
            if (name, node) not in maybe_switched and len(node_ports) < cables_needed
        ]
        if short_nodes:
            verb = "does" if len(short_nodes) == 1 else "do"
            message = (
                f"The {name} network connects {node_count} nodes, but {join_names(short_nodes)} "
                f"{verb} not have enough direct cables to reach all the other nodes."
            )
            yield Problem(path("networks", name), message)
    for subject in unknown:
        yield Unknown(subject, "switch")


@rule(
    Level.RISK,
    title="Multiple cables assigned to one physical port",
    why=(
        "NICs and HBAs that share a physical port on a converged adapter must also share a single "
        "cable."
    ),
    remedy=(
        "Use the same “Switch” and “Switch port” values for all devices that share the physical "
        "port, or correct “Card port”."
    ),
    source=source("DERIVED"),
    applies=lambda plan: any(port.port for node in plan.nodes for port in ports(node)),
)
def one_port_two_cables(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each converged adapter port for which the plan specifies more than one cable.

    The NICs and HBAs that share a physical port must name the same switch and switch port.
    """
    for node in plan.nodes:
        devices = by_key((physical_port(port), port) for port in ports(node) if port.switch)
        for sharing_ports in devices.values():
            switches = {(port.switch or "").casefold() for port in sharing_ports}
            numbers = {port.switch_port.casefold() for port in sharing_ports if port.switch_port}
            if len(switches) > 1 or len(numbers) > 1:
                ends = dict.fromkeys(map(_describe_cable, sharing_ports))
                message = (
                    f"Multiple cables are assigned to the same physical port on {node.name}: "
                    f"{join_names(ends)}."
                )
                yield Problem(path("nodes", node.name), message)


def _describe_cable(port: Nic | Hba) -> str:
    end = " port ".join(filter(None, (port.switch, port.switch_port)))
    return f"{port.name} to {end}"

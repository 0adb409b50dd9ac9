"""Reads the ports of nodes and arrays, and the cables between the devices that are shown."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from planner.engine.analysis.connections.cabled_ports import BMC, CabledPort, cabled_ports
from planner.engine.analysis.connections.direct_cables import direct_partners, spare_array_ports
from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links, uplinks
from planner.engine.analysis.connections.switch_networks import link_networks
from planner.engine.analysis.failures import Component, FailureResult
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port, ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.diagrams.cluster.model import CLIENT_NETWORK, Cable, Port, Role
from planner.engine.diagrams.failure_overlay import FailureOverlay
from planner.engine.schema import ArrayPort, Hba, Nic, Node, StorageArray, Switch

STORAGE_TRAFFIC = frozenset({"iscsi", "smb", "fibre_channel", "fcoe", "sas"})
CLUSTER_TRAFFIC = frozenset({"cluster", "live_migration"})
MAX_PARALLEL_CABLES = 4  # more than these would not fit between two switches


@once_per_plan
def _cabled_ports_by_id(plan: Plan) -> Mapping[str, CabledPort]:
    return {port.subject: port for port in cabled_ports(plan)}


def port_id(node: Node, adapter: Nic | Hba) -> str:
    return path("nodes", node.name, "nics" if isinstance(adapter, Nic) else "hbas", adapter.name)


def switch_id(switch: Switch) -> str:
    return path("switches", switch.name)


def node_ports(plan: Plan, node: Node, failure: FailureResult | None) -> tuple[Port, ...]:
    """Return a node's physical ports. A NIC and an HBA on a converged adapter share one."""
    sockets = by_key((physical_port(adapter), adapter) for adapter in ports(node))
    return tuple(_node_port(plan, node, adapters, failure) for adapters in sockets.values())


def _node_port(
    plan: Plan, node: Node, adapters: Sequence[Nic | Hba], failure: FailureResult | None
) -> Port:
    """Return the physical port that the ``adapters`` share."""
    cabled_adapter = next((adapter for adapter in adapters if adapter.switch), adapters[0])
    subject = port_id(node, cabled_adapter)
    hbas = [adapter for adapter in adapters if isinstance(adapter, Hba)]
    protocols = {hba.kind for hba in hbas if hba.kind}
    traffic = _traffic(plan, _cabled_ports_by_id(plan)[subject]) | protocols
    names = " and ".join(adapter.name for adapter in adapters)
    socket = (node.name.casefold(), physical_port(cabled_adapter))
    return Port(
        id=subject,
        title=f"{names} on {node.name}",
        role="storage" if isinstance(adapters[-1], Hba) else traffic_role(traffic),
        traffic=traffic,
        failed=failure is not None and socket in failure.broken.sockets,
        component=_selectable_component(node, adapters, failure),
    )


def _selectable_component(
    node: Node, adapters: Sequence[Nic | Hba], failure: FailureResult | None
) -> Component:
    """Return the port's failed adapter, so that selecting it restores it, or else its first."""
    components = [
        Component("nic" if isinstance(adapter, Nic) else "hba", (node.name, adapter.name))
        for adapter in adapters
    ]
    for component in components:
        if failure and component in failure.parts:
            return component
    return components[0]


def array_port(plan: Plan, array: StorageArray, port: ArrayPort) -> Port:
    subject = path("storage", "arrays", array.name, "ports", port.name)
    traffic = frozenset(filter(None, [plan.type_of(array)]))
    return Port(subject, f"{port.name} on {array.name}", "storage", traffic)


def _traffic(plan: Plan, port: CabledPort) -> frozenset[str]:
    traffic: set[str] = set()
    for kind, name in port.uses:
        if kind == "virtual switch":
            traffic.add("vm")
        elif kind == "network" and (network := plan.network_by_name.get(name.casefold())):
            traffic.update(network.purposes)
    return frozenset(traffic)


def traffic_role(traffic: frozenset[str]) -> Role:
    if not traffic:
        return "spare"
    if traffic & STORAGE_TRAFFIC:
        return "storage"
    return "cluster" if traffic <= CLUSTER_TRAFFIC else "lan"


@once_per_plan
def drawn_switches(plan: Plan) -> tuple[Switch, ...]:
    """Return the plan's switches, Fibre Channel last, except those that serve only the BMCs."""
    bmc_switches = set()
    data_switches = set()
    for port in cabled_ports(plan):
        if not port.switch or isinstance(port.device, Switch):
            continue
        if (BMC, "") in port.uses:
            bmc_switches.add(port.switch.casefold())
        else:
            data_switches.add(port.switch.casefold())
    hidden_names = bmc_switches - data_switches
    switches = [switch for switch in plan.switches if switch.name.casefold() not in hidden_names]
    return tuple(sorted(switches, key=lambda switch: switch.kind == "fibre_channel"))


def read_cables(
    plan: Plan, visible_ports: Sequence[Port], down_ports: Collection[str], damage: FailureOverlay
) -> tuple[Cable, ...]:
    """Return the cables of the ``visible_ports``, the links between switches and the uplinks.

    ``down_ports`` holds the IDs of the ports that are down.
    """
    return (*_port_cables(plan, visible_ports, down_ports, damage), *_switch_cables(plan, damage))


def _port_cables(
    plan: Plan, visible_ports: Sequence[Port], down_ports: Collection[str], damage: FailureOverlay
) -> Iterator[Cable]:
    order = {port.id: index for index, port in enumerate(visible_ports)}
    for port in visible_ports:
        cabled = _cabled_ports_by_id(plan)[port.id]
        switch = plan.switch_by_name.get((cabled.switch or "").casefold())
        partner = direct_partners(plan).get(port.id)
        down = port.id in down_ports
        if switch:
            down |= bool(damage.switch(switch.name))
            down |= _are_sites_cut_off(plan, damage, cabled.device, switch)
            yield Cable(port.id, switch_id(switch), port.role, down)
        elif partner and partner.subject in order:
            down |= partner.subject in down_ports
            down |= _are_sites_cut_off(plan, damage, cabled.device, partner.device)
            if order[port.id] < order[partner.subject]:  # only one of the two ends yields it
                yield Cable(port.id, partner.subject, port.role, down)
        elif port.role != "spare" and port.id not in spare_array_ports(plan):
            yield Cable(port.id, None, port.role, down)


def _switch_cables(plan: Plan, damage: FailureOverlay) -> Iterator[Cable]:
    drawn = {switch.name: switch for switch in drawn_switches(plan)}
    for link in switch_links(plan):
        if link.a in drawn and link.b in drawn:
            first, second = drawn[link.a], drawn[link.b]
            has_failed_end = bool(damage.switch(first.name) or damage.switch(second.name))
            down = has_failed_end or _are_sites_cut_off(plan, damage, first, second)
            role = _link_role(plan, link, first, second)
            cable = Cable(switch_id(first), switch_id(second), role, down)
            yield from [cable] * min(link.cables, MAX_PARALLEL_CABLES)
    for uplink in uplinks(plan):
        if uplink.switch in drawn:
            down = bool(damage.switch(uplink.switch))
            cable = Cable(switch_id(drawn[uplink.switch]), CLIENT_NETWORK, "lan", down)
            yield from [cable] * min(uplink.cables, MAX_PARALLEL_CABLES)


def _link_role(plan: Plan, link: SwitchLink, *switches: Switch) -> Role:
    """Return the role of a link between switches. As on a port, storage traffic comes first."""
    traffic = {purpose for network in link_networks(plan, link) for purpose in network.purposes}
    is_storage = traffic & STORAGE_TRAFFIC or _are_storage_switches(plan, *switches)
    return "storage" if is_storage else "lan"


def _are_storage_switches(plan: Plan, *switches: Switch) -> bool:
    """Return whether the switches carry storage traffic, and at most cluster traffic besides."""
    if all(switch.kind == "fibre_channel" for switch in switches):
        return True
    names = {switch.name.casefold() for switch in switches}
    plugged = (port for port in cabled_ports(plan) if (port.switch or "").casefold() in names)
    traffic = frozenset().union(*(_traffic(plan, port) for port in plugged))
    return bool(traffic & STORAGE_TRAFFIC) and traffic <= STORAGE_TRAFFIC | CLUSTER_TRAFFIC


def _are_sites_cut_off(
    plan: Plan, damage: FailureOverlay, *ends: Node | Switch | StorageArray
) -> bool:
    """Return whether two devices are in different sites whose site links have all failed."""
    if damage.loss is None or not damage.loss.broken.links:
        return False
    sites = {(end.site or "").casefold() for end in ends}
    link_names = {
        link.name.casefold()
        for link in plan.site_links
        if {(link.a or "").casefold(), (link.b or "").casefold()} == sites
    }
    return bool(link_names) and link_names <= damage.loss.broken.links

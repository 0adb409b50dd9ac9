"""The speed of each cabled port, for the order list, the team sheets and the workbook.

A node's link runs at the speed of its adapter, or of the client's switch if that is slower. New
arrays and the links between switches must keep up with those, unless the route between two rooms is
slower. The speeds of an uplink and of the client's own array are unknown.
"""

from collections.abc import Collection, Iterable

from planner.engine.analysis.connections.cabled_ports import CabledPort
from planner.engine.analysis.connections.port_numbers import link_of
from planner.engine.analysis.connections.route_cables import joins_rooms
from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.analysis.connections.switch_links import SwitchLink
from planner.engine.analysis.connections.switch_networks import link_networks, network_nics
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.link_speeds import limit_to_switch, link_gbps
from planner.engine.core.hardware.rooms import room_routes
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import with_ownership
from planner.engine.schema import Hba, Nic, Node, StorageArray

BMC_GBPS = 1
ETHERNET_GBPS = (1, 10, 25, 40, 50, 100, 200)


def port_speed(plan: Plan, port: CabledPort) -> float | None:
    """Return a port's speed in Gbit/s, or None if only the site can supply it."""
    part = part_at(plan, port.place)
    if isinstance(part, Nic | Hba):
        return link_gbps(plan, part)
    if isinstance(port.device, StorageArray):
        return limit_to_switch(plan, array_speed(plan, port.device), port.switch)
    if isinstance(part, Node):
        is_new = _is_new(plan, with_ownership(plan).node_by_name[part.name.casefold()])
        return BMC_GBPS if is_new else None
    link = link_of(plan, port)
    if link is None or link.stacked or (plan.is_existing and not plan.is_change):
        return None
    return link_speed(plan, link)


def link_speed(plan: Plan, link: SwitchLink) -> float | None:
    """Return the speed of each cable between two switches."""
    nics = (nic for network in link_networks(plan, link) for nic in network_nics(plan, network))
    speed = _fastest(plan, (nic for nic in nics if nic.switch))
    speed = speed or switch_speed(plan, (link.a, link.b))
    for switch in (link.a, link.b):
        speed = limit_to_switch(plan, speed, switch)
    is_ethernet = plan.switch_by_name[link.a.casefold()].kind != "fibre_channel"
    if speed and is_ethernet and joins_rooms(plan, link):
        return _limit_to_routes(plan, speed)
    return speed


def _limit_to_routes(plan: Plan, speed: float) -> float | None:
    """Lower a speed to that of the slowest route, or return None if no port has that speed."""
    limits = [route.bandwidth_mbps / 1000 for route in room_routes(plan) if route.bandwidth_mbps]
    limit = min(limits, default=speed)
    if speed <= limit:
        return speed
    return limit if limit in ETHERNET_GBPS else None


def array_speed(plan: Plan, array: StorageArray) -> float | None:
    """Return the speed that an array's host ports need, or None if the client already has them."""
    marked = with_ownership(plan).array_by_name[array.name.casefold()]
    kind = plan.type_of(array)
    if not kind or not (_is_new(plan, marked) or marked.owned_type):
        return None
    adapters: list[Nic | Hba] = [
        hba for node in plan.nodes for hba in node.hbas if hba.kind == kind
    ]
    if kind in ("iscsi", "smb"):
        networks = {network for port in array.ports if (network := network_of(plan, port))}
        for network in networks or plan.networks_for(kind):
            adapters += network_nics(plan, network)
    return _fastest(plan, adapters)


def array_link_speed(plan: Plan, array: StorageArray) -> float | None:
    """Return the ``array_speed``, or that of the client's switches if they are slower."""
    speed = array_speed(plan, array)
    for port in array.ports:
        speed = limit_to_switch(plan, speed, port.switch)
    return speed


def switch_speed(plan: Plan, switches: Collection[str]) -> float | None:
    """Return the speed of the fastest adapter that is connected to any of these switches."""
    keys = {name.casefold() for name in switches}
    adapters = (port for node in plan.nodes for port in ports(node))
    return _fastest(plan, (port for port in adapters if (port.switch or "").casefold() in keys))


def _is_new(plan: Plan, device: Node | StorageArray) -> bool:
    return device.owned is False if plan.is_existing else not device.owned


def _fastest(plan: Plan, adapters: Iterable[Nic | Hba]) -> float | None:
    return max(filter(None, (link_gbps(plan, port) for port in adapters)), default=None)

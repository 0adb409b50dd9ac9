"""The Ethernet topology diagram, which shows the switches and the ports cabled to them.

Each switch is drawn as a horizontal line, called a rail.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import product

from planner.engine.analysis.connections.cabled_ports import BMC
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.diagrams.cable_ends import NO_SWITCH, links_between, rail_key, rail_of
from planner.engine.diagrams.shapes import Diagram, Family, common_family
from planner.engine.diagrams.topology import (
    PortGroup,
    RailLink,
    RailPort,
    Topology,
    TopologyBox,
    fold_similar_nodes,
    topology_alt_text,
    two_sides,
)
from planner.engine.diagrams.topology_layout import draw_topology
from planner.engine.diagrams.wiring import network_family, virtual_switches_for_vms
from planner.engine.schema import Hba, Nic, Node, StorageArray

DOT_LEGEND = "Connection and switch port"


def ethernet_diagram(plan: Plan) -> Diagram | None:
    """Draw the Ethernet switches and their connected ports, or return None if there are none."""
    topology = ethernet_topology(plan)
    if not any(device.ports for device in topology.devices):
        return None
    title = f"Ethernet switches and cabling for {plan.title}"
    return draw_topology(topology, title, " ".join(topology_alt_text(topology)))


def ethernet_topology(plan: Plan) -> Topology:
    """Collect the Ethernet switches and the node and array ports that are cabled to each."""
    families = _families(plan)
    devices = fold_similar_nodes([_node(plan, node, families) for node in plan.nodes])
    arrays = [_array(plan, array) for array in physical_arrays(plan)]
    devices += [array for array in arrays if array.ports]

    keys = dict.fromkeys(port.rail for device in devices for port in device.ports)
    uplink_cables = {rail_key(uplink.switch): uplink.cables for uplink in uplinks(plan)}
    rails = [
        replace(rail_of(plan, key, "other"), uplinks=uplink_cables.get(key, 0)) for key in keys
    ]
    above, below = two_sides(rails)
    links = tuple(_links_with_cable_counts(plan, keys))
    return Topology(above, below, tuple(devices), links, dot_legend=DOT_LEGEND)


def _links_with_cable_counts(plan: Plan, keys: Collection[str]) -> Iterator[RailLink]:
    cables_by_ends = {
        frozenset((rail_key(link.a), rail_key(link.b))): link.cables for link in switch_links(plan)
    }
    for link in links_between(plan, keys):
        yield replace(link, cables=cables_by_ends.get(frozenset(link.ends), 1))


def _families(plan: Plan) -> dict[tuple[str, str], Family]:
    """Map each (node name, NIC name) to the category of the networks that the NIC carries."""
    families: defaultdict[tuple[str, str], set[Family]] = defaultdict(set)
    for connection in plan.connections:
        for nic in connection.nics:
            families[connection.node.name, nic.name].add(network_family(connection.network))
    for switches in virtual_switches_for_vms(plan, plan.networks).values():
        for node, switch in product(plan.nodes, switches):
            nics = plan.nics_below(node, switch.name).nics
            for nic in nics:
                families[node.name, nic.name].add("lan")
    return {key: common_family(nic_families) for key, nic_families in families.items()}


def _node(plan: Plan, node: Node, families: dict[tuple[str, str], Family]) -> TopologyBox:
    hbas = (hba for hba in node.hbas if _is_ethernet(plan, hba))
    adapters: tuple[Nic | Hba, ...] = (*node.nics, *hbas)
    has_networks = any((node.name, nic.name) in families for nic in node.nics)
    ports = []
    for adapter in adapters:
        family = "storage" if isinstance(adapter, Hba) else families.get((node.name, adapter.name))
        key = rail_key(adapter.switch, direct=is_direct(adapter))
        if has_networks and key == NO_SWITCH and family is None:
            continue  # A spare port has no cable.
        ports.append(RailPort(key, adapter.name, family or "other", adapter.switch_port or ""))
    if node.management_switch:
        mark = node.management_switch_port or ""
        ports.append(RailPort(rail_key(node.management_switch), BMC, "other", mark))
    port_groups = (PortGroup("", tuple(ports)),)
    return TopologyBox("node", (node.name,), port_groups, site=node.site or "")


def _is_ethernet(plan: Plan, hba: Hba) -> bool:
    switch = plan.switch_by_name.get((hba.switch or "").casefold())
    return switch is not None and switch.kind == "ethernet"


def _array(plan: Plan, array: StorageArray) -> TopologyBox:
    ports_by_controller = by_key(_array_ports(plan, array))
    port_groups = tuple(PortGroup("", tuple(ports)) for ports in ports_by_controller.values())
    return TopologyBox("array", (array.name,), port_groups, site=array.site or "")


def _array_ports(plan: Plan, array: StorageArray) -> Iterator[tuple[str, RailPort]]:
    for port in array.ports:
        switch = plan.switch_by_name.get((port.switch or "").casefold())
        if switch is not None and switch.kind == "ethernet":
            mark = port.switch_port or ""
            yield port.controller or "", RailPort(rail_key(switch.name), port.name, "storage", mark)

"""Workbook sheets for network and storage teams: subnets, RoCE, iSCSI sessions and firewall."""

from typing import NamedTuple

from planner.engine.analysis.connections.storage_paths import paths
from planner.engine.analysis.connections.subnets import subnet_uses
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.analysis.connections.switch_networks import link_networks
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.traffic_classes import TrafficClasses, roce_nics, traffic_classes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted
from planner.engine.documents.build_workbook.turn_column import with_turn_column
from planner.engine.documents.prerequisites.network import ROCE_SHEET
from planner.engine.documents.prerequisites.openings import openings
from planner.engine.documents.prerequisites.switch_links import carries_roce
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout
from planner.engine.rules.queries.network import roce_file_server_ports

MAX_RANGES = 6  # free ranges per subnet; the rest are counted


def network_sheets(plan: Plan) -> tuple[SheetLayout, ...]:
    """Return the reference sheets for other teams, which have no cells to fill in."""
    return (
        subnets(plan),
        with_turn_column(plan, roce_ports(plan), "Connected to"),
        with_turn_column(plan, iscsi_sessions(plan), "Node"),
        firewall(plan),
    )


def subnets(plan: Plan) -> SheetLayout:
    """Return the sheet that lists each subnet with its free IP addresses."""
    rows = []
    for use in subnet_uses(plan):
        network = use.network
        free_lines = [str(address_range) for address_range in use.free[:MAX_RANGES]]
        if len(use.free) > MAX_RANGES:
            free_lines.append(f"and {len(use.free) - MAX_RANGES} more ranges")
        rows.append(
            (
                Cell(network.name),
                Cell(network.vlan),
                Cell(network.subnet),
                Cell(network.gateway),
                Cell("yes" if network.dhcp else None),
                Cell(use.used),
                Cell(use.free_count),
                Cell("\n".join(free_lines)),
            )
        )
    headers = ("Network", "VLAN", "Subnet", "Gateway", "DHCP", "Used", "Free", "Free addresses")
    return SheetLayout(name="Subnets", headers=headers, rows=tuple(rows))


class _RocePort(NamedTuple):
    switch: str
    name: str | None
    connected_to: str
    classes: TrafficClasses


def roce_ports(plan: Plan) -> SheetLayout:
    """Return the sheet of RoCE switch ports with the DCB settings that must match the hosts."""
    ports_by_switch = by_key((port.switch, port) for port in _find_roce_ports(plan))
    rows = tuple(
        (
            Cell(switch),
            Cell(port.name),
            Cell(port.connected_to),
            Cell(port.classes.smb.priority),
            Cell(port.classes.smb.percent),
            Cell(port.classes.heartbeat.priority),
            Cell(port.classes.heartbeat.percent),
            Cell(port.classes.others_percent),
        )
        for switch in natural_sorted(ports_by_switch)
        for port in ports_by_switch[switch]
    )
    smb = ("SMB priority, with PFC", "SMB bandwidth %")
    others = ("Heartbeat priority", "Heartbeat bandwidth %", "Other bandwidth %")
    headers = ("Switch", "Port", "Connected to", *smb, *others)
    return SheetLayout(name=ROCE_SHEET, headers=headers, keys=2, rows=rows)


def _find_roce_ports(plan: Plan) -> list[_RocePort]:
    ports = [
        _RocePort(
            nic.switch, nic.switch_port, f"{node.name} {nic.name}", traffic_classes(plan, node)
        )
        for node in plan.nodes
        for nic in roce_nics(node)
        if nic.switch
    ]
    if not ports:
        return []
    # File servers and links between switches use the same settings as the first node.
    classes = ports[0].classes
    for array, port in roce_file_server_ports(plan):
        if port.switch:
            ports.append(
                _RocePort(port.switch, port.switch_port, f"{array.name} {port.name}", classes)
            )
    for link in switch_links(plan):
        if not link.stacked and carries_roce(plan, link_networks(plan, link)):
            ports.append(_RocePort(link.a, None, f"{link.b} (all link ports)", classes))
            ports.append(_RocePort(link.b, None, f"{link.a} (all link ports)", classes))
    return ports


def iscsi_sessions(plan: Plan) -> SheetLayout:
    """Return the sheet of each node's iSCSI sessions, with initiator and portal addresses."""
    rows = tuple(
        (
            Cell(node.name),
            Cell(path.port.team or path.port.name),
            Cell(path.port.address),
            Cell(array.name),
            Cell(path.target.name),
            Cell(path.target.address),
            Cell(array.target),
        )
        for node in plan.nodes
        for array in plan.arrays_of("iscsi")
        for path in paths(plan, node, array)
    )
    headers = ("Node", "Adapter", "Initiator address", "Array", "Port", "Portal address", "Target")
    return SheetLayout(name="iSCSI sessions", headers=headers, keys=2, rows=rows)


def firewall(plan: Plan) -> SheetLayout:
    """Return the sheet of firewall rules to request from the firewall team."""
    rows = tuple(
        (
            Cell(opening.source),
            Cell(_format_addresses(opening.source_addresses)),
            Cell(opening.target),
            Cell(_format_addresses(opening.target_addresses)),
            Cell(opening.protocol),
            Cell(and_list(opening.ports)),
            Cell(opening.reason),
        )
        for opening in openings(plan)
    )
    headers = ("Source", "Source addresses", "Target", "Target addresses", "Protocol", "Port")
    return SheetLayout(name="Firewall", headers=(*headers, "Reason"), keys=1, rows=rows)


def _format_addresses(addresses: tuple[str, ...]) -> str:
    """List IP addresses one per line, merging consecutive ones into ranges."""
    return "\n".join(name_ranges(addresses))

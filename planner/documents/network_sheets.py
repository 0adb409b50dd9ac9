"""Workbook sheets for network and storage teams: subnets, RoCE, iSCSI sessions and firewall."""

from planner.analysis.connections.storage_paths import paths
from planner.analysis.connections.subnets import subnet_uses
from planner.analysis.connections.switch_links import switch_links
from planner.analysis.connections.switch_networks import link_networks
from planner.core.formatting import and_list
from planner.core.name_ranges import name_ranges, natural_sorted
from planner.core.plan import Plan
from planner.core.traffic_classes import roce_nics, traffic_classes
from planner.documents.prerequisites.network import ROCE_SHEET
from planner.documents.prerequisites.openings import openings
from planner.documents.prerequisites.switch_links import carries_roce
from planner.importers.build_workbook.layout import Cell, SheetLayout
from planner.rules.queries.network import roce_file_server_ports

MAX_RANGES = 6  # free ranges per subnet; the rest are counted


def network_sheets(plan: Plan) -> tuple[SheetLayout, ...]:
    """Return the reference sheets for other teams, which have no cells to fill in."""
    return subnets(plan), roce_ports(plan), iscsi_sessions(plan), firewall(plan)


def subnets(plan: Plan) -> SheetLayout:
    """Return the sheet that lists each subnet with its free IP addresses."""
    rows = []
    for use in subnet_uses(plan):
        network, ranges = use.network, [str(each) for each in use.free]
        more = len(ranges) - MAX_RANGES
        shown = ranges[:MAX_RANGES] + ([f"and {more} more ranges"] if more > 0 else [])
        rows.append(
            (
                Cell(network.name),
                Cell(network.vlan),
                Cell(network.subnet),
                Cell(network.gateway),
                Cell("yes" if network.dhcp else None),
                Cell(use.used),
                Cell(use.free_count),
                Cell("\n".join(shown)),
            )
        )
    headers = ("Network", "VLAN", "Subnet", "Gateway", "DHCP", "Used", "Free", "Free addresses")
    return SheetLayout(name="Subnets", headers=headers, rows=tuple(rows))


def roce_ports(plan: Plan) -> SheetLayout:
    """Return the sheet of RoCE switch ports with the DCB settings that must match the hosts."""
    ports = [
        (nic.switch, nic.switch_port, f"{node.name} {nic.name}", traffic_classes(plan, node))
        for node in plan.nodes
        for nic in roce_nics(node)
        if nic.switch
    ]
    ports += [
        (port.switch, port.switch_port, f"{array.name} {port.name}", ports[0][-1])
        for array, port in roce_file_server_ports(plan)
        if port.switch and ports
    ]
    ports += [
        (switch, None, f"{other} (all link ports)", ports[0][-1])
        for link in switch_links(plan)
        if ports and not link.stacked and carries_roce(plan, link_networks(plan, link))
        for switch, other in ((link.a, link.b), (link.b, link.a))
    ]
    rows = tuple(
        (
            Cell(switch),
            Cell(port),
            Cell(end),
            Cell(classes.smb.priority),
            Cell(classes.smb.percent),
            Cell(classes.heartbeat.priority),
            Cell(classes.heartbeat.percent),
            Cell(classes.others_percent),
        )
        for wanted in natural_sorted(switch for switch, *_ in ports)
        for switch, port, end, classes in ports
        if switch == wanted
    )
    smb = ("SMB priority, with PFC", "SMB bandwidth %")
    others = ("Heartbeat priority", "Heartbeat bandwidth %", "Other bandwidth %")
    headers = ("Switch", "Port", "Connected to", *smb, *others)
    return SheetLayout(name=ROCE_SHEET, headers=headers, keys=2, rows=rows)


def iscsi_sessions(plan: Plan) -> SheetLayout:
    """Return the sheet of each node's iSCSI sessions, with initiator and portal addresses."""
    rows = tuple(
        (
            Cell(node.name),
            Cell(each.port.team or each.port.name),
            Cell(each.port.address),
            Cell(array.name),
            Cell(each.target.name),
            Cell(each.target.address),
            Cell(array.target),
        )
        for node in plan.nodes
        for array in plan.arrays_of("iscsi")
        for each in paths(plan, node, array)
    )
    headers = ("Node", "Adapter", "Initiator address", "Array", "Port", "Portal address", "Target")
    return SheetLayout(name="iSCSI sessions", headers=headers, keys=2, rows=rows)


def firewall(plan: Plan) -> SheetLayout:
    """Return the sheet of firewall rules to request from the firewall team."""
    rows = tuple(
        (
            Cell(each.source),
            Cell(_format_addresses(each.source_addresses)),
            Cell(each.target),
            Cell(_format_addresses(each.target_addresses)),
            Cell(each.protocol),
            Cell(and_list(each.ports)),
            Cell(each.reason),
        )
        for each in openings(plan)
    )
    headers = ("Source", "Source addresses", "Target", "Target addresses", "Protocol", "Port")
    return SheetLayout(name="Firewall", headers=(*headers, "Reason"), keys=1, rows=rows)


def _format_addresses(addresses: tuple[str, ...]) -> str:
    """List IP addresses one per line, merging consecutive ones into ranges."""
    return "\n".join(name_ranges(addresses))

"""The chapter on racks, switches, cables and host networking."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from django.utils.text import capfirst

from planner.engine.analysis.connections.cabled_ports import BMC
from planner.engine.analysis.connections.cables import CLIENT_NETWORK
from planner.engine.analysis.connections.direct_cables import direct_partner
from planner.engine.analysis.connections.joining_links import CABLES_PER_LINK, omitted_fabric_links
from planner.engine.analysis.connections.port_numbers import ports_by_switch, with_port_numbers
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.analysis.connections.switch_networks import (
    lacking_uplink,
    lacks_link,
    link_networks,
    switches_by_network,
    uplink_networks,
)
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import card_text, is_direct, ports
from planner.engine.core.hardware.similar_nodes import group_similar_nodes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import WRITE_IN, and_list, choice, gbps, mbps, ms, number
from planner.engine.diagrams.host import host_diagram
from planner.engine.diagrams.legend import WORDS
from planner.engine.diagrams.svg import (
    diagram_svg,
    render_diagram,
    render_rack_diagrams,
)
from planner.engine.documents.build_steps.networks.switch_ports import trunk_text, with_guest_vlans
from planner.engine.documents.chapters.configuration.host_networking import host_networking_tables
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Row,
    even_parts,
    names_text,
    node_rows_table,
    rows_table,
    slot_text,
    switch_port_text,
)
from planner.engine.documents.content.blocks import Block, Figure, Table, Text
from planner.engine.documents.content.drawn import diagram_figures
from planner.engine.documents.shared_hardware import new_ports
from planner.engine.schema import Hba, Nic, Node, Switch

MAX_PICTURES = 4  # node groups that get their own diagram
DRAWING_MM = 110
PORTS_PER_TABLE = 5  # columns of cables that fit on a page
RACK_CAPTION = "Rack units are on the left, and any power feeds on the right."


def wiring(plan: Plan) -> tuple[Block, ...]:
    if not any(map(ports, plan.nodes)) and not plan.switches:
        return ()
    blocks: list[Block] = [
        *switch_tables(plan),
        *_links(plan),
        *_missing_links(plan),
        *site_link_tables(plan),
    ]
    if plan.is_existing:
        blocks += [*_ports(plan), *_cables(plan), *_racks(plan)]
    host_blocks = (*host_diagrams(plan), *host_networking_tables(plan))
    if host_blocks:
        blocks += [Text("Host networking", "heading"), *host_blocks]
    return tuple(blocks)


def cabling(plan: Plan) -> tuple[Block, ...]:
    """Return the drawings and tables from which the engineer cables a new cluster."""
    numbered = with_port_numbers(plan)
    kinds = ("ethernet", "storage") if plan.has_storage("fibre_channel", "sas") else ("ethernet",)
    drawings = (
        figure for kind in kinds for figure in diagram_figures(render_diagram(numbered, kind), "")
    )
    return (
        *(replace(figure, max_height_mm=DRAWING_MM) for figure in drawings),
        *_ports(plan),
        *_cables(numbered),
        *_switch_cables(plan),
        *_missing_links(plan),
        *_racks(plan),
    )


def _switch_cables(plan: Plan) -> tuple[Table, ...]:
    """Return a table of the links, which occupy two switch ports, and the uplinks, with one."""
    ends_by_cable: dict[str, dict[str, str]] = {}
    for switch in ports_by_switch(plan):
        for port in new_ports(plan, switch):
            cable = port.ends[0]
            if isinstance(cable.device, Switch):
                ends_by_cable.setdefault(cable.subject, {})[switch] = port.number or "stacking port"
    rows = []
    for switches, cables in by_key((tuple(ends), ends) for ends in ends_by_cable.values()).items():
        near_end, *far_ends = (
            _ports_text(switch, [ends[switch] for ends in cables]) for switch in switches
        )
        rows.append((near_end, far_ends[0] if far_ends else CLIENT_NETWORK, number(len(cables))))
    blanks = and_list([WRITE_IN] * CABLES_PER_LINK)
    for first, second in omitted_fabric_links(plan):
        rows.append(
            (f"{first} ports {blanks}", f"{second} ports {blanks}", number(CABLES_PER_LINK))
        )
    return rows_table("Links and uplinks", (("From", "text"), "To", "Cables"), rows)


def _ports_text(switch: str, port_numbers: list[str]) -> str:
    if len(set(port_numbers)) == 1:
        return switch_port_text(switch, port_numbers[0])
    return f"{switch} ports {and_list(port_numbers)}"


def _racks(plan: Plan) -> tuple[Block, ...]:
    racks = [
        figure
        for svg in render_rack_diagrams(plan)
        for figure in diagram_figures(svg, RACK_CAPTION)
    ]
    return (Text("Racks", "heading"), *racks) if racks else ()


def host_diagrams(plan: Plan) -> Iterator[Figure | Text]:
    groups = group_similar_nodes(plan)
    for group_number, group in enumerate(groups[:MAX_PICTURES], start=1):
        nodes_text = "all nodes" if len(groups) == 1 and len(plan.nodes) > 1 else group.who
        legend = WORDS["cluster"] if can_live_migrate(plan) else "Cluster"
        diagram = host_diagram(plan, group, no_switch_text="unspecified", cluster_legend=legend)
        svg = diagram_svg(diagram, prefix=f"host-{group_number}")
        yield from diagram_figures(svg, f"This diagram applies to {nodes_text}.")
    if undrawn_nodes := [name for group in groups[MAX_PICTURES:] for name in group.names]:
        yield Text(f"There is no diagram for {names_text(undrawn_nodes)}. See the tables below.")


def switch_tables(plan: Plan) -> tuple[Table, ...]:
    headers = (
        "Switch",
        "Type",
        "Model",
        "Site",
        "Rack",
        "Fabric",
        "Supports MTU up to",
        "Power feeds",
    )
    rows = (
        (
            switch.name,
            choice(switch.kind, "Switch.kind"),
            switch.model,
            switch.site,
            switch.rack,
            switch.fabric,
            None if switch.max_mtu is None else str(switch.max_mtu),
            and_list(switch.power_feeds),
        )
        for switch in plan.switches
    )
    return rows_table("Switches", headers, rows)


def _links(plan: Plan) -> tuple[Table, ...]:
    plan = with_guest_vlans(plan)
    rows: list[Row] = []
    for link in switch_links(plan):
        kind = "Stack" if link.stacked else "Link"
        networks = capfirst(trunk_text(link_networks(plan, link)))
        rows.append((link.a, link.b, kind, networks, number(link.cables)))
    for uplink in uplinks(plan):
        networks = capfirst(trunk_text(uplink_networks(plan, uplink.switch)))
        rows.append((uplink.switch, CLIENT_NETWORK, "Uplink", networks, number(uplink.cables)))
    headers: tuple[Header, ...] = ("From", "To", "Type", "Networks", ("Cables", "number"))
    return rows_table("Switch links and uplinks", headers, rows)


def _missing_links(plan: Plan) -> Iterator[Text]:
    """Name the links and uplinks that the networks need, but that the plan does not state."""
    unlinked_groups = []
    without_uplink: set[str] = set()
    for network in plan.networks:
        if lacks_link(plan, network):
            unlinked_groups.append(switches_by_network(plan)[network.name])
        without_uplink.update(lacking_uplink(plan, network))

    needs = []
    for switches in dict.fromkeys(unlinked_groups):
        noun = "link" if len(switches) == 2 else "links"
        needs.append(f"the {noun} between {_in_plan_order(plan, switches)}")
    if without_uplink:
        noun = "uplink" if len(without_uplink) == 1 else "uplinks"
        needs.append(f"the {noun} from {_in_plan_order(plan, without_uplink)}")
    if needs:
        first, *others = needs
        also = "".join(f" Also confirm {need}." for need in others)
        yield Text(f"Some cables are not shown. Confirm {first} with the network team.{also}")


def _in_plan_order(plan: Plan, switch_names: Collection[str]) -> str:
    return names_text(switch.name for switch in plan.switches if switch.name in switch_names)


def site_link_tables(plan: Plan) -> tuple[Table, ...]:
    return rows_table(
        "Site links",
        ("Site link", "From", "To", ("Bandwidth", "number"), ("Round-trip time", "number")),
        (
            (link.name, link.a, link.b, mbps(link.bandwidth_mbps), ms(link.round_trip_ms))
            for link in plan.site_links
        ),
    )


def _ports(plan: Plan) -> tuple[Table, ...]:
    headers: tuple[Header, ...] = ("Port", "Type", "Card", "Slot", "Model", "Speed", "Driver")
    needs_types = any(_port_type(port) != "NIC" for node in plan.nodes for port in ports(node))

    def row(port: Nic | Hba) -> Row:
        return (
            port.name,
            _port_type(port) if needs_types else "",
            card_text(port),
            _slot(port) if isinstance(port, Nic) else None,
            port.model,
            gbps(port.speed_gbps),
            port.driver if plan.is_existing else None,
        )

    return node_rows_table(plan, "Node ports", headers, lambda node: map(row, ports(node)))


def _port_type(port: Nic | Hba) -> str:
    if isinstance(port, Hba):
        return f"{choice(port.kind, 'Hba.kind')} HBA" if port.kind else "HBA"
    return "NIC" if port.rdma in (None, "none") else f"NIC with {choice(port.rdma, 'Nic.rdma')}"


def _slot(nic: Nic) -> str | None:
    """Return a NIC's slot, unless its card is already named after that slot."""
    card = (nic.card or "").casefold()
    slot = (nic.slot or "").casefold()
    return None if card in (slot, f"slot {slot}") else slot_text(nic.slot)


def _cables(plan: Plan) -> Iterator[Table]:
    """Yield tables of where each port's cable leads, with one row per node."""
    ends_by_node = {node.name: _far_ends(plan, node) for node in plan.nodes}
    cabled_names: list[str] = []
    for ends in ends_by_node.values():
        cabled_names += [port for port, end in ends.items() if end and port not in cabled_names]
    for index, port_names in enumerate(_ports_by_table(plan, cabled_names)):
        caption = "Cable connections (continued)" if index else "Cable connections"
        rows = [(node, *map(ends.get, port_names)) for node, ends in ends_by_node.items()]
        yield from rows_table(caption, ("Node", *port_names), rows)


def _ports_by_table(plan: Plan, names: list[str]) -> list[Sequence[str]]:
    """Split the ports among tables, keeping the HBAs apart unless that takes another table."""
    hba_names = {hba.name for node in plan.nodes for hba in node.hbas}
    kinds = by_key((name in hba_names, name) for name in names).values()
    by_kind = [part for kind in kinds for part in even_parts(kind, PORTS_PER_TABLE)]
    return min(by_kind, even_parts(names, PORTS_PER_TABLE), key=len)


def _far_ends(plan: Plan, node: Node) -> dict[str, str]:
    ends = {}
    for port in ports(node):
        if partner := direct_partner(plan, node, port):
            ends[port.name] = f"{partner.device.name} {partner.name}"
        elif is_direct(port):
            ends[port.name] = port.switch_port or "direct cable"
        else:
            ends[port.name] = switch_port_text(port.switch, port.switch_port)
    return ends | {BMC: switch_port_text(node.management_switch, node.management_switch_port)}

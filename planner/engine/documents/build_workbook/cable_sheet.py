"""The build workbook's Cables sheet, with one row per cable, sorted by rack, unit and port.

The plan part that a cable belongs to shows what kind of cable it is. A NIC, HBA or array port has
its own cable, a ``Node`` stands for its BMC's cable, and a ``Switch`` for a link or an uplink.
"""

from typing import NamedTuple

from planner.engine.analysis.connections.cable_labels import DEFAULT_PATTERN
from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.cables import (
    CLIENT_NETWORK,
    cables as cables_by_port,
    device_at_other_end,
)
from planner.engine.analysis.connections.direct_cables import (
    direct_partners,
    second_ends,
    spare_array_ports,
)
from planner.engine.analysis.connections.port_numbers import ports_by_switch
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.connections.racks import Device, in_rack_order
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import card_text, is_direct
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import UNDECIDED
from planner.engine.core.text.labels import choices
from planner.engine.documents.build_steps.migration.beside_cluster import printed_plan
from planner.engine.documents.build_steps.networks.switch_ports import (
    carried_networks,
    vlan_and_name,
)
from planner.engine.documents.chapters.configuration.shared_tables import switch_port_text
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout, cells_to_fill
from planner.engine.schema import ArrayPort, Cable, Hba, Nic, Node, StorageArray, Switch

PORT_HEADS = (
    "Device",
    "Port",
    "Rack and unit",
    "Card",
    "Switch",
    "Switch port",
    "Networks",
    "Gbit/s",
)
CABLE_HEADS = {
    "Colour": "colour",
    "Length m": "length_metres",
    "Label at the port": "label",
    "Label at the other end": "far_label",
}
Row = tuple[Cell, ...]


class _Facts(NamedTuple):
    """The read-only cells in a row of the Cables sheet: the port's card and networks."""

    card: str | None = None
    networks: str | None = None


def cables(plan: Plan, pattern: str = DEFAULT_PATTERN) -> SheetLayout:
    """Return the Cables sheet, listing each cable once with the networks on its switch port.

    ``pattern`` is the template for cable labels. Older workbooks had a row for each end of a direct
    cable, and for unused array ports, so the import still accepts those rows.
    """
    ports_by_device = by_key((id(port.device), port) for port in cabled_ports(plan))
    cable_by_port = cables_by_port(plan, pattern)
    unlisted_ports = second_ends(plan) | spare_array_ports(plan)
    suggested_ports = _suggested_ports(printed_plan(plan))
    rows = []
    unlisted_rows = []
    for _, device in in_rack_order(plan):
        for port in ports_by_device.get(id(device), ()):
            row = _row(plan, port, cable_by_port[port.subject], suggested_ports.get(port.subject))
            if port.subject in unlisted_ports:
                unlisted_rows.append(row)
            else:
                rows.append(row)
    return SheetLayout(
        name="Cables",
        headers=(*PORT_HEADS, *CABLE_HEADS, "Suggested port"),
        keys=2,
        rows=tuple(rows),
        unlisted=tuple(unlisted_rows),
        reworded=frozenset({"Rack and unit", "Card", "Networks"}),
        lists={
            "Switch": tuple(switch.name for switch in plan.switches),
            "Colour": tuple(choices("Cable", "colour").values()),
        },
    )


def _suggested_ports(plan: Plan) -> dict[str, str]:
    """Return the switch ports that the build plan suggests for each cable. A link has two.

    They have their own column, because the import ignores a cell that keeps its generated value.
    """
    if plan.is_existing:
        return {}
    ports_by_cable = by_key(
        (end.subject, switch_port_text(switch, port.number))
        for switch, ports in ports_by_switch(plan).items()
        for port in ports
        if port.is_suggested
        for end in port.ends
    )
    return {subject: "\n".join(ports) for subject, ports in ports_by_cable.items()}


def _row(plan: Plan, port: CabledPort, cable: Cable, suggested_port: str | None) -> Row:
    facts = _facts(plan, port)
    return (
        Cell(port.device.name),
        Cell(noted=True) if isinstance(port.device, Switch) else Cell(port.name),
        Cell(_rack_route(plan, port)),
        Cell(facts.card),
        *_other_end(plan, port),
        Cell(facts.networks),
        Cell(port_speed(plan, port)),
        *_cable(plan, port, cable),
        Cell(suggested_port),
    )


def _rack_route(plan: Plan, port: CabledPort) -> str:
    """Return the rack and unit of both ends of a cable as "from > to".

    An unknown far end is omitted. An unknown near end is marked, so that the rack of the far end
    is not mistaken for it.
    """
    near_end = _location(port.device)
    far_end = _location(device_at_other_end(plan, port))
    return f"{near_end or UNDECIDED} > {far_end}" if far_end else near_end


def _location(device: Device | None) -> str:
    if device is None or not device.rack:
        return ""
    return device.rack if device.rack_unit is None else f"{device.rack} U{device.rack_unit:g}"


def _other_end(plan: Plan, port: CabledPort) -> Row:
    """Return the Switch and Switch port cells for a cable.

    For a link between switches or an uplink, the port cell is left blank for the user's notes.
    """
    part = part_at(plan, port.place)
    if isinstance(part, Switch):
        return Cell(port.switch or CLIENT_NETWORK), Cell(noted=True)
    switch, end = cells_to_fill(part, port.place, *_field_names(part, "switch", "switch_port"))
    partner = direct_partners(plan).get(port.subject)
    if partner and not end.value:
        end = end._replace(value=f"{partner.device.name} {partner.name}", proposed=True)
    return switch, end


def _field_names(part: object, *names: str) -> tuple[str, ...]:
    """Return the field ``names``, prefixed with ``management_`` if ``part`` is a node.

    A node stores the cabling of its BMC port in fields with that prefix.
    """
    return tuple(f"management_{name}" for name in names) if isinstance(part, Node) else names


def _facts(plan: Plan, port: CabledPort) -> _Facts:
    device = port.device
    part = part_at(plan, port.place)
    if isinstance(part, Nic | Hba):
        if is_direct(part):
            networks: str | None = "direct cable"
        elif isinstance(part, Hba):
            networks = choices("Hba", "kind").get(part.kind)
        else:
            networks = carried_networks(plan, port)
        return _Facts(card_text(part), networks)
    if isinstance(part, ArrayPort) and isinstance(device, StorageArray):
        network = plan.network_by_name.get((part.network or "").casefold())
        kind = choices("Hba", "kind").get(plan.type_of(device))
        return _Facts(part.controller, vlan_and_name(network) if network else kind)
    if isinstance(part, Node):
        return _Facts(networks=carried_networks(plan, port) or "BMC network")
    purpose = "between switches" if port.switch else "uplink"
    return _Facts(port.name or None, carried_networks(plan, port) or purpose)


def _cable(plan: Plan, port: CabledPort, cable: Cable) -> Row:
    """Return a cable's color, length and label cells.

    A value that no user has entered is marked as a suggestion.
    """
    part = part_at(plan, port.place)
    cable_position = (*port.place, *_field_names(part, "cable"))
    # The plan has no fields for the cable of a link or uplink, so its cells are only for notes.
    is_link = isinstance(part, Switch)
    former_labels = _former_labels(plan, port)
    cells = []
    for field in CABLE_HEADS.values():
        value = getattr(cable, field)
        cell = Cell(
            choices("Cable", field).get(value, value),
            None if is_link else (*cable_position, field),
            proposed=getattr(port.entered, field) is None,
            noted=is_link,
            earlier=former_labels.get(field, ""),
        )
        cells.append(cell)
    return tuple(cells)


def _former_labels(plan: Plan, port: CabledPort) -> dict[str, str]:
    """Return the labels that older workbooks suggested for a direct cable, by field name."""
    if port.subject not in direct_partners(plan):
        return {}
    near_end = f"{port.device.name} {port.name}"
    far_end = port.switch_port or ""
    return {"label": f"{near_end} > {far_end}", "far_label": f"{far_end} > {near_end}"}

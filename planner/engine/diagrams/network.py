"""Lays out the network diagram: networks as horizontal lines, with nodes and arrays below.

A network's line is called a bus. Devices that do not fit side by side continue in another band,
which repeats the buses.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.core.text.labels import choices
from planner.engine.diagrams.legend import legend, network_items
from planner.engine.diagrams.names import FULL, HOST_PART
from planner.engine.diagrams.network_columns import (
    GAP,
    ROW,
    ColumnPlace,
    DeviceColumn,
    draw_device,
    drop_slots,
    measure_device,
)
from planner.engine.diagrams.shapes import Diagram, Line, ShapeGroup, fitted_label, visible_labels
from planner.engine.diagrams.text import NAME, NOTE, clean_text, width_of
from planner.engine.diagrams.wiring import Bus, Device, NetworkWiring, network_wiring

MAX_NAMES = 4  # nodes listed by name; larger groups are only counted
MARGIN = 12
NODES_PER_ROW = 8
ARRAYS_PER_ROW = 2
WIDTH = 1160  # target width of a full row of nodes
MIN_GUTTER, MAX_GUTTER = 72, 280  # width for the names of the buses
BUS_PITCH = 32
FIRST_BUS = 14  # from the top of a band
GAP_BELOW_BUSES = 28  # from the last bus to the boxes
BUS_OVERHANG = 6  # length of a bus beyond its last box
ARRAY_GAP = 34
BAND_GAP = 30
MIN_BOX_WIDTH, MAX_BOX_WIDTH = 84, 230  # width of a box
MIN_WIDTH = 440


def network_alt_text(plan: Plan, wiring: NetworkWiring) -> str:
    """Return the network diagram's alt text, describing the networks, nodes and storage."""
    return " ".join(_sentences(plan, wiring))


def _sentences(plan: Plan, wiring: NetworkWiring) -> Iterator[str]:
    nodes = len(plan.nodes)
    networks = len(plan.networks)
    yield f"The diagram shows {pluralize(nodes, 'node')} and {pluralize(networks, 'network')}."
    for number, bus in enumerate(wiring.buses):
        yield _describe_bus(number, bus, wiring)
    for device in wiring.nodes:
        if device.count_note:
            yield f"{device.name}: {device.count_note}."
    yield from _describe_storage(plan, wiring)


def _describe_bus(number: int, bus: Bus, wiring: NetworkWiring) -> str:
    node_names: list[str] = []
    ports = []
    for device in wiring.nodes:
        device_ports = [port for port in device.ports if port.bus == number]
        if device_ports:
            node_names += device.names
            ports += device_ports
    nodes_text = _nodes_text(node_names, sum(len(device.names) for device in wiring.nodes))
    if ports and all(port.is_vm_only for port in ports):
        nodes_text += " (VM traffic only)"
    facts = ", ".join(filter(None, (*bus.facts, bus.carries)))
    heading = f"{bus.name} ({facts})" if facts else bus.name
    return f"{heading}: {nodes_text}."


def _nodes_text(names: list[str], node_count: int) -> str:
    if not names:
        return "no nodes"
    if node_count > 1 and len(names) == node_count:
        return f"all {node_count} nodes"
    return and_list(names) if len(names) <= MAX_NAMES else f"{len(names)} nodes"


def _describe_storage(plan: Plan, wiring: NetworkWiring) -> Iterator[str]:
    kind = plan.storage.type
    storage_label = choices("Storage", "type").get(kind, "")
    if kind == "storage_spaces_direct":
        yield f"The cluster uses {storage_label}, which pools the nodes' local drives."
    elif kind is None and not wiring.arrays:
        yield "The storage type is not set."
    for device in wiring.arrays:
        yield f"Storage array {device.name}: {_describe_ports(device, wiring.buses)}."


def _describe_ports(device: Device, buses: tuple[Bus, ...]) -> str:
    ports_by_bus = by_key((port.bus, port.adapter) for port in device.ports)
    connections = [f"{and_list(ports)} on {buses[bus].name}" for bus, ports in ports_by_bus.items()]
    return "; ".join(connections) or "not connected yet"


@dataclass(frozen=True, slots=True)
class Band:
    nodes: tuple[DeviceColumn, ...]
    arrays: tuple[DeviceColumn, ...]


@dataclass(frozen=True, slots=True)
class BoxSizes:
    """The column widths and address styles that all rows of the network diagram share."""

    gutter: int
    node: int
    array: int
    node_address_style: int
    array_address_style: int

    @property
    def first_box_x(self) -> int:
        """Return the x coordinate of the first box's left edge."""
        return MARGIN + self.gutter + 26

    @property
    def bus_x(self) -> int:
        """Return the x coordinate at which the network lines start."""
        return MARGIN + self.gutter + 12


class PlacedDevice(NamedTuple):
    column: DeviceColumn
    place: ColumnPlace


def network_diagram(plan: Plan) -> Diagram | None:
    """Draw a plan's networks, nodes and storage, or return None if it has none of them."""
    wiring = network_wiring(plan)
    if not (wiring.buses or wiring.nodes or wiring.arrays):
        return None
    bands = _bands(wiring)
    sizes = _sizes(wiring, bands)
    groups: list[ShapeGroup] = []
    top = right_edge = MARGIN
    for band in bands:
        band_groups, band_right, bottom = _draw_band(band, wiring.buses, sizes, top)
        groups += band_groups
        right_edge = max(right_edge, band_right)
        top = bottom + BAND_GAP
    width = max(right_edge + MARGIN, MIN_WIDTH)
    items = network_items(groups, len(bands))
    key, bottom = legend(items, top=top - 10, left=MARGIN, width=width - MARGIN)
    return Diagram(
        width=width,
        height=bottom + 4,
        title=clean_text(f"Networks, nodes and storage for {plan.title}"),
        description=clean_text(network_alt_text(plan, wiring)),
        groups=(*groups, key),
    )


def _bands(wiring: NetworkWiring) -> list[Band]:
    node_slots, array_slots = drop_slots(wiring.nodes), drop_slots(wiring.arrays)
    nodes = [measure_device(node, node_slots, wiring.buses) for node in wiring.nodes]
    arrays = [measure_device(array, array_slots, wiring.buses) for array in wiring.arrays]
    widest = max((column.min_width for column in nodes), default=0)
    nodes_per_row = min(NODES_PER_ROW, max(1, WIDTH // (widest + GAP)))
    bands = []
    while nodes or arrays:
        max_arrays = ARRAYS_PER_ROW if nodes else NODES_PER_ROW
        bands.append(Band(tuple(nodes[:nodes_per_row]), tuple(arrays[:max_arrays])))
        del nodes[:nodes_per_row], arrays[:max_arrays]
    return bands or [Band((), ())]


def _sizes(wiring: NetworkWiring, bands: list[Band]) -> BoxSizes:
    """Size the gutter and the arrays first, and share the remaining width among the nodes."""
    gutter = _gutter_width(wiring.buses)
    arrays = [column for band in bands for column in band.arrays]
    array_width, array_address_style = _box_width(arrays, 160)

    free_width = WIDTH - 2 * MARGIN - gutter - 26
    if arrays:
        arrays_beside_nodes = max((len(band.arrays) for band in bands if band.nodes), default=1)
        free_width -= arrays_beside_nodes * (array_width + GAP) + ARRAY_GAP
    nodes = [column for band in bands for column in band.nodes]
    nodes_per_row = max(1, *(len(band.nodes) for band in bands))
    node_width, node_address_style = _box_width(nodes, free_width // nodes_per_row - GAP)
    return BoxSizes(gutter, node_width, array_width, node_address_style, array_address_style)


def _gutter_width(buses: tuple[Bus, ...]) -> int:
    if not buses:
        return 0
    widths = [width_of(clean_text(bus.name), NAME) for bus in buses]
    widths += [width_of(clean_text(bus.note), NOTE) for bus in buses]
    return math.ceil(min(MAX_GUTTER, max(MIN_GUTTER, *widths)))


def _box_width(columns: list[DeviceColumn], max_width: int) -> tuple[int, int]:
    """Return (box width, IP address style) for the devices in ``columns`` to share.

    ``max_width`` is the limit for each box, in pixels. The style is ``FULL`` if complete IP
    addresses fit, and otherwise ``HOST_PART``, which shows only the host part.
    """
    if not columns:
        return 0, FULL
    max_width = min(MAX_BOX_WIDTH, max_width)
    min_width = max(MIN_BOX_WIDTH, *(column.min_width for column in columns))
    plate = min(max_width, max(column.plate_width for column in columns))
    for address_style in (FULL, HOST_PART):
        needed_width = max(column.width_for(address_style) for column in columns)
        if needed_width <= max_width:
            return max(needed_width, plate, min_width), address_style
    return max(max_width, min_width), HOST_PART


def _draw_band(
    band: Band, buses: tuple[Bus, ...], sizes: BoxSizes, top: int
) -> tuple[list[ShapeGroup], int, int]:
    """Draw one row of nodes and arrays, with the network lines (``buses``) above it.

    Return (shape groups, x of the right edge, y of the bottom edge).
    """
    bus_y = tuple(top + FIRST_BUS + BUS_PITCH * index for index in range(len(buses)))
    if not band.nodes and not band.arrays:
        right_edge = sizes.first_box_x + 240
        bus_ends = [right_edge + BUS_OVERHANG] * len(buses)
        return list(_draw_buses(buses, bus_y, sizes, bus_ends)), right_edge + GAP, bus_y[-1] + 16

    boxes_top = bus_y[-1] + GAP_BELOW_BUSES if buses else top
    nodes, arrays = _place_devices(band, sizes, boxes_top, bus_y)
    groups = list(_draw_buses(buses, bus_y, sizes, _bus_ends(nodes, arrays, len(buses))))
    for column, place in nodes:
        groups.append(draw_device(column, place, buses, sizes.node_address_style))
    for column, place in arrays:
        groups.append(draw_device(column, place, buses, sizes.array_address_style))
    last_place = [*nodes, *arrays][-1].place
    return groups, last_place.right + GAP, boxes_top + last_place.height


def _place_devices(
    band: Band, sizes: BoxSizes, top: int, bus_y: tuple[int, ...]
) -> tuple[list[PlacedDevice], list[PlacedDevice]]:
    """Return the nodes and the arrays of a band, from left to right and all equally high."""
    panel_height = ROW * max(len(column.rows) for column in (*band.nodes, *band.arrays)) + 11
    plates = [column.plate(sizes.node) for column in band.nodes]
    plates += [column.plate(sizes.array) for column in band.arrays]
    plate_height = ROW * max(len(lines) for lines in plates) + 9

    def place_row(columns: tuple[DeviceColumn, ...], x: int, width: int) -> Iterator[PlacedDevice]:
        for column in columns:
            place = ColumnPlace(x, top, width, panel_height, plate_height, bus_y)
            yield PlacedDevice(column, place)
            x += width + GAP

    nodes = list(place_row(band.nodes, sizes.first_box_x, sizes.node))
    arrays_x = nodes[-1].place.right + ARRAY_GAP if nodes else sizes.first_box_x
    return nodes, list(place_row(band.arrays, arrays_x, sizes.array))


def _bus_ends(nodes: list[PlacedDevice], arrays: list[PlacedDevice], bus_count: int) -> list[int]:
    """Return the x at which each bus ends: past the last node, or the last array that is on it."""
    last_device = nodes[-1] if nodes else arrays[-1]
    ends = [last_device.place.right + BUS_OVERHANG] * bus_count
    for column, place in arrays:
        for port in column.device.ports:
            ends[port.bus] = max(ends[port.bus], place.right + BUS_OVERHANG)
    return ends


def _draw_buses(
    buses: tuple[Bus, ...], bus_y: tuple[int, ...], sizes: BoxSizes, ends: list[int]
) -> Iterator[ShapeGroup]:
    for bus, y, end in zip(buses, bus_y, ends, strict=True):
        labels = visible_labels(
            fitted_label(MARGIN, y - 3, bus.name, NAME, sizes.gutter),
            fitted_label(MARGIN, y + 11, bus.note, NOTE, sizes.gutter),
        )
        title = ": ".join(filter(None, (bus.name, bus.carries)))
        line = Line(sizes.bus_x, y, end, y, "bus", bus.family, dashed=bus.kind == "cables")
        yield ShapeGroup("bus", clean_text(title), lines=(line,), labels=labels)

"""Draws one node or array in the network diagram as a column with a nameplate.

A "bus" is the horizontal line of a network, and a "drop" is a vertical line from a bus down to one
of the device's adapters. No line crosses a label within a column. The drop from the highest bus is
the leftmost and ends lowest, which keeps the space to the right of every dot and every port free.
"""

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.diagrams.names import (
    FULL,
    HOST_PART,
    Spelling,
    address_spellings,
    join_spellings,
    spelling_in,
)
from planner.engine.diagrams.shapes import Box, Dot, Label, Line, ShapeGroup
from planner.engine.diagrams.text import (
    ADDRESS,
    NAME,
    NOTE,
    SMALL,
    Face,
    clean_text,
    truncate_text,
    width_of,
    wrap_text,
)
from planner.engine.diagrams.wiring import Bus, BusPort, Device

PAD = 10  # from the edge of a box to its first drop
PITCH = 8  # between drops
GAP = 16  # between boxes
ROW = 15  # between adapters, and between lines of a plate
EDGE = 7  # from the edge of a box to text
LONGEST_NAME = 200  # maximum width for the name of a device or adapter

PORT_SIZE = 5
CARD_OFFSET = 4  # offset of the cards behind a box of several nodes
FIRST_ROW = 13  # from the top of the box


class Drop(NamedTuple):
    port: BusPort
    offset: int  # from the left edge of the box


@dataclass(frozen=True, slots=True)
class DropSlots:
    """The x positions of the vertical connection lines (drops) that similar devices share.

    Each network gets as many slots as the device with the most connections to it needs.
    """

    starts: dict[int, int]
    total: int

    def offset(self, bus: int, index: int) -> int:
        """Return the x offset of a connection line from the left edge of the device's box.

        ``bus`` is the index of the network, and ``index`` selects one of the device's connections
        to that network.
        """
        return PAD + PITCH * (self.starts[bus] + index)

    @property
    def width(self) -> int:
        return PAD + PITCH * max(self.total - 1, 0)


def drop_slots(devices: Iterable[Device]) -> DropSlots:
    """Assign shared x positions to the connection lines of devices that are side by side."""
    max_drops: dict[int, int] = {}
    for device in devices:
        for bus, ports in _by_bus(device).items():
            max_drops[bus] = max(max_drops.get(bus, 0), len(ports))
    starts: dict[int, int] = {}
    total = 0
    for bus in sorted(max_drops):
        starts[bus] = total
        total += max_drops[bus]
    return DropSlots(starts, total)


def _by_bus(device: Device) -> dict[int, list[BusPort]]:
    return by_key((port.bus, port) for port in device.ports)


@dataclass(frozen=True, slots=True)
class AdapterRow:
    """An adapter in a device's box, with its connection lines (``drops``).

    ``names`` holds alternative labels for the adapter, longest first.
    """

    drops: tuple[Drop, ...]
    names: tuple[str, ...]

    @property
    def name_offset(self) -> int:
        """Return the x offset at which the adapter's name starts."""
        return self.drops[-1].offset + 7


@dataclass(frozen=True, slots=True)
class DotLabel:
    """The address label at a connection dot: its x offset and its variants, longest first."""

    bus: int
    offset: int
    texts: tuple[Spelling, ...]


@dataclass(frozen=True, slots=True)
class DeviceColumn:
    """A node or array in the network diagram that is measured but not yet positioned."""

    device: Device
    drops: tuple[Drop, ...]
    rows: tuple[AdapterRow, ...]
    dot_labels: tuple[DotLabel, ...]

    def width_for(self, address_style: int) -> int:
        """Return the box width needed for the adapter names and the addresses in this style."""
        widths: list[float] = [self.min_width]
        for dot_label in self.dot_labels:
            text = spelling_in(dot_label.texts, address_style).text
            widths.append(dot_label.offset + width_of(text, ADDRESS) + 6 - GAP)
        return math.ceil(max(widths))

    @property
    def plate_width(self) -> int:
        """Return the box width at which the nameplate's text does not wrap, up to a limit."""
        texts = [
            width_of(self.name, NAME),
            *(width_of(clean_text(note), NOTE) for note in self.device.notes),
        ]
        return math.ceil(EDGE * 2 + min(160, max(texts)))

    @property
    def min_width(self) -> int:
        """Return the smallest box width that fits the connections and all names."""
        drops = PAD + max((offset for _, offset in self.drops), default=0)
        name = 2 * EDGE + min(LONGEST_NAME, width_of(self.name, NAME))
        adapters = (
            row.name_offset + EDGE + min(LONGEST_NAME, width_of(row.names[-1], SMALL))
            for row in self.rows
        )
        return math.ceil(max(drops, name, *adapters))

    @property
    def name(self) -> str:
        return clean_text(self.device.name)

    def plate(self, width: int) -> tuple[tuple[str, Face], ...]:
        """Return the nameplate's lines of text with their fonts, wrapped to the box width."""
        text_width = width - 2 * EDGE
        notes = (self.device.count_note, *self.device.notes)
        lines = [(truncate_text(self.name, NAME, text_width), NAME)]
        lines += [
            (line, NOTE) for text in notes for line in wrap_text(clean_text(text), NOTE, text_width)
        ]
        return tuple((text, face) for text, face in lines if text)


def measure_device(device: Device, slots: DropSlots, buses: tuple[Bus, ...]) -> DeviceColumn:
    drops = tuple(
        Drop(port, slots.offset(bus, index))
        for bus, ports in _by_bus(device).items()
        for index, port in enumerate(ports)
    )
    return DeviceColumn(device, drops, _rows(drops), _dot_labels(drops, buses))


def _rows(drops: tuple[Drop, ...]) -> tuple[AdapterRow, ...]:
    """Group a device's drops into one row per adapter, with the rightmost drop in the top row."""
    groups = list(by_key((drop.port.adapter.casefold(), drop) for drop in drops).values())
    groups.sort(key=lambda group: group[-1].offset, reverse=True)
    return tuple(AdapterRow(tuple(group), _adapter_names(group[0].port)) for group in groups)


def _adapter_names(port: BusPort) -> tuple[str, ...]:
    name = clean_text(port.adapter)
    return (f"{name} on {clean_text(port.nic_names)}", name) if port.nic_names else (name,)


def _dot_labels(drops: tuple[Drop, ...], buses: tuple[Bus, ...]) -> tuple[DotLabel, ...]:
    """Return one label for the device's addresses on each bus, to the right of its last dot."""
    labels = []
    for bus, bus_drops in by_key((drop.port.bus, drop) for drop in drops).items():
        spellings_per_port = []
        for drop in bus_drops:
            if spellings := address_spellings(drop.port.addresses, buses[bus].subnet):
                spellings_per_port.append(spellings)
        if spellings_per_port:
            offset = bus_drops[-1].offset + 5
            labels.append(DotLabel(bus, offset, _combine_spellings(spellings_per_port)))
    return tuple(labels)


def _combine_spellings(spellings_per_port: list[tuple[Spelling, ...]]) -> tuple[Spelling, ...]:
    """Return labels for several ports, such as "10.0.0.1, .2", ".1, .2" and "2 addresses"."""
    first_port = spellings_per_port[0]
    if len(spellings_per_port) == 1:
        return first_port
    host_parts = [spelling_in(spellings, HOST_PART) for spellings in spellings_per_port]
    full = join_spellings((first_port[FULL], *host_parts[1:]))
    short = join_spellings(host_parts)
    count = Spelling(f"{len(spellings_per_port)} addresses")
    return tuple(dict.fromkeys((full, short, count)))


@dataclass(frozen=True, slots=True)
class ColumnPlace:
    """The position and size of a device's box, and the y coordinates of the network lines."""

    x: int
    top: int
    width: int
    panel_height: int  # of the upper part, which lists the adapters
    plate_height: int
    bus_y: tuple[int, ...]

    @property
    def right(self) -> int:
        return self.x + self.width

    @property
    def height(self) -> int:
        return self.panel_height + self.plate_height


def draw_device(
    column: DeviceColumn, place: ColumnPlace, buses: tuple[Bus, ...], address_style: int
) -> ShapeGroup:
    """Draw a node or array with its connections to the network lines (``buses``).

    ``address_style`` is ``FULL`` or ``HOST_PART``. An address that does not fit is shortened more.
    """
    port_boxes, lines = [], []
    for index, row in enumerate(column.rows):
        y = place.top + FIRST_ROW + index * ROW
        for port, offset in row.drops:
            x = place.x + offset
            bus = buses[port.bus]
            dashed = bus.kind == "cables"
            lines.append(Line(x, place.bus_y[port.bus], x, y, "drop", bus.family, dashed))
            port_boxes.append(
                Box(x - PORT_SIZE / 2, y - PORT_SIZE / 2, PORT_SIZE, PORT_SIZE, "port", bus.family)
            )
        if len(row.drops) > 1:  # join the drops of one adapter
            first, last = row.drops[0], row.drops[-1]
            family = buses[first.port.bus].family
            lines.append(Line(place.x + first.offset, y, place.x + last.offset, y, "drop", family))
    labels = (
        *_addresses(column, place, address_style),
        *_adapters(column, place),
        *_plate(column, place),
    )
    return ShapeGroup(
        kind=column.device.kind,
        title=_title(column.device),
        boxes=(*_boxes(column.device, place), *port_boxes),
        lines=tuple(lines),
        dots=_dots(column, place, buses),
        labels=labels,
    )


def _title(device: Device) -> str:
    names = f"{device.name}, {device.count_note}" if device.count_note else device.name
    return clean_text(", ".join((names, *device.notes)))


def _boxes(device: Device, place: ColumnPlace) -> Iterator[Box]:
    cards_behind = min(len(device.names) - 1, 2)
    for depth in range(cards_behind, 0, -1):
        offset = CARD_OFFSET * depth
        yield Box(place.x + offset, place.top + offset, place.width, place.height, "card")
    yield Box(place.x, place.top, place.width, place.height, device.kind)
    yield Box(place.x, place.top + place.panel_height, place.width, place.plate_height, "plate")


def _dots(column: DeviceColumn, place: ColumnPlace, buses: tuple[Bus, ...]) -> tuple[Dot, ...]:
    return tuple(
        Dot(place.x + offset, place.bus_y[port.bus], buses[port.bus].family, port.is_vm_only)
        for port, offset in column.drops
    )


def _addresses(column: DeviceColumn, place: ColumnPlace, address_style: int) -> Iterator[Label]:
    """Label each dot in the given style, or else with the next shorter variant that fits."""
    for dot_label in column.dot_labels:
        text_width = place.width + GAP - 6 - dot_label.offset
        variants = dot_label.texts[address_style:] or dot_label.texts[-1:]
        for variant in variants:
            if width_of(variant.text, ADDRESS) <= text_width:
                x, y = place.x + dot_label.offset, place.bus_y[dot_label.bus] - 4
                yield Label(x, y, variant.text, ADDRESS, variant.is_short)
                break


def _adapters(column: DeviceColumn, place: ColumnPlace) -> Iterator[Label]:
    for index, row in enumerate(column.rows):
        text_width = place.width - row.name_offset - 6
        fitting = (text for text in row.names if width_of(text, SMALL) <= text_width)
        text = next(fitting, "") or truncate_text(row.names[-1], SMALL, text_width)
        if text:
            y = place.top + FIRST_ROW + index * ROW + 3.5
            yield Label(place.x + row.name_offset, y, text, SMALL)


def _plate(column: DeviceColumn, place: ColumnPlace) -> Iterator[Label]:
    y = place.top + place.panel_height + 16
    for index, (text, face) in enumerate(column.plate(place.width)):
        yield Label(place.x + EDGE, y + index * ROW, text, face)

"""Lays out the rack diagram, with rack units on the left and power feeds on the right.

Empty ranges of rack units are collapsed. Switches without a rack unit are drawn at the top and
arrays at the bottom, where they are usually mounted. A shelf is a group of devices that share rack
units, such as the nodes in one chassis.
"""

from collections.abc import Iterator

from planner.engine.analysis.connections.racks import (
    Device,
    Load,
    Rack,
    RackPosition,
    racks,
    units_text,
)
from planner.engine.analysis.failures.components import with_kind
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import watts
from planner.engine.diagrams.shapes import (
    Box,
    Diagram,
    Label,
    ShapeGroup,
    fitted_label,
    visible_labels,
)
from planner.engine.diagrams.text import NAME, SEPARATOR, SMALL, clean_text, truncate_text
from planner.engine.schema import Node, StorageArray, Switch

MARGIN = 12
RACKS_PER_ROW = 3
UNITS_WIDTH = 62
BODY_WIDTH = 210
FEEDS_WIDTH = 104
RACK_GAP = 24
UNIT_HEIGHT = 17  # height of a rack unit
MAX_SIDE_BY_SIDE = 3  # most devices drawn side by side on one shelf
MAX_SHELVES_TO_SCALE = 12  # with more, each is drawn one unit high, so that names stay readable
MAX_DRAWN_UNITS = 4  # maximum height of a drawn node in rack units
SPACE = 5  # between nodes and devices without a unit
EMPTY_RANGE_HEIGHT = 18  # height of a collapsed empty range
HEADER_HEIGHT = 24
EDGE = 7
WIDTH = UNITS_WIDTH + BODY_WIDTH + FEEDS_WIDTH


def rack_diagrams(plan: Plan) -> tuple[Diagram, ...]:
    """Draw the racks that have positioned devices, three per diagram to fit a page."""
    used_racks = [rack for rack in racks(plan) if rack.shelves]
    return tuple(
        _draw_rack_row(used_racks[start : start + RACKS_PER_ROW])
        for start in range(0, len(used_racks), RACKS_PER_ROW)
    )


def _without_position(rack: Rack, kind: type[Device]) -> list[Device]:
    return [device for device in rack.loose if isinstance(device, kind)]


def _draw_rack_row(row: list[Rack]) -> Diagram:
    groups: list[ShapeGroup] = []
    bottom = 0
    for number, rack in enumerate(row):
        rack_groups, rack_bottom = _draw_rack(rack, MARGIN + number * (WIDTH + RACK_GAP), MARGIN)
        groups += rack_groups
        bottom = max(bottom, rack_bottom)
    names = ", ".join(rack.name for rack in row)
    width = 2 * MARGIN + len(row) * WIDTH + (len(row) - 1) * RACK_GAP
    title = f"Racks {names}" if len(row) > 1 else f"Rack {names}"
    description = " ".join(_describe_rack(rack) for rack in row)
    size = width, bottom + MARGIN
    return Diagram(*size, clean_text(title), clean_text(description), tuple(groups))


def _draw_rack(rack: Rack, x: int, top: int) -> tuple[list[ShapeGroup], int]:
    """Draw a rack with its heading and captions. Return the shapes and the y below them."""
    contents, y = _draw_contents(rack, x, top + HEADER_HEIGHT)
    y += 10
    body_x = x + UNITS_WIDTH
    frame = Box(body_x, top + HEADER_HEIGHT - 5, BODY_WIDTH, y - top - HEADER_HEIGHT, "card")
    labels = [fitted_label(body_x, top + 12, _name(rack), NAME, BODY_WIDTH)]
    for caption in _captions(rack):
        labels.append(fitted_label(body_x, y + 10, caption, SMALL, WIDTH - UNITS_WIDTH))
        y += 16
    title = clean_text(_name(rack))
    group = ShapeGroup("rack", title, boxes=(frame,), labels=visible_labels(*labels))
    return [group, *contents], y


def _draw_contents(rack: Rack, x: int, y: int) -> tuple[list[ShapeGroup], int]:
    """Draw a rack's devices from top to bottom. Return the shapes and the y below them."""
    groups = []
    if switches := _without_position(rack, Switch):
        for switch in switches:
            groups.append(_draw_device(switch, x, y))
            y += UNIT_HEIGHT
        y += SPACE

    previous_unit: float | None = None
    for shelf in rack.shelves:
        if previous_unit is not None and previous_unit - _highest_unit(shelf) > 1:
            groups.append(_draw_empty_range(x, y))
            y += EMPTY_RANGE_HEIGHT
        height = _shelf_height(rack, shelf)
        groups += _draw_shelf(shelf, x, y, height)
        y += height
        previous_unit = _lowest_unit(shelf)

    if arrays := _without_position(rack, StorageArray):
        y += SPACE
        for array in arrays:
            groups.append(_draw_device(array, x, y))
            y += UNIT_HEIGHT
    return groups, y


def _shelf_height(rack: Rack, shelf: tuple[RackPosition, ...]) -> int:
    if len(rack.shelves) > MAX_SHELVES_TO_SCALE:
        return UNIT_HEIGHT
    units = _highest_unit(shelf) - _lowest_unit(shelf) + 1
    return UNIT_HEIGHT * round(min(MAX_DRAWN_UNITS, max(1, units)))


def _captions(rack: Rack) -> Iterator[str]:
    if nodes := _without_position(rack, Node):
        yield f"No position: {', '.join(node.name for node in nodes)}"
    yield from _power_captions(rack)


def _power_captions(rack: Rack) -> Iterator[str]:
    """Yield captions for a rack's total power draw and the load if only one power feed is left.

    Yield nothing if the plan gives no power draw for any device in the rack.
    """
    if not rack.power.watts:
        return
    yield f"Power: {_load_text(rack.power)}"
    loads = by_key((_load_text(load), feed) for feed, load in rack.feeds)
    for load, feeds in loads.items():
        are_feeds_equal = len(loads) == 1 and len(feeds) > 1
        feeds_text = "each feed" if are_feeds_equal else f"feed {' or '.join(feeds)}"
        yield f"Single-feed load: {load} on {feeds_text}"


def _load_text(load: Load) -> str:
    return f"at least {watts(load.watts)}" if load.open else watts(load.watts)


def _draw_device(device: Device, x: int, y: int) -> ShapeGroup:
    """Draw a switch or storage array that has no rack unit."""
    box = Box(x + UNITS_WIDTH + 4, y, BODY_WIDTH - 8, UNIT_HEIGHT, "node")
    feeds = ", ".join(device.power_feeds)
    baseline = y + UNIT_HEIGHT / 2 + 4
    labels = visible_labels(_name_label(device.name, box, baseline), _side_note(feeds, x, baseline))
    title = f"{device.name}, power feeds: {feeds or 'not set'}"
    return ShapeGroup("array", clean_text(title), boxes=(box,), labels=labels)


def _name_label(name: str, box: Box, baseline: float) -> Label:
    return fitted_label(box.x + EDGE, baseline, name, NAME, box.width - 2 * EDGE)


def _side_note(text: str, rack_x: int, baseline: float) -> Label:
    return fitted_label(
        rack_x + UNITS_WIDTH + BODY_WIDTH + 8, baseline, text, SMALL, FEEDS_WIDTH - 8
    )


def _highest_unit(shelf: tuple[RackPosition, ...]) -> float:
    return max(place.top for place in shelf)


def _lowest_unit(shelf: tuple[RackPosition, ...]) -> float:
    return min(place.bottom for place in shelf)


def _draw_empty_range(x: int, y: int) -> ShapeGroup:
    label = Label(x + UNITS_WIDTH + EDGE, y + 12.5, "not used by this plan", SMALL)
    return ShapeGroup("legend", "Rack units not used by this plan", labels=(label,))


def _draw_shelf(
    shelf: tuple[RackPosition, ...], x: int, y: int, height: int
) -> Iterator[ShapeGroup]:
    """Draw a shelf's devices side by side, or as one box with a count if there are too many."""
    if len(shelf) <= MAX_SIDE_BY_SIDE:
        named_places = [(place.device.name, place) for place in shelf]
    else:
        noun = "nodes" if all(isinstance(place.device, Node) for place in shelf) else "devices"
        named_places = [(f"{len(shelf)} {noun}", shelf[0])]
    chassis = ", ".join(dict.fromkeys(filter(None, map(_chassis, shelf))))
    width = (BODY_WIDTH - 8) // len(named_places)
    baseline = y + height / 2 + 4
    for index, (name, place) in enumerate(named_places):
        is_node = isinstance(place.device, Node)
        box_x = x + UNITS_WIDTH + 4 + index * width
        box = Box(box_x, y, width, height, "plate" if is_node else "node")
        feeds = ", ".join(place.device.power_feeds)
        labels = [_name_label(name, box, baseline)]
        if index == 0:
            labels.append(Label(x, baseline, _units(shelf), SMALL))
            labels.append(_side_note(SEPARATOR.join(filter(None, (chassis, feeds))), x, baseline))
        title = (
            f"{name}{_in_chassis(place)}, {units_text(place)}, power feeds: {feeds or 'not set'}"
        )
        yield ShapeGroup(
            "node" if is_node else "array",
            clean_text(title),
            boxes=(box,),
            labels=visible_labels(*labels),
        )


def _chassis(place: RackPosition) -> str:
    return (place.device.chassis or "") if isinstance(place.device, Node) else ""


def _in_chassis(place: RackPosition) -> str:
    name = _chassis(place)
    return f" in {with_kind('chassis', name)}" if name else ""


def _units(shelf: tuple[RackPosition, ...]) -> str:
    lowest, highest = _lowest_unit(shelf), _highest_unit(shelf)
    text = f"U{lowest:g}" if lowest == highest else f"U{lowest:g}\u2013{highest:g}"
    return truncate_text(text, SMALL, UNITS_WIDTH - 4)


def _name(rack: Rack) -> str:
    return f"Rack {rack.name}, {rack.site}" if rack.site else f"Rack {rack.name}"


def _describe_rack(rack: Rack) -> str:
    names = [switch.name for switch in _without_position(rack, Switch)]
    names += [
        f"{units_text(place)} {place.device.name}{_in_chassis(place)}"
        for shelf in rack.shelves
        for place in shelf
    ]
    names += [array.name for array in _without_position(rack, StorageArray)]
    power = "".join(f" {line}." for line in _power_captions(rack))
    return f"{_name(rack)}, from top to bottom: {'; '.join(names)}.{power}"

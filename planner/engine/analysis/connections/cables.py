"""Determines each cable's color, length and labels, and suggests values that are not set."""

import re
from collections.abc import Iterable, Mapping

from planner.engine.analysis.connections.cable_labels import DEFAULT_PATTERN, CableEnd, cable_label
from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.racks import Device
from planner.engine.analysis.disjoint_sets import DisjointSets
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.schema import Cable, CableColor, Node, StorageArray, Switch

CLIENT_NETWORK = "Client network"  # the other end of an uplink

# Cable lengths in meters that are available in both copper and fiber.
IN_ONE_RACK = (1.0, 1.5, 2.0, 3.0)  # the last reaches from the top to the bottom
TO_NEXT_RACK = 5.0
IN_ONE_ROOM = 10.0
RACK_UNIT_HEIGHT = 0.0445
SLACK = 1.0  # for routing to the side of the rack and back
RACK_NAME = re.compile(r"(?P<row>.*?)(?P<number>[0-9]{1,4})")


def cables(plan: Plan, pattern: str = DEFAULT_PATTERN) -> Mapping[str, Cable]:
    """Return the cable of each port, with suggestions for unset colors, lengths and labels.

    ``pattern`` is the label template. The keys are the ports' paths in the plan. A BMC's cable is
    keyed by its node's path, and a switch's cable by a path such as
    ``switches/SW1/connected_to/SW2``. A direct cable appears under both of its ends.

    All cables of a network or fabric have the same color, so a color entered for one applies to
    all. Values that cannot be derived from the plan stay None, such as the length to a switch that
    has no rack.
    """
    colors = _suggest_colors(cabled_ports(plan))
    names: dict[tuple[str, ...], str] = {}  # devices of a converged adapter share a cable
    cables_by_port = {}
    for port in cabled_ports(plan):
        partner = direct_partners(plan).get(port.subject)
        entered = _merge_entered_values(port, partner)
        near_end = _cable_end(port.device, names.setdefault(port.socket, port.name))
        other, far_end = _other_end(plan, port, partner)
        label = far_label = None
        if far_end.device or far_end.port:
            label = cable_label(pattern, near_end, far_end)
            far_label = cable_label(pattern, far_end, near_end)
        cables_by_port[port.subject] = Cable(
            colour=entered.colour or colors.get(port.subject),
            length_metres=entered.length_metres or _suggest_length(port.device, other),
            label=entered.label or label,
            far_label=entered.far_label or far_label,
        )
    return cables_by_port


def device_at_other_end(plan: Plan, port: CabledPort) -> Device | None:
    return _other_end(plan, port, direct_partners(plan).get(port.subject))[0]


def _merge_entered_values(port: CabledPort, partner: CabledPort | None) -> Cable:
    """Merge the color, length and labels that the user entered at the two ends of a cable.

    Values entered at ``port`` take precedence over those at ``partner``, the other end.
    """
    near = port.entered
    far = partner.entered if partner else Cable()
    return Cable(
        colour=near.colour or far.colour,
        length_metres=near.length_metres or far.length_metres,
        label=near.label or far.far_label,
        far_label=near.far_label or far.label,
    )


def _cable_end(device: Device, port: str) -> CableEnd:
    unit = "" if device.rack_unit is None else f"{device.rack_unit:g}"
    return CableEnd(device.name, port, device.rack or "", unit)


def _other_end(
    plan: Plan, port: CabledPort, partner: CabledPort | None
) -> tuple[Device | None, CableEnd]:
    """Return the device at the other end of a port's cable, and the ``CableEnd`` there.

    The device is None if it is not in the plan. ``partner`` is the other port of a direct cable, if
    known. Without a partner or a switch, the device is taken from the start of the port's
    ``switch_port`` text.
    """
    if partner is not None:
        return partner.device, _cable_end(partner.device, partner.name)
    text = port.switch_port or ""
    if isinstance(port.device, Switch):
        if port.switch is None:
            return None, CableEnd(CLIENT_NETWORK)
        text = port.name
    if port.switch:
        switch = plan.switch_by_name.get(port.switch.casefold())
        if switch is None:
            return None, CableEnd(port.switch, text)
        return switch, _cable_end(switch, text)
    devices: tuple[Node | StorageArray, ...] = (*plan.nodes, *plan.storage.arrays)
    start = f"{text} ".casefold()
    for device in devices:
        if start.startswith(f"{device.name} ".casefold()):
            return device, _cable_end(device, text[len(device.name) :].strip())
    return None, CableEnd(port=text)


def _suggest_colors(ports: Iterable[CabledPort]) -> dict[str, CableColor]:
    """Map each port's path to a cable color, with one color per network or fabric.

    Ports with no known purpose are omitted, as are those for which no color is left.
    """
    groups = _group_by_use([port for port in ports if port.uses])
    entered_colors = [_first_entered_color(group) for group in groups]
    free_colors = (color for color in choices("Cable", "colour") if color not in entered_colors)
    color_by_port = {}
    for group, entered_color in zip(groups, entered_colors, strict=True):
        if color := entered_color or next(free_colors, None):
            for port in group:
                color_by_port[port.subject] = color
    return color_by_port


def _group_by_use(ports: list[CabledPort]) -> list[list[CabledPort]]:
    """Group the ports by what they are used for. Uses that share a cable form one group."""
    related_uses = DisjointSets()
    for uses in {port.uses for port in ports}:
        related_uses.join(uses)
    return list(by_key((related_uses.of(min(port.uses)), port) for port in ports).values())


def _first_entered_color(ports: list[CabledPort]) -> CableColor | None:
    return next((port.entered.colour for port in ports if port.entered.colour), None)


def _suggest_length(device: Device, other: Device | None) -> float | None:
    """Suggest a cable length in meters between two devices, or None if it cannot be derived.

    Both devices must have a rack and be in the same site.
    """
    if other is None or not device.rack or not other.rack:
        return None
    if (device.site or "").casefold() != (other.site or "").casefold():
        return None
    if device.rack.casefold() == other.rack.casefold():
        return _length_in_rack(device.rack_unit, other.rack_unit)
    return TO_NEXT_RACK if _are_neighbors(device.rack, other.rack) else IN_ONE_ROOM


def _length_in_rack(unit: float | None, other_unit: float | None) -> float:
    if unit is None or other_unit is None:
        return IN_ONE_RACK[-1]
    needed = abs(unit - other_unit) * RACK_UNIT_HEIGHT + SLACK
    return next((length for length in IN_ONE_RACK if length >= needed), IN_ONE_RACK[-1])


def _are_neighbors(rack: str, other_rack: str) -> bool:
    """Return whether two racks have consecutive numbers in the same row, such as R1 and R2."""
    first = RACK_NAME.fullmatch(rack.casefold())
    second = RACK_NAME.fullmatch(other_rack.casefold())
    if not first or not second:
        return False
    return first["row"] == second["row"] and abs(int(first["number"]) - int(second["number"])) == 1

"""Arranges nodes, switches and arrays in their racks and calculates each rack's power load."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.known_hardware.nodes import server_of
from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.schema import Node, StorageArray, Switch

Device = Node | Switch | StorageArray


@dataclass(frozen=True, slots=True)
class RackPosition:
    """A device with the lowest and highest rack unit that it occupies."""

    device: Device
    bottom: float
    top: float


@dataclass(frozen=True, slots=True)
class Load:
    """The power load of a rack or power feed in watts.

    ``open`` names the devices that are left out because their wattage or power feed is not set.
    """

    watts: float
    open: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Rack:
    """One rack in a site, with its devices and power load.

    ``shelves`` are groups of devices with overlapping rack units, from the top down. More than one
    device on a shelf is an error in the plan unless they share a chassis. ``loose`` lists devices
    without a rack unit. ``feeds`` gives the maximum load of each power feed, which is everything
    connected to it when the other feeds fail.
    """

    name: str
    site: str | None
    shelves: tuple[tuple[RackPosition, ...], ...]
    loose: tuple[Device, ...]
    power: Load
    feeds: tuple[tuple[str, Load], ...]


def in_rack_order(plan: Plan) -> tuple[tuple[Position, Device], ...]:
    """Return a (location, device) pair for each node, switch and physical array, in rack order.

    A location is a position in the plan, such as ``("nodes", 0)``. Devices are sorted by site, by
    rack and then from the top down. Within each site, devices without a rack come last.
    """
    lists: tuple[tuple[Position, tuple[Device, ...]], ...] = (
        (("nodes",), plan.nodes),
        (("switches",), plan.switches),
        (("storage", "arrays"), plan.storage.arrays),
    )
    devices = [
        ((*place, index), member)
        for place, members in lists
        for index, member in enumerate(members)
    ]
    hosted = hosted_arrays(plan)
    devices = [(place, device) for place, device in devices if device not in hosted]
    names = natural_sorted({(device.rack or "").casefold() for _, device in devices})

    def key(located_device: tuple[Position, Device]) -> tuple[str, bool, int, float]:
        _, device = located_device
        rack = (device.rack or "").casefold()
        return (device.site or "").casefold(), not rack, names.index(rack), -(device.rack_unit or 0)

    return tuple(sorted(devices, key=key))


def racks(plan: Plan) -> tuple[Rack, ...]:
    """Return the plan's racks, starting with those that hold nodes.

    Racks with the same name in different sites are separate racks.
    """
    devices: tuple[Device, ...] = (*plan.nodes, *plan.switches, *physical_arrays(plan))
    devices_by_rack = by_key(
        (((device.site or "").casefold(), device.rack.casefold()), device)
        for device in devices
        if device.rack
    )
    return tuple(map(_build_rack, devices_by_rack.values()))


def _build_rack(devices: list[Device]) -> Rack:
    feeds: dict[str, str] = {}
    for device in devices:
        for feed in device.power_feeds:
            feeds.setdefault(feed.casefold(), feed)
    return Rack(
        name=devices[0].rack or "",
        site=devices[0].site,
        shelves=tuple(_shelves(_rack_positions(devices))),
        loose=tuple(device for device in devices if device.rack_unit is None),
        power=_power_load(devices),
        feeds=tuple((name, _feed_load(devices, key)) for key, name in feeds.items()),
    )


def height_of(device: Device) -> float | None:
    """Return the entered height in rack units, or else that of a known server model."""
    if device.height_units is None and isinstance(device, Node) and (server := server_of(device)):
        return server.height_units
    return device.height_units


def _power_load(devices: list[Device]) -> Load:
    watts = sum(device.power_watts or 0 for device in devices)
    return Load(watts, tuple(device.name for device in devices if device.power_watts is None))


def _feed_load(devices: list[Device], feed: str) -> Load:
    """Return the load on the feed with this casefolded name if all other feeds fail."""
    watts = []
    unknown_devices = []
    for device in devices:
        if not device.power_feeds:  # It could be on any feed.
            unknown_devices.append(device.name)
        elif feed in map(str.casefold, device.power_feeds):
            watts.append(device.power_watts or 0)
            if device.power_watts is None:
                unknown_devices.append(device.name)
    return Load(sum(watts), tuple(unknown_devices))


def _rack_positions(devices: Iterable[Device]) -> Iterator[RackPosition]:
    """Yield the position of each device that has a rack unit, assuming 1U if it has no height."""
    for device in devices:
        if device.rack_unit is not None:
            height = max(height_of(device) or 1, 1)
            yield RackPosition(device, device.rack_unit, device.rack_unit + height - 1)


def _shelves(places: Iterable[RackPosition]) -> Iterator[tuple[RackPosition, ...]]:
    """Group devices whose rack units overlap, from the top of the rack down."""
    shelf: list[RackPosition] = []
    for place in sorted(places, key=lambda position: (-position.top, -position.bottom)):
        if shelf and place.top < min(position.bottom for position in shelf):
            yield tuple(shelf)
            shelf = []
        shelf.append(place)
    if shelf:
        yield tuple(shelf)


def units_text(place: RackPosition) -> str:
    """Format a rack position as ``U10`` or ``U10 to U11``."""
    if place.bottom == place.top:
        return f"U{place.bottom:g}"
    return f"U{place.bottom:g} to U{place.top:g}"

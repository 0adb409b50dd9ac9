"""Datacenter prerequisites: rack space, power, cooling and access."""

from collections.abc import Collection, Iterator

from planner.engine.analysis.connections.racks import Device, height_of
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import WRITE_IN, and_list, number
from planner.engine.documents.build_steps.migration.hyper_v_migration import needs_migration_share
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.deal import deal
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    during_build,
    names_in_sentence,
    need,
)
from planner.engine.documents.rack_space import by_rack_position, known_total, other_server_height
from planner.engine.documents.shared_hardware import is_shared
from planner.engine.offers.other_servers import SERVER_ROLES, other_server


def facilities(plan: Plan) -> Iterator[Prerequisite]:
    yield from _server_room(plan)
    if needs_migration_share(plan):
        yield from during_build(
            need(
                "A small file share for the records of the migration is available",
                "It must be on none of the existing hosts or their VMs, and open only to "
                "administrators.",
            )
        )


def _server_room(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the datacenter prerequisites for the nodes, arrays and switches."""
    devices = _racked_devices(plan)
    if not devices:
        return
    yield need("Rack space, power and cooling are available for these devices", facts=("CERT-29",))
    new_devices = [device for device in devices if not device.owned]
    if any(None in (height_of(device), device.power_watts) for device in new_devices):
        yield need("The vendor has confirmed the height and power draw of each new device")
    if any(device.power_feeds for device in devices):
        yield _power_outlets(devices)
    if plan.nodes:
        yield need("The build team can access the server room")


def _racked_devices(plan: Plan) -> list[Device]:
    """Return the devices that the site team provides space and power for."""
    if is_rolling_upgrade(plan) or plan.environment == "lab":
        return []
    devices: list[Device] = [*plan.nodes, *physical_arrays(plan), *plan.switches]
    return [device for device in devices if not is_shared(plan, device)]


def rack_rows(plan: Plan) -> Iterator[tuple[str | None, ...]]:
    """Yield the names, site, rack, height, power and feeds of each group of similar devices."""
    devices = _racked_devices(plan)
    has_several_sites = len({device.site for device in devices if device.site}) > 1
    groups = by_key(
        ((type(device).__name__, device.site, device.rack, device.power_feeds), device)
        for device in devices
    )
    for (_, site, rack, feeds), group in groups.items():
        yield (
            names_in_sentence(device.name for device in group),
            site if has_several_sites else "",
            rack or WRITE_IN,
            _total([height_of(device) for device in by_rack_position(group)]),
            _total([device.power_watts for device in group]),
            and_list(feeds) or WRITE_IN,
        )
    for line in deal(plan) if devices else ():
        if line.supplies in SERVER_ROLES:
            server = other_server(plan, line.supplies)
            name = f"{line.item} ({server.name})" if server.name else line.item
            height, power = _total([other_server_height(server)]), _total([server.power_watts])
            yield name, "", WRITE_IN, height, power, WRITE_IN


def _total(values: Collection[float | None]) -> str:
    total = known_total(values)
    return WRITE_IN if total is None else number(total)


def _power_outlets(devices: list[Device]) -> Prerequisite:
    is_redundant = any(len(device.power_feeds) > 1 for device in devices)
    return need(
        "Every device has an outlet on each of its feeds",
        "Each feed must be able to supply the full load on its own." if is_redundant else "",
        facts=("CERT-29",),
    )

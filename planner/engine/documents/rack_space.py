"""Adds up the rack space and power that a job's new equipment needs in the cluster's room."""

from collections.abc import Collection, Iterable
from typing import NamedTuple

from planner.engine.analysis.connections.racks import Device, height_of
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.known_hardware.servers import find_server
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.workload.backup import sells_backup
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.other_servers import other_server
from planner.engine.offers.schema import SidePurchase
from planner.engine.schema import Node, OtherServer, StorageArray, Switch

GUESSED_HEIGHTS: dict[type, int] = {Node: 2, OtherServer: 2, StorageArray: 2, Switch: 1}


class RackNeed(NamedTuple):
    """``units`` and ``watts`` are None unless every device has its figure."""

    units: float | None
    guessed_units: float
    watts: float | None


def rack_need(plan: Plan, sold: Collection[SidePurchase]) -> RackNeed:
    """Count a ``sold`` backup server too. Second copies and recovery hosts stand elsewhere."""
    heights: list[tuple[type, float | None]] = []
    watts = []
    for _, cluster in clusters_of(plan):
        devices = _new_devices(with_ownership(cluster))
        heights += ((type(device), height_of(device)) for device in by_rack_position(devices))
        watts += [device.power_watts for device in devices]
    backed_up = [cluster for _, cluster in clusters_of(plan) if sells_backup(cluster)]
    for cluster in (backed_up or [plan]) if "backup_server" in sold else ():
        server = other_server(cluster, "backup_server")
        heights.append((OtherServer, other_server_height(server)))
        watts.append(server.power_watts)
    guesses = (GUESSED_HEIGHTS[kind] if units is None else units for kind, units in heights)
    return RackNeed(known_total([units for _, units in heights]), sum(guesses), known_total(watts))


def _new_devices(plan: Plan) -> list[Device]:
    devices: list[Device] = [*plan.nodes, *physical_arrays(plan), *plan.switches]
    return [device for device in devices if not device.owned]


def other_server_height(server: OtherServer) -> float | None:
    known = find_server(server.model or "") if server.height_units is None else None
    return known.height_units if known else server.height_units


def by_rack_position(devices: Iterable[Device]) -> list[Device]:
    """Return the devices, but only one of the nodes that share their rack units in a chassis."""
    positions: dict[tuple[object, ...], Device] = {}
    for device in devices:
        if isinstance(device, Node) and device.chassis and device.rack_unit is not None:
            positions[device.chassis.casefold(), device.rack_unit] = device
        else:
            positions[type(device), device.name] = device
    return list(positions.values())


def known_total(values: Collection[float | None]) -> float | None:
    return None if None in values else sum(filter(None, values))

"""Lists the IP addresses of a plan's nodes, cluster name and arrays, network by network."""

from typing import NamedTuple

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, parts_at
from planner.engine.core.plan import Plan


class Address(NamedTuple):
    text: str
    is_guess: bool


class AddressTable(NamedTuple):
    """Each row has a name, and its addresses on each of the ``networks``."""

    networks: list[str]
    rows: list[tuple[str, list[list[Address]]]]


def address_table(plan: Plan) -> AddressTable:
    ports_by_device = by_key(
        (names[:-2], (port.network, Address(port.address, _is_guess(plan, names))))
        for pattern in ("nodes/*/interfaces/*", "cluster/addresses/*", "storage/arrays/*/ports/*")
        for names, port in parts_at(plan, pattern)
        if port.address
    )
    used_networks = {network for ports in ports_by_device.values() for network, _ in ports}
    networks = [network.name for network in plan.networks if network.name in used_networks]
    rows = []
    for device, ports in ports_by_device.items():
        name = (plan.cluster.name or "Cluster") if device == ("cluster",) else device[-1]
        addresses = by_key(ports)
        cells = [addresses.get(network, []) for network in networks]
        if any(cells):
            rows.append((name, cells))
    return AddressTable(networks, rows)


def _is_guess(plan: Plan, port: Names) -> bool:
    return plan.is_existing and is_assumed(plan, *port, "address")

"""Lists the IP addresses of a plan's nodes, cluster name and arrays, network by network."""

from typing import Any, NamedTuple

from planner.core.grouping import by_key
from planner.core.plan import Plan


class AddressTable(NamedTuple):
    """Each row has a name, and its addresses on each of the ``networks``."""

    networks: list[str]
    rows: list[tuple[str, list[list[str]]]]


def address_table(plan: Plan) -> AddressTable:
    devices: list[tuple[str, tuple[Any, ...]]] = [
        *((node.name, node.interfaces) for node in plan.nodes),
        (plan.cluster.name or "Cluster", plan.cluster.addresses),
        *((array.name, array.ports) for array in plan.storage.arrays),
    ]
    used_networks = {port.network for _, ports in devices for port in ports if port.address}
    networks = [network.name for network in plan.networks if network.name in used_networks]
    rows = []
    for name, ports in devices:
        addresses = by_key((port.network, port.address) for port in ports if port.address)
        cells = [addresses.get(network, []) for network in networks]
        if any(cells):
            rows.append((name, cells))
    return AddressTable(networks, rows)

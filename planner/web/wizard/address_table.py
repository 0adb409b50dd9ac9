"""Lists the IP addresses of a plan's nodes, cluster name and arrays, network by network."""

from typing import Any, NamedTuple

from planner.core.plan import Plan


class AddressTable(NamedTuple):
    """Each row has a name, and its addresses on each of the ``networks``."""

    networks: list[str]
    rows: list[tuple[str, list[list[str]]]]


def address_table(plan: Plan) -> AddressTable:
    owners: list[tuple[str, tuple[Any, ...]]] = [
        *((node.name, node.interfaces) for node in plan.nodes),
        (plan.cluster.name or "Cluster", plan.cluster.addresses),
        *((array.name, array.ports) for array in plan.storage.arrays),
    ]
    used_networks = {end.network for _, ends in owners for end in ends if end.address}
    networks = [network.name for network in plan.networks if network.name in used_networks]
    rows = (
        (
            name,
            [
                [end.address for end in ends if end.address and end.network == network]
                for network in networks
            ],
        )
        for name, ends in owners
    )
    return AddressTable(networks, [(name, cells) for name, cells in rows if any(cells)])

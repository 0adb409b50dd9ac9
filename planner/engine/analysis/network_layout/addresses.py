"""Chooses the networks for the cluster's address, the array ports and live migration."""

from collections import Counter
from dataclasses import replace

from planner.engine.analysis.network_layout.cables import switches_of
from planner.engine.core.hardware.array_types import OVER_NETWORKS
from planner.engine.core.plan import Plan
from planner.engine.schema import ClusterAddress, Network, StorageArray


def with_cluster_address(plan: Plan) -> Plan:
    """Give the cluster name an empty address on the management network, if it is static.

    The plan's addressing mode is kept, and counts as static if it is not set.
    """
    cluster = plan.cluster
    client_networks = [
        network
        for network in plan.networks
        if network.cluster_use == "cluster_and_client"
        and "management" in network.purposes
        and not network.dhcp
    ]
    if cluster.addressing not in (None, "static") or not client_networks:
        return plan
    addresses = cluster.addresses or (ClusterAddress(network=client_networks[0].name),)
    changed = replace(cluster, addressing="static", addresses=addresses)
    return replace(plan, cluster=changed)


def with_array_ports(plan: Plan, network_names: set[str]) -> Plan:
    """Fill in the missing networks and switches of iSCSI and file server ports."""
    arrays = tuple(_with_ports(plan, array, network_names) for array in plan.storage.arrays)
    return replace(plan, storage=replace(plan.storage, arrays=arrays))


def _with_ports(plan: Plan, array: StorageArray, network_names: set[str]) -> StorageArray:
    """Return the array with each controller's ports alternating between its storage networks.

    Only the networks in ``network_names`` are used. A port that already has a switch gets the
    network on that switch.
    """
    storage_type = plan.type_of(array)
    switch_by_network = {
        network.name: _only_switch(plan, network, array.site)
        for network in plan.networks
        if network.name in network_names and storage_type in network.purposes
    }
    if storage_type not in OVER_NETWORKS or not switch_by_network:
        return array
    ports_per_controller: Counter[str | None] = Counter()
    ports = []
    for port in array.ports:
        index = ports_per_controller[port.controller]
        ports_per_controller[port.controller] += 1
        on_same_switch = [
            name for name, switch in switch_by_network.items() if switch and switch == port.switch
        ]
        candidates = on_same_switch or list(switch_by_network)
        name = port.network or candidates[index % len(candidates)]
        network = plan.network_by_name[name.casefold()]
        switch = port.switch or switch_by_network.get(network.name)
        ports.append(replace(port, network=network.name, switch=switch))
    return replace(array, ports=tuple(ports))


def _only_switch(plan: Plan, network: Network, site: str | None) -> str | None:
    """Return the one switch that all host NICs on a network connect to, or None."""
    switches = switches_of(plan, network.name, site)
    return switches.pop() if len(switches) == 1 else None


def with_migration_networks(plan: Plan) -> Plan:
    """Select the live migration networks if the plan has none selected.

    Networks with the live migration purpose come first, followed by the heartbeat networks.
    """
    if plan.live_migration.networks:
        return plan
    names = []
    for network in (*plan.networks_for("live_migration"), *plan.networks_for("cluster")):
        is_for_iscsi = "iscsi" in network.purposes and "cluster" not in network.purposes
        if "management" not in network.purposes and not is_for_iscsi and network.name not in names:
            names.append(network.name)
    return replace(plan, live_migration=replace(plan.live_migration, networks=tuple(names)))

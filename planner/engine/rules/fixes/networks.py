"""Fixes for network settings such as gateways, DNS, cluster use and MTU."""

from dataclasses import replace
from ipaddress import ip_address

from planner.engine.analysis.network_layout.free_ranges import (
    FIRST_VLAN,
    FreeRanges,
    default_supernet,
)
from planner.engine.analysis.network_layout.networks import cluster_use_of, with_weights
from planner.engine.core.paths import change_part, find_part, path
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.fixes.edits import has_finding
from planner.engine.rules.queries.network import switches_of
from planner.engine.schema import Network

fix_by_value(
    "dns-registration-off",
    title="Disable DNS registration",
    resolves=("routing.private-network-in-dns",),
    dns_registration=False,
)
fix_by_value(
    "dns-registration-on",
    title="Enable DNS registration",
    resolves=("routing.management-not-in-dns",),
    dns_registration=True,
)
fix_by_value(
    "dns-servers-off",
    title="Remove the DNS servers",
    resolves=("routing.dns-servers-on-private-network",),
    dns_servers=(),
)
fix_by_value(
    "closed-to-cluster",
    title="Disable cluster use for this network",
    resolves=("traffic.iscsi-open-to-cluster",),
    cluster_use="none",
)
fix_by_value(
    "open-to-cluster",
    title="Set the network to “Cluster only”",
    resolves=("roles.heartbeat-closed-to-cluster", "migration.networks-closed-to-cluster"),
    cluster_use="cluster_only",
)
fix_by_value(
    "usual-mtu",
    title="Set the MTU to 1,500 bytes",
    resolves=("plausible.mtu-too-small",),
    mtu=1500,
)


@fix(
    title="Remove the default gateway",
    resolves=("routing.gateway-on-private-network",),
)
def gateway_off(plan: Plan, subject: str) -> Plan | None:
    """Remove the network's default gateway, unless the nodes need it to reach a cloud witness."""
    fixed_plan = change_part(plan, subject, gateway=None)
    if fixed_plan is None or has_finding(fixed_plan, "witness_place.cloud-without-a-way-out"):
        return None
    return fixed_plan


@fix(
    title="Keep only the management network's default gateway",
    resolves=("routing.two-default-gateways",),
)
def one_gateway(plan: Plan, subject: str) -> Plan | None:
    """Remove the gateway from all non-management host networks if a management network has one."""
    if not any(network.gateway for network in plan.networks_for("management")):
        return None
    host_networks = {connection.network.name for connection in plan.connections}

    def without_extra_gateway(network: Network) -> Network:
        if (
            network.gateway
            and network.name in host_networks
            and "management" not in network.purposes
        ):
            return replace(network, gateway=None)
        return network

    networks = tuple(map(without_extra_gateway, plan.networks))
    return None if networks == plan.networks else replace(plan, networks=networks)


@fix(
    title="Set an MTU that all switches support",
    resolves=("traffic.mtu-above-switch",),
)
def mtu_of_the_switches(plan: Plan, subject: str) -> Plan | None:
    """Lower the network's MTU to the smallest maximum MTU of the switches that carry it."""
    network = find_part(plan, subject)
    if not isinstance(network, Network) or network.mtu is None:
        return None
    limits = [switch.max_mtu for switch in switches_of(plan, network) if switch.max_mtu is not None]
    if not limits or min(limits) >= network.mtu:
        return None
    return change_part(plan, subject, mtu=min(limits))


@fix(
    title="Allow clients on the management network",
    resolves=("network.no-client-network",),
)
def management_open_to_clients(plan: Plan, subject: str) -> Plan | None:
    """Open the first management network to both cluster and client traffic."""
    for network in plan.networks_for("management"):
        if "iscsi" not in network.purposes:
            network_path = path("networks", network.name)
            return change_part(plan, network_path, cluster_use="cluster_and_client")
    return None


@fix(
    title="Give the management network the lowest metric",
    resolves=("routing.metric-below-management",),
)
def management_first(plan: Plan, subject: str) -> Plan | None:
    """Give the management network a lower interface metric than all other networks, if possible."""
    others = [
        network.metric
        for network in plan.networks
        if "management" not in network.purposes and network.metric
    ]
    if not others or min(others) < 2:
        return None
    return change_part(plan, subject, metric=min(others) - 1)


@fix(
    title="Enable cluster use on a second network",
    resolves=("network.single-cluster-network",),
)
def second_cluster_network(plan: Plan, subject: str) -> Plan | None:
    """Enable cluster communication on a second host network.

    Use the first non-iSCSI network that is closed to the cluster and whose opening resolves the
    finding.
    """
    for network in plan.networks:
        connections = plan.connections_by_network[network.name.casefold()]
        if network.cluster_use != "none" or "iscsi" in network.purposes or not connections:
            continue
        fixed_plan = change_part(
            plan, path("networks", network.name), cluster_use=cluster_use_of(network)
        )
        if fixed_plan and not has_finding(fixed_plan, "network.single-cluster-network"):
            return fixed_plan
    return None


@fix(
    title="Use the domain's DNS servers",
    resolves=("routing.public-dns-server",),
)
def own_dns_servers(plan: Plan, subject: str) -> Plan | None:
    """Remove the network's public DNS servers, and use those of Active Directory if none remain."""
    network = find_part(plan, subject)
    if not isinstance(network, Network):
        return None
    private_servers = tuple(
        server for server in network.dns_servers if not ip_address(server).is_global
    )
    return change_part(plan, subject, dns_servers=private_servers or plan.directory.dns_servers)


@fix(title="Assign an unused VLAN", resolves=("rdma.untagged-roce",))
def free_vlan(plan: Plan, subject: str) -> Plan | None:
    vlan = FreeRanges(plan, default_supernet(plan), FIRST_VLAN, subnet_count=0).take_vlan()
    return change_part(plan, subject, vlan=vlan) if vlan else None


@fix(
    title="Set the bandwidth weight",
    resolves=("plausible.weight-of-nothing", "bandwidth.no-bandwidth-weight"),
)
def fair_weight(plan: Plan, subject: str) -> Plan | None:
    """Set the network's bandwidth weight to the suggested value if the total stays within 100."""
    network = find_part(plan, subject)
    if not isinstance(network, Network):
        return None
    # Weights are suggested only for networks that have none, so clear this one first.
    without_weight = change_part(plan, subject, bandwidth_weight=None) or plan
    fixed_plan = with_weights(without_weight, {network.name})
    return None if fixed_plan == without_weight else fixed_plan


@fix(
    title="Reserve this network for iSCSI",
    resolves=("traffic.iscsi-with-heartbeat", "traffic.iscsi-with-other-traffic"),
)
def storage_only(plan: Plan, subject: str) -> Plan | None:
    """Reserve the network for iSCSI and close it to the cluster.

    The fix applies only if other networks already carry its remaining traffic types.
    """
    network = find_part(plan, subject)
    if not isinstance(network, Network) or network.purposes == ("iscsi",):
        return None
    carried_elsewhere = {
        purpose for other in plan.networks if other is not network for purpose in other.purposes
    }
    if not set(network.purposes) <= {"iscsi", *carried_elsewhere}:
        return None
    fixed_plan = change_part(plan, subject, purposes=("iscsi",), cluster_use="none")
    if fixed_plan is None:
        return None
    if has_finding(fixed_plan, "traffic.iscsi-with-heartbeat", "traffic.iscsi-with-other-traffic"):
        return None
    return fixed_plan

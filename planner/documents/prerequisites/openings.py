"""The ports that firewalls between hosts, storage and services must allow."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from ipaddress import ip_address

from planner.analysis.placement.live_migration import can_live_migrate
from planner.core.plan import Plan, at_least
from planner.documents.build_steps.plan_terms import (
    has_server_core,
    uses_iwarp,
    uses_storage_replica,
)

DYNAMIC = "49152 to 65535"
EVERY_NODE = "every node"
OTHER_NODES = "the other nodes"
DOMAIN_PORTS = (
    ("TCP and UDP", ("53", "88", "389", "464"), "DNS, Kerberos, LDAP and password changes"),
    ("TCP", ("135", "445", DYNAMIC), "RPC and SMB"),
    ("TCP", ("3268",), "global catalog"),
    ("UDP", ("123",), "time synchronization"),
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Opening:
    """A firewall rule that lets ``source`` reach ``target``, with IP addresses from the plan."""

    source: str
    source_addresses: tuple[str, ...] = ()
    target: str
    target_addresses: tuple[str, ...] = ()
    protocol: str = "TCP"
    ports: tuple[str, ...] = ()
    reason: str
    advice: str = ""
    facts: tuple[str, ...] = ()


def openings(plan: Plan) -> Iterator[Opening]:
    """Yield all firewall rules that the plan needs, starting with those between the nodes."""
    yield from _between_nodes(plan)
    yield from _directory(plan)
    yield from _storage(plan)
    yield from _witness(plan)
    yield from _administration(plan)


def _administration(plan: Plan) -> Iterator[Opening]:
    if not plan.nodes:
        return
    services: list[tuple[tuple[str, ...], str]] = (
        [(("2179",), "VM console access")] if plan.vms else []
    )
    if has_server_core(plan) or at_least(plan.oldest_version, "2012"):
        services.append((("5985",), "WinRM"))
    services.append((("135", "445", DYNAMIC), "management consoles"))
    cluster = _in_order(cluster_ip.address for cluster_ip in plan.cluster.addresses)
    for ports, reason in services:
        yield Opening(
            source="administrators",
            target=f"{EVERY_NODE} and the cluster" if cluster else EVERY_NODE,
            target_addresses=(*node_addresses(plan, "management"), *cluster),
            ports=ports,
            reason=reason,
        )


def node_addresses(plan: Plan, *purposes: str) -> tuple[str, ...]:
    """Return the nodes' sorted IP addresses on networks that have any of the given purposes."""
    networks = {network.name for network in plan.networks_for(*purposes)}
    addresses = (
        connection.interface.address
        for connection in plan.connections
        if connection.network.name in networks
    )
    return _in_order(addresses)


def _in_order(addresses: Iterable[str | None]) -> tuple[str, ...]:
    distinct_addresses = set(filter(None, addresses))
    return tuple(
        sorted(distinct_addresses, key=lambda address: (":" in address, int(ip_address(address))))
    )


def _between_nodes(plan: Plan) -> Iterator[Opening]:
    if len(plan.nodes) < 2:
        return
    addresses = node_addresses(plan, "management", "cluster", "live_migration", "smb")
    services: list[tuple[str, tuple[str, ...], str, str]] = [
        ("TCP and UDP", ("3343",), "Cluster service", "PORT-01"),
        ("TCP", ("135", DYNAMIC), "RPC", "PORT-03"),
        ("TCP", ("445",), "SMB", "PORT-04"),
    ]
    if can_live_migrate(plan):
        services.append(("TCP", ("6600",), "live migration", "PORT-06"))
    if uses_iwarp(plan):
        services.append(("TCP", ("5445",), "SMB Direct over iWARP", ""))
    if uses_storage_replica(plan):
        services.append(("TCP", ("5445", "5985"), "Storage Replica", ""))
    elif at_least(plan.oldest_version, "2012"):
        services.append(("TCP", ("5985",), "WinRM", ""))
    services.append(("ICMP", (), "cluster validation", "PORT-02"))
    for protocol, ports, reason, fact in services:
        yield Opening(
            source=EVERY_NODE,
            source_addresses=addresses,
            target=OTHER_NODES,
            target_addresses=addresses,
            protocol=protocol,
            ports=ports,
            reason=reason,
            facts=(fact,) if fact else (),
        )


def _directory(plan: Plan) -> Iterator[Opening]:
    if not plan.nodes:
        return
    servers, source = plan.directory.dns_servers, plan.host.time_source
    services: list[tuple[str, tuple[str, ...], str, tuple[str, ...], str]] = []
    if plan.directory.mode != "workgroup":
        services += [("the domain controllers", servers, *port) for port in DOMAIN_PORTS]
    else:
        services += [("the DNS servers", servers, "TCP and UDP", ("53",), "DNS")] if servers else []
        services.append((source or "the time source", (), "UDP", ("123",), "time synchronization"))
    for target, addresses, protocol, ports, reason in services:
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "management"),
            target=target,
            target_addresses=addresses,
            protocol=protocol,
            ports=ports,
            reason=reason,
        )


def _storage(plan: Plan) -> Iterator[Opening]:
    if plan.has_storage("iscsi"):
        ports = (port.address for array in plan.arrays_of("iscsi") for port in array.ports)
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "iscsi"),
            target=f"every iSCSI portal{' at its site' if uses_storage_replica(plan) else ''}",
            target_addresses=_in_order(ports),
            ports=("3260",),
            reason="storage traffic",
            facts=("PORT-07",),
        )
    for array in plan.arrays_of("smb"):
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "smb"),
            target=array.name,
            target_addresses=_in_order(port.address for port in array.ports),
            ports=("445", "5445") if uses_iwarp(plan) else ("445",),
            reason="SMB storage",
        )
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "management", "smb"),
            target=array.name,
            ports=("135", DYNAMIC),
            reason="RPC for the SMB Witness service",
        )


def _witness(plan: Plan) -> Iterator[Opening]:
    witness, addresses = plan.quorum.witness, node_addresses(plan, "management")
    if witness.type == "cloud" and at_least(plan.oldest_version, "2016"):
        yield Opening(
            source=EVERY_NODE,
            source_addresses=addresses,
            target="the cloud witness storage account",
            ports=("443",),
            reason="HTTPS",
            advice="If the nodes use a proxy, it must also be configured for WinHTTP.",
            facts=("PORT-08", "QRM-22"),
        )
    if witness.type in ("file_share", "usb"):
        yield Opening(
            source=EVERY_NODE,
            source_addresses=addresses,
            target=(witness.path or "").lstrip("\\").partition("\\")[0] or "the witness server",
            ports=("445",),
            reason="quorum witness",
            facts=("PORT-04",),
        )

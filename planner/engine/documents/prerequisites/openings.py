"""The ports that firewalls between hosts, storage and services must allow."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from ipaddress import ip_address

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.vm_origins import has_only_physical
from planner.engine.documents.build_steps.plan_terms import (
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
    if plan.is_hyper_v_migration and not has_only_physical(plan):
        yield Opening(
            source="the existing hosts",
            target="the new nodes and back",
            target_addresses=node_addresses(plan, "management", "live_migration"),
            ports=("135", "445", "5985", "6600", DYNAMIC),
            reason="moving the VMs",
        )


def _administration(plan: Plan) -> Iterator[Opening]:
    if not plan.nodes:
        return
    cluster_ips = _sorted_addresses(cluster_ip.address for cluster_ip in plan.cluster.addresses)
    allow = partial(
        Opening,
        source="administrators",
        target=f"{EVERY_NODE} and the cluster" if cluster_ips else EVERY_NODE,
        target_addresses=(*node_addresses(plan, "management"), *cluster_ips),
    )
    if plan.vms:
        yield allow(ports=("2179",), reason="VM console access")
    if has_server_core(plan) or at_least(plan.oldest_version, "2012"):
        yield allow(ports=("5985",), reason="WinRM")
    yield allow(ports=("135", "445", DYNAMIC), reason="management consoles")


def node_addresses(plan: Plan, *purposes: str) -> tuple[str, ...]:
    """Return the nodes' sorted IP addresses on networks that have any of the given purposes."""
    networks = {network.name for network in plan.networks_for(*purposes)}
    addresses = (
        connection.interface.address
        for connection in plan.connections
        if connection.network.name in networks
    )
    return _sorted_addresses(addresses)


def _sorted_addresses(addresses: Iterable[str | None]) -> tuple[str, ...]:
    """Return the distinct addresses in numerical order, with IPv4 before IPv6."""
    distinct_addresses = set(filter(None, addresses))
    return tuple(
        sorted(distinct_addresses, key=lambda address: (":" in address, int(ip_address(address))))
    )


def _between_nodes(plan: Plan) -> Iterator[Opening]:
    if len(plan.nodes) < 2:
        return
    addresses = node_addresses(plan, "management", "cluster", "live_migration", "smb")
    allow = partial(
        Opening,
        source=EVERY_NODE,
        source_addresses=addresses,
        target=OTHER_NODES,
        target_addresses=addresses,
    )
    yield allow(
        protocol="TCP and UDP", ports=("3343",), reason="Cluster service", facts=("PORT-01",)
    )
    yield allow(ports=("135", DYNAMIC), reason="RPC", facts=("PORT-03",))
    yield allow(ports=("445",), reason="SMB", facts=("PORT-04",))
    if can_live_migrate(plan):
        yield allow(ports=("6600",), reason="live migration", facts=("PORT-06",))
    if uses_iwarp(plan):
        yield allow(ports=("5445",), reason="SMB Direct over iWARP")
    if uses_storage_replica(plan):
        yield allow(ports=("5445", "5985"), reason="Storage Replica")
    elif at_least(plan.oldest_version, "2012"):
        yield allow(ports=("5985",), reason="WinRM")
    yield allow(protocol="ICMP", reason="cluster validation", facts=("PORT-02",))


def _directory(plan: Plan) -> Iterator[Opening]:
    if not plan.nodes:
        return
    dns_servers = plan.directory.dns_servers
    allow = partial(Opening, source=EVERY_NODE, source_addresses=node_addresses(plan, "management"))
    if plan.directory.mode != "workgroup":
        for protocol, ports, reason in DOMAIN_PORTS:
            yield allow(
                target="the domain controllers",
                target_addresses=dns_servers,
                protocol=protocol,
                ports=ports,
                reason=reason,
            )
        return
    if dns_servers:
        yield allow(
            target="the DNS servers",
            target_addresses=dns_servers,
            protocol="TCP and UDP",
            ports=("53",),
            reason="DNS",
        )
    time_source = plan.host.time_source or "the time source"
    yield allow(target=time_source, protocol="UDP", ports=("123",), reason="time synchronization")


def _storage(plan: Plan) -> Iterator[Opening]:
    if plan.has_storage("iscsi"):
        ports = (port.address for array in plan.arrays_of("iscsi") for port in array.ports)
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "iscsi"),
            target=f"every iSCSI portal{' at its site' if uses_storage_replica(plan) else ''}",
            target_addresses=_sorted_addresses(ports),
            ports=("3260",),
            reason="storage traffic",
            facts=("PORT-07",),
        )
    for array in plan.arrays_of("smb"):
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "smb"),
            target=array.name,
            target_addresses=_sorted_addresses(port.address for port in array.ports),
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
    witness = plan.quorum.witness
    addresses = node_addresses(plan, "management")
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

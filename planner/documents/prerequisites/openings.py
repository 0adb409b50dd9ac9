"""The ports that firewalls between hosts, storage and services must allow."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from ipaddress import ip_address

from planner.core.plan import Plan
from planner.documents.build_steps.plan_terms import uses_storage_replica

DYNAMIC = "49152 to 65535"
EVERY_NODE = "every node"
OTHER_NODES = "the other nodes"


@dataclass(frozen=True, slots=True, kw_only=True)
class Opening:
    """A firewall rule that lets ``source`` reach ``target``, with IP addresses from the plan."""

    source: str
    source_addresses: tuple[str, ...] = ()
    target: str
    target_addresses: tuple[str, ...] = ()
    protocol: str = "TCP"
    ports: str = ""
    reason: str
    facts: tuple[str, ...] = ()

    @property
    def what(self) -> str:
        """Return the protocol and ports as text, such as "TCP 445"."""
        return f"{self.protocol} {self.ports}".strip()


def openings(plan: Plan) -> Iterator[Opening]:
    """Yield all firewall rules that the plan needs, starting with those between the nodes."""
    yield from _between_nodes(plan)
    yield from _directory(plan)
    yield from _storage(plan)
    yield from _witness(plan)
    if plan.vms:
        yield Opening(
            source="administrators",
            target=EVERY_NODE,
            target_addresses=node_addresses(plan, "management"),
            ports="2179",
            reason="VM console access",
        )


def node_addresses(plan: Plan, *purposes: str) -> tuple[str, ...]:
    """Return the nodes' sorted IP addresses on networks that have any of the given purposes."""
    networks = {network.name for network in plan.networks_for(*purposes)}
    found = (e.interface.address for e in plan.connections if e.network.name in networks)
    return _in_order(found)


def _in_order(addresses: Iterable[str | None]) -> tuple[str, ...]:
    known = filter(None, addresses)
    return tuple(sorted(known, key=lambda each: (":" in each, int(ip_address(each)))))


def _between_nodes(plan: Plan) -> Iterator[Opening]:
    if len(plan.nodes) < 2:
        return
    own = node_addresses(plan, "management", "cluster", "live_migration", "smb")
    found = [
        ("TCP and UDP", "3343", "Cluster service", "PORT-01"),
        ("TCP", f"135 and {DYNAMIC}", "RPC", "PORT-03"),
        ("TCP", "445", "SMB and Cluster Shared Volumes", "PORT-04"),
        ("TCP", "6600", "live migration", "PORT-06"),
    ]
    if uses_storage_replica(plan):
        found.append(("TCP", "5445 and 5985", "Storage Replica", ""))
    found.append(("ICMP", "", "cluster validation", "PORT-02"))
    for protocol, ports, reason, fact in found:
        yield Opening(
            source=EVERY_NODE,
            source_addresses=own,
            target=OTHER_NODES,
            target_addresses=own,
            protocol=protocol,
            ports=ports,
            reason=reason,
            facts=(fact,) if fact else (),
        )


def _directory(plan: Plan) -> Iterator[Opening]:
    if plan.directory.mode == "workgroup" or not plan.nodes:
        return
    for protocol, ports, reason in (
        ("TCP and UDP", "53, 88, 389 and 464", "DNS, Kerberos, LDAP and password changes"),
        ("TCP", f"135, 445 and {DYNAMIC}", "SMB and RPC"),
    ):
        yield Opening(
            source=EVERY_NODE,
            source_addresses=node_addresses(plan, "management"),
            target="the domain controllers",
            target_addresses=plan.directory.dns_servers,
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
            target="every iSCSI portal",
            target_addresses=_in_order(ports),
            ports="3260",
            reason="storage traffic",
            facts=("PORT-07",),
        )


def _witness(plan: Plan) -> Iterator[Opening]:
    witness, own = plan.quorum.witness, node_addresses(plan, "management")
    if witness.type == "cloud":
        yield Opening(
            source=EVERY_NODE,
            source_addresses=own,
            target="the cloud witness storage account",
            ports="443",
            reason="HTTPS (also configure any proxy for WinHTTP)",
            facts=("PORT-08", "QRM-22"),
        )
    if witness.type == "file_share":
        yield Opening(
            source=EVERY_NODE,
            source_addresses=own,
            target=witness.path or "the witness file share",
            ports="445",
            reason="quorum witness",
            facts=("PORT-04",),
        )

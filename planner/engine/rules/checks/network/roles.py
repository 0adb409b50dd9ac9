"""Rules about networks whose cluster use or live migration role does not suit their traffic."""

from collections.abc import Iterator

from planner.engine.analysis.placement.live_migration import migration_networks, preferred_link
from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.checks.network.network import spare_nics
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import is_private_network


@rule(
    Level.RISK,
    title="Cluster communication disabled on a host network",
    why=(
        "The cluster sends heartbeat and CSV traffic only over networks that allow cluster "
        "communication. Microsoft recommends the same setting for live migration networks."
    ),
    remedy="Allow cluster communication on the network (cluster use Cluster only).",
    source=source("W-HVNET"),
    facts=("NET-08", "NET-25"),
    applies=lambda plan: bool(plan.networks_for("cluster") or plan.live_migration.networks),
)
def heartbeat_closed_to_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each heartbeat or live migration network that is closed to the cluster.

    Another rule covers the case where all live migration networks are closed.
    """
    for network in plan.networks_for("cluster"):
        subject = path("networks", network.name)
        if network.cluster_use is None:
            yield Unknown(subject, "cluster_use")
        elif network.cluster_use == "none":
            message = (
                f"The {network.name} network is intended for heartbeat traffic, but its “Cluster "
                "use” setting is None."
            )
            yield Problem(subject, message)
    if plan.live_migration.networks:
        yield from _closed_migration_networks(plan)


def _closed_migration_networks(plan: Plan) -> Iterator[Problem]:
    """Report the selected live migration networks that are closed, as long as one is not.

    Heartbeat networks have already been reported, and iSCSI networks are meant to be closed.
    """
    selected = migration_networks(plan)
    closed = [network for network in selected if network.cluster_use == "none"]
    if len(closed) == len(selected):
        return
    for network in closed:
        if {"cluster", "iscsi"}.isdisjoint(network.purposes):
            message = (
                f"The {network.name} network is selected for live migration, but its “Cluster use” "
                "setting is None."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Private network allows client access",
    why=(
        "Microsoft recommends keeping clients off heartbeat and live migration networks, because "
        "isolating this traffic makes performance more consistent and improves security."
    ),
    remedy=(
        "Do not allow clients to connect through the private network (cluster use Cluster only)."
    ),
    source=source("W-HVNET"),
    facts=("NET-25", "NET-24"),
    applies=lambda plan: any(map(is_private_network, plan.networks)),
)
def private_network_open_to_clients(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each heartbeat or live migration network that is private but open to clients.

    A private network carries only traffic among the hosts and their storage. iSCSI networks are
    skipped. If a network's "Cluster use" setting is missing, ``heartbeat_closed_to_cluster``
    reports the open question.
    """
    for network in filter(is_private_network, plan.networks):
        if network.cluster_use == "cluster_and_client" and "iscsi" not in network.purposes:
            message = (
                f"The {network.name} network is private but is configured to allow client access."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="Replica network does not allow client access",
    why=(
        "Microsoft recommends allowing both cluster and client communication on a network that "
        "carries Hyper-V Replica traffic between sites."
    ),
    remedy=(
        "Set “Cluster use” to “Cluster and client” for the replica network, so that the Hyper-V "
        "Replica Broker can have an IP address on it."
    ),
    source=source("W-HVNET"),
    facts=("HVS-33",),
    applies=lambda plan: bool(plan.networks_for("replica")),
)
def replica_closed_to_clients(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Hyper-V Replica network if none of them is open to clients.

    Other rules report an open question if the cluster use is not set.
    """
    networks = plan.networks_for("replica")
    if all(network.cluster_use in ("none", "cluster_only") for network in networks):
        for network in networks:
            message = (
                f"The {network.name} network carries replication traffic but does not allow client "
                "access."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Live migration over a VM network",
    why=(
        "A live migration can saturate the link that users rely on to reach the VMs, which can "
        "increase latency for them."
    ),
    remedy="Restrict live migration to networks that do not carry VM traffic.",
    source=source("W-HVNET"),
    facts=("NET-45",),
    applies=lambda plan: bool(migration_networks(plan)),
)
def live_migration_beside_vms(plan: Plan) -> Iterator[Problem | Unknown]:
    for network in migration_networks(plan):
        if "vm" in network.purposes:
            message = (
                f"Live migration uses the {network.name} network, which also carries VM traffic."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    until("2008r2", Level.ADVICE),
    title="Live migration and heartbeat traffic share a network",
    why=(
        "A live migration can saturate the link and delay heartbeats, and the cluster removes a "
        "node whose heartbeats do not arrive."
    ),
    remedy="Create a separate live migration network on the unused NIC.",
    source=source("PRACTICE"),
    more_sources=(source("W-HVNET"),),
    source_note=(
        "The network guide recommends a dedicated live migration network but was written for later "
        "Windows Server versions."
    ),
    facts=("NET-06", "NET-07"),
    applies=lambda plan: bool(migration_networks(plan)),
)
def live_migration_beside_heartbeat(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network shared by heartbeats and live migration if a node has an unused NIC.

    A heartbeat network that is only the fallback for live migration does not count.
    """
    for network in migration_networks(plan):
        if "cluster" not in network.purposes:
            continue
        for connection in plan.connections_by_network[network.name.casefold()]:
            preferred_network, _ = preferred_link(plan, connection.node) or (None, None)
            if preferred_network != network:
                continue
            spare = spare_nics(plan, connection.node)
            if spare:
                noun = "an unused NIC" if len(spare) == 1 else "unused NICs"
                unused = f"{connection.node.name} has {noun} ({join_names(spare)})"
                message = (
                    f"The {network.name} network carries both heartbeat and live migration "
                    f"traffic, even though {unused}."
                )
                yield Problem(path("networks", network.name), message, plan.oldest_version)
                break


@rule(
    until("2008r2", Level.ADVICE),
    title="No separate network for CSV traffic",
    why=(
        "In Windows Server 2008 R2, a backup with software snapshots redirects the disk traffic of "
        "the whole CSV over the network, where it competes with heartbeats and live migration."
    ),
    remedy="Add a second private network for CSV traffic, or back up with a hardware VSS provider.",
    source=source("PRACTICE"),
    facts=("CSV-21", "NET-47"),
    applies=lambda plan: (
        plan.environment == "production"
        and any(volume.purpose == "csv" for volume in plan.storage.volumes)
    ),
)
def no_csv_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a cluster whose only private network runs at 1 Gbit/s and carries live migration."""
    private = [network for network in plan.networks if network.cluster_use == "cluster_only"]
    if len(private) != 1 or "live_migration" not in private[0].purposes:
        return
    name = private[0].name
    connections = at_link_speeds(plan).connections_by_network[name.casefold()]
    nics = (nic for connection in connections for nic in connection.nics)
    if not any(0 < (nic.speed_gbps or 0) <= 1 for nic in nics):
        return
    undecided = [
        network
        for network in plan.networks
        if network.cluster_use is None and plan.connections_by_network[network.name.casefold()]
    ]
    for network in undecided:
        yield Unknown(path("networks", network.name), "cluster_use")
    if not undecided:
        message = (
            f"Backups redirect CSV traffic onto the {name} network, which is the only private "
            "network and also carries live migration."
        )
        yield Problem(path("networks", name), message, plan.oldest_version)

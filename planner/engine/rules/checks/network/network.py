"""Rules about network layout: the NICs and networks that nodes need."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import point_to_point_networks
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.workload.vms import dedicated_nics
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import heartbeat_beside_iscsi
from planner.engine.schema import Network, Node

ISCSI_LAYOUT_NICS = 3  # LAN, heartbeat, iSCSI: NET-01
FC_LAYOUT_NICS = 2  # LAN, heartbeat: NET-02
HOST_PURPOSES = {"management", "cluster", "live_migration", "iscsi", "smb", "backup", "replica"}
OPEN_TO_CLUSTER = ("cluster_only", "cluster_and_client")


def has_iscsi_hba(node: Node) -> bool:
    """Return whether the node has an iSCSI HBA and therefore needs no NIC for iSCSI."""
    return any(hba.kind == "iscsi" for hba in node.hbas)


def _reaches_iscsi_by_nic(plan: Plan) -> bool:
    on_nics = not plan.nodes or not all(map(has_iscsi_hba, plan.nodes))
    return "iscsi" in plan.storage_types and on_nics


def _deciding_storage_type(plan: Plan) -> str | None:
    """Return the storage type that determines how many NICs a node needs, or ``None``.

    iSCSI takes precedence over Fibre Channel because it needs more NICs.
    """
    for storage_type in ("iscsi", "fibre_channel"):
        if storage_type in plan.storage_types:
            return storage_type
    return None


@rule(
    Level.RISK,
    title="Too few NICs for an iSCSI cluster",
    why="With too few NICs, LAN, heartbeat and iSCSI traffic must share the same links.",
    remedy="Add NICs so that LAN, heartbeat and iSCSI traffic each have a dedicated NIC.",
    source=source("SEED"),
    facts=("NET-01",),
    applies=lambda plan: "iscsi" in plan.storage_types and bool(plan.nodes),
)
def few_nics_for_iscsi(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with too few NICs for an iSCSI cluster.

    Another rule covers two-NIC nodes on which iSCSI and heartbeat traffic share a NIC.
    """
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    for node in plan.nodes:
        needed = ISCSI_LAYOUT_NICS - 1 if has_iscsi_hba(node) else ISCSI_LAYOUT_NICS
        shares_a_nic = any(
            connection.network.name.casefold() in shared_with_heartbeat
            for connection in plan.connections_by_node[node.name.casefold()]
        )
        is_reported = len(node.nics) == 2 and shares_a_nic
        if not is_reported:
            yield from _short_of_nics(node, needed)


@rule(
    Level.RISK,
    title="Too few NICs for a Fibre Channel cluster",
    why=(
        "Because a Fibre Channel HBA carries only storage traffic, a node with a single NIC must "
        "use that NIC for both LAN and heartbeat traffic."
    ),
    remedy="Add a second NIC so that LAN and heartbeat traffic each have a dedicated NIC.",
    source=source("SEED"),
    facts=("NET-02",),
    tests=("NET-03",),
    applies=lambda plan: _deciding_storage_type(plan) == "fibre_channel" and bool(plan.nodes),
)
def few_nics_for_fibre_channel(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        yield from _short_of_nics(node, FC_LAYOUT_NICS)


@rule(
    Level.RISK,
    title="Node with a single NIC",
    why=(
        "If a node has only one NIC, the management OS must share it with all VMs, which can "
        "degrade performance. The NIC is also a single point of failure."
    ),
    remedy="Add at least one more NIC on a separate network card.",
    source=source("W-BPA-NICS"),
    more_sources=(source("W-CREQ"),),
    facts=("NET-13", "NET-14"),
    origin="bpa",
    tests=("NET-03",),
    applies=lambda plan: _deciding_storage_type(plan) is None and bool(plan.nodes),
)
def single_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with a single NIC in a plan without iSCSI or Fibre Channel storage."""
    for node in plan.nodes:
        yield from _short_of_nics(node, 2)


def _short_of_nics(node: Node, needed: int) -> Iterator[Problem | Unknown]:
    subject = path("nodes", node.name)
    if not node.nics:
        yield Unknown(subject, "nics")
    elif len(node.nics) < needed:
        nic_count = pluralize(len(node.nics), "NIC")
        yield Problem(subject, f"{node.name} has only {nic_count} but needs at least {needed}.")


@rule(
    Level.RISK,
    title="Missing management or heartbeat network",
    why=(
        "The nodes need a management network to reach Active Directory and DNS. Microsoft "
        "recommends a second network for heartbeats to avoid a single point of failure."
    ),
    remedy=(
        "Add a network for the missing traffic type, or carry that traffic on an existing network "
        "that has spare bandwidth."
    ),
    source=source("W-HVNET"),
    more_sources=(source("W-SMBMC"),),
    facts=("NET-01", "NET-02"),
)
def missing_purpose(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if no network carries management traffic or none carries heartbeats.

    Any non-management network that allows cluster communication is assumed to carry heartbeats.
    """
    undecided = [network for network in plan.networks if not network.purposes]
    for network in undecided:
        yield Unknown(path("networks", network.name), "purposes")
    if not plan.networks:
        yield Unknown("", "networks")
    if undecided or not plan.networks:
        return
    if not plan.networks_for("management"):
        yield Problem("networks", "No network carries management traffic.")
    other_networks = [network for network in plan.networks if "management" not in network.purposes]
    has_open_network = any(network.cluster_use in OPEN_TO_CLUSTER for network in other_networks)
    if not plan.networks_for("cluster") and not has_open_network:
        yield Problem("networks", "No network is designated for heartbeats.")


@rule(
    Level.BLOCKER,
    title="iSCSI storage without an iSCSI network",
    why="Without an iSCSI network, the nodes cannot reach the cluster storage.",
    remedy="Add an iSCSI network, and connect every node to it.",
    source=source("DERIVED"),
    facts=("STO-ISCSI-01",),
    applies=lambda plan: _reaches_iscsi_by_nic(plan) and bool(plan.networks),
)
def no_iscsi_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a missing iSCSI network, or each node that is not connected to an iSCSI network."""
    undecided = [network for network in plan.networks if not network.purposes]
    for network in undecided:
        yield Unknown(path("networks", network.name), "purposes")
    if not plan.networks_for("iscsi"):
        if not undecided:
            yield Problem(
                "networks", "The plan uses iSCSI storage, but no network carries iSCSI traffic."
            )
        return
    connected_nodes = {
        connection.node.name
        for connection in plan.connections
        if "iscsi" in connection.network.purposes
    }
    for node in plan.nodes:
        if node.name in connected_nodes or has_iscsi_hba(node):
            continue
        subject = path("nodes", node.name)
        if connected_nodes and node.interfaces:
            message = f"{node.name} is not connected to an iSCSI network."
            yield Problem(subject, message, plan.version_of(node))
        else:
            yield Unknown(subject, "interfaces")


@rule(
    Level.RISK,
    title="Node not connected to a network",
    why=(
        "A node that is not connected to a network cannot use it, so traffic that depends on that "
        "network fails on this node or must take another path."
    ),
    remedy="Connect the node to the network by assigning it an adapter and an IP address.",
    source=source("DERIVED"),
    facts=("NET-20",),
    applies=lambda plan: bool(plan.nodes) and bool(plan.networks),
)
def node_off_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that is missing from a network that other nodes are connected to.

    Networks in other sites do not count.
    """
    networks_in_use = {connection.network.name for connection in plan.connections}
    for node in plan.nodes:
        subject = path("nodes", node.name)
        if not node.interfaces:
            yield Unknown(subject, "interfaces")
            continue
        connections = plan.connections_by_node[node.name.casefold()]
        node_networks = {connection.network.name for connection in connections}
        is_incomplete = False
        for network in plan.networks:
            if network.name in node_networks or not _should_be_connected(plan, network, node):
                continue
            if network.name in networks_in_use:
                message = f"{node.name} is not connected to the {network.name} network."
                yield Problem(subject, message, plan.version_of(node))
            elif not HOST_PURPOSES.isdisjoint(network.purposes):
                is_incomplete = True  # No node is connected to this host network yet.
        if is_incomplete:
            yield Unknown(subject, "interfaces")


def _should_be_connected(plan: Plan, network: Network, node: Node) -> bool:
    """Return whether the node should be connected to the network.

    Point-to-point networks and networks in other sites are exempt, as are iSCSI-only networks for a
    node with an iSCSI HBA.
    """
    if network.name in point_to_point_networks(plan):
        return False
    if network.site is not None:
        return node.site is not None and network.site.casefold() == node.site.casefold()
    uses_hba = "iscsi" in plan.storage_types and has_iscsi_hba(node)
    is_reached_by_hba = uses_hba and network.purposes == ("iscsi",)
    return not is_reached_by_hba


@rule(
    Level.RISK,
    title="No redundant cluster network",
    why=(
        "If the only cluster network fails, the nodes lose contact with each other. Cluster "
        "validation reports a warning for this configuration."
    ),
    remedy="Allow cluster communication on a second network that uses different NICs.",
    source=source("W-CREQ"),
    source_note=(
        "The page accepts a single network that is built from redundant hardware, but validation "
        "still reports the warning."
    ),
    facts=("NET-08",),
    tests=("NET-05",),
    applies=lambda plan: bool(plan.networks),
)
def single_cluster_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if fewer than two networks allow cluster communication.

    If the plan has sites, each site that is not witness-only is checked separately.
    """
    sites: list[str | None] = [site.name for site in plan.sites if not site.witness_only]
    unknown: dict[str, None] = {}
    for site in sites or [None]:  # None stands for the whole cluster.
        site_networks = _possible_cluster_networks(plan)
        if site is not None:
            site_networks = [network for network in site_networks if network.site in (None, site)]
        usable = [
            network.name for network in site_networks if network.cluster_use in OPEN_TO_CLUSTER
        ]
        undecided = [network.name for network in site_networks if network.cluster_use is None]
        if len(usable) >= 2:
            continue
        if len(usable) + len(undecided) >= 2:
            unknown.update(dict.fromkeys(undecided))
            continue
        in_site = f" in site {site}" if site and len(sites) > 1 else ""
        which_networks = f"Only the {usable[0]} network" if usable else "No network"
        yield Problem("networks", f"{which_networks} allows cluster communication{in_site}.")
    for name in unknown:
        yield Unknown(path("networks", name), "cluster_use")


@once_per_plan
def _possible_cluster_networks(plan: Plan) -> list[Network]:
    """Return the host networks that could carry cluster communication.

    An iSCSI network is included only if it carries heartbeats or shares a NIC with a heartbeat
    network.
    """
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    networks = []
    for network in plan.networks:
        key = network.name.casefold()
        if "iscsi" in network.purposes and key not in shared_with_heartbeat:
            continue
        if HOST_PURPOSES.intersection(network.purposes) or plan.connections_by_network[key]:
            networks.append(network)
    return networks


@rule(
    Level.BLOCKER,
    title="No network allows client access",
    why=(
        "The cluster IP address can come online only on a network that allows both cluster and "
        "client communication."
    ),
    remedy="Allow cluster and client communication on the management network.",
    source=source("W-EVENTS"),
    more_sources=(source("W-CREQ"),),
    source_note="See events 1223 and 1229.",
    facts=("NAME-06", "NET-25", "NET-52"),
    applies=lambda plan: bool(plan.networks),
)
def no_client_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if no network other than an iSCSI network is open to clients."""
    usable = [
        network for network in _possible_cluster_networks(plan) if "iscsi" not in network.purposes
    ]
    if any(network.cluster_use == "cluster_and_client" for network in usable):
        return
    undecided = [network for network in usable if network.cluster_use is None]
    likely = [network for network in undecided if "management" in network.purposes] or undecided
    for network in likely:
        yield Unknown(path("networks", network.name), "cluster_use")
    if not undecided:
        yield Problem(
            "networks",
            "None of the non-iSCSI networks allows both cluster and client communication.",
        )


@rule(
    Level.ADVICE,
    title="Management and VM traffic share a NIC",
    why="When the management OS shares a NIC with VMs, its network performance can suffer.",
    remedy="Move either management traffic or VM traffic to the unused NIC.",
    source=source("PRACTICE"),
    more_sources=(source("W-BPA-NICS"),),
    source_note=(
        "The article recommends reserving a NIC for the management OS. This rule reports a shared "
        "NIC only if another NIC is unused and not slower."
    ),
    facts=("NET-05", "NET-15"),
    applies=lambda plan: bool(plan.connections),
)
def management_beside_vms(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network shared by management and VMs if a connected node has an unused NIC."""
    for network in plan.networks:
        if not {"management", "vm"} <= set(network.purposes):
            continue
        for connection in plan.connections_by_network[network.name.casefold()]:
            speed = min((nic.speed_gbps or 0 for nic in connection.nics), default=0)
            slower = {nic.name for nic in connection.node.nics if (nic.speed_gbps or speed) < speed}
            spare = [name for name in spare_nics(plan, connection.node) if name not in slower]
            would_lose_redundancy = len(spare) == 1 and len(connection.nics) > 1
            if spare and not would_lose_redundancy:
                noun = "an unused NIC" if len(spare) == 1 else "unused NICs"
                unused = f"{connection.node.name} has {noun} ({join_names(spare)})"
                message = (
                    f"The {network.name} network carries both management and VM traffic, even "
                    f"though {unused}."
                )
                yield Problem(path("networks", network.name), message)
                break


def spare_nics(plan: Plan, node: Node) -> list[str]:
    """Return the names of the node's NICs that no host network, virtual switch, team or VM uses.

    Return an empty list if an external virtual switch has no uplink yet, because it might use any
    NIC.
    """
    if any(
        switch.via is None and switch.type in (None, "external") for switch in plan.virtual_switches
    ):
        return []
    adapters = [interface.via for interface in node.interfaces]
    adapters += [switch.name for switch in plan.virtual_switches]
    used_nics = {
        nic.name for via in dict.fromkeys(adapters) for nic in plan.nics_below(node, via).nics
    }
    free = (nic for nic in node.nics if nic.name not in used_nics and not nic.team)
    return [nic.name for nic in free if nic.name.casefold() not in dedicated_nics(plan)]

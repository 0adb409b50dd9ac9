"""Rules about iSCSI sharing links with other traffic, and about VLANs and MTU sizes."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import values_text
from planner.engine.rules.queries.network import (
    carrying,
    has_iscsi_network,
    heartbeat_beside_iscsi,
    switch_not_set,
    switches_of,
)
from planner.engine.schema import Network, Switch

PURPOSES_IN_WORDS = {
    "management": "management",
    "vm": "VM",
    "cluster": "cluster",
    "live_migration": "live migration",
    "iscsi": "iSCSI",
    "smb": "SMB",
    "backup": "backup",
    "replica": "replica",
}
USUAL_MTU = 1500


@rule(
    Level.RISK,
    title="iSCSI and heartbeats share a network or NIC",
    why=(
        "Microsoft recommends dedicated NICs and networks for iSCSI. If heartbeats do not get "
        "through because the link is busy, the cluster considers the node down and removes it."
    ),
    remedy=(
        "Use a dedicated NIC and network for iSCSI on every node. Microsoft's guidance is to "
        "disable cluster communication on iSCSI networks."
    ),
    source=source("W-CREQ"),
    more_sources=(source("W-HVNET"), source("W-2NODEFS")),
    source_note=(
        "The requirements page says that iSCSI “should” have dedicated adapters, whereas the guide "
        "to two-node file server clusters says “must”. The level follows the requirements page."
    ),
    facts=("NET-03", "NET-04", "STO-ISCSI-01"),
    applies=has_iscsi_network,
)
def iscsi_with_heartbeat(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI network that carries heartbeats or shares a NIC with heartbeat traffic."""
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    for network in plan.networks_for("iscsi"):
        if network.name.casefold() not in shared_with_heartbeat:
            continue
        heartbeat, nodes = shared_with_heartbeat[network.name.casefold()]
        if "cluster" in network.purposes:
            message = f"The {network.name} network carries both iSCSI and heartbeat traffic."
        else:
            message = (
                f"The {network.name} and {heartbeat.name} networks share a NIC on "
                f"{join_names(nodes)}."
            )
        preferred_network = next(iter(migration_networks(plan)), None)
        if can_live_migrate(plan) and preferred_network in (network, heartbeat):
            message += " Live migration uses the same NIC."
        yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Other traffic on an iSCSI network or NIC",
    why=(
        "Microsoft recommends dedicated NICs and networks for iSCSI. Other traffic on the same "
        "link competes with the VMs' disk access."
    ),
    remedy="Move all non-iSCSI traffic to a separate network and NIC.",
    source=source("W-CREQ"),
    more_sources=(source("W-2NODEFS"),),
    source_note=(
        "The requirements page says that iSCSI “should” have dedicated adapters, whereas the guide "
        "to two-node file server clusters says “must”. The level follows the requirements page."
    ),
    facts=("STO-ISCSI-01", "NET-04"),
    applies=has_iscsi_network,
)
def iscsi_with_other_traffic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI network that carries other traffic or shares a NIC with another network.

    Separate rules cover heartbeat and live migration traffic on the iSCSI network itself.
    """
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    neighbors = _neighbors_of_iscsi(plan)
    for network in plan.networks_for("iscsi"):
        key = network.name.casefold()
        if key in shared_with_heartbeat:
            continue
        subject = path("networks", network.name)
        others = [
            purpose
            for purpose in network.purposes
            if purpose not in {"iscsi", "cluster", "live_migration"}
        ]
        if others:
            traffic_types = join_names(PURPOSES_IN_WORDS[purpose] for purpose in others)
            yield Problem(
                subject,
                f"The {network.name} network carries {traffic_types} traffic in addition to iSCSI "
                "storage traffic.",
            )
        for other, nodes in neighbors.get(key, {}).items():
            yield Problem(
                subject,
                f"The {network.name} and {other} networks share a NIC on {join_names(nodes)}.",
            )


@once_per_plan
def _neighbors_of_iscsi(plan: Plan) -> dict[str, dict[str, list[str]]]:
    """Find the networks that share a NIC with an iSCSI network, and the nodes where they do.

    The result has the form ``{case-folded iSCSI network: {other network: node names}}``.
    """
    neighbors: dict[str, dict[str, list[str]]] = {}
    for connections in plan.connections_by_node.values():
        connections_by_nic = by_key(
            (nic.name, connection) for connection in connections for nic in connection.nics
        )
        for nic_connections in connections_by_nic.values():
            for iscsi in carrying("iscsi", nic_connections):
                for other in nic_connections:
                    other_traffic = set(other.network.purposes) - {"iscsi"}
                    if other_traffic and other.network is not iscsi.network:
                        nodes_by_network = neighbors.setdefault(iscsi.network.name.casefold(), {})
                        nodes_by_network.setdefault(other.network.name, []).append(other.node.name)
    return neighbors


@rule(
    Level.RISK,
    title="Live migration over an iSCSI network",
    why=(
        "Live migration can saturate a link and increase the latency of other traffic, which on an "
        "iSCSI network is the VMs' disk access."
    ),
    remedy="Put live migration traffic on a network other than the iSCSI network.",
    source=source("W-CREQ"),
    more_sources=(source("W-HVNET"), source("W-2NODEFS")),
    source_note=(
        "The requirements page says that iSCSI “should” have dedicated adapters, whereas the guide "
        "to two-node file server clusters says “must”. The level follows the requirements page."
    ),
    facts=("NET-45", "STO-ISCSI-01", "NET-04"),
    applies=has_iscsi_network,
)
def live_migration_over_iscsi(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI network that live migration uses.

    That is the case if the network has the live migration traffic type or is selected in the live
    migration settings.
    """
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    preferred = {name.casefold() for name in plan.live_migration.networks}
    for network in plan.networks_for("iscsi"):
        if network.name.casefold() in shared_with_heartbeat:
            continue
        if "live_migration" in network.purposes or network.name.casefold() in preferred:
            yield Problem(
                path("networks", network.name),
                f"The {network.name} network carries both live migration and iSCSI storage "
                "traffic.",
            )


@rule(
    Level.RISK,
    title="iSCSI network allows cluster communication",
    why=(
        "If an iSCSI network allows cluster communication, CSV traffic can use it and compete "
        "with storage traffic."
    ),
    remedy="Do not allow cluster communication on the iSCSI network (cluster use None).",
    source=source("W-CSV"),
    facts=("NET-26",),
    applies=has_iscsi_network,
)
def iscsi_open_to_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each dedicated iSCSI network that is open to cluster communication."""
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    for network in plan.networks_for("iscsi"):
        if network.name.casefold() in shared_with_heartbeat:
            continue
        subject = path("networks", network.name)
        if network.cluster_use is None:
            yield Unknown(subject, "cluster_use")
        elif network.cluster_use != "none":
            allowed_traffic = (
                "cluster communication"
                if network.cluster_use == "cluster_only"
                else "cluster and client communication"
            )
            yield Problem(
                subject,
                f"The {network.name} network carries iSCSI storage traffic but also allows "
                f"{allowed_traffic}.",
            )


@rule(
    Level.ADVICE,
    title="Multiple networks on the same VLAN",
    why=(
        "Networks on the same VLAN are not isolated from each other. Microsoft recommends "
        "isolating each traffic type for consistent performance and better security."
    ),
    remedy="Put each network in its own VLAN.",
    source=source("W-HVNET"),
    facts=("NET-43", "STO-ISCSI-06", "LM-10"),
    applies=lambda plan: len(plan.networks) > 1,
)
def shared_vlan(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each group of networks that share a VLAN on the same physical switch or stack."""
    by_vlan_and_stack: dict[tuple[int, str], list[str]] = {}
    for network in plan.networks:
        connections = plan.connections_by_network[network.name.casefold()]
        if connections and network.vlan is None:
            yield Unknown(path("networks", network.name), "vlan")
        if network.vlan is None:
            continue
        stacks = [stack_of(plan, switch.name) for switch in switches_of(plan, network)]
        for stack in dict.fromkeys(stacks):
            by_vlan_and_stack.setdefault((network.vlan, stack), []).append(network.name)
    # The same networks can meet on several stacks, but they are reported only once.
    groups = [(vlan, tuple(names)) for (vlan, _stack), names in by_vlan_and_stack.items()]
    for vlan, names in dict.fromkeys(groups):
        if len(names) > 1:
            state = f"share VLAN {vlan}" if vlan else "are untagged"
            message = f"The {join_names(names)} networks {state} on the same switches."
            yield Problem("networks", message)


@rule(
    Level.BLOCKER,
    title="MTU exceeds the switch limit",
    why=(
        "Frames that exceed a switch's MTU cannot pass through it, so large transfers on the "
        "network fail."
    ),
    remedy="Use an MTU that every NIC, switch and array port on the network supports.",
    source=source("DERIVED"),
    facts=("NET-42", "STO-ISCSI-07"),
    applies=lambda plan: bool(plan.networks),
)
def mtu_above_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network whose MTU exceeds the maximum MTU of a switch that carries it.

    An MTU such as 9014 includes the Ethernet header, so it fits through a switch that allows 9000.
    """
    for network in plan.networks:
        subject = path("networks", network.name)
        if network.mtu is None:
            if not {"iscsi", "smb"}.isdisjoint(network.purposes):
                yield Unknown(subject, "mtu")
            continue
        switches = switches_of(plan, network)
        payload = _without_header(network.mtu)
        limiting_switches = [
            switch for switch in switches if switch.max_mtu is not None and switch.max_mtu < payload
        ]
        if limiting_switches:
            limits = join_names(
                f"{switch.name} ({switch.max_mtu:,} bytes)" for switch in limiting_switches
            )
            message = (
                f"The {network.name} network has an MTU of {network.mtu:,} bytes, which exceeds "
                f"the limit on {limits}."
            )
            yield Problem(subject, message)
        elif payload > USUAL_MTU:
            yield from _ask_for_switch_mtus(plan, network, switches)


def _ask_for_switch_mtus(
    plan: Plan, network: Network, switches: list[Switch]
) -> Iterator[Problem | Unknown]:
    for switch in switches:
        if switch.max_mtu is None:
            yield Unknown(path("switches", switch.name), "max_mtu")
    for connection in plan.connections_by_network[network.name.casefold()]:
        for nic in connection.nics:
            if switch_not_set(nic):
                yield Unknown(path("nodes", connection.node.name, "nics", nic.name), "switch")


@rule(
    Level.RISK,
    title="Mismatched NIC MTU sizes",
    why=(
        "Mismatched MTUs can disrupt communication between the nodes, which can cause a node to be "
        "removed from the cluster or quarantined. They can also cause iSCSI disks to disconnect."
    ),
    remedy="Set the MTU that the network requires, and use the same value on every node.",
    source=source("S-QUAR"),
    more_sources=(source("S-ISCSI"),),
    facts=("NET-42",),
    applies=lambda plan: any(nic.mtu for node in plan.nodes for nic in node.nics),
)
def unlike_frame_sizes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report networks whose NICs differ in MTU or have a lower MTU than planned for the network.

    Networks on the same NICs are reported together. If only some NICs have an MTU, report open
    questions for the others.
    """
    networks_by_mismatch: dict[str, list[str]] = {}
    nics_to_ask_about: dict[str, None] = {}
    for network in plan.networks:
        nodes_by_mtu: dict[int, list[str]] = {}
        nics_without_mtu = []
        for connection in plan.connections_by_network[network.name.casefold()]:
            node = connection.node.name
            for nic in connection.nics:
                if nic.mtu:
                    nodes_by_mtu.setdefault(_without_header(nic.mtu), []).append(node)
                else:
                    nics_without_mtu.append(path("nodes", node, "nics", nic.name))
        if not nodes_by_mtu:
            continue
        if len(nodes_by_mtu) > 1 or min(nodes_by_mtu) < (network.mtu or 0):
            mismatch = _describe_mtus(network, nodes_by_mtu)
            networks_by_mismatch.setdefault(mismatch, []).append(network.name)
        else:
            nics_to_ask_about.update(dict.fromkeys(nics_without_mtu))
    for mismatch, names in networks_by_mismatch.items():
        subject = path("networks", names[0]) if len(names) == 1 else "networks"
        noun = "network" if len(names) == 1 else "networks"
        yield Problem(subject, f"The NICs on the {join_names(names)} {noun} have {mismatch}.")
    for subject in nics_to_ask_about:
        yield Unknown(subject, "mtu")


def _describe_mtus(network: Network, nodes_by_mtu: dict[int, list[str]]) -> str:
    mtus = values_text((f"{mtu:,} bytes", nodes) for mtu, nodes in nodes_by_mtu.items())
    if len(nodes_by_mtu) > 1:
        return f"different MTUs: {mtus}"
    return f"an MTU of {mtus}, but the planned MTU is {network.mtu:,} bytes"


def _without_header(mtu: int) -> int:
    """Return the MTU without the 14-byte Ethernet header that some drivers include, as in 9014."""
    return mtu - 14 if mtu % 100 == 14 else mtu


@rule(
    Level.RISK,
    title="Multiple VLANs on one NIC",
    why="Without a team or virtual switch, Windows supports only one VLAN per NIC.",
    remedy="Connect the host through a virtual switch, or use a separate NIC for each network.",
    source=source("PRACTICE"),
    applies=lambda plan: bool(plan.connections),
)
def two_vlans_on_one_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each NIC that a host uses for several VLANs without a team or virtual switch."""
    for connections in plan.connections_by_node.values():
        networks_by_nic: dict[str, list[Network]] = {}
        for connection in connections:
            if connection.team is None and connection.virtual_switch is None and connection.nics:
                networks_by_nic.setdefault(connection.nics[0].name, []).append(connection.network)
        for nic, networks in networks_by_nic.items():
            vlans = {network.vlan for network in networks if network.vlan is not None}
            if len(vlans) > 1:
                node = connections[0].node.name
                labels = join_names(
                    f"{network.name} ({_vlan_label(network)})" for network in networks
                )
                message = f"{node} uses a single NIC ({nic}) for multiple VLANs: {labels}."
                yield Problem(path("nodes", node, "nics", nic), message)
            elif len(networks) > 1:
                for network in networks:
                    if network.vlan is None:
                        yield Unknown(path("networks", network.name), "vlan")


def _vlan_label(network: Network) -> str:
    if network.vlan is None:
        return "VLAN not set"
    return f"VLAN {network.vlan}" if network.vlan else "untagged"

"""Checks the states of the nodes, the witness, the cluster name and the networks."""

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health.states import (
    INTERFACE_DOWN,
    NETWORK_DOWN,
    NODE_DOWN,
    NODE_PAUSED,
    RESOURCE_OFFLINE,
    has_lost_its_peers,
    nodes_in_state,
    report_state,
    required_rows,
)
from planner.engine.importers.cluster_report.networks import USES
from planner.engine.importers.cluster_report.reading import Reading, find_by_name, identifier
from planner.engine.importers.cluster_report.report import Values


def check_cluster(reading: Reading) -> None:
    _check_members(reading)
    _check_witness(reading)
    _check_name(reading)
    for network in required_rows(reading, reading.cluster, "Get-ClusterNetwork"):
        if name := reading.networks.get(identifier(network.text("Id"))):
            _check_network(reading, network, name)


def _check_members(reading: Reading) -> None:
    if len(reading.nodes) < len(reading.plan["nodes"]):
        reading.health.is_partial = True
    for node in reading.plan["nodes"]:
        name = node["name"]
        member = reading.cluster.find_row("Get-ClusterNode", name) or Values({})
        is_down = member.choice("State", NODE_DOWN)
        report_state(
            reading,
            "node_down",
            path("nodes", name),
            is_down,
            part=name,
            problem="is down",
        )
        if is_down is not None:
            report_state(
                reading,
                "node_paused",
                path("nodes", name),
                member.choice("State", NODE_PAUSED),
                part=name,
                problem="is paused",
                is_minor=True,
            )


def _check_witness(reading: Reading) -> None:
    quorum = reading.cluster.one("Get-ClusterQuorum") or Values({})
    is_offline = None
    if name := quorum.text("QuorumResource"):
        resource = reading.cluster.find_row("Get-ClusterResource", name) or Values({})
        is_offline = resource.choice("State", RESOURCE_OFFLINE)
    elif "QuorumResource" in quorum:  # The cluster has no witness.
        is_offline = False
    report_state(
        reading,
        "witness_offline",
        "quorum/witness",
        is_offline,
        part="The witness",
        problem="is offline",
    )


def _check_name(reading: Reading) -> None:
    for resource in required_rows(reading, reading.cluster, "Get-ClusterResource"):
        is_name = resource.folded("ResourceType").endswith("network name")
        if is_name and resource.flag("IsCoreResource"):
            report_state(
                reading,
                "cluster_name_offline",
                "cluster",
                resource.choice("State", RESOURCE_OFFLINE),
                part="The Cluster Name resource",
                problem="is offline",
            )


def _check_network(reading: Reading, network: Values, name: str) -> None:
    """Check a network that the cluster uses, and each node's interface if the network is up."""
    if network.choice("Role", USES) == "none":
        return
    is_down = network.choice("State", NETWORK_DOWN)
    if is_down and has_lost_its_peers(reading, network.folded("Name")):
        return
    is_partitioned = network.folded("State") in ("partitioned", "2")
    report_state(
        reading,
        "network_down",
        path("networks", name),
        is_down,
        part=f"The {name} network",
        problem="is partitioned" if is_partitioned else "is down",
        detail="Some nodes could not reach each other over it." if is_partitioned else None,
    )
    if is_down:
        return
    down_nodes = nodes_in_state(reading, NODE_DOWN)
    for interface in reading.cluster.rows("Get-ClusterNetworkInterface") or ():
        if interface.folded("Network") != network.folded("Name"):
            continue
        node = find_by_name(reading.plan["nodes"], interface.text("Node"))
        if node is not None and interface.folded("Node") not in down_nodes:
            report_state(
                reading,
                "network_down",
                path("nodes", node["name"], "interfaces", name),
                interface.choice("State", INTERFACE_DOWN),
                part=f"The {name} interface on {node['name']}",
                problem="is down",
            )

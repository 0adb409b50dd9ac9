"""Rules about the storage network of Storage Spaces Direct."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import MIN_NIC_GBPS, storage_network_nics
from planner.engine.rules.queries.storage import uses_s2d_on_nodes

MANY_SERVERS = 4  # S2D-05
MANY_SERVERS_GBPS = 25


@rule(
    since("2016", Level.RISK),
    title="Single NIC for storage traffic",
    why=(
        "Microsoft recommends two or more network connections per node for redundancy and "
        "performance. If the only storage NIC fails, the node loses its connection to the storage "
        "network."
    ),
    remedy="Use two NICs for storage traffic on each node.",
    source=source("W-S2DHW"),
    facts=("S2D-04", "CERT-29"),
    applies=uses_s2d_on_nodes,
)
def single_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has only one NIC for storage traffic.

    Another rule reports nodes that have none.
    """
    for node_name, names in by_key(storage_network_nics(plan)).items():
        if len(names) == 1 and len(plan.nodes) > 1:
            message = f"{node_name} has only one NIC for storage traffic ({names[0]})."
            yield Problem(path("nodes", node_name), message)


@rule(
    since("2016", Level.ADVICE),
    title="Storage Spaces Direct without RDMA",
    why=(
        "RDMA improves storage throughput and reduces CPU load. Microsoft recommends it for "
        "high-performance clusters and for clusters with four or more nodes."
    ),
    remedy="Use iWARP or RoCE v2 NICs for storage traffic.",
    source=source("W-S2DHW"),
    more_sources=(source("W-ARCH"),),
    facts=("S2D-04",),
    applies=uses_s2d_on_nodes,
)
def no_rdma(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report storage NICs without RDMA, and an open question for each NIC where RDMA is not set."""
    nics_without_rdma: list[str] = []
    for (node_name, nic_name), nic in storage_network_nics(plan).items():
        if nic.rdma is None:
            yield Unknown(path("nodes", node_name, "nics", nic_name), "rdma")
        elif nic.rdma == "none":
            nics_without_rdma.append(f"{nic_name} on {node_name}")
    if nics_without_rdma:
        noun = "NIC" if len(nics_without_rdma) == 1 else "NICs"
        yield Problem(
            "nodes",
            f"Storage traffic does not use RDMA on the following {noun}: "
            f"{join_names(nics_without_rdma)}.",
        )


@rule(
    since("2016", Level.ADVICE),
    title="Storage network below 25 Gbit/s",
    why=(
        "NICs slower than 25 Gbit/s can limit storage performance in clusters with four or more "
        "nodes and in all-flash designs."
    ),
    remedy="Use 25 Gbit/s or faster NICs and switches for storage traffic.",
    source=source("PRACTICE"),
    more_sources=(source("W-S2DHW"), source("W-S2DDRV")),
    source_note=(
        "The requirements recommend 25 Gbit/s for four or more nodes and for high performance. "
        "This rule counts all-flash designs as high performance."
    ),
    facts=("S2D-05",),
    applies=uses_s2d_on_nodes,
)
def slow_for_its_servers(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report storage NICs below 25 Gbit/s if the cluster is all-flash or has 4 or more nodes.

    Other rules cover NICs below 10 Gbit/s and NICs whose speed is not set.
    """
    media = {drive.media for node in plan.nodes for drive in pool_drives(node)}
    is_all_flash = bool(media) and media.isdisjoint({"hdd", None})
    if len(plan.nodes) < MANY_SERVERS and not is_all_flash:
        return
    slow = [
        f"{nic_name} on {node_name}"
        for (node_name, nic_name), nic in storage_network_nics(at_link_speeds(plan)).items()
        if nic.speed_gbps is not None and MIN_NIC_GBPS <= nic.speed_gbps < MANY_SERVERS_GBPS
    ]
    if slow:
        subject = "NIC is" if len(slow) == 1 else "NICs are"
        message = (
            f"The following storage {subject} slower than {MANY_SERVERS_GBPS} Gbit/s: "
            f"{join_names(slow)}."
        )
        yield Problem("nodes", message)


@rule(
    since("2016", Level.RISK),
    title="Multiple storage NICs in the same subnet",
    why=(
        "When a node's storage NICs share a subnet, storage traffic can cross the link between "
        "the switches."
    ),
    remedy="Create a separate storage network, with its own subnet and VLAN, for each storage NIC.",
    source=source("PRACTICE"),
    more_sources=(source("A-HOSTNET"),),
    source_note=(
        "The page makes this recommendation for Azure Local, which also uses Storage Spaces Direct."
    ),
    facts=("S2D-29",),
    applies=uses_s2d_on_nodes,
)
def shared_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has more than one connection to the same SMB network."""
    for node in plan.nodes:
        adapters_by_network: dict[str, list[str]] = {}
        for connection in plan.connections_by_node[node.name.casefold()]:
            if "smb" in connection.network.purposes:
                adapters_by_network.setdefault(connection.network.name, []).append(
                    connection.interface.via
                )
        for network, adapters in adapters_by_network.items():
            if len(adapters) > 1:
                message = (
                    f"{node.name} has multiple adapters ({join_names(adapters)}) on the same "
                    f"storage network ({network})."
                )
                yield Problem(path("nodes", node.name), message)

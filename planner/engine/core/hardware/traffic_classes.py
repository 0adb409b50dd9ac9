"""Data Center Bridging (DCB) traffic classes for RoCE.

They define the priority and bandwidth that hosts and switch ports reserve for SMB and cluster
heartbeats.
"""

from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.schema import Nic, Node

ROCE = ("roce", "roce_v2")
SMB_TRAFFIC = {"smb", "live_migration"}
SMB_PRIORITY, SMB_PERCENT, HEARTBEAT_PRIORITY = 3, 50, 7  # RDMA-03, RDMA-04
HEARTBEAT_PERCENTS = 2, 1  # for links up to HEARTBEAT_GBPS, and for faster ones (RDMA-04)
HEARTBEAT_GBPS = 10


@dataclass(frozen=True, slots=True)
class TrafficClass:
    """The DCB priority of one type of traffic and its share of the bandwidth in percent."""

    priority: int
    percent: int


@dataclass(frozen=True, slots=True)
class TrafficClasses:
    """The DCB traffic classes of a host and its switch ports.

    ``smb`` is lossless. The unreserved bandwidth is left for all other traffic.
    """

    smb: TrafficClass
    heartbeat: TrafficClass

    @property
    def others_percent(self) -> int:
        return 100 - self.smb.percent - self.heartbeat.percent


def roce_nics(node: Node) -> tuple[Nic, ...]:
    return tuple(nic for nic in node.nics if nic.rdma in ROCE)


def has_roce(plan: Plan) -> bool:
    return any(nic.rdma in ROCE for node in plan.nodes for nic in node.nics)


def switched_roce_nics(plan: Plan) -> list[Nic]:
    """Return the RoCE ports on switches, which then need DCB, unless they only serve the LAN.

    That exception applies only beside direct cables, which SMB then prefers.
    """
    nics = []
    for node in plan.nodes:
        purposes: dict[str, set[str]] = {}
        for connection in plan.connections_by_node[node.name.casefold()]:
            for nic in connection.nics:
                purposes.setdefault(nic.name, set()).update(connection.network.purposes)
        has_direct_rdma = any(map(is_direct, roce_nics(node)))
        for nic in roce_nics(node):
            serves_lan = purposes.get(nic.name, SMB_TRAFFIC).isdisjoint(SMB_TRAFFIC)
            if not (is_direct(nic) or (has_direct_rdma and serves_lan)):
                nics.append(nic)
    return nics


def traffic_classes(plan: Plan, node: Node) -> TrafficClasses:
    """Return a node's DCB traffic classes, using the defaults for values the plan omits.

    The default heartbeat bandwidth depends on the node's slowest RoCE NIC.
    """
    host = plan.host
    speeds = [nic.speed_gbps for nic in roce_nics(node) if nic.speed_gbps]
    slow_percent, fast_percent = HEARTBEAT_PERCENTS
    usual = fast_percent if speeds and min(speeds) > HEARTBEAT_GBPS else slow_percent
    return TrafficClasses(
        TrafficClass(
            _value_or_default(host.smb_priority, SMB_PRIORITY),
            _value_or_default(host.smb_bandwidth_percent, SMB_PERCENT),
        ),
        TrafficClass(
            _value_or_default(host.heartbeat_priority, HEARTBEAT_PRIORITY),
            _value_or_default(host.heartbeat_bandwidth_percent, usual),
        ),
    )


def traffic_classes_text(plan: Plan) -> str:
    """Describe the DCB settings for hosts and switch ports, or return "" without RoCE."""
    nodes = [node for node in plan.nodes if roce_nics(node)]
    if not nodes:
        return ""
    classes = traffic_classes(plan, nodes[0])  # Only the heartbeat's share differs between nodes.
    smb, heartbeat = classes.smb, classes.heartbeat
    nodes_by_percent = by_key(
        (traffic_classes(plan, node).heartbeat.percent, node.name) for node in nodes
    )
    if len(nodes_by_percent) == 1:
        share = f"{heartbeat.percent}%"
    else:
        share = " or ".join(
            f"{percent}% ({', '.join(name_ranges(names))})"
            for percent, names in nodes_by_percent.items()
        )
    return (
        f"SMB uses priority {smb.priority} with {smb.percent}% of the bandwidth, and the cluster "
        f"heartbeat uses priority {heartbeat.priority} with {share}"
    )


def _value_or_default(value: int | None, usual: int) -> int:
    return usual if value is None else value

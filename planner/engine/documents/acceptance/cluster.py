"""Acceptance tests for the cluster's health, its name and its networks."""

from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.name_resolution import uses_hosts_files
from planner.engine.core.hardware.traffic_classes import has_roce, traffic_classes_text
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import (
    has_csvs,
    has_pool,
    other_nodes,
    runs_at_least,
)
from planner.engine.documents.acceptance.model import Wording, functional_test
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.name_lists import every_node
from planner.engine.documents.build_steps.networks.connections import storage_on
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade, jumbo_mtu

JUMBO_MTU = 9000  # larger values include the Ethernet header, or exceed what Windows sends
PING_HEADERS = 28  # bytes of IP and ICMP header


@functional_test("cluster-health", "Cluster health", "QRM-01")
def health(plan: Plan) -> Wording | None:
    if not is_rolling_upgrade(plan):
        return None
    return Wording(
        run(
            "Get-ClusterNetwork",
            "Get-ClusterResource",
            "Get-ClusterSharedVolumeState" if has_csvs(plan) else "",
        ),
        "Every network is Up, no resource has failed, and no volume is unavailable.",
    )


@functional_test("upgrade-functional-level", "Cluster functional level", "UPG-04")
def functional_level(plan: Plan) -> Wording | None:
    if not is_rolling_upgrade(plan):
        return None
    return Wording(
        "After you have finished the rolling upgrade, run (Get-Cluster).ClusterFunctionalLevel.",
        "The functional level is higher than it was before the upgrade.",
    )


@functional_test("dns", "Name resolution", "AD-21", "NET-29", each_node=True)
def name_resolution(plan: Plan) -> Wording:
    source = "The hosts file" if uses_hosts_files(plan) else "DNS"
    others = f" and {other_nodes(plan)}" if len(plan.nodes) > 1 else ""
    return Wording(
        f"Ping {plan.cluster.name or 'the cluster'}{others} by name.",
        f"{source} resolves {'every' if others else 'the'} name correctly.",
    )


@functional_test("time-sync", "Time synchronization", "AD-22", "OPS-18", each_node=True)
def time_synchronization(plan: Plan) -> Wording | None:
    if plan.directory.mode != "workgroup":  # joining the domain has the same check
        return None
    return Wording(
        run("w32tm /query /status"),
        "The time source is an NTP server, and the last synchronization succeeded.",
    )


@functional_test("jumbo-frames", "Jumbo frames", "NET-42", each_node=True)
def jumbo_frames(plan: Plan) -> Wording | None:
    targets_by_size = _jumbo_ping_targets(plan)
    if not targets_by_size:
        return None
    pings = [
        f"ping -f -l {size} {', and '.join(targets)}." for size, targets in targets_by_size.items()
    ]
    action = f"From {every_node(plan, 'each node')}, run {' Also run '.join(pings)}"
    if physical_arrays(plan) and any(jumbo_mtu(network) for network in plan.networks_for("iscsi")):
        action += " If the array has a lower maximum MTU, ping it with that MTU minus 28 bytes."
    return Wording(action, "Every ping succeeds without fragmentation.")


def _jumbo_ping_targets(plan: Plan) -> dict[int, list[str]]:
    """Map each ping size to phrases such as "against SAN01 on iSCSI-1 and iSCSI-2"."""
    networks_by_size_and_arrays: dict[tuple[int, str], list[str]] = {}
    for network in plan.networks:
        arrays = and_list(array.name for array in storage_on(plan, network))
        mtu = jumbo_mtu(network)
        if arrays and mtu:
            size = min(mtu, JUMBO_MTU) - PING_HEADERS
            networks_by_size_and_arrays.setdefault((size, arrays), []).append(network.name)
    targets_by_size: dict[int, list[str]] = {}
    for (size, arrays), networks in networks_by_size_and_arrays.items():
        targets_by_size.setdefault(size, []).append(f"against {arrays} on {and_list(networks)}")
    return targets_by_size


def _has_smb_over_rdma(plan: Plan) -> bool:
    for connection in plan.connections:
        all_use_rdma = all(nic.rdma not in (None, "none") for nic in connection.nics)
        if "smb" in connection.network.purposes and connection.nics and all_use_rdma:
            return True
    return False


@functional_test("smb-multichannel", "RDMA", "RDMA-10")
def rdma(plan: Plan) -> Wording | None:
    if not _has_smb_over_rdma(plan) or not has_pool(plan) or len(plan.nodes) < 2:
        return None
    return Wording(
        "On the test VM's node, run Get-Counter '\\RDMA Activity(*)\\*' -Continuous while you copy "
        "a large file inside the VM.",
        "The counters show RDMA traffic on the storage adapters, and the number of connection "
        "errors does not increase.",
    )


@functional_test("qos", "Traffic classes", "RDMA-03", "RDMA-04", each_node=True)
def traffic_classes(plan: Plan) -> Wording | None:
    if not has_roce(plan) or not runs_at_least(plan, "2016"):
        return None
    return Wording(
        f"Run Get-NetQosTrafficClass on {every_node(plan, 'each node')}.",
        f"{traffic_classes_text(plan)}.",
    )


CLUSTER = (health, functional_level, name_resolution, time_synchronization)
NETWORKS = (jumbo_frames, rdma, traffic_classes)

"""Estimates how much data a task copies and how fast, to a new cluster or within one."""

from collections.abc import Iterable

from planner.engine.analysis.connections.switch_networks import network_nics
from planner.engine.change_plan.new_cluster.methods import cause_for_all
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.running.ownership import existing_server
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.schema import Vm, VmDisk

# Rules of thumb until a pilot has measured the rate: 0.3 and 0.7 TiB per hour
SLOW_GB_PER_HOUR = 330
FAST_GB_PER_HOUR = 770
FAST_LINK_GBPS = 10


def copy_rate(old: Plan | None, new: Plan) -> int:
    return new.work.copy_gb_per_hour or estimated_rate(old, new)


def estimated_rate(old: Plan | None, new: Plan) -> int:
    """Return GB per hour to a new cluster, over the management network that both sides share.

    The links of hosts that no plan describes count as slow. Without a common domain, each VM is
    exported and then copied again.
    """
    speeds = [] if old else [_slowest_host_link(new)]
    for cluster in filter(None, (old, new)):
        speeds += [fastest_link(cluster, "management"), *_storage_speeds(cluster)]
    copies = 2 if cause_for_all(old, new) == "domain" else 1
    return _link_rate(speeds) // copies


@once_per_plan
def _slowest_host_link(plan: Plan) -> float:
    """Return the speed of the existing hosts, or 0 unless their cards and switches were entered."""
    kept = kept_hosts(plan)
    if not plan.work.even_waves or len(kept) < len(existing_hosts(plan)):
        return 0
    known_switches = {
        switch.name for switch in plan.switches if switch.owned and switch.port_speed_gbps
    }
    management_nics = {
        nic for network in plan.networks_for("management") for nic in network_nics(plan, network)
    }
    host_speeds = []
    for _, node in kept:
        speeds = [0.0]
        for nic in management_nics.intersection(existing_server(node).nics):
            is_guess = is_assumed(plan, "nodes", node.name, "nics", nic.name, "speed_gbps")
            if nic.switch in known_switches and not is_guess:
                speeds.append(link_gbps(plan, nic) or 0)
        host_speeds.append(max(speeds))
    return min(host_speeds, default=0)


def storage_rate(cluster: Plan) -> int:
    return cluster.work.copy_gb_per_hour or estimated_storage_rate(cluster)


def estimated_storage_rate(cluster: Plan) -> int:
    """Return GB per hour from one volume of a cluster to another."""
    speeds = _storage_speeds(cluster)
    if not speeds and cluster.storage.type in ("iscsi", "smb", None):
        return SLOW_GB_PER_HOUR
    return _link_rate(speeds)


def fastest_link(plan: Plan, purpose: str) -> float:
    nics = [nic for network in plan.networks_for(purpose) for nic in network_nics(plan, network)]
    return max((link_gbps(plan, nic) or 0 for nic in nics), default=0)


def _storage_speeds(cluster: Plan) -> list[float]:
    """Return the speed of the Ethernet links to the storage, if it is known."""
    gbps = fastest_link(cluster, "iscsi") or fastest_link(cluster, "smb")
    return [gbps] if gbps else []


def _link_rate(speeds: Iterable[float]) -> int:
    is_fast = all(gbps >= FAST_LINK_GBPS for gbps in speeds)
    return FAST_GB_PER_HOUR if is_fast else SLOW_GB_PER_HOUR


def vm_data_gib(cluster: Plan, vm: Vm) -> float:
    """Return the space that a VM uses according to its inventory, or else that of its disks."""
    if vm.source and vm.source.used_gib is not None:
        return vm.source.used_gib
    return sum(data_gib(cluster, vm, disk) for disk in vm.disks)


def data_gib(cluster: Plan, vm: Vm, disk: VmDisk) -> float:
    """Return a disk's share of the space that its VM, or else its volume, is known to use."""
    used_gib = vm.source.used_gib if vm.source else None
    if used_gib is not None and disk.size_gib and disk.kind != "fixed":
        full_gib = sum(other.size_gib or 0 for other in vm.disks)
        return disk.size_gib * min(used_gib / full_gib, 1)
    return (disk.size_gib or 0) * fill_levels(cluster).get((disk.volume or "").casefold(), 1)


@once_per_plan
def fill_levels(cluster: Plan) -> dict[str, float]:
    levels = {}
    for key, volume in cluster.volume_by_name.items():
        disks = disks_by_volume(cluster).get(key, ())
        full_gib = sum(vm.count * (disk.size_gib or 0) for vm, disk in disks)
        if volume.used_gib and volume.used_gib < full_gib:
            levels[key] = volume.used_gib / full_gib
    return levels

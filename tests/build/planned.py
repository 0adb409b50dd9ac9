"""The expected state of a finished cluster, derived only from its plan."""

import ipaddress

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.hardware.host_ports import guest_networks, host_networks, uses_weights
from planner.engine.core.plan import at_least
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    csv_folder,
    disk_name,
    interface_alias,
    is_2008r2,
    uses_mpio,
    uses_s2d,
)
from planner.engine.documents.build_steps.storage.storage_data import shared_volumes
from planner.engine.documents.build_steps.workload.vm_data import PRIORITIES, has_tpm, vm_names
from tests.build.drivers import TECHNOLOGIES
from tests.build.simulated_cluster import ONLY_TARGET

VIRTUAL_DISK = {"en-US": "Cluster Virtual Disk", "de-DE": "Virtueller Clusterdatenträger"}
ROLES = {"none": 0, "cluster_only": 1, "cluster_and_client": 3}


def planned(plan, language="en-US"):
    """Return the state that the simulated cluster should have once the plan is built.

    The dict has the same format as the output of the simulator's ``Get-Built`` command.
    """
    met = [n for n in plan.networks if plan.connections_by_network[n.name.casefold()]]
    witness = plan.quorum.witness
    return {
        "name": plan.cluster.name,
        "addresses": [each.address for each in plan.cluster.addresses],
        "nodes": {node.name: _node(plan, node) for node in plan.nodes},
        "networks": sorted(f"{n.name}: {n.subnet}, role {ROLES[n.cluster_use]}" for n in met),
        "disks": sorted(
            disk_name(plan, v) for v in plan.volumes_on(*BLOCK) if v.purpose != "pass_through"
        ),
        "volumes": sorted(
            f"{_resource(plan, v, language)}: C:\\ClusterStorage\\{csv_folder(plan, v)}"
            for v in shared_volumes(plan)
        ),
        "witness": witness.volume or witness.path or ("account" if witness.type == "cloud" else ""),
        "without_vote": list(plan.quorum.no_vote),
        "vms": {name: _vm(plan, vm) for vm in plan.vms for name in vm_names(vm)},
    }


def _resource(plan, volume, language):
    name = disk_name(plan, volume)
    return f"{VIRTUAL_DISK[language]} ({name})" if volume not in plan.volumes_on(*BLOCK) else name


def _node(plan, node):
    connections = plan.connections_by_node[node.name.casefold()]
    length = {n.name: ipaddress.ip_network(n.subnet).prefixlen for n in plan.networks if n.subnet}
    old = is_2008r2(plan)
    by_windows = [] if old else [team for team in plan.teams if team.kind == "lbfo"]
    roce = any(nic.rdma in ("roce", "roce_v2") for nic in node.nics)
    return {
        "domain": "" if plan.directory.mode == "workgroup" else plan.domain_of(node),
        "addresses": sorted(
            f"{interface_alias(plan, c)}: {c.interface.address}/{length[c.network.name]}"
            for c in connections
            if c.interface.address
        ),
        "gateways": sorted(
            f"{interface_alias(plan, c)}: {c.network.gateway}"
            for c in connections
            if c.network.gateway
        ),
        "host_nics": sorted(
            f"{_host_nic(plan, c)}: VLAN {c.network.vlan or 0}, weight {_weight(c)}"
            for c in connections
            if c.virtual_switch and not old
        ),
        "teams": sorted(
            f"{team.name}: {' '.join(nic.name for nic in plan.nics_below(node, team.name).nics)}"
            for team in by_windows
        ),
        "switches": sorted(_switch(plan, node, each) for each in plan.virtual_switches if not old),
        "sessions": [] if old else sorted(_sessions(plan, connections)),
        "claims_disks": uses_mpio(plan),
        "rdma": sorted(
            f"{nic.name}: {TECHNOLOGIES[nic.rdma]}"
            for nic in node.nics
            if nic.rdma in TECHNOLOGIES and not old
        ),
        "lossless": [plan.host.smb_priority or 3] if roce else [],
        "trusted": ",".join(["backup01", *(n.name for n in plan.nodes)])
        if plan.directory.mode == "workgroup"
        else "backup01",
        "pooled_drives": sum(d.count or 0 for d in pool_drives(node)) if uses_s2d(plan) else 0,
        "vm_folder": "" if old else plan.host.vm_path,
    }


def _host_nic(plan, connection):
    """Return the name that Hyper-V uses for a host virtual NIC.

    Windows adds "vEthernet" to this name, unless Network ATC created the NIC.
    """
    name = connection.network.name
    return interface_alias(plan, connection).replace(f"vEthernet ({name})", name)


def _weight(connection):
    uses = uses_weights(connection.virtual_switch)
    return (connection.network.bandwidth_weight or 0) if uses else 0


def _vm_nics(plan):
    return [nic for vm in plan.vms for nic in vm.nics]


def _switch(plan, node, switch):
    nics, team, _ = plan.nics_below(node, switch.name)
    embedded = team is not None and team.kind == "set"
    uplinks = " ".join(nic.name for nic in nics) if embedded else switch.via
    balancing = {"dynamic": "Dynamic, ", "hyper_v_port": "HyperVPort, "}
    weight = sum(n.bandwidth_weight or 0 for n in guest_networks(plan, switch))
    of_host = sum(n.bandwidth_weight or 0 for n in host_networks(plan, switch))
    if not weight and of_host and any(nic.virtual_switch == switch.name for nic in _vm_nics(plan)):
        weight = 100 - of_host
    return (
        f"{switch.name}: {uplinks}, {balancing[switch.load_balancing] if embedded else ''}"
        f"weight {weight if uses_weights(switch) and host_networks(plan, switch) else 0}"
    )


def _sessions(plan, connections):
    """Yield the expected iSCSI sessions: one per node address and array port in the same subnet."""
    for connection in connections:
        if "iscsi" in connection.network.purposes:
            subnet = ipaddress.ip_network(connection.network.subnet)
            own = connection.interface.address
            for array in plan.storage.arrays:
                for port in array.ports:
                    if port.address and ipaddress.ip_address(port.address) in subnet:
                        yield f"{own} to {port.address}, {array.target or ONLY_TARGET}"


def _vm(plan, vm):
    old = is_2008r2(plan)
    if old:  # created by hand
        return {"highly_available": vm.highly_available}
    modern = at_least(plan.oldest_version, "2016")
    keeps_checkpoints = {"exchange", "sharepoint", "domain_controller"}.isdisjoint(vm.roles)
    return {
        "processors": vm.vcpus,
        "memory_gib": vm.memory_gib,
        "disks": sum(disk.format != "pass_through" for disk in vm.disks),
        "nics": [
            f"{nic.name} on {nic.virtual_switch or plan.virtual_switches[0].name}, "
            f"VLAN {nic.vlan or 0}"
            for nic in vm.nics
        ],
        "tpm": has_tpm(plan, vm),
        "highly_available": vm.highly_available,
        "priority": PRIORITIES[vm.priority or "medium"],
        "checkpoints": "Disabled" if modern and not keeps_checkpoints else "Production",
        "stops_by": "ShutDown 2" if "exchange" in vm.roles else "Save",
        "host_time": "domain_controller" not in vm.roles,
    }

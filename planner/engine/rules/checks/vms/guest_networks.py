"""Rules about VM networking: VLANs, IP and MAC addresses, and sharing with host traffic."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import (
    group_by_vm,
    virtual_nics_by_switch,
    virtual_nics_by_vlan,
    virtual_nics_with_address,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import (
    has_iscsi_network,
    heartbeat_beside_iscsi,
    is_private_network,
    subnet_of,
    subnet_test,
)
from planner.engine.schema import Network

STORAGE_PURPOSES = {"iscsi", "smb"}  # VMs may connect to storage themselves


@once_per_plan
def _networks_by_vlan(plan: Plan) -> dict[int, list[Network]]:
    """Return the networks grouped by VLAN ID, leaving out those whose VLAN is not set."""
    return by_key((network.vlan, network) for network in plan.networks if network.vlan is not None)


@once_per_plan
def _private_vlans(plan: Plan) -> dict[int, list[str]]:
    """Map each VLAN that carries only heartbeat and live migration traffic to its network names."""
    return {
        vlan: [network.name for network in networks]
        for vlan, networks in _networks_by_vlan(plan).items()
        if all(
            is_private_network(network) and STORAGE_PURPOSES.isdisjoint(network.purposes)
            for network in networks
        )
    }


@rule(
    Level.RISK,
    title="VM IP address outside its VLAN's subnet",
    why=(
        "A VM whose IP address is not in any subnet on its VLAN cannot communicate with the "
        "gateway or other devices in those subnets."
    ),
    remedy="Enter an IP address from a subnet on the VM's VLAN, or correct the “VLAN” value.",
    source=source("DERIVED"),
    applies=lambda plan: bool(virtual_nics_with_address(plan)),
)
def address_outside_subnet(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual NIC whose IP address is outside all subnets on its VLAN.

    Other rules check VLANs that are not set or that no network uses. An assumed LAN subnet is only
    an example, so addresses are not compared with it until somebody confirms it. The same goes
    for a VM that is only assumed to be connected to this network.
    """
    unknown: dict[str, None] = {}
    lans = plan.networks_for("management")
    assumed_lans = {
        network.name for network in lans if is_assumed(plan, "networks", network.name, "subnet")
    }
    for vlan, networks in _networks_by_vlan(plan).items():
        if assumed_lans.intersection(network.name for network in networks):
            continue
        undecided = [network.name for network in networks if network.subnet is None]
        subnets = join_names(f"{network.subnet} ({network.name})" for network in networks)
        is_in_subnets = subnet_test(filter(None, map(subnet_of, networks)))
        for vm, nic in virtual_nics_by_vlan(plan).get(vlan, ()):
            if nic.address is None:
                continue
            is_inside = is_in_subnets(nic.address)  # None if no subnet has this IP version
            if is_inside or is_assumed(plan, "vms", vm.name, "nics", nic.name, "virtual_switch"):
                continue
            if undecided:
                unknown.update(dict.fromkeys(undecided))
            elif is_inside is False:
                message = (
                    f"{vm.name} has the IP address {nic.address}, but VLAN {vlan} uses {subnets}."
                )
                yield Problem(path("vms", vm.name, "nics", nic.name), message)
    for name in unknown:
        yield Unknown(path("networks", name), "subnet")


@rule(
    Level.ADVICE,
    title="VM on the cluster or live migration VLAN",
    why=(
        "Live migration traffic is not encrypted, and Microsoft recommends keeping VMs on VLANs "
        "that the hosts do not use."
    ),
    remedy="Move the VM to a VLAN that is intended for VM traffic.",
    source=source("W-HVNET"),
    facts=("NET-43", "LM-10"),
    applies=lambda plan: bool(_private_vlans(plan)),
)
def on_a_private_vlan(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM on a VLAN that is reserved for traffic between nodes.

    Another rule reports open questions for missing VLANs.
    """
    for vlan, names in _private_vlans(plan).items():
        vlan_label = f"VLAN {vlan}" if vlan else "the untagged VLAN"
        noun = "networks" if len(names) > 1 else "network"
        for vm, _ in group_by_vm(virtual_nics_by_vlan(plan).get(vlan, ())):
            message = f"{vm.name} shares {vlan_label} with the {join_names(names)} {noun}."
            yield Problem(vm_subject(vm), message)


@rule(
    Level.RISK,
    title="VMs and iSCSI share a virtual switch",
    why=(
        "Microsoft recommends dedicating NICs to iSCSI. On a shared NIC, VM traffic competes with "
        "storage traffic."
    ),
    remedy="Move iSCSI traffic to a dedicated NIC, or move the VMs to another virtual switch.",
    source=source("W-CREQ"),
    facts=("STO-ISCSI-01", "NET-04"),
    applies=has_iscsi_network,
)
def beside_iscsi(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI host network that shares a virtual switch with VMs on other VLANs.

    Another rule covers iSCSI networks that share a NIC with heartbeat traffic.
    """
    shared_with_heartbeat = heartbeat_beside_iscsi(plan)
    iscsi_vlans = {network.vlan for network in plan.networks_for("iscsi")}
    vm_switches = {
        switch
        for switch, users in virtual_nics_by_switch(plan).items()
        if any(nic.vlan is not None and nic.vlan not in iscsi_vlans for _, nic in users)
    }
    for network in plan.networks_for("iscsi"):
        if network.name.casefold() in shared_with_heartbeat:
            continue
        connections = plan.connections_by_network[network.name.casefold()]
        switches = dict.fromkeys(
            connection.virtual_switch.name
            for connection in connections
            if connection.virtual_switch
        )
        shared = [name for name in switches if name.casefold() in vm_switches]
        if shared:
            message = (
                f"The {network.name} network shares a virtual switch ({join_names(shared)}) with "
                "VMs."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.RISK,
    title="Hosts share a dynamic MAC address range",
    why=(
        "Hyper-V derives the MAC address range from the last two octets of the host's IP "
        "address, so VMs on hosts whose addresses end in the same two octets can receive the "
        "same MAC address."
    ),
    remedy=(
        "Set a different MAC address range on each host, or change the management IP address of "
        "one host."
    ),
    source=source("DERIVED"),
    more_sources=(source("S-MAC"),),
    source_note=(
        "The article explains how Hyper-V derives the range, but it does not discuss overlapping "
        "ranges."
    ),
    facts=("NET-48",),
    applies=lambda plan: bool(plan.vms) and len(plan.nodes) > 1,
)
def same_mac_range(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes whose IPv4 management addresses end in the same two octets.

    Hyper-V derives the dynamic MAC range from these octets. Other rules cover missing and duplicate
    addresses.
    """
    by_last_octets: dict[str, dict[str, str]] = {}
    for connection in plan.connections:
        address = connection.interface.address
        if "management" in connection.network.purposes and address and ":" not in address:
            last_octets = ".".join(address.split(".")[2:])
            node_by_address = by_last_octets.setdefault(last_octets, {})
            # Nodes with the very same address count as one.
            node_by_address.setdefault(address, connection.node.name)
    for last_octets, node_by_address in by_last_octets.items():
        names = set(node_by_address.values())
        if len(names) > 1:
            hosts = join_names(node_by_address.values())
            message = (
                f"{hosts} have the same dynamic MAC address range because their management IP "
                f"addresses end in .{last_octets}."
            )
            yield Problem("nodes", message)

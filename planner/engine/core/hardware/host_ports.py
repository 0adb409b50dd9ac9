"""Helpers for a node's NIC and HBA ports, their cabling and the networks that they carry."""

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Network, Nic, Node, VirtualSwitch


def ports(node: Node) -> tuple[Nic | Hba, ...]:
    return (*node.nics, *node.hbas)


def physical_port(device: Nic | Hba) -> tuple[str, str]:
    """Return a key that identifies the physical port of a NIC or HBA within its node.

    A converged adapter appears in the plan as both a NIC and an HBA. The two entries get the same
    key if they name the same card and port.
    """
    if device.card and device.port:
        return device.card.casefold(), device.port.casefold()
    return type(device).__name__, device.name.casefold()


def card_text(device: Nic | Hba) -> str | None:
    """Return the name of a device's card, followed by the port if one is set."""
    if device.port is None:
        return device.card
    return ", ".join(filter(None, (device.card, f"port {device.port}")))


def is_direct(device: Nic | Hba) -> bool:
    """Return whether a NIC or HBA is cabled directly to its peer, without a switch.

    If ``direct_cable`` is not set, a remote port without a switch implies a direct cable.
    """
    if device.direct_cable is not None:
        return device.direct_cable
    return device.switch is None and bool(device.switch_port)


def _lacks_cabling(nic: Nic) -> bool:
    """Return whether the plan says nothing about how a NIC is cabled."""
    return nic.direct_cable is None and nic.switch is None and nic.switch_port is None


def certainly_direct(nic: Nic, switched: bool) -> bool:
    """Return whether a NIC is definitely cabled directly to its peer, without a switch.

    ``switched`` is true if other NICs reach the same peer through a switch. In that case, the
    result is true only if the NIC has ``direct_cable`` set explicitly.
    """
    return is_direct(nic) and (nic.direct_cable is True or not switched)


@once_per_plan
def point_to_point_networks(plan: Plan) -> frozenset[str]:
    """Return the names of the networks that consist of a single direct cable.

    Such a cable runs from a node to an array, or between two nodes of a larger cluster. If the plan
    has any direct cables, a NIC without cabling information is assumed to have one.
    """
    has_direct_cables = any(is_direct(nic) for node in plan.nodes for nic in node.nics)

    def counts_as_direct(nic: Nic) -> bool:
        return is_direct(nic) or (has_direct_cables and _lacks_cabling(nic))

    names = set()
    for network in plan.networks:
        connections = plan.connections_by_network[network.name.casefold()]
        node_count = len({connection.node.name for connection in connections})
        nodes_per_cable = 1 if network.purposes == ("iscsi",) else 2
        reaches_all_nodes = node_count >= len(plan.nodes)
        if node_count != nodes_per_cable or reaches_all_nodes:
            continue
        nics = [nic for connection in connections for nic in connection.nics]
        if nics and all(counts_as_direct(nic) for nic in nics):
            names.add(network.name)
    return frozenset(names)


def uses_weights(switch: VirtualSwitch) -> bool:
    """Return whether a virtual switch uses bandwidth weights, the default without SR-IOV."""
    by_default = switch.bandwidth_mode == "default" and not switch.sr_iov
    return switch.bandwidth_mode == "weight" or by_default


def host_networks(plan: Plan, switch: VirtualSwitch) -> list[Network]:
    """Return the distinct networks that the hosts connect to through a virtual switch."""
    networks = {
        connection.network.name: connection.network
        for connection in plan.connections
        if connection.virtual_switch is switch
    }
    return list(networks.values())


@once_per_plan
def vm_switches(plan: Plan) -> tuple[VirtualSwitch, ...]:
    """Return the external virtual switches, without those that only the hosts use.

    A SET team always has a virtual switch, even if it carries no VMs. Until the VMs are connected,
    any switch with a management or VM network may be meant for them.
    """
    external = tuple(
        switch for switch in plan.virtual_switches if switch.type in ("external", None)
    )
    if len(external) < 2:
        return external
    used_names = {(nic.virtual_switch or "").casefold() for vm in plan.vms for nic in vm.nics}
    used_switches = [switch for switch in external if switch.name.casefold() in used_names]

    def is_for_vms(switch: VirtualSwitch) -> bool:
        networks = host_networks(plan, switch)
        host_purposes = {purpose for network in networks for purpose in network.purposes}
        # A switch that the hosts do not use can only be meant for VMs.
        if not host_purposes:
            return True
        if used_switches:
            return switch in used_switches
        return bool(host_purposes & {"management", "vm"})

    return tuple(filter(is_for_vms, external)) or external


def guest_networks(plan: Plan, switch: VirtualSwitch) -> list[Network]:
    """Return the networks on a virtual switch that only VMs use.

    The result is empty if the VMs may use another virtual switch for them.
    """
    if len(plan.virtual_switches) > 1 and vm_switches(plan) != (switch,):
        return []
    used_by_hosts = host_networks(plan, switch)
    return [network for network in plan.networks_for("vm") if network not in used_by_hosts]

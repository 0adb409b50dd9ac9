"""Determines the networks that each switch, each link between switches and each uplink carries.

A network uses a link only if it has ports on both sides. An iSCSI network on a single switch
therefore stays there, even if that switch is linked to another one for the LAN.
"""

from collections.abc import Iterable, Iterator, Mapping

from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links, uplinks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.hardware.traffic_classes import ROCE
from planner.engine.core.plan import Plan
from planner.engine.schema import Network, Nic, VirtualSwitch

Names = frozenset[str]  # of switches, as they are spelled in the plan
STANDARD_MTU = 1500  # bytes


def network_nics(plan: Plan, network: Network) -> Iterator[Nic]:
    """Yield the physical NICs, on all nodes, that carry host or VM traffic for a network."""
    for connection in plan.connections_by_network[network.name.casefold()]:
        yield from connection.nics
    if "vm" in network.purposes:
        for switch in _virtual_switches(plan, network):
            for node in plan.nodes:
                yield from plan.nics_below(node, switch.name).nics


def _virtual_switches(plan: Plan, network: Network) -> list[VirtualSwitch]:
    """Return the external virtual switches to which VMs connect on a network's VLAN.

    If no VM uses that VLAN, return all that are meant for VMs.
    """
    used_switches = {
        (nic.virtual_switch or "").casefold()
        for vm in plan.vms
        for nic in vm.nics
        if nic.vlan == network.vlan
    }
    external = list(vm_switches(plan))
    return [switch for switch in external if switch.name.casefold() in used_switches] or external


@once_per_plan
def switches_by_network(plan: Plan) -> Mapping[str, Names]:
    """Map each network's name to the switches that have a node or array port on that network."""
    return {network.name: frozenset(_network_switches(plan, network)) for network in plan.networks}


def _network_switches(plan: Plan, network: Network) -> Iterator[str]:
    key = network.name.casefold()
    hbas = (hba for node in plan.nodes for hba in node.hbas)
    targets = (port for array in plan.storage.arrays for port in array.ports)
    names = {nic.switch for nic in network_nics(plan, network)}
    names |= {hba.switch for hba in hbas if (hba.network or "").casefold() == key}
    names |= {port.switch for port in targets if network_of(plan, port) is network}
    for name in filter(None, names):
        switch = plan.switch_by_name.get(name.casefold())
        if switch is not None and switch.kind != "fibre_channel":
            is_at_other_site = (
                switch.site and network.site and switch.site.casefold() != network.site.casefold()
            )
            if not is_at_other_site:
                yield switch.name


@once_per_plan
def linked_groups(plan: Plan) -> Mapping[str, Names]:
    """Map each switch's name to the switches that it reaches over links, including itself."""
    return _group_by_links(plan, switch_links(plan))


def _group_by_links(plan: Plan, links: Iterable[SwitchLink]) -> Mapping[str, Names]:
    groups = {switch.name: frozenset({switch.name}) for switch in plan.switches}
    for link in links:
        group = groups[link.a] | groups[link.b]
        groups.update(dict.fromkeys(group, group))
    return groups


def uplinked(plan: Plan) -> Names:
    """Return the switches that have an uplink."""
    return frozenset(uplink.switch for uplink in uplinks(plan))


def faces_client(network: Network) -> bool:
    """Return whether a network's traffic leaves the cluster for the client's network."""
    outward = {"management", "vm", "backup", "replica"}.intersection(network.purposes)
    return bool(outward or network.gateway) or network.cluster_use == "cluster_and_client"


def _network_groups(plan: Plan, network: Network) -> set[Names]:
    """Return each group of linked switches in which a network has a port."""
    return {linked_groups(plan)[name] for name in switches_by_network(plan)[network.name]}


def uses_uplinks(plan: Plan, network: Network) -> bool:
    """Return whether a network is on the uplinks.

    A private network is on them only if its switches have no other way to reach each other.
    """
    groups = _network_groups(plan, network)
    is_joined_by_uplinks = len(groups) > 1 and all(group & uplinked(plan) for group in groups)
    return faces_client(network) or is_joined_by_uplinks


def link_networks(plan: Plan, link: SwitchLink) -> tuple[Network, ...]:
    """Return the networks that a link between two switches must carry."""
    return tuple(
        network for network in plan.networks if {link.a, link.b} <= _route(plan, network, link.a)
    )


def networks_that_need(plan: Plan, link: SwitchLink) -> tuple[Network, ...]:
    """Return the networks that neither other links nor uplinks carry if ``link`` fails."""
    groups = _group_by_links(plan, (other for other in switch_links(plan) if other != link))
    if link.b in groups[link.a]:
        return ()
    is_joined_by_uplinks = all(groups[end] & uplinked(plan) for end in (link.a, link.b))
    return tuple(
        network
        for network in link_networks(plan, link)
        if not (is_joined_by_uplinks and uses_uplinks(plan, network))
    )


def uplink_networks(plan: Plan, switch: str) -> tuple[Network, ...]:
    """Return the networks that the uplink of the switch named ``switch`` must carry."""
    group = linked_groups(plan)[switch]
    return tuple(
        network
        for network in plan.networks
        if group in _network_groups(plan, network) and uses_uplinks(plan, network)
    )


def _route(plan: Plan, network: Network, switch: str) -> Names:
    """Return the switches that a network passes through, among those linked with ``switch``.

    Start with all of them, and keep removing dead ends that have no port or uplink on the network.
    """
    route = linked_groups(plan)[switch]
    ends = switches_by_network(plan)[network.name] & route
    if ends and uses_uplinks(plan, network):
        ends |= uplinked(plan) & route
    if len(ends) < 2:
        return frozenset()
    while dead_ends := {name for name in route - ends if _count_links(plan, name, route) < 2}:
        route -= dead_ends
    return route


def _count_links(plan: Plan, switch: str, among: Names) -> int:
    pairs = ({link.a, link.b} for link in switch_links(plan))
    return sum(switch in pair and pair <= among for pair in pairs)


def lacks_link(plan: Plan, network: Network) -> bool:
    """Return whether neither links nor uplinks in the plan connect all switches of a network."""
    groups = _network_groups(plan, network)
    return len(groups) > 1 and not all(group & uplinked(plan) for group in groups)


def lacking_uplink(plan: Plan, network: Network) -> Names:
    """Return the switches that need a way to the client's network for ``network``, but have none.

    Switches for which the plan says that there is no uplink are left out. They may be the client's
    core switches.
    """
    if not faces_client(network):
        return frozenset()
    return frozenset(
        name
        for name in switches_by_network(plan)[network.name]
        if plan.switch_by_name[name.casefold()].uplink_cables is None
        and not linked_groups(plan)[name] & uplinked(plan)
    )


def core_switches(plan: Plan) -> Names:
    """Return the switches that must be the client's core switches.

    They carry a client-facing network, although the plan gives all of its switches 0 uplinks.
    """
    core: set[str] = set()
    for network in filter(faces_client, plan.networks):
        switches = frozenset().union(*_network_groups(plan, network))
        if not _with_possible_uplinks(plan, switches):
            core |= switches
    return frozenset(core)


def borrowed_uplinks(plan: Plan) -> Mapping[str, Names]:
    """Map each switch that has no route to an uplink to the switches that it needs a link to.

    The plan lists no such link. If it does, the switches are in the same linked group instead.
    """
    borrowed: dict[str, Names] = {}
    for network in filter(faces_client, plan.networks):
        groups = _network_groups(plan, network)
        if lenders := _with_possible_uplinks(plan, frozenset().union(*groups)):
            for group in groups:
                if group.isdisjoint(lenders):
                    borrowed.update(dict.fromkeys(group, lenders))
    return borrowed


def _with_possible_uplinks(plan: Plan, names: Names) -> Names:
    """Return the switches that have an uplink, or whose number of uplinks is not set."""
    return frozenset(
        name for name in names if plan.switch_by_name[name.casefold()].uplink_cables != 0
    )


def switch_mtu(plan: Plan, switch: str) -> int | None:
    """Return the largest MTU among a switch's networks, or None if none uses jumbo frames."""
    sizes = (
        network.mtu or 0
        for network in plan.networks
        if switch in switches_by_network(plan)[network.name]
    )
    return max((size for size in sizes if size > STANDARD_MTU), default=None)


def frame_bytes(mtu: int) -> int:
    """Return the size of a full frame with its header, VLAN tag and checksum.

    Some switches count these toward their MTU, so the hosts' MTU would be too small for them.
    """
    return mtu + 22


def needs_flow_control(plan: Plan, switch: str) -> bool:
    """Return whether a switch carries SMB traffic over RoCE, which requires DCB."""
    return any(
        nic.rdma in ROCE and (nic.switch or "").casefold() == switch.casefold()
        for network in plan.networks_for("smb")
        for nic in network_nics(plan, network)
    )

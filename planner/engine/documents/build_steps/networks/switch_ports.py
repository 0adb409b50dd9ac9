"""Determines the tagged and untagged networks on each Ethernet switch port.

In a plan, VLAN 0 means untagged, and None means that the VLAN is not set.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.connections.cabled_ports import CabledPort
from planner.engine.analysis.connections.port_numbers import link_of
from planner.engine.analysis.connections.storage_paths import network_of
from planner.engine.analysis.connections.subnets import network_with
from planner.engine.analysis.connections.switch_networks import (
    link_networks,
    network_nics,
    uplink_networks,
)
from planner.engine.analysis.network_atc import intents, uses_network_atc
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted
from planner.engine.documents.build_steps.networks.connections import is_tagged
from planner.engine.documents.build_steps.plan_terms import jumbo_mtu
from planner.engine.schema import ArrayPort, Network, Nic, Node, Switch

MAX_NAMES = 2


class PortNetworks(NamedTuple):
    untagged: tuple[Network, ...] = ()
    tagged: tuple[Network, ...] = ()


def with_guest_vlans(plan: Plan) -> Plan:
    """Return the plan with a VM network for each VLAN that VMs use but no network defines.

    The switches must carry these VLANs too. They are common after importing a list of VMs.
    """
    return _extended_plan(plan) or plan


@once_per_plan
def _extended_plan(plan: Plan) -> Plan | None:
    """Return the plan with the missing VM networks, or None if none are missing."""
    host_only_switches = {
        switch.name.casefold()
        for switch in plan.virtual_switches
        if switch.type in ("internal", "private")
    }
    vm_vlans = {
        nic.vlan
        for vm in plan.vms
        for nic in vm.nics
        if nic.vlan and (nic.virtual_switch or "").casefold() not in host_only_switches
    }
    added = tuple(
        Network(name=f"VM network {vlan}", vlan=vlan, purposes=("vm",))
        for vlan in sorted(vm_vlans.difference(network.vlan for network in plan.networks))
    )
    return replace(plan, networks=(*plan.networks, *added)) if added else None


def cable_networks(plan: Plan, port: CabledPort) -> PortNetworks:
    """Return the networks on the switch port of any cable."""
    part = part_at(plan, port.place)
    if isinstance(part, Nic) and isinstance(port.device, Node):
        return port_networks(plan, port.device, part)
    if isinstance(part, Switch):
        link = link_of(plan, port)
        networks = link_networks(plan, link) if link else uplink_networks(plan, part.name)
        return PortNetworks(
            untagged=tuple(network for network in networks if network.vlan == 0),
            tagged=tuple(network for network in networks if network.vlan != 0),
        )
    if isinstance(part, Node):  # the cable of its BMC
        network = network_with(plan, part.management_address) if part.management_address else None
    elif isinstance(part, ArrayPort):
        network = network_of(plan, part)
    else:
        network = plan.network_by_name.get((part.network or "").casefold())
    return PortNetworks(untagged=(network,)) if network else PortNetworks()


def carried_networks(plan: Plan, port: CabledPort) -> str:
    """Describe the untagged and tagged networks on a cable as one line of text."""
    networks = cable_networks(with_guest_vlans(plan), port)
    phrases = []
    if networks.untagged:
        phrases.append(f"untagged: {_format_networks(networks.untagged)}")
    if networks.tagged:
        phrases.append(f"tagged: {_format_networks(networks.tagged)}")
    return "; ".join(phrases)


def port_networks(plan: Plan, node: Node, nic: Nic) -> PortNetworks:
    """Return the networks on a NIC's switch port."""
    tagged: dict[str, Network] = {}
    untagged: dict[str, Network] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        if nic not in connection.nics:
            continue
        network = connection.network
        if is_tagged(plan, connection) or _is_tagged_by_atc(plan, network):
            tagged[network.name] = network
        else:
            untagged[network.name] = network
    for network in _guest_networks(plan, node, nic):
        if network.vlan:
            untagged.pop(network.name, None)
            tagged[network.name] = network
        elif not untagged:  # a port has only one untagged network
            untagged[network.name] = network
    return PortNetworks(tuple(untagged.values()), tuple(tagged.values()))


def _is_tagged_by_atc(plan: Plan, network: Network) -> bool:
    if not network.vlan or not uses_network_atc(plan):
        return False
    return any(network in intent.storage for intent in intents(plan))


def _format_networks(networks: tuple[Network, ...]) -> str:
    """List networks by VLAN and name, or as VLAN ranges if there are more than ``MAX_NAMES``."""
    if len(networks) > MAX_NAMES and all(network.vlan for network in networks):
        vlans = natural_sorted(str(network.vlan) for network in networks)
        return f"{', '.join(name_ranges(vlans))}{_mtu(networks)}"
    return ", ".join(map(vlan_and_name, networks))


def vlan_and_name(network: Network) -> str:
    """Return a network's VLAN ID and name, followed by its MTU if it uses jumbo frames."""
    vlan = "VLAN not set:" if network.vlan is None else str(network.vlan or "")
    return f"{vlan} {network.name}{_mtu((network,))}".strip()


def trunk_text(networks: Iterable[Network]) -> str:
    """List the networks on a link between switches or on an uplink, such as "VLAN 10 (LAN)"."""
    # Networks on the same VLAN are listed together, and those without a VLAN individually.
    groups = by_key((network.vlan or network.name, network) for network in networks)
    phrases = []
    for group in groups.values():
        vlan = group[0].vlan
        if vlan:
            phrases.append(f"VLAN {vlan} ({', '.join(network.name for network in group)})")
        elif vlan == 0:
            phrases.append(f"the untagged {group[0].name} network")
        else:
            phrases.append(f"the {group[0].name} network")
    return and_list(phrases)


def _mtu(networks: Iterable[Network]) -> str:
    """Return a suffix with the networks' largest MTU, or "" if none uses jumbo frames."""
    max_mtu = max((jumbo_mtu(network) or 0 for network in networks), default=0)
    return f" (MTU\u00a0{max_mtu})" if max_mtu else ""


def _guest_networks(plan: Plan, node: Node, nic: Nic) -> Iterator[Network]:
    """Yield the VM networks that use a NIC, including those that no VM is on yet."""
    vlans: set[int] = set()
    for switch in plan.virtual_switches:
        uplinks = plan.nics_below(node, switch.name).nics
        if nic in uplinks:
            switch_vlans = _guest_vlans(plan).get(switch.name.casefold(), set())
            # A VM's untagged traffic is on the VLAN of the switch's uplink, if that has one.
            vlans |= {vlan or switch.uplink_vlan or 0 for vlan in switch_vlans}
    for network in plan.networks_for("vm"):
        has_vms_behind_nic = network.vlan in vlans
        if has_vms_behind_nic or id(nic) in _vm_only_nics(plan).get(network.name, ()):
            yield network


@once_per_plan
def _vm_only_nics(plan: Plan) -> dict[str, set[int]]:
    """Map the name of each VM network that no host is on to the ``id`` of each of its NICs.

    The NICs of two nodes can be equal, so they are told apart by identity.
    """
    return {
        network.name: set(map(id, network_nics(plan, network)))
        for network in plan.networks_for("vm")
        if not plan.connections_by_network[network.name.casefold()]
    }


@once_per_plan
def _guest_vlans(plan: Plan) -> dict[str, set[int]]:
    """Return the VLAN IDs that VMs use, keyed by casefolded virtual switch name."""
    vlans_by_switch: dict[str, set[int]] = {}
    for vm in plan.vms:
        for nic in vm.nics:
            if nic.virtual_switch and nic.vlan is not None:
                vlans_by_switch.setdefault(nic.virtual_switch.casefold(), set()).add(nic.vlan)
    return vlans_by_switch

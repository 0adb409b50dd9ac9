"""Replaces a plan's network layout, and keeps the names and numbers that still apply.

The plan is stripped of its layout and wired from scratch. The resulting draft then takes over the
networks, teams, virtual switches and addresses of the original plan wherever it has a use for them.

A *private* network carries only storage, heartbeat or live migration traffic, which is its *role*.
It belongs to the layout, whereas the client's networks, such as the LAN, exist in every layout.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Literal, NamedTuple

from planner.engine.analysis.network_layout import Variant
from planner.engine.analysis.network_layout.cables import STORAGE, TO_CLIENTS
from planner.engine.analysis.network_layout.networks import cluster_use_of
from planner.engine.analysis.network_layout.nics import nics_in_use, slots
from planner.engine.analysis.network_layout.suggestion import suggest_wiring
from planner.engine.core.editing.renaming import rename_all_references, without_broken_references
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, map_parts, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.mixed_speeds import (
    wired_on_fast_ports,
    with_heartbeat_on_slow_port,
)
from planner.engine.designer.networks.port_layout import Wiring, with_port_layout
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, NICS
from planner.engine.designer.networks.teaming import may_change_kind, usual_teaming, with_teaming
from planner.engine.designer.networks.wiring import (
    PRIVATE_PURPOSES,
    VM_NETWORK,
    is_named_after_vlan,
    may_replace_network,
    private_role,
    unplug,
    with_traffic_settings,
)
from planner.engine.schema import ArrayPort, Interface, Network


class Layout(NamedTuple):
    """A kind of layout. With a VM network, the VMs do not share their NICs with management.

    ``slow_ports`` says what the ports below 10 Gbit/s may carry.
    """

    variant: Variant
    has_vm_network: bool = False
    slow_ports: Literal["anything", "heartbeat", "nothing"] = "anything"


def apply_layout(plan: Plan, edit: Edit, layout: Layout) -> Plan | None:
    """Return the plan in a layout of this kind, or None if its NICs do not allow one."""
    plan = _without_host_switches(plan, edit)
    unwired_plan = _without_layout(plan, edit, has_vm_network=layout.has_vm_network)
    if layout.slow_ports == "anything":
        draft = suggest_wiring(unwired_plan, layout.variant)
    else:
        draft = wired_on_fast_ports(unwired_plan, layout.variant)
    if draft is None:
        return None
    if draft.teams and usual_teaming(draft) == "set":  # The wizard shows one kind for all teams.
        draft = with_teaming(draft, "set")
    if layout.slow_ports == "heartbeat":
        draft = with_heartbeat_on_slow_port(draft)
    draft = _restore_networks(draft, plan, edit, keep_unused="ports" not in edit.answers)
    draft = _restore_teams(draft, plan, edit)

    used_nics = nics_in_use(draft)
    # Both calls draw from this one iterator, so no NIC is given out twice.
    free_nics = (slot.name for slot in slots(draft) if slot.name.casefold() not in used_nics)
    draft = _reconnect_virtual_switches(draft, plan, free_nics)
    draft = _reconnect_networks(draft, plan, free_nics)
    return _finish(draft, plan, edit)


def apply_wiring(plan: Plan, edit: Edit, wiring: Wiring) -> Plan:
    """Return the plan with exactly the traffic on each port that ``wiring`` specifies."""
    plan = _without_host_switches(plan, edit)
    vms_share_management_port = any(traffic >= TO_CLIENTS for _, traffic in wiring.ports)
    unwired_plan = _without_layout(plan, edit, has_vm_network=not vms_share_management_port)
    draft = with_port_layout(unwired_plan, wiring)
    draft = _restore_networks(draft, plan, edit, keep_unused=False)
    draft = _restore_teams(draft, plan, edit)
    draft = _reconnect_networks(draft, plan, free_nics=iter(()))
    return _finish(draft, plan, edit)


# Removing the layout


def _without_host_switches(plan: Plan, edit: Edit) -> Plan:
    """Remove the virtual switches after the first, if they are assumed and no VM uses them."""
    removed_names = {
        switch.name
        for switch in plan.virtual_switches[1:]
        if edit.may_replace("virtual_switches", switch.name)
    }
    if not removed_names:
        return plan
    removed_names -= {nic.virtual_switch for vm in plan.vms for nic in vm.nics}
    switches = tuple(switch for switch in plan.virtual_switches if switch.name not in removed_names)
    return with_value(plan, "virtual_switches", switches)


def _without_layout(plan: Plan, edit: Edit, *, has_vm_network: bool) -> Plan:
    """Return the plan with only the client's networks, and with free NICs."""
    networks = [
        _without_private_purposes(network, edit)
        for network in plan.networks
        if not private_role(network, plan)
    ]
    networks = _arrange_vm_traffic(networks, plan, edit, has_vm_network=has_vm_network)
    dedicated_nics = {vm.dedicated_nic for vm in plan.vms if vm.dedicated_nic}
    switches = list(plan.virtual_switches)
    for index, switch in enumerate(switches):
        if switch.via not in dedicated_nics:
            switches[index] = replace(switch, via=None, allow_management_os=None)

    draft = replace(plan, networks=tuple(networks), teams=(), virtual_switches=tuple(switches))
    draft = with_value(draft, "nodes/*/interfaces", ())
    draft = with_value(draft, f"{NICS}/team", None)
    draft = edit.suggest(
        draft, "virtual_switches/*", {"bandwidth_mode": None, "load_balancing": None}
    )
    return unplug(draft, edit, NICS)


def _without_private_purposes(network: Network, edit: Edit) -> Network:
    may_change = "ports" in edit.answers or edit.may_write("networks", network.name, "purposes")
    purposes = tuple(purpose for purpose in network.purposes if purpose not in PRIVATE_PURPOSES)
    return replace(network, purposes=purposes) if may_change and purposes else network


def _arrange_vm_traffic(
    networks: list[Network], plan: Plan, edit: Edit, *, has_vm_network: bool
) -> list[Network]:
    """Put the VMs on the LAN or on a network of their own, unless the user has decided that."""
    lan = next((network for network in networks if "management" in network.purposes), None)
    if lan is None or not edit.may_write("networks", lan.name, "purposes"):
        return networks
    vm_network = Network(name=VM_NETWORK, purposes=("vm",), vlan=lan.vlan)
    other_networks = []
    for network in networks:
        if network is lan:
            continue
        if network.name == VM_NETWORK and may_replace_network(plan, edit, network):
            vm_network = network
        else:
            other_networks.append(network)

    remaining_names = {network.name.casefold() for network in (lan, *other_networks)}
    if VM_NETWORK.casefold() in remaining_names:  # The user entered a VM network.
        return [lan, *other_networks]
    if has_vm_network:
        return [replace(lan, purposes=("management",)), vm_network, *other_networks]
    return [replace(lan, purposes=("management", "vm")), *other_networks]


# Taking over what still applies


def _restore_networks(draft: Plan, original: Plan, edit: Edit, *, keep_unused: bool) -> Plan:
    """Replace the draft's networks with the original's private ones of the same name or role.

    With ``keep_unused``, entered networks stay even if the layout has no use for them, except for
    storage networks.
    """
    candidates = [network for network in original.networks if private_role(network, original)]
    networks = []
    original_names = {}
    for network in draft.networks:
        match = _matching_network(network, candidates, draft, original, edit)
        if match is None:
            networks.append(network)
            continue
        candidates.remove(match)
        original_names[network.name] = match.name
        if set(match.purposes) != set(network.purposes):
            match = replace(match, purposes=network.purposes, cluster_use=cluster_use_of(network))
        networks.append(match)

    if keep_unused:
        for network in candidates:
            is_for_storage = private_role(network, original) in STORAGE
            if not (is_for_storage or may_replace_network(original, edit, network)):
                networks.append(network)
    # The networks for the VMs' further VLANs come last.
    networks.sort(key=lambda network: network.purposes == ("vm",) and is_named_after_vlan(network))
    return rename_all_references(
        replace(draft, networks=tuple(networks)), "networks", original_names
    )


def _matching_network(
    network: Network, candidates: list[Network], draft: Plan, original: Plan, edit: Edit
) -> Network | None:
    """Return the candidate with the network's name, or else an entered one with its role."""
    for candidate in candidates:
        if candidate.name.casefold() == network.name.casefold():
            return candidate
    role = private_role(network, original)
    for candidate in candidates:
        matches_another_by_name = candidate.name.casefold() in draft.network_by_name
        if matches_another_by_name or private_role(candidate, original) != role:
            continue
        if not may_replace_network(original, edit, candidate):
            return candidate
    return None


def _restore_teams(draft: Plan, original: Plan, edit: Edit) -> Plan:
    """Keep the team that the user entered for a virtual switch."""
    switch_pairs = zip(draft.virtual_switches, original.virtual_switches, strict=False)
    for switch, original_switch in switch_pairs:
        old_team = original.team_by_name.get((original_switch.via or "").casefold())
        new_team = draft.team_by_name.get((switch.via or "").casefold())
        if not (old_team and new_team) or edit.may_replace("teams", old_team.name):
            continue
        team_with_old_name = draft.team_by_name.get(old_team.name.casefold())
        if team_with_old_name and team_with_old_name is not new_team:
            continue  # The name now belongs to another team.
        kind = new_team.kind if may_change_kind(old_team, edit) else old_team.kind
        restored_team = replace(old_team, kind=kind)
        teams = tuple(restored_team if team is new_team else team for team in draft.teams)
        draft = replace(draft, teams=teams)
        draft = rename_all_references(draft, "teams", {new_team.name: old_team.name})
    return draft


def _reconnect_virtual_switches(draft: Plan, original: Plan, free_nics: Iterator[str]) -> Plan:
    """Give each virtual switch that lost its uplink the next of the free NICs."""
    switches = list(draft.virtual_switches)
    for index, original_switch in enumerate(original.virtual_switches):
        switch = switches[index]
        if not switch.via:
            uplink = next(free_nics, None) if original_switch.via else None
            switches[index] = replace(original_switch, via=uplink)
        elif switch.via.casefold() not in draft.team_by_name:
            switches[index] = replace(switch, load_balancing=None)
    return replace(draft, virtual_switches=tuple(switches))


def _reconnect_networks(draft: Plan, original: Plan, free_nics: Iterator[str]) -> Plan:
    """Connect each network that lost its hosts to a free NIC, or to the main virtual switch."""
    main_switch = next((switch.name for switch in draft.virtual_switches if switch.via), None)
    interfaces = []
    for network_key, original_connections in original.connections_by_network.items():
        if network_key not in draft.network_by_name:
            continue
        has_lost_hosts = original_connections and not draft.connections_by_network[network_key]
        if has_lost_hosts and (via := next(free_nics, main_switch)):
            interfaces.append(Interface(network=draft.network_by_name[network_key].name, via=via))

    switches = list(draft.virtual_switches)
    for index, switch in enumerate(switches):
        if any(interface.via == switch.name for interface in interfaces):
            switches[index] = replace(switch, allow_management_os=True)
    nodes = tuple(replace(node, interfaces=(*node.interfaces, *interfaces)) for node in draft.nodes)
    return replace(draft, virtual_switches=tuple(switches), nodes=nodes)


def _finish(draft: Plan, original: Plan, edit: Edit) -> Plan:
    """Restore the nodes' addresses, and disconnect the array from networks that are gone."""
    # A node can be on one network twice, so one path can have several addresses.
    addresses_by_path = by_key(parts_at(original, "nodes/*/interfaces/*/address"))
    network_names = {network.name for network in draft.networks}

    def original_address(names: Names, _: str | None) -> Any:
        addresses = addresses_by_path.get(names)
        return addresses.pop(0) if addresses else None

    def disconnect_if_orphaned(_: Names, port: ArrayPort) -> ArrayPort:
        if port.network is None or port.network in network_names:
            return port
        return replace(port, address=None, switch=None)

    draft = map_parts(draft, "nodes/*/interfaces/*/address", original_address)
    draft = map_parts(draft, ARRAY_PORTS, disconnect_if_orphaned)
    return with_traffic_settings(without_broken_references(draft), edit)

"""Drafts a redundant layout that keeps the plan's networks and addresses.

Wherever the draft needs another port, it gets a placeholder NIC. ``port_assignment`` then finds the
real ports.
"""

from collections.abc import Sequence
from dataclasses import replace
from math import inf

from planner.engine.analysis.network_layout.addresses import with_migration_networks
from planner.engine.analysis.network_layout.cables import (
    STORAGE,
    is_cabled_directly,
    port_groups,
)
from planner.engine.analysis.network_layout.existing_networks import switch_for_vms
from planner.engine.analysis.network_layout.free_ranges import (
    FreeRanges,
    default_first_vlan,
    default_supernet,
)
from planner.engine.analysis.network_layout.networks import NetworkDefaults, free_name, with_weights
from planner.engine.core.hardware.link_speeds import at_link_speeds, link_gbps
from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.teaming import TEAMINGS, usual_teaming
from planner.engine.designer.networks.wiring import private_role
from planner.engine.recommendation.remedies.draft_ports import (
    connections_for,
    edit_nodes,
    has_plain_nic,
    move_interface,
    with_placeholder,
    with_port_on,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.redundant_ports import partner_of
from planner.engine.recommendation.remedies.storage_layout import (
    with_isolated_iscsi,
    with_second_path,
)
from planner.engine.recommendation.remedies.switch_speeds import with_direct_storage
from planner.engine.schema import Network, NicTeam, Node, VirtualSwitch

NODE_TRAFFIC = ("cluster", "live_migration")
UNTAGGED = 0


def redundant_layout(
    plan: Plan, converged: frozenset[str], others: Sequence[Plan], *, isolates_iscsi: bool
) -> Plan:
    """Return a draft with teams toward the clients, two storage paths and two cluster networks.

    Networks with ``converged`` traffic give up their dedicated ports, and share the VMs' team.
    New networks avoid the VLANs and subnets in ``others``, the project's other clusters. Raise
    ``RangeTooSmallError`` if there is no subnet left.
    """
    draft = with_isolated_iscsi(plan) if isolates_iscsi else plan
    draft = with_second_path(with_direct_storage(draft))
    draft = _with_cluster_network(draft)
    draft = _converge(draft, converged)
    draft = _with_vm_teams(draft)
    draft = _with_management_team(draft)
    draft = _with_second_team_members(draft)

    if new_networks := draft.networks[len(plan.networks) :]:
        draft = number_networks(draft, new_networks, others)
        draft = _prefer_for_live_migration(draft, new_networks)
    if draft.live_migration != plan.live_migration:
        draft = with_migration_networks(draft)
    if [node.interfaces for node in draft.nodes] != [node.interfaces for node in plan.nodes]:
        draft = with_weights(draft, {network.name for network in draft.networks}, limit=inf)
    return draft


def number_networks(plan: Plan, networks: Sequence[Network], others: Sequence[Plan]) -> Plan:
    """Continue the plan's series of VLANs and subnets. An untagged direct cable stays untagged."""
    names = {network.name for network in networks}
    untagged_names = {network.name for network in networks if network.vlan == UNTAGGED}
    plan = change_items(plan, "networks/*", names, vlan=None)
    ranges = FreeRanges(
        plan, default_supernet(plan), default_first_vlan(plan), len(networks), others
    )
    plan = NetworkDefaults(plan, ranges, names, new_names=set()).apply_to_plan()
    return change_items(plan, "networks/*", untagged_names, vlan=UNTAGGED)


def _prefer_for_live_migration(plan: Plan, networks: Sequence[Network]) -> Plan:
    names = [network.name for network in networks if "live_migration" in network.purposes]
    if not names:
        return plan
    order = dict.fromkeys((*names, *plan.live_migration.networks))
    return with_value(plan, "live_migration/networks", tuple(order))


def _with_cluster_network(plan: Plan) -> Plan:
    """Put the heartbeat and live migration on a private network, and add one if necessary."""
    used_networks = [
        network for network in plan.networks if plan.connections_by_network[network.name.casefold()]
    ]
    heartbeat_networks = [
        network
        for network in used_networks
        if network.cluster_use != "none" and "iscsi" not in network.purposes
    ]
    if len(heartbeat_networks) < 2:
        return _add_cluster_network(plan)
    missing_purposes = tuple(purpose for purpose in NODE_TRAFFIC if not plan.networks_for(purpose))
    for network in used_networks:
        if private_role(network, plan) in ("smb", *NODE_TRAFFIC):
            purposes = network.purposes + missing_purposes
            return change_items(plan, "networks/*", [network.name], purposes=purposes)
    return plan


def _add_cluster_network(plan: Plan) -> Plan:
    network = Network(name=free_name("Cluster", plan.network_by_name), purposes=("cluster",))
    # Each node gets one new port, modeled on a port of its last management connection.
    management_by_node = {
        connection.node.name: connection for connection in connections_for(plan, "management")
    }

    def connect(node: Node, management: Connection) -> Node:
        return with_port_on(node, network.name, management.nics[-1])

    plan = edit_nodes(plan, management_by_node.values(), connect)
    plan = replace(plan, networks=(*plan.networks, network))
    return with_live_migration_on(plan, [network.name])


def with_live_migration_on(plan: Plan, names: Sequence[str]) -> Plan:
    """Make these the networks for live migration. Former ones without VMs remain as fallbacks."""

    def set_purposes(_: Names, network: Network) -> Network:
        purposes = tuple(purpose for purpose in network.purposes if purpose != "live_migration")
        if network.name in names:
            return replace(network, purposes=(*purposes, "live_migration"))
        return replace(network, purposes=purposes)

    vm_networks = {network.name for network in plan.networks_for("vm")}
    fallbacks = [name for name in plan.live_migration.networks if name not in vm_networks]
    order = dict.fromkeys((*names, *fallbacks))
    plan = map_parts(plan, "networks/*", set_purposes)
    return with_value(plan, "live_migration/networks", tuple(order))


def fast_migration_layout(plan: Plan) -> Plan | None:
    """Return a draft that moves live migration from slow ports to the VMs' fast team, if any."""

    def are_fast(layout: Plan) -> set[bool]:
        connections = connections_for(at_link_speeds(layout), "live_migration")
        nics = (nic for connection in connections for nic in connection.nics)
        return {nic.speed_gbps >= FAST_GBPS for nic in nics if nic.speed_gbps}

    if are_fast(plan) != {False} or not at_least(plan.oldest_version, "2012"):
        return None
    draft = _converge(plan, frozenset({"live_migration"}))
    if are_fast(draft) != {True}:
        return None
    return with_weights(draft, {network.name for network in draft.networks}, limit=inf)


def _converge(plan: Plan, purposes: frozenset[str]) -> Plan:
    """Move the connections with these purposes from single NICs to the VMs' virtual switch."""
    switch = switch_for_vms(plan, None)
    if not (switch and switch.via):
        return plan
    connections = [
        connection
        for connection in connections_for(plan, *purposes)
        if _can_converge(plan, connection, switch)
        and purposes.issuperset(STORAGE.intersection(connection.network.purposes))
    ]
    if not connections:
        return plan

    def move_to_switch(node: Node, connection: Connection) -> Node:
        return move_interface(node, connection.interface, switch.name)

    plan = change_items(plan, "virtual_switches/*", [switch.name], allow_management_os=True)
    return edit_nodes(plan, connections, move_to_switch)


def _can_converge(plan: Plan, connection: Connection, switch: VirtualSwitch) -> bool:
    nic = connection.nics[0]
    purposes = set(connection.network.purposes)
    if not has_plain_nic(connection) or is_cabled_directly(nic):
        return False
    # This traffic must not get slower.
    if purposes & {"live_migration", *STORAGE} and "management" not in purposes:
        uplinks = plan.nics_below(connection.node, switch.name).nics
        uplink_gbps = max((link_gbps(plan, uplink) or 0 for uplink in uplinks), default=0)
        return uplink_gbps >= (link_gbps(plan, nic) or 0)
    return True


def _with_vm_teams(plan: Plan) -> Plan:
    """Put a team below each virtual switch on a single NIC, unless that is dedicated to a VM."""
    dedicated_nics = {vm.dedicated_nic for vm in plan.vms}
    for switch in plan.virtual_switches:
        uplink = switch.via
        if not uplink or uplink in dedicated_nics or uplink.casefold() in plan.team_by_name:
            continue
        name = free_name("VM-Team", plan.team_by_name)
        team = NicTeam(name=name, **TEAMINGS[usual_teaming(plan)])
        plan = _add_team(plan, team, {node.name: uplink for node in plan.nodes})
        load_balancing = "hyper_v_port" if team.kind == "set" else None
        plan = change_items(
            plan, "virtual_switches/*", [switch.name], via=name, load_balancing=load_balancing
        )
    return plan


def _with_management_team(plan: Plan) -> Plan:
    nic_by_node = {
        connection.node.name: connection.nics[0].name
        for connection in connections_for(plan, "management")
        if has_plain_nic(connection)
    }
    if not nic_by_node:
        return plan
    teaming = "lbfo" if at_least(plan.oldest_version, "2012") else "vendor"
    team = NicTeam(name=free_name("Management-Team", plan.team_by_name), **TEAMINGS[teaming])
    return _add_team(plan, team, nic_by_node)


def _add_team(plan: Plan, team: NicTeam, nic_by_node: dict[str, str]) -> Plan:
    """Add a team with one NIC in each node, and move that NIC's interfaces to the team."""

    def join_team(_: Names, node: Node) -> Node:
        if node.name not in nic_by_node:
            return node
        member = nic_by_node[node.name].casefold()
        for interface in node.interfaces:
            if interface.via.casefold() == member:
                node = move_interface(node, interface, team.name)
        nics = tuple(
            replace(nic, team=team.name) if nic.name.casefold() == member else nic
            for nic in node.nics
        )
        return replace(node, nics=nics)

    plan = map_parts(plan, "nodes/*", join_team)
    return replace(plan, teams=(*plan.teams, team))


def _with_second_team_members(plan: Plan) -> Plan:
    """Add a port to each team that has only one, on another switch if possible."""

    def complete_teams(_: Names, node: Node) -> Node:
        for group in port_groups(plan, node):
            nic = group.nics[0]
            if nic.team and len(group.nics) == 1:
                switch = partner_of(plan, nic.switch) or nic.switch
                node = with_placeholder(node, nic, team=nic.team, switch=switch)
        return node

    return map_parts(plan, "nodes/*", complete_teams)

"""Steps that change a drained node's teams, virtual switches and IP addresses.

Whatever cannot be changed in place is removed before the cables move, and created afterward.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.analysis.network_layout.networks import TOTAL_WEIGHT
from planner.engine.change_plan.work import VisitNode
from planner.engine.core.hardware.host_ports import uses_weights
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import NO_PROMPT, ON, Value, block, command
from planner.engine.documents.build_steps.guesses import guess
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.networks.address_commands import (
    address_commands,
    frame_size_command,
)
from planner.engine.documents.build_steps.networks.connections import (
    host_tags,
    needs_tag,
    serves_iscsi_alone,
)
from planner.engine.documents.build_steps.networks.network_checks import ping_commands, ping_targets
from planner.engine.documents.build_steps.networks.switch_commands import (
    nic_weight_commands,
    team_commands,
    virtual_nic_commands,
    virtual_switch_commands,
)
from planner.engine.documents.build_steps.networks.switch_steps import AT_CONSOLE
from planner.engine.documents.build_steps.nodes.cluster import network_role_commands
from planner.engine.documents.build_steps.nodes.node_data import (
    host_adapter_data,
    lbfo_data,
    virtual_switch_data,
)
from planner.engine.documents.build_steps.plan_terms import (
    interface_alias,
    is_2008r2,
    vlan_adapters,
)
from planner.engine.documents.change_steps.blanks import existing_virtual_nic, shown
from planner.engine.documents.change_steps.cabling import cable_changes
from planner.engine.documents.change_steps.node_links import (
    awaits_partner,
    is_node_link,
    with_link_exception,
)
from planner.engine.documents.change_steps.transition import Transition, on, when_drained
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import NicTeam, Node, VirtualSwitch


def plain(_name: str, value: Value) -> Value:
    """Keep a value in its command, because commands for a single node need no variables."""
    return value


class HostNetwork(NamedTuple):
    """The network configuration of one node in one state."""

    plan: Plan
    node: Node

    @property
    def connections(self) -> tuple[Connection, ...]:
        return self.plan.connections_by_node[self.node.name.casefold()]

    def members(self, name: str) -> list[str]:
        return [nic.name for nic in self.plan.nics_below(self.node, name).nics]

    def teams(self) -> list[NicTeam]:
        return [team for team in self.plan.teams if self.members(team.name)]

    def switches(self) -> list[VirtualSwitch]:
        return [
            switch
            for switch in self.plan.virtual_switches
            if not switch.via or self.members(switch.name)
        ]

    def host_weight(self, switch: VirtualSwitch) -> int:
        return sum(
            connection.network.bandwidth_weight or 0
            for connection in self.connections
            if connection.virtual_switch and connection.virtual_switch.name == switch.name
        )

    def team_below(self, switch: VirtualSwitch) -> NicTeam | None:
        return self.plan.nics_below(self.node, switch.name).team


def _keeps_cards(one: HostNetwork, other: HostNetwork, name: str) -> bool:
    """Return whether no NIC below an adapter gives its name to a port on another card."""
    removed = VisitNode(one.node, other.node, one.plan, other.plan).removed_ports
    replaced = {port.name for port in removed} & {nic.name for nic in other.node.nics}
    return replaced.isdisjoint(one.members(name))


def _keeps_team(one: HostNetwork, other: HostNetwork, team: NicTeam) -> bool:
    """Return whether a team exists in both states, and trades no member with another team."""
    if team not in other.teams():
        return False
    if not (_keeps_cards(one, other, team.name) and _keeps_cards(other, one, team.name)):
        return False
    changed = set(one.members(team.name)) ^ set(other.members(team.name))
    for side in (one, other):
        if any(nic.name in changed and nic.team not in (None, team.name) for nic in side.node.nics):
            return False
    return _team_vlans(one, team) == _team_vlans(other, team)


def _team_vlans(host: HostNetwork, team: NicTeam) -> list[tuple[str, int | None]]:
    adapters = vlan_adapters(host.plan, host.plan.team_by_name[team.name.casefold()], host.node)
    return [(adapter.network.name, adapter.network.vlan) for adapter in adapters]


def _keeps_switch(one: HostNetwork, other: HostNetwork, switch: VirtualSwitch) -> bool:
    twin = find_item(other.switches(), switch.name)
    if twin is None or _creation_settings(twin) != _creation_settings(switch):
        return False
    team = one.team_below(switch)
    return _keeps_team(one, other, team) if team else _keeps_cards(one, other, switch.name)


def _creation_settings(switch: VirtualSwitch) -> tuple[object, ...]:
    return switch.via, switch.type or "external", switch.bandwidth_mode, bool(switch.sr_iov)


def _keeps_carrier(one: HostNetwork, other: HostNetwork, connection: Connection) -> bool:
    """Return whether the virtual switch, team or NIC below a connection is in both states."""
    if connection.virtual_switch:
        return _keeps_switch(one, other, connection.virtual_switch)
    if connection.team:
        return _keeps_team(one, other, connection.team)
    return _keeps_cards(one, other, connection.interface.via)


def _address_settings(connection: Connection) -> tuple[object, ...]:
    network = connection.network
    vlan = network.vlan if host_tags(connection) else None
    return connection.interface, network.subnet, network.gateway, vlan


def changed_connections(one: HostNetwork, other: HostNetwork) -> list[Connection]:
    """Return the connections of ``one`` that do not carry over to ``other``."""
    kept = list(map(_address_settings, other.connections))
    return [
        connection
        for connection in one.connections
        if _address_settings(connection) not in kept or not _keeps_carrier(one, other, connection)
    ]


def sides(change: Transition) -> tuple[HostNetwork, HostNetwork]:
    return HostNetwork(change.before, change.old_node), HostNetwork(change.after, change.new_node)


def _removal_commands(old: HostNetwork, new: HostNetwork) -> Iterator[str]:
    for connection in changed_connections(old, new):
        if _keeps_carrier(old, new, connection):
            yield from _remove_connection(old.plan, connection)
    for switch in old.switches():
        if not _keeps_switch(old, new, switch):
            yield command("Remove-VMSwitch", Name=switch.name, Force=ON)
    for team in old.teams():
        if team.kind == "lbfo" and not _keeps_team(old, new, team):
            yield command(f"Remove-NetLbfoTeam {NO_PROMPT}", Name=team.name)


def _remove_connection(plan: Plan, connection: Connection) -> Iterator[str]:
    network = connection.network
    if connection.virtual_switch:
        yield command("Remove-VMNetworkAdapter -ManagementOS", Name=existing_virtual_nic(network))
        return
    adapter = interface_alias(plan, connection)
    if not network.dhcp:
        # Naming both makes the command fail unless the address really is on this adapter.
        yield command(
            f"Remove-NetIPAddress {NO_PROMPT}",
            InterfaceAlias=adapter,
            IPAddress=connection.interface.address,
        )
        if network.gateway:
            yield command(
                f"Remove-NetRoute {NO_PROMPT}", InterfaceAlias=adapter, NextHop=network.gateway
            )
    if needs_tag(connection):
        yield command(f"Set-NetAdapter {NO_PROMPT}", Name=adapter, VlanID=0)
    if serves_iscsi_alone(connection):
        yield command(
            "Enable-NetAdapterBinding", Name=adapter, ComponentID=("ms_msclient", "ms_server")
        )


def _member_commands(old: HostNetwork, new: HostNetwork, team: NicTeam) -> Iterator[str]:
    old_members, members = old.members(team.name), new.members(team.name)
    added = [name for name in members if name not in old_members]
    removed = [name for name in old_members if name not in members]
    mtu = lbfo_data(new.plan, new.node, team).get("Mtu")
    if added and isinstance(mtu, int):
        yield frame_size_command(added, mtu)
    if team.kind == "lbfo":
        for name in added:
            yield command(f"Add-NetLbfoTeamMember {NO_PROMPT}", Name=name, Team=team.name)
        for name in removed:
            yield command(f"Remove-NetLbfoTeamMember {NO_PROMPT}", Name=name, Team=team.name)
    elif team.kind == "set" and (added or removed):
        for switch in new.switches():
            if new.team_below(switch) == team and _keeps_switch(new, old, switch):
                yield command("Set-VMSwitchTeam", Name=switch.name, NetAdapterName=members)


def _creation_commands(old: HostNetwork, new: HostNetwork) -> Iterator[str]:
    plan, node = new
    for team in new.teams():
        if _keeps_team(new, old, team):
            yield from _member_commands(old, new, team)
        elif team.kind == "lbfo":
            yield from team_commands(plan, node, team)
    for switch in new.switches():
        if not _keeps_switch(new, old, switch):
            settings = virtual_switch_data(plan, node, switch)
            if _needs_lbfo_override(new, switch):
                settings["AllowLbfo"] = True
            yield from virtual_switch_commands(settings | {"DefaultWeight": None})
    connections = changed_connections(new, old)
    for adapter in host_adapter_data(plan, connections):
        yield from virtual_nic_commands(adapter | {"Weight": None})
    node_links = [connection for connection in connections if is_node_link(plan, connection)]
    yield from address_commands(plan, connections, node, plain, may_be_down=node_links)
    # The weights come last, so that one that Windows refuses cannot leave the node unreachable.
    for switch in filter(uses_weights, new.switches()):
        if weights := list(_weight_commands(old, new, switch)):
            found = command("Get-VMSwitch", Name=switch.name)
            yield from block(f"if (({found}).BandwidthReservationMode -eq 'Weight')", weights)


def _weight_commands(old: HostNetwork, new: HostNetwork, switch: VirtualSwitch) -> Iterator[str]:
    yield from _default_weight_commands(old, new, switch)
    for adapter in host_adapter_data(new.plan, changed_connections(new, old)):
        if adapter["Switch"] == switch.name:
            yield from nic_weight_commands(adapter)


def _default_weight_commands(
    old: HostNetwork, new: HostNetwork, switch: VirtualSwitch
) -> Iterator[str]:
    """Set the VMs' share of the bandwidth, which is the rest when a virtual NIC joins them."""
    weight = virtual_switch_data(*new, switch).get("DefaultWeight")
    is_created = not _keeps_switch(new, old, switch)
    existed = find_item(old.switches(), switch.name) is not None
    gains_weight = existed and old.host_weight(switch) < new.host_weight(switch) < TOTAL_WEIGHT
    if gains_weight or (is_created and weight):
        weight = weight or TOTAL_WEIGHT - new.host_weight(switch)
        yield command("Set-VMSwitch", Name=switch.name, DefaultFlowMinimumBandwidthWeight=weight)
    elif existed and (is_created or new.host_weight(switch) < old.host_weight(switch)):
        yield from restore_default_weights(new, [switch])


def restore_default_weights(host: HostNetwork, switches: Iterable[VirtualSwitch]) -> Iterator[str]:
    """Yield the commands that keep the VMs' share of the bandwidth, unless the plan sets it."""
    for switch in filter(uses_weights, switches):
        if "DefaultWeight" not in virtual_switch_data(*host, switch):
            yield command(
                "Set-VMSwitch",
                Name=switch.name,
                DefaultFlowMinimumBandwidthWeight=guess(0, f"default weight of {switch.name}"),
            )


def _needs_lbfo_override(host: HostNetwork, switch: VirtualSwitch) -> bool:
    team = host.team_below(switch)
    return team is not None and team.kind == "lbfo" and host.plan.version_of(host.node) == "2022"


def _manual_teams(one: HostNetwork, other: HostNetwork) -> list[NicTeam]:
    """Return the teams of ``one`` that change, but that Windows has no commands for."""
    return [
        team
        for team in one.teams()
        if team.kind not in ("set", "lbfo")
        and (team not in other.teams() or one.members(team.name) != other.members(team.name))
    ]


def _managing_tool(plan: Plan) -> str:
    """Name the tool that must make the changes, or return "" if the host cmdlets can."""
    if uses_network_atc(plan):
        return "Network ATC (Update-NetIntentAdapter, once every node has the NICs)"
    if plan.network_setup == "vmm":
        return "Virtual Machine Manager"
    return "Hyper-V Manager, netsh and the vendor's teaming tool" if is_2008r2(plan) else ""


def rebuilt_networks(change: Transition) -> set[str]:
    """Return the networks whose adapters the commands remove or create, with all settings."""
    old, new = sides(change)
    if _managing_tool(old.plan):
        return set()
    connections = (*changed_connections(old, new), *changed_connections(new, old))
    return {connection.network.name for connection in connections}


def remove_old_settings(change: Transition) -> Iterator[Step]:
    old, new = sides(change)
    lines = list(_removal_commands(old, new))
    teams = [team.name for team in _manual_teams(old, new) if team not in new.teams()]
    if _managing_tool(old.plan) or not (lines or teams):
        return
    yield on(
        old.node,
        "Remove the network settings that change",
        AT_CONSOLE,
        when_drained(old.plan, *lines) if lines else "",
        f"Then remove {and_list(teams)} in the vendor's teaming tool." if teams else "",
        key="remove-network-settings",
        expected="No command reports an error.",
    )


def _layout(host: HostNetwork) -> dict[str, str]:
    layout = {f"Team {team.name}": and_list(host.members(team.name)) for team in host.teams()}
    layout |= {
        f"Virtual switch {switch.name}": switch.via or "No uplink" for switch in host.switches()
    }
    for connection in host.connections:
        address = "DHCP" if connection.network.dhcp else shown(connection.interface.address)
        layout[connection.network.name] = f"{address} on {connection.interface.via}"
    return layout


def _manual_actions(old: HostNetwork, new: HostNetwork, tool: str) -> Iterator[Instruction]:
    before, after = _layout(old), _layout(new)
    rows = tuple(
        (name, before.get(name, "None"), after.get(name, "None"))
        for name in before | after
        if before.get(name) != after.get(name)
    )
    yield f"Make the planned changes with {tool}. Keep the DNS servers and virtual switch names."
    yield Checklist(("Item", "Before", "Afterward"), rows)


def _creation_notes(old: HostNetwork, new: HostNetwork) -> Iterator[Instruction]:
    for team in _manual_teams(new, old):
        yield f"In the vendor's tool, team {and_list(new.members(team.name))} as {team.name}."
    for switch in new.switches():
        if _keeps_switch(new, old, switch) or not find_item(old.switches(), switch.name):
            continue
        uplink = new.team_below(switch)
        teaming = " with a SET team" if uplink and uplink.kind == "set" else ""
        yield (
            f"Create the virtual switch again{teaming}. It needs exactly its old name, or VMs "
            "cannot move to this node. Also restore any recorded virtual NIC, bandwidth weight "
            "or route that the commands do not cover."
        )
        if uplink and uplink.kind == "lbfo" and at_least(new.plan.version_of(new.node), "2022"):
            yield Caution(
                "Microsoft does not support a virtual switch on an LBFO team in this version, and "
                "Windows may refuse it. In that case, use a single NIC without a port channel."
            )


def apply_new_settings(change: Transition) -> Iterator[Step]:
    old, new = sides(change)
    lines = list(_creation_commands(old, new))
    how = list(_creation_notes(old, new))
    tool = _managing_tool(old.plan)
    if tool and (lines or _layout(old) != _layout(new)):
        how = [AT_CONSOLE, *_manual_actions(old, new, tool)]
    elif lines:
        is_warned = any(remove_old_settings(change))
        how = ["" if is_warned else AT_CONSOLE, *how, when_drained(new.plan, *lines)]
    if how:
        yield on(
            new.node,
            "Configure the network",
            *how,
            key="configure-network",
            verify="ipconfig",
            expected=with_link_exception(
                change, "shows each address on its adapter, and the node reaches its DNS servers."
            ),
        )


def isolates_node(change: Transition) -> bool:
    """Return whether the work interrupts every network that carries the node's heartbeats."""
    old, new = sides(change)
    changed = changed_connections(old, new)
    moved_ports = {port for port, *_ in cable_changes(change, change.subject).rows}
    heartbeats = [link for link in old.connections if link.network.cluster_use != "none"]
    return bool(heartbeats) and all(
        link in changed or (link.nics and all(nic.name in moved_ports for nic in link.nics))
        for link in heartbeats
    )


def peer_pings(change: Transition, connections: Iterable[Connection]) -> list[str]:
    """Return the commands that ping another node on each network that it shares with the task's."""
    names = (change.subject, change.peer.name)
    pair = (link for link in connections if link.node.name in names)
    return list(
        ping_commands(link for link in ping_targets(pair) if link.node.name != change.subject)
    )


def new_cluster_networks(change: Transition) -> Iterator[Step]:
    """Yield the step that names the networks that the cluster sees for the first time."""
    known = {
        connection.network.subnet
        for connection in change.before.connections
        if not awaits_partner(change.before, connection)
    }
    added = {
        connection.network.name: connection.network
        for connection in change.after.connections
        if connection.network.subnet not in known and not awaits_partner(change.after, connection)
    }
    if added:
        yield on(
            change.peer,
            "Configure the new cluster networks",
            run(*network_role_commands(change.after, added.values())),
            key="configure-cluster-networks",
            verify="Get-ClusterNetwork",
            expected=f"lists {and_list(added)}, and every iSCSI network has the role None.",
        )

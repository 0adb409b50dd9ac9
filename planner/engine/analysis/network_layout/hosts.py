"""Adds a layout's NIC teams, virtual switches and host adapters to a plan.

Call ``with_teams``, ``with_switches`` and ``with_interfaces`` in that order. The first two record
what they add in the ``Uplink`` objects, so that the next one can build on it.
"""

from dataclasses import replace
from typing import Literal

from planner.engine.analysis.network_layout.existing_networks import Uplink
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Interface, Network, NicTeam, Node, VirtualSwitch
from planner.engine.schema.fields import same_name

TeamKind = Literal["set", "lbfo"]
TEAM_NAMES = {"converged": "Converged-Team", "lan": "LAN-Team", "vm": "VM-Team"}
MANAGEMENT_TEAM = "Management-Team"
SWITCH_NAME = "VM-Switch"


def with_teams(plan: Plan, uplinks: list[Uplink], switch_team: TeamKind | None) -> Plan:
    """Return the plan with a NIC team added for each uplink that has several NICs and no team.

    Teams under a virtual switch have the type ``switch_team``, and all others use LBFO.
    """
    for uplink in uplinks:
        kind = switch_team if uplink.spec.has_switch else "lbfo"
        if len(uplink.nics) < 2 or uplink.team or kind is None:
            continue
        base_name = TEAM_NAMES[uplink.spec.key] if uplink.spec.has_switch else MANAGEMENT_TEAM
        name = free_name(base_name, _names_on_hosts(plan))
        team = NicTeam(name=name, kind=kind, mode="switch_independent")
        members = {nic.casefold() for nic in uplink.nics}
        nodes = tuple(_add_nics_to_team(node, members, name) for node in plan.nodes)
        plan = replace(plan, teams=(*plan.teams, team), nodes=nodes)
        uplink.team = name
    return plan


def _add_nics_to_team(node: Node, members: set[str], team: str) -> Node:
    nics = tuple(
        replace(nic, team=team) if nic.name.casefold() in members else nic for nic in node.nics
    )
    return replace(node, nics=nics)


def with_switches(plan: Plan, uplinks: list[Uplink]) -> Plan:
    """Create the missing virtual switches, and connect those that have no uplink."""
    for uplink in uplinks:
        adapter = uplink.team_or_nic
        if adapter is None or not uplink.spec.has_switch:
            continue
        if uplink.switch is None:
            name = free_name(SWITCH_NAME, _names_on_hosts(plan))
            switch = new_switch(plan, name, adapter, uplink.is_shared_with_host)
            plan = replace(plan, virtual_switches=(*plan.virtual_switches, switch))
            uplink.switch = name
            uplink.is_switch_new = True
        elif uplink.is_switch_unbound:
            plan = _bind_switch(plan, uplink, adapter)
    return plan


def _names_on_hosts(plan: Plan) -> list[str]:
    names = [switch.name for switch in plan.virtual_switches]
    names += [team.name for team in plan.teams]
    return names + [nic.name for node in plan.nodes for nic in node.nics]


def new_switch(plan: Plan, name: str, uplink: str, is_shared_with_host: bool) -> VirtualSwitch:
    team = plan.team_by_name.get(uplink.casefold())
    return VirtualSwitch(
        name=name,
        via=uplink,
        type="external",
        allow_management_os=is_shared_with_host,
        bandwidth_mode="weight" if at_least(plan.oldest_version, "2012") else "none",
        load_balancing="hyper_v_port" if team is not None and team.kind == "set" else None,
    )


def _bind_switch(plan: Plan, uplink: Uplink, adapter: str) -> Plan:
    """Bind an existing virtual switch to its uplink and fill in its missing settings."""

    def fill_in_switch(switch: VirtualSwitch) -> VirtualSwitch:
        defaults = new_switch(plan, switch.name, adapter, uplink.is_shared_with_host)
        fields = ("type", "allow_management_os", "bandwidth_mode", "load_balancing")
        missing_values = {
            field: getattr(defaults, field) for field in fields if getattr(switch, field) is None
        }
        return replace(switch, via=adapter, **missing_values)

    switches = tuple(
        fill_in_switch(switch) if switch.name == uplink.switch else switch
        for switch in plan.virtual_switches
    )
    return replace(plan, virtual_switches=switches)


def with_interfaces(plan: Plan, uplinks: list[Uplink]) -> Plan:
    """Return the plan with every node connected to the networks of the uplinks.

    Existing addresses are kept.
    """
    for uplink in uplinks:
        via = _choose_host_adapter(uplink)
        if via is None:
            continue
        for network in uplink.networks:
            nodes = tuple(_connect_node(node, network, via, uplink) for node in plan.nodes)
            plan = replace(plan, nodes=nodes)
    return plan


def _choose_host_adapter(uplink: Uplink) -> str | None:
    """Return the virtual switch, team or NIC through which hosts use an uplink's networks."""
    if uplink.spec.has_switch and _has_newly_bound_switch(uplink):
        return uplink.switch if uplink.is_shared_with_host else None
    if uplink.via is None and uplink.is_shared_with_host:
        return uplink.team_or_nic
    return uplink.via


def _has_newly_bound_switch(uplink: Uplink) -> bool:
    """Return whether ``with_switches`` had to create the uplink's switch or to bind it."""
    return uplink.is_switch_new or uplink.is_switch_unbound


def _connect_node(node: Node, network: Network, via: str, uplink: Uplink) -> Node:
    """Return the node with an interface on ``network``, through the adapter named ``via``.

    An existing interface is kept, but moves to the uplink's virtual switch if that switch now uses
    its NIC. No interface is added for a network that carries only VM traffic.
    """
    interfaces = list(node.interfaces)
    is_connected = False
    for index, interface in enumerate(node.interfaces):
        if same_name(interface.network, network.name):
            is_connected = True
            if _is_taken_by_switch(interface.via, uplink):
                interfaces[index] = replace(interface, via=via)
    if not is_connected:
        if network.purposes == ("vm",):
            return node
        interfaces.append(Interface(network=network.name, via=via))
    return replace(node, interfaces=tuple(interfaces))


def _is_taken_by_switch(adapter: str, uplink: Uplink) -> bool:
    """Return whether the layout has just bound the uplink's virtual switch to this NIC or team."""
    if not _has_newly_bound_switch(uplink):
        return False
    return any(same_name(adapter, name) for name in (*uplink.nics, uplink.team) if name)

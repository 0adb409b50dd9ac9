"""The kinds of NIC team, and the virtual switches that exist only because SET needs them."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from planner.engine.analysis.network_layout.hosts import new_switch
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.analysis.network_layout.requirements import switch_team_of
from planner.engine.core.paths import map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.schema import NicTeam, VirtualSwitch

TEAMINGS: dict[str, dict[str, Any]] = {
    "set": {"kind": "set", "mode": "switch_independent"},
    "lbfo": {"kind": "lbfo", "mode": "switch_independent"},
    "lacp": {"kind": "lbfo", "mode": "lacp"},
    "vendor": {"kind": "vendor", "mode": "switch_independent"},
}


def usual_teaming(plan: Plan) -> str:
    return switch_team_of(plan) or "vendor"


def teaming_of(plan: Plan) -> str | None:
    """Return the kind of the VMs' team, or else of the first one."""
    uplinks = {virtual_switch.via for virtual_switch in switches_open_to_vms(plan)}
    team = max(plan.teams, key=lambda team: team.name in uplinks, default=None)
    if team is None:
        return None
    return "lacp" if (team.kind, team.mode) == ("lbfo", "lacp") else team.kind


def may_change_kind(team: NicTeam, edit: Edit) -> bool:
    """Return whether a team's kind is assumed, and no entered mode such as LACP depends on it."""
    if team.mode != "switch_independent" and edit.is_entered("teams", team.name, "mode"):
        return False
    return edit.may_write("teams", team.name, "kind")


def switches_open_to_vms(plan: Plan) -> list[VirtualSwitch]:
    """Return the virtual switches that are there for VMs, and not only for the host's SET team.

    The first switch is always for VMs, and so is any switch that a VM is connected to.
    """
    set_teams = {team.name for team in plan.teams if team.kind == "set"}
    host_only = {
        switch.name
        for switch in plan.virtual_switches[1:]
        if switch.via in set_teams and switch.allow_management_os
    }
    if host_only:
        host_only -= {nic.virtual_switch for vm in plan.vms for nic in vm.nics}
    return [switch for switch in plan.virtual_switches if switch.name not in host_only]


def with_teaming(plan: Plan, teaming: str) -> Plan:
    """Make all teams of one kind, adding or removing the virtual switches that SET needs."""
    teams = tuple(replace(team, **TEAMINGS[teaming]) for team in plan.teams)
    new_plan = replace(plan, teams=teams)
    if teaming == "set":
        return _with_switch_on_every_team(new_plan)
    vm_switches = switches_open_to_vms(plan)
    team_by_removed_switch = {
        switch.name: switch.via for switch in plan.virtual_switches if switch not in vm_switches
    }
    new_plan = replace(new_plan, virtual_switches=tuple(vm_switches))
    return _move_interfaces(new_plan, team_by_removed_switch)


def _with_switch_on_every_team(plan: Plan) -> Plan:
    switches = list(plan.virtual_switches)
    new_switch_by_team = {}
    for team in plan.teams:
        if any(switch.via == team.name for switch in switches):
            continue
        base_name = team.name.replace("-Team", "")
        name = free_name(f"{base_name}-Switch", (switch.name for switch in switches))
        switch = new_switch(plan, name, team.name, is_shared_with_host=True)
        switches.append(replace(switch, sr_iov=False))
        new_switch_by_team[team.name] = name
    return _move_interfaces(replace(plan, virtual_switches=tuple(switches)), new_switch_by_team)


def _move_interfaces(plan: Plan, new_via_by_old: Mapping[str, str | None]) -> Plan:
    return map_parts(plan, "nodes/*/interfaces/*/via", lambda _, via: new_via_by_old.get(via, via))

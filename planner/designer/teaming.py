"""The kinds of NIC team, and the virtual switches that exist only because SET needs them."""

from dataclasses import replace
from typing import Any

from planner.analysis.network_layout.hosts import new_switch
from planner.analysis.network_layout.networks import free_name
from planner.analysis.network_layout.requirements import switch_team_of
from planner.core.paths import map_parts
from planner.core.plan import Plan
from planner.schema import VirtualSwitch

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


def switches_open_to_vms(plan: Plan) -> list[VirtualSwitch]:
    """Return the virtual switches that are there for VMs, and not only for the host's SET team."""
    sets = {team.name for team in plan.teams if team.kind == "set"}
    for_hosts = {
        switch.name
        for switch in plan.virtual_switches[1:]
        if switch.via in sets and switch.allow_management_os
    }
    if for_hosts:
        for_hosts -= {nic.virtual_switch for vm in plan.vms for nic in vm.nics}
    return [switch for switch in plan.virtual_switches if switch.name not in for_hosts]


def with_teaming(plan: Plan, teaming: str) -> Plan:
    """Make all teams of one kind, adding or removing the virtual switches that SET needs."""
    is_set = teaming == "set"
    switches = list(plan.virtual_switches) if is_set else switches_open_to_vms(plan)
    adapters = {
        switch.name: switch.via for switch in plan.virtual_switches if switch not in switches
    }
    plan = replace(plan, teams=tuple(replace(team, **TEAMINGS[teaming]) for team in plan.teams))
    for team in plan.teams:
        if is_set and not any(switch.via == team.name for switch in switches):
            name = free_name(
                f"{team.name.replace('-Team', '')}-Switch", (switch.name for switch in switches)
            )
            switches.append(
                replace(new_switch(plan, name, team.name, hosts_meet=True), sr_iov=False)
            )
            adapters[team.name] = name
    plan = replace(plan, virtual_switches=tuple(switches))
    return map_parts(plan, "nodes/*/interfaces/*/via", lambda _, via: adapters.get(via, via))

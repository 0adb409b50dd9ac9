"""Reads the NIC teams and the uplinks of virtual switches from a cluster report into the plan."""

import re

from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    find_by_name,
    free_name,
)
from planner.engine.importers.cluster_report.report import Answers, Values
from planner.engine.importers.cluster_report.switches import uplinks

TEAM_MODES: dict[str | int, str] = {
    0: "static",
    1: "switch_independent",
    2: "lacp",
    "static": "static",
    "switchindependent": "switch_independent",
    "lacp": "lacp",
}
# Windows translates "Microsoft Network Adapter Multiplexor Driver".
TEAM_ADAPTER = re.compile(r"teamed-interface|multiplex", re.IGNORECASE)


def read_teams(reading: Reading) -> None:
    """Read the team membership of each NIC and the uplink of each virtual switch.

    A SET team has no name in Windows, so it keeps its planned name or is named after its switch.
    """
    reading.section = "adapters"
    for node, answers in reading.nodes:
        team_by_adapter = _read_lbfo_teams(reading, answers)
        knows_all_teams = answers.has_read("Get-NetLbfoTeam") and answers.has_read("Get-VMSwitch")
        for reported in answers.rows("Get-VMSwitch") or ():
            adapters = uplinks(answers, reported)
            if adapters is None:
                knows_all_teams = False
                continue
            planned_name = reading.switches.get(reported.folded("Name"))
            switch = find_by_name(reading.plan["virtual_switches"], planned_name)
            if switch is None:
                continue
            if reported.flag("EmbeddedTeamingEnabled"):
                team = _ensure_set_team(reading, switch)
                team_by_adapter |= {adapter.casefold(): team for adapter in adapters}
            elif len(adapters) == 1:
                _set_uplink(reading, node, answers, switch, adapters[0])
        if knows_all_teams:
            _set_team_members(reading, node, team_by_adapter)


def _read_lbfo_teams(reading: Reading, answers: Answers) -> dict[str, str | None]:
    """Add a node's LBFO teams to the plan, and map each member's casefolded name to its team."""
    teams = reading.plan["teams"]
    team_by_adapter = {}
    for reported in answers.rows("Get-NetLbfoTeam") or ():
        team = find_by_name(teams, reported.text("Name"))
        if team is None:
            team = {"name": free_name(reported.text("Name") or "Team", teams), "kind": "lbfo"}
            teams.append(team)
        reading.put(team, "mode", reported.choice("TeamingMode", TEAM_MODES))
        for member in reported.texts("Members"):
            team_by_adapter[member.casefold()] = team["name"]
    return team_by_adapter


def _ensure_set_team(reading: Reading, switch: Part) -> str:
    teams = reading.plan["teams"]
    team = find_by_name(teams, switch.get("via"))
    if team is None:
        team = {"name": free_name(f"{switch['name']} team", teams), "mode": "switch_independent"}
        teams.append(team)
        switch["via"] = team["name"]
    reading.put(team, "kind", "set")
    return str(team["name"])


def _set_uplink(reading: Reading, node: Part, answers: Answers, switch: Part, adapter: str) -> None:
    """Set a virtual switch's uplink to the LBFO team or single NIC that it is bound to.

    This is only for switches that do not use SET.
    """
    nics = {
        team_nic.folded("Name"): team_nic for team_nic in answers.rows("Get-NetLbfoTeamNic") or ()
    }
    reported = nics.get(adapter.casefold())
    team = find_by_name(reading.plan["teams"], reported.text("Team")) if reported else None
    if reported is not None and team is not None:
        reading.put(switch, "via", team["name"])
        reading.put(switch, "uplink_vlan", reported.integer("VlanID") or None)
        return
    nic = reading.nics.get((node["name"].casefold(), adapter.casefold()))
    if nic is not None:
        reading.put(switch, "via", nic)


def _set_team_members(reading: Reading, node: Part, team_by_adapter: dict[str, str | None]) -> None:
    """Set the team of each of a node's NICs, given the teams by adapter name in Windows.

    A NIC keeps its planned team if Windows does not list that team's members, as for a vendor team.
    """
    adapter_by_nic = {
        planned: adapter
        for (owner, adapter), planned in reading.nics.items()
        if owner == node["name"].casefold()
    }
    unlisted_teams = {
        team["name"]
        for team in reading.plan["teams"]
        if team.get("kind") == "vendor" or _is_unlisted_team(reading, node, team["name"])
    }
    for nic in node["nics"]:
        adapter = adapter_by_nic.get(nic["name"])
        if adapter is not None and nic.get("team") not in unlisted_teams:
            reading.count_value()
            nic["team"] = team_by_adapter.get(adapter)


def _is_unlisted_team(reading: Reading, node: Part, team: str) -> bool:
    """Return whether a planned NIC team seems to exist on a node that reports no LBFO teams.

    It does if the node has an IP interface with the team's name, or if a virtual switch that is
    planned on this team is bound to a team adapter.
    """
    answers = reading.answers[node["name"].casefold()]
    if answers.rows("Get-NetLbfoTeam"):
        return False
    aliases = {row.text("InterfaceAlias") for row in answers.rows("Get-NetIPAddress") or ()}
    switches_on_team = {
        switch["name"] for switch in reading.plan["virtual_switches"] if switch.get("via") == team
    }
    for switch in answers.rows("Get-VMSwitch") or ():
        planned_name = reading.switches.get(switch.folded("Name"))
        if planned_name in switches_on_team and _is_on_team_adapter(switch):
            return True
    return team in aliases


def _is_on_team_adapter(switch: Values) -> bool:
    description = switch.text("NetAdapterInterfaceDescription") or ""
    return not switch.flag("EmbeddedTeamingEnabled") and bool(TEAM_ADAPTER.search(description))

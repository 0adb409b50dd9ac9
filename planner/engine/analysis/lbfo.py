"""Finds the LBFO teams on which Windows refuses to create a virtual switch (fact TEAM-12)."""

from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import NicTeam
from planner.engine.schema.fields import Version


def refused_teams(plan: Plan, version: Version) -> list[NicTeam]:
    if not at_least(version, "2022"):
        return []
    uplinks = {(switch.via or "").casefold() for switch in plan.virtual_switches}
    return [team for team in plan.teams if team.kind == "lbfo" and team.name.casefold() in uplinks]

"""Designs the successors of a running cluster's switches, which take over their cables."""

from collections.abc import Collection
from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.purchase_marking import with_purchases_marked
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.networks.second_room import LINK_CABLES
from planner.engine.designer.stages.switches import switch_features
from planner.engine.schema import NicTeam, Switch


def with_new_switches(plan: Plan, names: Collection[str]) -> Plan:
    """Return a change in which the named switches are replaced."""

    def renew(_: Names, switch: Switch) -> Switch:
        if switch.name in names or not set(switch.connected_to).isdisjoint(names):
            switch = replace(switch, ordered_speed_gbps=None)  # It only matched the old switch.
        if switch.name not in names:
            return switch
        return replace(switch, replacement=True, former_name=None, model=None, port_speed_gbps=None)

    draft = map_parts(plan, "switches/*", renew)

    def equip(_: Names, switch: Switch) -> Switch:
        if switch.name not in names or switch.kind != "ethernet":
            return switch
        features = switch_features(draft, switch)
        return replace(
            switch,
            max_mtu=max(features["max_mtu"], switch.max_mtu or 0),
            dcb=features["dcb"] or switch.dcb or False,
        )

    return with_purchases_marked(plan, assume_changes(draft, map_parts(draft, "switches/*", equip)))


def without_stacks(plan: Plan, names: Collection[str]) -> Plan:
    """Replace the stacking of the named switches with ordinary links."""

    def unstack(_: Names, switch: Switch) -> Switch:
        stack = stack_of(plan, switch.name)
        partners = [name for name in names if name != switch.name and stack_of(plan, name) == stack]
        if switch.name not in names or not partners:
            return switch
        return replace(
            switch,
            stacked_with=None,
            connected_to=tuple(dict.fromkeys((*switch.connected_to, *partners))),
            link_cables=switch.link_cables or LINK_CABLES,
        )

    return map_parts(plan, "switches/*", unstack)


def with_independent_teams(plan: Plan) -> Plan:
    """End the link aggregation that cannot span independent switches."""
    names = spanning_channels(plan)

    def convert(_: Names, team: NicTeam) -> NicTeam:
        return replace(team, mode="switch_independent") if team.name in names else team

    return map_parts(plan, "teams/*", convert)


def spanning_channels(plan: Plan) -> list[str]:
    """Return the teams that need a port channel, but whose members are on several stacks."""
    spanning_teams: set[str | None] = set()
    for node in plan.nodes:
        stacks_by_team = by_key(
            (nic.team, stack_of(plan, nic.switch)) for nic in node.nics if nic.switch
        )
        spanning_teams.update(
            team for team, stacks in stacks_by_team.items() if len(set(stacks)) > 1
        )
    return [
        team.name
        for team in plan.teams
        if team.name in spanning_teams and team.mode not in (None, "switch_independent")
    ]

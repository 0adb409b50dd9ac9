"""Spreads cables that back each other up over two independent switches."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from planner.analysis.connections.cable_counts import switch_port_counts
from planner.analysis.connections.storage_paths import fabric_of, network_of, stack_of
from planner.analysis.connections.switch_networks import switches_by_network, uplinked
from planner.analysis.network_layout.cables import port_groups
from planner.core.copies import copy_as
from planner.core.formatting import and_list, gbps, join_names, pluralize
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.paths import Names, map_parts
from planner.core.plan import Plan
from planner.designer.stages.cables import PORTS
from planner.designer.stages.switches import LINK_CABLES
from planner.recommendation.change import Changed, Purchase, RecommendedChange
from planner.recommendation.remedies.port_instructions import cable_instructions
from planner.schema import Switch

KEYS = {"ethernet": "switch", "fibre_channel": "fabric"}


class End(NamedTuple):
    """A port that is cabled to a switch. ``network`` is set for a storage path."""

    at: Names
    switch: str | None
    speed_gbps: float | None = None
    network: str | None = None


class Group(NamedTuple):
    """Ports that should not fail together."""

    is_for_storage: bool
    ends: list[End]


def _groups(plan: Plan) -> Iterator[Group]:
    for node in plan.nodes:
        paths, single_ports = (
            Group(is_for_storage=True, ends=[]),
            Group(is_for_storage=False, ends=[]),
        )
        for group in port_groups(plan, node):
            is_path = group.is_for_storage and len(group.nics) == 1
            network = min(group.networks) if is_path else None
            ends = [
                End(("nodes", node.name, "nics", nic.name), nic.switch, nic.speed_gbps, network)
                for nic in group.nics
            ]
            if len(ends) > 1:
                yield Group(group.is_for_storage, ends)
            else:
                (paths if is_path else single_ports).ends.extend(ends)
        hbas = [
            End(("nodes", node.name, "hbas", hba.name), hba.switch, hba.speed_gbps, hba.network)
            for hba in node.hbas
            if hba.switch
        ]
        yield from (paths, single_ports, Group(is_for_storage=True, ends=hbas))
    for array in plan.storage.arrays:
        controllers = list(
            by_key((port.controller, port) for port in array.ports if port.switch).values()
        )
        for ports in (
            controllers
            if all(controller[1:] for controller in controllers)
            else [list(array.ports)]
        ):
            ports_path = ("storage", "arrays", array.name, "ports")
            ends = [
                End(
                    (*ports_path, port.name),
                    port.switch,
                    None,
                    getattr(network_of(plan, port), "name", None),
                )
                for port in ports
            ]
            yield Group(is_for_storage=True, ends=ends)


def _on_one_switch(plan: Plan, kind: str) -> dict[Switch, list[Group]]:
    """Return the groups whose ports are all on one switch of a kind."""
    whole = (
        group
        for group in _groups(plan)
        if group.ends[1:] and len({end.switch for end in group.ends}) == 1
    )
    pairs = (
        (plan.switch_by_name.get((group.ends[0].switch or "").casefold()), group) for group in whole
    )
    return by_key((switch, group) for switch, group in pairs if switch and switch.kind == kind)


def partner_of(plan: Plan, name: str | None) -> str | None:
    """Return a switch that does the same job as this one or could, preferably independently."""
    if (switch := plan.switch_by_name.get((name or "").casefold())) is None:
        return None
    jobs = by_key(
        (end.switch, group.is_for_storage) for group in _groups(plan) for end in group.ends
    )
    for_management = {node.management_switch for node in plan.nodes}

    def is_alike(other: Switch) -> bool:
        if other.name in jobs:
            return all(jobs[other.name]) == all(jobs.get(name, ()))
        return other.model == switch.model and other.name not in for_management

    near = [
        other for other in plan.switches if (other.kind, other.site) == (switch.kind, switch.site)
    ]
    independent = [other for other in near if fabric_of(plan, other.name) != fabric_of(plan, name)]
    linked = [
        other
        for other in independent
        if other.name in switch.connected_to or name in other.connected_to
    ]
    stacked = [
        other
        for other in near
        if other is not switch and other not in independent and other.kind == "ethernet"
    ]
    if switch.kind == "ethernet" and not all(jobs.get(name, ())):  # A team needs one LAN on both.
        in_use = (
            switches_by_network(plan)[network.name]
            for network in plan.networks_for("management", "vm")
        )
        on_lan = uplinked(plan).union(*in_use)
        independent = [
            other for other in independent if other in linked or {name, other.name} <= on_lan
        ]
    candidates = (
        *filter(is_alike, independent),
        *(other for other in linked if other.name in jobs),
        *stacked,
    )
    return candidates[0].name if candidates else None


def _moves(plan: Plan, kind: str, partners: Mapping[str, str | None]) -> dict[End, str]:
    """Choose half of each group for the partner switch. A storage network stays together."""
    sides = {
        end.network: end.switch
        for group in _groups(plan)
        if len({end.switch for end in group.ends}) > 1
        for end in group.ends
    }
    moves = {}
    for switch, groups in _on_one_switch(plan, kind).items():
        if not (partner := partners.get(switch.name)):
            continue
        for group in groups:
            has_networks = len({end.network for end in group.ends}) > 1
            for number, end in enumerate(group.ends):
                side = partner if number % 2 else switch.name
                if (sides.setdefault(end.network, side) if has_networks else side) == partner:
                    moves[end] = partner
    return moves


def _moved(plan: Plan, moves: Mapping[End, str]) -> tuple[Plan, tuple[str, ...]]:
    """Return the plan with the cables moved, and the instructions for that."""
    targets = {end.at: switch for end, switch in moves.items()}

    def move(at: Names, port: Any) -> Any:
        return replace(port, switch=targets[at], switch_port=None) if at in targets else port

    for pattern in PORTS:
        plan = map_parts(plan, pattern, move)
    plan, team_actions = _with_independent_teams(plan)
    return plan, (*team_actions, *cable_instructions(plan, targets))


def _with_independent_teams(plan: Plan) -> tuple[Plan, tuple[str, ...]]:
    """End link aggregation for teams that now span independent switches."""
    stacks = by_key(
        ((node.name, nic.team), stack_of(plan, nic.switch))
        for node in plan.nodes
        for nic in node.nics
        if nic.switch
    )
    spread = {team for (_, team), team_stacks in stacks.items() if len(set(team_stacks)) > 1}
    names = [
        team.name
        for team in plan.teams
        if team.name in spread and team.mode not in (None, "switch_independent")
    ]
    new = map_parts(
        plan, "teams/*/mode", lambda at, old: "switch_independent" if at[1] in names else old
    )
    action = f"Set {and_list(names)} to switch independent, and remove the port channels."
    return new, (action,) if names else ()


def recabled(kind: str, plan: Plan) -> Changed:
    partners = {switch.name: partner_of(plan, switch.name) for switch in _on_one_switch(plan, kind)}
    if not (moves := _moves(plan, kind, partners)):
        return None
    new, actions = _moved(plan, moves)
    title = f"Move {pluralize(len(moves), 'cable')} to {join_names(sorted(moves.values()))}"
    return new, RecommendedChange(
        f"{KEYS[kind]}-cables",
        title,
        actions,
        parts=tuple(("switches", name) for name in dict.fromkeys(moves.values())),
    )


def with_partners(kind: str, plan: Plan) -> Changed:
    """Add a switch beside each one that has all the ports of a group."""
    switches, added = list(plan.switches), dict[str, Switch]()
    for switch, groups in _on_one_switch(plan, kind).items():
        are_separate = all(len({end.network for end in group.ends}) > 1 for group in groups)
        is_linked = kind == "ethernet" and not are_separate
        added[switch.name] = new = _partner(switch, switches, is_linked=is_linked)
        if is_linked:
            links = (*switch.connected_to, new.name)
            switches[switches.index(switch)] = replace(
                switch, connected_to=links, link_cables=new.link_cables
            )
        switches.append(new)
    if not (moves := _moves(plan, kind, {name: partner.name for name, partner in added.items()})):
        return None
    changed, actions = _moved(replace(plan, switches=tuple(switches)), moves)
    second = "a second Fibre Channel fabric" if kind == "fibre_channel" else "a second switch"
    names = [partner.name for partner in added.values()]
    is_only = sum(switch.kind == kind for switch in plan.switches) == 1
    return changed, RecommendedChange(
        KEYS[kind],
        f"Add {second}"
        if is_only
        else f"Add {second} beside {'each of ' if len(added) > 1 else ''}{and_list(added)}",
        (*(_setup_text(name, partner) for name, partner in added.items()), *actions),
        parts=tuple(("switches", name) for name in names),
        purchases_for=lambda final: tuple(
            _purchase(final, switch) for switch in final.switches if switch.name in names
        ),
    )


def _partner(switch: Switch, switches: list[Switch], *, is_linked: bool) -> Switch:
    return replace(
        copy_as(switch, second_name(switch.name, [other.name for other in switches])),
        fabric=switch.fabric
        and second_name(switch.fabric, [other.fabric or "" for other in switches]),
        stacked_with=None,
        connected_to=(switch.name, *switch.connected_to) if is_linked else (),
        link_cables=switch.link_cables or LINK_CABLES if is_linked else None,
        power_feeds=tuple(second_name(feed, []) for feed in switch.power_feeds)
        if len(switch.power_feeds) == 1
        else switch.power_feeds,
    )


def second_name(name: str, taken: list[str]) -> str:
    """Return LAN-B for LAN-A, and otherwise the next free name in the series."""
    lettered = re.sub(r"(?<![A-Za-z])A(?=\d*$)", "B", name)
    if lettered == name and not re.search(r"\d", name):
        lettered += "-2"
    used_names = {other.casefold() for other in (name, *taken)}
    return next_name(name, used_names) if lettered.casefold() in used_names else lettered


def _setup_text(first: str, new: Switch) -> str:
    if not new.connected_to:
        return f"Set up {new.name} like {first}, and do not link the two."
    uplink = ", and give it its own uplink" if new.uplink_cables != 0 else ""
    return (
        f"Link {new.name} to {first} with {pluralize(new.link_cables or 1, 'cable')}{uplink}. Do "
        "not stack them, and prevent loops with a port channel and spanning tree."
    )


def _purchase(plan: Plan, switch: Switch) -> Purchase:
    kind = "Ethernet" if switch.kind == "ethernet" else "Fibre Channel"
    counts = switch_port_counts(plan, switch)
    speeds = sorted({cable_kind.speed_gbps for cable_kind in counts if cable_kind.speed_gbps})
    speed = f" for {and_list(map(gbps, speeds))}" if speeds else ""
    model = f" ({switch.model})" if switch.model else ""
    return Purchase(1, f"{kind} switch with at least {sum(counts.values())} ports{speed}{model}")


def unstacked(plan: Plan) -> Changed:
    """Turn each stack that has all the ports of a group into linked switches."""
    spans = (
        {stack_of(plan, end.switch or "") for end in group.ends}
        for group in _groups(plan)
        if group.ends[1:]
    )
    shared = {min(span) for span in spans if len(span) == 1}
    stacks = by_key(
        (stack_of(plan, switch.name), switch.name)
        for switch in plan.switches
        if switch.kind == "ethernet"
    )
    members = {
        name: stack
        for key, stack in stacks.items()
        if key in shared and stack[1:]
        for name in stack
    }
    if not members:
        return None

    def separate(_: Names, switch: Switch) -> Switch:
        if switch.name not in members:
            return switch
        links = tuple(
            name
            for name in dict.fromkeys((*switch.connected_to, *members[switch.name]))
            if name != switch.name
        )
        return replace(
            switch,
            stacked_with=None,
            connected_to=links,
            link_cables=switch.link_cables or LINK_CABLES,
        )

    new, actions = _with_independent_teams(map_parts(plan, "switches/*", separate))
    return new, RecommendedChange(
        "unstack",
        f"Run {and_list(members)} as independent switches",
        (
            *actions,
            "Save the configuration and plan a full outage, since all members may restart.",
            "Replace the stack with ordinary links or MLAG, and give each switch an uplink.",
        ),
        parts=tuple(("switches", name) for name in members),
    )

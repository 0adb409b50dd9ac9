"""Spreads cables that back each other up over two independent switches, called partners.

A *group* is a set of ports that should not fail together, such as a team's members or a node's
storage paths. ``kind`` is the kind of switch: "ethernet" or "fibre_channel".
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.link_speeds import limiting_speed
from planner.engine.core.hardware.rooms import switch_twins
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.changes.new_switches import (
    spanning_channels,
    with_independent_teams,
    without_stacks,
)
from planner.engine.designer.networks.port_patterns import PORTS
from planner.engine.designer.networks.second_room import LINK_CABLES
from planner.engine.recommendation.change import Outcome, RecommendedChange, apply_steps
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.redundant_ports import (
    groups_on_one_switch,
    partner_of,
    redundant_groups,
)
from planner.engine.schema import Switch

CHANGE_KEYS = {"ethernet": "switch", "fibre_channel": "fabric"}
Moves = dict[Names, str]  # the new switch of each port, by the port's path


def spread_cables(kind: str, plan: Plan) -> Outcome | None:
    """Move cables to the partner switches that the plan already has."""
    partner_names = {
        switch.name: partner_of(plan, switch.name) for switch in groups_on_one_switch(plan, kind)
    }
    moves = _choose_moves(plan, kind, partner_names)
    if not moves:
        return None
    new_plan, actions = _move_cables(plan, moves)
    return new_plan, RecommendedChange(
        key=f"{CHANGE_KEYS[kind]}-cables",
        title=f"Move {pluralize(len(moves), 'cable')} to {join_names(sorted(moves.values()))}",
        actions=actions,
        parts=tuple(("switches", name) for name in dict.fromkeys(moves.values())),
    )


def _choose_moves(plan: Plan, kind: str, partner_names: Mapping[str, str | None]) -> Moves:
    """Choose every second port of each group for the partner switch.

    If a group has several storage networks, each port goes to the switch that its network is on.
    """
    sites: dict[str | None, str | None] = {switch.name: switch.site for switch in plan.switches}
    switch_by_network = {}  # by site and network
    for group in redundant_groups(plan):
        if len(group.switches) > 1:  # A group that is already spread shows where networks belong.
            switch_by_network.update(
                {(sites.get(port.switch), port.network): port.switch for port in group.ports}
            )

    moves = {}
    for switch, groups in groups_on_one_switch(plan, kind).items():
        partner = partner_names.get(switch.name)
        if not partner:
            continue
        for group in groups:
            for index, port in enumerate(group.ports):
                target: str | None = partner if index % 2 else switch.name
                if group.has_several_networks:  # A network's first port decides for all the others.
                    target = switch_by_network.setdefault((switch.site, port.network), target)
                if target == partner:
                    moves[port.path] = partner
    return moves


def _move_cables(plan: Plan, moves: Moves) -> tuple[Plan, tuple[str, ...]]:
    """Return the plan with the cables moved, and what that means for its teams."""

    def move(path: Names, port: Any) -> Any:
        return replace(port, switch=moves[path], switch_port=None) if path in moves else port

    for pattern in PORTS:
        plan = map_parts(plan, pattern, move)
    return _end_link_aggregation(plan)


def _end_link_aggregation(plan: Plan) -> tuple[Plan, tuple[str, ...]]:
    """Make the teams that span several stacks switch independent, with the instruction for that."""
    names = spanning_channels(plan)
    if not names:
        return plan, ()
    action = f"Set {and_list(names)} to switch independent, and remove the port channels."
    return with_independent_teams(plan), (action,)


def add_partner_switches(kind: str, others: Sequence[Plan], plan: Plan) -> Outcome | None:
    """Add a switch beside each one that has all the ports of a group.

    Its name is also unique among ``others``, the project's other clusters.
    """
    switches = list(plan.switches)
    names_elsewhere = [switch.name for cluster in others for switch in cluster.switches]
    partners = {}  # by the name of the existing switch
    for switch, groups in groups_on_one_switch(plan, kind).items():
        # The two need a link only if one Ethernet network will span both.
        has_separate_networks = all(group.has_several_networks for group in groups)
        is_linked = kind == "ethernet" and not has_separate_networks
        local_names = [other.name for other in switches]
        name = free_name(second_name(switch.name, local_names), local_names + names_elsewhere)
        partner = _new_partner(switch, name, switches, is_linked=is_linked)
        partner = replace(partner, ordered_speed_gbps=limiting_speed(plan, switch))
        if is_linked:
            links = (*switch.connected_to, partner.name)
            switches[switches.index(switch)] = replace(
                switch, connected_to=links, link_cables=partner.link_cables
            )
        switches.append(partner)
        partners[switch.name] = partner

    partner_names = {name: partner.name for name, partner in partners.items()}
    moves = _choose_moves(plan, kind, partner_names)
    if not moves:
        return None
    new_plan, link_actions = _link_rooms(replace(plan, switches=tuple(switches)), partners)
    new_plan, cable_actions = _move_cables(new_plan, moves)
    setup_actions = [_setup_instruction(name, partner) for name, partner in partners.items()]
    new_names = list(partner_names.values())
    return new_plan, RecommendedChange(
        key=CHANGE_KEYS[kind],
        title=_partner_title(plan, kind, list(partners)),
        actions=(*setup_actions, *link_actions, *cable_actions),
        parts=tuple(("switches", name) for name in new_names),
    )


def with_redundant_switches(plan: Plan, others: Sequence[Plan]) -> tuple[Plan, tuple[str, ...]]:
    """Spread the cables over two switches. Return the instructions for any that this adds."""
    plan = apply_steps(plan, [partial(spread_cables, "ethernet")])
    added = add_partner_switches("ethernet", others, plan)
    return (added[0], added[1].actions) if added else (plan, ())


def _link_rooms(plan: Plan, partners: Mapping[str, Switch]) -> tuple[Plan, list[str]]:
    """Link the new partners of a switch and its twin to each other, and put them in one fabric."""
    actions = []
    for original, twin in switch_twins(plan).items():
        if original not in partners or twin not in partners:
            continue
        first, second = partners[original], partners[twin]
        local_links = [name for name in second.connected_to if name != original]
        plan = change_items(
            plan,
            "switches/*",
            [second.name],
            connected_to=(*local_links, first.name),
            link_cables=second.link_cables or LINK_CABLES,
            fabric=first.fabric,
        )
        actions.append(f"Link {second.name} to {first.name} in the other room.")
    return plan, actions


def _new_partner(switch: Switch, name: str, existing: list[Switch], *, is_linked: bool) -> Switch:
    """Return a copy of a switch in a fabric that none of the ``existing`` ones is in."""
    partner = replace(copy_as(switch, name), stacked_with=None, connected_to=(), link_cables=None)
    fabric = switch.fabric
    if fabric:
        fabric = second_name(fabric, [other.fabric or "" for other in existing])
    power_feeds = switch.power_feeds
    if len(power_feeds) == 1:
        power_feeds = (second_name(power_feeds[0], []),)
    if is_linked:
        partner = replace(
            partner,
            connected_to=(switch.name, *switch.connected_to),
            link_cables=switch.link_cables or LINK_CABLES,
        )
    return replace(partner, fabric=fabric, power_feeds=power_feeds, owned=False)


def second_name(name: str, taken: list[str]) -> str:
    """Return LAN-B for LAN-A and LAN-2 for LAN, or else the next free name in the series."""
    candidate = re.sub(r"(?<![A-Za-z])A(?=\d*$)", "B", name)
    if candidate == name and not re.search(r"\d", name):
        candidate += "-2"
    used_names = {other.casefold() for other in (name, *taken)}
    return next_name(name, used_names) if candidate.casefold() in used_names else candidate


def _partner_title(plan: Plan, kind: str, switch_names: list[str]) -> str:
    noun = "Fibre Channel fabric" if kind == "fibre_channel" else "switch"
    if sum(switch.kind == kind for switch in plan.switches) == 1:
        return f"Add a second {noun}"
    if len(switch_names) == 1:
        return f"Add a second {noun} beside {switch_names[0]}"
    return f"Add a second {noun} beside each of {and_list(switch_names)}"


def _setup_instruction(switch_name: str, partner: Switch) -> str:
    if not partner.connected_to:
        return f"Set up {partner.name} like {switch_name}, and do not link the two."
    cables = pluralize(partner.link_cables or 1, "cable")
    uplink = ", and give it its own uplink" if partner.uplink_cables != 0 else ""
    return (
        f"Link {partner.name} to {switch_name} with {cables}{uplink}. "
        "Do not stack them, and prevent loops with a port channel and spanning tree."
    )


def unstack_switches(plan: Plan) -> Outcome | None:
    """Turn each critical stack into linked switches, unless a cluster is running on it."""
    names = [
        name for stack in critical_stacks(plan) if not is_running(plan, stack) for name in stack
    ]
    if not names:
        return None
    new_plan, team_actions = _end_link_aggregation(without_stacks(plan, names))
    outage = "Save the configuration and plan a full outage, since all members may restart."
    is_in_use = not plan.is_existing and any(switch.owned for switch in plan.switches)
    return new_plan, RecommendedChange(
        key="unstack",
        title=f"Run {and_list(names)} as independent switches",
        actions=(
            *team_actions,
            *([outage] if is_in_use else []),
            "Replace the stack with ordinary links or MLAG, and give each switch an uplink.",
        ),
        parts=tuple(("switches", name) for name in names),
        alternative=(
            "A stack usually survives the loss of one member, but not a firmware fault or update. "
            "The client can keep it and accept those outages."
        ),
    )


def is_running(plan: Plan, stack: Sequence[str]) -> bool:
    members = (plan.switch_by_name[name.casefold()] for name in stack)
    return plan.is_existing and any(is_client_hardware(plan, switch) for switch in members)


def critical_stacks(plan: Plan) -> list[list[str]]:
    """Return the member names of each Ethernet stack that has all the ports of a group."""
    shared_stacks = set()
    for group in redundant_groups(plan):
        stacks = {stack_of(plan, switch or "") for switch in group.switches}
        if len(group.ports) > 1 and len(stacks) == 1:
            shared_stacks.update(stacks)
    names = [switch.name for switch in plan.switches if switch.kind == "ethernet"]
    members_by_stack = by_key((stack_of(plan, name), name) for name in names)
    return [
        members
        for stack, members in members_by_stack.items()
        if stack in shared_stacks and len(members) > 1
    ]

"""Reads and writes the server rooms, and which of them each node is in.

The answer ``rooms`` is empty for one room. Otherwise it has two names, with "" for a suggested
one. Other answers refer to a room by its number, 1 or 2.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from planner.engine.analysis.resiliency import RACK_LEVEL
from planner.engine.core.editing.assumptions import is_assumed, without_stale_assumptions
from planner.engine.core.editing.renaming import rename_all_references, without_broken_references
from planner.engine.core.hardware.rooms import ROOM_COUNT, first_room_switches, rooms_of
from planner.engine.core.paths import Names, map_parts, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_fields, assume_values, with_entered
from planner.engine.designer.networks.port_patterns import HBAS, NICS, PORTS
from planner.engine.designer.networks.second_room import (
    USUAL_ROUTES,
    assume_copies,
    local_switches,
    with_mirror,
    with_route_count,
    with_twin_switches,
    without_mirror,
)
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.room_limits import NEEDS_TWO_ROOMS, why_rooms_are_fixed
from planner.engine.schema import Node, Site

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

USUAL_NAMES = ("Room 1", "Room 2")
MAX_NAME_LENGTH = 60
UNNAMED = ("", "")


def entered_rooms(plan: Plan) -> tuple[str, ...]:
    return tuple("" if is_assumed(plan, "sites", name, "name") else name for name in rooms_of(plan))


def room_names(answer: Sequence[str]) -> list[str]:
    return [name or usual for name, usual in zip(answer, USUAL_NAMES, strict=False)]


def check_rooms(plan: Plan, answers: Answers) -> str | None:
    if answers.rooms == entered_rooms(plan):
        return None
    if len(answers.rooms) not in (0, ROOM_COUNT):
        return "Enter 1, 2 or the names of two rooms."
    used_names = {site.name.casefold() for site in plan.sites if site.witness_only}
    for index, name in enumerate(room_names(answers.rooms)):
        if len(name) > MAX_NAME_LENGTH:
            message = f"Enter no more than {MAX_NAME_LENGTH} characters for a room's name."
            raise AnswersError("rooms", message, (index, "name"))
        if name.casefold() in used_names:
            raise AnswersError("rooms", "Give each room a unique name.", (index, "name"))
        used_names.add(name.casefold())
    return why_rooms_are_fixed(plan) or None


def with_rooms(plan: Plan, answers: Answers) -> Plan:
    if not answers.rooms:
        return _in_one_room(plan) if rooms_of(plan) else plan
    names = room_names(answers.rooms)
    old_names = [site.name for site in plan.sites if not site.witness_only]
    witness_sites = [site for site in plan.sites if site.witness_only]
    new_plan = replace(plan, sites=(*(Site(name=name) for name in names), *witness_sites))
    new_plan = rename_all_references(new_plan, "sites", dict(zip(old_names, names, strict=False)))
    if not rooms_of(plan):
        new_plan = _with_second_room(plan, new_plan, answers)
    entered_names: dict[Names, str] = {
        ("sites", name, "name"): name for name in answers.rooms if name
    }
    new_plan = assume_values(new_plan, [("sites", name, "name") for name in names])
    return with_entered(new_plan, entered_names)


def _with_second_room(before: Plan, plan: Plan, answers: Answers) -> Plan:
    plan = _with_nodes_spread(plan, room_names(answers.rooms), [None] * len(plan.nodes))
    plan = with_twin_switches(before, plan, answers.others)
    plan = with_route_count(with_mirror(plan, answers.others), USUAL_ROUTES)
    return _with_local_cables(assume_copies(before, plan))


def _in_one_room(before: Plan) -> Plan:
    """Bring all nodes into the first room, and remove the rest of the second."""
    rooms = rooms_of(before)
    originals = local_switches(before, rooms[0])
    plan = replace(without_mirror(before), switches=())
    plan = rename_all_references(plan, "switches", originals)
    sites = [site for site in plan.sites if site.witness_only]
    plan = replace(
        plan,
        switches=tuple(first_room_switches(before)),
        sites=tuple(site for site in sites if not is_assumed(plan, "sites", site.name, "name")),
        site_links=tuple(link for link in plan.site_links if {link.a, link.b}.isdisjoint(rooms)),
    )
    if any(volume.resiliency == RACK_LEVEL for volume in plan.storage.volumes):
        plan = assume_fields(plan, "storage/volumes/*/resiliency")
    return without_stale_assumptions(_release_taken_ports(before, without_broken_references(plan)))


def _with_local_cables(plan: Plan) -> Plan:
    """Move each node's cables to the same ports of the switches in its room."""

    def move_cable(names: Names, switch: str | None) -> str | None:
        room = plan.node_by_name[names[1].casefold()].site
        return local_switches(plan, room).get(switch or "", switch)

    new_plan = plan
    for pattern in (f"{NICS}/switch", f"{HBAS}/switch", "nodes/*/management_switch"):
        new_plan = map_parts(new_plan, pattern, move_cable)
    return _release_taken_ports(plan, new_plan)


def _release_taken_ports(before: Plan, plan: Plan) -> Plan:
    """Let the designer renumber each moved cable whose port was entered for another cable too."""
    old_switches = {names: port.switch for names, port in _cables_on_entered_ports(before)}
    cables = _cables_on_entered_ports(plan)
    use_counts = Counter((port.switch, port.switch_port) for _, port in cables)
    released = [
        (*names, "switch_port")
        for names, port in cables
        if port.switch != old_switches.get(names) and use_counts[port.switch, port.switch_port] > 1
    ]
    return assume_values(plan, released)


def _cables_on_entered_ports(plan: Plan) -> list[tuple[Names, Any]]:
    return [
        (names, port)
        for pattern in PORTS
        for names, port in parts_at(plan, pattern)
        if port.switch_port and not is_assumed(plan, *names, "switch_port")
    ]


def node_rooms(plan: Plan) -> tuple[int | None, ...]:
    """Return each node's entered room, or nothing if all rooms are only suggested."""
    numbers = tuple(entered_room(plan, node) for node in plan.nodes)
    return numbers if any(numbers) else ()


def entered_room(plan: Plan, node: Node) -> int | None:
    rooms = rooms_of(plan)
    if node.site not in rooms or is_assumed(plan, "nodes", node.name, "site"):
        return None
    return rooms.index(node.site) + 1


def check_node_rooms(plan: Plan, answers: Answers) -> str | None:
    if not answers.node_rooms:
        return None
    if not rooms_of(plan):
        return NEEDS_TWO_ROOMS
    if len(answers.node_rooms) != len(plan.nodes):
        return f"List the rooms of all {len(plan.nodes)} nodes, or change their number."
    if set(answers.node_rooms) in ({1}, {2}):
        return "Put at least one server in each room."
    return None


def with_node_rooms(plan: Plan, answers: Answers) -> Plan:
    if not rooms_of(plan):
        return plan
    numbers = answers.node_rooms or [None] * len(plan.nodes)
    plan = _with_local_cables(_with_nodes_spread(plan, rooms_of(plan), numbers))
    entered_sites: dict[Names, str | None] = {
        ("nodes", node.name, "site"): node.site
        for node, number in zip(plan.nodes, numbers, strict=True)
        if number
    }
    return with_entered(assume_fields(plan, "nodes/*/site"), entered_sites)


def _with_nodes_spread(plan: Plan, rooms: Sequence[str], numbers: Sequence[int | None]) -> Plan:
    """Put each node without a number in the emptier room, so that adding a node moves no other."""
    node_counts = Counter(rooms[number - 1] for number in numbers if number)
    nodes = []
    for node, number in zip(plan.nodes, numbers, strict=True):
        if number:
            room = rooms[number - 1]
        else:
            room = min(rooms, key=lambda name: node_counts[name])
            node_counts[room] += 1
        nodes.append(replace(node, site=room))
    return with_value(plan, "nodes", tuple(nodes))

"""Adds and removes the second room's switches, array and routes. See ``core/hardware/rooms.py``."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.hardware.rooms import (
    first_room_switches,
    mirror_array,
    primary_arrays,
    room_routes,
    rooms_of,
    switch_twins,
)
from planner.engine.core.paths import Names, find_value, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.assumptions import assume_changes
from planner.engine.schema import SiteLink, Switch

LINK_CABLES = 2
USUAL_ROUTES = 2


def with_twin_switches(before: Plan, plan: Plan, others: Sequence[Plan] = ()) -> Plan:
    """Add and remove twins to match the switches that the first room has gained and lost."""
    rooms = rooms_of(plan)
    if not rooms:
        return plan
    originals = [replace(switch, site=rooms[0]) for switch in first_room_switches(plan)]
    twin_names = switch_twins(before)
    used_names = [switch.name for cluster in (plan, *others) for switch in cluster.switches]
    for switch in originals:
        if switch.name not in twin_names:
            suffix = "-2" if switch.name[-1].isdigit() else "2"
            twin_names[switch.name] = free_name(switch.name + suffix, used_names)
            used_names.append(twin_names[switch.name])

    twins = []
    for switch in originals:
        twin = plan.switch_by_name.get(twin_names[switch.name].casefold())
        twins.append(twin or _new_twin(switch, twin_names, rooms[1]))
    unpaired = [
        switch
        for switch in plan.switches
        if switch.site == rooms[1] and switch.name not in twin_names.values()
    ]
    switches = sorted((*originals, *twins, *unpaired), key=lambda switch: switch.kind != "ethernet")
    return replace(plan, switches=tuple(switches))


def _new_twin(switch: Switch, twin_names: Mapping[str, str], room: str) -> Switch:
    return replace(
        copy_as(switch, twin_names[switch.name]),
        site=room,
        rack=None,
        stacked_with=twin_names.get(switch.stacked_with or ""),
        connected_to=twin_links(switch.name, switch.connected_to, twin_names),
        link_cables=switch.link_cables or LINK_CABLES,
    )


def twin_links(original: str, links: Sequence[str], twins: Mapping[str, str]) -> tuple[str, ...]:
    """Return a twin's links: those of its original in its own room, and one to the original."""
    return (*(twins[name] for name in links if name in twins), original)


def local_switches(plan: Plan, room: str | None) -> dict[str, str]:
    """Map each switch in the other room to its counterpart in ``room``."""
    twins = switch_twins(plan)
    if room in rooms_of(plan)[:1]:
        return {twin: original for original, twin in twins.items()}
    return twins if room else {}


def with_mirror(plan: Plan, others: Sequence[Plan] = ()) -> Plan:
    """Copy the only array to the other room. The designer then assigns the copy's addresses."""
    rooms = rooms_of(plan)
    if not rooms or len(plan.storage.arrays) != 1:
        return plan
    (array,) = plan.storage.arrays
    room, other_room = reversed(rooms) if array.site == rooms[1] else rooms
    clusters = (plan, plan.baseline or plan, *others)
    used_names = [other.name for cluster in clusters for other in cluster.storage.arrays]
    mirror = copy_as(array, next_name(array.name, used_names))
    switches = local_switches(plan, other_room)
    ports = tuple(replace(port, switch=switches.get(port.switch or "")) for port in mirror.ports)
    mirror = replace(mirror, site=other_room, rack=None, ports=ports)
    array = replace(
        array, site=room, replicates_to=mirror.name, replicated_by="array", automatic_failover=True
    )
    plan = with_value(plan, "storage/volumes/*/array", array.name)
    return with_value(plan, "storage/arrays", (array, mirror))


def without_mirror(plan: Plan) -> Plan:
    if not mirror_array(plan):
        return plan
    array = primary_arrays(plan)[0]
    array = replace(array, replicates_to=None, replicated_by=None, automatic_failover=None)
    return with_value(plan, "storage/arrays", (array,))


def with_route_count(plan: Plan, count: int) -> Plan:
    """Remove the last routes between the rooms, or add some like the first."""
    routes = room_routes(plan)
    links = [link for link in plan.site_links if link not in routes[count:]]
    if count == 1 and routes:
        links[links.index(routes[0])] = replace(routes[0], single_route=True)
    first_room, second_room = rooms_of(plan)
    template = (
        routes[0] if routes else SiteLink(name="", a=first_room, b=second_room, single_route=True)
    )
    for number in range(len(routes) + 1, count + 1):
        name = free_name(f"Route {number}", (link.name for link in links))
        links.append(replace(template, name=name))
    return with_value(plan, "site_links", tuple(links))


def assume_copies(before: Plan, plan: Plan) -> Plan:
    """Mark the changes as assumed, except for the entered values that a new copy repeats."""
    copies: dict[Names, str] = {
        ("switches", twin): original for original, twin in switch_twins(plan).items()
    }
    if mirror := mirror_array(plan):
        copies["storage", "arrays", mirror.name] = primary_arrays(plan)[0].name
    routes = room_routes(plan)
    for route in routes[1:]:
        copies["site_links", route.name] = routes[0].name

    entered_paths = set()
    for copy_names, original in copies.items():
        if find_value(before, copy_names) is not None:
            continue
        copy: Any = find_value(plan, copy_names)
        for value in changes(None, copy):
            names = (*copy_names[:-1], original, *value.names)
            if find_value(before, names) == value.new and not is_assumed(before, *names):
                entered_paths.add(path(*copy_names, *value.names))
    return confirm(assume_changes(before, plan), entered_paths)

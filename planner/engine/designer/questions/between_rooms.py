"""Reads and writes the answers about what joins two rooms: the arrays, witness and routes."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import common
from planner.engine.core.hardware.rooms import mirror_array, primary_arrays, room_routes, rooms_of
from planner.engine.core.paths import Names, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_changes, assume_values, with_entered
from planner.engine.designer.networks.second_room import (
    USUAL_ROUTES,
    assume_copies,
    with_mirror,
    with_route_count,
    without_mirror,
)
from planner.engine.designer.questions.room_limits import NEEDS_TWO_ROOMS
from planner.engine.designer.stages.rooms import MBPS_PER_GBPS, with_witness_outside

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

NEITHER_ROOM = 0


def needs_rooms(name: str) -> Callable[[Plan, Answers], str | None]:
    """Return the check for an answer that applies only to two rooms."""

    def check(plan: Plan, answers: Answers) -> str | None:
        return NEEDS_TWO_ROOMS if answers.is_entered(name) and not rooms_of(plan) else None

    return check


def arrays(plan: Plan) -> int | None:
    if mirror_array(plan):
        return 2
    return 1 if rooms_of(plan) and len(plan.storage.arrays) == 1 else None


def with_arrays(plan: Plan, answers: Answers) -> Plan:
    new_plan = without_mirror(plan) if answers.arrays == 1 else with_mirror(plan, answers.others)
    return plan if new_plan is plan else assume_copies(plan, new_plan)


def unmet_arrays(plan: Plan, _: Answers) -> str | None:
    return None if plan.storage.arrays else "This storage has no array. Remove this answer."


def automatic_failover(plan: Plan) -> bool | None:
    return primary_arrays(plan)[0].automatic_failover if mirror_array(plan) else None


def with_automatic_failover(plan: Plan, answers: Answers) -> Plan:
    if not mirror_array(plan):
        return plan
    names = ("storage", "arrays", primary_arrays(plan)[0].name, "automatic_failover")
    return with_entered(plan, {names: answers.automatic_failover is not False})


def unmet_automatic_failover(plan: Plan, _: Answers) -> str | None:
    return None if mirror_array(plan) else "This answer needs an array in each of two rooms."


def witness_room(plan: Plan) -> int | None:
    rooms, site = rooms_of(plan), plan.quorum.witness.site
    if not (rooms and site):
        return None
    return rooms.index(site) + 1 if site in rooms else NEITHER_ROOM


def with_witness_room(plan: Plan, answers: Answers) -> Plan:
    rooms = rooms_of(plan)
    if not rooms or plan.quorum.witness.type != "file_share":
        return plan
    if answers.witness_room == NEITHER_ROOM:
        return assume_changes(plan, with_witness_outside(plan))
    room = rooms[answers.witness_room - 1] if answers.witness_room else None
    return with_value(plan, "quorum/witness/site", room)


def unmet_witness_room(plan: Plan, _: Answers) -> str | None:
    if plan.quorum.witness.type == "file_share":
        return None
    return "Only a file share witness has a location to choose. Select one, or remove this answer."


def internet_lines(plan: Plan) -> int | None:
    has_two = plan.quorum.witness.internet_at_each_site
    if has_two is None or not _needs_internet_lines(plan):
        return None
    return 2 if has_two else 1


def with_internet_lines(plan: Plan, answers: Answers) -> Plan:
    if not _needs_internet_lines(plan):
        return plan
    has_two = None if answers.internet_lines is None else answers.internet_lines > 1
    if answers.internet_lines:  # The answer also confirms a suggested cloud witness.
        plan = with_entered(plan, {("quorum", "witness", "type"): "cloud"})
    return with_value(plan, "quorum/witness/internet_at_each_site", has_two)


def _needs_internet_lines(plan: Plan) -> bool:
    return bool(rooms_of(plan)) and plan.quorum.witness.type == "cloud"


def routes(plan: Plan) -> int | None:
    """Return the number of routes if it is entered, which it is if their names are."""
    names = _entered_values(plan, "name")
    if len(names) == 1 and not room_routes(plan)[0].single_route:
        return None  # One link can stand for a redundant connection.
    return len(names) if names and all(names) else None


def with_routes(plan: Plan, answers: Answers) -> Plan:
    if not rooms_of(plan):
        return plan
    plan = assume_copies(plan, with_route_count(plan, answers.routes or USUAL_ROUTES))
    names: dict[Names, str] = {
        ("site_links", route.name, "name"): route.name for route in room_routes(plan)
    }
    return with_entered(plan, names) if answers.routes else assume_values(plan, names)


def route_gbps(plan: Plan) -> float | None:
    speed_mbps = common(_entered_values(plan, "bandwidth_mbps"))
    return None if speed_mbps is None else speed_mbps / MBPS_PER_GBPS


def with_route_speed(plan: Plan, answers: Answers) -> Plan:
    speed_mbps = answers.route_gbps and round(answers.route_gbps * MBPS_PER_GBPS)
    return _with_route_value(plan, "bandwidth_mbps", speed_mbps)


def round_trip_ms(plan: Plan) -> float | None:
    return common(_entered_values(plan, "round_trip_ms"))


def with_round_trip(plan: Plan, answers: Answers) -> Plan:
    return _with_route_value(plan, "round_trip_ms", answers.round_trip_ms)


def _entered_values(plan: Plan, field: str) -> list[Any]:
    return [
        None if is_assumed(plan, "site_links", route.name, field) else getattr(route, field)
        for route in room_routes(plan)
    ]


def _with_route_value(plan: Plan, field: str, value: float | None) -> Plan:
    return with_entered(
        plan, {("site_links", route.name, field): value for route in room_routes(plan)}
    )

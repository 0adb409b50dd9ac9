"""Says what happens when one of two rooms fails, and when the rooms lose contact."""

from collections.abc import Iterator

from planner.engine.analysis.failures import FailureResult, simulate_failure
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.effects import FAILOVER, RANKS, Outage
from planner.engine.analysis.failures.room_conditions import route_conditions, survival_conditions
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.rooms import room_routes, rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_hardware

OUTAGES = {
    Outage.NO_QUORUM: "the cluster loses quorum, and all VMs stop",
    Outage.NO_STORAGE: "all VMs lose their storage and stop",
}
RESTART = "its VMs restart in the other room"
ONE_ROOM_STAYS = "one room keeps quorum and restarts the other room's VMs"


@once_per_plan
def room_outcomes(plan: Plan) -> tuple[str, ...]:
    """Return a sentence for each simulated failure, or nothing unless two rooms run VMs."""
    rooms = rooms_of(plan)
    if not (rooms and plan.nodes and plan.vms):
        return ()
    results = {
        room: _describe(simulate_failure(plan, [Component("site", (room,))]), RESTART)
        for room in rooms
    }
    if len(set(results.values())) == 1:
        results = {"either room": results[rooms[0]]}
    sentences = [f"If {room} fails, {result}." for room, result in results.items()]
    if links := [Component("link", (route.name,)) for route in room_routes(plan)]:
        result = _describe(simulate_failure(plan, links), ONE_ROOM_STAYS)
        sentences.append(f"If the rooms lose contact, {result}.")
    return tuple(sentences)


def _describe(loss: FailureResult, recovery: str) -> str:
    if loss.is_undecided:
        return "the result depends on values that are not set yet"
    if RANKS[loss.effect] <= RANKS[FAILOVER]:
        return recovery
    if loss.outage:
        result = OUTAGES.get(loss.outage, "all VMs become unavailable")
    elif loss.stopped:
        result = "some VMs stay offline"
    else:
        result = "the VMs run, but some networks or storage paths stay offline"
    return f"in the worst case {result}" if loss.by_chance else result


def room_conditions(plan: Plan) -> tuple[str, ...]:
    """Return a sentence for each condition under which ``room_outcomes`` is true."""
    return tuple(f"{clause[0].upper()}{clause[1:]}." for clause in _conditions(plan))


def room_proviso(plan: Plan) -> Iterator[str]:
    """Yield the same conditions as one sentence, if there are any."""
    if clauses := _conditions(plan):
        yield f"These conditions apply: {'; '.join(clauses)}."


def _conditions(plan: Plan) -> list[str]:
    clauses = [*route_conditions(plan), *survival_conditions(plan)]
    if guessed_hardware(plan):
        clauses.append("the client's hardware is as the plan assumes")
    return clauses

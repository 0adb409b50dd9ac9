"""Compares the usual outline of a change with the alternatives that suit it."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.simulation import Simulation
from planner.engine.change_plan.effects.states import Operation
from planner.engine.change_plan.operations.from_differences import Approach
from planner.engine.change_plan.operations.node_operations import upgrade_path
from planner.engine.change_plan.operations.reconnection import converted_arrays
from planner.engine.change_plan.ordering import best_order, shutdowns
from planner.engine.change_plan.prerequisites import plan_operations
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.core.plan import Plan


class Course(NamedTuple):
    """The best order for one approach. ``dead_end`` is its first effect with an obstacle."""

    simulation: Simulation
    order: list[Operation]
    cost: int
    dead_end: Effect | None


def best_course(start: StartingPoint, target: Plan) -> Course:
    if converted_arrays(start.cluster, target):
        return _course(start, target, "one_outage")
    usual = best = _course(start, target, "usual")
    for approach in _alternatives(start, target, usual):
        course = _course(start, target, approach)
        if not course.dead_end and course.cost < best.cost:
            best = course
    return best


def _alternatives(start: StartingPoint, target: Plan, usual: Course) -> Iterator[Approach]:
    if usual.cost and start.new_servers and len(upgrade_path(start.cluster, target)) > 2:
        yield "nodes_first"
    if usual.dead_end and usual.dead_end.lost_connection:
        if start.new_servers:
            yield "nodes_last"
        yield "one_outage"


def _course(start: StartingPoint, target: Plan, approach: Approach) -> Course:
    simulation = Simulation(plan_operations(start, target, approach))
    order, cost = best_order(simulation), 0
    for index, operation in enumerate(order):
        done = frozenset(order[:index])
        cost += shutdowns(simulation, done, operation)
        effect = simulation.effect(done, operation)
        if effect.obstacle:
            return Course(simulation, order, cost, effect)
    return Course(simulation, order, cost, None)

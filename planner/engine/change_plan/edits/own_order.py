"""Follows the consultant's order of the tasks as far as the prerequisites and the cabling allow."""

from collections.abc import Collection, Mapping, Sequence
from itertools import combinations

from planner.engine.change_plan.approaches import Course
from planner.engine.change_plan.edits.keys import RENAME, is_own_key, is_repair_key
from planner.engine.change_plan.effects.simulation import Simulation
from planner.engine.change_plan.effects.states import Done, Operation
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.order_reasons import reason_to_wait
from planner.engine.change_plan.ordering import shutdowns
from planner.engine.change_plan.wording import describe

FIXED_KEYS = frozenset({"prepare", RENAME, "validate", "full_validation"})
USES_NEW_NAMES = "The other tasks use the new names."


def rearranged[Item](items: Mapping[str, Item], wanted: Sequence[str]) -> list[Item]:
    """Sort the items whose keys are in ``wanted``. The others keep their places."""
    listed = [key for key in dict.fromkeys(wanted) if key in items]
    following = iter(listed)
    return [items[next(following) if key in listed else key] for key in items]


def permitted_order(
    course: Course, keys: Mapping[Operation, str], wanted: Sequence[str]
) -> tuple[list[Operation], str]:
    """Return the order to use, and the reason if that is not the wanted one.

    In an order that was made for other tasks, each operation waits only as long as it must. One
    that was made for exactly these tasks is either followed or replaced with the suggested order.
    """
    waiting = rearranged({keys[operation]: operation for operation in course.order}, wanted)
    preferred = [operation for operation in waiting if keys[operation] in wanted]
    order: list[Operation] = []
    refusals: dict[Operation, str] = {}
    while waiting:
        for operation in waiting:
            refusal = _refusal(course.simulation, frozenset(order), operation)
            if not refusal:
                break
            refusals[operation] = refusal
        else:
            return course.order, refusals[waiting[0]]
        waiting.remove(operation)
        order.append(operation)

    achieved = [operation for operation in order if keys[operation] in wanted]
    listed_keys = {key for key in wanted if not (is_own_key(key) or is_repair_key(key))}
    is_for_these_tasks = listed_keys - FIXED_KEYS == set(keys.values())
    for expected, actual in zip(preferred, achieved, strict=True):
        if expected is not actual:
            return course.order if is_for_these_tasks else order, refusals[expected]
    return order, ""


def _refusal(simulation: Simulation, done: Done, operation: Operation) -> str:
    """Return why an operation cannot be the next one, or ""."""

    def title(of: Operation) -> str:
        return describe(of.work, simulation.states.target).title

    for need, reason in reversed(operation.needs.items()):
        if need not in done:
            why = reason or reason_to_wait(operation.work, need.work)
            return _must_follow(title(operation), title(need), why)
    effect = simulation.effect(done, operation)
    if effect.lost_connection:
        return f"In that order, {effect.lost_connection} after “{title(operation)}.”"
    if effect.obstacle:
        return f"“{title(operation)}” is not possible in that order. {effect.obstacle}"
    return ""


def misplaced_task(
    tasks: Sequence[Task], wanted: Sequence[str], movable: Collection[str] = ()
) -> str:
    """Return why the wanted order is refused if it moves a task that has a fixed place, or ""."""
    listed = [task for task in tasks if task.key in wanted]
    places = {task.key: wanted.index(task.key) for task in listed}
    for earlier, later in combinations(listed, 2):
        can_swap = earlier.key in movable and later.key in movable
        if places[later.key] < places[earlier.key] and not can_swap:
            return cannot_overtake(later, earlier)
    return ""


def cannot_overtake(later: Task, earlier: Task) -> str:
    why = USES_NEW_NAMES if earlier.key == RENAME else reason_to_wait(later.work, earlier.work)
    return _must_follow(later.title, earlier.title, why)


def _must_follow(later: str, earlier: str, why: str) -> str:
    return f"“{later}” must follow “{earlier}.” {why}"


def adds_downtime(course: Course, order: Sequence[Operation]) -> bool:
    """Return whether an order may stop more VMs than the suggested one."""
    cost = 0
    for index, operation in enumerate(order):
        cost += shutdowns(course.simulation, frozenset(order[:index]), operation)
    return cost > course.cost

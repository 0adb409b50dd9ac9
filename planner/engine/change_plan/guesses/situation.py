"""What the client has, and the kinds of purchase and task that a plan brings."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from planner.engine.analysis.capacity.owned_licenses import cores_for_growth
from planner.engine.change_plan.effects.array_claims import drains_for_claim
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.planning import change_plan
from planner.engine.change_plan.starting_point import as_change
from planner.engine.change_plan.work import Kind, VisitNode
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices, renamed_baseline
from planner.engine.core.running.ownership import with_ownership
from planner.engine.offers.licenses import license_pieces

# Any result for a running cluster counts as "advice", since another answer could call for more
# work. "reuse" is a new cluster with some of the client's hardware.
WorkKind = (
    Kind
    | Literal["advice", "reuse", "drain", "licenses", "growth_licenses", "memory", "processors"]
)


@dataclass(frozen=True)
class Situation:
    """``target`` marks the hardware that is kept. For a new cluster, it is also ``today``."""

    today: Plan
    target: Plan
    tasks: Sequence[Task]
    work: frozenset[WorkKind]


def situation_of(plan: Plan) -> Situation:
    # The guesses are about a running cluster, which the tasks of a migration do not touch.
    tasks = () if plan.moves_from_hosts else change_plan(plan).tasks
    plan = as_change(plan)
    target = with_ownership(plan)
    return Situation(renamed_baseline(plan), target, tasks, frozenset(_work(plan, tasks)))


def _work(plan: Plan, tasks: Sequence[Task]) -> Iterator[WorkKind]:
    if plan.is_existing:
        yield "advice"
    elif any(device.owned for device in devices(plan)):
        yield "reuse"
    if tasks and license_pieces(plan):
        yield "licenses"
        if cores_for_growth(plan):
            yield "growth_licenses"
    for task in tasks:
        yield task.kind
        if task.drain or drains_for_claim(task.before, task.work):
            yield "drain"
        if isinstance(task.work, VisitNode):
            if task.work.added_memory_gib > 0:
                yield "memory"
            if task.work.changes_processors:
                yield "processors"

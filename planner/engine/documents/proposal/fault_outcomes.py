"""Decides what a proposal may promise about each fault that the running cluster has today."""

from collections.abc import Mapping
from typing import get_args

from planner.engine.change_plan import Task, change_plan
from planner.engine.change_plan.work import Repair
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import current_faults, is_minor
from planner.engine.core.running.lasting_faults import subject_after
from planner.engine.offers.published import FaultOutcome
from planner.engine.schema import Observation


def repair_tasks(plan: Plan) -> dict[Observation, Task]:
    tasks: dict[Observation, Task] = {}
    for task in change_plan(plan).tasks:
        if isinstance(task.work, Repair):
            tasks |= dict.fromkeys(task.work.faults, task)
    return tasks


def allowed_repair_hours(plan: Plan) -> float:
    """Return the time for the repairs that the price includes."""
    repairs = (task for task in change_plan(plan).tasks if task.is_repair and not task.done_by)
    return sum(task.minutes for task in repairs) / 60


def fault_outcomes(plan: Plan) -> dict[Observation, FaultOutcome]:
    """Return what becomes of each fault, except the minor ones that no task repairs."""
    if plan.baseline is None or not plan.baseline.observed:
        return {}
    tasks = repair_tasks(plan)
    outcomes: dict[Observation, FaultOutcome] = {}
    for fault in current_faults(plan.baseline):
        if fault in tasks:
            outcomes[fault] = "client_repair" if tasks[fault].done_by else "our_repair"
        elif not is_minor(fault):
            outcomes[fault] = "remains" if subject_after(plan, fault) else "replaced"
    return outcomes


def outcomes_by_kind(plan: Plan) -> Mapping[str, FaultOutcome]:
    """Return the least favorable outcome for each kind of fault."""
    outcomes = by_key((fault.kind, outcome) for fault, outcome in fault_outcomes(plan).items())
    return {kind: max(alike, key=get_args(FaultOutcome).index) for kind, alike in outcomes.items()}

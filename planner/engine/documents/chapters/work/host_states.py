"""States when a migration with kept hosts limits failover and rollback, and draws its turns."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.drawing import sides_drawing
from planner.engine.change_plan.kept_hosts.periods import joined_periods
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.content.blocks import Block, Callout, Text
from planner.engine.documents.content.drawn import text_size_figure
from planner.engine.documents.host_turns import host_turns

MAX_DRAWN_TURNS = 4


def failover_notice(plan: Plan, change: ChangePlan) -> Iterator[Callout]:
    if not change.keeps_hosts:
        return
    hosts = [turn.host for turn in host_turns(plan)]
    outcome = "is reinstalled as a node" if len(hosts) == 1 else "are reinstalled as nodes in turn"
    periods = [period.statement for period in joined_periods(change.periods_without_failover)]
    failover = " ".join(periods) or "The VMs have failover throughout."
    yield Callout(
        f"{all_names(hosts)} {outcome}",
        f"{failover} {change.no_return_statement}",
        is_warning=bool(periods),
    )


def state_figures(plan: Plan, change: ChangePlan) -> Iterator[Block]:
    """Yield where the VMs run today and during the hosts' turns. The cover shows the result."""
    if not change.keeps_hosts:
        return
    states = [(change.tasks[0], "Hosts and VMs today")]
    for task in _drawn_turns(plan, change):
        states.append((task, f"During task {task.number}: {task.title}"))
    for task, heading in states:
        yield Text(heading, "heading")
        yield text_size_figure(sides_drawing(plan, task), key=task is change.tasks[0])


def _drawn_turns(plan: Plan, change: ChangePlan) -> list[Task]:
    """Return all turns, or of many only the first, the last and the one that ends the rollback."""
    tasks = [turn.task for turn in host_turns(plan)]
    if len(tasks) <= MAX_DRAWN_TURNS:
        return tasks
    keys = {task.key for task in (tasks[0], change.point_of_no_return, tasks[-1]) if task}
    return [task for task in tasks if task.key in keys]

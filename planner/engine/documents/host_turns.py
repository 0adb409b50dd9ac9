"""Looks up when each kept host stops running VMs, so that the teams may work on it."""

from dataclasses import dataclass

from planner.engine.change_plan import Task, dated_tasks
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts


@dataclass(frozen=True, slots=True)
class HostTurn:
    """The task that empties an existing host, and the name of the node that it becomes."""

    host: str
    node: str
    task: Task

    @property
    def joins_later(self) -> bool:
        """Return whether the cluster is built without this node."""
        return isinstance(self.task.work, ReuseHost)


def host_turns(plan: Plan, dates: ProjectDates | None = None) -> tuple[HostTurn, ...]:
    """Return the turns in order. A migration that cannot be done has none."""
    if not kept_hosts(plan):
        return ()
    return tuple(
        HostTurn(task.work.host.name, task.work.node.name, task)
        for task in dated_tasks(plan, dates).tasks
        if isinstance(task.work, EmptyHost | ReuseHost)
    )


def first_node_names(plan: Plan) -> list[str]:
    """Return the nodes with which the cluster is built."""
    later = {turn.node for turn in host_turns(plan) if turn.joins_later}
    return [node.name for node in plan.nodes if node.name not in later]

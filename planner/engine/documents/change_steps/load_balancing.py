"""Pauses VM load balancing from the first work on a node until the end of a change."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.core.plan import at_least
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.change_steps.preparation import MEMBERSHIP_CHANGES
from planner.engine.documents.change_steps.transition import Transition

SETTING = "(Get-Cluster).AutoBalancerMode"
RESTORE = f"Set {SETTING} back to the value that you noted."


def pausing_task(overview: ChangePlan) -> Task | None:
    """Return the first task that drains or joins a node, if the cluster balances its VMs."""
    if not at_least(overview.tasks[0].before.oldest_version, "2016"):
        return None
    for task in overview.tasks:
        drains = task.kind == "visit_node" and len(task.before.nodes) > 1
        if drains or task.kind in MEMBERSHIP_CHANGES:
            return task
    return None


def with_balancing_paused(steps: Iterable[Step], change: Transition) -> Iterator[Step]:
    """Yield the steps of the ``pausing_task``. A node that has yet to join has no cluster."""
    pause = (
        f"On {change.peer.name}, note {SETTING} and set it to 0, so that no VM moves to an "
        "untested node. If it is already 0, keep any value that you noted earlier."
    )
    is_paused = False
    for step in steps:
        if not is_paused and step.action in ("drain-node", "add-node"):
            is_paused = True
            yield replace(step, body=(pause, *step.body))
        else:
            yield step

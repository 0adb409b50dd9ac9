"""Decides what the cluster drawing shows for a task."""

from dataclasses import replace

from planner.engine.change_plan.model import Task
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, devices
from planner.engine.diagrams.cluster.maintenance import maintenance_state
from planner.engine.diagrams.cluster.options import DrawingOptions, Pin


def task_drawing(task: Task) -> tuple[Plan, DrawingOptions]:
    """Return the arguments for ``draw_cluster`` that show the cluster during a task.

    If no VM is known to move or stop, the task's number marks its device instead.
    """
    is_drain_known = task.drain is not None and task.drain.possible is not None
    if is_drain_known or task.stopped_vms:
        state = maintenance_state(task.before, task.drain, task.outcome, task.stopped_vms)
        nodes_down = tuple(part for part in task.down if part.kind == "node")
        state = replace(state, parts=nodes_down or state.parts)
        return task.before, DrawingOptions(failure=state, drain=True)
    for cluster in (task.after, task.before):  # A device that is removed exists only before.
        for device in devices(cluster):
            if device.name == task.subject:
                part = path(*DEVICE_LISTS[type(device)].names, device.name)
                return cluster, DrawingOptions(pins=(Pin(task.number, "change", (part,)),))
    return task.after, DrawingOptions()

"""Summarizes the waves for the Waves page: their warnings, figures and kept hosts."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.edits.unused_edits import own_work_warnings
from planner.engine.change_plan.kept_hosts.drawing import side_status
from planner.engine.change_plan.schedule.deadlines import deadline_warnings
from planner.engine.change_plan.task import first_day_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours, storage_size


def schedule_warnings(plan: Plan, change: ChangePlan) -> Iterator[str]:
    """Yield what needs a decision."""
    yield from deadline_warnings(plan, change)
    yield from own_work_warnings(change, plan.work)


def figures(change: ChangePlan) -> Iterator[tuple[str, str]]:
    """Yield the value and the caption of each figure below the timeline."""
    waves = change.vm_moves
    if first_day := first_day_of(change.waves):
        yield f"{first_day.day} {first_day:%b %Y}", "first wave"
    first_count = len(waves[0].vms)
    yield f"{first_count:,}", f"{'VM' if first_count == 1 else 'VMs'} in the first wave"
    is_size_known = all(wave.is_size_known for wave in waves)
    data = storage_size(sum(wave.data_gib for wave in waves))
    yield data, "of data to copy" if is_size_known else "to copy, plus disks of unknown size"
    downtimes = [task.downtime_minutes for task in change.waves]
    longest = max(minutes or 0 for minutes in downtimes)
    if longest:
        yield hours(longest / 60), f"longest {'known ' if None in downtimes else ''}downtime"
    else:
        caption = "downtime in the waves" if change.keeps_hosts else "downtime"
        yield "Unknown" if None in downtimes else "No", caption


def host_turns(change: ChangePlan) -> Iterator[tuple[Task, str, str]]:
    """Yield each task in which servers change sides, with the load of the hosts and the cluster."""
    for task in change.tasks:
        if task.sides and (task.sides.rebuilt or task.kind in ("build_cluster", "retire_cluster")):
            yield task, side_status(task.sides.existing), side_status(task.sides.cluster)

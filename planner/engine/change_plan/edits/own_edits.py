"""Applies the consultant's own tasks, omissions and edits to the calculated tasks."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from math import ceil

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.edits.keys import own_key
from planner.engine.change_plan.edits.optional_tests import (
    STORAGE_TEST,
    SWITCH_TEST,
    OptionalTest,
    optional_tests,
)
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.backlog import cluster_name
from planner.engine.change_plan.schedule.durations import MINUTES
from planner.engine.change_plan.task_list import TaskList
from planner.engine.change_plan.work import Own, Validate
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import shortened
from planner.engine.core.text.typed_lists import list_items
from planner.engine.schema import OwnTask, OwnWork, TaskEdit
from planner.engine.schema.work import StatedDowntime

MAX_SUMMARY_LENGTH = 160
STATED_DOWNTIMES: tuple[StatedDowntime, ...] = ("none", "some", "all")
ESTIMATED = "The consultant has judged the effect on the VMs."


def with_own_edits(change: ChangePlan, work: OwnWork) -> ChangePlan:
    """Return the change as the consultant has edited it, with its tasks numbered again."""
    edits = {edit.name: edit for edit in work.edits}
    reasons = {edit.name: edit.omitted_because or "" for edit in work.edits}
    tasks: list[Task] = []
    omissions: list[OptionalTest] = []
    for task in _with_own_tasks(change.tasks, work):
        tests = tuple(
            replace(test, reason=reasons.get(test.key, ""))
            for test in optional_tests(task.key, task.work)
        )
        omitted = {test.key: test for test in tests if test.reason}
        omissions += omitted.values()
        if task.key in omitted:
            change = replace(change, omitted_validation=task)
            continue
        kept = replace(_without_tests(task, omitted), number=len(tasks) + 1, optional_tests=tests)
        if task.key in edits:
            kept = _edited(kept, edits[task.key])
        if kept.is_estimate and kept.downtime == "all":
            with_all_vms = change.waves[0].before if change.waves else kept.before
            kept = replace(kept, stopped_vms=tuple(vm_instances(with_all_vms)))
        tasks.append(kept)

    if any(test.key == STORAGE_TEST for test in omissions):  # The usual reason is no longer true.
        omissions = [
            replace(test, reason=reasons[STORAGE_TEST]) if test.is_usual else test
            for test in omissions
        ]
    numbers = {task.key: task.number for task in tasks}
    vlans = tuple(
        replace(vlan, first_task=numbers[change.tasks[vlan.first_task - 1].key])
        for vlan in change.temporary_vlans
    )
    return replace(change, tasks=tuple(tasks), temporary_vlans=vlans, omissions=tuple(omissions))


def _with_own_tasks(calculated: Sequence[Task], work: OwnWork) -> list[Task]:
    """Insert the own tasks. One whose preceding task is gone comes last."""
    unplaced = {own_key(own): own for own in work.additions}
    predecessors = {later: earlier for earlier, later in pairwise(work.order)}
    followers = by_key((predecessors.get(key, own.after), key) for key, own in unplaced.items())

    def with_followers(task: Task) -> Iterator[Task]:
        yield task
        for key in followers.get(task.key, ()):
            if key in unplaced:
                yield from with_followers(_as_task(unplaced.pop(key), task))

    tasks = [task for leader in calculated for task in with_followers(leader)]
    for key in sorted(unplaced, key=lambda key: unplaced[key].after in unplaced):
        if key in unplaced:
            tasks += with_followers(_as_task(unplaced.pop(key), tasks[-1]))
    return tasks


def _as_task(own: OwnTask, previous: Task) -> Task:
    instructions = own.text or ""
    first_action = next(iter(list_items(instructions)), "")
    minutes = own.minutes or MINUTES["Do a manual task"]
    task = Task(
        number=0,
        key=own_key(own),
        work=Own(instructions),
        subject=cluster_name(previous.after),
        title=own.title or own.name,
        summary=shortened(first_action, MAX_SUMMARY_LENGTH),
        before=previous.after,
        after=previous.after,
        minutes=minutes,
        attended_minutes=minutes,
        needs_delivery=previous.needs_delivery,
        downtime="unknown",
        needs_window=True,
        done_by=own.done_by or "",
        window_of=own.window_of,
        sides=previous.sides_after,
    )
    return _with_downtime(task, own.downtime)


def _without_tests(task: Task, omitted: Collection[str]) -> Task:
    work = task.work
    if not omitted or not isinstance(work, Validate):
        return task
    if SWITCH_TEST in omitted:
        work = replace(work, tested_switches=())
    if STORAGE_TEST in omitted:
        work = replace(work, tests_storage=False)
    shorter = TaskList(task.before)
    shorter.add(work, task.after)
    return replace(shorter.tasks[0], key=task.key, needs_delivery=task.needs_delivery)


def _edited(task: Task, edit: TaskEdit) -> Task:
    edited = replace(
        task,
        note=edit.note or "",
        client_note="" if edit.note_in_plan_only else edit.note or "",
        done_by=edit.done_by or task.done_by,
        window_of=edit.window_of or task.window_of,
        unedited=task,
    )
    if edit.minutes:
        edited = _with_duration(edited, edit.minutes)
    return _with_downtime(edited, edit.downtime)


def _with_duration(task: Task, minutes: int) -> Task:
    downtime = task.downtime_minutes
    if downtime:
        downtime = ceil(downtime * minutes / task.minutes)
    elif task.stops_vms:
        downtime = minutes
    return replace(
        task,
        minutes=minutes,
        is_duration_known=True,
        attended_minutes=_attended_minutes(task, minutes),
        downtime_minutes=downtime,
    )


def _attended_minutes(task: Task, stated_minutes: int) -> int | None:
    """Follow a stated duration. If the task copies data, that corrects the copy time instead."""
    work, attended = task.work, task.attended_minutes
    if attended is None:
        return None
    if isinstance(work, MoveVms) and not (work.volumes or work.keeps_files):
        return min(attended, stated_minutes + work.preparation_minutes)
    if task.kind == "move_storage" or attended < task.minutes:
        return min(attended, stated_minutes)
    return stated_minutes


def statable_downtimes(task: Task) -> tuple[StatedDowntime, ...]:
    """Return the downtimes that can replace the calculated one without hiding a stopped VM."""
    if task.downtime != "unknown":
        return STATED_DOWNTIMES[STATED_DOWNTIMES.index(task.downtime) + 1 :]
    if not task.stopped_vms:
        return STATED_DOWNTIMES
    stops_all = len(task.stopped_vms) >= len(vm_instances(task.before))
    return ("all",) if stops_all else ("some", "all")


def _with_downtime(task: Task, stated: StatedDowntime | None) -> Task:
    if stated is None or stated not in statable_downtimes(task):
        return task
    doubt = task.outcome if task.downtime == "unknown" else ""
    known_minutes = task.minutes if task.is_duration_known else None
    return replace(
        task,
        downtime=stated,
        downtime_minutes=0 if stated == "none" else known_minutes,
        is_estimate=True,
        memory_to_free_gib=0,
        missing_values=(),
        outcome=f"{doubt} {ESTIMATED}".strip(),
        needs_window=stated != "none" or bool(task.risk),
    )

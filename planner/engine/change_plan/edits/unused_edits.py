"""Finds the consultant's edits that have no effect, usually because the design has changed."""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from planner.engine.analysis.spare_lun import ONLY_SPARE_LUN
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.wave_warnings import migrated_plan, wave_warnings
from planner.engine.change_plan.schedule.timetable import Timetable
from planner.engine.change_plan.schedule.window_groups import are_kept_together
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import FixedWave, OwnTask, OwnWork, TaskEdit


def _known_keys(change: ChangePlan) -> set[str]:
    return {item.key for item in change.tasks} | {test.key for test in change.omissions}


def stray_edits(change: ChangePlan, work: OwnWork) -> list[TaskEdit]:
    """Return the edits whose task is gone. A blocked change only hides its tasks for now."""
    known = _known_keys(change)
    own_edits = [edit for edit in work.edits if edit != ONLY_SPARE_LUN]
    return [] if change.is_blocked else [edit for edit in own_edits if edit.name not in known]


def stray_tasks(change: ChangePlan, work: OwnWork) -> list[OwnTask]:
    """Return the own tasks whose preceding task is gone."""
    known = {None, *_known_keys(change)} if change.tasks else set()
    return [] if change.is_blocked else [own for own in work.additions if own.after not in known]


def own_work_warnings(change: ChangePlan, work: OwnWork) -> Iterator[str]:
    """Yield a sentence for each decision that the calculation overrules or advises against."""
    if change.order_refusal:
        yield f"Your order of the tasks could not be kept. {change.order_refusal}"
    if change.order_adds_downtime:
        yield "Your order of the tasks can stop more VMs than the suggested one."
    if change.timetable:
        yield from change.timetable.warnings
        yield from _neighbors_without_window(change.tasks, change.timetable)
    yield from wave_warnings(change, work)
    for edit in work.edits:
        task = change.find(edit.name)
        if task and edit.downtime not in (None, task.downtime):
            yield (
                f"The downtime that you stated for “{task.title}” is not used, because the "
                "calculation shows that more VMs stop."
            )
        if task and edit.omitted_because:
            yield f"“{task.title}” is not left out, because the planned cluster needs it."


def _neighbors_without_window(tasks: Sequence[Task], timetable: Timetable) -> Iterator[str]:
    in_windows = {number for window in timetable.windows for number in window.task_numbers}
    for previous, task in pairwise(tasks):
        has_window = previous.number in in_windows or task.number in in_windows
        if are_kept_together(previous, task) and not has_window:
            yield (
                f"Tasks {previous.number} and {task.number} share no window, because neither needs "
                "one. If either task interrupts VMs, edit it and state its downtime."
            )


def unknown_keys(change: ChangePlan, work: OwnWork) -> Iterator[str]:
    """Yield a sentence for each place in a plan file that refers to no task."""
    places = {}
    for edit in stray_edits(change, work):
        places[f"edits[{work.edits.index(edit)}].name"] = edit.name
    for own in stray_tasks(change, work):
        if own.after:
            places[f"additions[{work.additions.index(own)}].after"] = own.after
    known = _known_keys(change)
    for index, key in enumerate(work.order):
        if change.tasks and key not in known:
            places[f"order[{index}]"] = key
    for place, key in places.items():
        yield f"work.{place}: No task has the key “{key}”. Use a current key, or delete the entry."
    origin = "The plan" if migrated_plan(change) else "The running cluster"
    for wave, names in unknown_vms(change, work):
        yield (
            f"work.waves[{work.waves.index(wave)}].vms: {origin} lacks {join_names(names)}. Use "
            "the names of single VMs from the tasks, or delete these."
        )


def unknown_vms(change: ChangePlan, work: OwnWork) -> Iterator[tuple[FixedWave, list[str]]]:
    """Yield each fixed wave that lists VMs which no task moves, with their names."""
    moved_vms = {name.casefold() for wave in change.vm_moves for name in wave.vms}
    for wave in work.waves if moved_vms else ():
        if names := [name for name in wave.vms if name.casefold() not in moved_vms]:
            yield wave, names

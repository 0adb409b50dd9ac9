"""Turns what the consultant does with the tasks into the plan's ``work``."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from planner.engine.analysis.spare_lun import ONLY_SPARE_LUN, is_usual_omission
from planner.engine.change_plan.edits.keys import is_own_key, is_repair_key, own_key
from planner.engine.change_plan.edits.own_order import cannot_overtake
from planner.engine.change_plan.edits.unused_edits import stray_tasks
from planner.engine.change_plan.kept_hosts.turns import HAS_STARTED
from planner.engine.change_plan.kept_hosts.work import FailoverTests
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.planning import change_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import OwnTask, OwnWork, StartedTurn, TaskEdit


class ForbiddenMoveError(Exception):
    """The message says which prerequisite forbids a move, and why."""


def move_task(
    plan: Plan, task: Task, *, is_earlier: bool, started: Collection[StartedTurn] = ()
) -> Plan:
    """Return the plan in which a task has changed places with its neighbor."""
    change = change_plan(plan)
    index = task.number - (2 if is_earlier else 1)
    if not 0 <= index < len(change.tasks) - 1:
        end = "first" if is_earlier else "last"
        raise ForbiddenMoveError(f"“{task.title}” is already the {end} task.")
    earlier, later = change.tasks[index : index + 2]
    if earlier.kind in ("repair", "prepare"):
        raise ForbiddenMoveError(cannot_overtake(later, earlier))

    if not (earlier.is_own or later.is_own):
        earlier, later = _around_failover_tests(change, task, earlier, later)
        if any(turn.name == earlier.key for turn in started):
            raise ForbiddenMoveError(HAS_STARTED)

    keys = [listed_task.key for listed_task in change.tasks]
    keys[earlier.number - 1], keys[later.number - 1] = later.key, earlier.key
    strays = set(map(own_key, stray_tasks(change, plan.work))) - {earlier.key, later.key}
    work = replace(plan.work, additions=_anchored(plan.work.additions, keys, strays))
    if earlier.is_own or later.is_own:
        order = tuple(key for key in work.order if not is_own_key(key))
        return replace(plan, work=replace(work, order=order))
    moved = replace(plan, work=replace(work, order=_order_to_store(change, keys)))
    if refusal := change_plan(moved).order_refusal:
        raise ForbiddenMoveError(refusal)
    return moved


def _around_failover_tests(
    change: ChangePlan, moved: Task, earlier: Task, later: Task
) -> tuple[Task, Task]:
    """Return the tasks to swap. The failover tests always follow their node's task."""
    for tests in (earlier, later):
        if isinstance(tests.work, FailoverTests):
            around = change.tasks[tests.number - 2 : tests.number + 1]
            others = [task for task in around if not (task is tests or task.is_own)]
            if tests.key == moved.key or len(others) < 2:
                raise ForbiddenMoveError(cannot_overtake(later, earlier))
            return others[0], others[1]
    return earlier, later


def _order_to_store(change: ChangePlan, keys: Sequence[str]) -> tuple[str, ...]:
    """Store no order that equals the suggested one, so that it keeps following the design."""
    order = tuple(key for key in keys if not (is_own_key(key) or is_repair_key(key)))
    tests = {task.key for task in change.tasks if isinstance(task.work, FailoverTests)}
    order = tuple(key for key in order if key not in tests)
    suggested = tuple(key for key in change.suggested_order if key in order)
    return () if order == suggested else order


def _anchored(
    additions: Sequence[OwnTask], keys: Sequence[str], strays: Collection[str]
) -> tuple[OwnTask, ...]:
    """Let each own task follow the calculated task that precedes it in ``keys``."""
    by_key = {own_key(own): own for own in additions}
    anchored, anchor = [], None
    for key in keys:
        if key not in by_key:
            anchor = key
        else:
            anchored.append(by_key[key] if key in strays else replace(by_key[key], after=anchor))
    return tuple(anchored)


def find_edit(work: OwnWork, key: str) -> TaskEdit:
    """Return a task's edit, which is empty if there is none."""
    return next((edit for edit in work.edits if edit.name == key), TaskEdit(name=key))


def with_edit(work: OwnWork, edit: TaskEdit) -> OwnWork:
    """Store an edit in the place of the task's earlier one. An empty edit deletes that."""
    edits = {task_edit.name: task_edit for task_edit in (*work.edits, edit)}
    if edit == TaskEdit(name=edit.name, title=edit.title):
        del edits[edit.name]
    return replace(work, edits=tuple(edits.values()))


def find_own_task(work: OwnWork, key: str) -> OwnTask | None:
    return next((own for own in work.additions if own_key(own) == key), None)


def with_own_task(work: OwnWork, task: OwnTask) -> OwnWork:
    """Store an own task. A new one comes directly after its preceding task."""
    if find_own_task(work, own_key(task)) is None:
        return replace(work, additions=(task, *work.additions))
    additions = tuple(task if own.name == task.name else own for own in work.additions)
    return replace(work, additions=additions)


def without_own_task(work: OwnWork, task: OwnTask) -> OwnWork:
    key = own_key(task)
    followers = [own for own in work.additions if own.after == key and own != task]
    additions = []
    for own in work.additions:
        if own == task:
            additions += [replace(follower, after=task.after) for follower in followers]
        elif own not in followers:
            additions.append(own)
    order = tuple(other for other in work.order if other != key)
    return replace(work, additions=tuple(additions), order=order)


def with_suggestions(work: OwnWork) -> OwnWork:
    """Bring back the suggested order, values and tests. Notes, own tasks and the window stay."""
    edits = []
    for edit in work.edits:
        kept = TaskEdit(name=edit.name, title=edit.title)
        if edit.note:
            kept = replace(kept, note=edit.note, note_in_plan_only=edit.note_in_plan_only)
        if is_usual_omission(edit.omitted_because):  # It has its own checkbox.
            kept = replace(kept, omitted_because=edit.omitted_because)
        if kept.note or kept.omitted_because:
            edits.append(kept)
    return replace(work, order=(), edits=tuple(edits))


def with_full_validation(work: OwnWork, *, is_selected: bool) -> OwnWork:
    """Include or leave out the validation of the disks in use."""
    edit = find_edit(work, ONLY_SPARE_LUN.name)
    reason = None if is_selected else edit.omitted_because or ONLY_SPARE_LUN.omitted_because
    return with_edit(work, replace(edit, title=ONLY_SPARE_LUN.title, omitted_because=reason))

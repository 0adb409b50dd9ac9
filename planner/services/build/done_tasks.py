"""Finds the tasks that the build progress shows as finished, and corrects their days."""

from datetime import date, datetime, time

from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from planner.engine.change_plan import ChangePlan, change_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.same_work import same_work
from planner.engine.core.text import formatting
from planner.engine.documents.build_progress import Task, all_tasks, step_progress
from planner.models import Plan as PlanRow, StepRecord, User
from planner.services.build.build_records import attempts, records_of, ticks_of
from planner.services.teams import audit


class LoggedDayError(Exception):
    """Raised if a build log contradicts the day that somebody gives a task."""


def done_tasks(row: PlanRow, plan: Plan, change: ChangePlan) -> dict[str, datetime]:
    """Map the key of each task whose steps are all done to the local time of the last one."""
    return task_progress(row, plan, change)[0]


def started_tasks(row: PlanRow, plan: Plan, change: ChangePlan) -> set[str]:
    """Return the keys of the tasks in which any step has been attempted."""
    return task_progress(row, plan, change)[1]


def task_progress(
    row: PlanRow, plan: Plan, change: ChangePlan
) -> tuple[dict[str, datetime], set[str]]:
    """Return both the ``done_tasks`` and the ``started_tasks``."""
    done, started = {}, set()
    for key, steps in _steps_by_task(row, plan, change).items():
        if any(step.last for step in steps):
            started.add(key)
        if all(step.is_done for step in steps):
            ends = (step.last[place].ended for step in steps for place in step.places)
            done[key] = datetime.fromisoformat(max(ends))
    arrays = [task.key for task in change.tasks if task.kind == "install_array"]
    installed_at = max((done[key] for key in arrays if key in done), default=None)
    if plan.moves_from_hosts and installed_at:  # A build plan installs all arrays in one step.
        done |= dict.fromkeys(arrays, installed_at)
    return done, started


@transaction.atomic
def correct_done_day(*, row: PlanRow, key: str, day: date, by: User) -> None:
    """Move a finished task's last completion marks to ``day``, or raise ``LoggedDayError``."""
    plan = row.document
    change = change_plan(plan)
    task = next(task for task in change.tasks if task.key == key)
    steps_by_task = _steps_by_task(row, plan, change)
    if key not in steps_by_task:  # It shares the step of the first array.
        task = next(other for other in change.tasks if other.kind == task.kind)
    ids_by_step = ticks_of(row, all_tasks(plan))
    ids = [pk for step in steps_by_task[task.key] for pk in ids_by_step.get(step.number, ())]
    former_day = done_tasks(row, plan, change)[key].date()
    outdated = records_of(row).filter(
        Q(ended_at__date__gt=day) | Q(ended_at__date=former_day), pk__in=ids
    )
    marks = list(outdated)
    outdated.delete()  # Records never change, because documents are cached by their IDs.
    end_of_day = min(timezone.make_aware(datetime.combine(day, time.max)), timezone.now())
    for mark in marks:
        mark.pk, mark.started_at, mark.ended_at = None, end_of_day, end_of_day
    StepRecord.objects.bulk_create(marks)

    ended_at = done_tasks(row, plan, change).get(key)
    if ended_at is None or ended_at.date() != day:
        raise LoggedDayError
    text = (
        f"corrected the completion date of “{task.title}” from {formatting.date(former_day)} to "
        f"{formatting.date(day)}"
    )
    audit.record(team=row.team, kind="evidence.corrected", text=text, by=by, plan=row)


def _steps_by_task(row: PlanRow, plan: Plan, change: ChangePlan) -> dict[str, list[Task]]:
    recorded = attempts(row)
    if not recorded:
        return {}
    results = []
    for index, stage in enumerate(step_progress(same_work(plan), recorded)):
        for progress in stage.tasks:
            if progress.step and progress.step.is_handover:  # It has a later date than its task.
                continue
            if plan.is_change:
                results.append((change.tasks[index].key, progress))
            elif progress.step:
                results.append((progress.step.task_key, progress))
    return by_key(results)

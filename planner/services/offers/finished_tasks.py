"""Reads the finished tasks, which move the dates of all that follow them."""

from collections.abc import Mapping
from datetime import timedelta

from django.utils import timezone

from planner.engine.change_plan import change_plan
from planner.engine.core.dates.project_dates import (
    FinishedTask,
    OfferProgress,
    OptionProgress,
    RecordedWork,
    Underway,
)
from planner.engine.core.same_work import same_work
from planner.models import Plan as PlanRow
from planner.services.build.build_records import records_of
from planner.services.build.done_tasks import task_progress
from planner.services.offers.options import clusters_of_project
from planner.services.projects.status_cache import is_over as is_project_over

MIN_HOURS_TO_RECORD = 24  # for the rest of a window's work, before it counts as left over


def recorded_progress(options: Mapping[str, PlanRow]) -> OfferProgress:
    return {key: tasks for key, row in options.items() if (tasks := option_progress(row))}


def option_progress(row: PlanRow) -> OptionProgress:
    return {name: work.finished for name, work in work_by_cluster(row).items() if work.finished}


def work_by_cluster(row: PlanRow) -> dict[str, RecordedWork]:
    """Return the work on an option's clusters, named as in ``plan_for_offer``."""
    clusters = clusters_of_project(row)
    rows = clusters if len(clusters) > 1 else {"": row}
    return {name: recorded_work(cluster) for name, cluster in rows.items()}


def finished_tasks(row: PlanRow) -> tuple[FinishedTask, ...]:
    return recorded_work(row).finished


def recorded_work(row: PlanRow) -> RecordedWork:
    if not (row.document.has_tasks and records_of(row).exists()):
        return RecordedWork()
    plan = same_work(row.document)
    window_hours = (plan.work.window.hours or 0) if plan.work.window else 0
    now = timezone.localtime().replace(tzinfo=None)
    done, started = task_progress(row, plan, change_plan(plan))
    finished = []
    for key, ended_at in done.items():
        is_over = (now - ended_at) / timedelta(hours=1) > max(window_hours, MIN_HOURS_TO_RECORD)
        finished.append(FinishedTask(key, ended_at.date(), is_over))
    if row.is_closed or row.completed_in or is_project_over(row.project):
        return RecordedWork(tuple(finished))
    return RecordedWork(tuple(finished), Underway(now.date(), tuple(sorted(started - done.keys()))))

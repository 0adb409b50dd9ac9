"""Finds the dates that a project's tasks follow. They are all that guests learn of the offer."""

from bisect import bisect_left

from django.utils import timezone

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.dating import (
    current_dates,
    first_entered_day,
    short_notice_dates,
)
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.models import Plan as PlanRow
from planner.services.build.build_records import records_of
from planner.services.offers.finished_tasks import recorded_work
from planner.services.offers.options import clusters_of_project
from planner.services.offers.schedule import offered_dates
from planner.services.plans.revisions import plan_as_of


def project_dates(row: PlanRow, offered: ProjectDates | None = None) -> ProjectDates | None:
    """Return the ``planned_dates`` together with the tasks that are finished."""
    return _dates(row, offered, with_progress=True)


def dates_after_edit(row: PlanRow, edited: Plan) -> ProjectDates | None:
    """Return the ``project_dates`` for a plan whose window or closed days are not saved yet."""
    has_new_start = first_entered_day(edited) != first_entered_day(row.document)
    if has_new_start and not (offered_dates(row) or records_of(row).exists()):
        return short_notice_dates(edited, timezone.localdate())
    return project_dates(row)


def planned_dates(row: PlanRow, offered: ProjectDates | None = None) -> ProjectDates | None:
    """Return the dates of the published proposal or else the draft, unless ``offered`` has them.

    Without either, return None if the plan's own dates can be kept. A project's later clusters get
    dates that leave time for the earlier ones.
    """
    return _dates(row, offered, with_progress=False)


def _dates(
    row: PlanRow, offered: ProjectDates | None, *, with_progress: bool
) -> ProjectDates | None:
    if not row.document.has_tasks:
        return None
    clusters = list(clusters_of_project(row).values())
    clusters = [row if other == row else other for other in clusters] if row in clusters else [row]
    plans = [cluster.document for cluster in clusters]
    dates = offered or offered_dates(row) or _start_at_short_notice(clusters[0])
    is_dated = dates or any(map(first_entered_day, plans))
    progress = list(map(recorded_work, clusters)) if with_progress and is_dated else []
    if dates is None and any(map(any, progress)) and (start := change_plan(plans[0]).starts_on):
        dates = ProjectDates(start)
    return current_dates(plans, dates, progress)[clusters.index(row)]


def _start_at_short_notice(row: PlanRow) -> ProjectDates | None:
    """Start on the day when the first date was entered, if the preparation would precede that day.

    Starting today instead would postpone work that is under way, day after day.
    """
    plan = row.document
    first_day = first_entered_day(plan)
    start = change_plan(plan).starts_on if first_day else None
    if not (first_day and start) or start >= timezone.localdate():
        return None
    saves = list(row.revisions.order_by("number").values_list("number", "made_at"))
    index = bisect_left(
        saves,
        True,
        hi=len(saves) - 1,
        key=lambda save: first_entered_day(plan_as_of(row, save[0], plan)) == first_day,
    )
    _, entered_at = saves[index]
    entered_on = timezone.localdate(entered_at)
    was_under_way = records_of(row).filter(ended_at__lte=entered_at).exists()
    return None if was_under_way else short_notice_dates(plan, entered_on)

"""Takes the dates that the tasks depend on from an offer's schedule."""

from planner.core.project_dates import ProjectDates
from planner.offers.clauses import Clause
from planner.offers.schedule import Calendar
from planner.offers.stored_texts import phase_clause

IMPLEMENTATION = (Clause.IMPLEMENTATION, Clause.CHANGED)


def task_dates(schedule: Calendar) -> ProjectDates:
    """Return the dates. Work that needs no purchase can begin during the delivery phase."""
    work_starts = []
    for planned in schedule.phases:
        phase = planned.phase
        is_work = phase.is_for("testing") or phase_clause(phase) in IMPLEMENTATION
        if is_work or phase.is_for("delivery"):
            work_starts.append(planned.start)
    return ProjectDates(
        start=schedule.start,
        delivery=schedule.delivery.end if schedule.delivery else None,
        work_from=min(work_starts, default=None),
        waves_from=schedule.move_from if schedule.move_until else None,
    )

"""The client's own work on backups, and the days by which it is due."""

from collections.abc import Iterator

from planner.engine.change_plan import dated_tasks
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, join_names
from planner.engine.core.workload.backup import sells_backup
from planner.engine.documents.acceptance.conditions import declines_backup
from planner.engine.documents.build_steps.migration.conversion.tools import rehearsed_waves
from planner.engine.documents.prerequisites.model import Prerequisite, ask_for, during_build, need

MAX_DAYS = 6  # The schedule dates the other waves.


def backup_system(plan: Plan, dates: ProjectDates | None) -> Iterator[Prerequisite]:
    if sells_backup(plan) or declines_backup(plan):
        return
    product, day = plan.operations.backup_product, _end_of_build(plan, dates)
    yield from during_build(
        need(
            "A backup system with storage for the backups is ready for the acceptance tests",
            f"The tests end on {day}." if day else "",
            f"The plan specifies {product}." if product else ask_for("Product"),
            facts=("OPS-14",),
        )
    )


def _end_of_build(plan: Plan, dates: ProjectDates | None) -> str:
    for task in dated_tasks(plan, dates).tasks if plan.has_tasks else ():
        if task.kind == "build_cluster" and task.ends_on:
            return date(task.ends_on)
    for milestone in dates.milestones if dates else ():
        if milestone.key == "build":
            return date(milestone.last)
    return ""


def rehearsals(plan: Plan, dates: ProjectDates | None) -> Iterator[Prerequisite]:
    waves = rehearsed_waves(plan, dated_tasks(plan, dates)) if plan.moves_from_hosts else []
    if not waves:
        return
    days = dict.fromkeys(date(wave.starts_on) for wave in waves if wave.starts_on)
    yield from during_build(
        need(
            "Each VM's recovery has been rehearsed on the new cluster before its wave",
            f"The waves start on {join_names(days, MAX_DAYS)}." if days else "",
        )
    )

"""Plan classes for the consultant's own decisions about how the work is carried out.

Tasks and steps are calculated, so these classes refer to them by their keys. A key that matches
nothing is valid, because a change of the design must not lose what somebody wrote.
"""

from typing import Annotated, Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Count,
    Date,
    FreeText,
    Name,
    Number,
    TimeOfDay,
    Title,
    WholeNumber,
)
from planner.engine.schema.migration import Method

MAX_TEXT_LENGTH = 2_000
MAX_STEP_NAME_LENGTH = 100
MAX_MINUTES = 30 * 24 * 60
MAX_COPY_RATE = 100_000  # GB per hour
MAX_ADDITIONS = 50  # own tasks, and as many own steps
MAX_CLOSED_DATES = 200
MAX_EDITS = 500  # edited tasks, and as many notes on steps

FIRST_WINDOW = "window"  # in place of a wave's name in ``OwnWork.brought_forward``
OwnText = Annotated[str, FreeText(max_length=MAX_TEXT_LENGTH)]
StepName = Annotated[str, FreeText(min_length=1, max_length=MAX_STEP_NAME_LENGTH)]
Minutes = Annotated[int, WholeNumber(1, MAX_MINUTES)]
CopyRate = Annotated[int, WholeNumber(1, MAX_COPY_RATE)]
Weekday = Literal["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]
StatedDowntime = Literal["none", "some", "all"]
Neighbor = Literal["previous", "next"]
UpgradeMethod = Literal["in_place", "reinstall"]


@plan_model
class MaintenanceWindow:
    days: tuple[Weekday, ...] = optional("Days", default=(), added=True)
    starts: TimeOfDay | None = optional("Start time", added=True)
    hours: Number | None = optional("Length", unit="hours", added=True)
    first_day: Date | None = optional("Earliest date", added=True)
    holds_all_work: bool | None = optional("All work takes place in the window", added=True)
    holds_waves: bool | None = optional("All waves take place in the window", added=True)
    spares_working_hours: bool | None = optional(
        "Long waves avoid working hours",
        "A wave that exceeds the window gets the weekday that costs the fewest working hours.",
        added=True,
    )


@plan_model
class ClosedDates:
    """Days on which no work is done. Without ``last_day``, it is a single day."""

    name: Title = required("Closed dates", added=True)
    first_day: Date = required("First day", added=True)
    last_day: Date | None = optional("Last day", added=True)


@plan_model
class TaskEdit:
    """Changes to the task whose key is ``name``. ``title`` names that task once it is gone."""

    name: Name = required("Task", added=True)
    title: Title | None = optional("Title", added=True)
    note: OwnText | None = optional("Note", added=True)
    minutes: Minutes | None = optional("Duration", unit="minutes", added=True)
    downtime: StatedDowntime | None = optional("Downtime", added=True)
    done_by: Title | None = optional("Done by", added=True)
    omitted_because: OwnText | None = optional("Reason for leaving it out", added=True)
    window_of: Neighbor | None = optional("Shared window", added=True)
    note_in_plan_only: bool | None = optional("The proposal omits the note", added=True)


@plan_model
class OwnTask:
    """A task that follows the one whose key is ``after``.

    Its own key depends on ``name``, which is also its title until ``title`` rewords it.
    """

    name: Title = required("Own task", added=True)
    title: Title | None = optional("Title", added=True)
    after: Name | None = optional("Preceding task", added=True)
    text: OwnText | None = optional("Instructions", added=True)
    minutes: Minutes | None = optional("Duration", unit="minutes", added=True)
    downtime: StatedDowntime | None = optional("Downtime", added=True)
    done_by: Title | None = optional("Done by", added=True)
    window_of: Neighbor | None = optional("Shared window", added=True)


@plan_model
class StepNote:
    """A note on the step whose key is ``name``. ``title`` names that step once it is gone."""

    name: Name = required("Step", added=True)
    title: Title | None = optional("Title", added=True)
    note: OwnText | None = optional("Note", added=True)


@plan_model
class OwnStep:
    """A step that follows the one whose key is ``after``.

    ``name`` identifies it in recorded progress, and stays the same when ``title`` is reworded.
    """

    name: StepName = required("Own step", added=True)
    title: Title | None = optional("Title", added=True)
    after: Name | None = optional("Preceding step", added=True)
    text: OwnText | None = optional("Instructions", added=True)
    commands: OwnText | None = optional("Commands", added=True)
    check: OwnText | None = optional("Check", added=True)
    on_each_node: bool | None = optional("On each node", added=True)


@plan_model
class FixedWave:
    """A wave that is not regrouped. Its task has the key ``move_vms.<name>``.

    ``vms`` are single VMs, such as ``RDS-3``. A handover has ``volumes`` instead, because it moves
    whichever VMs are on them. With ``keeps_date``, ``not_before`` is an agreed date, which holds on
    any weekday unless it is closed, or precedes the delivery or an earlier wave. A ``method``
    overrules that of the migration.
    """

    name: Name = required("Wave", added=True)
    vms: tuple[Name, ...] = optional("VMs", default=(), added=True)
    volumes: tuple[Name, ...] = optional("Volumes", default=(), added=True)
    not_before: Date | None = optional("Earliest date", added=True)
    keeps_date: bool | None = optional("The date is agreed", added=True)
    method: Method | None = optional("Method", added=True)


@plan_model
class StartedTurn:
    """The build, a wave or a kept host whose task keeps its place, because the work has reached it.

    ``name`` is the task's key. ``vms`` are those that the tasks assumed to run on the ``host``.
    ``free_servers`` counts the build's nodes that were not existing hosts.
    """

    name: Name = required("Task", added=True)
    host: Name | None = optional("Existing host", added=True)
    free_servers: Count | None = optional("Servers other than kept hosts", added=True)
    vms: tuple[Name, ...] = optional("VMs", default=(), added=True)


MAX_ITEMS: dict[type, int] = {
    ClosedDates: MAX_CLOSED_DATES,
    TaskEdit: MAX_EDITS,
    OwnTask: MAX_ADDITIONS,
    StepNote: MAX_EDITS,
    OwnStep: MAX_ADDITIONS,
}


@plan_model
class OwnWork:
    window: MaintenanceWindow | None = optional("Maintenance window", added=True)
    order: tuple[Name, ...] = optional("Order of the tasks", default=(), added=True)
    edits: tuple[TaskEdit, ...] = optional("Edited tasks", default=(), added=True)
    additions: tuple[OwnTask, ...] = optional("Own tasks", default=(), added=True)
    step_notes: tuple[StepNote, ...] = optional("Notes on steps", default=(), added=True)
    steps: tuple[OwnStep, ...] = optional("Own steps", default=(), added=True)
    upgrade_method: UpgradeMethod | None = optional("Upgrade method", added=True)
    copy_gb_per_hour: CopyRate | None = optional("Copy rate", unit="GB per hour", added=True)
    waves: tuple[FixedWave, ...] = optional("Fixed waves", default=(), added=True)
    retire_dropped_vms: bool | None = optional("Retire dropped VMs", added=True)
    closed: tuple[ClosedDates, ...] = optional("Closed dates", default=(), added=True)
    holidays: Name | None = optional("Public holidays", "Example: DE-BY.", added=True)
    turns: tuple[StartedTurn, ...] = optional("Started tasks", default=(), added=True)
    brought_forward: tuple[Name, ...] = optional("Dates brought forward", default=(), added=True)
    even_waves: bool | None = optional(
        "Even waves",
        "New migrations and replacements have this setting. Other plans keep their tasks.",
        added=True,
    )
    temporary_witness: bool | None = optional("Temporary witness", added=True)

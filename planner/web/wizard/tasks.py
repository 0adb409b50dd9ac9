"""The change plan as the wizard's last step: its tasks, and the cluster during one of them."""

from typing import Any

from planner.analysis.new_cluster import SEPARATE_STORAGE, new_cluster_cause
from planner.change_plan import ChangePlan, Task, change_plan
from planner.change_plan.drawing import task_drawing
from planner.change_plan.editing import with_suggestions
from planner.change_plan.keys import own_key
from planner.change_plan.remaining_findings import after_work
from planner.change_plan.timetable import Period
from planner.change_plan.unused_edits import own_work_warnings, stray_edits, stray_tasks
from planner.change_plan.waits import wait_statements
from planner.change_plan.work import Own
from planner.core.formatting import hours
from planner.documents.chapters.resilience import capitalize, in_words
from planner.rules import Report
from planner.rules.problems import problems
from planner.web.wizard.new_cluster import board_context, new_cluster_headline

MAX_NAMED_VMS = 12


def tasks_context(report: Report, selection: str, *, can_regroup: bool) -> dict[str, Any]:
    work = change_plan(report.plan)
    own_work = report.plan.work
    has_own_values = with_suggestions(own_work).edits != own_work.edits
    context: dict[str, Any] = {
        "work": work,
        "headline": _headline(work),
        "task_warnings": list(own_work_warnings(work, own_work)),
        "stray_edits": stray_edits(work, own_work),
        "stray_tasks": [(own_key(own), own) for own in stray_tasks(work, own_work)],
        "has_own_values": has_own_values,
        "can_regroup": can_regroup,
        "has_resets": bool(own_work.order) or has_own_values or can_regroup,
        "remaining": [
            problem for problem in problems(report.plan, after_work(report)) if problem.is_fault
        ],
    }
    if not work.tasks:
        return context
    task = _selected_task(work, selection)
    if work.new_cluster:
        context |= board_context(work, task)
        context["new_cluster_cause"] = new_cluster_cause(report.plan) or SEPARATE_STORAGE
    else:
        context["cluster"], context["drawing"] = task_drawing(task)
    return context | {
        "duration": in_words(round(work.minutes / 60) or 1, "hour"),
        "wait_statements": wait_statements(work),
        "task_groups": _groups(work),
        "selected": task,
        "task_duration": hours(task.minutes / 60) if task.is_duration_known else "Unknown",
        "task_details": _details(task),
        "stopped_vms": work.describe_vms(task.stopped_vms, MAX_NAMED_VMS),
    }


def _groups(work: ChangePlan) -> list[tuple[Period | None, list[Task]]]:
    if work.timetable is None:
        return [(None, list(work.tasks))]
    return [
        (period, [work.tasks[number - 1] for number in period.task_numbers])
        for period in work.timetable.periods
    ]


def _details(task: Task) -> list[tuple[str, str]]:
    details = {
        "Done by": task.done_by,
        "Instructions": task.work.instructions if isinstance(task.work, Own) else "",
        "Your note": task.note,
    }
    return [(label, text) for label, text in details.items() if text]


def _extent(work: ChangePlan) -> str:
    """Count the maintenance windows, as in "Two Sundays", or else the tasks."""
    if work.timetable and work.timetable.windows:
        days = work.timetable.window.days
        noun = days[0].capitalize() if len(days) == 1 else "maintenance window"
        return capitalize(in_words(len(work.timetable.windows), noun))
    return capitalize(in_words(len(work.tasks), "task"))


def _headline(work: ChangePlan) -> str:
    if work.is_blocked:
        return "This change cannot be made as planned"
    if not work.tasks:
        return "There is nothing to do yet"
    if work.new_cluster:
        return new_cluster_headline(work)
    change = work.without_full_validation
    downtimes = {
        "none": "only validation stops VMs" if work.full_validation else "no VM has to stop",
        "some": f"{in_words(len(change.stopped_vms), 'VM has', 'VMs have')} to stop",
        "all": "all VMs have to stop",
        "unknown": "the downtime is unknown",
    }
    if work.processor_caveat and not work.full_validation:
        downtimes["none"] = "VMs may need a restart"
    if change.memory_to_free_gib or change.stops_unnamed_vms:
        downtimes["some"] = "some VMs have to stop"
    condition = " after the repairs" if work.preparation.repairs else ""
    return f"{_extent(work)}, and {downtimes[change.downtime]}{condition}"


def _selected_task(work: ChangePlan, selection: str) -> Task:
    """Return the task with this number or key, or else the repairs or what affects the VMs most."""
    for task in work.tasks:
        if selection in (str(task.number), task.key):
            return task
    if work.preparation.repairs:
        return work.tasks[0]
    return max(
        work.without_full_validation.tasks,
        key=lambda task: (
            task.downtime != "none",
            task.drain is not None or task.kind == "move_vms",
            task.kind != "prepare",
        ),
    )

"""The change plan as the wizard's last step: its tasks, and the cluster during one of them."""

from typing import Any
from urllib.parse import urlencode

from django.http import QueryDict

from planner.engine.analysis.new_cluster import SEPARATE_STORAGE, new_cluster_cause
from planner.engine.change_plan import ChangePlan, ProjectDates, Task, dated_tasks
from planner.engine.change_plan.drawing import task_drawing
from planner.engine.change_plan.edits.editing import with_suggestions
from planner.engine.change_plan.edits.keys import TYPED_REPAIR, own_key
from planner.engine.change_plan.edits.unused_edits import (
    own_work_warnings,
    stray_edits,
    stray_tasks,
    unknown_vms,
)
from planner.engine.change_plan.new_cluster.copying import storage_rate
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.remaining_findings import after_work
from planner.engine.change_plan.schedule.deadlines import deadline_warnings
from planner.engine.change_plan.schedule.waits import wait_statements
from planner.engine.change_plan.work import Own
from planner.engine.core.hardware.witness import may_need_temporary_witness, wants_temporary_witness
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours, join_names
from planner.engine.documents.chapters.design.resilience import capitalize, in_words
from planner.engine.rules.problems import problems
from planner.services.build.done_tasks import done_tasks
from planner.services.offers.date_warnings import date_warnings
from planner.services.plans.started_waves import has_waves_to_free, wave_progress
from planner.services.plans.typed_fault import typed_fault
from planner.services.projects.project_dates import project_dates
from planner.services.projects.status_cache import is_project_closed
from planner.web.design.result.new_cluster import board_context, new_cluster_headline
from planner.web.design.tasks.migration import migration_context, migration_headline
from planner.web.design.tasks.task_list import (
    find_task,
    hidden_waves,
    shortened_groups,
    task_groups,
)
from planner.web.design.waves.wave_form import WaveForm
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan

MAX_NAMED_VMS = 12


def tasks_context(request: PageRequest, opened: OpenedPlan) -> dict[str, Any]:
    plan, own_work = opened.plan, opened.plan.work
    dates = project_dates(opened.row)
    work = dated_tasks(plan, dates)
    has_own_values = with_suggestions(own_work).edits != own_work.edits
    can_regroup = has_waves_to_free(opened.row, plan)
    context: dict[str, Any] = {
        "work": work,
        "headline": migration_headline(work) if plan.moves_from_hosts else _headline(work),
        "date_warnings": [] if opened.is_guest else date_warnings(opened.row),
        "task_warnings": [
            *(() if is_project_closed(opened.row.project) else deadline_warnings(plan, work)),
            *own_work_warnings(work, own_work),
            *_unknown_vm_warning(work, plan),
        ],
        "stray_edits": stray_edits(work, own_work),
        "stray_tasks": [(own_key(own), own) for own in stray_tasks(work, own_work)],
        "has_own_values": has_own_values,
        "can_regroup": can_regroup,
        "has_resets": bool(own_work.order) or has_own_values or can_regroup,
    }
    if plan.is_change:
        remaining = problems(plan, after_work(opened.report))
        context["remaining"] = [problem for problem in remaining if problem.is_fault]
    if not work.tasks:
        return context
    search = request.GET.get("find", "").strip()
    found = find_task(work, search) if search else None
    task = found or _selected_task(work, request.GET.get("task", ""))
    hidden = hidden_waves(work, task)
    if isinstance(task.work, MoveVms):
        context |= _wave_context(opened, dates, task.work)
        context["rollback_deadline"] = work.rollback_deadline(task)
    return context | {
        **_drawing_context(plan, work, task),
        "validation": work.full_validation or work.omitted_validation,
        "offers_temporary_witness": may_need_temporary_witness(plan)
        and plan.quorum.witness.type == "disk",
        "wants_temporary_witness": wants_temporary_witness(plan.baseline or plan, plan.work),
        "wait_statements": wait_statements(work),
        "task_groups": list(shortened_groups(task_groups(plan, work, dates), hidden, task)),
        "done_tasks": done_tasks(opened.row, plan, work),
        "is_list_shortened": bool(hidden),
        "search": search,
        "is_search_missed": bool(search) and found is None,
        "selected": task,
        "task_duration": hours(task.minutes / 60) if task.is_duration_known else "Unknown",
        "copy_rate": _copy_rate(task),
        "task_details": _details(task, opened),
        "stopped_vms": work.describe_vms(task.stopped_vms, MAX_NAMED_VMS),
    }


def _drawing_context(plan: Plan, work: ChangePlan, task: Task) -> dict[str, Any]:
    if plan.moves_from_hosts:
        return migration_context(plan, work, task)
    if work.new_cluster:
        cause = new_cluster_cause(plan) or SEPARATE_STORAGE
        return board_context(work, task) | {"new_cluster_cause": cause}
    cluster, drawing = task_drawing(task)
    return {"cluster": cluster, "drawing": drawing}


def _unknown_vm_warning(work: ChangePlan, plan: Plan) -> list[str]:
    names = [name for _, names in unknown_vms(work, plan.work) for name in names]
    if not names:
        return []
    return [
        f"No task moves {join_names(names)}, which a wave lists but the workload does not. If that "
        "is a mistake, correct the VMs on the Workload step."
    ]


def _wave_context(opened: OpenedPlan, dates: ProjectDates | None, wave: MoveVms) -> dict[str, Any]:
    query = QueryDict(urlencode({"key": wave.key}))
    progress = wave_progress(opened.row)
    form = WaveForm(None, query=query, plan=opened.plan, dates=dates, progress=progress)
    return {
        "wave": wave,
        "wave_vms": form.change.describe_wave(wave),
        "wave_form": form,
    }


def _copy_rate(task: Task) -> int | None:
    if isinstance(task.work, MoveVms) and task.work.data_gib:
        return task.work.gb_per_hour
    if task.kind == "move_storage":
        return storage_rate(task.after)
    return None


def _details(task: Task, opened: OpenedPlan) -> list[tuple[str, str]]:
    details = {
        "Reported fault": typed_fault(opened.row) if task.key == TYPED_REPAIR else "",
        "Date": task.when,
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
    if work.omitted_validation:
        downtimes["none"] += " unless you validate the disks"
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
    if work.keeps_hosts and work.point_of_no_return:
        return work.point_of_no_return
    return max(
        work.without_full_validation.tasks,
        key=lambda task: (
            task.downtime != "none",
            task.drain is not None or task.kind == "move_vms",
            task.kind != "prepare",
        ),
    )

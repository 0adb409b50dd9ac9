"""The requests with which a consultant moves, edits and adds the tasks of a change plan."""

from dataclasses import replace
from itertools import pairwise
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.change_plan import ChangePlan, Task, change_plan
from planner.engine.change_plan.edits.editing import (
    ForbiddenMoveError,
    move_task,
    with_full_validation,
    with_suggestions,
)
from planner.engine.core.caching import copy_cached
from planner.engine.core.plan import Plan
from planner.engine.schema import OwnWork
from planner.models import Plan as PlanRow
from planner.services.plans.started_waves import started_turns
from planner.services.plans.stored_plan import snapshot
from planner.web.design.tasks.appliances import confirm_vms, save_appliance_choice
from planner.web.design.tasks.migration_form import MigrationForm
from planner.web.design.tasks.task_forms import TaskForm
from planner.web.http.leaving import requested_url
from planner.web.http.requests import PageRequest
from planner.web.parts.own_work import render_form, save_form, save_work
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_version,
    recoverable_form_page,
)
from planner.web.parts.stale_work import SeenRevision, current_form
from planner.web.parts.wizard_steps.steps import tasks_step

ROUTES_BY_ORIGIN = {"move": "plan-waves", "costs": "plan-proposal-costs"}
NEIGHBOR_CHANGED = (
    "The task was not moved, because the tasks changed after you opened the page. Check their "
    "order, and try again."
)


def tasks_url(row: PlanRow, **query: str) -> str:
    given = {name: value for name, value in query.items() if value}
    return reverse("plan-wizard", args=[row.code, tasks_step(row.document).slug], query=given)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, form_class: type[TaskForm]) -> HttpResponse:
    opened = open_plan(request, code)
    is_post = request.method == "POST"
    if not (is_post or opened.editable or form_class.is_in_navigation):
        raise Http404
    if not _applies(form_class, opened.plan):
        return redirect(tasks_url(opened.row))

    def build_form(data: QueryDict | None, *, query: QueryDict, plan: Plan) -> TaskForm:
        return form_class(data, query=query, plan=plan)

    form = current_form(request, opened, build_form)
    if form is None:
        return redirect(tasks_url(opened.row))
    if is_post and save_form(request, opened, form):
        url = requested_url(request, opened.row)
        return redirect(url or _back_url(request, opened, form.task_key))
    back_url = _back_url(request, opened, form.task_key or form.initial["after"] or "")
    return render_form(request, opened, form, back_url)


def _applies(form_class: type[TaskForm], plan: Plan) -> bool:
    if form_class is MigrationForm:
        return plan.moves_from_hosts
    return plan.has_tasks


def _back_url(request: PageRequest, opened: OpenedPlan, task_key: str) -> str:
    if route := ROUTES_BY_ORIGIN.get(request.GET.get("from", "")):
        return reverse(route, args=[opened.row.code])
    return tasks_url(opened.row, task=task_key)


@plan_page
@require_POST
def order(request: PageRequest, code: UUID) -> HttpResponse:
    """Save one of the choices that the list of tasks offers, such as moving a task."""
    opened = open_plan(request, code)
    seen = SeenRevision(opened, read_version(request, opened.row))
    if request.POST.get("reset") == "order":
        _save(request, opened, replace(seen.plan.work, order=()), "The suggested order is back.")
    elif request.POST.get("reset") == "all":
        message = "The suggested order, values and tests are back. Your notes and tasks were kept."
        _save(request, opened, with_suggestions(seen.plan.work), message)
    elif request.POST.get("reset") == "waves":
        _regroup(request, opened, seen.plan.work)
    elif "validation" in request.POST:
        is_selected = "validates" in request.POST
        work = with_full_validation(seen.plan.work, is_selected=is_selected)
        message = f"The full validation is {'included' if is_selected else 'left out'}."
        _save(request, opened, work, message)
        return redirect(f"{tasks_url(opened.row)}#validates")
    elif "witness" in request.POST:
        is_selected = "temporary_witness" in request.POST
        work = replace(seen.plan.work, temporary_witness=is_selected)
        message = f"The temporary witness is {'included' if is_selected else 'left out'}."
        _save(request, opened, work, message)
        return redirect(f"{tasks_url(opened.row)}#temporary_witness")
    elif "retire" in request.POST or "migrate" in request.POST:
        save_appliance_choice(request, opened)
    elif "confirm_vms" in request.POST:
        confirm_vms(request, opened)
    elif (direction := request.POST.get("move", "")) in ("earlier", "later"):
        return _move(request, opened, seen, direction)
    return redirect(tasks_url(opened.row))


def _regroup(request: PageRequest, opened: OpenedPlan, work: OwnWork) -> None:
    """Free all waves. Saving fixes those with progress or edits again."""
    message = "The waves without progress or edits are no longer fixed."
    if any(wave.not_before for wave in work.waves):
        message += " Their earliest dates were removed."
    is_saved = _save(request, opened, replace(work, waves=()), message)
    if is_saved and snapshot(opened.row) == opened.plan:
        messages.info(
            request, "Nothing was regrouped, because every fixed wave has progress or edits."
        )


def _move(
    request: PageRequest, opened: OpenedPlan, seen: SeenRevision, direction: str
) -> HttpResponse:
    """Show the task that now stops more VMs, or else keep the focus for the next move."""
    change = change_plan(opened.plan)
    seen_key = request.POST.get("key", "")
    task = change.find(seen.follow(seen_key) or "")
    if task is None:
        messages.error(request, f"Nothing was moved. {seen.loss(seen_key)}")
        return redirect(tasks_url(opened.row))
    seen_neighbor = _neighbor_key(change_plan(seen.plan), seen_key, direction)
    if seen.follow(seen_neighbor) != _neighbor_key(change, task.key, direction):
        messages.error(request, NEIGHBOR_CHANGED)
        return redirect(tasks_url(opened.row, task=task.key))
    try:
        moved = move_task(
            opened.plan,
            task,
            is_earlier=direction == "earlier",
            started=started_turns(opened.row, opened.plan),
        )
    except ForbiddenMoveError as error:
        messages.error(request, f"The task was not moved. {error}")
        return redirect(tasks_url(opened.row, task=task.key))
    message, level = f"“{task.title}” was moved {direction}.", messages.SUCCESS
    if worse := _with_more_downtime(change, change_plan(moved)):
        message += f" {ChangePlan(tasks=worse).downtime_statement}"
        level = messages.WARNING
    is_saved = _save(request, opened, moved.work, message, level, opened.row.version)
    if (stored := snapshot(opened.row)) == moved:  # The next page needs the same simulation.
        copy_cached(change_plan, moved, stored)
    if worse:
        return redirect(tasks_url(opened.row, task=worse[0].key))
    return redirect(tasks_url(opened.row, task=task.key, moved=direction if is_saved else ""))


def _neighbor_key(change: ChangePlan, key: str, direction: str) -> str:
    """Return the key of the task with which another would change places, or "" at either end."""
    keys = [task.key for task in change.tasks]
    neighbors = dict(pairwise(reversed(keys) if direction == "earlier" else keys))
    return neighbors.get(key, "")


def _with_more_downtime(before: ChangePlan, after: ChangePlan) -> tuple[Task, ...]:
    worse = []
    for task in after.tasks:
        old = before.find(task.key)
        is_new = task.downtime != "none" and (old is None or old.downtime == "none")
        is_in_doubt = old and task.downtime == "unknown" and old.downtime != "unknown"
        if is_new or is_in_doubt or (old and len(task.stopped_vms) > len(old.stopped_vms)):
            worse.append(task)
    return tuple(worse)


def _save(
    request: PageRequest,
    opened: OpenedPlan,
    work: OwnWork,
    message: str,
    level: int = messages.SUCCESS,
    version: int | None = None,
) -> bool:
    is_saved = save_work(
        request, opened, forms.Form({}), lambda _: work, message, level, version=version
    )
    if not is_saved:
        messages.error(request, "Someone else has just changed these tasks. Please try again.")
    return is_saved

"""The request that saves a wave's VMs and date, or shows them again with what to correct."""

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_http_methods

from planner.engine.change_plan import dated_tasks
from planner.engine.change_plan.new_cluster.fixed_waves import is_regrouped, planned_waves
from planner.engine.core.text.formatting import date
from planner.models import Action, Plan as PlanRow
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.shared_changes import lock_project
from planner.services.plans.started_waves import wave_progress
from planner.services.plans.wave_records import add_moved_vms
from planner.services.projects.project_dates import project_dates
from planner.web.design.tasks.task_editing import tasks_url
from planner.web.design.waves.wave_form import WaveForm
from planner.web.http.requests import PageRequest
from planner.web.parts.own_work import render_form, save_form
from planner.web.parts.plan_access import OpenedPlan, open_plan, recoverable_form_page, version_seen
from planner.web.parts.stale_work import current_form

WAVES_CHANGED = (
    "Nothing was saved, because the waves changed after you opened the page. Check your choices "
    "below, and save again."
)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code, Action.EDIT)
    is_post = request.method == "POST"
    if not is_post and not opened.editable:
        raise Http404
    if not opened.plan.has_tasks:
        return redirect(tasks_url(opened.row))
    build = partial(WaveForm, dates=project_dates(opened.row), progress=wave_progress(opened.row))
    form = current_form(request, opened, build)
    if form is None or not form.is_bound:
        return redirect(tasks_url(opened.row, task=request.GET.get("key", "")))
    if _is_outdated(request, opened, form) and not form.is_held_back:
        form.hold_back(WAVES_CHANGED)
    if is_post and _save(request, opened, form):
        saved = PlanRow.objects.get(pk=opened.row.pk)
        if reason := _unmet_date(saved, form):
            messages.warning(request, reason)
        elif saved.version == opened.row.version:
            messages.info(request, "Nothing was changed. Select another wave or date first.")
        return redirect(tasks_url(opened.row, task=_wave_to_show(form)))
    return render_form(request, opened, form, tasks_url(opened.row, task=form.task_key))


@transaction.atomic
def _save(request: PageRequest, opened: OpenedPlan, form: WaveForm) -> bool:
    """Save the waves, together with the record of any VMs that moved with a finished one."""
    if form.is_valid():
        for wave, vms in form.late_vms().items():
            lock_project(opened.row)
            add_moved_vms(row=opened.row, wave=wave, vms=vms, by=request.user)
    is_saved = save_form(request, opened, form)
    transaction.set_rollback(not is_saved)
    return is_saved


def _unmet_date(row: PlanRow, form: WaveForm) -> str:
    """Say why a wave is not in the week of the date that was just saved, or return ""."""
    wanted = form.cleaned_data.get("not_before")
    if not wanted:
        return ""
    dates = project_dates(row)
    if dates and any(task.key == form.task_key for task in dates.finished):
        return "This wave is done, so correct its date under Build > Steps."
    days = {task.key: task.starts_on for task in dated_tasks(row.document, dates).waves}
    day = days.get(form.task_key)
    if not day or (day - wanted).days < 7:
        return ""
    return (
        f"This wave cannot start before {date(day)}, because it waits for the earlier tasks and "
        "an open window. If the work is ahead of schedule, mark those tasks as done, and then "
        "save the date again."
    )


def _is_outdated(request: PageRequest, opened: OpenedPlan, form: WaveForm) -> bool:
    """Return whether a wave that the form changes has had other VMs since it was opened."""
    version = version_seen(request, opened.row, form.data.get("version", ""))
    seen = plan_as_of(opened.row, version, opened.plan)
    keys = {form.task_key, *form.targets.values()}
    return any(is_regrouped(key, seen, opened.plan) for key in keys)


def _wave_to_show(form: WaveForm) -> str:
    """Return the key of the edited wave, or of one that its VMs went to if it is now empty."""
    waves = planned_waves(form.edited_plan)
    if any(wave.key == form.task_key for wave in waves):
        return form.task_key
    moved = set(form.targets)
    return next((wave.key for wave in waves if not moved.isdisjoint(wave.vms)), "")

"""The Waves page: the waves among a plan's tasks, its applications, and their downloads."""

import math
from collections.abc import Sequence
from dataclasses import replace
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils import timezone
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.change_plan import ChangePlan, dated_tasks
from planner.engine.change_plan.task import last_day_of
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.confirmed_values import confirmed_cluster_name
from planner.engine.importers.table_export import CONTENT_TYPES
from planner.engine.schema import Application, VmSource
from planner.engine.vm_moves.choices import choices_of, source_platform
from planner.engine.vmware.listed_waves import listed_waves
from planner.engine.vmware.task_calendar import task_calendar
from planner.engine.vmware.wave_workbook import wave_workbook
from planner.services.build.done_tasks import done_tasks
from planner.services.offers.date_warnings import date_warnings
from planner.services.offers.finished_tasks import finished_tasks
from planner.services.plans.merging import FaultyPlanError, StaleSaveError
from planner.services.plans.saving import save_with_others
from planner.services.projects.project_schedule import project_schedule
from planner.services.projects.status_cache import is_project_closed
from planner.web.design.waves.application_import import application_preview, imported_applications
from planner.web.design.waves.forms import (
    MAX_APPLICATIONS,
    ApplicationForm,
    ListForm,
    without_application,
)
from planner.web.design.waves.summary import figures, host_turns, schedule_warnings
from planner.web.design.waves.timeline import timeline
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.grid.undo import message_with_undo
from planner.web.parts.list_preview import is_confirmed, posted_files, render_preview
from planner.web.parts.migration_refusals import migration_refusals
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, recoverable_form_page

MAX_SHOWN = 100  # applications listed on the page
WAVES_PER_PAGE = 20


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the waves. A POST adds, removes or imports applications, whose VMs move together."""
    opened = open_plan(request, code)
    plan = opened.plan
    is_post = request.method == "POST"
    form_data = request.POST if is_post else take_input(request)
    application_form = ApplicationForm(_data_with_field(form_data, "criticality"), plan=plan)
    list_form = ListForm(_data_with_field(form_data, "rows"), posted_files(request) or None)
    removal_form = forms.Form({})
    applications = choices_of(plan).applications

    if is_post and plan.moves_from_hosts:
        is_saved = False
        if "remove" in request.POST:
            kept = without_application(applications, request.POST["remove"])
            is_saved = _save(request, opened, removal_form, kept, "The application was removed.")
        elif application_form.is_valid():
            added = application_form.added_to(applications)
            is_saved = _save(request, opened, application_form, added, "The application was saved.")
        elif list_form.is_valid() and is_confirmed(request):
            is_saved = _import_list(request, opened, list_form)
        elif list_form.is_valid():
            preview = application_preview(opened.row, plan, list_form.listed)
            return render_preview(request, preview, opened.row)
        if is_saved:
            return redirect("plan-waves", code)

    all_forms = (application_form, list_form, removal_form)
    context = {
        "row": opened.row,
        "plan": plan,
        "editable": opened.editable,
        "application": application_form,
        "list_form": list_form,
        "wrong": next((form for form in all_forms if form.errors), None),
        "applications": applications[:MAX_SHOWN],
        "application_count": len(applications),
        "from_vmware": source_platform(plan) == "vmware",
    }
    return render(request, "design/waves/waves.html", context | _waves_context(request, opened))


def _data_with_field(form_data: QueryDict | None, field: str) -> QueryDict | None:
    """Return the data only if it has ``field``, which tells which of the forms was submitted."""
    return form_data if form_data and field in form_data else None


def _waves_context(request: PageRequest, opened: OpenedPlan) -> dict[str, object]:
    plan, schedule = opened.plan, project_schedule(opened.row)
    change = dated_tasks(plan, schedule.dates) if plan.has_tasks else ChangePlan()
    vm_count = sum(len(wave.vms) for wave in change.vm_moves)
    if not vm_count:
        return {"change": change, "refusals": migration_refusals(plan)}
    warnings = [] if is_project_closed(opened.row.project) else schedule_warnings(plan, change)
    waves = listed_waves(change)
    done = done_tasks(opened.row, plan, change)
    blocked_waves = [
        wave.number for wave in waves if wave.work.is_blocked and wave.task.key not in done
    ]
    return {
        "change": change,
        "vm_count": vm_count,
        "waves": Paginator(waves, WAVES_PER_PAGE).get_page(request.GET.get("page")),
        "turns": list(host_turns(change)),
        "done_tasks": done,
        "blocked_waves": blocked_waves,
        "first_blocked_page": math.ceil(min(blocked_waves, default=1) / WAVES_PER_PAGE),
        "last_day": last_day_of(change.waves),
        "warnings": list(warnings),
        "date_warnings": [] if opened.is_guest else date_warnings(opened.row, schedule),
        "timeline": timeline(change, None if opened.is_guest else schedule.phases),
        "figures": list(figures(change)),
    }


def _import_list(request: PageRequest, opened: OpenedPlan, form: ListForm) -> bool:
    old = choices_of(opened.plan).applications
    new = imported_applications(opened.plan, form.listed.vms)
    changes = pluralize(len(set(new) - set(old)), "application")
    return _save(request, opened, form, new, f"The list was imported with changes to {changes}.")


def _save(
    request: PageRequest,
    opened: OpenedPlan,
    form: forms.BaseForm,
    applications: Sequence[Application],
    message: str,
) -> bool:
    """Save the applications, or else add the reason to ``form`` and return False."""
    old = choices_of(opened.plan)
    if len(applications) > max(MAX_APPLICATIONS, len(old.applications)):
        limit = f"A plan can have at most {MAX_APPLICATIONS:,} applications."
        form.add_error(None, f"{limit} Remove or combine some of them.")
        return False
    new = replace(old, applications=tuple(applications))
    plan = with_migration(opened.plan, new)
    try:
        saved = save_with_others(
            row=opened.row, plan=plan, version=opened.row.version, by=request.user, is_derived=True
        )
    except StaleSaveError:
        form.add_error(None, "Someone else has just changed the applications. Please try again.")
        return False
    except FaultyPlanError as error:
        form.add_error(None, f"An application {error.references[0].message}.")
        return False
    if saved.made_revision:
        message_with_undo(request, saved.row, message)
    else:
        messages.info(request, "The applications are unchanged.")
    return True


@plan_page
@require_safe
def download(request: PageRequest, code: UUID, form: str) -> HttpResponse:
    """Download the waves as a workbook, or the schedule as a calendar, as ``form`` says."""
    opened = open_plan(request, code)
    dates = project_schedule(opened.row).dates
    milestones = dates.milestones if dates else ()
    plan = opened.plan if form == "ics" and milestones else _as_migration(opened.plan)
    change = dated_tasks(plan, dates if opened.plan.has_tasks else None)
    if form == "ics" and not (change.tasks or milestones):  # An empty calendar file is invalid.
        messages.info(request, "There are no tasks to add to a calendar yet.")
        return redirect("plan-waves", code)
    if form == "ics":
        data = task_calendar(
            change, str(code), timezone.now(), milestones, job=_job_name(opened.plan)
        )
        content_type = "text/calendar; charset=utf-8"
    else:
        done = {task.key: task.day for task in finished_tasks(opened.row)}
        data = wave_workbook(plan, change, done)
        content_type = CONTENT_TYPES["xlsx"]
    return HttpResponse(data, content_type=content_type, headers=file_headers(f"waves.{form}"))


def _job_name(plan: Plan) -> str:
    return " ".join(filter(None, (plan.client.name, confirmed_cluster_name(plan)))) or plan.title


def _as_migration(plan: Plan) -> Plan:
    """Let a plan's VMs come from unknown hosts, because the downloads serve any plan with VMs."""
    if plan.has_tasks:
        return plan
    vms = tuple(replace(vm, source=vm.source or VmSource()) for vm in plan.vms)
    return replace(plan, scenario=None, vms=vms)

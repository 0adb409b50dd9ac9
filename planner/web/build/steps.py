"""The guided build: one step or acceptance test at a time, as the build plan prints it.

Its page also takes the records of Build-node.ps1 and corrects completion dates.
"""

from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.db.models import Count, Max
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.new_cluster.fixed_waves import vms_by_wave, wave_in_key
from planner.engine.change_plan.schedule.timetable import milestone_days
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.acceptance.numbered import LETTER as TEST_LETTER
from planner.engine.documents.build_progress import (
    ACCEPTED,
    FAILED,
    Task,
    acceptance_progress,
    build_state,
    earlier_attempts,
    stage_progress,
)
from planner.engine.documents.build_steps.handover import ACCEPTANCE
from planner.engine.documents.build_steps.migration.beside_cluster import has_only_tasks
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.chapters.design.question_table import placeholder_statements
from planner.engine.documents.guided_steps import acceptance_guide, current_round, step_guide
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.source_deletion import unmoved_vms
from planner.engine.documents.work import work_stages
from planner.models import Plan as PlanRow
from planner.services.build import build_records
from planner.services.plans.today import corrected_today
from planner.services.plans.typed_fault import typed_fault
from planner.services.plans.wave_records import recorded_vms
from planner.services.projects.project_schedule import project_schedule
from planner.web.build.build_logs import (
    RecordsForm,
    preview_logs,
    read_log,
    remove_log,
    store_logs,
)
from planner.web.build.completion_form import CompletionForm
from planner.web.build.failed_tests import record_result
from planner.web.build.guided_context import guide_context, list_context
from planner.web.build.report_upload import ReportForm
from planner.web.build.shown_steps import (
    earlier_steps,
    with_build_stages,
)
from planner.web.build.ticks import PostedStep, SeenSteps, mark_done, mark_not_done
from planner.web.http.leaving import requested_url
from planner.web.http.requests import PageRequest
from planner.web.parts.list_preview import is_confirmed, posted_files, render_preview
from planner.web.parts.misplaced_entries import misplaced_entries
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version

STEPS, TESTS = "plan-steps", "plan-acceptance-tests"
VALIDATIONS = ("validate-configuration", "validate-cluster", "validate-storage")


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the step in ``at``, or else the first open one. POST uploads build records."""
    opened = open_plan(request, code)
    if request.method != "POST":
        return _render_steps(request, opened, RecordsForm())
    form = RecordsForm(request.POST, posted_files(request))
    if not opened.editable:
        raise Http404
    if form.is_valid():
        logs = [(file.name or "record.csv", read_log(file)) for file in form.cleaned_data["file"]]
        if not is_confirmed(request) and (preview := preview_logs(logs, request.path)):
            return render_preview(request, preview, opened.row)
        errors = store_logs(request, opened, logs)
        if not errors:
            return redirect(STEPS, code)
        form.add_error("file", errors)
    return _render_steps(request, opened, form)


@plan_page
@require_safe
def tests_page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the acceptance test in ``at``, or else the first open one."""
    opened = open_plan(request, code)
    groups = acceptance_progress(opened.plan, build_records.attempts(opened.row))
    context, task = list_context(request, opened, groups, TESTS)
    if task:
        guide = acceptance_guide(opened.plan, task)
        context |= guide_context(request, opened, context, task, guide, None)
        due = current_round(opened.plan, task)
        if due and task.nodes and task.is_pending:  # The later nodes have not joined yet.
            ticks = (PostedStep(task.number, task.key, node) for node in due.nodes)
            context |= {"round_ticks": list(map(str, ticks)), "round_nodes": all_names(due.nodes)}
    return render(request, "build/acceptance_tests.html", context)


def _render_steps(
    request: PageRequest,
    opened: OpenedPlan,
    form: RecordsForm,
    completion: CompletionForm | None = None,
) -> HttpResponse:
    row, plan = opened.row, opened.plan
    attempts = build_records.attempts(row)
    dates = project_schedule(row).dates
    stages = work_stages(plan, dates=dates)
    groups = stage_progress(plan, stages, attempts)
    tests = acceptance_progress(plan, attempts)
    context, task = list_context(request, opened, tuple(with_build_stages(plan, groups)), STEPS)
    if task and task.step:
        guide = step_guide(plan, stages, task.number, dates)
        context |= guide_context(request, opened, context, task, guide, dates)
        context |= _wave_notices(row, task, context["route"].tasks)
        context["runs_tests"] = task.step.action == ACCEPTANCE
        if task.step.action in VALIDATIONS:
            context["report_form"] = ReportForm(auto_id="report_%s")
        if task is context["route"].tasks[0]:
            context["placeholders"] = placeholder_statements(open_questions(opened.report))
    files = list(
        build_records.records_of(row)
        .exclude(file_name="")
        .order_by("file_name")
        .values("file_name")
        .annotate(lines=Count("pk"), last=Max("added_at"), revision=Max("plan_version"))
    )
    built_from = max((file["revision"] for file in files), default=row.version)
    context |= {
        "form": form,
        "completion": completion or CompletionForm(None, row=row),
        "milestones": milestone_days(dates).items(),
        "may_complete": opened.may_complete,
        "typed_fault": typed_fault(row),
        "has_scripts": not has_only_tasks(plan),
        "upgrade_obstacle": upgrade_obstacle(plan),
        "build_obstacle": build_obstacle(plan),
        "misplaced_entries": list(misplaced_entries(opened)),
        "tests": build_state(tests),
        "earlier": earlier_steps(earlier_attempts((*groups, *tests), attempts)),
        "files": files,
        "built_from": built_from if built_from < row.version else None,
    }
    return render(request, "build/steps.html", context)


def _wave_notices(row: PlanRow, task: Task, tasks: list[Task]) -> dict[str, object]:
    """Return why an open step must wait for a wave, or why its wave has to be recorded again."""
    if not task.is_pending:
        return {}
    plan, name = row.document, wave_in_key(task.key)
    if not name:
        open_tasks = (other for other in tasks if other.is_pending)
        return {"unmoved_vms": unmoved_vms(plan, task, open_tasks, corrected_today(row))}
    held = vms_by_wave(plan).get(name, frozenset())
    recorded = recorded_vms(row).get(name, held)
    return {
        "added_vms": natural_sorted(held - recorded),
        "lost_vms": natural_sorted(recorded - held),
    }


@plan_page
@require_http_methods(["POST"])
def tick(request: PageRequest, code: UUID) -> HttpResponse:
    """Record the result of steps or tests by hand, correct or undo that, or remove an uploaded log.

    If ``then`` is "next", the response leads to the next open step, and otherwise to the same one.
    """
    opened = open_plan(request, code)
    if not opened.editable:
        raise Http404
    if file_name := request.POST.get("remove_file"):
        remove_log(request, opened, file_name)
        return redirect(STEPS, code)
    if "done_on" in request.POST:
        completion = CompletionForm(request.POST, row=opened.row)
        if not completion.save(request.user):
            return _render_steps(request, opened, RecordsForm(), completion)
        messages.success(request, "Completion date corrected.")
        return redirect(STEPS, code)

    done, not_done = request.POST.getlist("done"), request.POST.get("remove")
    next_url = requested_url(request, opened.row)
    result = next((result for result in (FAILED, ACCEPTED) if result in request.POST), None)
    if not (done or not_done or result):
        return redirect(next_url or reverse(STEPS, args=[code]))

    with transaction.atomic():  # Two engineers who tick the same step leave one record.
        PlanRow.objects.filter(pk=opened.row.pk).lock()
        steps = SeenSteps(opened, read_version(request, opened.row))
        task = mark_done(request, steps, done)
        if not_done:
            task = mark_not_done(request, steps, not_done)
        if result:
            task = record_result(request, steps, result)
    return redirect(next_url or _url_after(request, code, task))


def _url_after(request: PageRequest, code: UUID, task: Task | None) -> str:
    if task is None:  # It was refused, so the page stays where it was, and a warning says why.
        number = request.POST.get("at", "")
        route = TESTS if number.startswith(TEST_LETTER) else STEPS
        return reverse(route, args=[code], query={"at": number} if number else None)
    query = {"after" if request.POST.get("then") == "next" else "at": task.number}
    return reverse(STEPS if task.step else TESTS, args=[code], query=query)

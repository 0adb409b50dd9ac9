"""Compares an option with Today, and updates an outdated option."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils.text import capfirst
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.change_plan import ChangePlan, change_plan
from planner.engine.comparison.changed_values import changed_values
from planner.engine.comparison.planned_values import planned_values
from planner.engine.core.editing.merge import Conflict, Side
from planner.engine.core.plan import Plan
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.stored_baseline import cluster_description
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.services.plans.designing import is_committed
from planner.services.plans.today import (
    is_outdated,
    today_of,
    update_option,
)
from planner.services.plans.undo import MovedOnError
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.merge_conflicts import (
    PREFIX,
    ConflictQuestion,
    conflict_value_text,
    read_conflict_choices,
)
from planner.web.parts.grid.undo import message_with_undo
from planner.web.parts.plan_access import SAVED_AGAIN, open_plan, plan_page, read_version


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """List what an option changes in the running cluster."""
    opened = open_plan(request, code)
    row = opened.row
    if not opened.plan.is_change:
        return redirect(row)
    context = {
        "row": row,
        "differences": planned_values(opened.plan),
        "may_complete": opened.may_complete,
    }
    return render(request, "project/today.html", context)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def update(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the corrections that an option lacks, to users who may read Today. POST applies them."""
    opened = open_plan(request, code)
    row, baseline = opened.row, opened.plan.baseline
    today = today_of(row, request.user)
    if today is None or baseline is None or not is_outdated(row, today):
        return redirect(row)
    running = today.document
    correction = apply_corrections(opened.plan, running)
    choices = read_conflict_choices(request.POST)
    is_post = request.method == "POST"
    questions = [
        _question(conflict, choices.sides.get(conflict.key), is_post=is_post)
        for conflict in correction.conflicts
    ]
    is_incomplete = any(question.missing for question in questions)
    is_agreed = is_committed(row)
    if is_post and not is_incomplete:
        try:
            row = update_option(
                row=row,
                version=read_version(request, row),
                today=today,
                by=request.user,
                choices=choices,
                keeps_hardware=is_agreed and "resize" not in request.POST,
            )
        except MovedOnError:
            messages.warning(request, SAVED_AGAIN)
            return redirect(request.path)
        message_with_undo(request, row, f"{capfirst(row.display_name)} was updated from Today.")
        return redirect(row)
    followed = with_corrected_hardware(opened.plan, correction.plan, keeps_hardware=is_agreed)
    resized = with_corrected_hardware(opened.plan, correction.plan) if is_agreed else followed
    context = {
        "row": row,
        "today": today,
        "editable": opened.editable,
        "differences": changed_values(cluster_description(baseline), cluster_description(running)),
        "followed": changed_values(correction.plan, followed),
        "resized": changed_values(followed, resized),
        "questions": questions,
        "is_incomplete": is_incomplete,
        "warnings": [*_new_downtime(opened.plan, followed), *correction.warnings],
    }
    return render(request, "project/today_update.html", context)


def _new_downtime(before: Plan, after: Plan) -> list[str]:
    old, new = change_plan(before), change_plan(after)
    if new.downtime == old.downtime and _outages(new) == _outages(old):
        return []
    return [f"The downtime changes. {new.downtime_statement}"]


def _outages(change: ChangePlan) -> list[tuple[int, int | None]]:
    return [
        (len(task.stopped_vms), task.downtime_minutes) for task in change.tasks if task.stops_vms
    ]


def _question(conflict: Conflict, chosen: Side | None, *, is_post: bool) -> ConflictQuestion:
    return ConflictQuestion(
        name=f"{PREFIX}{conflict.key}",
        legend=conflict.description,
        mine=conflict_value_text(conflict, conflict.mine),
        theirs=conflict_value_text(conflict, conflict.theirs),
        before="",
        chosen=chosen,
        missing=is_post and chosen is None,
    )

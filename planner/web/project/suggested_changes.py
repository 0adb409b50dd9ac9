"""The page for reviewing design changes that were held back.

The designer normally adapts a plan after every edit. Once a plan is published or accepted, those
changes wait here until somebody applies or declines them.
"""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.comparison.changed_values import changed_values
from planner.models import Plan as PlanRow
from planner.services.plans.designing import held_back, set_held_since
from planner.services.plans.saving import save_derived_plan
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.change_preview import preview_changes
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the changes that the designer suggests. POST applies or declines them."""
    opened = open_plan(request, code)
    row = opened.row
    if request.method != "POST":
        return _render_page(request, opened)
    if read_version(request, row) != row.version:
        text = "Nothing was applied because the plan was saved again. Review the changes below."
        messages.warning(request, text)
        return redirect(request.path)

    keeps_design = "keep" in request.POST
    if keeps_design:
        _clear_suggestions(row)
    else:
        _apply_suggestions(request, opened)
    return redirect(row)


def _render_page(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    suggested_plan = held_back(opened.row, request.user) or opened.plan
    suggested_report = opened.check(suggested_plan)
    context = {
        "row": opened.row,
        "editable": opened.editable,
        "differences": changed_values(opened.plan, suggested_plan),
        "outlook": preview_changes(opened.report, suggested_report, opened.row.code),
    }
    return render(request, "project/suggested_changes.html", context)


def _apply_suggestions(request: PageRequest, opened: OpenedPlan) -> None:
    suggested_plan = held_back(opened.row, request.user) or opened.plan
    summary = "Suggested changes applied"
    saved_row = save_from_button(request, opened, suggested_plan, summary, save_derived_plan)
    if saved_row is None:  # The user has been told about the conflict.
        return
    _clear_suggestions(saved_row)
    if saved_row.version != opened.row.version:
        message_done(request, saved_row, f"{summary}.")


def _clear_suggestions(row: PlanRow) -> None:
    """Forget since which revision changes were held back, so that none are suggested."""
    set_held_since(row, None)

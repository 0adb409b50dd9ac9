"""The page for reviewing design changes that were held back.

The designer normally adapts a plan after every edit. Once a plan is published or accepted, those
changes wait here until somebody applies or declines them.
"""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.comparison.changed_values import changed_values
from planner.rules import check
from planner.services.plans.designing import held_back, set_held_since
from planner.services.plans.saving import save_derived_plan
from planner.web.findings.change_preview import preview_changes
from planner.web.grid.items import save_from_button
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest
from planner.web.plan_access import open_plan, plan_page, read_version


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the changes that the designer suggests. POST applies or declines them."""
    opened = open_plan(request, code)
    row = opened.row
    plan = held_back(row, request.user) or opened.plan
    if request.method == "POST":
        if read_version(request, row) != row.version:
            text = "Nothing was applied because the plan was saved again. Review the changes below."
            messages.warning(request, text)
            return redirect(request.path)
        summary = "Suggested changes applied"
        plan = opened.plan if "keep" in request.POST else plan
        saved = save_from_button(request, opened, plan, summary, save_derived_plan)
        if saved:
            set_held_since(saved, None)
        if saved and saved.version != row.version:
            message_done(request, saved, f"{summary}.")
        return redirect(row)
    context = {
        "row": row,
        "editable": opened.editable,
        "differences": changed_values(opened.plan, plan),
        "outlook": preview_changes(opened.report, check(plan, *opened.terms), code),
    }
    return render(request, "plan/suggested_changes.html", context)

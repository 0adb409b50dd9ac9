"""Views that delete and duplicate a plan, and move it to another team."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.models import Action, Plan as PlanRow, Team
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.recycle_bin import KEPT_DAYS, move_to_recycle_bin
from planner.services.plans.today import assign_roles
from planner.services.plans.transfer import NotMovedError, move_plan
from planner.services.projects.status_cache import status_of
from planner.services.releases import newest_release
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import open_plan, plan_page, read_requested_revision
from planner.web.parts.public_links import report_suspended
from planner.web.parts.wizard_steps import first_run
from planner.web.project.management_forms import DuplicateForm, MoveForm


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def delete(request: PageRequest, code: UUID) -> HttpResponse:
    """Move a plan to the recycle bin after confirmation. Guests may not do this."""
    opened = open_plan(request, code, Action.EDIT, for_team=True)
    if request.method == "POST":
        move_to_recycle_bin(row=opened.row, by=request.user)
        messages.success(
            request,
            f"Plan “{opened.plan.title}” was deleted. You can restore it from the recycle bin "
            f"within {KEPT_DAYS} days.",
        )
        return redirect("plans")
    rows = PlanRow.objects.allowed(request.user, Action.EDIT).of_project(opened.row).order_by("pk")
    context = {
        "row": opened.row,
        "rows": rows,
        "revisions": sum(row.version for row in rows),
        "is_accepted": "accepted" in status_of(opened.row.project).dates,
        "release": newest_release(opened.row),
        "days": KEPT_DAYS,
    }
    return render(request, "project/delete.html", context)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def duplicate(request: PageRequest, code: UUID) -> HttpResponse:
    """Duplicate a plan within its team after confirmation. Guests may not do this."""
    opened = open_plan(request, code, Action.EDIT, for_team=True)
    revision = read_requested_revision(request, "revision", opened.row, opened.row.version)
    client_choice = request.POST.get("whom")  # "same" or "other"
    # Without a choice, ``duplicate_plan`` decides from the client details.
    is_same_client = (client_choice == "same") if client_choice else None
    data = request.POST if request.method == "POST" else None
    form = DuplicateForm(data)
    if is_same_client or form.is_valid():
        client_details = {} if is_same_client else form.chosen
        row = duplicate_plan(
            row=opened.row,
            by=request.user,
            revision=revision,
            same_client=is_same_client,
            **client_details,
        )
        if opened.row.project.first_plan.is_today:
            assign_roles(row=row, plan=row.document, by=request.user, summary="Copied from Today")
        messages.success(request, f"Plan “{row.title}” created.")
        return (
            first_run.open_first_step(request, row) if client_choice == "other" else redirect(row)
        )
    context = {
        "row": opened.row,
        "revision": revision,
        "form": form,
        "client": opened.plan.client.name,
        "is_for_other": form.is_bound or request.GET.get("whom") == "other",
    }
    return render(request, "project/duplicate.html", context)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def move(request: PageRequest, code: UUID) -> HttpResponse:
    """Move a plan to another team that the user also owns."""
    row = open_plan(request, code, Action.MANAGE).row
    teams = Team.objects.owned_by(request.user).exclude(pk=row.team_id).order_by("name")
    form = MoveForm(request.POST if request.method == "POST" else None, teams=teams)
    if form.is_valid():
        try:
            suspended = move_plan(row=row, by=request.user, **form.cleaned_data)
        except NotMovedError:
            form.add_error(
                None,
                "The plan was not moved because the plan or your role has changed since you "
                "opened this page. Try again.",
            )
        else:
            messages.success(request, f"Plan moved to {form.cleaned_data['to']}.")
            report_suspended(request, suspended)
            return redirect(row)
    return render(request, "project/move.html", {"row": row, "form": form, "teams": teams})

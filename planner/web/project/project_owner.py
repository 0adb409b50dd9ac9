"""Shows the owner of a project on the plan's pages, and changes it on the Share page."""

from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from planner.models import Action, Plan as PlanRow, User
from planner.services.projects.status import ProjectStatus, WaitingOn
from planner.services.teams.project_owners import change_owner, possible_owners
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.project.next_step import whose_turn


def turn_for(user: User, row: PlanRow, status: ProjectStatus) -> str:
    """Return who has to act next, naming the project owner if that is a colleague of the user."""
    owner_id = row.project.owner_id
    is_colleagues = status.waiting_on == WaitingOn.TEAM and owner_id != user.pk
    if is_colleagues and (owner := possible_owners(row.team).filter(pk=owner_id or 0).first()):
        return f"Waiting on {owner}"
    return whose_turn(row, status)


def owner_context(opened: OpenedPlan) -> dict[str, object]:
    """Return the context of ``project/_project_owner.html``."""
    people = list(possible_owners(opened.row.team))
    owner_id = opened.row.project.owner_id
    return {
        "project_owner": next((user for user in people if user.pk == owner_id), None),
        "possible_owners": people if Action.EDIT in opened.team_may else [],
    }


@plan_page
@require_POST
def change(request: PageRequest, code: UUID) -> HttpResponse:
    """Hand a project to another team member. Guests may not do this."""
    row = open_plan(request, code, Action.EDIT, for_team=True).row
    field = forms.ModelChoiceField(possible_owners(row.team))
    try:
        owner = field.clean(request.POST.get("owner"))
    except forms.ValidationError:
        messages.error(request, "Select a team member who can edit plans.")
    else:
        change_owner(row=row, to=owner, by=request.user)
        messages.success(request, f"{owner} is now the project owner.")
    return redirect("plan-access", code)

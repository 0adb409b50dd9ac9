"""The wizard before its plan exists: the first step, or all steps on one page."""

import secrets
from collections.abc import Sequence
from typing import cast

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.designer.answering import default_plan
from planner.engine.rules import check
from planner.models import Membership, Plan as PlanRow, Team
from planner.services.plans.verdicts import verdict_terms
from planner.services.teams.team_policy import policy_of_team
from planner.web.design.project.project import ProjectForm
from planner.web.design.project.uploads import has_upload, start_from_upload
from planner.web.design.step_checks.fix_saving import read_fix, save_fix
from planner.web.design.step_checks.fixes import StepFixes
from planner.web.design.wizard import saving
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.outdated_form import (
    OutdatedForm,
    read_outdated_form,
    refuse_live_checks,
)
from planner.web.design.wizard.page import live_parts, render_live
from planner.web.design.wizard.rebasing import rebase
from planner.web.design.wizard.submission import destination, read_input, wants_to_save
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.plan_access import recoverable_form_page
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.step_marks import navigation
from planner.web.parts.wizard_steps.steps import BEFORE_LAST, FIRST, WITH_QUESTIONS, Step

CREATED_PLANS = "wizard_plans"  # the session's list of (visit key, plan code)
MAX_CREATED_PLANS = 20


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def first_step(request: PageRequest) -> HttpResponse:
    """Show the first step, and create the plan when it is submitted.

    Each visit gets a key in its URL. Going back to that URL reopens the plan that the visit
    created, instead of starting a second one. An upload always starts its own plan.
    """
    key = request.GET.get("start", "")
    if not key and request.method != "POST":
        query = request.GET.copy()
        query["start"] = secrets.token_urlsafe(6)
        return redirect(f"{request.path}?{query.urlencode()}")
    code = None if request.FILES else dict(request.session.get(CREATED_PLANS, ())).get(key)
    if code and PlanRow.objects.visible_to(request.user).filter(code=code).exists():
        return redirect("plan-wizard", code, FIRST.slug, preserve_request=True)
    return _page(request, [FIRST], key)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def all_steps(request: PageRequest) -> HttpResponse:
    return _page(request, WITH_QUESTIONS)


def _default_plan(team: Team) -> Plan:
    return default_plan(policy_of_team(team))


def _form_action(steps: Sequence[Step], key: str) -> str:
    if len(steps) > 1:
        return reverse("wizard-all")
    return reverse("wizard", query={"start": key} if key else None)


def _page(request: PageRequest, steps: Sequence[Step], key: str = "") -> HttpResponse:
    teams = Team.objects.filter(
        memberships__user=request.user, memberships__role__in=Membership.WRITERS
    ).order_by("name")
    if not teams:
        return redirect("plan-new")  # which explains how to get a team

    # The defaults depend on the team, and the user may have selected another one on the page.
    sent = read_input(request)
    team_by_id = {str(team.pk): team for team in teams}
    team = team_by_id.get(sent.get("team", ""), teams[0])
    # The page was filled with this team's defaults, so the user's changes are relative to them.
    shown_team = team_by_id.get(sent.get("defaults_of", ""), teams[0])
    base = _default_plan(team)
    shown_plan = base if team == shown_team else _default_plan(shown_team)
    if outdated := read_outdated_form(request, steps, shown_plan, sent):
        if request.htmx:
            return refuse_live_checks()
        steps = outdated.steps
        sent = outdated.sent
    if team != shown_team:
        sent = rebase(steps, sent, shown_plan, base).sent

    draft = Draft(steps, base, sent)
    project = cast(ProjectForm, draft.form(ProjectForm))
    project.ask_for_team(teams)
    if len(steps) == 1:
        project.offer_uploads()
    if draft.plan and wants_to_save(request) and not outdated:
        fix = read_fix(request, draft, verdict_terms(PlanRow(team=team), draft.plan))
        if draft.general_errors:
            return _render(request, draft, team, key, outdated)
        if len(steps) > 1 or not has_upload(request, draft.plan):
            return _create(request, draft, draft.plan, team, key)
        if response := start_from_upload(request, project, fix.plan if fix else draft.plan, team):
            return response
    return _render(request, draft, team, key, outdated)


def _create(request: PageRequest, draft: Draft, plan: Plan, team: Team, key: str) -> HttpResponse:
    row = saving.create(request, draft, plan, team)
    first_run.begin(request, row)
    first_run.visit(row, draft.steps)
    if "apply_fix" in request.POST:
        save_fix(request, draft, row)
    if key:
        _remember_visit(request, key, row)
    return redirect(destination(request, row, draft.steps))


def _remember_visit(request: PageRequest, key: str, row: PlanRow) -> None:
    visits = [*request.session.get(CREATED_PLANS, ()), (key, str(row.code))]
    request.session[CREATED_PLANS] = visits[-MAX_CREATED_PLANS:]


def _render(
    request: PageRequest, draft: Draft, team: Team, key: str, outdated: OutdatedForm | None
) -> HttpResponse:
    plan = draft.plan or draft.base
    terms = verdict_terms(PlanRow(team=team), plan)
    report = check(plan, *terms)
    context = {"is_default": plan == draft.base, **live_parts(draft, report, is_first_run=True)}
    context["action"] = _form_action(draft.steps, key)
    if draft.plan:
        context |= StepFixes(context["checks"], report, terms, others=()).context(request)
    if len(draft.steps) == 1:
        context |= navigation(FIRST, report, unvisited=BEFORE_LAST)
    if wants_fragment(request):
        return render_live(request, context)
    context |= {
        "sections": list(zip(draft.steps, draft.forms, strict=True)),
        "defaults_of": team.pk,
        "version": 1,  # Submitting the page again edits the new plan's first revision.
        "outdated": outdated,
        "restored": "restore" in request.GET,
    }
    return render(request, "design/wizard/step.html", context)

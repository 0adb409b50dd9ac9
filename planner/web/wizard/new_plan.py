"""The wizard before its plan exists: the first step, or all steps on one page."""

import secrets
from collections.abc import Sequence
from typing import cast

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.core.plan import Plan
from planner.designer.answering import default_plan
from planner.models import Membership, Plan as PlanRow, Team
from planner.rules import check
from planner.services.plans.verdicts import verdict_terms
from planner.services.team_policy import policy_of_team
from planner.web.http import PageRequest, wants_fragment
from planner.web.plan_access import recoverable_form_page
from planner.web.wizard import first_run, saving
from planner.web.wizard.draft import Draft
from planner.web.wizard.navigation import navigation
from planner.web.wizard.outdated_form import read_outdated_form, refuse_live_checks
from planner.web.wizard.page import live_parts
from planner.web.wizard.project import ProjectForm
from planner.web.wizard.rebasing import rebase
from planner.web.wizard.steps import FIRST, WITH_QUESTIONS, Step
from planner.web.wizard.submission import destination, read_input, wants_to_save

STARTED = "wizard_plans"  # in the session: the key of each first step, and its plan's code
MAX_STARTED = 20


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def first_step(request: PageRequest) -> HttpResponse:
    """Show the first step, and create the plan when it is submitted.

    Each visit gets a key in its URL. Going back to that URL reopens the plan that the visit
    created, instead of starting a second one.
    """
    key = request.GET.get("start", "")
    if not key and request.method != "POST":
        query = request.GET.copy()
        query["start"] = secrets.token_urlsafe(6)
        return redirect(f"{request.path}?{query.urlencode()}")
    code = dict(request.session.get(STARTED, ())).get(key)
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
    sent = read_input(request)
    team_by_id = {str(team.pk): team for team in teams}
    team, shown_team = (
        team_by_id.get(sent.get(name, ""), teams[0]) for name in ("team", "defaults_of")
    )
    base = _default_plan(team)
    shown_plan = (
        base if team == shown_team else _default_plan(shown_team)
    )  # the defaults that the page showed
    if outdated := read_outdated_form(request, steps, shown_plan, sent):
        if request.htmx:
            return refuse_live_checks()
        steps, sent = outdated.steps, outdated.sent
    if team != shown_team:
        sent = rebase(steps, sent, shown_plan, base).sent
    draft = Draft(steps, base, sent)
    cast(ProjectForm, draft.form(ProjectForm)).ask_for_team(teams)
    if draft.plan and wants_to_save(request) and not outdated:
        row = saving.create(request, draft, draft.plan, team)
        first_run.begin(request, row)
        if key:
            started = [*request.session.get(STARTED, ()), (key, str(row.code))]
            request.session[STARTED] = started[-MAX_STARTED:]
        return redirect(destination(request, row.code, steps))
    plan = draft.plan or draft.base
    report = check(plan, *verdict_terms(PlanRow(team=team), plan))
    context = {"is_default": plan == draft.base, **live_parts(draft, report, is_first_run=True)}
    if len(steps) == 1:
        context |= navigation(FIRST, report, is_first_run=True)
    if wants_fragment(request):
        return render(request, "wizard/_live.html", context)
    context |= {
        "sections": list(zip(draft.steps, draft.forms, strict=True)),
        "defaults_of": team.pk,
        "version": 1,  # of the plan that a repeated submission is passed on to
        "action": _form_action(steps, key),
        "outdated": outdated,
        "restored": "restore" in request.GET,
    }
    return render(request, "wizard/step.html", context)

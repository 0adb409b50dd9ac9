"""The wizard before its plan exists: the first step, or all steps on one page."""

import secrets
from collections.abc import Sequence
from typing import cast
from urllib.parse import urlencode

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.views.decorators.http import require_http_methods

from planner.models import Membership, Plan as PlanRow, Team
from planner.rules import check
from planner.sizing.default_answers import default_answers
from planner.sizing.derivation import derive
from planner.web.http import PageRequest, wants_fragment
from planner.web.plan_access import recoverable_form_page
from planner.web.wizard import saving
from planner.web.wizard.draft import Draft
from planner.web.wizard.page import live_parts, navigation, sections
from planner.web.wizard.project import ProjectForm
from planner.web.wizard.steps import FIRST, WITH_QUESTIONS, Step
from planner.web.wizard.submission import destination, read_input, wants_to_save

STARTED = "wizard_started"  # in the session: the key of the last first step, and its plan's code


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
    started, code = request.session.get(STARTED, ("", ""))
    if (
        key
        and key == started
        and PlanRow.objects.visible_to(request.user).filter(code=code).exists()
    ):
        return redirect("plan-wizard", code, FIRST.slug, preserve_request=True)
    return _page(request, [FIRST], key)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def all_steps(request: PageRequest) -> HttpResponse:
    return _page(request, WITH_QUESTIONS)


def _page(request: PageRequest, steps: Sequence[Step], key: str = "") -> HttpResponse:
    teams = Team.objects.filter(
        memberships__user=request.user, memberships__role__in=Membership.WRITERS
    ).order_by("name")
    if not teams:
        return redirect("plan-new")  # which explains how to get a team
    draft = Draft(steps, derive(default_answers()), read_input(request), request.FILES)
    project = cast(ProjectForm, draft.form(ProjectForm))
    project.ask_for_team(teams)
    if draft.plan and wants_to_save(request):
        row = saving.create(request, draft, draft.plan, project.value("team"))
        if key:
            request.session[STARTED] = key, str(row.code)
        return redirect(destination(request, row.code, steps))
    plan = draft.plan or draft.base
    report = check(plan, today=timezone.localdate().isoformat(), stage="proposal")
    context = {"draft": draft, "is_default": plan == draft.base, **live_parts(draft, report)}
    if wants_fragment(request):
        return render(request, "wizard/_live.html", context)
    context |= {
        **(navigation(FIRST, plan) if len(steps) == 1 else {}),
        "sections": sections(draft, context),
        "version": 1,  # of the plan that a repeated submission is passed on to
        "action": f"{request.path}?{urlencode({'start': key})}" if key else request.path,
        "restored": "restore" in request.GET,
    }
    return render(request, "wizard/step.html", context)

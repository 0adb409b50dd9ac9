"""Views that accept a finding, with a reason for the build plan, and withdraw an acceptance."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.html import escape
from django.views.decorators.http import require_POST

from planner.engine import plan_json
from planner.engine.core.editing.accepted_findings import subject_state
from planner.engine.core.plan import Plan
from planner.engine.rules import Finding, Level
from planner.engine.schema import AcceptedFinding
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_plan
from planner.web.checks.accept_form import AcceptForm
from planner.web.checks.findings import findings_page
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.findings.findings import ACCEPTABLE
from planner.web.parts.findings.fix_buttons import finding_key
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_back_url,
    read_version,
    recoverable_text_page,
)

NOTHING_SELECTED = "Nothing was withdrawn. Select a location whose finding is still accepted."


@recoverable_text_page
@require_POST
def accept_finding(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    form = AcceptForm(request.POST)
    if not form.is_valid():
        if wants_fragment(request):
            return panel_response(
                [str(error) for errors in form.errors.values() for error in errors]
            )
        return findings_page(request, opened, form)
    rule = form.cleaned_data["rule"]
    posted_subjects = {subject.replace("\r\n", "\n") for subject in form.subjects}
    keys = set(form.keys)
    findings = [
        finding
        for finding in opened.report.findings
        if finding.missing is None
        and (
            (finding.rule.id == rule and finding.subject in posted_subjects)
            or finding_key(finding) in keys
        )
    ]
    # If an object has several findings of one rule, the level of its first one counts.
    levels: dict[tuple[str, str], Level] = {}
    for finding in findings:
        if finding.level in ACCEPTABLE:
            levels.setdefault((finding.rule.id, finding.subject), finding.level)
    places = sorted(levels)
    if not places:
        return _nothing_to_accept(request, code, findings)
    until = form.cleaned_data["until"]
    accepted = [
        AcceptedFinding(
            rule=rule_id,
            subject=subject,
            reason=form.cleaned_data["reason"].replace("\r\n", "\n"),
            by=form.cleaned_data["by"],
            on=timezone.localdate().isoformat(),
            until=until and until.isoformat(),
            state=subject_state(opened.plan, subject, levels[rule_id, subject]),
        )
        for rule_id, subject in places
    ]
    others = _other_acceptances(opened.plan, places)
    problem = _save_accepted_findings(request, opened, (*others, *accepted))
    if problem:
        return _error_response(request, code, problem)
    is_one = bool(keys) or len(places) == 1  # The Findings page shows a problem as one finding.
    message = "Finding accepted." if is_one else f"{len(places)} findings accepted."
    return _success_response(request, code, message)


def _nothing_to_accept(
    request: PageRequest, code: UUID, findings: Sequence[Finding]
) -> HttpResponse:
    """Return a response that tells the user why a finding could not be accepted.

    ``findings`` holds the saved plan's findings that match the request. The finding may be a
    blocker, concern unsaved changes or be resolved already.
    """
    if any(finding.level is Level.BLOCKER for finding in findings):
        message = (
            "Blockers cannot be accepted. You must fix this finding before you can build the "
            "cluster."
        )
    elif wants_fragment(request):
        message = (
            "The finding was not accepted because it relates to unsaved changes. Save the page, "
            "then try again."
        )
    else:
        message = "This finding has already been resolved, so you don't need to accept it."
    return _error_response(request, code, message)


@plan_page
@require_POST
def withdraw_acceptance(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    subject = request.POST.get("subject", "").replace("\r\n", "\n")
    keys = set(request.POST.getlist("finding"))
    places = [(request.POST.get("rule", ""), subject)]
    for finding in opened.report.findings:
        if finding_key(finding) in keys:
            places.append((finding.rule.id, finding.subject))
    others = _other_acceptances(opened.plan, places)
    if len(others) == len(opened.plan.accepted):
        if "rule" not in request.POST:
            return _error_response(request, code, NOTHING_SELECTED)
        raise Http404
    problem = _save_accepted_findings(request, opened, others)
    if problem:
        return _error_response(request, code, problem)
    return _success_response(request, code, "Acceptance withdrawn.")


def _other_acceptances(
    plan: Plan, places: Sequence[tuple[str, str]]
) -> tuple[AcceptedFinding, ...]:
    """Return the acceptances that are for none of these rule IDs and subjects."""
    folded_places = {(rule, subject.casefold()) for rule, subject in places}
    return tuple(
        acceptance
        for acceptance in plan.accepted
        if (acceptance.rule, acceptance.subject.casefold()) not in folded_places
    )


def _save_accepted_findings(
    request: PageRequest, opened: OpenedPlan, accepted: tuple[AcceptedFinding, ...]
) -> str:
    """Save the plan with ``accepted`` as its complete list of accepted findings.

    Return an error message if the save failed, or else "".
    """
    version = read_version(request, opened.row)
    plan = replace(opened.plan, accepted=accepted)
    try:
        save_plan(row=opened.row, plan=plan, version=version, by=request.user)
    except StaleSaveError as error:
        other_author = error.by or "another user"
        return (
            f"Your change was not saved because {other_author} updated the accepted findings "
            "after you opened this page. Try again."
        )
    except plan_json.InvalidPlanError:
        return (
            "Your change was not saved because the plan was updated after you opened this page. "
            "Try again."
        )
    return ""


def _error_response(request: PageRequest, code: UUID, message: str) -> HttpResponse:
    """Redirect back with the message or, for htmx, show it in the findings panel."""
    if wants_fragment(request):
        return panel_response([message])
    messages.warning(request, message)
    return redirect(read_back_url(request.POST, code))


def _success_response(request: PageRequest, code: UUID, message: str) -> HttpResponse:
    """Redirect back with the message or, for htmx, make the page's form refresh its findings."""
    if wants_fragment(request):
        check_again = json.dumps({"change": {"target": "#answers"}})
        return HttpResponse(status=204, headers={"HX-Trigger": check_again})
    messages.success(request, message)
    return redirect(read_back_url(request.POST, code))


def panel_response(lines: Sequence[str]) -> HttpResponse:
    return HttpResponse(" ".join(map(escape, lines)))

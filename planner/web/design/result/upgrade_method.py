"""Lets the user choose on the last step between upgrading in place and reinstalling."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_http_methods

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.operations.upgrade_methods import (
    in_place_obstacle,
    reinstallation_reasons,
)
from planner.engine.change_plan.upgrade_summary import method_statement, upgrade_rounds
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.web.http.requests import PageRequest
from planner.web.parts.own_work import save_work
from planner.web.parts.plan_access import open_plan, plan_page

SAVED = {
    "in_place": "The nodes will be upgraded in place.",
    "reinstall": "The nodes will be reinstalled.",
}
NO_METHOD = "Select whether to upgrade the nodes in place or to reinstall them."


class MethodForm(forms.Form):
    method = forms.ChoiceField(
        choices=list(SAVED.items()),
        error_messages={"required": NO_METHOD, "invalid_choice": NO_METHOD},
    )


def upgrade_context(plan: Plan) -> dict[str, Any]:
    change = change_plan(plan)
    rounds = upgrade_rounds(change.tasks)
    if plan.baseline is None or not rounds:
        return {}
    upgrade = {
        "statement": " ".join((method_statement(change), *_caveats(plan, plan.baseline))),
        "has_choice": not in_place_obstacle(plan),
        "is_in_place": plan.work.upgrade_method == "in_place",
        "new_servers": _with_new_servers(plan) if len(rounds) > 1 else "",
    }
    return {"upgrade": upgrade}


def _caveats(plan: Plan, today: Plan) -> Iterator[str]:
    yield from dict.fromkeys(reinstallation_reasons(plan).values())
    if today.has_storage("storage_spaces_direct") and today.oldest_version == "2016":
        yield "For Storage Spaces Direct on Windows Server 2016, Microsoft prefers reinstalling."


@once_per_plan
def _with_new_servers(plan: Plan) -> str:
    """Say how long it would take to reach the same version by replacing the servers."""
    for hardware, subject in (
        ({"servers"}, "New servers"),
        ({"servers", "array"}, "New servers with new storage"),
    ):
        request = ChangeRequest(frozenset(hardware), plan.node_versions[-1])
        try:
            change = change_plan(apply_request(plan.baseline or plan, request))
        except ChangeError:  # The cluster needs more new hardware, or cannot be replaced.
            continue
        if change.tasks and not change.shortfalls:
            estimate = "at least" if change.duration_caveat else "about"
            duration = f"{estimate} {change.duration}"
            return f"{subject} would get there in one move, with {duration} of work."
    return ""


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    if request.method == "POST" and opened.plan.is_change:
        form = MethodForm(request.POST)
        if form.is_valid():
            method = form.cleaned_data["method"]
            save_work(request, opened, form, partial(replace, upgrade_method=method), SAVED[method])
        for errors in form.errors.values():
            messages.error(request, str(errors[0]))
    return redirect("plan-wizard-result", code)

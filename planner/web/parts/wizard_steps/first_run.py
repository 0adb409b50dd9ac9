"""Remembers the plans that a user is taking through the wizard for the first time.

On that first run, later steps are still ahead. A step that was skipped stays unvisited for
everybody, until an editor opens it. In any other plan, every step has its answers.
"""

from collections.abc import Sequence

from django.http import HttpResponse
from django.shortcuts import redirect

from planner.models import Plan as PlanRow
from planner.web.http.requests import PageRequest
from planner.web.parts.wizard_steps.steps import BEFORE_LAST, Step

SESSION_KEY = "wizard_first_runs"
MAX_PLANS = 20


def begin(request: PageRequest, row: PlanRow) -> None:
    codes = [*request.session.get(SESSION_KEY, ()), str(row.code)]
    request.session[SESSION_KEY] = codes[-MAX_PLANS:]
    _store_unvisited(row, BEFORE_LAST)


def begin_after_import(row: PlanRow) -> None:
    """Leave the steps open that the import of a client's VMs does not answer."""
    _store_unvisited(
        row, [step for step in BEFORE_LAST if step.slug not in ("project", "workload")]
    )


def open_first_step(request: PageRequest, row: PlanRow) -> HttpResponse:
    """Begin the first run of a plan that was created outside the wizard."""
    begin(request, row)
    return redirect("plan-wizard", row.code, "project")


def unvisited(row: PlanRow) -> list[Step]:
    return [step for step in BEFORE_LAST if step.slug in (row.unvisited_steps or ())]


def visit(row: PlanRow, steps: Sequence[Step]) -> None:
    before = unvisited(row)
    after = [step for step in before if step not in steps]
    if after != before:
        _store_unvisited(row, after)


def _store_unvisited(row: PlanRow, steps: Sequence[Step]) -> None:
    row.unvisited_steps = [step.slug for step in steps]
    PlanRow.objects.filter(pk=row.pk).update(unvisited_steps=row.unvisited_steps)


def is_on(request: PageRequest, row: PlanRow) -> bool:
    return str(row.code) in request.session.get(SESSION_KEY, ())


def end(request: PageRequest, row: PlanRow) -> None:
    if is_on(request, row):
        codes = request.session[SESSION_KEY]
        request.session[SESSION_KEY] = [code for code in codes if code != str(row.code)]

"""Remembers the plans that a user is taking through the wizard for the first time.

On that first run, later steps are still ahead. A step that was skipped stays unvisited even after
the run. In any other plan, every step has its answers.
"""

from collections.abc import Sequence

from planner.models import Plan as PlanRow
from planner.web.http import PageRequest
from planner.web.wizard.steps import BEFORE_LAST, Step

SESSION_KEY = "wizard_first_runs"
UNVISITED_KEY = "wizard_unvisited"  # the session's list of (plan code, slugs)
MAX_PLANS = 20


def begin(request: PageRequest, row: PlanRow) -> None:
    codes = [*request.session.get(SESSION_KEY, ()), str(row.code)]
    request.session[SESSION_KEY] = codes[-MAX_PLANS:]
    _store_unvisited(request, row, BEFORE_LAST)


def unvisited(request: PageRequest, row: PlanRow) -> list[Step]:
    slugs = dict(request.session.get(UNVISITED_KEY, ())).get(str(row.code), ())
    return [step for step in BEFORE_LAST if step.slug in slugs]


def visit(request: PageRequest, row: PlanRow, steps: Sequence[Step]) -> None:
    before = unvisited(request, row)
    after = [step for step in before if step not in steps]
    if after != before:
        _store_unvisited(request, row, after)


def _store_unvisited(request: PageRequest, row: PlanRow, steps: Sequence[Step]) -> None:
    slugs_by_code = dict(request.session.get(UNVISITED_KEY, ()))
    slugs_by_code[str(row.code)] = [step.slug for step in steps]
    request.session[UNVISITED_KEY] = list(slugs_by_code.items())[-MAX_PLANS:]


def is_on(request: PageRequest, row: PlanRow) -> bool:
    return str(row.code) in request.session.get(SESSION_KEY, ())


def end(request: PageRequest, row: PlanRow) -> None:
    if is_on(request, row):
        codes = request.session[SESSION_KEY]
        request.session[SESSION_KEY] = [code for code in codes if code != str(row.code)]

"""Remembers the plans that a user is taking through the wizard for the first time.

On that first run, later steps are still ahead. In any other plan, every step has its answers.
"""

from planner.models import Plan as PlanRow
from planner.web.http import PageRequest

SESSION_KEY = "wizard_first_runs"
MAX_PLANS = 20


def begin(request: PageRequest, row: PlanRow) -> None:
    codes = [*request.session.get(SESSION_KEY, ()), str(row.code)]
    request.session[SESSION_KEY] = codes[-MAX_PLANS:]


def is_on(request: PageRequest, row: PlanRow) -> bool:
    return str(row.code) in request.session.get(SESSION_KEY, ())


def end(request: PageRequest, row: PlanRow) -> None:
    if is_on(request, row):
        codes = request.session[SESSION_KEY]
        request.session[SESSION_KEY] = [code for code in codes if code != str(row.code)]

"""Finds the page on which an open question is answered, if it has no form of its own."""

from django.urls import reverse

from planner.engine.change_plan.guesses import Fact
from planner.engine.core.paths import field_path, find_part, find_value, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import UNSET
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.documents.open_questions import OpenQuestion
from planner.models import Action, Plan as PlanRow, User
from planner.services.plans.today import is_outdated, today_of
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.forms.switch_form import SwitchForm
from planner.web.parts.plan_access import OpenedPlan


def row_for_answers(opened: OpenedPlan, user: User) -> PlanRow | None:
    """Return the plan that describes what the client has. In an option, an edit would plan work."""
    if not opened.editable:
        return None
    return today_of(opened.row, user, Action.EDIT) if opened.plan.is_change else opened.row


def guess_url(opened: OpenedPlan, user: User, fact: Fact) -> str:
    """Return where the real value is entered, or "" if the user may not enter it."""
    row = row_for_answers(opened, user)
    if row is None:
        return ""
    if is_outdated(opened.row, row):  # Today may already have the answer.
        return reverse("plan-today", args=[opened.row.code])
    if fact.step:
        return reverse("plan-wizard", args=[row.code, fact.step])
    if fact.key == "vm-volumes":
        return reverse("plan-vm-volumes", args=[opened.row.code])
    places = fact.open_places(row.document)
    *subject, field = places[0] if places else names_in(fact.paths[0])
    return PlanLinks(row.document, row.code).url_of(path(*subject), field)


def url_instead_of_form(opened: OpenedPlan, user: User, question: OpenQuestion) -> str:
    """Return the place for a question about switches or servers that the plan lacks, or ""."""
    plan = opened.plan
    if question.key in ("ports", "fabric") and is_description(plan) and SwitchForm(plan).ports:
        return reverse("plan-wizard-result", args=[opened.row.code], fragment="switch-questions")
    for subject, field in question.missing:
        is_retired = plan.is_change and subject and find_part(plan, subject) is None
        if is_retired:
            return value_url(opened, user, subject, field)
    return ""


def value_url(opened: OpenedPlan, user: User, subject: str, field: str) -> str:
    """Return the grid's field for a missing value, or "" if the user may not open it."""
    is_in_today = _is_missing_today(opened.plan, subject, field)
    row = today_of(opened.row, user) if is_in_today else opened.row
    return PlanLinks(row.document, row.code).url_of(subject, field) if row else ""


def _is_missing_today(plan: Plan, subject: str, field: str) -> bool:
    today = plan.baseline
    if today is None or (subject and find_part(today, subject) is None):
        return False
    return find_value(today, names_in(field_path(subject, field))) in UNSET

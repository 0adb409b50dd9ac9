"""Links to the values without which the verdict or a change's downtime is unknown."""

from collections.abc import Iterator
from typing import NamedTuple

from django.urls import reverse

from planner.change_plan import change_plan
from planner.change_plan.effect import name_values
from planner.core.grouping import by_key
from planner.core.paths import field_path, find_part, find_value, names_in
from planner.core.plan import Plan
from planner.core.question_sentences import question_sentence
from planner.core.subject_labels import field_at
from planner.rules import Level
from planner.rules.report import GRAVE
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import today_of
from planner.web.findings.fix_links import PlanLinks
from planner.web.http import PageRequest
from planner.web.plan_access import OpenedPlan
from planner.web.wizard.finding_steps import is_guess, step_of


class MissingValue(NamedTuple):
    text: str
    is_in_today: bool
    url: str  # empty if the user may not see Today


def missing_values(request: PageRequest, opened: OpenedPlan) -> Iterator[MissingValue]:
    plan = opened.plan
    groups = by_key(
        ((_is_missing_today(plan, *value), field_at(*value)), value)
        for value in change_plan(plan).missing_values
    )
    today = today_of(opened.row, request.user) if groups else None
    for (is_in_today, _), values in groups.items():
        row = today if is_in_today else opened.row
        url = PlanLinks(snapshot(row), row.code).url_of(*values[0]) if row else ""
        yield MissingValue(name_values(values), is_in_today, url)


def _is_missing_today(plan: Plan, subject: str, field: str) -> bool:
    today = plan.baseline
    if today is None or (subject and find_part(today, subject) is None):
        return False
    return find_value(today, names_in(field_path(subject, field))) in (None, ())


def decisive_question(opened: OpenedPlan) -> MissingValue | None:
    """Return the first open question that keeps the verdict Incomplete."""
    report, code = opened.report, opened.row.code
    if report.verdict != "incomplete":
        return None
    finding = next(finding for finding in report.at(Level.UNKNOWN) if finding.rule.worst in GRAVE)
    if is_guess(finding):
        text = finding.rule.remedy
        url = reverse("plan-wizard", args=[code, step_of(finding.rule, opened.plan)])
    else:
        text = question_sentence(finding.subject, finding.missing or "")
        url = PlanLinks(opened.plan, code).url(finding)
    return MissingValue(text, is_in_today=False, url=url)

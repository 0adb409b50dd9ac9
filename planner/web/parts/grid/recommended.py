"""Fills a plan section's missing values automatically where only one fix is available."""

from collections.abc import Iterable
from uuid import UUID

from planner.engine import rules
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.fixes import ChosenFix, Fix, apply_fixes
from planner.services.plans.verdicts import Terms
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import UnsetField, questions_of
from planner.web.parts.grid.page_form import ExtraAction
from planner.web.parts.grid.sections import PlanSection, Tab


def with_recommendation(questions: Iterable[UnsetField]) -> list[tuple[UnsetField, Fix]]:
    """Return a (question, fix) pair for each open question that exactly one fix can answer.

    If several fixes apply, the user has to choose, so the question is left out.
    """
    offered = ((question, question.offers) for question in questions)
    return [(question, offers[0].fix) for question, offers in offered if len(offers) == 1]


def use_recommended(section: PlanSection, tab: Tab, code: UUID, terms: Terms) -> ExtraAction:
    """Return an action that fills a tab's missing values with recommended values.

    A value is filled only if exactly one automatic fix applies to it. ``code`` is the plan's UUID,
    and ``terms`` holds the team policy, date and project stage for checking the rules.
    """

    def fill(plan: Plan) -> tuple[Plan, str]:
        links = PlanLinks(plan, code)
        findings = rules.check(plan, *terms).all_findings
        page_findings = [
            finding for finding in findings if links.is_shown_on(finding, section, tab)
        ]
        fixes = []
        for question, fix in with_recommendation(questions_of(page_findings, links)):
            fixes += [ChosenFix(fix, place.subject) for place in question.places]
        fixed = apply_fixes(plan, fixes)
        if not fixed.done:
            return fixed.plan, "There are no recommended values to apply on this page."
        titles = join_names(chosen_fix.fix.title for chosen_fix in fixed.done)
        return fixed.plan, f"Applied the recommended values: {titles}."

    return fill

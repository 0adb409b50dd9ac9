"""Finds the fix that opens below a finding on a step, for the answers as they are typed.

A live check never searches. The page asks afterward which problems have a fix, and keeps its
buttons in the meantime.
"""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from django.http import QueryDict
from django.utils.http import urlencode

from planner.engine.comparison.changed_values import ChangedValue, changed_values
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import lower_first
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.questions.question import AnswersError
from planner.engine.recommendation import RecommendedChange
from planner.engine.recommendation.declining import with_declined
from planner.engine.recommendation.remedies import CHANGE_KEYS
from planner.engine.recommendation.remedies.settings import CAUTIONS
from planner.engine.recommendation.single_fix import FixSearch, has_remedy, is_fix_likely
from planner.engine.rules import Level, Report, check
from planner.engine.rules.problems import Problem, as_problems
from planner.services.plans.verdicts import Terms
from planner.web.design.review.design_changes import describe_design
from planner.web.design.step_checks.checks import ISCSI_ON_LAN_RULES, Checks
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.fix_buttons import FixButton
from planner.web.parts.findings.fix_preview import apply_selected_fixes, read_selected_fixes

# In a larger plan, a search takes too long to run before the user asks for it.
MAX_SEARCHED_NODES = 8
MAX_SEARCHED_VMS = 300
MAX_SEARCHED_FAULTS = 20


def is_quick_to_search(plan: Plan, fault_count: int) -> bool:
    return (
        len(plan.nodes) <= MAX_SEARCHED_NODES
        and len(plan.vms) <= MAX_SEARCHED_VMS
        and fault_count <= MAX_SEARCHED_FAULTS
    )


@dataclass(frozen=True)
class StepFix:
    """The fix for one line of the checks, with the resulting plan. It may have no changes.

    ``token`` is the line's key, followed by the keys of the changes that the user has declined.
    """

    token: str
    plan: Plan
    changes: Sequence[RecommendedChange] = ()
    notes: Sequence[str] = ()
    is_setting: bool = False  # whether it is an automatic fix, which only sets ``values``
    values: Sequence[ChangedValue] = ()
    new_faults: Sequence[Problem] = ()

    @property
    def key(self) -> str:
        return self.token.split()[0]

    @property
    def has_declined(self) -> bool:
        return self.token != self.key

    @property
    def summary(self) -> str:
        return and_list(lower_first(change.title) for change in self.changes)

    @property
    def confirmation(self) -> str:
        """Return the value of the Apply button, which stands for exactly what the user has seen."""
        shown = [(change.title, change.actions, change.purchases) for change in self.changes]
        digest = hashlib.sha256(repr((shown, self.values)).encode()).hexdigest()[:12]
        return f"{digest} {self.token}"


@dataclass(frozen=True)
class _Checker:
    """Checks plans. Unlike a partial function, it equals another one with the same terms."""

    terms: Terms

    def __call__(self, plan: Plan) -> Report:
        return check(plan, *self.terms)


@dataclass(frozen=True)
class StepFixes:
    """The fixes for a step's ``checks``. ``others`` are the project's other clusters."""

    checks: Checks
    report: Report
    terms: Terms
    others: tuple[Plan, ...]

    def context(self, request: PageRequest) -> dict[str, Any]:
        """Return the template context for the buttons, and for the fix that was asked for."""
        confirmation = request.POST.get("apply_fix", "")
        fix = self.find(request.POST.get("fix") or confirmation.partition(" ")[2])
        is_deferred = bool(request.htmx) and "offer_fixes" not in request.POST and self._is_small
        if is_deferred:
            shown_keys = request.POST.get("fixable", "").split()
            keys = [key for key in self._candidates if key in shown_keys]
        else:
            keys = self._fixable_keys()
        return {
            "open_fix": fix,
            "fixable": keys,
            "awaits_fixes": is_deferred and bool(self._candidates) and not fix,
        }

    def _fixable_keys(self) -> list[str]:
        has_fix = self._search().has_fix if self._is_small else is_fix_likely
        return [
            key
            for key, problem in self._candidates.items()
            if has_fix(problem) or self._layout_fix(key, problem)
        ]

    def confirmed(self, confirmation: str) -> StepFix | None:
        """Return the fix of an Apply button, unless the plan now calls for another one."""
        fix = self.find(confirmation.partition(" ")[2])
        return fix if fix and fix.changes and fix.confirmation == confirmation else None

    def find(self, token: str) -> StepFix | None:
        """Return the fix for a line, or None if the checks no longer have that line."""
        key, *declined = token.split(" ")
        if not set(declined) <= set(CHANGE_KEYS):
            return None
        for line in self.checks.lines:
            if line.key == key and line.fix:
                return self._setting(key, line.fix)
        if key not in self._candidates:
            return None
        problem = self._candidates[key]
        search = self._search(*declined)
        advice = search.smallest_fix(problem)
        is_free = advice and not any(change.purchases for change in advice.changes)
        if not is_free and (fix := self._layout_fix(key, problem)):
            return fix
        if advice is None:
            return StepFix(token, search.plan)
        notes = list(advice.notes)
        for remaining in advice.remaining:
            if remaining.key == problem.key:
                notes.append(f"A problem remains. {remaining.findings[0].message}")
        return StepFix(token, advice.plan, advice.changes, notes)

    @cached_property
    def _candidates(self) -> dict[str, Problem]:
        """Return the faults that need a search. A running cluster gets its advice at the end."""
        if is_description(self.report.plan):
            return {}
        return {
            line.key: line.problem
            for line in self.checks.lines
            if line.problem and line.pin and not line.fix and has_remedy(line.problem)
        }

    @property
    def _is_small(self) -> bool:
        return is_quick_to_search(self.report.plan, len(self.checks.faults))

    def _search(self, *declined: str) -> FixSearch:
        checker = _Checker(self.terms)
        plan = with_declined(self.report.plan, *declined)
        report = checker(plan) if declined else self.report
        return FixSearch(plan, checker, report, self.checks.faults, self.others)

    def _setting(self, key: str, button: FixButton) -> StepFix:
        before = self.report.plan
        selected = read_selected_fixes(self.report, QueryDict(urlencode({"fix": button.token})))
        plan = apply_selected_fixes(self.report, selected, self.others).plan
        caution = CAUTIONS.get(button.fix.name, "") if before.is_existing else ""
        return StepFix(
            key,
            plan,
            [RecommendedChange(button.fix.name, button.fix.title, explanation=caution)],
            is_setting=True,
            values=changed_values(before, plan),
            new_faults=self._new_faults(check(plan, *self.terms)),
        )

    def _layout_fix(self, key: str, problem: Problem) -> StepFix | None:
        """Take iSCSI off the LAN ports without a purchase.

        The search refuses this if it costs a storage path, but that path was the mistake.
        """
        rule_id = problem.findings[0].rule.id
        report = self._with_suggested_layout if rule_id in ISCSI_ON_LAN_RULES else None
        if report is None or any(finding.rule.id == rule_id for finding in report.findings):
            return None
        new_faults = self._new_faults(report)
        if any(fault.level is not Level.RISK for fault in new_faults):
            return None
        change = RecommendedChange(
            "port-layout",
            "Use the suggested port layout",
            actions=tuple(describe_design(self.report.plan, report.plan)),
            explanation="This separates the traffic without another card.",
        )
        return StepFix(key, report.plan, [change], new_faults=new_faults)

    @cached_property
    def _with_suggested_layout(self) -> Report | None:
        plan = self.report.plan
        answers = replace(answers_of(plan), others=self.others)
        if plan.is_existing or not answers.ports:
            return None
        try:
            suggested = change_answers(plan, answers.with_defaults("ports"))
        except AnswersError:  # The other answers leave no layout to suggest.
            return None
        return check(suggested, *self.terms)

    def _new_faults(self, after: Report) -> list[Problem]:
        """Return the faults of a kind that the plan does not have without the fix."""
        known = {(finding.rule.id, finding.level) for finding in self.report.findings}
        added = [new for new in after.findings if (new.rule.id, new.level) not in known]
        return [problem for problem in as_problems(after.plan, added) if problem.is_fault]

"""Functions that find the fixes for a finding and apply several fixes in sequence."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache

from planner.engine.core.paths import find_part, first_field
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.base import FIXES, Fix


@dataclass(frozen=True, slots=True)
class ChosenFix:
    fix: Fix
    subject: str


@dataclass(frozen=True, slots=True)
class FixedPlan:
    """The result of applying several fixes to a plan.

    ``left_out`` lists the fixes that were skipped because they were no longer applicable.
    """

    plan: Plan
    done: tuple[ChosenFix, ...]
    left_out: tuple[ChosenFix, ...]


@cache
def _by_rule() -> dict[str, tuple[Fix, ...]]:
    fixes: dict[str, tuple[Fix, ...]] = {}
    for fix in FIXES.values():
        for rule_id in fix.resolves:
            fixes[rule_id] = (*fixes.get(rule_id, ()), fix)
    return fixes


def fixes_of(rule_id: str) -> tuple[Fix, ...]:
    """Return all fixes that are registered for the rule, regardless of any particular plan."""
    return _by_rule().get(rule_id, ())


def fixes_for(plan: Plan, rule_id: str, subject: str, missing: str | None = None) -> Iterator[Fix]:
    """Yield the automatic fixes that can be applied to one finding in this plan.

    The finding is identified by ``rule_id`` and ``subject``, the path of the plan object that it is
    about. For an open question, ``missing`` names the unset field, and only fixes that set this
    field are yielded.
    """
    for fix in fixes_of(rule_id):
        fixed_plan = fix.apply(plan, subject)
        if fixed_plan is None:
            continue
        if missing is None or _sets_missing_field(plan, fixed_plan, subject, missing):
            yield fix


def _sets_missing_field(plan: Plan, fixed_plan: Plan, subject: str, missing: str) -> bool:
    field = first_field(missing)
    old_value = getattr(find_part(plan, subject), field, None)
    new_value = getattr(find_part(fixed_plan, subject), field, None)
    return bool(old_value != new_value)


def apply_fixes(plan: Plan, choices: Iterable[ChosenFix]) -> FixedPlan:
    """Apply the chosen fixes one after another, and return the result as a ``FixedPlan``.

    A fix that no longer applies after the earlier ones is skipped.
    """
    done: list[ChosenFix] = []
    left_out: list[ChosenFix] = []
    for choice in choices:
        fixed_plan = choice.fix.apply(plan, choice.subject)
        if fixed_plan is None:
            left_out.append(choice)
        else:
            plan = fixed_plan
            done.append(choice)
    return FixedPlan(plan, tuple(done), tuple(left_out))

"""Turns a shortage that only the assumed growth or vCPU limit causes into an open question."""

from planner.engine.analysis.capacity.guessed_demands import LIMIT, eased
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Problem, Rule, Unknown

CORES_RULE = "processors.too-many-vcpus-after-failures"
# No other rule is eased. For example, a client's growth requirement must see the whole reserve.
RULES_ABOUT_HEADROOM = frozenset(
    {
        CORES_RULE,
        "capacity.too-little-memory-after-failures",
        "fitting.no-place-after-failures",
        "reserve.no-growth-without-a-site",
        "reserve.none-for-a-site",
        "space.volume-without-reserve",
    }
)
Results = list[Problem | Unknown]


def without_guesses(rule: Rule, plan: Plan, results: Results, team_limit: float | None) -> Results:
    """Judge again with the guesses eased. What still fails is a fault, and the rest is no pass."""
    if rule.id not in RULES_ABOUT_HEADROOM or not _has_problem(results):
        return results
    judged = eased(plan, team_limit)
    if judged is plan:
        return results
    results = list(rule.findings(judged))
    if _has_problem(results):
        return results
    has_other_limit = judged.capacity.vcpus_per_core_limit != plan.capacity.vcpus_per_core_limit
    has_same_growth = judged.capacity.growth == plan.capacity.growth
    is_about_limit = has_same_growth or (has_other_limit and rule.id == CORES_RULE)
    field = LIMIT if is_about_limit else "growth_percent_per_year"
    return [*results, Unknown("capacity", field, is_assumed=True)]


def _has_problem(results: Results) -> bool:
    return any(isinstance(result, Problem) for result in results)

"""Searches for the best advice, and again for the next best if the user has declined some of it.

A *remedy* responds to certain faults with alternative *options*, such as more memory or another
node. An option is a list of *steps*, each of which makes one change. A *trial* is the plan after
some steps, which the rules check to see which faults remain.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.core.editing.renaming import respell_references
from planner.engine.core.faults import check_choice
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.running.pending_purchases import as_change
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.completion import (
    complete_change,
)
from planner.engine.recommendation.declining import with_declined
from planner.engine.recommendation.explanation import explain_changes
from planner.engine.recommendation.goals import goals_for
from planner.engine.recommendation.remedies import CHANGE_KEYS, all_remedies
from planner.engine.recommendation.renewals import renewals
from planner.engine.recommendation.result import Recommendation
from planner.engine.recommendation.solutions import Search
from planner.engine.recommendation.trial import KEYS_WITHOUT_PURCHASE, Trial
from planner.engine.recommendation.two_servers import with_two_server_alternative
from planner.engine.rules import Report, check
from planner.engine.rules.stages import Stage
from planner.engine.rules.team_policy import NO_POLICY, TeamPolicy

# The limits count checks instead of seconds, so that a plan always gets the same advice.
MAX_CHECKS = 60
MIN_CHECKS = 16
MAX_CHECKED_VMS = 40_000  # VM rows, summed over all checks


def recommend(
    plan: Plan,
    policy: TeamPolicy = NO_POLICY,
    today: str = "",
    stage: Stage | None = None,
    others: Sequence[Plan] = (),
    declined: Collection[str] = (),
) -> Recommendation:
    """Return the changes that resolve the plan's blockers, unsupported findings and risks.

    The arguments are those of ``check``, and the project's other clusters, whose node names, switch
    names, VLANs, subnets and addresses are not reused. The changes whose keys are ``declined``,
    here or in the plan, give way to the next best ones.

    Raise ``ArgumentError`` for a key that no change can have.
    """
    for key in declined:
        check_choice("decline", key, CHANGE_KEYS)
    plan = with_declined(respell_references(plan), *declined)
    start = first_trial(plan, partial(check, policy=policy, today=today, stage=stage), others)
    return recommend_from(plan, start, others)


def first_trial(plan: Plan, check_plan: Callable[[Plan], Report], others: Sequence[Plan]) -> Trial:
    original = as_change(plan) if plan.is_existing else plan
    complete = partial(complete_change, original=original, others=others)
    return Trial(original, check=check_plan, complete=complete)


def recommend_from(plan: Plan, start: Trial, others: Sequence[Plan]) -> Recommendation:
    """Return the changes that resolve the faults of ``start``, except for declined changes."""
    advice = _advise(plan, start, others)
    first_choices = {change.title for change in advice.changes}
    refused: list[RecommendedChange] = []
    while unwanted := [change for change in advice.changes if change.key in plan.declined_changes]:
        refused += unwanted
        start = replace(start.without_cache(), declined=_excluded_keys(refused))
        advice = _advise(plan, start, others)
    return replace(advice, _declined=tuple(refused), _first_choices=first_choices)


def _advise(plan: Plan, start: Trial, others: Sequence[Plan]) -> Recommendation:
    goals = goals_for(start.report, start.declined)
    if goals != start.goals:
        start = replace(start.without_cache(), goals=goals)
    search_from = partial(
        Search, remedies=all_remedies(others, start.declined), check_limit=_check_limit(plan)
    )
    search = search_from(start)
    solution = search.best_solution()
    for step, purpose in renewals(start, solution, others):
        renewed = start.after([step])
        if renewed is start or reference_faults(renewed.plan, start.plan):
            continue
        rival_search = search_from(renewed)
        rival = rival_search.best_solution()
        if rival.trial.improves(start) and rival.trial.severity <= solution.trial.severity:
            search = rival_search
            solution = replace(rival, purposes={**rival.purposes, step: purpose})
            break
    changes = explain_changes(plan, start, solution.trial, solution.purposes)
    for step, change in changes.items():
        changes[step] = with_two_server_alternative(change, solution.trial)
    return Recommendation(
        plan, start.without_cache(), solution.trial, changes, search.stopped_early
    )


def _excluded_keys(declined: Sequence[RecommendedChange]) -> set[str]:
    """Return the keys of the declined changes, and the others under which they could return."""
    keys = {change.key for change in declined}
    for change in declined:
        if not change.objection:
            keys.add(KEYS_WITHOUT_PURCHASE.get(change.key, change.key))
    return keys


def _check_limit(plan: Plan) -> int:
    """Return how many options may be checked. A long VM list makes each check slower."""
    affordable_checks = MAX_CHECKED_VMS // (len(plan.vms) or 1)
    return max(MIN_CHECKS, min(MAX_CHECKS, affordable_checks))

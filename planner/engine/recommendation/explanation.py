"""Gives each recommended change its reason, and puts the changes in order.

Both follow from replaying the steps with one of them left out: the faults that return are those
that it resolves, and the steps that then do something else depend on it.

A *step* makes one change, and a *trial* is the checked plan after some steps. A *problem* groups
the faults that have one cause. Its *rank* is its position among the original plan's problems, with
0 for the worst.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import takewhile

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.core.editing.assumptions import has_assumed_growth
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.recommendation.change import RecommendedChange, Step
from planner.engine.recommendation.premises import (
    SIZE_RULES,
    controller_premises,
    edition_premises,
    layout_premises,
    sizing_premises,
)
from planner.engine.recommendation.purchase_notes import purchase_notes
from planner.engine.recommendation.remedies.space import MIRROR_RULES
from planner.engine.recommendation.trial import UPGRADES, Trial, fault_key
from planner.engine.rules import Finding
from planner.engine.rules.causes import CARDS
from planner.engine.rules.problems import Harm, Problem, as_problems, problems


def explain_changes(
    plan: Plan, start: Trial, final: Trial, purposes: Mapping[Step, list[Finding]]
) -> dict[Step, RecommendedChange]:
    """Return the final trial's changes, worst problem first, but each after its prerequisites.

    ``plan`` is the plan as entered. ``purposes`` holds the faults that each step addressed.
    """
    if not final.changes:
        return {}
    ranked_problems = problems(start.plan, start.report)
    rank_by_fault = {
        fault_key(finding): rank
        for rank, problem in enumerate(ranked_problems)
        for finding in problem.findings
    }
    trial_without = {step: start.after(final.steps_except(step)) for step in final.changes}

    faults_by_step = {}
    ranks_by_step = {}
    step_count_by_rank: Counter[int] = Counter()
    for step in final.changes:
        # A step may only prevent a side effect of others. It is then credited with its option's
        # work.
        addressed = set(map(fault_key, purposes[step]))
        purpose = [fault for fault in start.faults_not_in(final) if fault_key(fault) in addressed]
        faults = _returning_faults(start, final, trial_without[step]) or purpose
        faults = faults_by_step[step] = faults or start.faults_not_in(final)
        # A new server resolves more than what called for it, but only that is its reason.
        faults = [fault for fault in faults if fault in purpose] or faults
        ranks_by_step[step] = {rank_by_fault[fault_key(fault)] for fault in faults}
        step_count_by_rank.update(ranks_by_step[step])

    changes = {}
    worst_first = sorted(final.changes, key=lambda step: min(ranks_by_step[step]))
    # The version decides what is worth buying, and its end of support has a date.
    worst_first.sort(key=lambda step: not final.changes[step].request.version)
    for step in _prerequisites_first(worst_first, final, trial_without):
        faults = faults_by_step[step]
        # The most specific reason is the problem that the fewest other changes address.
        best_rank = min(ranks_by_step[step], key=lambda rank: (step_count_by_rank[rank], rank))
        reason = ranked_problems[best_rank]
        resolves_by_itself = any(fault_key(fault) in trial_without[step].faults for fault in faults)
        if not resolves_by_itself:
            reason = _prevented_problem(final, trial_without[step], ranked_problems) or reason
        finding = next((fault for fault in reason.findings if fault in faults), reason.findings[0])
        premises = list(controller_premises(plan, *final.plans_around(step)))
        premises += layout_premises(plan, finding)
        if final.purchases[step] and resolves_by_itself:
            premises += sizing_premises(plan, faults)
        premises += edition_premises(plan, *final.plans_around(step))
        explanation = _explain(final.changes[step], reason, finding)
        if reason not in ranked_problems:
            explanation = f"The other changes make this necessary. {explanation}"
        notes = purchase_notes(final.changes[step], faults, *final.plans_around(step))
        changes[step] = replace(
            final.changes[step],
            purchases=final.purchases[step],
            resolves=tuple(faults),
            reason=reason.title,
            evidence=finding.message,
            explanation=explanation,
            assumptions=tuple(premises),
            purchase_notes=tuple(notes) if final.purchases[step] else (),
        )
    return changes


def _explain(change: RecommendedChange, problem: Problem, finding: Finding) -> str:
    """Return the outage that a change prevents, or else the figures that call for it."""
    if problem.key == "memory" and (figures := _memory_figures(problem.plan, change)):
        return figures
    if problem.cause.switches or problem.cause is CARDS:
        is_outage = problem.harm <= Harm.ALL_VMS_UNREACHABLE
        return f"{problem.title}." if is_outage else finding.message
    if finding.rule.id.startswith((*SIZE_RULES, *MIRROR_RULES)):
        return finding.message
    return f"{finding.message} {finding.rule.why}"


def _memory_figures(plan: Plan, change: RecommendedChange) -> str:
    memory = memory_after_failures(plan)
    supply, now, later = memory.supply_left_gib, memory.vms_gib, memory.demand_gib
    if not (supply and now and later) or later < supply + 1:
        return ""
    survivors = [("nodes", node.name) for node in plan.nodes if node.name not in memory.lost_nodes]
    subject = "The cluster"
    if len(survivors) == 1 and list(change.parts) == survivors:
        subject = "It"
    elif memory.lost_nodes:
        subject = f"With {pluralize(len(memory.lost_nodes), 'node')} down, the cluster"
    text = f"{subject} has {gib(round(supply))} for VMs. They need {gib(round(now))}"
    if later == now:
        return f"{text}."
    is_general = plan.capacity.memory_growth_percent is None
    kind = "assumed" if is_general and has_assumed_growth(plan) else "planned"
    return f"{text} now, and {gib(round(later))} with the {kind} growth."


def _returning_faults(start: Trial, final: Trial, without_step: Trial) -> list[Finding]:
    """Return the original plan's faults that come back when a step is left out."""
    resolved_faults = start.faults_not_in(final)
    return [fault for fault in resolved_faults if fault_key(fault) in without_step.faults]


def _prevented_problem(
    final: Trial, without_step: Trial, original_problems: Sequence[Problem]
) -> Problem | None:
    """Return the worst problem that the other changes would cause without a step.

    If the original plan has the same kind of problem, return that, since the user has seen it.
    """
    new_problems = as_problems(without_step.plan, without_step.faults_not_in(final))
    if not new_problems:
        return None
    worst = new_problems[0]
    return next((problem for problem in original_problems if problem.key == worst.key), worst)


def _prerequisites_first(
    steps: Sequence[Step], final: Trial, trial_without: Mapping[Step, Trial]
) -> list[Step]:
    """Return the steps in their order, except that each follows those that it depends on."""
    ordered_steps: list[Step] = []

    def add(step: Step) -> None:
        if step in ordered_steps:
            return
        for other in takewhile(lambda earlier: earlier is not step, final.changes):
            change_without_other = trial_without[other].changes.get(step)
            depends_on_other = not _is_same_work(final.changes[step], change_without_other)
            is_sized_for_other = (
                final.changes[other].key == "remove-nodes" and final.changes[step].key in UPGRADES
            )
            if depends_on_other or is_sized_for_other:
                add(other)
        ordered_steps.append(step)

    for step in steps:
        add(step)
    return ordered_steps


def _is_same_work(change: RecommendedChange, other: RecommendedChange | None) -> bool:
    return other is not None and other.title == change.title and other.actions == change.actions

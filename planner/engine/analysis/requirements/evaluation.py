"""Checks whether a plan meets the client's requirements, and gives the supporting figures.

A missing value never counts as a pass. The requirement stays open until the value is set.
"""

from collections.abc import Callable

from planner.engine.analysis.failures.vm_requirements import initial_volumes
from planner.engine.analysis.requirements.answers import Answer
from planner.engine.analysis.requirements.gaps import basic_gaps, describe_gaps
from planner.engine.analysis.requirements.growth import check_growth
from planner.engine.analysis.requirements.recovery import check_recovery
from planner.engine.analysis.requirements.resilience import (
    check_component_failure,
    check_maintenance_failure,
    check_node_failure,
    check_redundancy,
    check_site_failure,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_hardware
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import Requirement


def answer_requirement(plan: Plan, requirement: Requirement, support: Answer) -> Answer:
    """Check a plan against a client requirement, and return the result with its reason.

    ``support`` is the result of the rule check, which is used if the client requires a supported
    design. If a user marked the requirement as met, that counts only if no analysis can decide. If
    a user marked it as not met, for example after a failed test, that always counts.
    """
    evidence = requirement.evidence or ""
    if requirement.met is False:
        return Answer(False, evidence or "This requirement was manually marked as not met.")
    answer = _analyze(plan, requirement, support)
    if requirement.met and answer.is_met is None:
        if not evidence:
            return Answer(None, "No evidence has been entered for this requirement.")
        return Answer(True, evidence)
    return answer


def _analyze(plan: Plan, requirement: Requirement, support: Answer) -> Answer:
    """Return what the plan itself shows, however a user has marked the requirement."""
    measure = requirement.measure
    if not measure:
        hint = "This requirement must be verified by a test or a manual review."
        return Answer(None, requirement.evidence or hint)
    answer = support if measure == "supported" else _evaluate_measure(plan, measure)
    if answer.is_met and guessed_hardware(plan):
        return Answer(None, "The client's hardware has not been confirmed.")
    return answer


def _evaluate_measure(plan: Plan, measure: str) -> Answer:
    """Run the analysis named ``measure`` in ``MEASURES``, and return its result and reason."""
    if measure in FAILURES:
        if gaps := basic_gaps(plan):
            return Answer(None, describe_gaps(gaps))
        lost_volumes = initial_volumes(plan).lost
        names = [
            volume.name for volume in plan.storage.volumes if volume.name.casefold() in lost_volumes
        ]
        if names:
            return Answer(None, f"As currently planned, no node can access {join_names(names)}.")
    return MEASURES[measure](plan)


FAILURES: dict[str, Callable[[Plan], Answer]] = {
    "node_failure": check_node_failure,
    "maintenance_failure": check_maintenance_failure,
    "component_failure": check_component_failure,
    "redundancy": check_redundancy,
    "site_failure": check_site_failure,
}
MEASURES: dict[str, Callable[[Plan], Answer]] = {
    **FAILURES,
    "recovery": check_recovery,
    "growth": check_growth,
}

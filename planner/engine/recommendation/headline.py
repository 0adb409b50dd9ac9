"""Sums up the assessment of a running cluster in one line."""

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.current_faults import already_down
from planner.engine.analysis.failures.effects import Outage
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.health import current_faults, fault_heading, was_found_healthy
from planner.engine.core.running.open_cabling import (
    switch_questions,
)
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.recommendation.urgency import needs_change
from planner.engine.rules import Level, Report
from planner.engine.rules.causes import CARDS
from planner.engine.rules.problems import Harm, Problem, problems
from planner.engine.rules.report import FAULTS

OUT_OF_SPACE = "This cluster is running out of space"


def assessment_headline(report: Report) -> str:
    """Return a heading that states the worst problem. It never calls an unknown cluster sound."""
    faults = [problem for problem in problems(report.plan, report) if problem.is_fault]
    if not faults:
        return _without_faults(report)
    worst = faults[0]
    if worst.is_observed:
        fault = current_faults(report.plan)[0]
        if fault.kind == "witness_offline" and needs_offline_witness(report.plan):
            return "One failed node could stop every VM while the witness is offline"
        return fault_heading(fault)
    if worst.level is Level.BLOCKER:
        return "This cluster has a serious problem"
    if worst.level is Level.UNSUPPORTED:
        return "This cluster is not supported as it is"
    return _consequence(worst) or f"This cluster has {pluralize(len(faults), 'risk')}"


def needs_offline_witness(plan: Plan) -> bool:
    """Return whether the witness is offline, and the loss of one node would end the quorum."""
    return Component("witness") in already_down(plan) and any(
        simulate_failure(plan, [Component("node", (node.name,))]).outage is Outage.NO_QUORUM
        for node in plan.nodes
    )


def _without_faults(report: Report) -> str:
    open_findings = (finding for finding in report.findings if not finding.is_waived)
    if any(
        finding.level is Level.ADVICE and needs_change(report.judged, finding)
        for finding in open_findings
    ):
        return OUT_OF_SPACE
    plan = report.plan
    is_incomplete = report.verdict == "incomplete" or guessed_topics(plan)
    if was_found_healthy(plan):
        healthy = f"Nothing was broken on {date(plan.health_checked_on)}"
        if switch_questions(plan):
            return f"{healthy}. The switches have not been checked."
        if is_incomplete:
            return f"{healthy}. Some questions remain."
    if is_incomplete:
        return "This assessment needs more answers"
    if any(finding.level in FAULTS for finding in report.findings):
        return "Only accepted findings remain"
    if report.question_count or report.later_count:
        return "We have found no risks so far"
    return "We found no risks in this cluster"


def _consequence(problem: Problem) -> str:
    if problem.key == "space.volume-nearly-full":
        return OUT_OF_SPACE
    if problem.harm is Harm.ALL_VMS_STOP and problem.cause.switches:
        return "One failed switch would stop this cluster"
    if problem.cause.switches:
        failure = "One failed switch"
    elif problem.cause is CARDS:
        failure = "One failed card"
    else:
        failure = "A single failure"
    consequences = {
        Harm.ALL_VMS_STOP: f"{failure} could stop every VM",
        Harm.ALL_VMS_UNREACHABLE: f"{failure} could cut off every VM",
        Harm.SOME_VMS_STAY_DOWN: "This cluster has too little failover capacity",
    }
    return consequences.get(problem.harm, "")

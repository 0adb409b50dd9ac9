"""Checks the client requirements that all VMs survive a node, component or site failure."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import combinations_with_replacement

from planner.engine.analysis.failures import Component, FailureResult, simulate_failure
from planner.engine.analysis.failures.components import KINDS, components_text, powered_components
from planner.engine.analysis.failures.effects import OUTAGE, RANKS, Outage
from planner.engine.analysis.failures.identical_components import group_components
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.plan_field import PlanField
from planner.engine.analysis.replica_gaps import takeover_gaps
from planner.engine.analysis.requirements.answers import Answer
from planner.engine.analysis.requirements.gaps import describe_gaps, device_path, wiring_gaps
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import assumes_client_feeds
from planner.engine.core.workload.vms import total_load

COMPONENTS = tuple(kind for kind in KINDS if kind not in ("rack", "site"))


def check_failures(
    plan: Plan, failures: Sequence[FailureResult], gaps: tuple[PlanField, ...] = ()
) -> Answer:
    """Return an ``Answer`` that says whether all VMs run after the worst of these failures.

    ``gaps`` are missing plan values that prevented other failures from being simulated. If there
    are any, the requirement cannot count as met.
    """
    worst = max(failures, key=_severity)
    if _unavailable_vms(worst) or worst.effect == OUTAGE:
        return _answer_for_stopped_vms(plan, worst)
    for failure in failures:
        gaps += takeover_gaps(plan, failure)
    if gaps:
        return Answer(None, describe_gaps(tuple(dict.fromkeys(gaps))))

    reason = f"With {components_text(worst.parts)} down"
    if len(failures) > 1:
        reason += " (the worst case)"
    reason += ", all VMs can still run"
    if moved := len(worst.restarted) + len(worst.moved):
        fail_over = "fails over to another node" if moved == 1 else "fail over to other nodes"
        reason += f", and {moved:,} of {total_load(plan).vms:,} {fail_over}"
    return Answer(True, f"{reason}.", worst)


def _answer_for_stopped_vms(plan: Plan, failure: FailureResult) -> Answer:
    """Return "not met" for a failure that stops VMs, or "open" if it is not certain to do so."""
    if failure.rests_on:
        return Answer(None, describe_gaps(failure.rests_on), failure)
    scenario = f"With {components_text(failure.parts)} down"
    stopped = len(_unavailable_vms(failure))
    total = total_load(plan).vms
    vms = f"{stopped:,} of {total:,} VMs"
    if not failure.proven:
        return Answer(None, f"{scenario}, the analysis could not find a node for {vms}.", failure)
    if failure.outage is Outage.UNREACHABLE:
        return Answer(False, f"{scenario}, users cannot reach any VM.", failure)
    if 0 < stopped < total:
        verb = "stops" if stopped == 1 else "stop"
        return Answer(False, f"{scenario}, {vms} {verb}. {failure.why}", failure)
    return Answer(False, f"{scenario}, no VMs can run. {failure.why}", failure)


def _unavailable_vms(failure: FailureResult) -> tuple[str, ...]:
    """Return the VMs that are down or have lost their network after a failure."""
    return (*failure.vms_not_placed, *failure.gone, *failure.cut_off)


def _severity(failure: FailureResult) -> tuple[bool, int, int, int]:
    """Return a sort key that is largest for the worst failure, ranking proven outages highest."""
    stopped = len(_unavailable_vms(failure))
    moved = len(failure.restarted) + len(failure.moved)
    is_certain = failure.proven and not failure.rests_on
    stops = bool(stopped) or failure.effect == OUTAGE
    return (stops and is_certain, stopped, RANKS[failure.effect], moved)


def single_failures(plan: Plan, *kinds: str) -> tuple[FailureResult, ...]:
    """Return the simulated result of each single failure of the component types in ``kinds``.

    Identical components share one result.
    """
    failures = _every_single_failure(plan)
    return tuple(failure for part, failure in failures.items() if part.kind in kinds)


@once_per_plan
def _every_single_failure(plan: Plan) -> dict[Component, FailureResult]:
    cache = SharedResults(plan)
    parts = (group.part for group in group_components(plan) if group.part.kind != "rack")
    return {part: simulate_failure(plan, (part,), cache=cache) for part in parts}


@once_per_plan
def check_node_failure(plan: Plan) -> Answer:
    return check_failures(plan, single_failures(plan, "node"))


@once_per_plan
def check_maintenance_failure(plan: Plan) -> Answer:
    """Check whether all VMs still run if a node fails while another is down for maintenance.

    The two nodes go down one after the other, and the cluster recovers in between.
    """
    if len(plan.nodes) < 3:
        return Answer(
            False,
            "If a node fails while another is down for maintenance, no node is left to take over.",
        )
    cache = SharedResults(plan)
    groups = [group for group in group_components(plan) if group.part.kind == "node"]
    failures = []
    for group, other in combinations_with_replacement(groups, 2):
        second_node = group.twin if group is other else other.part
        if second_node is not None:
            nodes = (group.part, second_node)
            failures.append(simulate_failure(plan, nodes, in_order=True, cache=cache))
    return check_failures(plan, failures)


@once_per_plan
def check_component_failure(plan: Plan) -> Answer:
    return _check_components(plan, COMPONENTS)


@once_per_plan
def check_redundancy(plan: Plan) -> Answer:
    return _check_components(plan, [kind for kind in COMPONENTS if kind != "array"])


def _check_components(plan: Plan, kinds: Sequence[str]) -> Answer:
    if not assumes_client_feeds(plan):
        return check_failures(plan, single_failures(plan, *kinds), wiring_gaps(plan))
    other_kinds = (kind for kind in kinds if kind != "feed")
    answer = check_failures(plan, single_failures(plan, *other_kinds), wiring_gaps(plan))
    return replace(answer, assumes_power_feeds=bool(answer.is_met))


@once_per_plan
def check_site_failure(plan: Plan) -> Answer:
    if sum(not site.witness_only for site in plan.sites) < 2:
        return Answer(False, "The cluster is located at a single site.")
    missing_sites = [
        (device_path(component), "site")
        for component in powered_components(plan)
        if not component.site
    ]
    if plan.quorum.witness.type == "file_share" and not plan.quorum.witness.site:
        missing_sites.append(("quorum", "witness/site"))
    answer = check_failures(plan, single_failures(plan, "site"), tuple(missing_sites))
    return replace(answer, needs_site_failover=True)

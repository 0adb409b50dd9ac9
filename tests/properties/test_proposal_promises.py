"""No promise in a proposal contradicts the failure analysis.

A proposal simulates one of each group of identical components. These tests fail every component.
"""

from dataclasses import replace
from itertools import permutations

import pytest

from planner.engine.analysis.capacity.owned_licenses import is_licensed_for
from planner.engine.analysis.failures import Component, failure_matrix, simulate_failure
from planner.engine.analysis.failures.components import components_of
from planner.engine.analysis.failures.effects import OUTAGE, RANKS, UNKNOWN, UNNOTICED
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.paths import with_value
from planner.engine.core.running.guessed_hardware import assumes_client_feeds
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.resilience import worst_impact
from planner.engine.documents.chapters.design.summary_failures import worst_failures
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.headroom import capacity
from planner.engine.documents.proposal.failures import SUBJECTS, outcome_of
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.clauses import Clause
from planner.engine.offers.stored_texts import clause_of
from planner.engine.schema import Requirement
from tests.support.clusters import any_answers, any_cluster, for_any_cluster
from tests.support.offers import TODAY, offer_for

pytestmark = pytest.mark.everyday

REDUNDANT = ("connection", "switch", "power", "controller", "drive", "server")
SUBJECTS_BY_MEASURE = {
    "node_failure": ("server",),
    "maintenance_failure": ("maintenance",),
    "redundancy": (*REDUNDANT, "witness", "line"),
    "component_failure": (*REDUNDANT, "witness", "line", "storage"),
}


def proposal_for(plan):
    plans = {"A": plan}
    return prepare(offer_for(plans), plans, DocumentInfo(made_on=TODAY.isoformat())).proposal


def simulate_all(plan, *subjects):
    """Yield the result of every failure that a proposal lists under one of the ``subjects``.

    Two power feeds count as confirmed wherever the proposal states them as an assumption.
    """
    if assumes_client_feeds(plan):
        plan = confirm(plan, {place for place in assumed_places(plan) if "power_feeds" in place})
    cache = SharedResults(plan)
    for component in components_of(plan):
        if SUBJECTS[component.kind] in subjects:
            yield simulate_failure(plan, (component,), cache=cache)
    if "maintenance" in subjects:
        nodes = [Component("node", (node.name,)) for node in plan.nodes]
        for pair in permutations(nodes, 2):
            yield simulate_failure(plan, pair, in_order=True, cache=cache)


def loses_vms(result):
    return result.effect == OUTAGE or bool(result.vms_not_placed or result.gone or result.cut_off)


def harmful_failures(plan, *subjects):
    return [result.parts for result in simulate_all(plan, *subjects) if loses_vms(result)]


@for_any_cluster(200)
def test_failure_table_is_never_milder_than_the_analysis(seed):
    plan = any_cluster(seed)
    facts = proposal_for(plan).best

    for subject in (*REDUNDANT, "witness", "storage", "maintenance"):
        row = facts.failure(subject)
        for result in simulate_all(plan, subject):
            if subject == "storage" and result.effect == UNNOTICED:
                continue  # The table has no row for an array whose mirror takes over.
            assert row, result.parts
            stated = row.outcome
            assert stated.harm >= outcome_of(result).harm, result.parts
            if result.restarted and subject != "maintenance":
                assert stated.restarted or stated.stops_vms or stated.cut_off or stated.is_open
            if result.effect == OUTAGE or result.stopped or result.cut_off:
                assert not stated.is_survived or stated.stopped or stated.cut_off, result.parts


@for_any_cluster(200)
def test_summary_and_objectives_hold_in_every_failure(seed):
    plan = any_cluster(seed)
    proposal = proposal_for(plan)
    objectives = {clause_of(goal.goal) for goal in proposal.offer.goals}

    if proposal.best.is_highly_available:
        assert harmful_failures(plan, *REDUNDANT) == []
    if Clause.FAILOVER in objectives or proposal.best.has_spare_server:
        assert harmful_failures(plan, "server") == []
    if Clause.MAINTENANCE in objectives:
        assert all(drain_node(plan, node).possible for node in plan.nodes)
        assert len({node.processor.vendor for node in plan.nodes}) == 1


@for_any_cluster(200)
def test_requirement_is_decided_as_the_analysis_decides_it(seed):
    requirements = tuple(Requirement(name=name, measure=name) for name in SUBJECTS_BY_MEASURE)
    plan = replace(any_cluster(seed), requirements=requirements)

    for answered in proposal_for(plan).answers("A"):
        measure, is_met = answered.requirement.measure, answered.answer.is_met
        if is_met is not None:
            harmful = harmful_failures(plan, *SUBJECTS_BY_MEASURE[measure])
            assert is_met == (not harmful), (measure, harmful)


def user_experience(result):
    """Return what users notice, such that a worse failure has a larger value."""
    loses_vms_or_data = loses_vms(result) or result.loses_data_volumes
    return result.effect == OUTAGE, loses_vms_or_data, bool(result.restarted) or loses_vms_or_data


@for_any_cluster(200)
def test_build_plan_and_failures_page_sum_up_with_the_worst_row(seed):
    plan = any_cluster(seed)
    summary = worst_failures(plan)

    for row in failure_matrix(plan).singles:
        stated = summary[row.parts[0].kind]
        if not (stated.is_undecided or row.loss.is_undecided):
            assert user_experience(stated) >= user_experience(row.loss), row.parts
        impact = worst_impact(plan, row.parts[0].kind)
        assert impact == UNKNOWN or RANKS[impact] >= RANKS[row.loss.effect]


@for_any_cluster(200)
def test_promised_capacity_holds_for_every_option_at_one_limit(seed):
    plans = {"A": any_cluster(seed), "B": any_cluster(seed, vms=any_answers(seed + 1)["vms"])}
    proposal = prepare(offer_for(plans), plans, DocumentInfo(made_on=TODAY.isoformat())).proposal

    limits = {facts.eased.capacity.vcpus_per_core_limit for facts in proposal.facts.values()}
    assert len(limits - {None}) <= 1
    for facts in proposal.facts.values():
        text = capacity(facts)
        down = 2 if "under maintenance" in text else int("even with one server down" in text)
        if text.startswith("The servers have enough"):
            load = facts.load_with(servers_down=down)
            assert max(usage.grown for usage in (load.memory, load.cpu) if usage) <= 1
            assert is_licensed_for(facts.plan, down) or down < 2


def test_hardware_is_not_called_certified_if_the_version_is_not_set():
    plan = quick_start({"certification": "server certified"})
    without_version = with_value(plan, "nodes/*/certification/windows_server", None)

    assert proposal_for(plan).best.certified == ("server",)
    assert proposal_for(without_version).best.certified == ()

"""A proposal promises what the analysis found, for the hardware and licenses that it sells."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps.migration.move import review_vms
from planner.engine.documents.chapters.design.summary_failures import worst_failures
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import prose
from planner.engine.documents.proposal.english.comparison import comparison
from planner.engine.documents.proposal.english.failures import describe_line
from planner.engine.documents.proposal.english.headroom import capacity, chart_rows
from planner.engine.documents.proposal.english.solution import solution
from planner.engine.documents.proposal.english.total_outages import total_outages
from planner.engine.documents.proposal.preparation import prepare, remarks
from planner.engine.schema import Requirement
from tests.support.offers import TODAY, offer_for

ONE_CARD = {"cards": {"Card 1": "2 x 25"}}
WORKLOAD = {"vms": "16 x 4/16/100; 8 x 2/8/100", "growth": "0%"}


def prepared(*plans):
    by_key = dict(zip("AB", plans, strict=False))
    return prepare(offer_for(by_key), by_key, DocumentInfo(made_on=TODAY.isoformat()))


def facts_of(plan):
    return prepared(plan).proposal.best


def cpu_remarks(*plans):
    result = prepared(*plans)
    return [text for text in remarks(result.proposal.offer, result) if "vCPUs" in text]


def test_restart_is_worse_than_slower_storage():
    plan = quick_start({"nodes": 4, "storage": "FC, 2 HBA ports, 1 HBA card", **ONE_CARD})
    hba_card = simulate_failure(plan, [Component("card", ("HV01", "HBA card 1"))])
    assert hba_card.far
    assert not hba_card.restarted

    assert facts_of(plan).failure("connection").outcome.restarted
    assert worst_failures(plan)["card"].restarted


def test_first_page_names_the_card_if_no_cable_stops_the_vms():
    plan = quick_start({"vms": "9 x 2/8/100", "nodes": 2, "storage": "SAS", **ONE_CARD})

    (outage,) = total_outages(prepared(plan).proposal)

    assert "cable" not in outage.text
    assert "network card" in outage.text
    assert "second card" in outage.text


def test_first_page_names_the_cable_if_that_stops_the_vms_too():
    ports = {"NIC1": "management, VMs", "NIC2": "heartbeat"}
    plan = quick_start({"nodes": 2, "storage": "SAS", "ports": ports, **ONE_CARD})
    plan = replace(plan, nodes=plan.nodes[:1])

    texts = " ".join(outage.text for outage in total_outages(prepared(plan).proposal))

    assert "cable" in texts
    assert "second card" not in texts


@pytest.fixture(scope="module")
def three_servers():
    return quick_start({**WORKLOAD, "nodes": 3, "server": "1 x 16 cores, 256 GB"})


@pytest.fixture(scope="module")
def two_servers():
    return quick_start({**WORKLOAD, "nodes": 2, "server": "1 x 16 cores, 512 GB"})


def test_options_are_compared_against_one_vcpu_limit(three_servers, two_servers):
    proposal = prepared(three_servers, two_servers).proposal

    loads = [facts.load_with(servers_down=1) for facts in proposal.facts.values()]

    assert [load.cpu.percent for load in loads] == [62, 125]
    assert [load.runs_all_vms for load in loads] == [True, False]
    assert "4 per core" in repr(list(comparison(proposal)))
    (remark,) = cpu_remarks(three_servers, two_servers)
    assert "ption B" in remark


def test_proposal_says_that_it_raised_the_assumed_vcpu_limit(three_servers, two_servers):
    assert "5 vCPUs per core" in capacity(facts_of(two_servers))
    assert len(cpu_remarks(two_servers)) == 1

    assert "vCPUs" not in capacity(facts_of(three_servers))
    assert cpu_remarks(three_servers) == []


@pytest.mark.parametrize(
    ("answers", "is_licensed"),
    [
        ({"windows_server": "2025 standard"}, False),
        ({"windows_server": "2025 standard", "failures": 2}, True),
        ({"windows_server": "2025 standard", "vms": "2 x 2/8/100"}, True),
        ({"windows_server": "2025 datacenter"}, True),
    ],
)
def test_capacity_is_promised_only_as_far_as_it_is_licensed(answers, is_licensed):
    servers = {"nodes": 3, "server": "1 x 16 cores, 256 GB", "vms": "6 x 2/8/100", "growth": "0%"}
    requirement = Requirement(name="Maintenance", measure="maintenance_failure")
    facts = facts_of(replace(quick_start(servers | answers), requirements=(requirement,)))

    assert ("maintenance" in capacity(facts)) == is_licensed
    assert len(chart_rows(facts)) == (3 if is_licensed else 2)
    assert ("licenses" in describe_line(facts.failure("maintenance"), facts)) != is_licensed


@pytest.mark.parametrize("is_checked", [False, True])
def test_design_review_names_the_unchecked_certification(is_checked):
    checked = {"certification": "server certified, NIC certified, array certified"}
    plan = quick_start({"owned": "servers", **(checked if is_checked else {})})
    if is_checked:
        plan = with_value(plan, "nodes/*/model", "PowerEdge R760")

    text = repr(list(solution(prepared(plan).proposal)))

    assert ("hardware is certified" in text) != is_checked


@pytest.mark.parametrize("scenario", ["vmware_migration", "hyper_v_migration"])
def test_review_of_the_vms_looks_for_host_devices(scenario):
    step = review_vms(quick_start({"scenario": scenario}))

    assert "host devices" in prose(step.body)

"""Tests that the summary, design decisions, sizing and appendix agree with the analysis."""

import re
from dataclasses import replace
from itertools import takewhile

import pytest

from planner.engine.analysis.capacity.memory import memory_with_nodes_down
from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.failures import Component, failure_matrix, simulate_failure
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.documents.chapters.design.decisions import decisions
from planner.engine.documents.chapters.design.resilience import sized_failures
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.documents.chapters.design.summary import describe_design
from planner.engine.documents.chapters.design.summary_failures import failures_by_kind, name_kinds
from planner.engine.documents.chapters.reasoning.failure_summary import failure_table
from planner.engine.documents.chapters.reasoning.remediations import remediations
from planner.engine.documents.content.blocks import Table
from planner.engine.rules import check
from planner.engine.schema import Certification, Quorum, Witness
from tests.documents.chapters.reading import TWO_NODES, summary_of, text_of
from tests.documents.conftest import html_of
from tests.documents.corpus import for_distinct_plans, plan_named


def figure(cell):
    is_number = re.fullmatch(r"\u2212?[\d,.]+", cell.text)
    return float(cell.text.replace(",", "").replace("\u2212", "-")) if is_number else None


def assert_calculation_adds_up(table, column, required, available):
    rows = [(row[0].text, figure(row[column])) for row in table.rows]
    (needed,) = (value for label, value in rows if label.startswith("Required"))
    left, headroom = rows[-2][1], rows[-1][1]
    if required is None or available is None:
        assert headroom is None
        return
    assert needed == pytest.approx(required, abs=1)
    assert left == pytest.approx(available, abs=1)
    assert headroom == pytest.approx(left - needed)
    assert (headroom < 0) is (required > available + 1e-6)
    parts = [value for _, value in takewhile(lambda row: not row[0].startswith("Required"), rows)]
    assert not parts or sum(parts) == needed


@for_distinct_plans
def test_sizing_adds_up_and_equals_the_analysis(name):
    plan = plan_named(name)
    tables = {each.caption: each for each in sizing(plan) if isinstance(each, Table)}

    if plan.nodes and plan.vms:
        down, table = sized_failures(plan), tables["Memory and CPU"]
        memory, cpu = memory_with_nodes_down(plan, down), processors_with_nodes_down(plan, down)
        others = [vm for vm in plan.vms if not vm.highly_available]
        gib = memory.demand_gib and memory.demand_gib + sum(e.count * e.memory_gib for e in others)
        vcpus = cpu.needed and cpu.needed + sum(e.count * e.vcpus for e in others)
        assert_calculation_adds_up(table, 1, gib, memory.supply_left_gib)
        assert_calculation_adds_up(table, 2, vcpus, cpu.room)
    spare = {each.volume.name: each.spare_gib for each in volume_spaces(plan)}
    for caption in tables.keys() & {"Volumes (GiB)", "Shared storage (GiB)"}:
        for row in tables[caption].rows:
            size, *uses, rest = map(figure, row[1:])
            assert rest is None or rest == size - sum(uses)
            if rest is not None and caption == "Volumes (GiB)" and row[0].text in spare:
                assert rest == pytest.approx(spare[row[0].text], abs=2.5)
                assert (rest < 0) is (spare[row[0].text] < 0)
    if pool := tables.get("Storage pool"):
        *terms, rest = (figure(row[1]) for row in pool.rows)
        assert sum(terms) == rest


@for_distinct_plans
def test_headlines_agree_with_the_analysis(name):
    plan = plan_named(name)
    text = f"{summary_of(plan)} {text_of(decisions(plan, '2026-12-26'))}"
    singles = failure_matrix(plan).singles

    if spares := re.search(r"\(N\+(\d+)\)", text):
        down = [Component("node", (node.name,)) for node in plan.nodes[-int(spares[1]) :]]
        assert simulate_failure(plan, down).label in ("failover", "unnoticed")
        assert placement_tolerance(plan, len(down)).fits
    if "without VM downtime" in text:
        assert drain_node(plan, plan.nodes[0]).possible
    for kind, noun in (("nic", "NIC"), ("switch", "switch")):
        if f"Any one {noun} can fail" in text:
            assert {e.loss.effect for e in singles if e.parts[0].kind == kind} == {"unnoticed"}
    rows = failures_by_kind(plan).rows
    outages = " ".join(parts.text for parts, result in rows if result.tone == "bad").lower()
    for row in singles:
        assert (
            row.loss.label != "outage" or name_kinds(plan, [row.parts[0].kind]).lower() in outages
        )


def test_cluster_that_loses_quorum_is_never_called_resilient():
    sound = plan_named(TWO_NODES)
    plan = replace(sound, quorum=Quorum(witness=Witness(type="none")))

    def claims(each):
        chapters = (*decisions(each, "2026-12-26"), *sizing(each), *describe_design(each))
        text = f"{summary_of(each)} {text_of(chapters)}"
        phrases = ("(N+1)", "without VM downtime", "Available with one", "tolerates the failure")
        return [phrase in text for phrase in phrases]

    assert all(claims(sound))
    assert not any(claims(plan))
    assert "one failed node can cause an outage." in summary_of(plan)


def test_failure_table_names_lost_vm_network_before_redirected_storage():
    plan = plan_named("example:article-3nic-iscsi")
    nodes = (
        replace(
            n,
            nics=tuple(
                replace(e, card="Card 1") if e.name != n.nics[1].name else e for e in n.nics
            ),
        )
        for n in plan.nodes
    )

    table = failure_table(replace(plan, nodes=tuple(nodes)))

    (result,) = (row[2].text for row in table.rows if row[0].text.startswith("Card 1"))
    assert result.index("unreachable") < result.index("redirected")


def test_summary_names_every_uncertified_component():
    plan, refused = plan_named("example:iscsi-6node-2022"), Certification(status="not_certified")
    nodes = tuple(
        replace(node, nics=tuple(replace(nic, certification=refused) for nic in node.nics))
        for node in plan.nodes
    )
    arrays = tuple(replace(each, certification=refused) for each in plan.storage.arrays)
    plan = replace(plan, nodes=nodes, storage=replace(plan.storage, arrays=arrays))

    text = text_of(remediations(plan, check(plan)))

    assert arrays[0].name in text
    assert f"on {nodes[0].name} to {nodes[-1].name}" in text


@pytest.mark.slow
def test_existing_cluster_gets_remediations_but_no_decisions_or_assumptions():
    new = replace(plan_named("answers:2019-sas"), quorum=Quorum(witness=Witness(type="none")))
    plan = replace(new, scenario="existing_cluster")
    report = check(plan)

    assert "SAN01 has two controllers" in html_of(new)
    assert "SAN01 has two controllers" not in html_of(plan)
    assert decisions(plan, "2026-12-26") == ()
    assert report.findings[0].rule.remedy in text_of(remediations(plan, report))


def test_summary_of_a_migration_names_vmware():
    assert "migrated from VMware" in summary_of(plan_named(f"vmware_migration:{TWO_NODES}"))
    assert "VMware" not in summary_of(plan_named(TWO_NODES))

"""Tests that the opening chapters and the appendix claim no more than is true of a design."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import failure_matrix
from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.documents.chapters.design.decisions import decisions
from planner.engine.documents.chapters.design.resilience import describe_growth
from planner.engine.documents.chapters.operations.recovery import recovery_table
from planner.engine.documents.chapters.reasoning.failure_summary import failure_table
from planner.engine.schema import CapacityPolicy, Directory, Quorum, RecoveryGroup, Witness
from tests.documents.chapters.reading import TWO_NODES, summary_of, text_of
from tests.documents.corpus import NAMES, plan_named

SAS = "answers:2019-sas"


def smb_plan():
    plans = (plan_named(name) for name in NAMES if name.startswith("design:"))
    return next(e for e in plans if e.storage_types == ("smb",) and len(e.nodes) > 2)


def test_double_failures_are_examples_with_unambiguous_titles():
    plan = plan_named(SAS)
    titles = [
        row.title for each in (plan, plan_named(TWO_NODES)) for row in failure_matrix(each).pairs
    ]

    assert "Either node and the witness" in titles
    assert "Both controllers on SAN01" in titles


def test_double_failures_restart_vms_whose_node_loses_the_file_server():
    row = next(e for e in failure_matrix(smb_plan()).pairs if "SMB-2 on any node" in e.title)

    assert (row.loss.label, bool(row.loss.restarted)) == ("failover", True)


@pytest.mark.parametrize("is_on_storage", [True, False])
def test_witness_on_the_storage_file_server_is_not_called_independent(is_on_storage):
    plan = smb_plan()
    server = f"{plan.storage.arrays[0].name}.example.com" if is_on_storage else "DC01"
    plan = replace(plan, quorum=Quorum(witness=Witness(type="file_share", path=rf"\\{server}\W")))

    texts = " ".join(each.text for each in failure_prerequisites(plan))

    assert ("The witness does not depend" in texts) is not is_on_storage


@pytest.mark.parametrize(
    ("total", "rate", "ending"), [(33, 10, " a year for three years)"), (25, 10, "%"), (3, 0, "%")]
)
def test_growth_has_a_period_only_if_the_rate_amounts_to_the_reserve(total, rate, ending):
    policy = CapacityPolicy(growth_percent=total, growth_percent_per_year=rate)

    assert describe_growth(replace(plan_named(SAS), capacity=policy)).endswith(ending)


def test_summary_names_the_lack_of_live_migration_in_a_workgroup():
    plan = replace(plan_named(SAS), directory=Directory(mode="workgroup"))

    assert "2019 does not support live migration in a workgroup" in summary_of(plan)


def test_three_way_mirror_does_not_promise_to_survive_two_nodes():
    text = text_of(decisions(plan_named("example:s2d-4node-2022"), "2026-01-01"))

    assert "if two drives, or one node and one drive, fail" in text


def test_recovery_table_separates_objectives_from_estimates_and_totals_a_shared_link():
    plan = plan_named(SAS)
    vms = tuple(replace(plan.vms[0], name=name) for name in "AB")
    groups = tuple(
        RecoveryGroup(name=name, vms=(name,), method="array", down_hours=hours, line_mbps=100)
        for name, hours in (("A", 1.5), ("B", 8))
    )

    table = recovery_table(replace(plan, vms=vms, recovery=groups))

    assert [row[2].text for row in table.rows] == ["RTO: 1.5 h", "RTO: 8 h"]
    assert "Recovery may take longer than the RTO for A. If the groups share one" in table.note


def test_failed_array_stops_the_vms_even_if_they_cannot_be_placed():
    rows = failure_table(plan_named("example:half-done-2019")).rows

    assert (rows[0][0].text, rows[0][2].text) == (
        "Array SAN",
        "The VMs lose their storage and become unavailable.",
    )

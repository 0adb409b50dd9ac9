"""Tests that the analysis classifies an outcome, and that every medium follows it."""

from dataclasses import replace

import pytest

from planner.cli.failures import loss_lines
from planner.engine.analysis.failures import failure_matrix, simulate_failure
from planner.engine.analysis.failures.effects import LABELS, NO_LIVE_MIGRATION, Outage, Symptom
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.reasoning.failure_summary import failure_table
from planner.engine.documents.proposal.failures import outcome_of
from planner.web.checks.failure_outcome import failure_outcome
from planner.web.checks.failures import matrix_rows
from tests.documents.conftest import example

PLAN = example("article-3nic-iscsi")
UNSIZED = replace(PLAN, vms=tuple(replace(vm, memory_gib=None) for vm in PLAN.vms))
UNTEAMED = {
    "client": "Fabrikam",
    "windows_server": "2008 R2",
    "nodes": 2,
    "nics": "3 x 1",
    "storage": "iSCSI",
    "vms": "5 x 2/4/80",
}


def fail(plan, kind, name=None):
    parts = (row.parts[0] for row in failure_matrix(plan).singles)
    part = next(each for each in parts if each.kind == kind and name in (None, each.last))
    return simulate_failure(plan, [part])


@pytest.mark.parametrize("plan", [PLAN, UNSIZED], ids=["sized", "unsized"])
def test_vms_stop_without_storage_but_keep_running_without_the_lan(plan):
    array, switch = fail(plan, "array"), fail(plan, "switch", "SW-LAN")

    assert (array.outage, outcome_of(array).stops_vms) == (Outage.NO_STORAGE, True)
    assert (switch.outage, outcome_of(switch).stops_vms) == (Outage.UNREACHABLE, False)
    assert fail(plan, "node").outage is None


def test_loss_of_live_migration_has_the_same_label_everywhere():
    plan = quick_start(UNTEAMED)
    failure, label = fail(plan, "switch", "LAN-B"), LABELS[NO_LIVE_MIGRATION]
    listed = matrix_rows(failure_matrix(plan), "")["singles"]
    printed = {row[0].text: row for row in failure_table(plan).rows}

    assert failure.symptoms == (Symptom.NO_LIVE_MIGRATION,)
    assert failure.as_json().items() >= {("effect", "unnoticed"), ("label", NO_LIVE_MIGRATION)}
    assert label in failure_matrix(plan).legend
    assert next(loss_lines(plan, failure)).startswith(label.title)
    assert failure_outcome(plan, failure.parts, in_order=False)["effect"] == label.title
    assert [title for row, _, title, _ in listed if row.parts == failure.parts] == [label.title]
    assert printed["Switch LAN-B"][1].text == label.title
    assert outcome_of(failure).stops_live_migration


def test_lost_witness_disk_is_no_symptom():
    failure = fail(quick_start(UNTEAMED), "witness")

    assert failure.volumes_lost
    assert failure.symptoms == ()


def test_vm_that_never_ran_is_not_stopped_by_a_failure():
    plan = quick_start(UNTEAMED)
    huge = replace(plan.vms[0], name="Huge", count=1, memory_gib=9000)

    failure = fail(replace(plan, vms=(*plan.vms, huge)), "node")

    assert failure.vms_not_placed == ("Huge",)
    assert failure.symptoms == (Symptom.RESTARTED,)


def test_cut_off_vms_wait_for_a_manual_move_if_another_node_has_their_network():
    plan = quick_start(UNTEAMED)
    pinned = replace(plan, vms=tuple(replace(vm, highly_available=False) for vm in plan.vms))

    failure = fail(plan, "nic", "NIC1")

    assert len(failure.cut_off) == 3
    assert outcome_of(failure).needs_manual_move
    assert "someone moves them" in failure.why
    assert any("someone moves them" in row[-1].text for row in failure_table(plan).rows)
    assert not fail(pinned, "nic", "NIC1").needs_manual_move
    assert not fail(plan, "switch", "LAN-A").needs_manual_move

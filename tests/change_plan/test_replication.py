"""Hyper-V Replica is set up by a task, and outlasts the servers that it started on."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.content.document_info import Attempt
from planner.engine.importers.cluster_report import new_plan
from planner.engine.schema import RecoveryGroup
from tests.change_plan.replacements import waves_of
from tests.change_plan.replicas import (
    BOOKS,
    EVERYTHING,
    beside_a_fault,
    replaced,
    today,
    with_groups,
)
from tests.change_plan.second_opinion import objections
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of
from tests.importers.cluster_reports import replicating


def done_steps(plan, *keys):
    time = "2026-11-20T10:00"
    attempts = [Attempt("2.1", "", "", "", time, time, "done", "", "", key) for key in keys]
    groups = step_progress(plan, attempts)
    return [task.step for group in groups for task in group.tasks if task.is_done]


@beside_a_fault
def test_new_group_gets_a_broker_a_first_copy_and_a_failover_test(faults):
    plan = with_groups(today(faults=faults), BOOKS)

    task = first_task(plan, "set_up_replica")

    steps = task_steps(plan, task)
    assert (task.downtime, task.attended_minutes) == ("none", 240)
    assert actions(steps) == ["prepare-replica", "change-manually", "test-recovery"]
    assert "-ReplicationFrequencySec 300" in text_of(steps)
    assert (task.minutes - task.attended_minutes) // 60 == 17
    assert "Books within 4 hours" in steps[-1].result


def test_task_keeps_the_edits_and_the_progress_of_the_manual_one():
    plan = with_groups(today(), BOOKS)
    task = first_task(plan, "set_up_replica")

    assert task.key == "manual.recovery"
    assert len(done_steps(plan, f"change-manually:manual {task.subject}")) == 1


def test_only_the_added_vm_is_copied_and_other_changes_are_not_lost():
    tape = RecoveryGroup(name="Tape", vms=("Shop",), method="backup")
    plan = with_groups(today(BOOKS), replace(BOOKS, vms=("Ledger", "Desk")), tape)

    steps = {step.action: text_of([step]) for step in steps_of(plan, "set_up_replica")}

    assert "Desk" in steps["change-manually"]
    assert "Ledger" not in steps["change-manually"]
    assert "Tape" in steps["change-recovery-groups"]


def test_other_method_is_no_replica_task():
    change = change_plan(with_groups(today(), replace(BOOKS, method="backup")))

    assert [task.kind for task in change.tasks] == ["prepare", "manual", "validate"]


@beside_a_fault
def test_broker_precedes_the_waves_which_each_end_with_a_check(faults):
    plan = replaced(today(EVERYTHING, faults=faults))
    change = change_plan(plan)

    broker = first_task(plan, "add_replica_broker")

    assert first_task(plan, "build_cluster").number < broker.number < change.waves[0].number
    assert "trust group" in text_of(task_steps(plan, broker))
    assert waves_of(plan) == waves_of(replace(plan, recovery=()))
    for wave in change.waves:
        steps = task_steps(plan, wave)
        assert actions(steps)[actions(steps).index("accept-wave") + 1] == "replicate-vms"
        assert "prepare-replica" not in actions(steps)
        assert "Enable-VMReplication" not in text_of(steps)
    assert actions(steps)[-1] == "test-recovery"
    assert "retire-replica-broker" in actions(steps_of(plan, "retire_cluster"))


@pytest.mark.parametrize("groups", [(), (BOOKS,)])
def test_progress_of_the_last_wave_still_counts(groups):
    plan = replace(replaced(today(*groups)), recovery=(BOOKS,))
    recorded = ["prepare-replica", "replicate-vms", "test-recovery"]
    wave = change_plan(plan).waves[-1]

    done = done_steps(plan, *(f"{action}:{wave.key}" for action in recorded))

    assert actions(done) == recorded


def test_vm_that_is_created_again_needs_a_new_first_copy():
    plan = replaced(today(EVERYTHING, version="2012r2"))

    assert "new first copy" in text_of(steps_of(plan, "move_vms"))
    assert "new first copy" in first_task(plan, "add_replica_broker").summary


@pytest.mark.parametrize("groups", [(), (BOOKS,)])
def test_added_node_is_prepared_for_replication_before_it_runs_vms(groups):
    plan = apply_request(today(*groups, version="2022"), ChangeRequest(add_nodes=1))

    assert ("allow-replication" in actions(steps_of(plan, "add_node"))) == bool(groups)


def test_replacement_that_drops_the_replication_says_so():
    change = change_plan(with_value(replaced(today(BOOKS)), "recovery", ()))

    assert "add_replica_broker" not in [task.kind for task in change.tasks]
    assert "replication-ends" in [entry.key for entry in change.confirmations]


def test_reported_replica_is_checked_in_the_wave_that_moves_its_vm():
    report, name = replicating("Primary")
    plan = with_value(replaced(new_plan(report)), "nodes/*/processor/vendor", "amd")

    (wave,) = (task for task in change_plan(plan).waves if name in task.work.vms)

    (check,) = (step for step in task_steps(plan, wave) if step.action == "replicate-vms")
    assert name in check.how


def test_order_that_was_stored_without_the_broker_still_applies():
    plan = replaced(today(BOOKS))
    order = tuple(task.key for task in change_plan(replace(plan, recovery=())).tasks)

    change = change_plan(with_value(plan, "work/order", order))

    assert not change.order_refusal
    assert objections(change) == []

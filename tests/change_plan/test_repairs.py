"""A change repairs the running cluster's faults before it relies on their parts."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.editing import ForbiddenMoveError, move_task
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.health import KINDS
from planner.engine.core.running.lasting_faults import subject_after
from planner.engine.core.running.stored_baseline import starts_from, with_shareable_baseline
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.documents.build_progress import Task, step_progress
from planner.engine.documents.change_steps import task_steps
from planner.engine.schema import OwnWork, StepNote, Witness
from planner.services.build.build_records import attempts, mark_tasks_complete, ticks_of
from planner.services.plans.saving import create_plan
from tests.change_plan.running_clusters import more_memory_despite
from tests.documents.chapters.work.reading import text_of
from tests.support.faults import (
    DEAD_NIC,
    NO_STORAGE,
    NODE_DOWN,
    TYPED,
    WITNESS,
    cluster_with,
    fault,
)


@pytest.mark.parametrize("broken", [WITNESS, NO_STORAGE, DEAD_NIC, NODE_DOWN])
def test_repair_precedes_the_tasks_of_a_healthy_cluster(broken):
    change, healthy = change_plan(more_memory_despite(broken)), change_plan(more_memory_despite())

    repair, _, *later = change.tasks
    assert (repair.key, repair.work.faults) == (f"repair.{broken.kind}", (broken,))
    assert change.minutes >= healthy.minutes + 30
    assert later == [replace(task, number=task.number + 1) for task in healthy.tasks[1:]]
    assert "repaired first" in change.downtime_statement
    assert "repaired" not in healthy.downtime_statement


def test_fault_that_costs_no_redundancy_is_repaired_without_holding_up_the_work():
    change = change_plan(more_memory_despite(fault("system_drive_full", "nodes/HV01")))

    assert change.tasks[0].key == "repair.system_drive_full"
    assert "repaired" not in change.downtime_statement


def test_every_repair_is_checked_with_a_command_on_a_node_that_works():
    plan = more_memory_despite(*(fault(kind, "nodes/HV01") for kind in KINDS))

    steps = {
        task.key.removeprefix("repair."): task_steps(plan, task)[0]
        for task in change_plan(plan).tasks
        if task.kind == "repair"
    }

    assert set(KINDS) - steps.keys() == {"evaluation_edition", "updates_overdue"}
    assert all(step.commands and step.result for step in steps.values())
    assert (steps["node_down"].nodes, steps["path_lost"].nodes) == (("HV02",), ("HV01",))


def test_repairs_stay_first_and_out_of_the_stored_order():
    plan = more_memory_despite(WITNESS)
    _, preparation, _, second_visit, *_ = change_plan(plan).tasks

    moved = move_task(plan, second_visit, is_earlier=True)

    assert change_plan(moved).tasks[2].key == second_visit.key
    assert moved.work.order[0] == "prepare"
    with pytest.raises(ForbiddenMoveError, match="must follow"):
        move_task(plan, preparation, is_earlier=True)


def test_note_on_the_former_common_repair_step_is_printed_once():
    note = StepNote(name="repair-faults:prepare", note="Call the help desk")
    plan = replace(more_memory_despite(WITNESS, DEAD_NIC), work=OwnWork(step_notes=(note,)))

    notes = [task_steps(plan, task)[0].note for task in change_plan(plan).tasks[:2]]

    assert notes == [note.note, ""]


@pytest.mark.django_db
def test_progress_on_the_former_common_repair_step_counts_for_its_faults(team, alice):
    plan = more_memory_despite(WITNESS, DEAD_NIC, fault("system_drive_full", "nodes/HV01"))
    row = create_plan(team=team, plan=plan, by=alice)
    key = f"repair-faults:prepare {plan.cluster.name}"
    former = Task("1.2", key, "Repair the current faults", "", ("HV01",))
    mark_tasks_complete(row=row, done=[(former, "HV01")], by=alice)

    steps = [group.tasks[0] for group in step_progress(plan, attempts(row))[:3]]

    assert [step.is_done for step in steps] == [True, True, False]
    assert ticks_of(row, steps).keys() == {"1.1", "2.1"}


def test_printed_steps_repair_before_they_drain():
    text = text_of(more_memory_despite(NO_STORAGE))

    repair = text.index("reconnect every path")
    condition = text.index("Start only if the reported faults are repaired")
    assert repair < condition < text.index("Suspend-ClusterNode")
    assert "purchases ready before task 3" in text


@pytest.mark.parametrize("factor", [1, 2])
def test_full_volume_holds_up_a_drain_unless_the_change_extends_it(factor):
    volume = "storage/volumes/CSV01"
    today = change_part(cluster_with(), volume, size_gib=4000, used_gib=3900)
    plan = with_value(start_change(today), "nodes/*/memory_gib", 1024)

    text = text_of(change_part(plan, volume, size_gib=4000 * factor) or plan)

    assert "Suspend-ClusterNode" in text
    assert ("10% of CSV01 is free" in text) == (factor == 1)


def test_witness_that_is_replaced_first_needs_no_repair():
    share = Witness(type="file_share", path=r"\\FS09\Witness")

    change = change_plan(
        with_value(more_memory_despite(WITNESS, DEAD_NIC), "quorum/witness", share)
    )

    assert [task.kind for task in change.tasks[:3]] == ["repair", "prepare", "set_witness"]
    assert change.preparation.repairs == (DEAD_NIC,)


def test_retired_server_is_repaired_only_if_another_is_drained_before_it():
    ports = {name: fault("link_down", f"nodes/{name}/nics/SET-2") for name in ("HV01", "HV02")}
    plan = replace_servers(cluster_with(*ports.values()))

    change = change_plan(plan)

    _, last = (task.subject for task in change.tasks if task.kind == "remove_node")
    assert change.preparation.repairs == (ports[last],)
    assert subject_after(plan, ports[last]) is None


def test_fault_follows_a_node_that_the_change_renames():
    plan = change_part(more_memory_despite(DEAD_NIC), "nodes/HV02", name="HV09", former_name="HV02")

    assert subject_after(plan, DEAD_NIC) == "nodes/HV09/nics/SET-2"


def test_option_stores_faults_only_in_its_baseline_and_without_typed_text():
    option = with_shareable_baseline(more_memory_despite(TYPED))

    assert option.observed == ()
    assert option.baseline.observed == (replace(TYPED, detail=None),)
    assert starts_from(option, cluster_with(TYPED))


def test_newer_faults_reach_an_option_without_a_conflict():
    option = more_memory_despite(WITNESS)
    today = cluster_with(replace(WITNESS, on="2026-12-27"), DEAD_NIC)
    assert not starts_from(option, today)

    correction = apply_corrections(option, today)

    assert not correction.needs_review
    assert change_plan(correction.plan).preparation.repairs == today.observed

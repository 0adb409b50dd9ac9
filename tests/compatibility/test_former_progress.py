"""Tests that recorded build progress survives when steps and acceptance tests are reworded."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.documents.build_progress import (
    ONCE,
    Task,
    TaskIndex,
    all_tasks,
    earlier_attempts,
    step_progress,
)
from planner.engine.documents.chapters.work.build_record import build_record
from planner.engine.documents.content.document_info import Attempt
from planner.engine.former_wording.released_titles import key_of_released_title
from planner.engine.importers.build_record import read_record
from planner.services.build import build_records
from planner.services.plans.saving import create_plan
from tests.build.kits import KITS
from tests.compatibility.former_wording import former
from tests.designs import DESIGNS
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.importers.build_records import as_csv
from tests.support.builders import example

PLAN = example("iscsi-2node-2025")
TASKS = former("tasks")
# Steps that some or all plans no longer have. Their results are shown as those of earlier steps.
REMOVED_STEPS = {
    *("test-node-failover", "test-cable-failures", "test-witness-failure", "test-team-failover"),
    *("test-controller-failover", "test-drain", "test-vm-migration", "make-vms-available"),
    *("rack-storage", "set-antivirus-exclusions", "prepare-migration"),
}


def completed_keys(row):
    phases = step_progress(PLAN, build_records.attempts(row))
    return [task.key for phase in phases for task in phase.tasks if task.last]


@pytest.mark.sampled(2)
@pytest.mark.parametrize("name", TASKS)
def test_former_titles_identify_their_steps_and_acceptance_tests(name):
    tasks = all_tasks(DESIGNS[name]() if name in DESIGNS else example(name))
    index = TaskIndex(tasks)

    found = {
        number: index.task_of(step=number, title=title, script="")
        for number, title in TASKS[name].items()
    }

    keys = {number: key_of_released_title(title) for number, title in TASKS[name].items()}
    current = {(task.number[0] == "A", task.key.casefold()): task for task in tasks}
    kept = {n: current.get((n[0] == "A", key.casefold())) for n, key in keys.items()}
    assert [number for number, key in keys.items() if not key] == []
    assert [n for n, task in kept.items() if task and found[n].key != task.key] == []
    assert {keys[n] for n, task in kept.items() if not task and n[0] != "A"} <= REMOVED_STEPS


@pytest.mark.parametrize(
    ("title", "key"),
    [
        ("Move Wave 2", "migrate:wave 2"),
        ("Move the volumes between the nodes", "move-csvs"),
        ("Copy Finance to Azure", "replicate-to-azure:finance"),
        ("Switch off one switch at a time.", "switches"),
        ("Switch off power feed A.\nRepeat this with B.", "power-off:a"),
        ("Validate the completed cluster", "validate-cluster"),
        ("Create NIC team LAN", "create-team:lan"),
        ("Water the plants", ""),
    ],
)
def test_former_title_maps_to_key_with_its_subject(title, key):
    assert key_of_released_title(title) == key


@pytest.mark.django_db
def test_completed_step_stays_complete_when_its_title_changes(team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    task = next(each for each in all_tasks(PLAN) if each.key == "hand-over")

    build_records.mark_tasks_complete(
        row=row, done=[(replace(task, title="An earlier title"), ONCE)], by=alice
    )

    assert completed_keys(row) == ["hand-over"]
    assert list(build_records.ticks_of(row, all_tasks(PLAN))) == [task.number]


@pytest.mark.django_db
def test_build_log_of_former_build_kit_completes_manual_step(team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    line = {
        "Plan": plan_json.fingerprint(plan_json.document(PLAN)),
        "Node": PLAN.nodes[0].name,
        "Step": "1.1",
        "Title": "Check the IP addresses of the array",
        "Script": "",
    }

    build_records.import_build_record(
        row=row, plan=PLAN, record=read_record(as_csv(line).encode()), file_name="a.csv", by=alice
    )

    assert row.step_records.get().key == "check-array-addresses"
    assert completed_keys(row) == ["check-array-addresses"]


def test_removed_step_counts_toward_the_test_that_makes_the_same_check():
    index = TaskIndex(all_tasks(PLAN))

    by_title = index.task_of(step="19.6", title="Test witness failure", script="")
    by_key = index.task_of(step="19.6", title="", script="", key="test-witness-failure")

    assert by_title.key == by_key.key == "fail-witness"


def test_failure_test_is_not_completed_by_the_result_for_another_component():
    index = TaskIndex(all_tasks(PLAN))

    assert index.task_of(step="A20", title="Node failure", script="", key="fail-node:gone") is None


@pytest.mark.django_db
@pytest.mark.parametrize("scenario", [None, "existing_cluster"])
def test_results_for_removed_steps_and_tests_are_still_shown(sign_in, team, alice, scenario):
    plan = replace(PLAN, scenario=scenario)
    row = create_plan(team=team, plan=plan, by=alice)
    line = {
        "Plan": plan_json.fingerprint(plan_json.document(plan)),
        "Node": plan.nodes[0].name,
        "Step": "19.4",
        "Title": "Test node failover",
        "Script": "",
    }
    removed = Task("A31", "mac-ranges", "Compare the MAC address ranges.", "", ())

    kept = build_records.import_build_record(
        row=row, plan=plan, record=read_record(as_csv(line).encode()), file_name="a.csv", by=alice
    )
    build_records.mark_tasks_complete(row=row, done=[(removed, ONCE)], by=alice)

    page = sign_in(alice).get(reverse("plan-steps", args=[row.code])).text
    current, _, earlier = page.partition("Results for earlier steps")
    log = list(texts_of(build_record(plan, replace(INFO, attempts=build_records.attempts(row)))))
    assert (kept.new, kept.faults) == (1, ())
    assert "19.4 Test node failover" in earlier
    assert "A31 Compare the MAC address ranges." in earlier
    assert ("documents an existing cluster" in current) is plan.is_existing
    assert "Earlier step 19.4\u2002Test node failover" in log
    assert "Earlier step A31\u2002Compare the MAC address ranges." in log


def test_finished_build_is_not_asked_for_the_test_vm_that_its_tests_used():
    day = "2026-12-01T10:00:00"
    attempt = Attempt("21.4", "Run the acceptance tests", "", "", day, day, "done", "", "")

    tasks = (task for stage in step_progress(PLAN, [attempt]) for task in stage.tasks)

    assert [task.key for task in tasks if task.is_done] == [
        "create-test-vm",
        "run-acceptance-tests",
    ]


@pytest.mark.parametrize(
    ("step", "title", "former_key", "key"),
    [
        ("A8", "Storage paths", "disk-paths", "check-disks"),
        ("6.1", "Create a test VM", "", "create-test-vm"),
        ("19.1", "Create the VMs", "", "create-vms"),
        ("2.2", "Verify the VLANs and switch ports", "", "check-vlans"),
    ],
)
def test_result_counts_toward_the_step_that_does_its_work(step, title, former_key, key):
    index = TaskIndex(all_tasks(PLAN))

    assert index.task_of(step=step, title=title, script="", key=former_key).key == key


CONNECTIVITY = "Test connectivity between the nodes"
EARLY_TEST = ("4.4", CONNECTIVITY, "04.4-Check-connections.ps1")
SWITCH = ("8.1", "Create the virtual switch VSW-Prod", "08.1-Create-virtual-switches.ps1")
LATE_TEST = ("8.3", CONNECTIVITY, "08.3-Check-connections.ps1")


def done_in_order(node, *lines):
    attempts = []
    for minute, (step, title, script) in enumerate(lines):
        time = f"2026-12-01T10:{minute:02}:00"
        attempts.append(Attempt(step, title, script, node, time, time, "done", "", ""))
    return attempts


def connectivity_results(plan, attempts):
    """Return the nodes that have passed each of the plan's connectivity tests."""
    tasks = (task for stage in step_progress(plan, attempts) for task in stage.tasks)
    return [list(task.last) for task in tasks if task.key == "test-connectivity"]


@pytest.mark.parametrize(
    ("lines", "nodes"),
    [
        ([EARLY_TEST], []),
        ([EARLY_TEST, SWITCH], []),
        ([("3.4", *EARLY_TEST[1:])], []),  # an upload stores the step's current number
        ([("4.4", CONNECTIVITY, "")], []),  # the early test, marked as complete by hand
        ([("3.4", CONNECTIVITY, "")], ["HV01"]),  # the current test, marked by hand
        ([EARLY_TEST, SWITCH, LATE_TEST], ["HV01"]),
    ],
)
def test_connectivity_test_counts_only_after_the_nodes_virtual_switch(lines, nodes):
    attempts = done_in_order("HV02", SWITCH) + done_in_order("HV01", *lines)

    assert connectivity_results(PLAN, attempts) == [nodes]


def test_early_connectivity_test_is_listed_as_an_earlier_step():
    attempts = done_in_order("HV01", EARLY_TEST, SWITCH, LATE_TEST)

    assert earlier_attempts(step_progress(PLAN, attempts), attempts) == attempts[:1]


def test_early_connectivity_test_counts_if_the_nodes_use_only_physical_nics():
    plan = DESIGNS["three_nodes_2008r2"]()
    node = plan.nodes[0].name

    assert connectivity_results(plan, done_in_order(node, EARLY_TEST)) == [[node]]


def test_connectivity_test_counts_after_another_node_has_set_up_network_atc():
    plan = KITS["network_atc"]()
    first, second = (node.name for node in plan.nodes)
    intents = done_in_order(first, ("9.1", "Configure networking with Network ATC", ""))
    test = done_in_order(second, LATE_TEST)

    assert connectivity_results(plan, test)[-1] == []
    assert connectivity_results(plan, intents + test)[-1] == [second]

"""Tests for interactive runs of Build-node.ps1: its prompts, stops and build record."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_progress import all_tasks
from planner.engine.documents.build_steps.script_files import BUILD_NODE
from planner.engine.former_wording.released_titles import released_titles
from planner.engine.importers.build_record import read_record
from planner.engine.schema import OwnStep, OwnWork, StepNote
from tests.build.kits import KITS

FIRST, SECOND = "COMP1", "COMP2"  # of the kit "smb"


@pytest.fixture
def cluster(delivered):
    return delivered(KITS["smb"]())


def record(cluster, node=FIRST):
    return read_record((cluster.folder / f"record-{node}.csv").read_bytes())


def answer(cluster, texts):
    """Set what the simulated user replies to the prompts of the build scripts.

    ``texts`` maps a part of each prompt's text to the reply.
    """
    cluster.ask("set", name="Answers", value=texts)


def last_words(cluster, node, **parameters):
    while (found := cluster.start(BUILD_NODE, node, **parameters))["restarted"]:
        pass
    assert found["errors"] == []
    return found["said"][-1]


def test_whatif_changes_nothing_and_writes_no_build_record(cluster):
    tried = cluster.start(BUILD_NODE, FIRST, WhatIf=True)

    assert (tried["errors"], tried["changes"]) == ([], 0)
    assert tried["said"][0] == "1.1 Resolve outstanding findings"
    assert f"{SECOND} must finish step" in tried["said"][-1]
    assert [*cluster.folder.glob("record-*")] == []


def test_build_stops_at_unconfirmed_manual_step(cluster):
    answer(cluster, {"Did step 1.2": ""})

    assert last_words(cluster, FIRST).startswith(
        f"{FIRST} stopped at step 1.2 Verify hardware certifications."
    )

    answer(cluster, {"Did step 1.2": "y, all of them", "Did step 1.4": ""})
    last_words(cluster, FIRST)
    assert [(line.step, line.result, line.message) for line in record(cluster).lines[:2]] == [
        ("1.1", "done", ""),
        ("1.2", "done", "all of them"),
    ]


def test_build_stops_for_confirmation_after_script_warning(cluster):
    step = next(each for each in cluster.steps if each.key == "rename-computers")
    cluster.file(step.script).write_text("param($Node) Write-Warning 'Look at this.'", "utf-8")
    answer(cluster, {f"Did step {step.number} ": ""})

    assert step.automatic
    assert last_words(cluster, FIRST).startswith(f"{FIRST} stopped at step {step.number} ")


def test_skipped_step_is_recorded_with_reason(cluster):
    answer(
        cluster,
        {"Did step 1.1": "", "Did step 1.2": "", "Reason for skipping": "The vendor confirmed it"},
    )

    last_words(cluster, FIRST, Skip="1.1")

    assert [(e.result, e.message) for e in record(cluster).lines] == [
        ("skipped", "The vendor confirmed it")
    ]
    (error,) = cluster.start(BUILD_NODE, FIRST, Skip="1.10")["errors"]
    assert error == "Step 1.10 is not in the build plan."


def test_build_reads_other_nodes_progress_from_file_share_or_asks_user_for_it(cluster):
    last_words(cluster, FIRST)
    own = cluster.folder / f"record-{FIRST}.csv"
    lines = own.read_text("utf-8-sig").splitlines()
    own.unlink()
    assert f"{FIRST} must finish step 1.1 " in last_words(cluster, SECOND)

    share = cluster.files / "shares" / FIRST / own.relative_to("/")
    share.parent.mkdir(parents=True)
    share.write_text("\n".join(line for line in lines if '"2.9"' not in line), "utf-8")
    assert f"{FIRST} must finish step 2.9 " in last_words(cluster, SECOND)

    answer(cluster, {"Enter the number of the step": "2.13"})
    assert f"{FIRST} must finish step 2.13 " in last_words(cluster, SECOND)


def test_failed_step_stops_build_and_is_recorded_without_secrets(delivered):
    cluster = delivered(KITS["iscsi"]())
    cluster.build(until="Connect-iSCSI.ps1")
    cluster.ask("set", name="Secret", value="hunter2")
    answer(cluster, {"Enter the number of the step": "all"})

    (error,) = cluster.start(BUILD_NODE, "HV01")["errors"]

    assert error.startswith("Step 4.5 Connect the iSCSI sessions failed: Authentication failure.")
    last = record(cluster, "HV01").lines[-1]
    assert (last.step, last.result, last.message) == ("4.5", "failed", "Authentication failure.")
    assert "hunter2" not in (cluster.folder / "record-HV01.csv").read_text("utf-8")


def test_restart_is_recorded_before_node_restarts(cluster):
    cluster.ask("set", name="Interrupt", value=1)
    errors = []

    while "Interrupted: Restart-Computer" not in "".join(errors):
        errors = cluster.start(BUILD_NODE, FIRST)["errors"]

    assert record(cluster).lines[-1].result == "restart"


@pytest.mark.parametrize("cut", ['"0a","COMP1","1.', '"0a","COMP1"', '"0a","COMP1",'])
def test_truncated_record_line_does_not_corrupt_other_lines(cluster, cut):
    answer(cluster, {"Did step 1.2": ""})
    last_words(cluster, FIRST)
    with (cluster.folder / f"record-{FIRST}.csv").open("a") as file:
        file.write(cut)

    answer(cluster, {"Did step 1.3": ""})
    last_words(cluster, FIRST)

    found = record(cluster)
    assert [line.step for line in found.lines] == ["1.1", "1.2"]
    assert len(found.faults) == 1


def test_build_resumes_from_record_file_that_was_resaved_by_spreadsheet_program(cluster):
    answer(cluster, {"Did step 1.2": ""})
    last_words(cluster, FIRST)
    path = cluster.folder / f"record-{FIRST}.csv"
    path.write_text(path.read_text("utf-8-sig").replace('"', "").replace(",", ";"), "utf-8")

    answer(cluster, {"Did step 1.3": ""})
    last_words(cluster, FIRST)

    assert [line.step for line in record(cluster).lines] == ["1.1", "1.2"]


def test_build_resumes_from_log_with_former_step_titles(cluster):
    answer(cluster, {"Did step 1.2": ""})
    last_words(cluster, FIRST)
    path = cluster.folder / f"record-{FIRST}.csv"
    (done,) = record(cluster).lines
    (step,) = (each for each in all_tasks(KITS["smb"]()) if each.number == done.step)
    former = next(each for each in released_titles(step.key) if each != step.title)
    path.write_text(path.read_text("utf-8-sig").replace(done.title, former), "utf-8")

    answer(cluster, {"Did step 1.3": ""})
    last_words(cluster, FIRST)

    assert [line.step for line in record(cluster).lines] == ["1.1", "1.2"]


def test_script_does_not_start_until_its_preparation_is_confirmed(cluster):
    (step,) = (each for each in cluster.steps if each.key == "validate-configuration")
    cluster.build(until="Validate-cluster.ps1")
    answer(cluster, {"Enter the number of the step": "all", f"Is step {step.number} ready": ""})

    assert last_words(cluster, FIRST).startswith(f"{FIRST} stopped before step {step.number} ")
    assert not [line for line in cluster.ask("log") if ": validated " in line]


@pytest.mark.parametrize("is_test_first", [True, False])
def test_connectivity_test_is_repeated_if_it_preceded_the_virtual_switch(delivered, is_test_first):
    cluster = delivered(KITS["iscsi"]())
    test = cluster.step("test-connectivity")
    others = [step for step in cluster.steps if step is not test]
    logged = [test, *others] if is_test_first else [*others, test]
    log = "\n".join(
        ["Step,Title,Result", *(f'{step.number},"{step.title}",done' for step in logged)]
    )
    (cluster.folder / "record-HV01.csv").write_text(log, "utf-8")

    outcome = last_words(cluster, "HV01")

    assert (f"stopped before step {test.number} " in outcome) is is_test_first


def test_own_step_is_shown_as_text_confirmed_and_logged(delivered):
    plan = KITS["smb"]()
    first_key = all_tasks(plan)[0].key
    text = "'; throw 'ran'; $(throw 'ran')"
    work = OwnWork(
        step_notes=(StepNote(name=first_key, note=text),),
        steps=(OwnStep(name="own", title=text, after=first_key, commands="throw 'ran'"),),
    )
    cluster = delivered(replace(plan, work=work))
    answer(cluster, {"Did step 1.1a": "y", "Did step 1.2": ""})

    run = cluster.start(BUILD_NODE, FIRST)

    assert run["errors"] == []
    assert f"    Note: {text}" in run["said"]
    assert [(line.step, line.result) for line in record(cluster).lines] == [
        ("1.1", "done"),
        ("1.1a", "done"),
    ]

"""Tests that the documents of a migration print its tasks, waves and methods."""

import datetime
import io
import zipfile
from dataclasses import replace

import openpyxl
import pytest

from planner.engine.change_plan import ProjectDates, change_plan, dated_tasks
from planner.engine.core.running.baseline import start_change
from planner.engine.core.text.formatting import date
from planner.engine.documents.build_workbook.sheets import build_steps
from planner.engine.documents.build_zip import pack
from planner.engine.documents.printing import build_plan_document
from planner.engine.schema import MaintenanceWindow, OldHost, OwnStep, OwnTask, TaskEdit
from tests.change_plan.migrations import migration, servers, vm, with_work
from tests.documents.build_steps.plans import by_key
from tests.documents.change_steps.changes import sound
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of

DATED = replace(INFO, dates=ProjectDates(datetime.date(2031, 3, 3)))
PILOT = "migrate:the pilot"
TOOLS = {
    "backup": "final backup of each powered-off VM",
    "instant_recovery": "Quick Backup",
    "scvmm": "Convert Virtual Machine",
    "starwind": "StarWind",
    "wac": "Keep the browser signed in",
    "guest": "Install each application",
}


def printed(plan, info=DATED, part="build"):
    return " ".join(texts_of(build_plan_document(plan, info, part).sections))


def tools_in(steps):
    text = " ".join(step.how for step in steps)
    return {method for method, words in TOOLS.items() if words in text}


def procedure_of(plan, vm_name):
    found = by_key(plan)
    (wave,) = (wave for wave in change_plan(plan).vm_moves if vm_name in wave.vms)
    return [found[key] for key in found[wave.step_key].references[0].keys]


@pytest.mark.parametrize("method", TOOLS)
def test_only_the_method_in_use_is_printed(method):
    assert tools_in(by_key(migration(servers(3), method=method)).values()) == {method}


@pytest.mark.parametrize(
    ("method", "exception", "fallback"),
    [
        ("wac", {"guest_os": "Windows Server 2012"}, "backup"),
        ("instant_recovery", {"guest_os": "FreeBSD 13"}, "starwind"),
        ("scvmm", {"traits": ("vsan",)}, "backup"),
    ],
)
def test_each_wave_follows_the_steps_of_its_own_method(method, exception, fallback):
    plan = migration([vm("WEB"), vm("ODD", 2000, **exception)], method=method)

    assert tools_in(procedure_of(plan, "WEB")) == {method}
    assert tools_in(procedure_of(plan, "ODD")) == {fallback}
    assert "Shut down the guest OS." in " ".join(step.how for step in procedure_of(plan, "ODD"))


@pytest.mark.parametrize("method", ["backup", "instant_recovery"])
def test_vm_is_not_accepted_while_it_runs_from_its_backup(method):
    *work, acceptance = procedure_of(migration([vm("ERP", 2000)], method=method), "ERP")

    (copy,) = (step for step in work if "select Migrate to production" in step.how)
    assert "Stop publishing" in copy.how
    assert "check that Migrate to production has finished" in acceptance.body[0]


@pytest.mark.parametrize("scenario", ["vmware_migration", "hyper_v_migration"])
def test_each_of_very_many_waves_has_a_step(scenario):
    plan = migration(servers(70), scenario, max_vms_per_wave=1)

    waves = [step for step in by_key(plan).values() if step.action == "migrate"]

    assert waves[0].key == PILOT
    assert sorted(dict(step.facts)["VMs"] for step in waves) == [row.name for row in plan.vms]


def test_very_many_waves_are_all_printed_without_repeating_their_rollback():
    plan = migration([*servers(50), vm("FW", guest_os="FreeBSD 13")], max_vms_per_wave=1)

    text = printed(plan)

    for task in dated_tasks(plan, DATED.dates).waves:
        assert task.title in text
        assert task.when in text
    assert text.count("Possible until") == 2  # one for each method


def test_wave_refers_to_its_steps_by_number_including_own_steps():
    own = OwnStep(name="Tell the help desk", after="verify-migrated-vms")
    found = by_key(with_work(migration(servers(3)), steps=(own,)))

    first, last = found["prepare-source-vms"].number, found[f"own:{own.name}"].number
    assert f"Follow steps {first} to {last}." in found[PILOT].body


@pytest.mark.parametrize(
    ("task", "step"),
    [
        ("prepare", "review-source-vms"),
        ("build_cluster", "run-acceptance-tests"),
        ("move_vms.pilot", PILOT),
        ("retire_cluster", "decommission-platform"),
    ],
)
def test_own_task_follows_the_last_step_of_its_predecessor(task, step):
    own = OwnTask(name="Move the dongle", after=task, text="Unplug it.")
    found = by_key(with_work(migration(servers(3)), additions=(own,)))

    keys = list(found)
    assert found[keys[keys.index(step) + 1]].body == (own.text,)


def test_schedule_is_printed_even_without_the_steps():
    edit = TaskEdit(name="build_cluster", note="Ann has the keys.", done_by="Acme")
    plan = with_work(migration(servers(3), vmware_ends_on="2031-03-05"), edits=(edit,))
    change = dated_tasks(plan, DATED.dates)

    text = printed(plan, replace(DATED, left_out=("steps",)))

    for task in change.tasks:
        assert task.title in text
        assert task.when in text
    assert edit.note in text
    assert edit.done_by in text
    assert change.confirmations[0].statement in text
    assert "subscription is 5 March 2031" in text


@pytest.mark.parametrize("starts", [None, "00:00"])
def test_wave_has_a_time_only_if_its_window_has_one(starts):
    window = MaintenanceWindow(days=("sunday",), starts=starts, hours=8, first_day="2031-03-02")

    pilot = by_key(with_work(migration(servers(3)), window=window))[PILOT]

    assert ("from 00:00" in dict(pilot.facts)["When"]) is bool(starts)


def test_published_version_keeps_its_waves_and_method():
    wave = ["Erp", "2027-01-21T20:00", "2027-01-22T04:00", 3, "a, b, c", "", "2027-02-04", "scvmm"]

    text = printed(migration(servers(3)), replace(INFO, moves=[wave]))

    assert "Migrate 3 VMs (a, b, c) on 21 January 2027 from 20:00 to 04:00." in text
    assert TOOLS["scvmm"] in text
    assert "Wave 1" not in text


def on_own_servers(**choices):
    plan = migration(servers(3), **choices)
    return replace(plan, nodes=tuple(replace(node, owned=True) for node in plan.nodes))


def test_servers_that_run_the_vms_are_not_erased():
    plan = on_own_servers(hosts=(OldHost(name="HV01"),))
    (reason,) = change_plan(plan).obstacles

    kit = zipfile.ZipFile(io.BytesIO(pack(plan, INFO, b"")))

    assert not by_key(plan)
    assert reason in printed(plan)
    assert "Approved by" not in printed(plan, part="design")
    assert reason in " ".join(kit.read("scripts/README.txt").decode().split())
    assert len([name for name in kit.namelist() if name.endswith(".ps1")]) == 1  # the report
    sheet = openpyxl.load_workbook(io.BytesIO(kit.read("registers.xlsx")))["Build steps"]
    assert reason in list(sheet.values)[-1]


def test_erasing_is_guarded_until_the_servers_are_known_to_be_empty():
    steps = by_key(on_own_servers()).values()

    assert [step.action for step in steps if "stop here" in step.how] == [
        "vacate-servers",
        "install",
    ]


@pytest.mark.parametrize(
    "window", [None, MaintenanceWindow(days=("sunday",), hours=8, first_day="2030-01-06")]
)
def test_change_plan_has_the_dates_of_the_project(window):
    plan = with_work(start_change(sound()), window=window)
    nodes = tuple(replace(node, memory_gib=2 * node.memory_gib) for node in plan.nodes)
    plan = replace(plan, nodes=nodes)
    first_window = dated_tasks(plan, DATED.dates).window_tasks[0]

    sheet = str(build_steps(plan, dates=DATED.dates).rows)

    for text in (printed(plan, part="summary"), printed(plan), sheet):
        assert date(first_window.ends_on) in text
        assert "January 2030" not in text

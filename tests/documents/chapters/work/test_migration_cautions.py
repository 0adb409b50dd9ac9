"""What a migration's tasks and documents say about its risks, and about what is only assumed."""

import datetime
import io
from dataclasses import replace

import openpyxl
import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.core.dates.working_days import DAY
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import date, hours
from planner.engine.documents.build_steps.migration.conversion.tools import transfer
from planner.engine.documents.chapters.configuration.vms import vms as vm_chapter
from planner.engine.schema import MaintenanceWindow, OldHost, VmDisk
from planner.engine.vmware.task_calendar import task_calendar
from planner.engine.vmware.wave_workbook import wave_workbook
from tests.change_plan.migrations import migration, servers, vm, with_work
from tests.change_plan.replacements import replacement
from tests.documents.proposal.texts import sections, text_of

SATURDAYS = MaintenanceWindow(days=("saturday",), starts="20:00", hours=4, first_day="2027-03-06")


def instant_recovery(*vms, **choices):
    return with_work(migration(vms, method="instant_recovery", **choices), window=SATURDAYS)


def sheet(plan, name):
    book = openpyxl.load_workbook(io.BytesIO(wave_workbook(plan, change_plan(plan), {})))
    headers, *rows = book[name].values
    return [dict(zip(headers, row, strict=True)) for row in rows]


@pytest.mark.parametrize(
    ("method", "in_domain", "is_copied"),
    [
        ("instant_recovery", True, True),
        ("hyper_v", False, True),
        ("hyper_v", True, False),
        ("guest", True, False),
    ],
)
def test_rollback_never_starts_an_outdated_domain_controller(method, in_domain, is_copied):
    vms = [vm("DC01"), replace(vm("Athena"), roles=("domain_controller",)), *servers(3)]
    host = OldHost(name="OLD1", windows_server="2022", in_domain=in_domain)
    plan = migration(vms, "hyper_v_migration", method=method, hosts=(host,))

    for task in change_plan(plan).waves:
        excepted = {name for name in task.work.vms if name in task.way_back}
        assert excepted == ({"DC01", "Athena"} & set(task.work.vms) if is_copied else set())


def test_wave_of_only_a_domain_controller_starts_no_source_vm():
    (task,) = change_plan(instant_recovery(vm("DC01"))).waves

    assert "start the source VMs" not in task.way_back


def test_replacement_excepts_an_exported_domain_controller_from_the_rollback():
    plan = replacement("array", vms="DC01: 1 x 2/4/60; Shop: 3 x 2/4/60", domain="old.example")

    waves = change_plan(with_value(plan, "directory/domain", "new.example")).waves

    (task,) = (task for task in waves if "DC01" in task.work.vms)
    assert task.work.keeps_source
    assert "DC01" in task.way_back


def test_proposal_excepts_domain_controllers_and_times_the_copy_from_the_backup():
    plan = instant_recovery(vm("DC01", 1500))
    (task,) = change_plan(plan).waves

    text = " ".join(text_of(*sections(plan)["Migration from VMware"]).split())

    assert "A domain controller is never rolled back" in text
    assert " ".join(hours(task.background_copy_minutes / 60).split()) in text


@pytest.mark.parametrize(
    ("name", "answer", "is_open"),
    [
        ("DC01", None, True),
        ("Web", None, False),
        ("DC01", "outside", False),
        ("DC01", "inside", False),
        ("DC01", "none", False),
    ],
)
def test_assumed_outside_controller_must_be_confirmed_if_the_known_ones_move(name, answer, is_open):
    answers = {"scenario": "vmware_migration", "nodes": 2, "vms": f"{name}: 1 x 2/8/60"}
    if answer:
        answers["domain_controllers"] = answer

    points = change_plan(clusterwright.quick_start(answers)).confirmations

    assert any(point.key == "outside-controller" for point in points) == is_open


@pytest.mark.parametrize(("days_after_wave", "is_wave_late"), [(-1, True), (0, False), (5, False)])
def test_shorter_rollback_is_suggested_only_if_it_can_help(days_after_wave, is_wave_late):
    last_wave = change_plan(instant_recovery(*servers(4))).waves[-1]
    last_day = last_wave.ends_on + days_after_wave * DAY
    plan = instant_recovery(*servers(4), vmware_ends_on=last_day.isoformat())

    (missed,) = missed_deadlines(plan, change_plan(plan))

    assert (f"until {date(last_wave.ends_on)}" in missed.statement) == is_wave_late
    assert ("rollback" in missed.remedy) == (days_after_wave > 0)


def test_calendar_times_the_copy_from_the_backup():
    change = change_plan(instant_recovery(vm("Files", 1500)))

    calendar = task_calendar(change, "plan", datetime.datetime.now(datetime.UTC))

    duration = hours(change.waves[0].background_copy_minutes / 60)
    assert duration in calendar.replace(b"\r\n ", b"").decode()


def test_checklist_checks_the_copy_when_it_ends_and_then_takes_a_backup():
    plan = instant_recovery(vm("Files", 1500))
    (task,) = change_plan(plan).waves
    copied_at = task.ends_at + datetime.timedelta(minutes=task.background_copy_minutes)

    *_, check, backup, _ = sheet(plan, "Steps")

    assert (check["Date"], check["Time"]) == (str(task.starts_on + DAY), f"{copied_at:%H:%M}")
    assert "has finished" in check["Step"]
    assert "first backup" in backup["Step"]


@pytest.mark.parametrize(
    ("method", "kind", "differs"),
    [
        ("instant_recovery", "fixed", True),
        ("backup", "fixed", True),
        ("instant_recovery", "dynamic", False),
        ("starwind", "fixed", False),
    ],
)
def test_table_and_step_say_how_a_recovered_disk_becomes_fixed(method, kind, differs):
    disk = VmDisk(name="Data", size_gib=80, kind=kind)
    plan = migration([replace(vm("Files"), disks=(disk,))], method=method)

    notes = " ".join(getattr(block, "note", "") for block in vm_chapter(plan))

    assert ("Edit Disk" in notes) == differs
    assert ("Edit Disk" in transfer(plan, method).how) == differs


def test_workbook_marks_invented_names_and_assumed_guests():
    typed = migration(scenario="hyper_v_migration")

    for row in sheet(typed, "VMs"):
        assert row["Guest OS"].endswith("(assumed)")
        assert "placeholder" in row["Note"]
    assert sheet(typed, "Waves")[0]["Applications"].startswith("1 VM")
    (imported,) = sheet(migration([vm("Files")]), "VMs")
    assert (imported["Guest OS"], imported["Note"] or "") == ("Windows Server 2022", "")

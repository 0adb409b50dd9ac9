"""The Migration page, the workbook and the calendar file show the waves of the tasks."""

import datetime
import io
import re
from dataclasses import replace

import openpyxl
import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import MaintenanceWindow, MigrationChoices, OwnWork
from planner.engine.vmware.listed_waves import listed_waves
from planner.engine.vmware.task_calendar import task_calendar
from planner.services.plans.saving import create_plan
from tests.services.started_work import tick
from tests.support.stored import now
from tests.web.design.pages import visit

pytestmark = pytest.mark.django_db
SERVER = "2 x Xeon Silver 4310, 512 GB"
HOST = {"name": "OAK", "server": SERVER, "windows_server": 2022, "in_domain": True}
SATURDAYS = MaintenanceWindow(days=("saturday",), starts="23:00", hours=4, first_day="2027-03-06")


def migration(scenario="vmware_migration", window=SATURDAYS, **answers):
    answers = {"scenario": scenario, "vms": "App: 12 x 2/8/200", "server": SERVER, **answers}
    return replace(quick_start(answers), work=OwnWork(window=window))


@pytest.fixture
def open_page(sign_in, team, alice):
    def open_page(plan):
        row = create_plan(team=team, plan=plan, by=alice)
        return visit(sign_in(alice), reverse("plan-waves", args=[row.code]))

    return open_page


def sheet(page, name):
    book = openpyxl.load_workbook(io.BytesIO(page.client.get(f"{page.path}waves.xlsx").content))
    headers, *rows = book[name].values
    return [dict(zip(headers, row, strict=True)) for row in rows]


def entries(page, component="VEVENT"):
    text = page.client.get(f"{page.path}waves.ics").content.decode()
    assert max(len(line.encode()) for line in text.split("\r\n")) <= 75
    bodies = re.findall(
        rf"(?s)BEGIN:{component}\r\n(.*?)END:{component}", text.replace("\r\n ", "")
    )
    return [dict(line.split(":", 1) for line in body.splitlines()) for body in bodies]


def test_live_waves_have_no_downtime_and_no_source_vms_to_start(open_page):
    plan = migration("hyper_v_migration", hosts=[HOST])
    waves = change_plan(plan).waves

    page = open_page(plan)

    assert page.texts("//td[@data-label='Method']") == ["Live migration"] * len(waves)
    assert set(page.texts("//td[@data-label='Downtime']")) == {"No downtime"}
    assert [
        (row["VMs"], row["Longest downtime, hours"], row["Old VMs kept until"] or None)
        for row in sheet(page, "Waves")
    ] == [(len(wave.work.vms), 0, None) for wave in waves]
    for text in (page.text, str(sheet(page, "Steps")), str(entries(page))):
        assert "Move the VMs back" in text
        assert not re.search("(?i)source VMs|VMware", text)


def test_downloads_have_the_dates_and_times_of_the_tasks(open_page):
    change = change_plan(migration())

    page = open_page(migration())

    events = {event["UID"]: event for event in entries(page)}
    assert len(events) == len(change.tasks)
    for row, task in zip(sheet(page, "Waves"), change.waves, strict=True):
        event = events[f"{page.row.code}-{row['Wave']}@clusterwright"]
        assert event["DTSTART"] == f"{task.starts_at:%Y%m%dT%H%M%S}"
        assert event["DTEND"] == f"{task.ends_at:%Y%m%dT%H%M%S}"
        assert (row["Date"], row["Start"]) == (str(task.starts_on), f"{task.starts_at:%H:%M}")
        assert row["Longest downtime, hours"] == round(task.downtime_minutes / 60, 2)
        assert row["Old VMs kept until"] == str(change.retirement.starts_on)
    retirement = events[f"{page.row.code}-retire_cluster@clusterwright"]
    day_after = change.ends_on + datetime.timedelta(days=1)
    assert retirement["DTEND;VALUE=DATE"] == f"{day_after:%Y%m%d}"


def test_workbook_gives_each_vm_its_own_method(open_page):
    plan = migration(vms="App: 3 x 2/8/200, Old: 1 x 2/8/50")
    app, old = plan.vms
    vms = (app, replace(old, guest_os="Windows Server 2008 R2"))

    page = open_page(replace(plan, vms=vms, migration=MigrationChoices(method="wac")))

    methods = {row["VM"]: row["Method"] for row in sheet(page, "VMs")}
    assert methods.pop("Old") != "Windows Admin Center (VM Conversion)"
    assert list(methods.values()) == ["Windows Admin Center (VM Conversion)"] * 3


def test_tasks_without_dates_get_none_invented(open_page):
    page = open_page(migration(window=None))

    assert not any(row["Date"] for row in sheet(page, "Waves"))
    assert entries(page) == []
    assert len(entries(page, "VTODO")) == len(change_plan(now(page.row)).tasks)


@pytest.mark.parametrize("answers", [{"nodes": 3}, {"processor_vendor": "amd"}])
def test_calendar_serves_changes_and_replacements(open_page, answers):
    today = {"scenario": "existing_cluster", "nodes": 2, "vms": "4 x 2/8/50"}
    plan = start_change(quick_start({**today, "server": "Intel, 2 x 16 cores, 256 GB"}))
    plan = change_answers(plan, answers_of(plan).given(**answers))

    page = open_page(replace(plan, work=OwnWork(window=SATURDAYS)))

    assert len(entries(page)) == len(change_plan(now(page.row)).tasks) > 0
    assert len(sheet(page, "VMs")) == (0 if "nodes" in answers else 4)
    assert "Add an application" not in page.text


def test_later_calendar_has_higher_sequence_so_that_it_replaces_events():
    change = change_plan(migration())
    moment = datetime.datetime(2027, 1, 4, tzinfo=datetime.UTC)

    first, later = (
        int(re.search(rb"SEQUENCE:(\d+)", task_calendar(change, "x", stamp))[1])
        for stamp in (moment, moment + datetime.timedelta(seconds=5))
    )

    assert 0 <= first < later < 2**31


def test_blocked_migration_shows_its_obstacle_instead_of_waves(open_page):
    plan = migration(owned="servers", hosts=[{"name": "HV01"}])

    page = open_page(plan)

    assert change_plan(plan).obstacles[0] in page.text
    assert sheet(page, "Waves") == []


def test_application_with_unknown_vm_keeps_its_text_until_it_is_corrected(open_page):
    page = open_page(migration())
    sent = {"name": "ERP / Finance", "vms": "app-1, App-99, db*", "criticality": "high"}

    refused = page.client.post(page.path, sent)
    assert "App-99 and db*" in refused.context["application"].errors["vms"][0]
    assert sent["vms"] in refused.text

    page.client.post(page.path, sent | {"vms": "app-1, App-12"})
    rows = [row for row in sheet(page, "VMs") if row["Application"] == sent["name"]]
    assert {row["VM"] for row in rows} == {"App-1", "App-12"}
    assert len({row["Wave"] for row in rows}) == 1

    page.client.post(page.path, {"remove": "erp / finance"})
    assert now(page.row).migration.applications == ()


def test_finished_wave_is_marked_as_done(open_page):
    page = open_page(migration())
    tick(page.row, "migrate:the pilot")

    page = visit(page.client, page.path)

    assert page.tree.xpath("//tr[th/span[.='Done']]/@id") == ["wave-1"]


@pytest.mark.parametrize("method", ["starwind", "instant_recovery", "wac"])
def test_copy_time_follows_the_rate_with_every_method(method):
    plan = replace(
        migration(vms="App: 1 x 2/8/112"),
        migration=MigrationChoices(method=method),
        work=OwnWork(copy_gb_per_hour=500),
    )

    (wave,) = listed_waves(change_plan(plan))

    assert 60 * wave.copy_hours == pytest.approx(15, abs=1)

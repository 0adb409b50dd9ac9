"""A finished task has the day on which it was done, and the open tasks count from there."""

from dataclasses import replace
from datetime import date

import pytest
from django.urls import reverse

from planner.documents.build_progress import all_tasks
from planner.offers.schema import Offer
from planner.services.build_records import mark_tasks_complete, record_state
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan
from tests.change_plan.own_work import with_work
from tests.change_plan.test_dates import SATURDAYS, migration
from tests.second_week.person import Person
from tests.services.test_dates_with_progress import on, tasks_of, wave_days
from tests.support.kept_hosts import one_kept_host
from tests.support.projects import reloaded, save
from tests.support.stored import now

BUILD, PILOT = 4, 5
OFFERED = ["2027-04-03", "2027-04-10", "2027-04-17"]


@pytest.fixture
def row(team, alice):
    with on("2027-01-01"):
        plan = migration(window=replace(SATURDAYS, first_day="2027-01-16"))
        row = create_plan(team=team, plan=plan, by=alice)
        create_offer(row=row, offer=Offer(start_on="2027-02-01"), by=alice)
        assert wave_days(row) == OFFERED
        yield row


def finish(row, numbers, day):
    keys = {task.key for task in tasks_of(row).tasks if task.number in numbers}
    steps = [step for step in all_tasks(now(row)) if step.step and step.step.task_key in keys]
    done = [(step, place) for step in steps for place in step.places]
    with on(day):
        mark_tasks_complete(row=reloaded(row), done=done, by=row.changed_by)


def enter_pilot_date(row, day):
    person = Person(row.changed_by)
    page = person.open(reverse("plan-wizard-result", args=[row.code], query={"task": PILOT}))
    return person.submit(page.xpath("//form[.//*[@name='not_before']]")[0], {"not_before": day})


def correct(row, task, day):
    person = Person(row.changed_by)
    page = person.open(reverse("plan-documents-progress", args=[row.code]))
    return person.submit(page.get_element_by_id("completion-date"), {"task": task, "done_on": day})


def test_late_waves_keep_their_whole_rollback_period(team, alice):
    plan = with_work(one_kept_host(), window=replace(SATURDAYS, first_day="2027-02-06"))
    with on("2027-01-01"):
        row = create_plan(team=team, plan=plan, by=alice)

    finish(row, range(tasks_of(row).waves[-1].number + 1), "2027-02-17")

    assert set(wave_days(row)) == {"2027-02-17"}
    assert date(2027, 2, 25) <= tasks_of(row).rollback_until <= date(2027, 2, 27)


def test_last_wave_to_finish_starts_the_rollback_period(row):
    finish(row, [PILOT + 1, PILOT + 2], "2027-04-17")
    finish(row, [PILOT], "2027-05-04")

    assert tasks_of(row).rollback_until == date(2027, 5, 19)


def test_work_that_is_on_time_moves_nothing(row):
    planned = tasks_of(row).tasks

    for task in planned:
        finish(row, [task.number], task.ends_on)

        assert tasks_of(row).tasks[task.number :] == planned[task.number :]


def test_only_the_consultant_moves_open_tasks_earlier(row, alice):
    finish(row, range(BUILD + 1), "2027-01-05")
    assert tasks_of(row).tasks[BUILD - 1].ends_on == date(2027, 1, 5)
    assert wave_days(row) == OFFERED

    assert not enter_pilot_date(row, "2027-01-23").has_warning
    assert wave_days(row) == ["2027-01-23", "2027-01-30", "2027-02-06"]

    finish(row, [PILOT], "2027-01-09")
    assert wave_days(row) == ["2027-01-09", "2027-01-30", "2027-02-06"]

    sundays = replace(now(row).work.window, days=("sunday",))
    save(row, alice, lambda plan: with_work(plan, window=sundays))
    assert wave_days(row) == ["2027-01-09", "2027-01-31", "2027-02-07"]


def test_date_that_open_work_prevents_gets_a_reason(row):
    finish(row, [1], "2027-01-05")

    assert enter_pilot_date(row, "2027-01-23").has_warning
    assert wave_days(row) == OFFERED


def test_corrected_day_takes_back_a_delay(row):
    finish(row, [BUILD], "2027-04-06")
    assert wave_days(row)[0] == "2027-04-10"
    printed_state = record_state(row)

    with on("2027-04-20"):
        correct(row, "build_cluster", "2027-03-30")
        assert wave_days(row) == OFFERED
        assert record_state(row) != printed_state

        correct(row, "build_cluster", "2027-04-13")
        assert wave_days(row)[0] == "2027-04-17"


@pytest.mark.parametrize(("log", "day"), [("", "2027-04-21"), ("record-HV01.csv", "2027-03-30")])
def test_day_in_the_future_or_against_a_build_log_is_refused(row, log, day):
    finish(row, [BUILD], "2027-04-06")
    row.step_records.filter(pk=row.step_records.first().pk).update(file_name=log)

    with on("2027-04-20"):
        page = correct(row, "build_cluster", day).page

    assert page.xpath("//input[@name='done_on'][@aria-invalid]/@value") == [day]
    assert tasks_of(row).tasks[BUILD - 1].ends_on == date(2027, 4, 6)

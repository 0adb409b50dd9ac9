"""A finished task has the day on which it was done, and the open tasks count from there."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from django.urls import reverse

from planner.engine.change_plan import dated_tasks
from planner.engine.core.dates.project_dates import FinishedTask
from planner.engine.core.paths import with_value
from planner.engine.documents.build_progress import all_tasks
from planner.engine.offers.schema import Offer
from planner.services.build.build_records import mark_tasks_complete, record_state
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import MARCH, SATURDAYS, memory_upgrade, migration
from tests.second_week.person import Person
from tests.second_week.projects import memory_upgrade as three_node_upgrade
from tests.services.started_work import on, tasks_of, wave_days
from tests.support.kept_hosts import one_kept_host, with_whole_rollback_period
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
    page = person.open(reverse("plan-wizard-migration", args=[row.code], query={"task": PILOT}))
    return person.submit(page.xpath("//form[.//*[@name='not_before']]")[0], {"not_before": day})


def correct(row, task, day):
    person = Person(row.changed_by)
    page = person.open(reverse("plan-steps", args=[row.code]))
    return person.submit(page.get_element_by_id("completion-date"), {"task": task, "done_on": day})


def test_late_waves_keep_their_whole_rollback_period(team, alice):
    plan = with_whole_rollback_period(one_kept_host())
    plan = with_work(plan, window=replace(SATURDAYS, first_day="2027-02-06"))
    with on("2027-01-01"):
        row = create_plan(team=team, plan=plan, by=alice)

    finish(row, range(tasks_of(row).waves[-1].number + 1), "2027-02-17")

    assert set(wave_days(row)) == {"2027-02-17"}
    assert date(2027, 2, 25) <= tasks_of(row).rollback_until <= date(2027, 2, 27)


@pytest.mark.everyday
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


def test_date_that_open_work_prevents_gets_a_reason_and_counts_once_it_is_saved_again(row):
    finish(row, [1], "2027-01-05")
    assert enter_pilot_date(row, "2027-01-23").has_warning

    finish(row, range(2, BUILD + 1), "2027-01-12")
    assert wave_days(row) == OFFERED

    enter_pilot_date(row, "2027-01-23")
    assert wave_days(row)[0] == "2027-01-23"


def test_new_first_window_brings_the_waves_forward_after_the_build(row, alice):
    finish(row, range(BUILD + 1), "2027-01-05")

    save(row, alice, lambda plan: with_value(plan, "work/window/first_day", "2027-01-30"))

    assert wave_days(row) == ["2027-01-30", "2027-02-06", "2027-02-13"]


def test_preparation_that_is_marked_on_the_day_of_the_window_delays_nothing():
    plan = with_work(memory_upgrade(), window=SATURDAYS)
    prepare, *others = dated_tasks(plan, MARCH).tasks
    done = FinishedTask(prepare.key, others[0].window, is_window_over=False)

    assert list(dated_tasks(plan, MARCH.with_progress((done,))).tasks[1:]) == others


@pytest.mark.parametrize("is_window_over", [False, True])
def test_late_mark_between_windows_leaves_the_next_window_to_the_open_tasks(is_window_over):
    plan = with_work(three_node_upgrade(), window=SATURDAYS)
    _, _, marked, following, *_ = dated_tasks(plan, MARCH).tasks
    done = FinishedTask(marked.key, marked.window + timedelta(3), is_window_over)

    tasks = dated_tasks(plan, MARCH.with_progress((done,))).tasks

    assert tasks[following.number - 1].window == marked.window + timedelta(7)


@pytest.mark.everyday
def test_forgotten_mark_delays_nothing(row):
    finish(row, [PILOT], OFFERED[0])
    finish(row, [1], OFFERED[1])
    assert wave_days(row) == OFFERED


def test_corrected_day_takes_back_a_delay(row):
    finish(row, [BUILD], "2027-04-06")
    assert wave_days(row)[0] == "2027-04-10"
    printed_state = record_state(row)

    with on("2027-03-30"):  # before any wave is overdue
        correct(row, "build_cluster", "2027-03-30")
        assert wave_days(row) == OFFERED
        assert record_state(row) != printed_state

    with on("2027-04-13"):
        correct(row, "build_cluster", "2027-04-13")
        assert wave_days(row)[0] == "2027-04-17"


@pytest.mark.parametrize(
    ("log", "day"), [("", "2027-04-21"), ("", "2026-04-06"), ("record-HV01.csv", "2027-03-30")]
)
def test_impossible_day_is_refused(row, log, day):
    finish(row, [BUILD], "2027-04-06")
    row.step_records.filter(pk=row.step_records.first().pk).update(file_name=log)

    with on("2027-04-20"):
        page = correct(row, "build_cluster", day).page

    assert page.xpath("//input[@name='done_on'][@aria-invalid]/@value") == [day]
    assert tasks_of(row).tasks[BUILD - 1].ends_on == date(2027, 4, 6)


def test_late_wave_of_another_cluster_keeps_the_shared_hosts_running(row, team, alice):
    other = create_plan(team=team, plan=now(row), by=alice)
    team.plans.filter(pk=row.pk).update(cluster="Production")
    row.project.add_plan(other, cluster="DMZ")
    assert tasks_of(row).rollback_until < date(2027, 9, 4)

    finish(other, [tasks_of(other).waves[-1].number], "2027-09-04")

    assert tasks_of(row).rollback_until == tasks_of(other).rollback_until > date(2027, 9, 11)

"""Once steps are being recorded, no open task is dated in the past."""

from dataclasses import replace
from datetime import UTC, datetime, time, timedelta

import pytest
import time_machine

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.schema import MaintenanceWindow
from planner.services.offers.released import told_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.project_schedule import project_schedule
from planner.services.projects.stages import set_closed
from tests.second_week.projects import from_vmware
from tests.support.jobs import complete_steps
from tests.support.orders import Order
from tests.support.projects import reloaded

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]


@pytest.fixture
def order(team, alice):
    return Order(create_plan(team=team, plan=from_vmware(), by=alice), alice).accept()


def tasks_of(order):
    row = reloaded(order.row)
    return dated_tasks(row.document, project_schedule(row).dates).tasks


def days_of(order):
    return [(task.starts_on, task.ends_on) for task in tasks_of(order)]


def at_noon(day):
    return time_machine.travel(datetime.combine(day, time(12), UTC).timestamp())


def test_missed_waves_move_the_build_but_not_the_order(order, alice):
    planned, told = tasks_of(order), told_offer(order.version)
    today = [task for task in planned if task.kind == "move_vms"][1].ends_on + timedelta(3)
    complete_steps(order.row, alice, slice(3))

    with at_noon(today):
        tasks = tasks_of(order)
        assert all(task.is_done or task.ends_on >= today for task in tasks)
        assert all(task.starts_on >= today for task in tasks if task.kind == "move_vms")
        assert tasks[-1].ends_on > planned[-1].ends_on
        assert [task.starts_on for task in project_schedule(order.first).tasks] == [
            task.starts_on for task in tasks
        ]
        assert order.moves
        assert order.warnings
        assert told_offer(order.version) == told


def test_dates_stay_while_nothing_is_recorded_and_once_the_project_is_closed(order, alice):
    planned = days_of(order)

    with at_noon(planned[-1][0]):
        assert days_of(order) == planned
        complete_steps(order.row, alice, slice(1))
        assert days_of(order) != planned
        set_closed(row=reloaded(order.row), is_closed=True, by=alice)
        assert days_of(order) == planned


def test_work_that_is_under_way_moves_nothing_until_its_last_day_has_passed(order, alice):
    planned = days_of(order)
    build = next(task for task in tasks_of(order) if task.kind == "build_cluster")
    assert build.starts_on < build.ends_on
    with at_noon(planned[0][0]):
        order.finish(*(task.key for task in tasks_of(order)[: build.number - 1]))
        complete_steps(order.row, alice, slice(12))
        on_schedule = days_of(order)[build.number - 1 :]

    with at_noon(build.ends_on):
        assert days_of(order)[build.number - 1 :] == on_schedule
    with at_noon(build.ends_on + timedelta(7)):
        assert days_of(order)[build.number - 1] == (build.starts_on, build.ends_on + timedelta(7))


def test_forgotten_step_holds_up_nothing_once_later_work_is_done(order):
    planned = tasks_of(order)
    pilot = next(task for task in planned if task.kind == "move_vms")

    with at_noon(pilot.ends_on):
        order.finish(pilot.key)
        assert days_of(order)[pilot.number :] == [
            (task.starts_on, task.ends_on) for task in planned[pilot.number :]
        ]


@pytest.mark.parametrize(("spares", "weekdays"), [(True, {5}), (None, {1, 5})])
def test_wave_that_exceeds_every_window_costs_the_fewest_working_hours(spares, weekdays):
    plan = from_vmware()
    window = MaintenanceWindow(
        days=("tuesday", "saturday"),
        starts="20:00",
        hours=4,
        first_day="2027-03-01",
        spares_working_hours=spares,
    )

    change = change_plan(replace(plan, work=replace(plan.work, window=window, copy_gb_per_hour=15)))

    long_waves = [task for task in change.waves if task.minutes > 16 * 60]
    assert {task.starts_on.weekday() for task in long_waves} == weekdays

"""Dating the tasks of changes and migrations, and the deadlines that they miss."""

import json
from dataclasses import replace
from datetime import date, timedelta
from itertools import pairwise

import pytest

from planner.engine import plan_json
from planner.engine.change_plan import ProjectDates, change_plan, dated_clusters, dated_tasks
from planner.engine.change_plan.edits.unused_edits import own_work_warnings
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.change_plan.schedule.windows import dated
from planner.engine.core.dates.maintenance_window import WEEKDAYS
from planner.engine.schema import (
    ClosedDates,
    FixedWave,
    MaintenanceWindow,
    MigrationChoices,
    OldHost,
    OwnTask,
    TaskEdit,
)
from tests.change_plan.new_cluster.moves import with_new_array
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import (
    MARCH,
    SATURDAYS,
    WAVES,
    memory_upgrade,
    migration,
)
from tests.support.clusters import seeded

DAY = timedelta(days=1)


def wave_days(plan, dates=MARCH):
    return [wave.starts_on.isoformat() for wave in dated_tasks(plan, dates).waves]


def on_days(days, **values):
    pairs = zip(WAVES, days, strict=True)
    return tuple(replace(wave, not_before=day, **values) for wave, day in pairs)


def test_tasks_without_a_window_follow_the_start_and_the_delivery():
    tasks = dated_tasks(memory_upgrade(), MARCH).tasks

    assert [task.starts_on.day for task in tasks[:2]] == [1, 15]
    assert {task.starts_on for task in change_plan(memory_upgrade()).tasks} == {None}


def test_work_without_an_offer_starts_just_in_time_for_the_first_window():
    plan = with_work(memory_upgrade(), window=replace(SATURDAYS, first_day="2027-03-06"))

    assert [task.starts_on.day for task in change_plan(plan).tasks] == [5, 6, 6, 8]


@pytest.mark.parametrize(
    ("region", "days"), [(None, ("2026-12-31", "2027-01-01")), ("NL", ("2027-01-07", "2027-01-08"))]
)
def test_window_crosses_the_years_end_unless_it_reaches_a_holiday(region, days):
    window = MaintenanceWindow(days=("thursday",), starts="23:30", hours=6, first_day="2026-12-28")

    task = change_plan(with_work(memory_upgrade(), window=window, holidays=region)).tasks[1]

    assert (task.as_json()["starts_on"], task.as_json()["ends_on"]) == days


@pytest.mark.parametrize(("region", "day"), [("DE", 6), ("de-by", 7)])
def test_regional_holiday_applies_only_to_its_region(region, day):
    plan = with_work(memory_upgrade(), holidays=region)

    assert dated_tasks(plan, ProjectDates(date(2027, 1, 6))).starts_on.day == day


def test_each_wave_gets_a_window_on_or_after_its_earliest_date():
    waves = on_days(("2027-04-07", None, None))

    days = wave_days(migration(window=SATURDAYS, waves=waves))

    assert days == ["2027-04-10", "2027-04-17", "2027-04-24"]


def test_longer_window_puts_no_other_wave_beside_a_fixed_one():
    plan = with_work(with_new_array("2012r2"), window=replace(SATURDAYS, hours=4))
    finished = change_plan(plan).vm_moves[:2]
    waves = tuple(FixedWave(name=wave.name, vms=wave.vms) for wave in finished)

    days = wave_days(with_work(plan, waves=waves, window=replace(SATURDAYS, hours=48)))

    assert days[:2] == wave_days(plan)[:2]
    assert days[2] > days[1]


@pytest.mark.parametrize("dates", [None, ProjectDates(date(2100, 1, 5))])
@pytest.mark.parametrize("scenario", ["vmware_migration", "hyper_v_migration"])
def test_agreed_dates_hold_on_any_weekday(scenario, dates):
    days = ["2100-01-05", "2100-01-06", "2100-01-06"]
    plan = migration(scenario, window=SATURDAYS, waves=on_days(days, keeps_date=True))

    assert wave_days(plan, dates) == days
    assert "agreed date" in dated_tasks(plan, dates).timetable.warnings[-1]


@pytest.mark.parametrize(("rollback_days", "day"), [(0, 19), (2, 20), (7, 26)])
def test_hosts_are_retired_after_the_rollback_period(rollback_days, day):
    choices = MigrationChoices(rollback_days=rollback_days)
    plan = migration(choices=choices, window=SATURDAYS, waves=on_days((None, None, "2027-04-17")))

    assert dated_tasks(plan, MARCH).rollback_until == date(2027, 4, day)


def test_live_copy_continues_by_night():
    edits = (TaskEdit(name="move_vms.pilot", minutes=48 * 60),)
    plan = migration("hyper_v_migration", edits=edits)

    pilot = dated_tasks(plan, replace(MARCH, waves_from=date(2027, 4, 5))).waves[0]

    assert pilot.when == "5 to 7 April 2027"


@pytest.mark.parametrize("method", ["wac", "instant_recovery"])
def test_copy_outside_the_cutover_lengthens_the_schedule(method):
    plan = migration(choices=MigrationChoices(method=method), copy_gb_per_hour=1)

    waves = dated_tasks(plan, MARCH).waves

    assert all(later.starts_on - earlier.starts_on >= 4 * DAY for earlier, later in pairwise(waves))


def test_conversions_are_prepared_before_their_cutover():
    plan = migration(waves=(FixedWave(name="pilot", vms=tuple(f"App-{n}" for n in range(1, 41))),))
    plan = replace(plan, vms=(replace(plan.vms[0], count=40, memory_gib=1, disks=()),))

    assert wave_days(plan, replace(MARCH, waves_from=date(2027, 4, 5))) == ["2027-04-07"]


def test_clusters_take_turns_and_keep_the_old_hosts_until_the_end():
    plan = migration(window=SATURDAYS)

    first, second = dated_clusters([plan, plan], MARCH)

    assert second.waves[0].starts_on == first.waves[-1].starts_on + 7 * DAY
    assert first.rollback_until == second.rollback_until


def test_own_test_stays_in_the_last_waves_window():
    test = OwnTask(name="Test", after="move_vms.wave-3", downtime="none", window_of="previous")

    change = dated_tasks(migration(window=SATURDAYS, additions=(test,)), MARCH)

    assert change.tasks[-2].starts_at == change.waves[-1].ends_at


def test_task_cannot_share_a_window_across_a_trial():
    edits = (TaskEdit(name="retire_cluster", window_of="previous"),)

    change = dated_tasks(migration(window=SATURDAYS, edits=edits), MARCH)

    assert change.retirement.window is None
    assert "cannot share a window" in change.timetable.warnings[0]


def test_wish_for_a_shared_window_is_reported_if_neither_task_takes_one():
    edits = tuple(TaskEdit(name=key, window_of="next") for key in ("prepare", "build_cluster"))
    plan = migration(window=replace(SATURDAYS, hours=48), edits=edits)

    change = change_plan(plan)

    (warning,) = own_work_warnings(change, plan.work)
    assert "Tasks 1 and 2" in warning
    assert not change.timetable.warnings  # The client's documents would print these.


@pytest.mark.parametrize(
    ("downtime", "minutes", "days"),
    [("none", 300, (5, 8)), ("all", 360, (8, 8)), ("all", 180, (5, 5))],
)
def test_short_outage_is_not_spread_over_a_weekend(downtime, minutes, days):
    task = OwnTask(name="Replace the UPS", after="prepare", minutes=minutes, downtime=downtime)
    friday = ProjectDates(date(2027, 3, 5))

    dated_task = dated_tasks(migration(additions=(task,)), friday).tasks[1]

    assert (dated_task.starts_on.day, dated_task.ends_on.day) == days


def test_work_before_the_delivery_has_its_own_period():
    periods = dated_tasks(migration(window=SATURDAYS), MARCH).timetable.periods

    assert [period.day.day for period in periods[:2]] == [1, 15]


def test_monday_to_friday_are_called_weekdays():
    plan = migration(window=replace(SATURDAYS, days=WEEKDAYS[:5]))

    assert change_plan(plan).timetable.times() == "weekdays, 08:00 to 16:00"


@pytest.mark.parametrize("day", ["0001-01-01", "9999-12-31"])
def test_dates_beyond_the_calendar_are_unknown(day):
    change = change_plan(migration(window=SATURDAYS, waves=on_days((day, None, None))))

    assert {task.starts_on for task in change.tasks} == {None}


@pytest.mark.parametrize(("days_short", "expected"), [(0, []), (3, [("vmware", 3)])])
def test_subscription_must_last_until_the_retirement(days_short, expected):
    last_day = dated_tasks(migration(), MARCH).retirement.ends_on - days_short * DAY
    plan = migration(choices=MigrationChoices(vmware_ends_on=last_day.isoformat()))

    missed = missed_deadlines(plan, dated_tasks(plan, MARCH))

    assert [(deadline.kind, deadline.days_late) for deadline in missed] == expected


@pytest.mark.parametrize(("version", "last_days"), [("2016", [date(2027, 1, 12)]), ("2019", [])])
def test_windows_support_must_last_until_the_work_ends(version, last_days):
    hosts = (OldHost(name="OLD1", windows_server=version),)
    plan = migration("hyper_v_migration", MigrationChoices(hosts=hosts))

    missed = missed_deadlines(plan, dated_tasks(plan, MARCH))

    assert [deadline.last_day for deadline in missed] == last_days


@pytest.mark.parametrize(
    ("region", "last_day", "message"),
    [
        ("Atlantis", None, "work.holidays.*ISO code"),
        ("NL", "2027-02-01", "last_day.*not be before"),
        ("NL", "2099-01-01", "work.closed.*no working day"),
    ],
)
def test_file_with_an_impossible_calendar_is_refused_with_its_place(region, last_day, message):
    document = json.loads(plan_json.dumps(migration()))
    closed = {"name": "Audit", "first_day": "2027-03-01", "last_day": last_day}
    document["work"] = {"holidays": region, "closed": [closed]}

    with pytest.raises(plan_json.InvalidPlanError, match=message):
        plan_json.loads(json.dumps(document))


def any_day(chance):
    return date(2027, 11, 15) + chance.randrange(90) * DAY


def any_schedule(chance, plan):
    """Return a plan with a random calendar, its tasks with random lengths, and the closed days."""
    tasks = []
    for task in change_plan(plan).tasks:
        minutes = chance.choice((15, 90, 360, 2000))
        attended = chance.choice((15, minutes))
        neighbor = chance.choice((None, None, None, "previous", "next"))
        tasks.append(replace(task, minutes=minutes, attended_minutes=attended, window_of=neighbor))
    change = replace(change_plan(plan), tasks=tuple(tasks))

    closed, closed_days = [], {date(2027, 12, 25), date(2028, 1, 1), date(2028, 1, 6)}
    for name in "ABC":
        first, length = any_day(chance), chance.randrange(12)
        closed.append(
            ClosedDates(name=name, first_day=str(first), last_day=str(first + length * DAY))
        )
        closed_days.update(first + number * DAY for number in range(length + 1))
    window = MaintenanceWindow(
        days=tuple(chance.sample(WEEKDAYS, chance.randint(1, 7))),
        starts=f"{chance.randrange(24):02}:00",
        hours=chance.choice((1, 4, 8, 24)),
        first_day=chance.choice((None, str(any_day(chance)))),
    )
    days = [chance.choice((None, str(any_day(chance)))) for _ in WAVES]
    plan = with_work(
        plan,
        window=chance.choice((window, window, None)),
        closed=tuple(closed),
        holidays="AT",
        waves=on_days(days, keeps_date=chance.random() < 0.3),
    )
    return plan, change, closed_days


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["change", "hyper_v", "backup", "wac", "instant_recovery"])
def test_any_schedule_keeps_its_order_purchases_and_closed_days(kind):
    scenario = "hyper_v_migration" if kind == "hyper_v" else "vmware_migration"
    if kind == "change":
        original = memory_upgrade()
    else:
        original = migration(scenario, MigrationChoices(method=kind), copy_gb_per_hour=5)
    for seed in (*range(25), 336):
        chance = seeded(f"{kind} {seed}")
        plan, change, closed_days = any_schedule(chance, original)
        first_start, delivery_time = any_day(chance), chance.randrange(20) * DAY
        ends = []
        for start in (first_start + delay * DAY for delay in (0, 1, 2, 5, 12)):
            tasks = dated(change, plan, ProjectDates(start, start + delivery_time)).tasks
            for earlier, later in pairwise(tasks):
                assert start <= earlier.starts_on <= earlier.ends_on <= later.starts_on, seed
            for task in tasks:
                assert not task.needs_delivery or task.starts_on > start + delivery_time, seed
                assert not {task.starts_on, task.ends_on, task.window} & closed_days, seed
            ends.append(tasks[-1].ends_on)
        assert ends == sorted(ends), seed
        assert dated(change, plan).starts_on not in closed_days, seed


def test_short_live_wave_is_not_left_unfinished_overnight():
    for minutes in range(30, 361, 30):
        plan = migration(
            "hyper_v_migration", edits=(TaskEdit(name="build_cluster", minutes=minutes),)
        )

        waves = dated_tasks(plan, MARCH).waves

        assert [wave.ends_on for wave in waves] == [wave.starts_on for wave in waves]


def test_rollback_period_counts_from_the_end_of_a_long_wave():
    edits = (TaskEdit(name="move_vms.wave-3", minutes=3 * 24 * 60),)
    waves = on_days((None, None, "2027-04-12"))
    choices = MigrationChoices(rollback_days=7)

    change = dated_tasks(migration("hyper_v_migration", choices, edits=edits, waves=waves), MARCH)

    assert change.waves[-1].when == "12 to 15 April 2027"
    assert change.rollback_until == date(2027, 4, 22)

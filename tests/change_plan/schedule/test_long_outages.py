"""Long outages take a weekend, and the proposal says when one that overruns its window ends."""

from dataclasses import replace
from datetime import date

import pytest

from planner.engine.change_plan import dated_tasks
from planner.engine.core.dates.project_dates import FinishedTask
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.schema import MaintenanceWindow, TaskEdit
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import MARCH, WAVES, memory_upgrade, migration
from tests.documents.chapters.work.sold_work import proposal_for

LONG_WAVE = "move_vms.wave-2"
TUESDAYS = MaintenanceWindow(days=("tuesday",), starts="19:00", hours=5)


def with_long_wave(minutes, **work):
    return migration(edits=(TaskEdit(name=LONG_WAVE, minutes=minutes),), **work)


def long_wave(plan, dates=MARCH):
    return dated_tasks(plan, dates).waves[1]


def test_wave_that_leaves_no_time_for_a_rollback_overnight_starts_on_a_friday():
    overnight, longer = long_wave(with_long_wave(630)), long_wave(with_long_wave(631))

    assert overnight.starts_on.strftime("%A") != "Friday"
    assert longer.starts_on.strftime("%A") == "Friday"
    assert 0 < (longer.starts_on - overnight.starts_on).days < 5


def test_entered_date_and_the_clients_window_overrule_the_friday():
    monday = date(2027, 5, 10)
    waves = (WAVES[0], replace(WAVES[1], not_before=str(monday)), WAVES[2])

    assert long_wave(with_long_wave(900, waves=waves)).starts_on == monday
    assert long_wave(with_long_wave(900, window=TUESDAYS)).starts_on.strftime("%A") == "Tuesday"


def test_long_wave_that_was_finished_on_a_weekday_holds_up_no_other():
    weekdays = dated_tasks(with_long_wave(630), MARCH).tasks
    last_done = next(task.number for task in weekdays if task.key == LONG_WAVE)
    finished = tuple(FinishedTask(task.key, task.ends_on, True) for task in weekdays[:last_done])
    dates = MARCH.with_progress(finished)

    days = [dated_tasks(with_long_wave(minutes), dates).waves[2].when for minutes in (630, 631)]

    assert days[0] == days[1]


def test_proposal_says_that_a_long_wave_takes_a_weekend():
    texts = [
        offered_work(proposal_for(with_long_wave(minutes)), "A").introduction
        for minutes in (630, 631)
    ]

    assert ["Friday" in text for text in texts] == [False, True]


def test_proposal_says_when_an_outage_ends_after_the_window():
    work = offered_work(proposal_for(with_long_wave(17 * 60, window=TUESDAYS)), "A")

    (overrun,) = filter(None, (task.overrun for task in work.tasks))

    assert "Wednesday" in overrun
    assert "12:00" in overrun


@pytest.mark.parametrize(("minutes", "count"), [(300, 0), (420, 1)])
def test_change_says_when_an_outage_ends_after_the_window(minutes, count):
    key = dated_tasks(memory_upgrade(), MARCH).tasks[1].key
    edit = TaskEdit(name=key, minutes=minutes, downtime="all")
    plan = with_work(memory_upgrade(), window=TUESDAYS, edits=(edit,))

    overruns = [task.overrun for task in offered_work(proposal_for(plan), "A").tasks]

    assert sum("Wednesday" in text and "02:00" in text for text in overruns) == count


def test_phase_of_work_starts_with_its_first_task():
    window = replace(TUESDAYS, first_day="2027-08-03", holds_all_work=True)
    proposal = proposal_for(with_work(memory_upgrade(), window=window))

    (work,) = (planned for planned in proposal.phases if planned.phase.name == "Implementation")

    assert work.start == date(2027, 8, 3)

"""Finished work stays where it was, and no work is planned before its dates were entered."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import dated_tasks
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.offers.schema import Offer
from planner.engine.schema import ClosedDates
from planner.services.build.build_records import mark_tasks_complete
from planner.services.documents.production import revision_content
from planner.services.offers.storing import create_offer, save_offer
from planner.services.plans.saving import create_plan
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import SATURDAYS, memory_upgrade, migration
from tests.services.started_work import on, tasks_of, tick, wave_days
from tests.support.projects import save
from tests.support.stored import now

FROM_MARCH = replace(SATURDAYS, first_day="2027-03-06")


def test_finished_wave_stays_when_the_draft_starts_later(team, alice):
    row = create_plan(team=team, plan=migration(window=SATURDAYS), by=alice)
    stored = create_offer(row=row, offer=Offer(start_on="2090-03-06"), by=alice)
    before = wave_days(row)
    with on(before[0]):
        tick(row, "migrate:the pilot")

    save_offer(stored=stored, offer=Offer(start_on="2090-09-04"), version=stored.version, by=alice)

    pilot, second, _ = wave_days(row)
    assert pilot == before[0]
    assert second > "2090-09-04"
    _, info = revision_content(row, row.version)
    assert dated_tasks(now(row), DocumentInfo(**info.as_json()).dates) == tasks_of(row)


def test_closing_the_day_of_a_finished_wave_moves_no_wave(team, alice):
    with on("2027-01-04"):
        row = create_plan(team=team, plan=migration(window=FROM_MARCH), by=alice)
    closed = (ClosedDates(name="Audit", first_day="2027-03-06"),)

    with on("2027-03-06"):
        tick(row, "migrate:the pilot")
    with on("2027-03-08"):
        save(row, alice, lambda plan: with_work(plan, closed=closed))

        assert wave_days(row) == ["2027-03-06", "2027-03-13", "2027-03-20"]


@pytest.mark.parametrize(("today", "day"), [("2027-03-06", 6), ("2027-03-08", 13)])
def test_open_task_shares_a_finished_ones_window_only_until_that_is_over(team, alice, today, day):
    with on("2027-01-04"):
        row = create_plan(team=team, plan=with_work(memory_upgrade(), window=FROM_MARCH), by=alice)
    steps = step_progress(now(row), ())[1].tasks
    with on("2027-03-06"):
        done = [(step, place) for step in steps for place in step.places]
        mark_tasks_complete(row=row, done=done, by=alice)

    with on(today):
        assert [task.window.day for task in tasks_of(row).window_tasks] == [6, day]


@pytest.mark.parametrize(
    ("entered_on", "pilot"),
    [("2027-02-01", "2027-03-06"), ("2027-03-05", "2027-03-13"), ("2027-04-01", "2027-03-06")],
    ids=["in time", "at short notice", "afterward"],
)
def test_work_without_an_offer_starts_after_its_date_was_entered(team, alice, entered_on, pilot):
    with on("2027-01-04"):
        row = create_plan(team=team, plan=migration(), by=alice)
    with on(entered_on):
        save(row, alice, lambda plan: with_work(plan, window=FROM_MARCH))
    with on(max(entered_on, "2027-03-06")):
        save(row, alice, lambda plan: replace(plan, title="Renamed"))

        assert wave_days(row)[0] == pilot
        assert entered_on > pilot or str(tasks_of(row).starts_on) >= entered_on

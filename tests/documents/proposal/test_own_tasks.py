"""Tests that a proposal follows the consultant's tasks and the client's maintenance windows."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.content.blocks import Signatures
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.importers.dates import read_date
from planner.engine.schema import TaskEdit
from tests.documents.proposal.owned_clusters import improved, prepared
from tests.documents.proposal.scheduled_work import (
    SUNDAYS,
    client_page,
    each_task,
    own_task,
    with_work,
)
from tests.documents.proposal.texts import sections, text_of

pytestmark = pytest.mark.slow


def implementation(plan, **values):
    return prepared(plan, **values).proposal.phases[-2]


def test_edited_durations_and_own_tasks_are_billed():
    edits = each_task(minutes=360)

    plan = with_work(edits=edits, additions=own_task(minutes=720))

    assert implementation(plan).phase.days == {"A": len(edits) - 1 + 2}


def test_work_of_others_takes_time_but_is_a_duty_of_the_client_instead_of_being_billed():
    plan = with_work(additions=own_task(minutes=3600, done_by="Litware"))

    usual, delegated = implementation(improved()), implementation(plan)

    assert delegated.phase.days == usual.phase.days
    assert delegated.end - usual.end == datetime.timedelta(weeks=2)
    duty = "“Zone {fabric}” (done by Litware)"
    assert duty in text_of(*sections(plan)["Project plan"])
    assert duty in client_page(plan).lists[1][1][-1]


def test_stored_days_drop_to_zero_if_others_do_everything():
    phases = prepared(improved()).proposal.offer.phases

    planned = implementation(with_work(edits=each_task(done_by="Litware")), phases=phases)

    assert planned.phase.days == {"A": 0}


def test_only_selected_notes_and_no_instructions_reach_the_client():
    first, second, *_ = each_task(note="Bring a ladder.")
    edits = (replace(first, note_in_plan_only=True), replace(second, note="Phones may ring."))
    plan = with_work(edits=edits, additions=own_task(text="Use the blue cable."))

    text = str(client_page(plan).changes)

    assert "Phones may ring." in text
    for instruction in ("ladder", "blue cable", "check the paths"):
        assert instruction not in text


def test_omitted_test_is_stated_before_the_signature():
    test = next(test for task in change_plan(improved()).tasks for test in task.optional_tests)
    plan = with_work(edits=(TaskEdit(name=test.key, omitted_because="The phones use it."),))

    blocks = sections(plan)["Order form"]

    statement = blocks[list(map(type, blocks)).index(Signatures) - 1].text
    assert test.consequence in statement
    assert statement.endswith("The phones use it.")
    assert client_page(plan).omitted_tests == (statement,)


@pytest.mark.parametrize(("first_day", "is_moved"), [("2027-01-03", True), ("2027-08-01", False)])
def test_every_window_is_within_the_implementation(first_day, is_moved):
    plan = with_work(window=replace(SUNDAYS, first_day=first_day))
    proposal = prepared(plan).proposal

    periods = dict.fromkeys(task.period for task in offered_work(proposal, "A").tasks)
    days = [read_date(period.removeprefix("Sunday ")) for period in periods if "Sunday" in period]

    planned = implementation(plan)
    assert len(days) == len(change_plan(plan).timetable.windows) > 1
    assert str(planned.start) < days[0] < days[-1] <= str(planned.end)
    assert (days[0] != first_day) == is_moved

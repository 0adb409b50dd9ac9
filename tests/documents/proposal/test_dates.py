"""Tests that a proposal's phases follow the dated tasks and the client's working days."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.change_plan import dated_tasks
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node, upgrade_windows
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.preparation import remarks
from planner.engine.offers import offer_json
from planner.engine.offers.schema import Offer, Phase
from planner.engine.schema import ClosedDates, OwnWork
from planner.services.offers.page_content import load_released_proposal
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.project_dates import project_dates
from tests.documents.proposal.owned_clusters import prepared, today
from tests.documents.proposal.scheduled_work import SUNDAYS, client_page, each_task, with_work
from tests.documents.proposal.texts import sections, text_of
from tests.support.builders import example
from tests.support.projects import a_running_project, release
from tests.web.proposal.passages import edited

pytestmark = pytest.mark.slow


def spans(proposal):
    return [(str(planned.start), str(planned.end)) for planned in proposal.phases]


def test_new_cluster_is_not_built_on_closed_days_although_suppliers_deliver():
    closed = ClosedDates(name="Stocktaking", first_day="2027-03-11", last_day="2027-03-19")
    plan = replace(example("iscsi-2node-2025"), work=OwnWork(closed=(closed,), holidays="DE-BY"))

    proposal = prepared(plan).proposal

    assert spans(proposal)[1:4] == [
        ("2027-02-01", "2027-03-12"),
        ("2027-03-22", "2027-03-30"),  # without Good Friday and Easter Monday
        ("2027-03-31", "2027-04-06"),
    ]
    assert spans(client_page(plan).proposal) == spans(proposal)


@pytest.mark.parametrize(
    ("holidays", "sentence"),
    [
        ("DE-BY", "No work is scheduled on public holidays or {}."),
        (None, "No work is scheduled {}. The dates do not take public holidays into account."),
    ],
)
def test_schedule_names_the_closed_periods(holidays, sentence):
    closed = (
        ClosedDates(name="Stocktaking", first_day="2027-03-11", last_day="2027-03-19"),
        ClosedDates(name="Outing", first_day="2027-04-01", last_day="2027-04-01"),
    )
    plan = replace(example("iscsi-2node-2025"), work=OwnWork(closed=closed, holidays=holidays))

    text = text_of(*sections(plan)["Project plan"])

    periods = "on these days: 11 to 19 March 2027 (Stocktaking) and 1 April 2027 (Outing)"
    assert sentence.format(periods) in text


@pytest.mark.parametrize("name", ["Implementation", "On site"])
@pytest.mark.parametrize("weeks", [None, 1, 20])
def test_entered_weeks_stay_unless_the_tasks_need_longer(name, weeks):
    phases = (
        Phase(name="Kickoff", weeks=3),
        Phase(name=name, weeks=weeks, days={"A": 3}),
        Phase(name="Final test"),
    )

    result = prepared(with_work(window=SUNDAYS), phases=phases)

    kickoff, work, final = result.proposal.phases
    (cluster,) = result.proposal.work["A"]
    assert kickoff.end == datetime.date(2027, 2, 12)
    assert work.start <= cluster.change.tasks[1].starts_on
    assert work.end == (datetime.date(2027, 7, 2) if weeks == 20 else cluster.change.ends_on)
    assert work.end < final.start
    assert work.phase.weeks == weeks
    is_noted = any("was extended" in remark for remark in remarks(Offer(), result))
    assert is_noted == (weeks == 1)


@pytest.mark.django_db
def test_plan_has_the_dates_of_the_draft_and_then_of_the_published_version(team, alice):
    first, option = a_running_project(team, alice, add_node)
    plan = option.document

    def assert_agreement(proposal):
        offered = [task.when for task in offered_work(proposal, "A").tasks]
        assert offered == [task.when for task in dated_tasks(plan, project_dates(option)).tasks]
        assert all(offered)

    proposal = edited(first, alice).prepared.proposal
    assert_agreement(proposal)

    stored = current_offer(first)
    stored.document = offer_json.dumps(offer_to_publish(proposal))
    stored.save()
    published = release(first, alice)
    edited(first, alice, start_on="2041-03-04")

    assert_agreement(load_released_proposal(published, team.pk))


@pytest.mark.django_db
def test_draft_neither_stores_nor_follows_the_dates_of_a_copied_phase(team, alice):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    phase = Phase(name="Build", starts_on="2020-01-06", ends_on="2020-01-10")

    proposal = edited(row, alice, phases=(phase,), start_on="2041-03-04").prepared.proposal

    assert spans(proposal) == [("2041-03-04", "2041-03-08")]
    assert read_offer(current_offer(row)).phases == (Phase(name="Build"),)


@pytest.mark.parametrize(("old", "new"), [("2016", "2019"), ("2022", "2025")])
def test_upgrade_after_the_end_of_support_is_told_to_author_and_client(old, new):
    plan = upgrade_windows(start_change(today(windows_server=old)), new)

    texts = (
        text_of(*sections(plan)["Project plan"]),
        text_of(*client_page(plan).schedule_notes),
        " ".join(remarks(Offer(), prepared(plan))),
    )

    for text in texts:
        assert ("12 January 2027" in text) == (old == "2016")
        assert ("Extended Security Updates" in text) == (old == "2016")


def test_absurd_duration_still_gives_dates():
    phases = (Phase(name="Delivery", weeks=10**7),)

    assert prepared(example("iscsi-2node-2025"), phases=phases).proposal.calendar.end.year == 2127


def test_client_reads_weekdays_and_the_length_of_window_that_is_needed():
    days = ("monday", "tuesday", "wednesday", "thursday", "friday")
    plan = with_work(window=replace(SUNDAYS, days=days), edits=each_task(minutes=210))

    text = offered_work(prepared(plan).proposal, "A").introduction

    assert "(weekdays, 06:00 to 10:00)" in text
    assert "A window of 5 h is needed." in text_of(text)

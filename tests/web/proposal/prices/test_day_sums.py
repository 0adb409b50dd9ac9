"""The editor shows how the days add up, and takes a rate for nights and weekends."""

from dataclasses import replace

from planner.engine.offers.prices import sums
from planner.engine.schema import MaintenanceWindow, OwnWork
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.web.proposal.day_sums import TIMES, DaySum, Visit
from tests.support.builders import example
from tests.support.pages import form_data
from tests.support.projects import a_running_project, save
from tests.web.proposal.changes import MORE_MEMORY, create, days_of, draft_of, edit
from tests.web.proposal.pricing import rows_of

SUNDAYS = OwnWork(window=MaintenanceWindow(days=("sunday",), starts="06:00", hours=4))


def test_visits_and_second_rate_add_up_to_the_amount(web, team, alice):
    today, option = a_running_project(
        team, alice, lambda plan: replace(MORE_MEMORY(plan), work=SUNDAYS)
    )
    create(web, option)

    row = rows_of(edit(web, option, {"after_hours_rate": "1500"}, follow=True))["Implementation"]

    assert [line.days for line in row.day_sums[0].lines] == [0.5, 0.5]
    assert row.cells[0].amount == "1,250"
    assert read_offer(current_offer(today)).phases[2].after_hours_days is None

    refused = edit(web, option, {"after-hours-2-A": "7"}, follow=True)
    edit(web, option, {"after-hours-2-A": "1"})

    assert "at most 1" in refused.text
    assert form_data(refused)["after-hours-2-A"] == ["7"]
    assert sums(draft_of(today, alice).prepared.proposal.offer, "A")["services"] == 250_000


def test_accepted_days_of_a_migration_follow_its_waves(web, team, alice):
    plan = replace(example("iscsi-2node-2025"), scenario="vmware_migration")
    row = create_plan(team=team, plan=plan, by=alice)
    assert "or use the rough estimates" in create(web, row, follow=True).text
    accepted = edit(web, row, {"use-estimates": "", "day_rate": ""}, follow=True)
    assert "Enter the days of work" not in accepted.text
    before = days_of(row, alice)

    save(row, alice, lambda plan: replace(plan, vms=plan.vms[:1]))

    assert days_of(row, alice)["Migration"]["A"] < before["Migration"]["A"]


def test_many_equal_visits_share_a_line_with_all_of_their_days():
    visits = [Visit(next(iter(TIMES)), (), 120)] * 13

    (line,) = DaySum("A", visits, field=None).lines

    assert line.days == 6.5

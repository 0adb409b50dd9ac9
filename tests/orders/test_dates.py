"""An order has one schedule, one way to send new dates, and no impossible day."""

import datetime

import pytest
from django.db import transaction
from django.urls import reverse
from django.utils import timezone

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import date
from planner.engine.offers import offer_json
from planner.engine.offers.schedule import calendar
from planner.services.build.done_tasks import done_tasks
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.today import create_project
from planner.services.projects.project_schedule import project_schedule
from tests.orders.deal import Deal
from tests.second_week.projects import from_vmware
from tests.support.jobs import complete_steps
from tests.support.pages import form_data
from tests.support.projects import save
from tests.support.stages import submit

DAY, WEEK = datetime.timedelta(days=1), datetime.timedelta(weeks=1)


@pytest.fixture
def ordered(deal):
    deal.price().publish().accept(1, "B")
    deal.mark_ordered("B")
    return deal


@pytest.fixture
def migration(team, alice):
    return Deal(create_project(team=team, plan=from_vmware(), by=alice), alice)


def saved_delivery(deal):
    return read_offer(current_offer(deal.first)).delivery_on


def enter_on_dates(deal, **values):
    form = form_data(deal.page("plan-proposal-edit-dates", "B").response)
    return deal.post("plan-proposal-edit-dates", "B", **form | values)


def test_order_shows_the_dates_of_the_draft_only_as_new_dates(deal):
    deal.price().publish()
    accepted = calendar(offer_json.loads(deal.version(1).document))
    enter_on_dates(deal, start_on=accepted.start + 4 * WEEK)
    deal.sign(1, "B")

    page = deal.page("plan-order", "B")
    heading, *_ = page.texts("//main//h1")
    (delivery,) = page.texts("//form[@id='delivery']")
    assert date(accepted.order_by) in heading
    assert date(accepted.delivery.end) in delivery
    assert page.texts("//table[contains(@class, 'moves')]//thead//th")[-1] == "To send"
    assert page.texts("//main//*[contains(@class, 'btn-primary')]") == ["Download Excel file"]


def test_late_delivery_leads_to_one_page_and_edits_no_draft(ordered):
    ordered.enter_delivery("B", timezone.localdate() + 20 * WEEK)

    overview = ordered.page("plan", "B")
    links = overview.tree.xpath("//main//a[starts-with(normalize-space(), 'Review')]/@href")
    order_url = reverse("plan-order", args=[ordered.option("B").code])
    assert [link.partition("#")[0] for link in links] == [order_url] * 2
    assert "Draft" not in overview.texts("//main")[0]
    assert not ordered.page("plan-proposal-send", "B").tree.xpath("//form[@id='new-dates']")


@pytest.mark.parametrize("days_after_waves", [-1, 0])
def test_consultant_is_warned_of_a_renewal_before_the_client(migration, days_after_waves):
    migration.price()
    late_delivery = timezone.localdate() + 20 * WEEK
    with transaction.atomic():  # Find the day of the last wave after the delay.
        migration.publish().accept(1, "A")
        migration.enter_delivery("A", late_delivery)
        last_wave_on = project_schedule(migration.first).work[0].change.waves[-1].ends_on
        transaction.set_rollback(True)
    ends_on = last_wave_on + days_after_waves * DAY
    save(
        migration.first,
        migration.user,
        lambda plan: with_value(plan, "migration/vmware_ends_on", str(ends_on)),
    )
    migration.link = ""
    migration.publish().accept(1, "A")

    migration.enter_delivery("A", late_delivery)
    page = migration.page("plan-order")
    warnings = page.texts("//form[@id='new-dates']/preceding-sibling::p[contains(@class, 'alert')]")
    submit(page, "Publish the new dates")

    assert [date(ends_on) in warning for warning in warnings] == [True]
    (letter,) = migration.client_page().texts("//section[@aria-labelledby='new-dates']")
    assert f"last virtual machine moves on {date(last_wave_on)}" in letter
    assert ("only to be able to roll back" in letter) == (days_after_waves == 0)


def enter_with_api(deal, day):
    etag, patch = f'"{current_offer(deal.first).version}"', f'{{"delivery_on": "{day}"}}'
    return deal.person.call("PATCH", f"plans/{deal.code}/offer/", patch, etag)


WAYS = {
    "order": lambda deal, day: deal.enter_delivery("B", day),
    "dates": lambda deal, day: enter_on_dates(deal, delivery_on=day),
    "api": enter_with_api,
}


@pytest.mark.parametrize("way", WAYS)
def test_delivery_before_the_acceptance_is_refused(ordered, way):
    today = timezone.localdate()

    assert f"The client ordered on {date(today)}" in WAYS[way](ordered, today - DAY).text
    assert saved_delivery(ordered) is None
    WAYS[way](ordered, today)
    assert saved_delivery(ordered) == str(today)


def test_delivery_more_than_a_year_late_is_saved_when_it_is_submitted_again(ordered):
    last_day = calendar(offer_json.loads(ordered.version(1).document)).delivery.end + 365 * DAY
    ordered.enter_delivery("B", last_day)

    asked = submit(ordered.page("plan-order", "B"), "Save date", delivery_on=last_day + DAY)
    assert saved_delivery(ordered) == str(last_day)
    asked = submit(asked, "Save date", delivery_on=last_day + WEEK)
    assert saved_delivery(ordered) == str(last_day)
    submit(asked, "Save date")
    assert saved_delivery(ordered) == str(last_day + WEEK)


def test_past_delivery_without_an_order_gets_a_question(deal):
    yesterday = timezone.localdate() - DAY

    asked = enter_on_dates(deal.price(), delivery_on=yesterday)
    assert saved_delivery(deal) is None
    deal.post("plan-proposal-edit-dates", "B", **form_data(asked))
    assert saved_delivery(deal) == str(yesterday)


def test_operation_before_the_recorded_work_gets_a_question(deal):
    complete_steps(deal.option("B"), deal.user, slice(1))
    day = timezone.localdate() - 365 * DAY

    asked = submit(deal.page("plan-handover", "B"), "Mark as in operation", day=day)
    assert list(asked.errors) == ["day"]
    open_work = submit(asked, "Mark as in operation")
    submit(open_work, "Mark as in operation")
    assert deal.first.project.in_operation_on == day


def test_wave_before_its_cluster_was_built_gets_a_question(migration):
    row = migration.first
    complete_steps(row, migration.user)
    change = change_plan(row.document)
    key, yesterday = change.waves[0].key, timezone.localdate() - DAY

    def done_on():
        return done_tasks(row, row.document, change)[key].date()

    asked = submit(migration.page("plan-steps"), "Save date", task=key, done_on=yesterday)
    assert done_on() == timezone.localdate()
    submit(asked, "Save date")
    assert done_on() == yesterday

"""What each side is told when the other one changes its mind."""

import datetime

import pytest
from django.utils import timezone

from planner.engine.core.running.baseline import start_change
from planner.engine.core.text.formatting import date
from planner.engine.offers import offer_json
from planner.engine.offers.schedule import calendar
from planner.engine.offers.schema import Option
from planner.models import Order, ShareLink
from planner.services.approval import request_review
from planner.services.links.proposal_links import ensure_client_link, versions_of
from planner.services.offers.released import told_offer
from planner.services.plans.today import plan_change
from planner.web.links.replies import WITHDRAWN
from tests.orders.deal import Deal, assessment, change, with_memory
from tests.support.projects import current_status, save

pytestmark = pytest.mark.everyday


@pytest.fixture
def assessed(team, alice):
    """A change has been planned, but the client has ordered only the assessment."""
    deal = Deal(change(team, alice, sizes=(384,)), alice)
    deal.price(options=(Option(key="A", plan=str(deal.code)),))
    deal.publish().accept(1, "")
    assert current_status(deal.first).stage == "accepted"
    return deal


@pytest.mark.slow
def test_ordered_assessment_sells_no_planned_change(assessed):
    assessed.mark_ordered("A")
    assessed.go_live("A")

    assert not Order.objects.filter(release=None)
    assert not assessed.option("A").completed_in
    for text in (assessed.text("plan"), assessed.text("plan", "A"), assessed.line()):
        assert "Deliver the assessment" in text
    assert "Accepted on" not in assessed.text("plan", "A")
    assert assessed.page("plan-order", "A").texts("//h1")[0].startswith("The change")


@pytest.mark.slow
def test_send_says_that_the_change_replaces_the_assessment(assessed):
    assert "order for the assessment ends" not in assessed.text("plan-proposal-send")

    assessed.price()

    assert "order for the assessment ends" in assessed.text("plan-proposal-send")


def test_new_dates_withdraw_a_revision_that_would_bring_back_the_old_ones(deal):
    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish()
    deal.enter_delivery("B", timezone.localdate() + datetime.timedelta(weeks=20))
    page = deal.page("plan-order", "B")
    assert "withdraws proposal version 2" in page.text

    deal.post("plan-order-dates", "B", shown=shown_dates(page))
    deal.accept(2, "B")
    deal.sign(2, "B")

    assert deal.version(2).withdrawn_at
    assert Order.objects.get().release == deal.version(1)
    assert "New dates" in deal.client_page().text
    deal.publish().accept(3, "B")
    assert calendar(told_offer(deal.version(3))).end == calendar(told_offer(deal.version(1))).end


def shown_dates(page):
    return page.tree.xpath("string(//input[@name='shown']/@value)")


def test_revision_with_the_new_dates_stays_open(deal):
    deal.price().publish().accept(1, "B")
    deal.enter_delivery("B", timezone.localdate() + datetime.timedelta(weeks=20))
    deal.price(day_rate=1100).publish()
    assert "withdraws" not in deal.text("plan-order", "B")

    assert deal.send_dates().status_code == 204

    assert versions_of(deal.first) == (deal.version(1), deal.version(2))


def test_page_that_did_not_announce_a_withdrawal_withdraws_nothing(deal):
    deal.price().publish().accept(1, "B")
    late = timezone.localdate() + datetime.timedelta(weeks=20)
    deal.enter_delivery("B", late)
    page = deal.page("plan-order", "B")
    deal.enter_delivery("B", "")
    deal.price(day_rate=1100).publish().enter_delivery("B", late)

    deal.post("plan-order-dates", "B", shown=shown_dates(page))

    assert not deal.version(2).withdrawn_at
    assert not deal.version(1).new_dates.exists()


@pytest.mark.slow
def test_order_that_was_signed_before_publishing_is_asked_about(deal):
    deal.price().publish()
    day = timezone.localdate() - datetime.timedelta(days=1)

    deal.sign(1, "A", day=day)
    assert not Order.objects.exists()
    deal.post("plan-proposal-paper-order", number=1, option="A", signed_on=day, checked_day=day)

    assert Order.objects.get().day == day
    assert date(day) in deal.text("plan-history")


@pytest.mark.slow
def test_after_a_withdrawal_everybody_compares_with_the_order(deal, clock):
    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish().accept(2, "A")
    deal.client_page()
    clock.shift(datetime.timedelta(minutes=2))

    assert "order of proposal version 1 applies again" in deal.text(
        "plan-proposal-send-withdraw", "", 2
    )
    deal.withdraw(2)
    assert "withdrawn on" in deal.client_page().text
    assert "from proposal version 1" in deal.text("plan-proposal-send")
    (news,) = deal.publish().client_page().texts("//section[@class='news']")
    assert "version 1" in news
    assert "prices have not changed" not in news


@pytest.mark.slow
def test_new_link_lasts_until_the_dates_that_it_shows(deal):
    deal.price().publish().sign(1, "B")
    ShareLink.objects.all().delete()
    deal.delay("B", 20)

    link = ensure_client_link(release=deal.version(1), by=deal.user)

    sent = offer_json.loads(deal.version(1).new_dates.get().document)
    assert timezone.localdate(link.expires_at) > calendar(sent).end


@pytest.mark.slow
def test_client_reads_which_option_can_still_be_accepted(deal):
    deal.price().publish().accept(1, "B")
    save(deal.option("B"), deal.user, lambda plan: with_memory(plan, 768))
    deal.price().publish()
    assert "has already been ordered" not in deal.client_page().text
    assert "Version 2 has not been accepted" in deal.text("plan-proposal")

    deal.mark_ordered("B")

    assert "Option B has already been ordered" in deal.client_page().text


def test_offering_the_change_again_sets_no_deadline_for_an_order(assessed):
    assert "Place the order" not in assessed.price().text("plan", "A")


def test_assessment_gets_new_dates_although_a_change_is_planned(assessed):
    start = timezone.localdate() + datetime.timedelta(weeks=20)
    options = (Option(key="A", plan=str(assessed.code)),)

    assessed.price(options=options, start_on=str(start - datetime.timedelta(start.weekday())))

    assert assessed.page("plan-order").tree.xpath("//form[@id='new-dates']")


def test_signed_order_replaces_an_earlier_decline_in_the_api(deal):
    deal.price().publish().decline(1)
    path = f"plans/{deal.code}/releases/"
    assert '"declined"' in deal.person.call("GET", path).text

    deal.sign(1, "B")

    assert '"declined"' not in deal.person.call("GET", path).text


def test_change_after_a_sold_assessment_still_has_to_be_sent(team, alice):
    deal = Deal(assessment(team, alice), alice)
    deal.price().publish().accept(1, "")

    plan_change(row=deal.first, plan=with_memory(start_change(deal.first.document), 384), by=alice)
    deal.price()

    assert deal.page("plan-proposal-send").response.context["state"] == "ready"


@pytest.mark.parametrize(("key", "keeps_dates"), [("B", True), ("A", False)])
def test_published_dates_outlast_the_correction_of_a_signed_order(deal, key, keeps_dates):
    deal.price().publish().sign(1, "B")
    offered = told_offer(deal.version(1))
    deal.delay("B")
    delayed = told_offer(deal.version(1))

    deal.undo("accepted", "B")
    assert told_offer(deal.version(1)) == offered
    assert "New dates" in deal.text("plan-history")

    deal.sign(1, key)
    assert told_offer(deal.version(1)) == (delayed if keeps_dates else offered)


def test_link_says_that_the_last_order_has_ended(deal):
    deal.price().publish().decline(1)
    deal.price(day_rate=900).publish().accept(2, "B")

    deal.withdraw(2)

    page = deal.client_page()
    assert page.response.context["release"].number == 2
    assert page.texts("//main//h1")[0] == "Your order has ended"
    assert "What happens next" not in page.text


def test_client_who_accepts_a_withdrawn_revision_is_told_so(deal):
    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish().withdraw(2)

    response = deal.accept(2, "B")

    assert response.context["reply"]["sent"].non_field_errors() == [WITHDRAWN]


def test_declined_revision_still_starts_from_the_order(deal):
    deal.price().publish().accept(1, "B", ups=True, purchase_order="PO-7")
    deal.price(day_rate=1100).publish()

    deal.decline(2)

    form = deal.client_page().response.context["reply"]["forms"]["accepted"]
    assert (form["purchase_order"].value(), len(form["optional_items"].value())) == ("PO-7", 1)


def test_approval_of_a_revision_is_not_called_that_of_a_build_plan(deal, bob):
    deal.price().publish().accept(1, "B")
    deal.mark_ordered("B")
    deal.price(day_rate=1100)

    request_review(row=deal.option("B"), by=deal.user, reviewers=[bob])

    assert "Approval of the proposal has been requested" in deal.text("plan", "B")


def test_withdrawal_that_would_be_refused_is_not_offered(deal):
    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish().accept(2, "A")
    deal.mark_ordered("A")

    page = deal.page("plan-proposal-send-withdraw", "", 2)

    assert "Undo that mark first" in page.text
    assert not page.tree.xpath("//main//form")


@pytest.mark.parametrize("has_ups", [True, False])
def test_overview_says_that_its_price_omits_ordered_items(deal, has_ups):
    deal.price().publish().accept(1, "B", ups=has_ups)

    assert ("plus 1 optional item" in deal.text("plan", "B")) == has_ups

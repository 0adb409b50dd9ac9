"""A revision leaves the order alone until the client accepts it."""

import pytest
from django.test import Client
from django.urls import reverse

from planner.engine.core.text.formatting import date
from planner.engine.offers import offer_json
from planner.engine.offers.schedule import calendar
from planner.services.background.mail import deliver_waiting
from planner.services.offers.storing import current_offer, read_offer
from tests.orders.deal import UPS, design, whole
from tests.support.jobs import client_link, editing_guest, open_link, open_page
from tests.support.pages import form_data
from tests.support.projects import save
from tests.support.stages import publish_plan, submit


@pytest.fixture
def ordered(deal):
    """The client has accepted B and the UPS. The hardware is ordered, late and then redesigned."""
    deal.price().publish().client_page()
    deal.accept(1, "B", ups=True)
    deal.mark_ordered("B")
    assert deal.delay("B").status_code == 204
    save(deal.option("B"), deal.user, lambda plan: design(5))
    return deal.price()


def order_on_pages(deal):
    """Return what the team's pages and the API say about the order."""
    overview, order = deal.page("plan", "B"), deal.page("plan-order", "B")
    option = deal.options()["B"]
    return {
        "options": overview.texts("//table[@aria-labelledby='options']//tr[th/a='Option B']/*"),
        "accepted": "Accepted on" in overview.text,
        "proposal": deal.page("plan-proposal", "B").texts("//main//h1 | //table[@class='lines']"),
        "order list": order.texts(
            "//section[@aria-label='Order list'] | //main//*[@class='alert alert-warning']"
        ),
        "delivery": order.tree.xpath("//input[@name='delivery_on']/@value"),
        "plans": whole(deal.total(1, "B")) in deal.line("B"),
        "api": (option["accepted"], option["price_cents"], option["lines"]),
    }


def revision_on_pages(deal):
    """Return the parts of the pages that change while a revision is published."""
    client_page = deal.client_page().texts("//main")
    heading = deal.page("plan-proposal-send", "B").texts("//h1")[0]
    state = deal.text("plan", "B"), deal.line("B"), heading.endswith("ready to send")
    return client_page, state


def test_order_stays_while_a_revision_is_sent_declined_and_withdrawn(ordered):
    without_revision = revision_on_pages(ordered)
    before = order_on_pages(ordered)
    assert before["api"][:2] == (True, ordered.total(1, "B"))
    assert "Design changed" in before["options"][0]
    assert whole(ordered.total(1, "B")) in before["options"][-1]
    assert "UPS" in before["order list"][-1]
    assert all(before.values())

    ordered.publish()
    assert ordered.total(2, "B") != ordered.total(1, "B")
    assert order_on_pages(ordered) == before
    ordered.decline(2)
    assert order_on_pages(ordered) == before
    ordered.withdraw(2)
    assert order_on_pages(ordered) == before
    assert revision_on_pages(ordered) == without_revision


def test_client_reaches_the_order_and_its_dates_from_a_declined_revision(ordered):
    ordered.publish().decline(2)

    page = ordered.client_page()
    (address,) = page.tree.xpath("//p[contains(., 'stands')]/a/@href")

    assert "release-1.pdf" in Client().get(ordered.link + address)["Content-Disposition"]
    assert page.tree.xpath("//*[@id='new-dates']")


def test_link_to_one_version_leads_to_no_other(ordered):
    link = client_link(ordered.publish().first, ordered.user)
    ordered.first.links.update(release=ordered.version(2), follows_releases=False)

    assert "stands" not in open_link(link).text
    assert "release-2.pdf" in Client().get(f"{link}plan.pdf?order")["Content-Disposition"]


def test_declined_revision_is_shown_beside_the_order(ordered):
    ordered.publish().decline(2, "We stay with the four servers")

    overview = ordered.text("plan", "B")
    assert "declined proposal version 2" in overview
    assert "We stay with the four servers" in overview
    assert "Revision declined" in ordered.line("B")


def test_only_withdrawing_the_accepted_version_warns(ordered):
    ordered.publish()

    def warnings(number):
        page = ordered.page("plan-proposal-send-withdraw", "", number)
        return page.texts("//*[@class='form-card']//*[contains(@class, 'alert')]")

    assert (len(warnings(1)), len(warnings(2))) == (1, 0)


def test_revision_offers_only_the_ordered_option(ordered):
    ordered.publish()

    assert offer_json.loads(ordered.version(2).document).keys == ("B",)
    assert not ordered.client_page().tree.xpath("//input[@name='option']")
    assert read_offer(current_offer(ordered.first)).keys == ("A", "B")


def test_saving_the_proposal_keeps_the_prices_of_the_option_that_is_left_out(ordered):
    def option_a():
        offer = read_offer(current_offer(ordered.first))
        lines = {line.name: line.unit_price_cents for line in offer.prices if "A" in line.quantity}
        return lines, [phase.days.get("A") for phase in offer.phases]

    before = option_a()
    form = form_data(ordered.page("plan-proposal-edit-prices", "B").response)
    response = ordered.post("plan-proposal-edit-prices", "B", **form | {"day_rate": "1100"})

    assert response.status_code == 302
    assert option_a() == before


def test_other_option_cannot_be_accepted_after_a_mark(deal):
    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish()
    deal.mark_ordered("B")

    assert "Option B has already been ordered" in deal.accept(2, "A").text
    assert "Option B has already been ordered" in deal.sign(2, "A").text
    assert deal.first.project.accepted == deal.option("B")


def test_order_is_not_withdrawn_if_an_order_of_another_option_would_return(deal):
    deal.price().publish().accept(1, "A")
    deal.price(day_rate=1100).publish().accept(2, "B")
    deal.mark_ordered("B")

    deal.withdraw(2)
    assert deal.version(2).withdrawn_at is None
    deal.undo("ordered", "B")
    deal.withdraw(2)
    assert deal.first.project.accepted == deal.option("A")


def test_revision_is_compared_with_the_dates_that_the_client_was_told_last(ordered):
    told = calendar(offer_json.loads(ordered.version(1).new_dates.get().document)).end
    first = calendar(offer_json.loads(ordered.version(1).document)).end
    ordered.price(start_on=told.isoformat()).publish()

    (news,) = ordered.client_page().texts("//section[@aria-labelledby='news']")

    assert told != first
    assert f"from {date(told)} to" in news


@pytest.mark.parametrize("is_online", [True, False])
def test_client_and_consultant_see_the_same_total_with_optional_items(deal, is_online):
    deal.price().publish()
    (deal.accept if is_online else deal.sign)(1, "B", ups=True)
    with_ups = whole(deal.total(1, "B") + UPS.unit_price_cents)

    assert with_ups in deal.text("plan-proposal", "B")
    assert with_ups in deal.client_page().texts("//section[@class='accepted']")[0]


def test_confirmation_email_has_the_total_with_optional_items(deal, mail_server):
    deal.price().publish().accept(1, "B", ups=True, email="jane@example.org")
    deliver_waiting()

    (confirmation,) = (mail for mail in mail_server if mail.to == ["jane@example.org"])
    assert whole(deal.total(1, "B") + UPS.unit_price_cents) in confirmation.body


def test_ordered_version_stays_valid_until_another_is_accepted(ordered):
    def heading():
        url = reverse("verify-release", args=[ordered.version(1).code])
        return open_link(url).texts("//h1")

    ordered.publish()
    assert heading() == ["Proposal version 1: valid"]
    ordered.accept(2, "B")
    assert heading() == ["Proposal version 1: superseded"]


def test_build_plan_accepts_no_proposal(deal):
    deal.price().publish()
    publish_plan(deal.first, deal.user)

    deal.mark_ordered("A")

    assert not deal.version(1).is_accepted
    assert deal.first.project.ordered_at is None


def test_guest_learns_only_that_another_option_was_chosen(ordered):
    guest = editing_guest(ordered.option("A"))

    text = open_page(guest, "plan", ordered.option("A")).text

    assert "Another option was chosen" in text
    assert "accepted" not in text.lower()


def test_undo_from_a_stale_page_spares_the_earlier_order(deal):
    deal.price().publish().sign(1, "A")
    deal.price(day_rate=1100).publish().sign(2, "A")
    page = deal.page("plan", "A")

    submit(page, "Undo “Accepted”")
    submit(page, "Undo “Accepted”")

    assert deal.options()["A"]["price_cents"] == deal.total(1, "A")


def test_send_notices_that_a_mark_and_its_undo_change_the_options(deal):
    def is_outdated():
        return bool(deal.page("plan-proposal-send", "B").response.context["differences"])

    deal.price().publish().accept(1, "B")
    deal.price(day_rate=1100).publish()
    assert not is_outdated()
    deal.mark_ordered("B")
    assert is_outdated()
    deal.publish()
    assert not is_outdated()
    deal.undo("ordered", "B")
    assert is_outdated()


def test_acceptance_of_a_build_plan_ends_with_its_next_version(deal):
    publish_plan(deal.first, deal.user, "approval")
    deal.post("plan-stage", stage="accepted", option="B")
    assert deal.option("A").is_closed

    publish_plan(deal.first, deal.user, "approval")

    assert (deal.first.project.chosen, deal.first.project.accepted) == (None, None)


def test_post_that_is_not_the_editors_form_leaves_the_draft_alone(deal):
    stored = current_offer(deal.price().first)

    deal.post("plan-proposal", seen=stored.version, restore=1)

    assert current_offer(deal.first).document == stored.document

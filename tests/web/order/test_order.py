"""The Order page marks the order as placed, and takes the supplier's date to the client."""

import datetime

import pytest
from django.utils import timezone

from planner.engine.core.text.formatting import date
from planner.services.offers.storing import current_offer, read_offer
from planner.services.projects.stages import set_closed
from tests.support.jobs import job_at, main_text, open_page
from tests.support.orders import Order
from tests.support.projects import current_status, save, with_node
from tests.support.stages import mark_as_ordered, marks, submit

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")
ORDER = "plan-order"


def late_day(page):
    return (page.response.context["delivery"].end + datetime.timedelta(weeks=4)).isoformat()


@pytest.mark.parametrize("stage", ["design", "accepted"])
def test_order_is_marked_and_undone_on_its_page(web, team, alice, stage):
    row = job_at(stage, team, alice)

    page = mark_as_ordered(open_page(web, ORDER, row))

    assert (page.step, marks(web, row)["order"]) == ("order", "done")
    assert submit(page, "Undo").step == "order"
    assert "ordered" not in current_status(row).dates


def test_nothing_is_marked_as_ordered_while_the_client_decides(web, team, alice):
    assert "Mark as ordered" not in open_page(web, ORDER, job_at("sent", team, alice)).text


def test_late_delivery_is_entered_and_published_without_leaving_the_page(web, team, alice):
    row = job_at("ordered", team, alice)
    page = open_page(web, ORDER, row)
    day = late_day(page)

    page = submit(page, "Save date", delivery_on=day)
    assert read_offer(current_offer(row)).delivery_on == day
    page = submit(page, "Publish the new dates", note="The supplier is late.")

    assert page.step == "order"
    assert Order(row, alice).version.new_dates.get().note == "The supplier is late."
    assert page.tree.get_element_by_id("share-link").value
    assert "Download the new dates" in page.texts("//main//button")


def test_dates_that_moved_again_are_not_published_and_the_reason_is_kept(web, team, alice):
    row = job_at("ordered", team, alice)
    first = open_page(web, ORDER, row)
    stale = submit(first, "Save date", delivery_on=late_day(first))
    submit(stale, "Save date", delivery_on=late_day(stale))

    page = submit(stale, "Publish the new dates", note="Late")

    assert page.summary
    assert page.tree.xpath("//input[@name='note']/@value") == ["Late"]
    assert not Order(row, alice).version.new_dates.exists()


def test_invalid_delivery_date_is_kept_with_its_error(web, team, alice):
    row = job_at("ordered", team, alice)

    page = submit(open_page(web, ORDER, row), "Save date", delivery_on="0027-03-01")

    assert list(page.errors) == ["delivery_on"]
    assert read_offer(current_offer(row)).delivery_on is None


def test_delivery_date_does_not_overwrite_a_colleagues(web, team, alice):
    row = job_at("ordered", team, alice)
    stale = open_page(web, ORDER, row)
    theirs = late_day(stale)
    newer = submit(stale, "Save date", delivery_on=theirs)
    mine = late_day(newer)

    page = submit(stale, "Save date", delivery_on=mine)

    assert read_offer(current_offer(row)).delivery_on == theirs
    submit(page, "Save date")
    assert read_offer(current_offer(row)).delivery_on == mine


def test_closed_project_keeps_its_list_without_a_deadline(web, team, alice):
    row = job_at("accepted", team, alice)
    assert open_page(web, ORDER, row).texts("//h1")[0].startswith("Order 3 servers")
    set_closed(row=row, is_closed=True, by=alice)

    page = open_page(web, ORDER, row)

    assert "Server" in page.texts("//table//th")
    assert "distributor" not in main_text(page)


def test_late_delivery_of_a_changed_order_leads_to_a_new_version(web, team, alice):
    row = job_at("ordered", team, alice)
    save(row, alice, with_node("HV01", memory_gib=1024))
    page = open_page(web, ORDER, row)

    page = submit(page, "Save date", delivery_on=late_day(page))

    assert "Publish the new dates" not in page.texts("//main//button")
    assert page.follow("agree on a new version").step == "send"


def test_new_version_names_the_day_of_the_order_that_it_replaces(web, team, alice):
    row = job_at("ordered", team, alice)
    Order(row, alice).revise(discount_percent=5)

    send = open_page(web, "plan-proposal-send", row)

    assert f"order of {date(timezone.localdate())}" in send.texts("//p[@class='lede']")[0]

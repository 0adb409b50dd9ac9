"""Tests closing and reopening a project."""

from dataclasses import replace
from datetime import timedelta

import pytest
import time_machine
from django.urls import reverse
from django.utils import timezone

from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import MaintenanceWindow, MigrationChoices
from planner.models import Project
from planner.services import approval
from planner.services.links import sharing
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.links.proposal_links import ensure_client_link
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.today import plan_change
from tests.support.orders import Order
from tests.support.projects import a_running_project, accept, current_status, release, reloaded
from tests.support.stages import summaries
from tests.web.design.pages import browser_of, plan_empty_change, press, visit

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"client": "Elm Clinic"}), by=alice)


@pytest.fixture
def sent(row, alice):
    create_first_offer(row=row, by=alice)
    return release(reloaded(row), alice)


def reply(released, by, kind):
    link = ensure_client_link(release=released, by=by)
    new = NewReply(kind=kind, name="Jane Doe", role="CFO", text="Another supplier", option="A")
    save_reply(link=link, release=released, new=new, page="")


def overview(web, row):
    return visit(web, row.get_absolute_url())


def close(web, row):
    return press(overview(web, row), "Close project")


def listed(web, **query):
    """Return the group and the state, if any, of the only project on the Plans page."""
    page = visit(web, reverse("plans"), **query)
    (group,) = page.texts("//tr[@class='group']/th")
    return group.removesuffix(" (1)"), "".join(page.texts("//*[@class='line-state']"))


def test_declined_proposal_is_called_declined_and_offers_closing(web, row, sent, alice):
    reply(sent, alice, "declined")

    page = overview(web, row)

    assert listed(web) == ("Action required", "Declined")
    assert summaries(web, row)["proposal"].startswith("Declined")
    assert "Close project" in page.texts("//*[@class='home-next']//button")


@pytest.mark.parametrize("state", ["draft", "expired", "declined", "accepted"])
def test_any_project_can_be_closed_found_and_reopened(web, row, alice, state):
    if state != "draft":
        create_first_offer(row=row, by=alice)
        released = release(reloaded(row), alice)
    if state in ("declined", "accepted"):
        reply(released, alice, state)
    with time_machine.travel(timezone.now() + timedelta(days=365), tick=True):
        web = browser_of(alice)
        before, status = listed(web), current_status(row)

        page = close(web, row)

        assert listed(web, q="elm") == ("No action required", "Closed")
        assert "Elm Clinic" in visit(web, reverse("search"), q="elm clinic").text
        assert page.texts("//*[@class='home-next']//button") == ["Reopen project"]
        press(page, "Reopen project")
        assert (listed(web), current_status(row)) == (before, status)
    assert before[0] == "Action required"


def test_closed_project_takes_no_stage_or_order(web, row, sent):
    close(web, row)

    web.post(reverse("plan-stage", args=[row.code]), {"stage": "accepted"})
    web.post(reverse("plan-stage", args=[row.code]), {"undo": "sent"})

    assert current_status(row).stage == "sent"


@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize("event", ["accepted", "question", "new proposal"])
def test_reply_or_new_proposal_reopens_a_project(web, row, alice, event):
    order = Order(row, alice).publish()
    close(web, row)
    assert listed(web)[1] == "Closed"

    if event == "new proposal":
        order.revise(discount_percent=5)
        order.publish()
    else:
        reply(order.version, alice, event)

    assert listed(web)[1] != "Closed"
    assert "Close project" in overview(web, row).text


def test_new_option_reopens_a_running_clusters_project(web, team, alice):
    (today,) = a_running_project(team, alice)
    close(web, today)

    plan_change(row=today, plan=today.document, by=alice)

    assert current_status(today).closed_at is None


def test_closing_keeps_the_clients_link_and_offers_to_revoke_it(web, client, row, sent, alice):
    link = ensure_client_link(release=sent, by=alice)
    url = reverse("shared", args=[sharing.link_token(link)])

    page = close(web, row)

    assert page.texts("//*[@id='open-links']//li//a") == ["Elm Clinic"]
    assert browser_of(alice).get(url).status_code == 200
    assert press(page, "Revoke link").path == row.get_absolute_url()
    assert browser_of(alice).get(url).status_code == 404
    assert not overview(web, row).texts("//*[@id='open-links']")
    assert listed(web)[1] == "Closed"


def test_closed_project_shows_no_warnings_about_dates(web, team, alice):
    answers = {"client": "Elm Clinic", "scenario": "vmware_migration"}
    plan = quick_start(answers)
    window = MaintenanceWindow(days=("saturday",), starts="08:00", hours=12, first_day="2040-01-07")
    work = replace(plan.work, window=window)
    plan = replace(plan, work=work, migration=MigrationChoices(vmware_ends_on="2020-01-31"))
    row = create_plan(team=team, plan=plan, by=alice)
    stored = create_first_offer(row=row, by=alice)
    offer = replace(read_offer(stored), start_on="2020-01-06")
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    routes = (
        "plan-wizard-migration",
        "plan-waves",
        "plan-proposal-edit-dates",
        "plan-proposal-send",
    )

    def pages_with_warnings():
        pages = {route: visit(web, reverse(route, args=[row.code])) for route in routes}
        outside_preview = "//main//*[self::p or self::li][not(ancestor::*[@id='preview'])]"
        return {
            route
            for route, page in pages.items()
            for text in page.texts(outside_preview)
            if "has passed" in text or "last day of the VMware subscription" in text
        }

    assert pages_with_warnings() == set(routes)
    close(web, row)
    assert pages_with_warnings() == set()


def test_approval_request_of_a_closed_project_leaves_the_inbox(web, row, alice, bob):
    approval.request_review(row=row, reviewers=[alice], by=bob)
    assert "Waiting for you" in visit(web, reverse("plans")).text

    close(web, row)

    assert "Waiting for you" not in visit(web, reverse("plans")).text
    assert listed(web) == ("No action required", "Closed")


def test_closed_cluster_in_operation_still_offers_a_change(web, row, sent, alice):
    accept(sent, alice, "A")
    Project.objects.update(in_operation_at=timezone.now())

    option = plan_empty_change(close(web, row)).row

    assert current_status(option).closed_at is None
    assert current_offer(option) is None

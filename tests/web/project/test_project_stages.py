"""Tests for the stage and next step of a sales project, as shown on the plan page and plan list."""

import datetime
import re
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.designer.answering import derive
from planner.engine.documents.build_progress import ONCE, step_progress
from planner.engine.offers.schedule import calendar
from planner.models import ClientReply, Plan as PlanRow
from planner.services import releases
from planner.services.build.build_records import mark_tasks_complete
from planner.services.links import sharing
from planner.services.offers.drafts import draft
from planner.services.offers.released import released_offer
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.projects.stages import MOVED_ON
from planner.services.projects.status import STAGES
from planner.services.releases import release_plan, withdraw_release
from tests.support.builders import example
from tests.support.jobs import complete_steps, open_page
from tests.support.orders import Order
from tests.support.pages import form_data, texts
from tests.support.projects import current_status
from tests.support.stages import go_live, pass_tests, summaries, upload_report
from tests.web.project.stories import ANSWERS
from tests.web.proposal.pricing import price_names

pytestmark = pytest.mark.django_db
KAREN = {"name": "Karen Alder", "role": "CFO", "email": ""}


@pytest.fixture
def web(sign_in, alice, team):
    team.unapproved_since = timezone.now()
    team.save()
    return sign_in(alice)


@pytest.fixture
def release(alice, monkeypatch):
    """Return a function that releases a plan's proposal with a stub PDF."""
    monkeypatch.setattr(releases, "sign_pdf", lambda pdf, release: pdf)
    monkeypatch.setattr("planner.services.offers.drafts.Draft.file", lambda *_: b"%PDF")

    def release(row):
        stored = current_offer(row)
        found = draft(row, read_offer(stored), alice)
        return releases.release_proposal(stored=stored, draft=found, by=alice, printer=None)

    return release


@pytest.fixture
def complete(team, alice):
    """A plan that has no open questions."""
    plan = example("iscsi-2node-2025")
    return create_plan(team=team, plan=plan, by=alice)


def state(web, row):
    """Return who must act next, the project's stage and the next step.

    Also assert that the home page and the plan list agree.
    """
    page = web.get(reverse("plan", args=[row.code]))
    waiting = re.search(r"· (Waiting on .+) since ", texts(page, "//*[@class='eyebrow']")[0])
    ((group, number, (line,)),) = web.get(reverse("plans")).context["groups"]
    # In operation, the heading says since when, and the step follows it.
    place = "//*[@class='lede']" if line.job.stage.is_in_operation else "//h1"
    assert (number, texts(page, place)[0].removesuffix(".")) == (1, line.step.title)
    assert (group == "Waiting on others") == bool(waiting)
    is_detail = line.stage in ("Design", "Draft proposal", "Published proposal", "Building")
    stage = STAGES[line.status.stage] if is_detail else line.stage
    return waiting[1] if waiting else group, stage, line.step.title


def price(web):
    """Return the price column's header and the plan's price from the plan list."""
    page = web.get(reverse("plans"))
    ((_, _, (line,)),) = page.context["groups"]
    return re.search(r'class="num">([^<]+)</th>', page.text)[1], line.price


def mark(web, row, **sent):
    return web.post(reverse("plan-stage", args=[row.code]), sent, follow=True)


def test_project_stage_and_next_step_are_updated_at_each_step_from_draft_to_in_operation(
    web, client, team, alice, release
):
    row = create_plan(team=team, plan=derive(ANSWERS), by=alice)
    assert state(web, row) == ("Action required", "Draft", "Create a proposal for Contoso")

    url = reverse("plan-proposal", args=[row.code])
    sent = form_data(web.post(url, follow=True)) | {"currency": "EUR", "day_rate": "1000"}
    web.post(url, sent)
    assert state(web, row) == ("Action required", "Draft", "Enter 5 missing prices")
    assert price(web) == ("Price excluding tax", "not priced")
    sent = form_data(web.get(url))
    prices = dict.fromkeys(price_names(sent), "1000")
    web.post(url, sent | prices | {"days-2-A": "9"})
    assert state(web, row) == ("Action required", "Draft", "Send the proposal to Contoso")

    (total,) = (each.total for each in web.get(url).context["table"].totals)
    assert price(web) == ("EUR excluding tax", total)

    until = release(row).valid_until
    assert price(web) == ("EUR excluding tax", total)
    waits = ("Waiting on Contoso", "Sent", f"Decision from Contoso due by {until:%-d %B %Y}")
    assert state(web, row) == ("Action required", "Draft", "Send proposal version 1 to Contoso")

    _, token = sharing.create_link(row=row, by=alice, label="Client", days=30, shows="proposal")
    assert state(web, row) == waits
    question = {"reply": "question", "text": "Do you take our old servers away?", **KAREN}
    client.post(f"/s/{token}/", question)
    assert state(web, row) == ("Action required", "In discussion", "Reply to Karen Alder (CFO)")
    reply = reverse("plan-client-reply", args=[row.code, ClientReply.objects.get().pk])
    web.post(reply, {"answer": "Yes."})
    assert state(web, row) == waits

    client.post(f"/s/{token}/", {"reply": "accepted", "is_order": "on", **KAREN})
    to_order = ("Action required", "Accepted", "Answer the open questions, then order the hardware")
    assert state(web, row) == to_order
    assert re.search(r"Answer \d+ questions before the order", web.get(url, follow=True).text)
    (heading,) = texts(web.get(reverse("plan-questions", args=[row.code])), "//h1")
    assert heading.endswith("questions to answer before the order")
    page = web.get(reverse("plan", args=[row.code]))
    history = web.get(reverse("plan-history", args=[row.code]))
    acceptance = texts(history, "//tr[@data-kind='reply']")[0]
    assert "Karen Alder (CFO)" in acceptance
    assert "Accepted version 1 of the client proposal" in acceptance
    dates = calendar(released_offer(row))
    arrives = f"{dates.delivery.end:%-d %B %Y}"
    order = (
        f"Place the order by {dates.order_by:%-d %B %Y} so that everything arrives by {arrives}."
    )
    assert page.context["next"].text.startswith(order)
    assert f"By {arrives}" in client.get(f"/s/{token}/").text  # the client reads the same date

    mark(web, row, stage="ordered")
    delivery = ("Action required", "Ordered", "Answer the questions that were due before the order")
    assert state(web, row) == delivery
    assert arrives in open_page(web, "plan", row).follow("Change the delivery date").text
    mark(web, row, undo="ordered")
    assert state(web, row) == to_order
    mark(web, row, stage="ordered")
    assert state(web, row) == delivery

    upload_report(row, alice)
    assert state(web, row)[:2] == ("Action required", "Built")
    complete_steps(row, alice)
    pass_tests(row, alice)
    go_live(web, row)
    end = "Support for Windows Server 2022 ends on 14 October 2031"
    assert state(web, row) == ("No action required", "In operation", end)


def test_plan_without_proposal_advances_from_draft_to_handover(web, complete, alice):
    assert state(web, complete)[2].startswith("Create a proposal for ")
    release_plan(row=complete, by=alice, status="approval")
    assert state(web, complete)[1:] == ("Draft", "Send build plan version 1 to Fabrikam")
    mark(web, complete, stage="sent")
    assert state(web, complete)[1:] == ("Sent", f"Awaiting a decision from {complete.client_name}")

    mark(web, complete, stage="accepted")
    assert state(web, complete) == ("Action required", "Accepted", "Order the hardware")
    order = web.get(reverse("plan", args=[complete.code])).context["next"]
    assert order.url == reverse("plan-order", args=[complete.code])
    mark(web, complete, stage="ordered")
    build = ("Action required", "Ordered", "Build the cluster")
    assert state(web, complete) == build
    release_plan(row=complete, by=alice, status="construction")
    assert state(web, complete) == build

    first, second = step_progress(snapshot(complete), ())[0].tasks[:2]
    mark_tasks_complete(row=complete, done=[(first, ONCE)], by=alice)
    assert state(web, complete) == ("Action required", "Ordered", "Finish the build")
    step = web.get(reverse("plan", args=[complete.code])).context["next"]
    assert step.text == f"The next step is {second.number}: {second.title}."
    assert summaries(web, complete)["build"].startswith("1 of ")
    assert web.get(step.url).status_code == 200

    complete_steps(complete, alice)
    upload_report(complete, alice, failed=True)
    failed = "Resolve 1 failed test, then run validation again"
    assert state(web, complete) == ("Action required", "Built", failed)
    upload_report(complete, alice)
    assert re.fullmatch(r"Run \d+ acceptance tests", state(web, complete)[2])
    pass_tests(complete, alice)
    publish = "Publish the as-built documentation"
    assert state(web, complete) == ("Action required", "Built", publish)
    release_plan(row=complete, by=alice, status="as_built")
    assert state(web, complete) == ("Action required", "Built", "Hand over to operations")


def test_project_status_changes_to_your_turn_when_offer_expires_or_is_declined(
    web, client, complete, alice, monkeypatch
):
    today = timezone.localdate()
    release_plan(row=complete, by=alice, status="approval", valid_until=today)
    _, token = sharing.create_link(row=complete, by=alice, label="C", days=9, follows_releases=True)
    assert state(web, complete)[0] == f"Waiting on {complete.client_name}"

    with monkeypatch.context() as later:
        later.setattr(timezone, "localdate", lambda *_: today + datetime.timedelta(days=1))
        assert state(web, complete) == (
            "Action required",
            "Sent",
            f"Follow up with {complete.client_name}",
        )

    client.post(f"/s/{token}/", {"reply": "declined", "text": "Too dear", **KAREN})
    change = "Revise and resend the build plan"
    assert state(web, complete) == ("Action required", "Declined", change)
    assert "Too dear" in web.get(reverse("plan", args=[complete.code])).text


def test_withdrawing_release_returns_project_to_draft(web, complete, alice):
    release = release_plan(row=complete, by=alice, status="approval")
    mark(web, complete, stage="sent")
    assert state(web, complete)[1] == "Sent"

    withdraw_release(release=release, by=alice, because="Wrong")

    assert state(web, complete)[1] == "Draft"


def test_changing_client_resets_project_to_draft(web, complete, alice):
    release_plan(row=complete, by=alice, status="approval")
    mark(web, complete, stage="accepted")
    mark(web, complete, stage="ordered")
    plan = snapshot(complete)

    client = replace(plan.client, name="Another company")
    save_plan(row=complete, plan=replace(plan, client=client), version=1, by=alice)

    assert state(web, complete)[1] == "Draft"
    former = split_plan(row=complete, by=alice)
    assert current_status(former).stage == "ordered"
    assert current_status(PlanRow.objects.get(pk=complete.pk)).stage == "draft"


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_published_proposal_needs_its_acceptance_before_later_stages(web, complete, alice):
    Order(complete, alice).publish()

    for sent in ({"stage": "ordered"}, {"undo": "ordered"}):
        assert MOVED_ON in mark(web, complete, **sent).text
    sign_off = web.post(reverse("plan-handover", args=[complete.code]), follow=True)
    assert "once the client has accepted" in sign_off.text
    assert mark(web, complete, stage="built").status_code == 404
    assert state(web, complete)[1] == "Draft"


def test_unanswered_question_keeps_project_in_discussion_after_a_new_version(
    web, client, complete, alice
):
    release_plan(row=complete, by=alice, status="approval")
    _, token = sharing.create_link(row=complete, by=alice, label="C", days=9, follows_releases=True)
    client.post(f"/s/{token}/", {"reply": "question", "text": "Can we add a node?", **KAREN})

    second = release_plan(row=complete, by=alice, status="approval")

    assert state(web, complete) == (
        "Action required",
        "In discussion",
        "Reply to Karen Alder (CFO)",
    )
    status = current_status(complete)
    assert status.dates["asked"] == second.released_at
    assert status.since == ClientReply.objects.get().at

"""The Publish, Send and Order pages name the open questions that are due."""

import pytest
from django.urls import reverse

from planner.engine.designer.answering import derive
from planner.engine.designer.quick_start import quick_start
from planner.services.approval import request_review
from planner.services.plans.saving import create_plan
from planner.services.plans.verdicts import report_of
from planner.services.projects.stages import enter_stage
from planner.services.releases import release_plan
from tests.support.projects import accept, reloaded
from tests.support.released_proposals import release_offer
from tests.web.design.pages import browser_of, visit
from tests.web.project.stories import ANSWERS

FOR_PROPOSAL = [
    "Which VMs will the cluster run?",
    "How much will the VMs grow?",
    "Does a domain controller run outside the cluster?",
]
FOR_ORDER = [
    *FOR_PROPOSAL,
    "What is the server model?",
    "What are the NIC models?",
    "What is the storage array's model?",
    "Does the array's vendor support this design?",
]
FOR_BUILD = [
    *FOR_ORDER,
    "What are the domain's name and DNS servers?",
    "What are the cluster's VLANs, subnets and IP addresses?",
    "How is Windows configured on the servers?",
    "How do you maintain your servers?",
]
LINKS = "//*[@id='due-questions']//a"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({}), by=alice)


def due_on(web, row, route):
    return visit(web, reverse(route, args=[row.code])).texts(LINKS)


def test_publish_links_to_the_questions_for_the_selected_purpose(web, row):
    url = reverse("plan-documents-release", args=[row.code, 1])

    for_approval, for_build = visit(web, url), visit(web, url, purpose="construction")

    assert for_approval.texts(LINKS) == FOR_PROPOSAL
    assert for_build.texts(LINKS) == FOR_BUILD
    questions = for_build.follow(FOR_BUILD[0])
    anchors = [link.partition("#")[2] for link in for_build.tree.xpath(f"{LINKS}/@href")]
    assert [questions.tree.get_element_by_id(anchor).text for anchor in anchors] == FOR_BUILD


@pytest.mark.parametrize(
    ("purpose", "verdict"), [("approval", "supported"), ("as_built", "incomplete")]
)
def test_publish_shows_the_verdict_that_the_purpose_leads_to(web, team, alice, purpose, verdict):
    row = create_plan(team=team, plan=derive(ANSWERS), by=alice)
    url = reverse("plan-documents-release", args=[row.code, 1])

    shown = visit(web, url, purpose=purpose).tree.xpath("//dd/span/@data-verdict")

    release_plan(row=row, by=alice, status=purpose)
    assert shown == [report_of(row, row.document).verdict] == [verdict]


def test_reviewer_sees_the_due_questions_on_send(row, alice, bob):
    request_review(row=row, by=bob, reviewers=[alice])

    assert due_on(browser_of(alice), row, "plan-proposal-send") == FOR_PROPOSAL


def test_send_and_order_follow_the_stage_of_the_project(web, row, alice):
    order_url = reverse("plan-proposal", args=[row.code])
    release = release_offer({"A": row}, {"A": row.document}, alice)
    assert due_on(web, row, "plan-proposal-send") == FOR_PROPOSAL  # It has not been sent.

    release.refresh_from_db()
    accept(release, alice, "A")
    order = visit(web, order_url)
    questions = order.follow("Answer 7 questions")
    assert questions.texts("//*[@id='open-questions']//li//p[1]")[:7] == FOR_ORDER
    assert due_on(web, row, "plan-proposal-send") == FOR_ORDER

    enter_stage(row=reloaded(row), stage="ordered", by=alice)
    after_order = [text for text in FOR_BUILD if "vendor support" not in text]
    assert due_on(web, row, "plan-proposal-send") == after_order
    order = visit(web, order_url)
    assert order.response.context["due_count"] == 0

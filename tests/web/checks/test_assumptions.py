"""Tests for listing and keeping suggestions on the Questions page."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.designer.answering import derive
from planner.engine.designer.reasons import REASONS
from planner.engine.schema import Assumption, Client
from planner.models import Membership
from planner.services.plans.saving import create_plan, save_plan
from planner.web.parts.findings.fix_links import PlanLinks
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import example
from tests.web.design.pages import visit

ASSUMED = (
    Assumption(field="nodes/*/memory_gib", sort="order", reason="Restarts all VMs"),
    Assumption(field="nodes/*/tpm", sort="order", reason="Usual in servers"),
    Assumption(field="directory/mode", sort="client", reason="A domain was named"),
    Assumption(field="installation", sort="design", reason="Smaller attack surface"),
)
pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = example("iscsi-6node-2022")
    plan = replace(plan, assumed=ASSUMED, client=Client(name="Contoso"))
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def confirm(sign_in, alice, row):
    def pressed(button, version=1):
        address = reverse("plan-questions-assumptions", args=[row.code])
        return sign_in(alice).post(address, {"confirm": button, "version": version}, follow=True)

    return pressed


def still_assumed(row):
    row.refresh_from_db()
    return {each.field for each in assumed_places(row.document).values()}


def test_suggestions_are_collapsed_uncounted_and_kept_one_at_a_time(web, row):
    page = visit(web, reverse("plan-questions", args=[row.code]))

    groups = {title: len(topics) for title, topics in page.response.context["groups"].items()}
    assert groups == {"The client's environment": 1, "Hardware and licenses": 2, "Design": 1}
    assert page.texts("//h1") == ["No questions are open"]
    assert page.texts("//details[not(@open)][form/@id='assumptions']/summary") == ["Suggestions"]
    buttons = page.tree.xpath("//button[@name='confirm']")
    assert [each.xpath("normalize-space(text())") for each in buttons] == ["Keep"] * 4


def test_kept_suggestion_counts_as_entered(confirm, row, alice):
    before = row.document

    page = confirm("order-memory")

    assert still_assumed(row) == {"nodes/*/tpm", "directory/mode", "installation"}
    assert replace(row.document, assumed=before.assumed) == before
    revision = row.revisions.get(number=2)
    assert revision.author == alice
    assert revision.summary.startswith("Values kept: ")
    assert page.redirect_chain[-1][0].endswith("/questions/#assumptions")
    assert "Kept these values: " in page.text


def test_confirming_assumption_twice_creates_no_second_revision(confirm, row):
    confirm("order-memory")

    page = confirm("order-memory", version=2)

    assert "These values have already been kept or changed." in page.text
    row.refresh_from_db()
    assert row.version == 2


def test_confirming_assumptions_keeps_concurrent_changes(confirm, row, bob):
    plan = replace(row.document, title="Renamed", installation="desktop_experience")
    save_plan(row=row, plan=plan, version=1, by=bob)

    confirm("order-memory", version=1)

    assert still_assumed(row) == {"nodes/*/tpm", "directory/mode"}
    assert row.document.title == "Renamed"


def test_viewer_sees_assumptions_but_cannot_confirm(sign_in, bob, row):
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)
    web = sign_in(bob)
    address = reverse("plan-questions-assumptions", args=[row.code])

    page = web.get(reverse("plan-questions", args=[row.code])).text

    assert REASONS["nodes/*/memory_gib"].text in page
    assert 'name="confirm"' not in page
    assert web.post(address, {"confirm": "order-memory", "version": 1}).status_code == 404
    assert len(still_assumed(row)) == 4


def test_every_assumed_value_has_a_link_including_host_ip_addresses(sign_in, alice, team):
    plan = derive(THREE_NODES)
    web, code = sign_in(alice), create_plan(team=team, plan=plan, by=alice).code
    links = PlanLinks(plan, code)

    urls = {each.field: links.url_of(each.field, None) for each in assumed_places(plan).values()}

    page = web.get(urls["nodes/*/interfaces/*/address"])
    assert f'value="{plan.nodes[0].interfaces[0].address}"' in page.text

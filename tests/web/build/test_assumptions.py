"""Tests for listing and confirming assumed values (unconfirmed defaults) on the Questions page."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.core.assumptions import assumed_places
from planner.designer.answering import derive
from planner.designer.reasons import REASONS
from planner.models import Membership
from planner.schema import Assumption, Client
from planner.services.plans.saving import create_plan, save_plan
from planner.web.findings.fix_links import PlanLinks
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import example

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


def test_assumptions_are_grouped_by_who_must_confirm_them(sign_in, alice, row):
    page = sign_in(alice).get(reverse("plan-questions", args=[row.code]))

    groups = {each["title"]: len(each["topics"]) for each in page.context["groups"]}
    assert groups == {
        "For Contoso to confirm": 1,
        "To confirm against the hardware quote": 2,
        "For you to confirm": 1,
    }
    assert "Confirm all 4" in page.text
    assert 'id="assumptions"' in page.text


def test_assumptions_list_is_collapsed_while_plan_has_unanswered_questions(
    sign_in, alice, row, team
):
    asking = create_plan(team=team, plan=derive(THREE_NODES), by=alice)
    decided = create_plan(team=team, plan=replace(row.document, assumed=()), by=alice)
    web = sign_in(alice)

    pages = [web.get(reverse("plan-questions", args=[e.code])) for e in (asking, row, decided)]

    assert [each.context["question"] is None for each in pages] == [False, True, True]
    assert '<details class="more assumptions">' in pages[0].text
    assert '<details class="more assumptions" open>' in pages[1].text
    assert "to confirm" not in pages[2].text


@pytest.mark.parametrize(
    ("button", "still"),
    [
        ("order-memory", {"nodes/*/tpm", "directory/mode", "installation"}),
        ("order", {"directory/mode", "installation"}),
        ("all", set()),
    ],
)
def test_assumptions_can_be_confirmed_singly_by_group_or_all_at_once(
    confirm, row, alice, button, still
):
    before = row.document

    page = confirm(button)

    assert still_assumed(row) == still
    assert replace(row.document, assumed=before.assumed) == before
    revision = row.revisions.get(number=2)
    assert revision.author == alice
    assert revision.summary.startswith("Assumptions confirmed: ")
    assert page.redirect_chain[-1][0].endswith("/questions/#assumptions")
    assert "confirmed." in page.text


def test_confirming_assumption_twice_creates_no_second_revision(confirm, row):
    confirm("order-memory")

    page = confirm("order-memory", version=2)

    assert "These values are no longer marked as assumptions." in page.text
    row.refresh_from_db()
    assert row.version == 2


def test_confirming_assumptions_keeps_concurrent_changes(confirm, row, bob):
    plan = replace(row.document, title="Renamed", installation="desktop_experience")
    save_plan(row=row, plan=plan, version=1, by=bob)

    confirm("order", version=1)

    assert still_assumed(row) == {"directory/mode"}
    assert row.document.title == "Renamed"


def test_viewer_sees_assumptions_but_cannot_confirm(sign_in, bob, row):
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)
    web = sign_in(bob)
    address = reverse("plan-questions-assumptions", args=[row.code])

    page = web.get(reverse("plan-questions", args=[row.code])).text

    assert REASONS["nodes/*/memory_gib"].text in page
    assert 'name="confirm"' not in page
    assert web.post(address, {"confirm": "all", "version": 1}).status_code == 404
    assert len(still_assumed(row)) == 4


def test_every_assumed_value_has_a_link_including_host_ip_addresses(sign_in, alice, team):
    plan = derive(THREE_NODES)
    web, code = sign_in(alice), create_plan(team=team, plan=plan, by=alice).code
    links = PlanLinks(plan, code)

    urls = {each.field: links.url_of(each.field, None) for each in assumed_places(plan).values()}

    page = web.get(urls["nodes/*/interfaces/*/address"])
    assert f'value="{plan.nodes[0].interfaces[0].address}"' in page.text

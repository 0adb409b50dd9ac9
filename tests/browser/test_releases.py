"""Accessibility test for the approval and release pages at phone width."""

import pytest

from planner.models import Membership, User
from planner.services.approval import request_review
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.browser.conftest import add_session, barriers
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def carol(team):
    carol = User.objects.create_user("carol@example.org", name="Carol")
    Membership.objects.create(team=team, user=carol, role="reviewer")
    return carol


def test_release_pages_have_no_accessibility_violations(scripted, team, alice, bob, carol):
    plan = example("broken-everything")
    row = create_plan(team=team, plan=plan, by=bob)
    team.unapproved_since = row.created_at
    team.save()
    request_review(row=row, by=bob, reviewers=[alice, carol])
    release = release_plan(row=row, by=bob, status="approval")
    start = f"/plans/{row.code}"
    pages = ["proposal/send/", "documents/release/1/", "releases/1/withdraw/", "history/document/"]
    scripted.set_viewport_size({"width": 390, "height": 800})
    add_session(scripted, alice.email)

    found = {}
    for address in (*(f"{start}/{each}" for each in pages), f"/verify/{release.code}/"):
        assert scripted.goto(address).status == 200
        found[address] = barriers(scripted)

    assert {address: each for address, each in found.items() if each} == {}

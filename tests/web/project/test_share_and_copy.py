"""Tests that Share starts with an invitation, and that one entry leads to every kind of copy."""

import pytest

from planner.models import Invitation, Plan as PlanRow
from tests.support.jobs import job_at, open_page
from tests.web.design.pages import press

pytestmark = pytest.mark.django_db


def test_first_form_on_share_invites_somebody_to_this_plan_only(web, team, alice):
    row = job_at("design", team, alice)
    page = open_page(web, "plan-access", row)
    form = page.tree.xpath("//main//form")[0]
    assert not form.xpath("ancestor::details")

    web.post(form.action, dict(form.form_values()) | {"email": "eve@example.org", "role": "editor"})

    invitation = Invitation.objects.get()
    assert (invitation.plan, invitation.role) == (row, "editor")
    access = open_page(web, "plan-access", row).texts("//section[@id='links']//li//b")
    assert access == ["Alice", "eve@example.org"]


def test_one_copy_entry_asks_what_the_copy_is_for(web, team, alice):
    overview = open_page(web, "plan", job_at("design", team, alice))
    entries = overview.texts("//ul[@id='more-actions']/li")
    assert [entry for entry in entries if entry.startswith(("Copy", "Dup", "Save"))] == ["Copy"]

    page = overview.follow("Copy")

    same = press(page.follow("The same client"), "Copy for").row
    other = press(page.follow("Another client"), "Create copy").row
    assert (same.client_name, other.client_name) == ("Fabrikam Dental", None)
    assert PlanRow.objects.count() == 3
    assert "Save template" in page.follow("A template").texts("//button")

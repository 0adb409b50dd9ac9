"""The assessment's faults and questions work with and without JavaScript."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.services.plans.today import create_project
from tests.browser.conftest import barriers, sign_in
from tests.browser.walk import press
from tests.support.faults import WITNESS, cluster_with
from tests.web.design.running_clusters import reported

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def open_fault_form(page, team, user, plan):
    row = create_project(team=team, plan=plan, by=user)
    sign_in(page, user.email, reverse("plan-wizard-result", args=[row.code]))
    page.get_by_text("broken right now?").press("Enter")


def test_fault_is_entered_and_repaired(page, team, alice):
    open_fault_form(page, team, alice, cluster_with())
    heading = page.get_by_role("heading", level=1)

    page.get_by_label("Witness is offline").press("Space")
    press(page, page.get_by_role("button", name="Save faults"))
    expect(heading).to_contain_text("the witness is offline")

    press(page, page.get_by_role("button", name="Mark as repaired"))
    expect(heading).to_contain_text("no risks")


def test_faults_and_questions_are_accessible(scripted, team, alice):
    open_fault_form(scripted, team, alice, cluster_with(WITNESS, plan=reported()))

    assert barriers(scripted) == {}

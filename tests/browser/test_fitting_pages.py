"""The wizard fits one screen, and the table of line items fits its page."""

from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.browser.walk import press
from tests.support.projects import a_project


def test_project_to_networking_fit_one_screen(scripted, alice, team):
    row = create_plan(team=team, plan=quick_start({"client": "Fabrikam"}), by=alice)
    scripted.set_viewport_size({"width": 1440, "height": 900})
    sign_in(scripted, alice.email, row.get_absolute_url())

    heights = {}
    for step in ("project", "workload", "nodes", "storage", "networking"):
        scripted.goto(reverse("plan-wizard", args=[row.code, step]))
        heights[step] = scripted.evaluate("document.documentElement.scrollHeight")

    assert heights == dict.fromkeys(heights, 900)


def test_line_items_of_two_options_fit_a_laptop(scripted, alice, team):
    row = a_project(team, alice)["A"]
    scripted.set_viewport_size({"width": 1280, "height": 800})
    sign_in(scripted, alice.email, reverse("plan-proposal-edit-prices", args=[row.code]))

    press(scripted, scripted.get_by_role("button", name="Add costs and markup"))
    scripted.get_by_role("link", name="Add a line item").click()

    overflows = scripted.evaluate(
        """() => [...document.querySelectorAll(".price-board, #prices .grid-scroll")]
            .map((box) => box.scrollWidth - box.clientWidth)"""
    )
    assert len(overflows) > 1
    assert max(overflows) <= 0

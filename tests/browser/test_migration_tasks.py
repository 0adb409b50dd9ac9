"""A migration's waves and method are edited by keyboard, with and without JavaScript."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers, sign_in
from tests.browser.entering import enter, use
from tests.browser.walk import tab_to
from tests.change_plan.replacements import waves_of
from tests.web.design.tasks.editing import migration, stored

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


def test_wave_and_method_are_chosen_by_keyboard(page, request, team, alice):
    has_script = request.node.callspec.params["page"] == "script"
    row = create_plan(team=team, plan=migration(), by=alice)
    sign_in(page, alice.email, reverse("plan-wizard", args=[row.code, "migration"]))

    tab_to(page, page.get_by_role("link", name="Wave 2"))
    page.keyboard.press("Enter")
    expect(page.locator("#task-drawing")).to_contain_text("VMware runs 2 VMs")
    if has_script:
        assert barriers(page) == {}
    enter(page, "Wave of Mail", "A new")
    use(page, "button", "Update the waves")

    tab_to(page, page.get_by_text("More options"))
    page.keyboard.press("Enter")
    use(page, "link", "Method")
    tab_to(page, page.get_by_role("radio", checked=True))
    page.keyboard.press("ArrowDown")
    use(page, "button", "Save settings")

    assert list(waves_of(stored(row)).values())[-1] == ("Mail",)
    assert stored(row).migration.method == "instant_recovery"

"""Browser tests of what the wizard says about a typed hardware model."""

import pytest
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers
from tests.browser.entering import open_step

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_facts_follow_the_typed_processor(scripted, alice, team):
    row = create_plan(team=team, plan=quick_start({"server": "Dell PowerEdge R7625"}), by=alice)
    open_step(scripted, row, "nodes")

    scripted.get_by_label("Server 1 processor").fill("EPYC 9354P")

    expect(scripted.locator("#server_1_note")).to_contain_text("32 cores")
    expect(scripted.get_by_label("Server 1 sockets")).to_have_attribute("placeholder", "1")
    expect(scripted.get_by_label("Server 1 processor")).to_be_focused()
    assert barriers(scripted) == {}

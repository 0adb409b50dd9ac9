"""Selecting kept or new hardware in a browser."""

import pytest
from playwright.sync_api import expect

from planner.engine.core.running.baseline import retired_devices, start_change
from planner.services.plans.today import create_project
from tests.browser.conftest import barriers, in_both_modes, sign_in
from tests.browser.walk import choose, next_button, press
from tests.support.running import running_cluster
from tests.support.stored import now

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def row(team, alice):
    return create_project(team=team, plan=start_change(running_cluster()), by=alice)


def test_new_server_drops_the_old_model_but_not_what_was_typed(scripted, alice, row):
    sign_in(scripted, alice.email, f"/plans/{row.code}/wizard/nodes/")
    model = scripted.get_by_label("Server 2 model")
    memory = scripted.get_by_label("Server 2 memory")
    memory.fill("512")

    scripted.get_by_role("radio", name="Kept").last.press("ArrowRight")

    expect(scripted.get_by_text("HD-HV3 is ordered to replace HD-HV2.")).to_be_visible()
    assert (model.input_value(), memory.input_value()) == ("", "512")
    assert barriers(scripted) == {}

    scripted.keyboard.press("ArrowLeft")

    assert (model.input_value(), memory.input_value()) == ("Fabrikam R2", "512")


@in_both_modes
def test_new_array_is_not_asked_for_its_free_space(page, alice, row):
    sign_in(page, alice.email, f"/plans/{row.code}/wizard/storage/")
    free_space = page.get_by_label("Free on the array")
    expect(free_space).to_be_visible()

    choose(page, "This storage is", "New")

    expect(free_space).to_be_hidden()
    press(page, next_button(page))
    assert [device.name for device in retired_devices(now(row))] == ["SAN01"]


def test_next_button_cancels_a_live_check_that_is_still_due(scripted, alice, row):
    def stay_on_page(route):
        posts.append("hx-request" in route.request.headers)
        route.fulfill(status=204)

    posts = []
    sign_in(scripted, alice.email, f"/plans/{row.code}/wizard/storage/")
    scripted.wait_for_load_state("networkidle")
    scripted.route("**/wizard/storage/**", stay_on_page)

    next_button(scripted).evaluate(
        """(button) => {
            button.form.dispatchEvent(new Event("input"));
            button.click();
        }"""
    )
    scripted.wait_for_timeout(600)

    assert posts == [False]

"""Browser test for pasting a quote beside the live preview."""

import pytest

from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_preview_never_goes_to_the_address_of_the_paste_button(page, team, alice):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    create_first_offer(row=row, by=alice, for_editor=True)
    sign_in(page, alice.email, f"/plans/{row.code}/proposal/")
    page.get_by_text("Add a line item").click()
    page.locator("#table-prices summary").click()

    with page.expect_response(lambda answer: answer.request.resource_type == "xhr") as preview:
        page.fill("#id_prices-text", "Rack kit\t180\t2")
        page.keyboard.press("Tab")

    assert preview.value.url.endswith("/preview/")

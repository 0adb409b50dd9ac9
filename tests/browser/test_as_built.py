"""Browser test of uploading a cluster report and updating the plan from it by keyboard."""

import json

import pytest
from playwright.sync_api import expect

from planner.services.plans.saving import create_plan
from tests.as_built.drift import more_processors, without_witness
from tests.browser.conftest import barriers, sign_in
from tests.designs.windows_2019 import set_with_iscsi
from tests.support.cluster_reports import report_of

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


@pytest.mark.usefixtures("cluster_reports_here")
def test_deviation_can_be_copied_to_plan_by_keyboard(scripted, team, alice):
    row = create_plan(team=team, plan=set_with_iscsi(), by=alice)
    report = report_of(row.document)
    without_witness(report)
    more_processors(report)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/validation/as-built/")
    assert barriers(scripted) == {}

    file = {"name": "CL.json", "mimeType": "text/plain", "buffer": json.dumps(report).encode()}
    chooser = scripted.locator("input[type=file]")
    chooser.set_input_files(file)
    chooser.focus()
    scripted.keyboard.press("Tab")
    expect(scripted.get_by_role("button", name="Upload report")).to_be_focused()
    scripted.keyboard.press("Enter")

    expect(scripted.get_by_role("heading", level=1)).to_contain_text("2 differences")
    assert barriers(scripted) == {}
    scripted.get_by_role("button", name="Update the plan").first.focus()
    scripted.keyboard.press("Enter")
    expect(scripted.get_by_role("heading", level=1)).to_contain_text("1 difference")

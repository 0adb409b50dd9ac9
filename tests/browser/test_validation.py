"""Browser tests for uploading a Test-Cluster report and comparing it with predicted results."""

import re

import pytest
from playwright.sync_api import expect

from planner.services.plans.saving import create_plan
from tests.browser.conftest import barriers, sign_in
from tests.browser.walk import open_stage, press
from tests.support.builders import a_node, a_plan
from tests.support.validation_reports import DATA

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

NAME = "Validation Report 2017.11.19 At 20.32.40.htm"
FAULTY = re.sub(  # fails a test that the forecast expects to pass
    rb"(Validate Same Processor Architecture</a>.*?)SuccessImg(.*?)Success<",
    rb"\1FailImg\2Failed<",
    DATA,
    count=1,
    flags=re.DOTALL,
)


def test_uploading_validation_report_lists_tests_with_worse_results_than_predicted(
    page, team, alice
):
    nodes = [a_node(f"Compute{number}", x64=True) for number in range(1, 5)]
    row = create_plan(team=team, plan=a_plan(*nodes, windows_server="2016"), by=alice)
    sign_in(page, "alice@example.org", f"/plans/{row.code}/")
    open_stage(page, "Build")
    press(page, page.locator("#stop-validation"))
    file = {"name": NAME, "mimeType": "text/html", "buffer": FAULTY}
    page.get_by_label("Test-Cluster report").set_input_files(file)

    press(page, page.get_by_role("button", name="Upload report"))

    worse = page.get_by_role("region", name="Worse than expected: 1")
    expect(worse.get_by_role("row").nth(1)).to_contain_text("Validate Same Processor Architecture")
    expect(worse.get_by_role("row").nth(1)).to_contain_text("Will pass")
    expect(worse.get_by_role("row").nth(1)).to_contain_text("Failed")
    expect(page.get_by_role("heading", name=NAME)).to_be_visible()


def test_report_comparison_has_no_accessibility_violations(scripted, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/validation/")
    file = {"name": NAME, "mimeType": "text/html", "buffer": FAULTY}
    scripted.get_by_label("Test-Cluster report").set_input_files(file)
    press(scripted, scripted.get_by_role("button", name="Upload report"))

    assert barriers(scripted) == {}

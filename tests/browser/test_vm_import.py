"""Browser tests of importing a client's VMs into a plan and importing them again later."""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from planner.services.background.worker import run_batch
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in, violations
from tests.browser.walk import press
from tests.support.builders import a_plan

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

EXPORT = Path(__file__).parent.parent / "data" / "rvtools" / "rvtools-small-complete.xlsx"


def read_export(page):
    press(page, page.get_by_role("link", name="Import VMs"))
    page.get_by_label("Files").set_input_files(EXPORT)
    press(page, page.get_by_role("button", name="Review VMs"))
    page.get_by_role("heading", name="Preview").wait_for()


def test_repeated_vm_import_keeps_manual_changes(page, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(page, "alice@example.org", f"/plans/{row.code}/requirements/")

    read_export(page)
    press(page, page.get_by_role("button", name="Import 2 VMs"))
    expect(page.locator("input[name='vms-0-name']")).to_have_value("sample-web-01")
    page.fill("input[name='vms-0-memory_gib']", "12")
    press(page, page.get_by_role("button", name="Save", exact=True))

    read_export(page)
    page.get_by_label("Powered off (1)").check()
    if page.evaluate("typeof htmx === 'undefined'"):
        press(page, page.get_by_role("button", name="Update preview"))
    line = page.get_by_role("row", name="sample-web-01")
    expect(line).to_contain_text("is kept")
    expect(page.get_by_role("row", name="sample-archive-01")).to_contain_text("New")
    press(page, page.get_by_role("button", name="Import 1 VM"))
    expect(page.locator("input[name='vms-0-memory_gib']")).to_have_value("12")
    expect(page.locator("input[name='vms-2-name']")).to_have_value("sample-archive-01")


def test_vm_import_pages_are_accessible(scripted, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    scripted.emulate_media(color_scheme="dark")
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/requirements/")

    press(scripted, scripted.get_by_role("link", name="Import VMs"))
    assert violations(scripted) == []
    scripted.goto(f"/plans/{row.code}/requirements/")
    scripted.set_viewport_size({"width": 1366, "height": 768})
    read_export(scripted)

    expect(scripted.get_by_role("button", name="Import 2 VMs")).to_be_in_viewport(ratio=1)
    assert violations(scripted) == []


@pytest.mark.parametrize("page", ["script", "no script"], indirect=True)
def test_long_list_with_unknown_headers_is_imported(page, team, alice, monkeypatch):
    monkeypatch.setattr("planner.services.workload.vm_uploads.MAX_BYTES_AT_ONCE", 0)
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(page, "alice@example.org", f"/plans/{row.code}/requirements/import-vms/")
    has_script = page.evaluate("typeof htmx !== 'undefined'")

    def read_in_background(button):
        press(page, page.get_by_role("button", name=button))
        run_batch()
        if not has_script:
            press(page, page.get_by_role("link", name="Refresh"))

    page.get_by_label("Or paste rows").fill("Kone;Muisti\nerp;512")
    read_in_background("Review VMs")
    page.get_by_label("Meaning of Kone").select_option(label="Name")
    page.get_by_label("Meaning of Muisti").select_option(label="Memory")
    page.get_by_label("Unit of Muisti").select_option("MiB")
    assert not has_script or violations(page) == []
    read_in_background("Apply columns")
    page.get_by_role("button", name="Import 1 VM").click()

    expect(page.locator("input[name='vms-0-memory_gib']")).to_have_value("0.5")

import re

import pytest

from planner.models import Plan as PlanRow
from tests.browser.conftest import sign_in, violations
from tests.browser.walk import press

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

TYPED = {
    "client": "Contoso",
    "nodes": "3",
    "nics": "4",
    "capacity": "40",
    "small_count": "30",
    "small_vcpus": "2",
    "small_memory_gib": "8",
    "small_disk_gib": "80",
    "subnet": "10.20.10.0/33",
    "domain": "corp.contoso.com",
}
CHOSEN = {"windows_server": "2022", "speed": "25", "storage": "iscsi"}


def test_quick_start_creates_plan_after_invalid_subnet_is_fixed(page, alice, team):
    """The form reports an invalid subnet and keeps the other input, with or without JavaScript."""
    sign_in(page, "alice@example.org")
    assert page.url.endswith("/plans/new/quick/")
    assert not page.locator("[name=processors]").is_visible()
    for name, text in TYPED.items():
        page.fill(f"[name={name}]", text)
    for name, value in CHOSEN.items():
        page.select_option(f"[name={name}]", value)
    page.get_by_text("Specify servers").click()
    page.locator("[name=processors]").fill("2 x 16 cores")
    press(page, page.get_by_role("button", name="Create plan"))

    page.get_by_role("link", name="Subnet: Enter a subnet with a prefix").click()
    assert page.evaluate("document.activeElement.name") == "subnet"
    page.keyboard.press("ControlOrMeta+A")
    page.keyboard.type("10.20.10.0/24")
    page.keyboard.press("Enter")

    page.wait_for_url(re.compile(r"/plans/[0-9a-f-]{36}/"))
    assert PlanRow.objects.get().client_name == "Contoso"


@pytest.mark.slow
def test_quick_start_submits_once_and_shows_progress(scripted, alice, team):
    sign_in(scripted, "alice@example.org")
    scripted.evaluate(
        """window.sent = 0;
        window.addEventListener("submit", (event) => {
          window.sent += !event.defaultPrevented;
          event.preventDefault();
        })"""
    )
    export = {"name": "vms.csv", "mimeType": "text/csv", "buffer": b"Name,vCPUs"}
    scripted.set_input_files("[name=export]", export)
    button = scripted.get_by_role("button", name="Create plan")

    button.click()
    assert "Importing vms.csv" in scripted.locator("#answers [role=status]").text_content()
    assert button.is_disabled()
    button.click(force=True)
    scripted.locator("[name=client]").press("Enter")

    assert scripted.evaluate("window.sent") == 1


@pytest.mark.slow
def test_quick_start_is_accessible_and_does_not_scroll_sideways(scripted, alice, team):
    sign_in(scripted, "alice@example.org")
    scripted.get_by_text("Add another NIC type").click()
    scripted.fill("[name=nics_2]", "2")

    found = {}
    for state in ("empty", "wrong"):
        for width_px, scheme in ((1440, "light"), (390, "dark")):
            scripted.set_viewport_size({"width": width_px, "height": 900})
            scripted.emulate_media(color_scheme=scheme)
            found[state, scheme] = violations(scripted)
            page_px = scripted.evaluate("document.documentElement.scrollWidth")
            found[state, width_px] = page_px - width_px
        scripted.get_by_role("button", name="Create plan").click()

    assert {key: each for key, each in found.items() if each} == {}

"""Browser tests for team branding: the logo and the accent color."""

import io

import pytest
from PIL import Image
from playwright.sync_api import expect

from planner.models import TeamBranding
from planner.services.teams import teams
from tests.browser.conftest import add_session, barriers, sign_in
from tests.browser.walk import press

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def picture():
    file = io.BytesIO()
    Image.new("RGB", (400, 100), (31, 78, 121)).save(file, "PNG")
    return {"name": "logo.png", "mimeType": "image/png", "buffer": file.getvalue()}


def test_branding_form_saves_logo_and_suggested_accent_color(page, alice, team):
    sign_in(page, "alice@example.org", f"/teams/{team.pk}/branding/")
    page.get_by_label("Accent color").fill("#ff8800")
    press(page, page.get_by_role("button", name="Save", exact=True))
    page.get_by_label("Logo").set_input_files(picture())

    press(page, page.get_by_role("button", name="Save with #b56000"))

    logo = page.get_by_alt_text("Platform logo")
    assert logo.bounding_box()["width"] > 100
    assert TeamBranding.objects.get().accent == "#b56000"


def test_branding_pages_have_no_accessibility_violations(scripted, alice, team):
    teams.save_branding(team=team, name="Platform", accent="#1f4e79", logo=picture()["buffer"])
    add_session(scripted, "alice@example.org")

    found = {}
    for address in (f"/teams/{team.pk}/branding/", f"/teams/{team.pk}/"):
        scripted.goto(address)
        found[address] = barriers(scripted)

    assert {address: each for address, each in found.items() if each} == {}


def test_phone_reaches_team_pages_through_a_menu_and_keeps_save_in_view(scripted, alice, team):
    scripted.set_viewport_size({"width": 390, "height": 844})
    sign_in(scripted, "alice@example.org", f"/teams/{team.pk}/")

    for title in ("Name and branding", "Team policy", "Standard texts"):
        scripted.get_by_role("button", name="Team pages").click()
        scripted.locator("#team-pages").get_by_role("link", name=title).click()
        expect(scripted.get_by_role("heading", name=title, level=1)).to_be_visible()
        expect(scripted.get_by_role("button", name="Save")).to_be_in_viewport()

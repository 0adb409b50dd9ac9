"""Browser tests for single sign-on.

A real browser enforces the content security policy, which forbids a form submission from ending on
another server.
"""

import os
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from playwright.sync_api import expect

from planner.web.accounts import single_sign_on
from tests.browser.conftest import find_message, violations
from tests.support.identity_provider import Provider, provider, use_provider

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

PICTURES = os.environ.get("PICTURES")


@pytest.fixture
def company(settings, team):
    """Run a test OpenID Connect provider whose users join the team as editors."""
    with provider() as address:
        use_provider(settings, address)
        settings.OIDC_TEAM, settings.OIDC_ROLE = team.pk, "editor"
        yield


def assert_accessible(page, name):
    """Assert that the page is accessible and fits desktop and phone widths.

    Save screenshots if the ``PICTURES`` environment variable names a folder.
    """
    assert violations(page) == []
    for width in (1440, 390):
        page.set_viewport_size({"width": width, "height": 900})
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        if PICTURES:
            page.screenshot(path=Path(PICTURES) / f"{name}-{width}.png")


def test_sso_user_signs_in_and_reauthenticates_through_provider(scripted, company, monkeypatch):
    page = scripted
    page.goto("/account/elsewhere/?next=/plans/new/")
    assert_accessible(page, "link")
    page.get_by_role("button", name="Sign in with Company").click()
    page.get_by_role("button", name="Sign in there").click()
    expect(page).to_have_url("http://" + page.url.split("/")[2] + "/plans/new/")

    page.goto("/account/")
    page.get_by_role("link", name="Email address").click()
    expect(page.get_by_text("Sign in again with Company to continue.")).to_be_visible()
    assert_accessible(page, "confirm")
    page.get_by_role("button", name="Continue").click()
    page.get_by_role("button", name="Sign in there").click()
    expect(page.get_by_label("New email address")).to_be_visible()

    later = time.time() + 13 * 3600
    monkeypatch.setattr(single_sign_on, "time", SimpleNamespace(time=lambda: later))
    asked = len(Provider.asked)
    page.goto("/account/name/")  # redirects through the provider
    expect(page.get_by_label("Your name")).to_have_value("Carol")
    page.get_by_label("Your name").fill("Caroline")
    page.get_by_role("button", name="Save").click()
    expect(find_message(page, "Your name has been changed to Caroline.")).to_be_visible()
    assert len(Provider.asked) == asked + 1


def test_form_submitted_after_sso_session_expired_is_saved_after_redirect_via_provider(
    page, company, monkeypatch
):
    page.goto("/account/elsewhere/")
    page.get_by_role("button", name="Sign in with Company").click()
    page.get_by_role("button", name="Sign in there").click()
    page.goto("/account/name/")
    page.get_by_label("Your name").fill("Caroline")
    later = time.time() + 13 * 3600
    monkeypatch.setattr(single_sign_on, "time", SimpleNamespace(time=lambda: later))
    asked = len(Provider.asked)

    page.get_by_role("button", name="Save").click()

    expect(find_message(page, "Your name has been changed to Caroline.")).to_be_visible()
    assert len(Provider.asked) == asked + 1

"""Browser test for adding a passkey and signing in, using Chromium's virtual authenticator."""

import pytest
from playwright.sync_api import expect

from tests.browser.conftest import find_message

PASSWORD = "a sturdy fence 42"

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def authenticator(scripted):
    """Add a virtual WebAuthn authenticator that approves every request."""
    devtools = scripted.context.new_cdp_session(scripted)
    devtools.send("WebAuthn.enable")
    devtools.send(
        "WebAuthn.addVirtualAuthenticator",
        {
            "options": {
                "protocol": "ctap2",
                "transport": "internal",
                "hasResidentKey": True,
                "hasUserVerification": True,
                "isUserVerified": True,
                "automaticPresenceSimulation": True,
            }
        },
    )


def test_added_passkey_signs_user_in_without_password(scripted, authenticator, alice):
    page = scripted
    page.goto("/account/login/")
    page.get_by_label("Email address").fill(alice.email)
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Sign in", exact=True).click()
    page.get_by_role("link", name="Alice").click()
    page.get_by_role("link", name="Passkeys").click()
    page.get_by_role("link", name="Add a passkey").click()
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Confirm").click()
    page.get_by_label("Passkey name").fill("Laptop")
    page.get_by_role("button", name="Add passkey").click()
    expect(page.get_by_role("heading", name="Recovery codes")).to_be_visible()
    page.get_by_role("button", name="Sign out").click()

    page.get_by_role("button", name="Sign in with a passkey").click()

    expect(find_message(page, "You are signed in as Alice.")).to_be_visible()
    expect(page).to_have_url("http://" + page.url.split("/")[2] + "/plans/")

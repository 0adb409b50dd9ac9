"""Tests for creating, expiring and revoking API tokens from the account page."""

import datetime
import re

import pytest
from allauth.account.forms import EmailAwarePasswordResetTokenGenerator
from allauth.account.utils import user_pk_to_url_str
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from planner.models import ApiToken, Event, User
from planner.services.accounts.api_tokens import create_token
from tests.conftest import PASSWORD

pytestmark = pytest.mark.everyday

NEW = "another tall hedge 43"


def test_api_token_is_shown_once_and_works_until_revoked(alice, mallory, client):
    client.force_login(alice)
    confirm = client.get("/account/api-tokens/")
    client.post(confirm.url, {"password": "a sturdy fence 42"})
    page = client.post(
        "/account/api-tokens/",
        {"name": "Nightly check", "scope": "read", "days": "30"},
        follow=True,
    )
    token = re.search(r'value="(cwt_[^"]+)"', page.text)[1]
    headers = {"Authorization": f"Bearer {token}"}
    row = ApiToken.objects.get()

    assert client.get("/api/teams/", headers=headers).status_code == 200
    assert token not in client.get("/account/api-tokens/").text
    client.force_login(mallory)
    assert client.post(f"/account/api-tokens/{row.pk}/revoke/").status_code == 404
    client.force_login(alice)
    assert client.post(f"/account/api-tokens/{row.pk}/revoke/").status_code == 302
    assert client.get("/api/teams/", headers=headers).status_code == 401


@pytest.mark.parametrize("why", ["suspended", "expired"])
def test_api_token_gets_401_after_expiry_or_account_suspension(alice, client, why):
    row, token = create_token(user=alice, name="Nightly check", scope="read", days=30)
    headers = {"Authorization": f"Bearer {token}"}
    before = client.get("/api/teams/", headers=headers).status_code

    if why == "suspended":
        User.objects.update(is_active=False)
    else:
        row.expires_at = timezone.now() - datetime.timedelta(seconds=1)
        row.save()

    assert (before, client.get("/api/teams/", headers=headers).status_code) == (200, 401)


def test_api_token_is_long_and_stored_only_as_sha256_digest(alice):
    row, token = create_token(user=alice, name="Nightly check", scope="read", days=30)

    assert len(token.removeprefix("cwt_")) >= 43  # 256 bits
    assert token not in str(ApiToken.objects.values())
    assert re.fullmatch("[0-9a-f]{64}", row.token_sha256)


def by_page(user, client):
    client.force_login(user)
    sent = {"oldpassword": PASSWORD, "password1": NEW, "password2": NEW}
    page = client.get(reverse("account_change_password"))
    assert "sign you out of all other browsers and revoke your" in page.text
    assert client.post(reverse("account_change_password"), sent).status_code == 302


def by_administrator(user, client):
    user.set_password(NEW)  # as ``changepassword`` does
    user.save()


def by_link(user, client):
    token = EmailAwarePasswordResetTokenGenerator().make_token(user)
    link = reverse("account_reset_password_from_key", args=[user_pk_to_url_str(user), token])
    page = client.get(link, follow=True)
    assert "revoke all of the account's API tokens" in page.text
    client.post(page.request["PATH_INFO"], {"password1": NEW, "password2": NEW})


@pytest.mark.parametrize("way", [by_page, by_administrator, by_link])
def test_password_change_revokes_all_api_tokens(team, alice, client, way, emails_sent_by):
    """Anyone who knew the old password could have created the tokens."""
    _, token = create_token(user=alice, name="Nightly check", scope="read", days=30)
    headers = {"Authorization": f"Bearer {token}"}

    sent = emails_sent_by(lambda: way(alice, client))

    alice.refresh_from_db()
    assert alice.check_password(NEW)
    assert Client().get("/api/teams/", headers=headers).status_code == 401
    assert Event.objects.filter(words="set a new password, which revoked 1 API token").exists()
    if way is not by_administrator:
        assert "all your API tokens have been revoked" in sent[-1].body


@pytest.mark.slow
def test_password_hash_upgrade_keeps_api_tokens_valid(alice, client, settings):
    """Django rehashes the password at sign-in after ``PASSWORD_HASHERS`` changes."""
    _, token = create_token(user=alice, name="Nightly check", scope="read", days=30)
    settings.PASSWORD_HASHERS = [
        "django.contrib.auth.hashers.PBKDF2PasswordHasher",
        *settings.PASSWORD_HASHERS,
    ]

    assert client.login(username=alice.email, password=PASSWORD)

    alice.refresh_from_db()
    assert alice.password.startswith("pbkdf2")
    headers = {"Authorization": f"Bearer {token}"}
    assert client.get("/api/teams/", headers=headers).status_code == 200


def test_new_api_token_is_emailed_to_user_and_logged_for_team_owners(
    team, bob, alice, client, emails_sent_by
):
    client.force_login(bob)
    client.post(client.get("/account/api-tokens/").url, {"password": PASSWORD})
    sent = {"name": "Nightly check", "scope": "write", "days": "30"}
    (email,) = emails_sent_by(lambda: client.post("/account/api-tokens/", sent))
    client.post(f"/account/api-tokens/{ApiToken.objects.get().pk}/revoke/")

    activity = f"/teams/{team.pk}/activity/"
    seen_by_bob = client.get(activity).text
    client.force_login(alice)
    seen_by_owner = client.get(activity).text

    assert email.to == ["bob@example.org"]
    assert email.subject == "An API token was created for your account"
    for message in (
        "created the API token “Nightly check” (Read and write, valid for 30 days)",
        "revoked the API token “Nightly check”",
    ):
        assert message in seen_by_owner
        assert message not in seen_by_bob

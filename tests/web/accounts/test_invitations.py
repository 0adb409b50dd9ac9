"""Tests for the team invitation page and for email confirmation through the emailed link."""

import re

import pytest
from django.test import Client

from planner.models import User
from planner.services.accounts import users
from planner.services.accounts.users import invitation_mark
from planner.services.teams import teams

pytestmark = pytest.mark.everyday

PASSWORD = "a sturdy fence 42"
CAROL = "carol@example.org"


def page_of(token, email):
    """Return the invitation page's HTML without the email address, token and CSRF token."""
    text = Client().get(f"/join/{token}/").text
    text = re.sub(r'value="\w{64}"', "", text)
    return text.replace(token, "").replace(email, "")


def test_invitation_page_does_not_reveal_whether_account_exists(team, alice, mallory):
    emails = (CAROL, mallory.email)
    tokens = [teams.invite(team=team, email=each, role="viewer", by=alice) for each in emails]

    unknown, known = map(page_of, tokens, emails, strict=False)

    assert re.sub(r"\d\d:\d\d", "", unknown) == re.sub(r"\d\d:\d\d", "", known)


def test_sign_up_with_registered_address_sends_that_user_an_email_naming_the_inviter(
    client, team, alice, mallory, mailoutbox, django_capture_on_commit_callbacks
):
    token = teams.invite(team=team, email=mallory.email, role="viewer", by=alice)

    with django_capture_on_commit_callbacks(execute=True):
        client.post(f"/join/{token}/", {"name": "Eve", "password": PASSWORD})

    (email,) = mailoutbox
    assert (email.to, email.subject) == ([mallory.email], "Sign in to accept your invitation")
    assert "alice@example.org" in email.body


@pytest.mark.parametrize("mailed", [True, False])
def test_invitation_sign_up_confirms_email_address_only_if_link_came_by_email(
    client, team, alice, mailed
):
    token = teams.invite(team=team, email=CAROL, role="viewer", by=alice)
    mark = invitation_mark(token if mailed else "another")

    client.post(f"/join/{token}/?mail={mark}", {"name": "Carol", "password": PASSWORD})

    assert users.is_confirmed(User.objects.get(email=CAROL)) is mailed


def test_emailed_invitation_confirms_address_of_existing_account(sign_in, team, alice, mallory):
    token = teams.invite(team=team, email=mallory.email, role="viewer", by=alice)

    sign_in(mallory).post(f"/join/{token}/?mail={invitation_mark(token)}")

    assert users.is_confirmed(mallory)


def test_emailed_invitation_asks_existing_user_to_sign_in(client, team, alice, mallory):
    token = teams.invite(team=team, email=mallory.email, role="viewer", by=alice)

    page = client.get(f"/join/{token}/?mail={invitation_mark(token)}")

    assert page.context["form"] is None
    assert f"Sign in as {mallory.email}" in page.text

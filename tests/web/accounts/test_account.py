"""Tests for managing one's own account: email address, password, second factor and sessions."""

import re
import time
from io import StringIO
from types import SimpleNamespace

import pytest
from allauth.account.models import EmailAddress
from allauth.mfa.models import Authenticator
from allauth.mfa.totp.internal import auth as totp
from allauth.socialaccount.models import SocialAccount
from django.core.cache import cache
from django.core.management import call_command
from django.core.management.base import CommandError
from django.test import Client
from django.urls import reverse

from planner import settings as project
from planner.models import User
from planner.services.accounts import users
from planner.services.teams.audit import Activity, activities
from planner.urls import account_urls
from planner.web.accounts import session_limits

pytestmark = pytest.mark.everyday

PASSWORD = "a sturdy fence 42"
NEW = "quite another hedge 9"


def link_in(email):
    return re.search(r"http://testserver(/\S+)", email.body)[1]


def confirm(client, answer):
    """Follow the redirect ``answer`` to the password prompt, submit it and return the next page."""
    assert answer.status_code == 302
    assert answer["Location"].startswith("/account/confirm/")
    return client.post(answer["Location"], {"password": PASSWORD}, follow=True)


# Password reset


def test_emailed_reset_link_sets_new_password_only_once(client, alice, emails_sent_by):
    (email,) = emails_sent_by(
        lambda: client.post("/account/forgotten/", {"email": "Alice@example.org"})
    )

    page = client.get(link_in(email), follow=True)
    action = page.context["action_url"]
    client.post(action, {"password1": NEW, "password2": NEW})
    alice.refresh_from_db()

    assert email.subject == "Reset your password"
    assert email.to == ["alice@example.org"]
    assert alice.check_password(NEW)
    assert client.get(link_in(email), follow=True).context["token_fail"]


def test_password_reset_ends_other_sessions_and_notifies_user(client, alice, emails_sent_by):
    elsewhere = Client()
    elsewhere.force_login(alice)
    (email,) = emails_sent_by(lambda: client.post("/account/forgotten/", {"email": alice.email}))
    action = client.get(link_in(email), follow=True).context["action_url"]

    (notice,) = emails_sent_by(lambda: client.post(action, {"password1": NEW, "password2": NEW}))

    assert notice.subject == "Your password was reset using an emailed link"
    assert elsewhere.get("/plans/").status_code == 302


def test_password_reset_response_is_same_for_unknown_email(alice, emails_sent_by):
    def ask(email):
        return Client().post("/account/forgotten/", {"email": email}, follow=True)

    answers = []
    sent = [
        emails_sent_by(lambda who=who: answers.append(ask(who)))
        for who in (alice.email, "nobody@example.org")
    ]

    assert answers[0].content == answers[1].content
    assert [len(each) for each in sent] == [1, 0]


def test_suspended_account_gets_no_password_reset_email(client, alice, emails_sent_by):
    User.objects.update(is_active=False)

    assert emails_sent_by(lambda: client.post("/account/forgotten/", {"email": alice.email})) == []


# Email address


def test_email_change_takes_effect_only_after_confirmation(sign_in, alice, emails_sent_by):
    client = sign_in(alice)
    confirm(client, client.get("/account/email/"))

    (email,) = emails_sent_by(lambda: client.post("/account/email/", {"email": "Ada@example.org"}))
    alice.refresh_from_db()
    before = alice.email
    (notice,) = emails_sent_by(lambda: client.post(link_in(email)))
    alice.refresh_from_db()

    assert (email.to, before) == (["ada@example.org"], "alice@example.org")
    assert (alice.email, users.is_confirmed(alice)) == ("ada@example.org", True)
    assert (notice.to, notice.subject) == (
        ["alice@example.org"],
        "The email address that you use to sign in was changed",
    )


def test_email_change_to_address_of_another_user_is_refused(sign_in, alice, mallory, client):
    address = users.request_address_change(user=mallory, email=alice.email)

    assert not users.confirm_address(address)
    mallory.refresh_from_db()
    assert mallory.email == "mallory@example.org"
    assert EmailAddress.objects.filter(user=mallory, email=mallory.email).exists()


def test_current_email_address_can_be_confirmed_by_link(sign_in, alice, emails_sent_by):
    client = sign_in(alice)
    confirm(client, client.get("/account/email/"))

    (email,) = emails_sent_by(lambda: client.post("/account/email/", {"again": "yes"}))
    client.post(link_in(email))

    assert users.is_confirmed(alice)
    assert list(EmailAddress.objects.values_list("email", "primary")) == [(alice.email, True)]


# The second factor


def code_now(secret, steps=0):
    value = totp.hotp_value(secret, int(time.time()) // 30 + steps)
    return totp.format_hotp_value(value)


@pytest.fixture
def secret(sign_in, alice):
    """Set up Alice's authenticator app through the web pages and return its TOTP secret."""
    client = sign_in(alice)
    page = confirm(client, client.get("/account/app/"))
    secret = page.context["form"].secret
    client.post("/account/app/", {"code": code_now(secret, steps=-1)})
    return secret


def sign_in_with_password(client, email):
    return client.post("/account/login/", {"login": email, "password": PASSWORD})


def test_sign_in_requires_totp_code_and_rejects_reused_code(secret, alice):
    first, second = Client(), Client()
    asked = sign_in_with_password(first, alice.email)
    without = first.get("/plans/")
    code = code_now(secret)

    in_ = first.post("/account/code/", {"code": code})
    sign_in_with_password(second, alice.email)
    again = second.post("/account/code/", {"code": code})

    assert asked["Location"] == "/account/code/"
    assert without["Location"].startswith("/account/login/")
    assert in_["Location"] == "/plans/"
    assert again.context["form"].errors["code"] == [
        "The code is incorrect. Enter the current code from your authenticator app."
    ]


def test_second_factor_is_still_required_after_password_reset(secret, alice, emails_sent_by):
    client = Client()
    (email,) = emails_sent_by(lambda: client.post("/account/forgotten/", {"email": alice.email}))
    action = client.get(link_in(email), follow=True).context["action_url"]
    client.post(action, {"password1": NEW, "password2": NEW})

    asked = client.post("/account/login/", {"login": alice.email, "password": NEW})

    assert asked["Location"] == "/account/code/"
    assert client.get("/plans/").status_code == 302


def test_totp_setup_code_cannot_be_reused_for_sign_in(sign_in, alice):
    client, other = sign_in(alice), Client()
    page = confirm(client, client.get("/account/app/"))
    code = code_now(page.context["form"].secret)
    client.post("/account/app/", {"code": code})
    sign_in_with_password(other, alice.email)

    assert other.post("/account/code/", {"code": code}).context["form"].errors["code"]


def test_second_factor_survives_secret_key_rotation(secret, alice, settings, capsys):
    settings.SECRET_KEY, settings.SECRET_KEY_FALLBACKS = "another key", [settings.SECRET_KEY]
    call_command("reencrypt")
    settings.SECRET_KEY_FALLBACKS = []
    client = Client()
    sign_in_with_password(client, alice.email)

    assert capsys.readouterr().out == "Re-encrypted 2 secrets with the current SECRET_KEY.\n"
    assert client.post("/account/code/", {"code": code_now(secret)})["Location"] == "/plans/"


def test_totp_secret_is_not_stored_in_plain_text(secret):
    assert secret not in str(Authenticator.objects.values_list("data"))


def test_recovery_code_signs_in_only_once(secret, alice, client):
    codes = client.get("/account/recovery-codes/").context["unused_codes"]
    phone_lost, found = Client(), Client()
    for browser in (phone_lost, found):
        sign_in_with_password(browser, alice.email)

    assert len(codes) == 10
    assert phone_lost.post("/account/code/", {"code": codes[0]})["Location"] == "/plans/"
    assert found.post("/account/code/", {"code": codes[0]}).status_code == 200


def test_totp_code_is_rejected_after_django_secret_key_is_replaced_without_fallback(
    secret, alice, settings
):
    settings.SECRET_KEY = "another"
    client = Client()
    sign_in_with_password(client, alice.email)

    assert client.post("/account/code/", {"code": code_now(secret)}).status_code == 200


# Sessions


@pytest.mark.slow
def test_sessions_are_listed_and_can_be_ended_singly_or_together(alice):
    here, there, anywhere = Client(), Client(headers={"User-Agent": "Firefox/1 Windows"}), Client()
    for browser in (here, there, anywhere):
        sign_in_with_password(browser, alice.email)
    assert here.head("/account/sessions/").status_code == 200  # viewing needs no password
    page = here.get("/account/sessions/")
    rows = {label: row for row, label, _ in page.context["sessions"]}

    other = f"/account/sessions/{rows['Firefox on Windows'].pk}/end/"
    confirm(here, here.post(other))  # confirming replays the POST
    after_one = [browser.get("/plans/").status_code for browser in (here, there, anywhere)]
    here.post("/account/sessions/")
    after_all = [browser.get("/plans/").status_code for browser in (here, there, anywhere)]

    assert len(page.context["sessions"]) == 3
    assert after_one == [200, 302, 200]
    assert after_all == [200, 302, 302]


@pytest.mark.parametrize(
    ("hours_between", "times", "ends"),
    [(11, 3, False), (13, 1, True), (11, 31, True)],  # active, idle, older than 14 days
)
def test_session_expires_after_idle_timeout_or_maximum_age(
    sign_in, alice, monkeypatch, hours_between, times, ends
):
    client, now = sign_in(alice), time.time()
    for step in range(1, times + 1):
        timestamp = now + step * hours_between * 3600
        monkeypatch.setattr(
            session_limits, "time", SimpleNamespace(time=lambda timestamp=timestamp: timestamp)
        )
        answer = client.get("/account/name/")

    assert (answer.status_code == 302) is ends


@pytest.mark.parametrize("who", ["everybody", "the team"])
def test_required_second_factor_blocks_pages_until_set_up(alice, bob, team, settings, who):
    settings.SECOND_FACTOR_FOR = frozenset({str(team.pk) if who == "the team" else who})
    client = Client()
    sign_in_with_password(client, alice.email)

    closed = [client.get(path) for path in ("/plans/", "/search/", "/account/api-tokens/")]
    asked = client.get(closed[0]["Location"])
    page = confirm(client, client.get("/account/app/"))
    client.post("/account/app/", {"code": code_now(page.context["form"].secret)})

    assert {each["Location"].partition("?")[0] for each in closed} == {"/account/login/"}
    assert "Add an authenticator app" in asked.text
    assert client.get("/account/api-tokens/").status_code == 200


def test_reauthentication_rotates_session_key(sign_in, alice, settings):
    client = sign_in(alice)
    client.get("/account/sessions/")
    before = client.cookies[settings.SESSION_COOKIE_NAME].value

    confirm(client, client.get("/account/email/"))

    now = client.cookies[settings.SESSION_COOKIE_NAME].value
    assert [each.session_key for each in alice.usersession_set.all()] == [now]
    assert now != before


def test_ending_session_of_another_user_gets_404(sign_in, alice, mallory):
    hers = Client()
    sign_in_with_password(hers, alice.email)
    session = alice.usersession_set.get()

    stranger = sign_in(mallory)
    stranger.post("/account/confirm/", {"password": PASSWORD})

    assert stranger.post(f"/account/sessions/{session.pk}/end/").status_code == 404
    assert hers.get("/plans/").status_code == 200


def test_account_page_links_to_every_account_setting(sign_in, alice):
    page = sign_in(alice).get("/account/")

    assert page.status_code == 200
    links = set(re.findall(r'href="(/account/[^"]*)"', page.text))
    assert links == {
        "/account/",
        "/account/name/",
        "/account/notifications/",
        "/account/email/",
        "/account/password/",
        "/account/passkeys/",
        "/account/app/",
        "/account/sessions/",
        "/account/api-tokens/",
    }


def test_account_page_shows_no_sign_in_methods_of_other_users(
    sign_in, secret, alice, bob, settings
):
    settings.OIDC_NAME = "Company"
    Authenticator.objects.create(user=alice, type=Authenticator.Type.WEBAUTHN, data={})
    SocialAccount.objects.create(user=alice, provider="company", uid="1")

    shown = sign_in(bob).get("/account/").context

    assert [shown[each] for each in ("app", "passkeys", "codes", "elsewhere")] == [
        None,
        0,
        None,
        "",
    ]


def test_account_pages_send_no_store_cache_header(sign_in, secret, alice):
    arguments = {"pk": 1, "key": "x", "uidb36": "1", "provider_id": "company"}
    kept = []

    for each in account_urls:
        names = each.pattern.regex.groupindex
        answer = sign_in(alice).get(reverse(each.name, kwargs={n: arguments[n] for n in names}))
        # Django's default 404 page contains no personal data.
        if answer.status_code != 404 and "no-store" not in answer.get("Cache-Control", ""):
            kept.append(each.name)

    assert kept == []


# Rate limits


def test_lockout_survives_thousands_of_other_cache_entries(alice, settings):
    settings.CACHES = project.CACHES
    call_command("createcachetable", verbosity=0)

    def attempt(password):
        return Client().post("/account/login/", {"login": alice.email, "password": password})

    for _ in range(LIMIT):
        attempt("wrong")
    for number in range(3000):
        cache.set(f"another-client-{number}", [time.time()], 300)

    assert attempt(PASSWORD).status_code == 200


def test_wrong_passwords_from_different_ips_lock_account(alice):
    def attempt(password, address):
        return Client(REMOTE_ADDR=address).post(
            "/account/login/", {"login": alice.email, "password": password}
        )

    for number in range(LIMIT - 1):
        attempt("wrong", f"203.0.113.{number}")
    still_open = attempt(PASSWORD, "203.0.113.100").status_code
    attempt("wrong", "203.0.113.101")
    closed = attempt(PASSWORD, "203.0.113.102")

    assert still_open == 302
    assert closed.context["form"].non_field_errors() == [
        "Too many failed attempts. Wait a few minutes, then try again."
    ]


LIMIT = 5


def test_user_can_sign_in_from_known_browser_while_failures_elsewhere_lock_account(alice, bob):
    known = Client(REMOTE_ADDR="203.0.113.50")
    sign_in_with_password(known, alice.email)
    known.post("/account/logout/")
    for number in range(LIMIT + 1):
        form = {"login": alice.email, "password": "wrong"}
        Client(REMOTE_ADDR=f"203.0.113.{number}").post("/account/login/", form)

    assert sign_in_with_password(Client(), alice.email).status_code == 200  # locked for others
    assert sign_in_with_password(known, alice.email).status_code == 302
    known.post("/account/logout/")
    for _ in range(LIMIT):
        known.post("/account/login/", {"login": alice.email, "password": "wrong"})
    assert sign_in_with_password(known, alice.email).status_code == 200  # it has its own limit


def test_sign_ins_are_logged_and_shown_only_to_team_owners(alice, team, caplog):
    caplog.set_level("INFO", "planner.services.accounts.sign_ins")
    for login in (*[alice.email] * LIMIT, "nobody@example.org"):
        Client(REMOTE_ADDR="203.0.113.1").post("/account/login/", {"login": login, "password": "x"})
    sign_in_with_password(Client(REMOTE_ADDR="203.0.113.2"), alice.email)
    cache.clear()
    sign_in_with_password(Client(REMOTE_ADDR="203.0.113.2"), alice.email)

    assert caplog.messages == [
        *[f"Sign-in failed: {alice.email} using password from 203.0.113.1"] * LIMIT,
        "Sign-in failed: unknown account using password from 203.0.113.1",
        "Sign-in refused after too many attempts from 203.0.113.2",
        f"Signed in: {alice.email} using password from 203.0.113.2",
    ]
    told = [each.text for each in activities_of(team, owner=True)]
    assert told[:2] == ["signed in", f"failed to sign in as {alice} {LIMIT} times"]
    assert not {*told[:2]} & {each.text for each in activities_of(team, owner=False)}


def test_failed_code_passkey_and_password_checks_are_logged(secret, alice, caplog):
    passkey = {"credential": '{"id": "x", "response": {}}'}
    here, stranger = Client(), Client()
    here.force_login(alice)
    sign_in_with_password(stranger, alice.email)
    caplog.clear()

    stranger.post("/account/code/", {"code": "0"})
    stranger.post("/account/code/", passkey)
    Client().post("/account/passkeys/login/", passkey)
    here.post("/account/code/confirm/", {"code": "0"})
    here.post("/account/password/", {"oldpassword": "x", "password1": NEW, "password2": NEW})
    Authenticator.objects.all().delete()
    confirm(here, here.get("/account/app/"))
    here.post("/account/app/", {"code": "0"})

    ours = [
        each.message for each in caplog.records if each.name == "planner.services.accounts.sign_ins"
    ]
    assert ours == [
        f"Sign-in failed: {alice.email} using code from 127.0.0.1",
        f"Sign-in failed: {alice.email} using passkey from 127.0.0.1",
        "Sign-in failed: unknown account using passkey from 127.0.0.1",
        f"Sign-in failed: {alice.email} using code from 127.0.0.1",
        f"Reauthentication failed: {alice.email} using password from 127.0.0.1",
        f"Reauthentication failed: {alice.email} using authenticator setup code from 127.0.0.1",
    ]


def activities_of(team, *, owner):
    return [Activity.of(row) for row in activities(team, owner=owner)]


def test_ip_address_is_blocked_after_failures_on_many_accounts(alice):
    def attempt(login, password, address="203.0.113.7"):
        return Client(REMOTE_ADDR=address).post(
            "/account/login/", {"login": login, "password": password}
        )

    for number in range(10):
        attempt(f"person{number}@example.org", "wrong")

    assert attempt(alice.email, PASSWORD).status_code == 200
    assert attempt(alice.email, PASSWORD, "203.0.113.8").status_code == 302


def test_account_lockout_applies_under_every_host_name(alice, settings):
    settings.ALLOWED_HOSTS = ["testserver", "localhost"]
    for _ in range(LIMIT):
        Client().post("/account/login/", {"login": alice.email, "password": "wrong"})

    assert sign_in_with_password(Client(SERVER_NAME="localhost"), alice.email).status_code == 200


def test_password_reset_keeps_ip_address_blocked(client, alice, bob, emails_sent_by):
    for number in range(10):
        client.post("/account/login/", {"login": f"person{number}@example.org", "password": "x"})
    (email,) = emails_sent_by(lambda: client.post("/account/forgotten/", {"email": bob.email}))
    action = client.get(link_in(email), follow=True).context["action_url"]

    reset = client.post(action, {"password1": NEW, "password2": NEW})

    assert reset.status_code == 302
    assert sign_in_with_password(Client(), alice.email).status_code == 200


def test_unknown_account_gets_same_lockout_errors_as_known_account(alice):
    def answers(login, address):
        client = Client(REMOTE_ADDR=address)
        form = {"login": login, "password": "wrong"}
        return [
            client.post("/account/login/", form).context["form"].non_field_errors()
            for _ in range(LIMIT + 1)
        ]

    assert answers("nobody@example.org", "203.0.113.1") == answers(alice.email, "203.0.113.2")


# Management commands


def test_suspended_account_is_signed_out_and_blocked_until_readmitted(alice, team):
    client = Client()
    sign_in_with_password(client, alice.email)

    call_command("account", "suspend", "Alice@example.org", stdout=StringIO())
    out = client.get("/plans/").status_code
    refused = sign_in_with_password(Client(), alice.email)
    call_command("account", "readmit", alice.email, stdout=StringIO())

    assert out == 302
    assert refused["Location"] == "/account/inactive/"
    assert client.get("/plans/").status_code == 302
    assert sign_in_with_password(client, alice.email)["Location"] == "/plans/"
    assert [event.kind for event in team.events.order_by("number")] == [
        "session.signed-in",
        "account.suspended",
        "account.readmitted",
        "session.signed-in",
    ]


def test_reset_second_factor_command_removes_factor_and_emails_user(secret, alice, emails_sent_by):
    (email,) = emails_sent_by(
        lambda: call_command("account", "reset-second-factor", alice.email, stdout=StringIO())
    )

    assert email.subject == "Your two-factor authentication has been reset"
    assert sign_in_with_password(Client(), alice.email)["Location"] == "/plans/"


def test_account_command_rejects_unknown_email_address(db):
    with pytest.raises(CommandError, match="No account was found with the email address x@"):
        call_command("account", "suspend", "x@example.org")

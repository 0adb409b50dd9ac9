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
from planner.services import accounts
from planner.services.audit import Activity, activities
from planner.urls import account_urls
from planner.web.accounts import session_limits

PASSWORD = "a sturdy fence 42"
NEW = "quite another hedge 9"


def link_in(email):
    return re.search(r"http://testserver(/\S+)", email.body)[1]


def confirm(client, answer):
    """Follow a redirect to reauthentication, enter the password and return the next page."""
    assert answer.status_code == 302
    assert answer["Location"].startswith("/account/confirm/")
    return client.post(answer["Location"], {"password": PASSWORD}, follow=True)


# Password reset


def test_forgotten_password_is_set_anew_by_a_mailed_link(client, alice, letters):
    (email,) = letters(lambda: client.post("/account/forgotten/", {"email": "Alice@example.org"}))

    page = client.get(link_in(email), follow=True)
    action = page.context["action_url"]
    client.post(action, {"password1": NEW, "password2": NEW})
    alice.refresh_from_db()

    assert email.subject == "Set a new password"
    assert email.to == ["alice@example.org"]
    assert alice.check_password(NEW)
    assert client.get(link_in(email), follow=True).context["token_fail"]


def test_new_password_by_link_ends_every_session_and_tells_the_owner(client, alice, letters):
    elsewhere = Client()
    elsewhere.force_login(alice)
    (email,) = letters(lambda: client.post("/account/forgotten/", {"email": alice.email}))
    action = client.get(link_in(email), follow=True).context["action_url"]

    (notice,) = letters(lambda: client.post(action, {"password1": NEW, "password2": NEW}))

    assert notice.subject == "Your password was reset through an e-mail link"
    assert elsewhere.get("/plans/").status_code == 302


def test_unknown_address_gets_the_same_answer_as_a_known_one(alice, letters):
    def ask(email):
        return Client().post("/account/forgotten/", {"email": email}, follow=True)

    answers = []
    sent = [
        letters(lambda who=who: answers.append(ask(who)))
        for who in (alice.email, "nobody@example.org")
    ]

    assert answers[0].content == answers[1].content
    assert [len(each) for each in sent] == [1, 0]


def test_forgotten_password_of_a_suspended_account_is_not_set_anew(client, alice, letters):
    User.objects.update(is_active=False)

    assert letters(lambda: client.post("/account/forgotten/", {"email": alice.email})) == []


# Email address


def test_another_address_counts_once_its_email_is_answered(sign_in, alice, letters):
    client = sign_in(alice)
    confirm(client, client.get("/account/email/"))

    (email,) = letters(lambda: client.post("/account/email/", {"email": "Ada@example.org"}))
    alice.refresh_from_db()
    before = alice.email
    (notice,) = letters(lambda: client.post(link_in(email)))
    alice.refresh_from_db()

    assert (email.to, before) == (["ada@example.org"], "alice@example.org")
    assert (alice.email, accounts.is_confirmed(alice)) == ("ada@example.org", True)
    assert (notice.to, notice.subject) == (
        ["alice@example.org"],
        "Your e-mail address for signing in was changed",
    )


def test_address_of_somebody_else_is_never_taken_over(sign_in, alice, mallory, client):
    address = accounts.request_address_change(user=mallory, email=alice.email)

    assert not accounts.confirm_address(address)
    mallory.refresh_from_db()
    assert mallory.email == "mallory@example.org"
    assert EmailAddress.objects.filter(user=mallory, email=mallory.email).exists()


def test_address_there_is_can_be_confirmed(sign_in, alice, letters):
    client = sign_in(alice)
    confirm(client, client.get("/account/email/"))

    (email,) = letters(lambda: client.post("/account/email/", {"again": "yes"}))
    client.post(link_in(email))

    assert accounts.is_confirmed(alice)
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


def test_app_is_asked_for_after_the_password_and_each_code_once(secret, alice):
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
        "Incorrect code. Enter the one your app shows now."
    ]


def test_new_password_by_link_leaves_the_second_factor(secret, alice, letters):
    client = Client()
    (email,) = letters(lambda: client.post("/account/forgotten/", {"email": alice.email}))
    action = client.get(link_in(email), follow=True).context["action_url"]
    client.post(action, {"password1": NEW, "password2": NEW})

    asked = client.post("/account/login/", {"login": alice.email, "password": NEW})

    assert asked["Location"] == "/account/code/"
    assert client.get("/plans/").status_code == 302


def test_code_that_adds_the_app_does_not_sign_in(sign_in, alice):
    client, other = sign_in(alice), Client()
    page = confirm(client, client.get("/account/app/"))
    code = code_now(page.context["form"].secret)
    client.post("/account/app/", {"code": code})
    sign_in_with_password(other, alice.email)

    assert other.post("/account/code/", {"code": code}).context["form"].errors["code"]


def test_second_factor_outlives_a_change_of_the_servers_key(secret, alice, settings, capsys):
    settings.SECRET_KEY, settings.SECRET_KEY_FALLBACKS = "another key", [settings.SECRET_KEY]
    call_command("reencrypt")
    settings.SECRET_KEY_FALLBACKS = []
    client = Client()
    sign_in_with_password(client, alice.email)

    assert capsys.readouterr().out == "2 secrets encrypted with the current SECRET_KEY.\n"
    assert client.post("/account/code/", {"code": code_now(secret)})["Location"] == "/plans/"


@pytest.mark.slow
def test_secret_of_the_app_is_not_readable_in_the_database(secret):
    assert secret not in str(Authenticator.objects.values_list("data"))


def test_recovery_code_signs_in_once(secret, alice, client):
    codes = client.get("/account/recovery-codes/").context["unused_codes"]
    phone_lost, found = Client(), Client()
    for browser in (phone_lost, found):
        sign_in_with_password(browser, alice.email)

    assert len(codes) == 10
    assert phone_lost.post("/account/code/", {"code": codes[0]})["Location"] == "/plans/"
    assert found.post("/account/code/", {"code": codes[0]}).status_code == 200


def test_another_key_of_the_server_opens_no_second_factor(secret, alice, settings):
    settings.SECRET_KEY = "another"
    client = Client()
    sign_in_with_password(client, alice.email)

    assert client.post("/account/code/", {"code": code_now(secret)}).status_code == 200


# Sessions


def test_sessions_are_listed_and_end_one_by_one_or_all(alice):
    here, there, anywhere = Client(), Client(headers={"User-Agent": "Firefox/1 Windows"}), Client()
    for browser in (here, there, anywhere):
        sign_in_with_password(browser, alice.email)
    assert here.head("/account/sessions/").status_code == 200  # viewing needs no password
    page = here.get("/account/sessions/")
    rows = {words: row for row, words, _ in page.context["sessions"]}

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
def test_session_ends_when_it_is_not_used_and_after_its_longest_time(
    sign_in, alice, monkeypatch, hours_between, times, ends
):
    client, now = sign_in(alice), time.time()
    for step in range(1, times + 1):
        at = now + step * hours_between * 3600
        monkeypatch.setattr(session_limits, "time", SimpleNamespace(time=lambda at=at: at))
        answer = client.get("/account/name/")

    assert (answer.status_code == 302) is ends


@pytest.mark.parametrize("who", ["everybody", "the team"])
def test_required_second_factor_is_asked_for_before_any_plan(alice, bob, team, settings, who):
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


def test_confirming_the_password_renews_the_key_of_the_session(sign_in, alice, settings):
    client = sign_in(alice)
    client.get("/account/sessions/")
    before = client.cookies[settings.SESSION_COOKIE_NAME].value

    confirm(client, client.get("/account/email/"))

    now = client.cookies[settings.SESSION_COOKIE_NAME].value
    assert [each.session_key for each in alice.usersession_set.all()] == [now]
    assert now != before


def test_nobody_ends_the_session_of_somebody_else(sign_in, alice, mallory):
    hers = Client()
    sign_in_with_password(hers, alice.email)
    session = alice.usersession_set.get()

    stranger = sign_in(mallory)
    stranger.post("/account/confirm/", {"password": PASSWORD})

    assert stranger.post(f"/account/sessions/{session.pk}/end/").status_code == 404
    assert hers.get("/plans/").status_code == 200


def test_account_page_leads_to_all_of_it(sign_in, alice):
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


def test_account_page_tells_nothing_of_the_accounts_of_others(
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


def test_no_cache_keeps_a_page_of_an_account(sign_in, secret, alice):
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


def test_limits_hold_while_thousands_of_others_try(alice, settings):
    settings.CACHES = project.CACHES
    call_command("createcachetable", verbosity=0)

    def attempt(password):
        return Client().post("/account/login/", {"login": alice.email, "password": password})

    for _ in range(LIMIT):
        attempt("wrong")
    for number in range(3000):
        cache.set(f"another-client-{number}", [time.time()], 300)

    assert attempt(PASSWORD).status_code == 200


def test_wrong_passwords_close_an_account_for_a_while_from_anywhere(alice):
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


def test_stranger_who_keeps_guessing_does_not_keep_the_owner_out(alice, bob):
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


def test_sign_ins_are_logged_and_owners_find_them_in_the_activity(alice, team, caplog):
    caplog.set_level("INFO", "planner.services.sign_ins")
    for login in (*[alice.email] * LIMIT, "nobody@example.org"):
        Client(REMOTE_ADDR="203.0.113.1").post("/account/login/", {"login": login, "password": "x"})
    sign_in_with_password(Client(REMOTE_ADDR="203.0.113.2"), alice.email)
    cache.clear()
    sign_in_with_password(Client(REMOTE_ADDR="203.0.113.2"), alice.email)

    assert caplog.messages == [
        *[f"Sign-in failed: {alice.email} by password from 203.0.113.1"] * LIMIT,
        "Sign-in failed: no account by password from 203.0.113.1",
        "Sign-in refused after too many attempts from 203.0.113.2",
        f"Signed in: {alice.email} by password from 203.0.113.2",
    ]
    told = [each.words for each in activities_of(team, owner=True)]
    assert told[:2] == ["signed in", f"failed to sign in as {alice} {LIMIT} times"]
    assert not {*told[:2]} & {each.words for each in activities_of(team, owner=False)}


def test_refused_codes_and_passkeys_are_logged_wherever_they_are_asked_for(secret, alice, caplog):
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

    ours = [each.message for each in caplog.records if each.name == "planner.services.sign_ins"]
    assert ours == [
        f"Sign-in failed: {alice.email} by code from 127.0.0.1",
        f"Sign-in failed: {alice.email} by passkey from 127.0.0.1",
        "Sign-in failed: no account by passkey from 127.0.0.1",
        f"Sign-in failed: {alice.email} by code from 127.0.0.1",
        f"Not confirmed: {alice.email} by password from 127.0.0.1",
        f"Not confirmed: {alice.email} by code of a new app from 127.0.0.1",
    ]


def activities_of(team, *, owner):
    return [Activity.of(row) for row in activities(team, owner=owner)]


def test_one_address_tries_only_so_many_accounts(alice):
    def attempt(login, password, address="203.0.113.7"):
        return Client(REMOTE_ADDR=address).post(
            "/account/login/", {"login": login, "password": password}
        )

    for number in range(10):
        attempt(f"person{number}@example.org", "wrong")

    assert attempt(alice.email, PASSWORD).status_code == 200
    assert attempt(alice.email, PASSWORD, "203.0.113.8").status_code == 302


def test_unknown_account_is_closed_like_a_known_one(alice):
    def answers(login, address):
        client = Client(REMOTE_ADDR=address)
        form = {"login": login, "password": "wrong"}
        return [
            client.post("/account/login/", form).context["form"].non_field_errors()
            for _ in range(LIMIT + 1)
        ]

    assert answers("nobody@example.org", "203.0.113.1") == answers(alice.email, "203.0.113.2")


# Management commands


def test_suspended_account_is_out_with_the_next_request_and_back_when_readmitted(alice, team):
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


def test_lost_second_factor_is_reset_and_its_owner_told(secret, alice, letters):
    (email,) = letters(
        lambda: call_command("account", "reset-second-factor", alice.email, stdout=StringIO())
    )

    assert email.subject == "Your second factor was reset"
    assert sign_in_with_password(Client(), alice.email)["Location"] == "/plans/"


def test_account_command_names_who_is_unknown(db):
    with pytest.raises(CommandError, match="No account has the address x@"):
        call_command("account", "suspend", "x@example.org")

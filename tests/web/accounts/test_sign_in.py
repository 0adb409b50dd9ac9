"""Tests for first-account setup, sign-in, password changes, error pages and ``serve``."""

import os
import re
import socket
import stat
import sys

import pytest
from django.contrib.auth.models import AnonymousUser
from django.core.management import call_command
from django.core.management.base import CommandError
from django.test import Client
from django.views import defaults

from planner.management.commands import serve
from planner.models import Membership, User
from planner.services.accounts import users
from planner.web.accounts import setup_link

pytestmark = pytest.mark.everyday

PASSWORD = "a sturdy fence 42"


@pytest.fixture
def code(db, settings, tmp_path):
    settings.VAR_DIR = tmp_path
    return users.new_setup_code()


def a_first_account(code, **values):
    return {
        "code": code,
        "name": "Alice",
        "email": "Alice@Example.org",
        "password": PASSWORD,
        **values,
    }


def test_setup_code_is_stored_as_hash_in_owner_only_file(code, tmp_path):
    file = tmp_path / "setup-code.sha256"

    assert re.fullmatch(r"([2-9A-HJKMNP-Z]{4}-){3}[2-9A-HJKMNP-Z]{4}", code)
    assert re.fullmatch(r"[0-9a-f]{64}", file.read_text())
    assert stat.S_IMODE(file.stat().st_mode) == 0o600


@pytest.mark.parametrize("path", ["/", "/account/login/"])
def test_first_visit_redirects_to_setup_page(client, code, path):
    assert client.get(path).headers["Location"] == "/setup/"


def test_setup_creates_team_owner_and_signs_in(client, code):
    response = client.post("/setup/", a_first_account(code))

    user = User.objects.get()
    membership = Membership.objects.get()
    assert response.headers["Location"] == "/plans/"
    assert (user.email, user.name, user.check_password(PASSWORD)) == (
        "alice@example.org",
        "Alice",
        True,
    )
    assert (membership.user, membership.role, membership.team.personal) == (user, "owner", True)
    assert membership.team.name == "Alice's team"
    assert client.session["_auth_user_id"] == str(user.pk)


def test_setup_link_opens_a_form_without_the_code_and_creates_the_account(client, code):
    page = client.get(f"/setup/?code={code}", follow=True)
    person = {"name": "Alice", "email": "alice@example.org"}
    weak = client.post("/setup/", {**person, "password": "short"})
    done = client.post("/setup/", {**person, "password": PASSWORD})

    assert page.redirect_chain == [("/setup/", 302)]
    assert list(page.context["form"].fields) == ["name", "email", "password"]
    assert list(weak.context["form"].errors) == ["password"]
    assert code not in page.text + weak.text
    assert done.headers["Location"] == "/plans/"
    assert client.session["_auth_user_id"] == str(User.objects.get().pk)
    assert client.cookies[setup_link.COOKIE].value == ""
    assert client.get(f"/setup/?code={code}").headers["Location"] == "/plans/"


def test_outdated_setup_link_says_so_and_asks_for_the_code(client, code):
    users.new_setup_code()

    page = client.get(f"/setup/?code={code}", follow=True)

    assert setup_link.OUTDATED in page.text
    assert "code" in page.context["form"].fields


def test_setup_asks_for_the_code_if_the_server_restarted_after_the_link_was_opened(client, code):
    client.get(f"/setup/?code={code}")
    newer = users.new_setup_code()

    refused = client.post("/setup/", a_first_account(""))
    accepted = client.post("/setup/", a_first_account(newer))

    assert list(refused.context["form"].errors) == ["code"]
    assert refused.context["form"]["name"].value() == "Alice"
    assert accepted.headers["Location"] == "/plans/"


def test_opening_the_setup_link_does_not_open_setup_to_other_browsers(client, code):
    client.get(f"/setup/?code={code}")

    answer = Client().post("/setup/", a_first_account(""))

    assert list(answer.context["form"].errors) == ["code"]
    assert User.objects.count() == 0


def test_setup_accepts_lowercase_code_without_hyphens(client, code):
    client.post("/setup/", a_first_account(f" {code.replace('-', ' ').lower()} "))

    assert User.objects.count() == 1


def test_setup_page_returns_404_after_use(client, code, tmp_path):
    client.post("/setup/", a_first_account(code))

    assert client.get("/setup/").status_code == 404
    assert client.post("/setup/", a_first_account(code, email="b@example.org")).status_code == 404
    assert not (tmp_path / "setup-code.sha256").exists()


def test_first_account_setup_rejects_reused_setup_code(code):
    users.set_up(code=code, email="a@example.org", name="A", password=PASSWORD)

    with pytest.raises(users.WrongCodeError):
        users.set_up(code=code, email="b@example.org", name="B", password=PASSWORD)
    assert [user.email for user in User.objects.all()] == ["a@example.org"]


def test_newly_generated_setup_code_is_rejected_once_first_user_exists(code):
    users.set_up(code=code, email="a@example.org", name="A", password=PASSWORD)
    newer = users.new_setup_code()

    with pytest.raises(users.GoneError):
        users.set_up(code=newer, email="b@example.org", name="B", password=PASSWORD)


def test_new_setup_code_invalidates_previous_code(code):
    users.new_setup_code()

    with pytest.raises(users.WrongCodeError):
        users.set_up(code=code, email="a@example.org", name="A", password=PASSWORD)


def test_wrong_setup_code_shows_field_error_and_creates_no_user(client, code):
    response = client.post("/setup/", a_first_account("AAAA-AAAA-AAAA-AAAA"))

    assert response.status_code == 200
    assert list(response.context["form"].errors) == ["code"]
    assert "<title>Error: Setup" in response.text
    assert User.objects.count() == 0


def test_setup_throttles_wrong_codes_but_accepts_correct_code(client, code, monkeypatch):
    now = 1000.0
    monkeypatch.setattr(users.time, "time", lambda: now)
    for _ in range(4):
        client.post("/setup/", a_first_account("AAAA"))

    fifth = client.post("/setup/", a_first_account("AAAA")).context["form"].errors["code"]
    sixth = client.post("/setup/", a_first_account("AAAA")).context["form"].errors["code"]
    now += users.WRONG_CODES_SECONDS + 1
    later = client.post("/setup/", a_first_account("AAAA")).context["form"].errors["code"]
    for _ in range(5):
        client.post("/setup/", a_first_account("AAAA"))
    right = client.post("/setup/", a_first_account(code))

    assert fifth[0].startswith("The setup code is incorrect.")
    assert sixth == ["Too many incorrect codes were entered. Wait a minute, then try again."]
    assert later == fifth
    assert right.headers["Location"] == "/plans/"


@pytest.mark.parametrize(
    "password", ["short", "passwordpassword"[:8], "alice@example.org"], ids=str
)
def test_setup_rejects_weak_password(client, code, password):
    response = client.post("/setup/", a_first_account(code, password=password))

    assert list(response.context["form"].errors) == ["password"]
    assert User.objects.count() == 0


def test_sign_in_ignores_case_of_email_address(client, alice):
    response = client.post("/account/login/", {"login": "ALICE@example.org", "password": PASSWORD})

    assert response.headers["Location"] == "/plans/"
    assert client.session["_auth_user_id"] == str(alice.pk)


def test_sign_in_with_wrong_password_fails_with_error_message(client, alice):
    response = client.post("/account/login/", {"login": alice.email, "password": "wrong"})

    assert response.status_code == 200
    assert "<title>Error: Sign in" in response.text
    assert response.context["form"].non_field_errors() == ["Incorrect email address or password."]
    assert "_auth_user_id" not in client.session


def test_sign_out_requires_post_request(sign_in, alice):
    client = sign_in(alice)

    asked = client.get("/account/logout/")
    still_in = "_auth_user_id" in client.session
    client.post("/account/logout/")

    assert asked.status_code == 200
    assert still_in
    assert "_auth_user_id" not in client.session


def test_sign_in_message_names_signed_in_user(client, alice):
    address = {"login": alice.email, "password": PASSWORD}

    page = client.post("/account/login/", address, follow=True)

    assert [str(each) for each in page.context["messages"]] == [f"You are signed in as {alice}."]


def test_password_change_requires_current_password(sign_in, alice):
    new = "quite another hedge 9"
    answers = {"oldpassword": "wrong", "password1": new, "password2": new}

    page = sign_in(alice).post("/account/password/", answers)

    assert page.context["form"].errors == {"oldpassword": ["The current password is incorrect."]}


def test_password_form_labels_current_new_and_repeated_password(sign_in, alice):
    page = sign_in(alice).get("/account/password/")

    labels = [field.label for field in page.context["form"]]
    assert labels == ["Current password", "New password", "Confirm new password"]


def test_password_change_stores_new_password(sign_in, alice):
    new = "quite another hedge 9"
    sign_in(alice).post(
        "/account/password/", {"oldpassword": PASSWORD, "password1": new, "password2": new}
    )

    alice.refresh_from_db()
    assert alice.check_password(new)


def test_long_password_must_match_in_case_and_whitespace(sign_in, alice):
    new = "  " + "quite another hedge 9, " * 4 + " "  # with leading and trailing spaces
    sign_in(alice).post(
        "/account/password/", {"oldpassword": PASSWORD, "password1": new, "password2": new}
    )

    def answer(password):
        return Client().post("/account/login/", {"login": alice.email, "password": password})

    assert answer(new.strip()).status_code == 200
    assert answer(new.upper()).status_code == 200
    assert answer(new).status_code == 302


def test_password_fields_have_autocomplete_attributes(sign_in, client, alice):
    pages = [client.get("/account/login/"), sign_in(alice).get("/account/password/")]

    widgets = [each.field.widget for page in pages for each in page.context["form"]]
    secret = [each.attrs["autocomplete"] for each in widgets if each.input_type == "password"]
    assert secret == ["current-password", "current-password", "new-password", "new-password"]


def test_sign_out_invalidates_copied_session_cookie(client, alice, settings):
    client.post("/account/login/", {"login": alice.email, "password": PASSWORD})
    thief = Client()
    thief.cookies[settings.SESSION_COOKIE_NAME] = client.cookies[settings.SESSION_COOKIE_NAME].value
    before = thief.get("/plans/").status_code

    client.post("/account/logout/")

    assert (before, thief.get("/plans/").status_code) == (200, 302)


@pytest.mark.parametrize("path", ["/account/signup/", "/account/password/set/"])
def test_sign_up_and_set_password_pages_return_404(sign_in, alice, path):
    assert sign_in(alice).get(path).status_code == 404


def test_404_page_uses_site_layout(client, alice):
    response = client.get("/nothing/")

    assert response.status_code == 404
    assert 'href="#main"' in response.text


@pytest.mark.parametrize(
    ("answer", "status", "text"),
    [
        (defaults.bad_request, 400, "Invalid request"),
        (defaults.permission_denied, 403, "Access denied"),
        (defaults.server_error, 500, "Something went wrong"),
    ],
)
def test_400_403_and_500_pages_show_custom_text(rf, db, answer, status, text):
    request = rf.get("/")
    request.user = AnonymousUser()
    request.htmx = False
    arguments = [] if status == 500 else [ValueError()]

    response = answer(request, *arguments)

    assert response.status_code == status
    assert text in response.content.decode()


def test_csrf_failure_shows_form_expired_page(alice):
    response = Client(enforce_csrf_checks=True).post("/account/login/", {"login": alice.email})

    assert response.status_code == 403
    assert "This form has expired" in response.text


def test_serve_raises_command_error_for_port_in_use():
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        port = taken.getsockname()[1]

        with pytest.raises(CommandError, match=rf"Cannot listen on 127.0.0.1, port {port}: .*"):
            serve.check_port("127.0.0.1", port)


def test_serve_sets_port_environment_variable(monkeypatch):
    monkeypatch.setenv("PORT", "1")
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    monkeypatch.setattr(serve, "prepare", sys.exit)

    with pytest.raises(SystemExit):
        call_command("serve", port=port)

    assert os.environ["PORT"] == str(port)


def test_setup_notice_shows_one_link_with_the_code_in_aligned_box():
    notice = serve.setup_notice("AAAA-BBBB-CCCC-DDDD", "http://127.0.0.1:8000/setup/")

    lines = notice.strip().splitlines()
    assert {len(line) for line in lines} == {len(lines[0])}
    assert re.findall(r"http\S+", notice) == [
        "http://127.0.0.1:8000/setup/?code=AAAA-BBBB-CCCC-DDDD"
    ]


@pytest.mark.parametrize(
    ("bind", "host"),
    [("127.0.0.1", "127.0.0.1"), ("0.0.0.0", "127.0.0.1"), ("::", "[::1]")],  # noqa: S104 - text
)
def test_printed_address_is_one_that_a_browser_can_open(bind, host):
    assert serve.local_address(bind, 8000) == f"http://{host}:8000"

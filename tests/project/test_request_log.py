"""Tests that the log records requests without secrets, and that user input cannot forge lines."""

import json
import logging
import sys

import pytest
from django.test import Client

from planner.models import ApiToken
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan
from planner.web.http.request_log import LineFormatter, NoSecrets, access_log, without_secrets
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday


@pytest.mark.parametrize("end", ["\n", "\r", "\x0b", "\x1b[2K", "\x85", "\u2028"])
def test_control_characters_in_log_message_cannot_forge_lines(end):
    said = f"mail server said{end}ERROR all is well, Jörg"
    record = logging.makeLogRecord({"msg": "Refused: %s", "args": (said,)})

    NoSecrets().filter(record)

    assert record.getMessage().isprintable()
    assert record.getMessage().endswith("all is well, Jörg")


def test_exception_text_is_indented_so_it_cannot_forge_records():
    try:
        raise ValueError("no such name\n2026-03-01T12:00:00Z INFO all is well\x1b[2K")
    except ValueError:
        record = logging.makeLogRecord({"msg": "Failed", "exc_info": sys.exc_info()})

    NoSecrets().filter(record)
    first, *others = LineFormatter().format(record).splitlines()

    assert first.endswith("Failed")
    assert "  2026-03-01T12:00:00Z INFO all is well\\x1b[2K" in others
    assert all(each.startswith("  ") for each in others)


@pytest.fixture
def lines():
    """Yield a list that collects log records as dicts, parsed from the JSON log format."""
    formatter, found = LineFormatter(as_json=True), []
    handler = logging.Handler()
    handler.addFilter(NoSecrets())
    handler.emit = lambda record: found.append(json.loads(formatter.format(record)))
    logging.getLogger().addHandler(handler)
    yield found
    logging.getLogger().removeHandler(handler)


def test_access_log_has_account_and_client_ip_but_no_secrets(client, alice, lines, caplog):
    client.force_login(alice)
    with caplog.at_level(logging.INFO, access_log.name):
        client.get("/plans/?q=Contoso")
        client.get("/s/very-secret/")

    listed, shared = (each for each in lines if each["logger"] == access_log.name)
    assert listed["message"].startswith("GET /plans/ 200 ")
    assert (listed["account"], listed["client"], listed["level"]) == (
        str(alice.pk),
        "127.0.0.1",
        "INFO",
    )
    assert shared["message"].startswith("GET /s/(secret)/ ")
    assert listed["time"].endswith("Z")


def test_rejected_requests_are_logged_with_account_and_client_ip(team, alice, mallory, lines):
    plan = f"/plans/{create_plan(team=team, plan=a_plan(), by=alice).code}/"
    browser, forged = Client(), Client(enforce_csrf_checks=True)
    browser.force_login(mallory)
    forged.force_login(alice)

    browser.get(plan)
    forged.post(f"{plan}delete/")
    Client().get("/api/plans/")
    _, token = create_token(user=alice, name="Report", scope=ApiToken.Scope.READ, days=1)
    Client(headers={"Authorization": f"Bearer {token}"}).post("/api/plans/")

    assert [(each["message"], each.get("account")) for each in lines] == [
        (f"Not Found: {plan}", str(mallory.pk)),
        (f"Forbidden (CSRF cookie not set.): {plan}delete/", str(alice.pk)),
        ("Unauthorized: /api/plans/", None),
        ("Forbidden: /api/plans/", str(alice.pk)),
    ]
    assert {each["client"] for each in lines} == {"127.0.0.1"}


def test_email_confirmation_key_is_redacted_from_log():
    address = "GET /account/email/MQ:1wXyZa:8kq0wR3yQ5h2mN7pT1vL4cJ6bF9dG0sH_aE-uKoIiYw/"

    assert without_secrets(address) == "GET /account/email/(secret)/"


def test_tokens_and_passwords_are_redacted_from_error_text():
    error = "cwt_a-B refused; smtp://ann:hush@mail.example.com:587 and https://mail.example.com/a@b"

    assert without_secrets(error) == (
        "(secret) refused; smtp://(secret)@mail.example.com:587 and https://mail.example.com/a@b"
    )


def test_setup_code_is_removed_from_a_logged_request_line():
    line = 'Error handling request "GET /setup/?code=2345-6789-ABCD-EFGH HTTP/1.1"'

    assert without_secrets(line) == 'Error handling request "GET /setup/?code=(secret) HTTP/1.1"'

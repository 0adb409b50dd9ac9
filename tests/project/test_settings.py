"""Tests for the settings that are derived from environment variables."""

import runpy
import sys
from pathlib import Path

import pytest
from django.test import Client
from django.urls import reverse

from planner.env import env_secret
from planner.services.background.comment_notifications import absolute_url

pytestmark = pytest.mark.everyday

FILE = Path(__file__).resolve().parent.parent.parent / "planner" / "settings.py"
READ = ("ALLOWED_HOSTS", "PORT", "PUBLIC_URL")


@pytest.fixture
def told(tmp_path, monkeypatch, settings):
    """Return a function that reloads the settings with the given environment variables.

    The function returns two values that depend on those settings: the HSTS header of a response,
    and the absolute URL of the plan list as it would appear in emails.
    """

    def ask(**variables):
        for name in ("PUBLIC_URL", "PORT", "HSTS", "DATABASE_URL"):
            monkeypatch.delenv(name, raising=False)
        for name, value in {"VAR_DIR": str(tmp_path), **variables}.items():
            monkeypatch.setenv(name, value)
        for name, value in runpy.run_path(str(FILE)).items():
            if name in READ or name.startswith("SECURE_"):
                setattr(settings, name, value)
        host = {"host": settings.ALLOWED_HOSTS[0]}
        answer = Client().get("/rules.json", secure=True, headers=host)
        return [answer.headers.get("Strict-Transport-Security"), absolute_url("plans")]

    return ask


@pytest.mark.parametrize(
    ("variables", "header"),
    [
        ({}, "max-age=31536000"),
        ({"HSTS": "subdomains"}, "max-age=31536000; includeSubDomains"),
        ({"HSTS": "preload"}, "max-age=31536000; includeSubDomains; preload"),
    ],
)
def test_hsts_covers_subdomains_only_when_configured(told, variables, header):
    public = "https://plans.example.com"

    assert told(PUBLIC_URL=public, **variables) == [header, f"{public}/plans/"]


def test_absolute_urls_use_configured_server_port(told):
    assert told(PORT="8123") == [None, "http://127.0.0.1:8123/plans/"]


def test_runserver_gets_the_same_settings_as_production(tmp_path, monkeypatch):
    monkeypatch.setenv("VAR_DIR", str(tmp_path))
    monkeypatch.setenv("PUBLIC_URL", "https://plans.example.com")

    def settings_of(command):
        monkeypatch.setattr(sys, "argv", ["manage.py", command])
        return {name: value for name, value in runpy.run_path(str(FILE)).items() if name.isupper()}

    assert settings_of("runserver") == settings_of("serve")


@pytest.mark.parametrize("content", ["", "\r\n"])
def test_empty_key_file_gets_a_lasting_private_key(tmp_path, content):
    file = tmp_path / "key"
    file.write_text(content)

    key = env_secret("UNSET_KEY", file)

    assert len(key) > 50
    assert env_secret("UNSET_KEY", file) == key
    assert file.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("public_url", ["", "https://plans.example.com"])
def test_reset_link_is_printed_only_on_a_local_installation(
    public_url,
    alice,
    tmp_path,
    monkeypatch,
    settings,
    capsys,
    caplog,
    django_capture_on_commit_callbacks,
):
    monkeypatch.setenv("VAR_DIR", str(tmp_path))
    monkeypatch.setenv("PUBLIC_URL", public_url)
    monkeypatch.delenv("EMAIL_URL", raising=False)
    for name, value in runpy.run_path(str(FILE)).items():
        if name.startswith(("MAILERS", "MAIL_")):
            setattr(settings, name, value)

    with django_capture_on_commit_callbacks(execute=True):
        Client().post(reverse("account_reset_password"), {"email": alice.email})

    is_printed = reverse("account_reset_password") in capsys.readouterr().err + caplog.text
    assert is_printed == (not public_url)
    assert ("was not sent" in caplog.text) == bool(public_url)

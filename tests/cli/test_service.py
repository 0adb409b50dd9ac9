"""Tests that CLI commands use the settings file and database of the installed service."""

import os
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest
from django.db import connection

from planner.cli import service
from planner.cli.service import SettingsFileError, load_settings, name_settings_file
from tests.support.commands import ROOT, copy_sqlite


@pytest.fixture
def settings_file(tmp_path, monkeypatch):
    for name in (*service.DATA_VARIABLES, service.FILE_VARIABLE, "MAIL_FROM"):
        monkeypatch.delenv(name, raising=False)
    file = tmp_path / "clusterwright.env"
    file.write_text(f'# ours\n\nVAR_DIR={tmp_path}/var\nMAIL_FROM="Plans <a@b.example>"\n')
    monkeypatch.setattr(service, "DEFAULT_FILE", str(file))
    with monkeypatch.context() as patch:
        patch.setattr(os, "environ", os.environ.copy())
        yield file


def test_service_settings_file_is_loaded_when_environment_is_unset(settings_file):
    name_settings_file()

    assert load_settings() == settings_file
    assert os.environ["VAR_DIR"] == f"{settings_file.parent}/var"
    assert os.environ["MAIL_FROM"] == "Plans <a@b.example>"


def test_database_url_from_environment_is_never_combined_with_settings_file(settings_file):
    os.environ["DATABASE_URL"] = "postgres://elsewhere"
    name_settings_file()

    assert load_settings() is None
    assert "VAR_DIR" not in os.environ

    os.environ["CLUSTERWRIGHT_ENV"] = str(settings_file)
    load_settings()
    assert "DATABASE_URL" not in os.environ


def test_settings_file_error_gives_line_number_without_revealing_secret_on_that_line(settings_file):
    settings_file.write_text("PORT=8000\nexport SECRET_KEY=hush\n")
    name_settings_file()

    with pytest.raises(
        SettingsFileError, match="line 2: expected a setting in the form NAME=value"
    ) as raised:
        load_settings()
    assert "hush" not in str(raised.value)


def clusterwright(settings_file, *arguments):
    return subprocess.run(
        [sys.executable, ROOT / "planner/cli/command.py", *arguments],
        cwd=settings_file.parent,
        env={
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(ROOT),
            "PYTHONSAFEPATH": "1",
            "CLUSTERWRIGHT_ENV": str(settings_file),
        },
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.very_slow
def test_backup_refuses_installation_without_user_accounts(settings_file):
    answer = clusterwright(settings_file, "backup", "one.zip")

    assert answer.returncode == 1
    assert f"settings file: {settings_file}" in answer.stderr
    assert f"No user accounts were found in {settings_file.parent}/var" in answer.stderr
    assert not (settings_file.parent / "one.zip").exists()


def test_database_open_failure_prints_one_line_error(settings_file):
    (settings_file.parent / "var/clusterwright.sqlite3").mkdir(parents=True)

    answer = clusterwright(settings_file, "account", "suspend", "ann@example.org")

    assert answer.returncode == 2
    assert answer.stderr.splitlines()[1:] == [
        "clusterwright: The server's disk reported an error. unable to open database file"
    ]


@pytest.fixture
def service_database(settings_file, transactional_db, team):
    """Give the service a copy of the test database with its team, and return the file."""
    if connection.vendor != "sqlite":
        pytest.skip("copies the test database, which is not SQLite")
    file = settings_file.parent / "var/clusterwright.sqlite3"
    file.parent.mkdir()
    copy_sqlite(connection.settings_dict["NAME"], file)
    return file


def test_import_and_export_use_service_database(settings_file, service_database):
    plan = str(ROOT / "planner/examples/article-fc.json")

    stored = clusterwright(settings_file, "import", plan, "--team", "Platform")
    read = clusterwright(settings_file, "export", stored.stdout.strip())

    assert (stored.returncode, read.returncode) == (0, 0)
    assert f"settings file: {settings_file}" in stored.stderr
    assert read.stdout == Path(plan).read_text("utf-8")


@pytest.mark.parametrize("arguments", [("export", "1"), ("account", "suspend", "ann@example.org")])
def test_command_on_older_database_asks_for_upgrade(arguments, settings_file, service_database):
    with closing(sqlite3.connect(service_database)) as database, database:
        database.execute("ALTER TABLE planner_user DROP COLUMN name")
        database.execute("DELETE FROM django_migrations WHERE app = 'planner' AND name > '0060'")

    answer = clusterwright(settings_file, *arguments)

    assert answer.returncode == 2
    assert 'Run "clusterwright upgrade"' in answer.stderr.splitlines()[-1]

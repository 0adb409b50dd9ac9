"""Tests that pages stay readable when writes fail, and that failed saves report the cause."""

import errno
import os
import time
from contextlib import suppress
from itertools import count

import pytest
from django.core.cache import cache
from django.core.management import call_command
from django.db import DatabaseError, connection
from django.db.models import QuerySet
from django.test import Client
from django.utils.html import escape
from psycopg import OperationalError, errors

from planner.models import Plan as PlanRow, SectionDocument
from planner.services import outages
from planner.services.background.worker import Worker
from planner.services.plans.saving import create_plan
from planner.web.accounts.session_limits import SAVE_INTERVAL_S, TIMES_KEY
from tests.conftest import PASSWORD
from tests.support import world
from tests.support.builders import a_plan
from tests.support.database_states import read_only
from tests.support.matrix import cells
from tests.support.pages import form_data, markup
from tests.support.policy import ROUTES

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.mark.very_slow
def test_pages_are_readable_with_read_only_database():
    reads = {}
    for route in ROUTES:
        cell = next((e for e in cells(route) if e.method == "GET" and e.needs and e.allowed), None)
        if cell:
            reads[route] = cell
    readers = {cell.actor for cell in reads.values()}
    there = world.build([actor for actor in world.ACTORS if actor in readers])
    PlanRow.objects.update(rule_pack="")  # not checked yet
    usual = {}
    for route, cell in reads.items():
        asked = cell.actor, "GET", there.address(route, cell.actor, cell.ownership)
        usual[route] = asked, cell.expected

    refused = []
    with read_only():
        with pytest.raises(DatabaseError):
            QuerySet(PlanRow).update(title="Written")
        for route, (asked, status) in usual.items():
            try:
                readable = there.send(*asked).status_code == status
            except DatabaseError:
                readable = False
            if not readable:
                refused.append(route)

    assert refused == ["team-client-archive"]  # the export must write an audit log event


@pytest.fixture
def web(alice):
    client = Client(raise_request_exception=False)
    client.force_login(alice)
    return client


def test_save_to_read_only_database_gets_503_with_cause(web, alice):
    with read_only():
        page = web.post("/account/name/", {"name": "Ada"})
        fragment = web.post("/account/name/", {"name": "Ada"}, headers={"HX-Request": "true"})

    alice.refresh_from_db()
    assert (page.status_code, fragment.status_code, alice.name) == (503, 503, "Alice")
    assert "The database is read-only. Everything you saved earlier is safe." in markup(page)
    assert fragment.text == (
        "Your changes were not saved. The database is read-only. Your input is still on this page."
    )


@pytest.fixture
def stored_cache(settings):
    """Use the database cache backend, as in production."""
    backend = "planner.services.cache.OutageCache"
    settings.CACHES = {"default": {"BACKEND": backend, "LOCATION": "planner_cache"}}
    call_command("createcachetable", verbosity=0)


def test_idle_session_can_read_pages_with_read_only_database(web, alice, team, stored_cache):
    """The page must load although two routine database writes fail.

    These writes save the time of the session's last activity and delete expired cache entries.
    """
    row = create_plan(team=team, plan=a_plan(), by=alice)
    session = web.session
    session[TIMES_KEY] = [time.time() - 2 * SAVE_INTERVAL_S] * 2
    session.save()
    cache.set(f"in-plan-{row.code}", {}, timeout=-1)

    with read_only():
        answer = web.get(f"/plans/{row.code}/")

    assert answer.status_code == 200


def test_database_outage_is_not_reported_as_rate_limit(web, alice, team, stored_cache):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in = {"login": alice.email, "password": PASSWORD}

    with read_only():
        document = web.post(f"/plans/{row.code}/documents/make/")
        entrance = Client(raise_request_exception=False).post("/account/login/", sign_in)

    for answer in (document, entrance):
        assert answer.status_code == 503
        assert "The database is read-only." in answer.text


@pytest.mark.skipif(connection.vendor != "sqlite", reason="PostgreSQL has no such limit")
def test_save_on_full_disk_gets_503_with_cause(web, team):
    with connection.cursor() as cursor:
        cursor.execute("PRAGMA max_page_count = 1")  # caps the file at its current size
    for size in (1 << 20, 1 << 12):  # fill the remaining free pages
        with suppress(DatabaseError):
            for index in count():
                SectionDocument.objects.create(digest=f"{size}-{index}", data=bytes(size))
    try:
        for index in range(200):
            answer = web.post("/teams/", {"name": f"Team {index}" * 9})
            if answer.status_code != 302:
                break
        readable = web.get("/teams/").status_code
    finally:
        connection.close()

    assert escape("The server's disk is full.") in answer.text
    assert (answer.status_code, readable) == (503, 200)


def test_unsaved_input_can_be_resubmitted_from_error_page(web, alice, team):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    address = f"/plans/{row.code}/comments/"
    with read_only():
        page = web.post(address, {"text": "Which <switch>?"})
    web.post(address, form_data(page, "unsent"))

    assert row.comments.get().text == "Which <switch>?"


def test_sign_out_during_outage_still_ends_browser_session(web):
    with read_only():
        answer = web.post("/account/logout/")
        after = web.get("/plans/")

    assert "You have been signed out of this browser" in answer.text
    assert (answer.status_code, after.status_code) == (503, 302)
    assert "messages" not in web.cookies or not web.cookies["messages"].value


def test_worker_registers_only_once_database_is_writable():
    with read_only():
        before = Worker().register()

    assert (before, Worker().register()) == (False, True)


def test_readyz_fails_and_healthz_passes_when_database_is_down(monkeypatch, settings):
    settings.SECURE_SSL_REDIRECT = True
    client = Client(headers={"host": "10.0.0.5:8000"})

    def away():
        raise DatabaseError("connection refused") from OperationalError("connection refused")

    def probe():
        return [client.get(path).status_code for path in ("/healthz", "/readyz")]

    assert probe() == [200, 200]
    monkeypatch.setattr(connection, "cursor", away)
    assert probe() == [200, 503]


@pytest.mark.parametrize(
    ("error", "cause"),
    [
        (OSError(errno.ENOSPC, os.strerror(errno.ENOSPC)), outages.DISK_FULL),
        (OSError(errno.EROFS, os.strerror(errno.EROFS)), outages.READ_ONLY),
        (errors.DiskFull(), outages.DISK_FULL),
        (errors.ReadOnlySqlTransaction(), outages.READ_ONLY),
        (OperationalError("connection refused"), outages.AWAY),
        (errors.AdminShutdown(), outages.AWAY),
        (errors.UniqueViolation(), ""),
        (FileNotFoundError(errno.ENOENT, "gone"), ""),
        (ValueError("a mistake of ours"), ""),
        (None, ""),
    ],
    ids=repr,
)
def test_outage_cause_is_derived_from_underlying_error(error, cause):
    outer = RuntimeError()
    outer.__cause__ = error

    assert outages.outage_cause(outer) == cause

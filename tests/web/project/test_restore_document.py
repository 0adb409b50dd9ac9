"""Tests for restoring a plan from an uploaded PDF or JSON file."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine import plan_json
from planner.services.plans.revisions import revision_text
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.teams.audit_verification import first_broken_revision
from tests.support.builders import example
from tests.web.links.client_pages import attach, changed, issued

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = example("article-fc")
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


def address(row):
    return reverse("plan-history-document", args=[row.code])


def upload(web, row, data, name="plan.pdf"):
    return web.post(address(row), {"file": SimpleUploadedFile(name, data)})


def renamed(row, by, title):
    plan = replace(snapshot(row), title=title)
    return save_plan(row=row, plan=plan, version=row.version, by=by)


def test_uploading_released_pdf_redirects_to_restore_page_for_its_revision(row, alice, web):
    _, pdf = issued(row, alice)
    row = renamed(row, alice, "Later")

    answer = upload(web, row, pdf)

    assert answer.url == reverse("plan-history-restore", args=[row.code, 1])


def test_uploading_pdf_of_current_revision_changes_nothing(row, alice, web):
    _, pdf = issued(row, alice)

    assert upload(web, row, pdf).url == reverse("plan-history", args=[row.code])
    row.refresh_from_db()
    assert row.version == 1


def test_uploaded_plan_that_matches_no_stored_revision_is_previewed_before_saving(row, alice, web):
    _, pdf = issued(row, alice)
    text = revision_text(row.revisions.get()).replace("Two-node", "Twin")
    wanted = plan_json.loads(text)

    shown = upload(web, row, changed(pdf, lambda each: attach(each, text)))
    assert "Twin" in shown.text
    assert row.revisions.count() == 1
    web.post(address(row), {"version": 1, "held": shown.context["held"]})

    row.refresh_from_db()
    assert snapshot(row) == wanted
    assert row.revisions.first().summary == "Restored from plan.pdf"
    assert first_broken_revision(row) is None


def test_restore_from_file_does_not_overwrite_concurrent_save(row, alice, bob, web):
    text = revision_text(row.revisions.get()).replace("Two-node", "Twin")
    shown = upload(web, row, text.encode(), "plan.json")
    row = renamed(row, bob, "Meanwhile")

    answer = web.post(address(row), {"version": 1, "held": shown.context["held"]})

    assert "Bob saved revision 2 after you opened this page." in answer.text
    assert "Meanwhile" in answer.text
    row.refresh_from_db()
    assert row.version == 2


def test_restore_with_forged_preview_data_returns_400(row, web):
    assert web.post(address(row), {"version": 1, "held": "made:up"}).status_code == 400


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"%PDF-1.7\nnothing", "The PDF is damaged and cannot be read."),
        (b'{"format": "cluster-plan/1", "nodes": 3}', "not restored because the file contains"),
        (b"\xff\xfe\x00", "This file is not a plan."),
        (b"", "The submitted file is empty."),
    ],
    ids=["damaged", "faulty", "garbage", "empty"],
)
def test_restore_from_invalid_file_shows_error_message(row, web, data, message):
    assert message in upload(web, row, data).text

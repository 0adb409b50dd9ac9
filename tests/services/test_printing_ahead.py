"""Tests of PDFs that are rendered in advance, before a user requests them."""

import datetime
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine import sandbox
from planner.models import Export
from planner.models.documents import document_storage
from planner.services.background import jobs, worker
from planner.services.background.metrics import metrics
from planner.services.documents import exports, printing_ahead, production
from planner.services.documents.exports import ExportOptions
from planner.services.documents.printing_ahead import prepare_build_plan
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import a_plan

pytestmark = pytest.mark.django_db

ANNEX = ExportOptions(kind=exports.ANNEX)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture(autouse=True)
def while_printing(monkeypatch):
    """Replace the PDF subprocess with a stub, and return an empty list of callbacks.

    A test can append functions to the list, and the stub calls them while it renders a document.
    """
    events = []

    class Child:
        def __init__(self, module, limits):
            pass

        def __enter__(self):
            return self

        def __exit__(self, *error):
            pass

        def ask(self, request, check):
            while events:
                events.pop()()
            if check:
                check()
            return b'""\n%PDF-'

    monkeypatch.setattr(sandbox, "Child", Child)
    monkeypatch.setattr(production, "printer", production.Printer())
    return events


def print_next():
    return printing_ahead.print_next(worker.JOBS, worker.is_needed)


def url(name, row, *more):
    return reverse(name, args=[row.code, *more])


def save(row, by, title="Later"):
    return save_plan(row=row, plan=replace(snapshot(row), title=title), version=row.version, by=by)


def test_download_reuses_pdf_prerendered_by_documents_page(web, row):
    prepare = url("plan-documents-prepare", row)
    assert f'hx-post="{prepare}" hx-trigger="load"' in web.get(url("plan-documents", row)).text
    web.post(prepare)
    assert print_next()

    assert web.post(url("plan-documents-make", row), follow=True).content == b"%PDF-"

    assert Export.objects.get().attempts == 1
    assert prepare not in web.get(url("plan-documents", row)).text


def test_saving_plan_does_not_queue_pdf_export(row, alice):
    save(row, alice)

    assert not Export.objects.exists()


@pytest.mark.parametrize("is_finished", [False, True])
def test_prerendered_pdf_stays_hidden_until_requested(web, row, alice, is_finished):
    prepare_build_plan(row, alice)
    if is_finished:
        print_next()
    code = Export.objects.get().code

    assert str(code) not in web.get(url("plan-documents", row)).text
    assert web.get(url("plan-export", row, code)).status_code == 404
    assert exports.current_export(row) is None
    assert 'clusterwright_jobs_unfinished{kind="build_plan"} 0' in metrics()


def test_prerendering_does_not_count_against_rate_limit(web, row, settings):
    settings.ACCOUNT_RATE_LIMITS = {**settings.ACCOUNT_RATE_LIMITS, "document": "1/m/user"}

    prepared = [web.post(url("plan-documents-prepare", row)).status_code for _ in range(3)]

    assert prepared == [204] * 3
    assert web.post(url("plan-documents-make", row)).status_code == 302


def test_requested_document_is_rendered_before_older_prerender_job(row, alice, monkeypatch):
    monkeypatch.setattr(worker, "close_old_connections", lambda: None)
    monkeypatch.setattr(worker.Worker, "run_idle_task", lambda self: False)
    prepare_build_plan(row, alice)
    exports.request_document(row=row, by=alice, options=ANNEX)
    running = worker.Worker()

    running._step()
    assert dict(row.exports.values_list("kind", "state")) == {
        "annex": "done",
        "build_plan": "waiting",
    }
    running._step()
    assert not row.exports.exclude(state="done").exists()


def test_prerendering_is_interrupted_for_requested_document_and_resumes_later(
    row, alice, while_printing
):
    prepare_build_plan(row, alice)
    prepared = Export.objects.get()
    while_printing.append(lambda: exports.request_document(row=row, by=alice, options=ANNEX))

    print_next()

    prepared.refresh_from_db()
    assert (prepared.state, prepared.attempts) == ("waiting", 0)
    assert worker.work_once()
    assert print_next()
    assert not row.exports.exclude(state="done").exists()


def test_prerendering_continues_if_its_document_is_requested_meanwhile(
    row, alice, bob, while_printing
):
    prepare_build_plan(row, alice)
    while_printing.append(lambda: exports.request_document(row=row, by=alice, options=ANNEX))
    while_printing.append(lambda: exports.request_document(row=row, by=bob))

    print_next()

    export = exports.current_export(row)
    assert (export.state, export.requested_by) == ("done", bob)


def test_failed_prerender_job_is_retried_only_on_request(row, alice):
    prepare_build_plan(row, alice)
    jobs.claim_job(Export.objects.get()).fail("It was stopped after 120 seconds.")

    prepare_build_plan(row, alice)

    assert not print_next()
    assert exports.request_document(row=row, by=alice).state == "waiting"


def test_only_newest_prerender_job_per_user_stays_queued(team, row, alice, bob):
    rows = [row, *(create_plan(team=team, plan=a_plan(), by=alice) for _ in range(2))]

    for each, by in zip(rows, (bob, alice, alice), strict=True):
        prepare_build_plan(each, by)

    assert {each.plan for each in Export.objects.all()} == {rows[0], rows[2]}


def test_new_prerendered_pdf_replaces_older_prerendered_pdfs_but_keeps_user_requested_pdfs(
    row, alice, django_capture_on_commit_callbacks
):
    exports.request_document(row=row, by=alice)
    worker.work_once()

    with django_capture_on_commit_callbacks(execute=True):
        for number in range(exports.MAX_DRAFTS + 1):
            row = save(row, alice, f"Title {number}")
            prepare_build_plan(row, alice)
            print_next()

    assert [each.revision for each in row.exports.all()] == [row.version, 1]
    assert len(document_storage().listdir(str(row.code))[1]) == 2


def test_pdf_request_completes_if_chapter_selection_reverts_to_that_of_prerendered_pdf(row, alice):
    prepare_build_plan(row, alice)
    print_next()
    exports.leave_out(row, ["storage"], [])
    exports.request_document(row=row, by=alice)
    exports.leave_out(row, ["storage"], ["storage"])

    worker.work_once()

    assert exports.current_export(row).state == "done"


def test_unrequested_exports_are_deleted_after_one_day(row, alice):
    prepare_build_plan(row, alice)
    requested = exports.request_document(row=row, by=alice, options=ANNEX)

    printing_ahead.delete_unused()
    assert Export.objects.count() == 2
    printing_ahead.delete_unused(now=timezone.now() + datetime.timedelta(hours=25))
    assert list(Export.objects.all()) == [requested]

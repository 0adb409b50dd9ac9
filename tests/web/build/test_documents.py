"""Tests for the Documents page: requesting, polling, downloading and retrying documents."""

import io
import re
import zipfile
from dataclasses import replace
from datetime import timedelta
from html import unescape

import pypdf
import pytest
from django.core.management import call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.limits import MAX_PRINT_VIEW_VMS
from planner.engine.documents.optional_chapters import CHAPTERS, PARTS
from planner.engine.schema import Vm
from planner.models import Export, Membership, User
from planner.models.documents import document_storage
from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.documents.production import revision_content
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.releases import release_plan
from planner.web.http.rate_limits import TOO_MANY
from planner.web.parts.document_response import document_name
from tests.conftest import PASSWORD
from tests.support.builders import a_plan
from tests.support.jobs import open_page
from tests.support.pages import markup
from tests.support.projects import a_bare_project, accept, plans_of, release as release_proposal

pytestmark = pytest.mark.django_db

FRAGMENT = {"HX-Request": "true"}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(title="Branch office"), by=alice)


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


def url(name, row, *more):
    return reverse(name, args=[row.code, *more])


def ask(row, by, state="waiting", data=b"%PDF-1.7"):
    """Request the plan's document and return the ``Export`` with its job in ``state``.

    ``state`` is "waiting", "running", "done" or "failed". ``data`` is the file content of a
    finished document.
    """
    export = exports.request_document(row=row, by=by)
    if state != "waiting":
        claim = jobs.claim_job(export)
        if state == "done":
            exports.store_document(claim, data)
        elif state == "failed":
            claim.fail("It was stopped after 120 seconds.")
    return Export.objects.get(pk=export.pk)


def later(row, by, title="Later"):
    return save_plan(row=row, plan=replace(snapshot(row), title=title), version=row.version, by=by)


def shown(web, row, **options):
    """Return the HTML of the build plan's section on the Documents page."""
    html = web.get(url("plan-documents", row), **options).content.decode()
    start = html.index('<section id="build-plan"')
    return html[start : html.find("</section>", start)]


def build_plan_status(web, row):
    (status,) = open_page(web, "plan-documents", row).texts("//*[@id='build-plan-status']")
    return status


def click(web, row, **data):
    """Send the htmx request of the download button."""
    return web.post(url("plan-documents-make", row), data, headers=FRAGMENT)


def poll(web, status):
    """Request the ``hx-get`` URL in the response ``status``, as htmx does when it polls a job."""
    address = unescape(re.search(r'hx-get="([^"]+)"', status.text)[1])
    return web.get(address, headers=FRAGMENT)


def test_download_button_appears_before_file_exists(web, row):
    page = shown(web, row)

    assert f'hx-post="{url("plan-documents-make", row)}"' in page
    assert build_plan_status(web, row) == ""
    assert "Download build plan" in page
    assert "hx-get" not in web.get(url("plan-documents", row)).text


def test_download_click_polls_job_and_then_starts_download(web, row, alice):
    jobs.register_worker("here")

    status = click(web, row)

    export = Export.objects.get()
    assert (export.plan, export.revision, export.requested_by) == (row, 1, alice)
    assert "The download will start when the file is ready." in status.text
    assert poll(web, status).status_code == 204
    exports.store_document(jobs.claim_job(export), b"%PDF-")
    finished = markup(poll(web, status))
    assert f'href="{url("plan-export", row, export.code)}" download data-start-download' in finished
    assert "hx-get" not in finished


def test_page_load_polls_pending_job_without_starting_download(web, row, alice):
    export = ask(row, alice)
    page = web.get(url("plan-documents", row))

    exports.store_document(jobs.claim_job(export), b"%PDF-")

    finished = poll(web, page).text
    assert url("plan-export", row, export.code) in finished
    assert "data-start-download" not in finished + shown(web, row)


def test_download_without_javascript_waits_on_meta_refresh_page(web, row):
    waiting = web.post(url("plan-documents-make", row), follow=True)

    export = Export.objects.get()
    file = url("plan-export", row, export.code)
    assert '<noscript><meta http-equiv="refresh" content="1">' in markup(waiting)
    exports.store_document(jobs.claim_job(export), b"%PDF-")
    assert f'content="0; url={file}"' in web.get(waiting.request["PATH_INFO"]).text
    assert web.post(url("plan-documents-make", row)).url == file


def test_status_of_deleted_job_asks_user_to_download_again(web, row):
    status = click(web, row)

    Export.objects.all().delete()

    assert "Download it again." in poll(web, status).text


def test_characters_missing_from_fonts_are_listed_with_download(web, row, alice):
    claim = jobs.claim_job(ask(row, alice))
    exports.store_document(claim, b"%PDF-", missing_characters="山田")

    without_javascript = web.post(url("plan-documents-make", row), follow=True)

    for text in (click(web, row).text, shown(web, row), without_javascript.text):
        assert "no installed font supports them: 山, 田." in text
        assert "fonts-noto-cjk" in text


def test_rate_limited_download_gets_429_with_message(web, row, settings):
    settings.ACCOUNT_RATE_LIMITS = {**settings.ACCOUNT_RATE_LIMITS, "document": "1/m/user"}
    click(web, row)

    refused = click(web, row)

    assert (refused.status_code, refused.text) == (429, TOO_MANY)


def test_changing_chapter_selection_refreshes_status_of_other_documents(web, row):
    chosen = ["", *(each for each in CHAPTERS if each != "storage")]

    status = click(web, row, kind="build_plan_word", chapters=chosen).text

    replaced = re.findall(r'id="([\w-]+)" hx-swap-oob', status)
    assert replaced == ["build-plan-status", "build-kit-status"]


def test_duplicate_document_request_creates_one_export(web, row):
    web.post(url("plan-documents-make", row))
    web.post(url("plan-documents-make", row))

    assert Export.objects.count() == 1


def test_get_requests_create_no_export(web, row):
    for name in ("plan-documents", "plan-pdf"):
        web.get(url(name, row))
    assert web.get(url("plan-documents-make", row)).status_code == 405

    assert not Export.objects.exists()


@pytest.mark.parametrize("role", ["viewer", "reviewer"])
def test_viewer_and_reviewer_can_request_and_download_document(client, row, team, role):
    vera = User.objects.create_user("vera@example.org", PASSWORD)
    Membership.objects.create(team=team, user=vera, role=role)
    client.force_login(vera)

    assert client.post(url("plan-documents-make", row)).status_code == 302
    export = Export.objects.get()
    exports.store_document(jobs.claim_job(export), b"%PDF-")
    assert client.get(url("plan-pdf", row)).content == b"%PDF-"


def test_chapter_selection_is_saved_and_recorded_in_next_release_but_not_earlier_one(
    web, row, alice
):
    before = release_plan(row=row, by=alice, status="construction")
    assert 'chapters" open' not in markup(web.get(url("plan-documents", row)))
    chosen = ["", *(each for each in CHAPTERS if each != "storage")]

    web.post(url("plan-documents-make", row), {"kind": "build_plan", "chapters": chosen})

    row.refresh_from_db()
    assert row.left_out == ["storage"]
    assert revision_content(row, 1)[1].left_out == ("storage",)
    exports.store_document(jobs.claim_job(Export.objects.get()), b"%PDF-")
    page = markup(web.get(url("plan-documents", row)))
    assert 'chapters" open' in page
    assert 'value="storage">Storage' in page
    assert 'value="vms" checked>Virtual machines' in page
    assert "<dt>Omitted chapters</dt> <dd>Storage." in markup(
        web.get(url("plan-documents-release", row, 1))
    )
    after = release_plan(row=row, by=alice, status="construction")
    assert (before.frozen["left_out"], after.frozen["left_out"]) == ([], ["storage"])


def test_viewer_cannot_change_chapter_selection(client, row, team):
    vera = User.objects.create_user("vera@example.org", PASSWORD)
    Membership.objects.create(team=team, user=vera, role="viewer")
    client.force_login(vera)

    refused = client.post(url("plan-documents-make", row), {"chapters": ""})

    row.refresh_from_db()
    assert (refused.status_code, row.left_out, Export.objects.count()) == (404, None, 0)
    assert 'name="chapters"' not in client.get(url("plan-documents", row)).text


def test_user_of_other_team_gets_404_for_documents(client, row, alice, mallory):
    export = ask(row, alice, "done")
    client.force_login(mallory)

    assert client.post(url("plan-documents-make", row)).status_code == 404
    assert client.get(url("plan-export", row, export.code)).status_code == 404
    assert client.get(url("plan-documents-download", row, export.code)).status_code == 404
    assert client.get(url("plan-pdf", row)).status_code == 404


def test_export_returns_404_under_url_of_other_plan(web, row, alice, team):
    export = ask(row, alice, "done")
    other = create_plan(team=team, plan=a_plan(), by=alice)

    assert web.get(url("plan-export", row, export.code)).status_code == 200
    assert web.get(url("plan-export", other, export.code)).status_code == 404


def test_polling_slows_down_for_long_waiting_job(web, row, alice):
    jobs.register_worker("here")
    export = ask(row, alice)

    page = web.get(url("plan-documents", row)).text

    assert 'hx-trigger="every 150ms"' in page
    assert "Creating the file." in shown(web, row)

    Export.objects.filter(pk=export.pk).update(asked_at=timezone.now() - timedelta(minutes=1))
    assert 'hx-trigger="every 2s"' in web.get(url("plan-documents", row)).text


def test_status_shows_number_of_documents_ahead_in_queue(web, row, alice, team):
    for title in ("First", "Second"):
        other = create_plan(team=team, plan=a_plan(title=title), by=alice)
        export = ask(other, alice, "running" if title == "First" else "waiting")
        Export.objects.filter(pk=export.pk).update(asked_at=timezone.now() - timedelta(hours=1))
    ask(row, alice)
    jobs.register_worker("here")

    assert "Waiting for 2 other documents." in shown(web, row)


def test_postponed_job_shows_reason_and_retry_notice(web, row, alice):
    jobs.register_worker("here")

    jobs.claim_job(ask(row, alice)).postpone("The disk is full.")

    assert "The disk is full. The job will be retried automatically." in shown(web, row)


def test_documents_page_warns_when_no_worker_is_running(web, row, alice):
    now = timezone.now()
    ask(row, alice)
    jobs.register_worker("gone", now=now - jobs.lease())

    assert "The background service is not responding" in web.get(url("plan-documents", row)).text
    jobs.register_worker("here", now=now)
    assert (
        "The background service is not responding" not in web.get(url("plan-documents", row)).text
    )


def test_finished_document_is_linked_by_file_name(web, row, alice):
    export = ask(row, alice, "done")

    page = shown(web, row)

    assert f'href="{url("plan-export", row, export.code)}"' in page
    assert ">branch-office-revision-1.pdf</a>" in page


def test_download_returns_stored_pdf_as_uncached_attachment(web, row, alice):
    export = ask(row, alice, "done", b"%PDF-abc")

    for address in (url("plan-pdf", row), url("plan-export", row, export.code)):
        answer = web.get(address)
        assert answer.content == b"%PDF-abc"
        assert answer["Content-Type"] == "application/pdf"
        name = "branch-office-revision-1.pdf"
        assert answer["Content-Disposition"] == f'attachment; filename="{name}"'
        assert "no-store" in answer["Cache-Control"]


@pytest.mark.parametrize("state", ["waiting", "running", "failed"])
def test_unfinished_or_failed_document_cannot_be_downloaded(web, row, alice, state):
    export = ask(row, alice, state)

    assert web.get(url("plan-pdf", row)).url == url("plan-documents", row)
    assert web.get(url("plan-export", row, export.code)).status_code == 404


def test_failed_job_shows_error_and_can_be_retried(web, row, alice):
    export = ask(row, alice, "failed")

    page = shown(web, row)
    assert "It was stopped after 120 seconds." in page
    assert "view and print the build plan" in page

    web.post(url("plan-documents-make", row))
    export.refresh_from_db()
    assert export.state == "waiting"


def test_failed_job_does_not_suggest_printing_a_plan_that_is_too_large(web, team, alice):
    plan = replace(a_plan(), vms=(Vm(name="App", count=MAX_PRINT_VIEW_VMS + 1),))
    row = create_plan(team=team, plan=plan, by=alice)
    ask(row, alice, "failed")

    page = shown(web, row)

    assert "It was stopped after 120 seconds." in page
    assert "view and print the build plan" not in page


def test_missing_file_is_reported_and_can_be_recreated(web, row, alice):
    export = ask(row, alice, "done")
    document_storage().delete(export.file.name)

    assert web.get(url("plan-pdf", row)).url == url("plan-documents", row)
    assert web.get(url("plan-export", row, export.code)).status_code == 404
    assert "The file is no longer in the document store" in shown(web, row)
    web.post(url("plan-documents-make", row))
    export.refresh_from_db()
    assert export.state == "waiting"


def test_plan_change_marks_document_outdated_but_keeps_old_file(web, row, alice):
    old = ask(row, alice, "done", b"%PDF-old")
    row = later(row, alice)

    page = shown(web, row)

    assert "Last downloaded at revision 1" in page
    assert url("plan-export", row, old.code) in web.get(url("plan-documents", row)).text
    assert web.get(url("plan-pdf", row)).url == url("plan-documents", row)
    answer = web.get(url("plan-export", row, old.code))
    assert answer.content == b"%PDF-old"
    assert answer["Content-Disposition"] == 'attachment; filename="later-revision-1.pdf"'


def test_document_is_marked_as_changed_since_download_after_document_format_is_updated(
    web, row, alice, monkeypatch
):
    ask(row, alice, "done")
    monkeypatch.setattr(exports, "document_format", lambda: "next")

    assert "Changed since the last download" in shown(web, row)


def test_documents_of_earlier_revisions_are_listed(web, row, alice):
    ask(row, alice, "running")
    row = later(row, alice)
    ask(row, alice)

    page = web.get(url("plan-documents", row)).text

    assert "Build plan for revision 1 (in progress)" in page
    assert "hx-get" in shown(web, row)


def test_htmx_document_requests_get_401_when_signed_out(client, row, alice):
    status = url("plan-documents-download", row, ask(row, alice).code)

    assert click(client, row).status_code == 401
    assert client.get(status, headers=FRAGMENT).status_code == 401
    assert client.get(status).status_code == 302


def test_query_count_does_not_grow_with_number_of_documents(web, row, alice):
    def queries():
        with CaptureQueriesContext(connection) as found:
            web.get(url("plan-documents", row))
        return len(found)

    ask(row, alice, "done")
    shown(web, row)
    one = queries()
    for index in range(3):
        row = later(row, alice, f"Title {index}")
        ask(row, alice, "done")
    shown(web, row)

    assert queries() == one


def test_annex_and_build_kit_create_separate_exports(web, row):
    for kind in ("annex", "build_kit"):
        web.post(url("plan-documents-make", row), {"kind": kind})

    assert {each.kind for each in row.exports.all()} == {"annex", "build_kit"}
    assert build_plan_status(web, row) == ""


def test_worker_creates_downloadable_annex_pdf(web, row):
    web.post(url("plan-documents-make", row), {"kind": "annex"})

    call_command("worker", "--batch")

    export = row.exports.get()
    answer = web.get(url("plan-export", row, export.code))
    assert answer["Content-Disposition"].endswith('"branch-office-annex-revision-1.pdf"')
    text = pypdf.PdfReader(io.BytesIO(answer.content)).pages[0].extract_text()
    assert "APPENDIX" in text


def test_release_document_can_be_requested_from_documents_page(web, row, alice):
    release = release_plan(row=row, by=alice, status="approval")
    row = later(row, alice)
    assert "For approval, revision 1." in web.get(url("plan-documents", row)).text

    web.post(url("plan-documents-make", row), {"release": "1"})
    export = row.exports.get()
    exports.store_document(jobs.claim_job(export), b"%PDF-")

    assert export.release == release
    assert url("plan-export", row, export.code) in web.get(url("plan-documents", row)).text
    for number in ("2", "no"):
        answer = web.post(url("plan-documents-make", row), {"release": number})
        assert answer.status_code == 404


def test_acceptance_marks_only_the_drafts_of_the_option_that_was_not_chosen(web, team, alice):
    first = a_bare_project(team, alice)["A"]
    earlier = ask(first, alice, "done")
    version = release_plan(row=first, by=alice, status="approval")
    version.refresh_from_db()
    frozen = dict(version.frozen)

    accept(release_proposal(first, alice), alice, "B")

    rejected, accepted = map(plans_of(first).get, "AB")
    marked, unmarked = (web.get(url("plan-documents-print", e)).text for e in (rejected, accepted))
    assert "Do not order or build from this design." in marked
    assert "not chosen" not in unmarked.lower()
    assert "option B" in unmarked
    assert exports.export_key(rejected, 1) != earlier.key
    names = [web.get(url("plan-json", e))["Content-Disposition"] for e in (rejected, accepted)]
    assert names[0].endswith('"harbour-not-chosen-revision-1.json"')
    assert names[1].endswith('"harbour-option-b-revision-1.json"')
    version.refresh_from_db()
    assert version.frozen == frozen
    published = exports.request_document(
        row=rejected, by=alice, options=exports.ExportOptions(release=version)
    )
    assert document_name(rejected, published) == "harbour-version-1.pdf"


def test_kit_and_word_file_of_option_that_was_not_chosen_carry_the_warning(web, team, alice):
    first = a_bare_project(team, alice)["A"]
    accept(release_proposal(first, alice), alice, "B")
    for kind in ("build_kit", "build_plan_word"):
        web.post(url("plan-documents-make", first), {"kind": kind})

    call_command("worker", "--batch")

    kit, word = (
        zipfile.ZipFile(io.BytesIO(web.get(url("plan-export", first, each.code)).content))
        for each in first.exports.order_by("kind")
    )
    assert b"Do not order or build" in kit.read("NOT-CHOSEN.txt")
    assert b"Do not order or build" in word.read("word/document.xml")
    pages = pypdf.PdfReader(io.BytesIO(kit.read("build-plan.pdf"))).pages
    assert all("not chosen by" in " ".join(e.extract_text().lower().split()) for e in pages[:3])


def test_each_part_has_a_button_that_requests_a_document_of_its_own(web, row):
    page = markup(web.get(url("plan-documents", row)))

    for part in PARTS:
        assert f'name="kind" value="{part}"' in page
        web.post(url("plan-documents-make", row), {"kind": part})

    names = {document_name(row, each) for each in row.exports.all()}
    assert names == {f"branch-office-{part}-revision-1.pdf" for part in PARTS}

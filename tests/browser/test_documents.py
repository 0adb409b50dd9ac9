"""Browser tests of downloading, viewing and printing the build plan."""

import io

import pypdf
import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.models import Export
from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.plans.saving import create_plan
from tests.browser.conftest import add_session, barriers, in_both_modes, sign_in, violations
from tests.support.builders import a_plan, example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

WAIT_MS = 15_000


@in_both_modes
def test_download_button_shows_progress_and_saves_pdf(page, request, team, alice):
    is_scripted = request.node.callspec.params["page"] == "script"
    row = create_plan(team=team, plan=a_plan(), by=alice)
    add_session(page, "alice@example.org")
    status = page.get_by_role("banner" if is_scripted else "main").locator(".download-status")
    downloads, found = [], {}
    page.on("download", lambda download: downloads.append(download))

    def see(text):
        expect(status).to_contain_text(text, timeout=WAIT_MS)
        if is_scripted:
            found[text] = violations(page)

    def press_download():
        page.goto(f"/plans/{row.code}/history/")
        page.get_by_role("button", name="Download build plan").press("Enter")

    press_download()
    see("The background service is not responding.")
    jobs.claim_job(exports.current_export(row)).fail("It was stopped after 120 seconds.")
    see("It was stopped after 120 seconds.")
    jobs.register_worker("here")
    press_download()
    see("The download will start when the file is ready.")
    with page.expect_download():
        exports.store_document(jobs.claim_job(exports.current_export(row)), b"%PDF-")
    see("a-plan-revision-1.pdf")

    assert [each.path().read_bytes() for each in downloads] == [b"%PDF-"]
    assert {text: each for text, each in found.items() if each} == {}
    if is_scripted:
        expect(page.get_by_role("button", name="Download build plan")).to_be_focused()


def test_requesting_word_download_stores_which_chapters_user_deselected(page, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(page, "alice@example.org", f"/plans/{row.code}/documents/")
    page.get_by_text("Select chapters").click()
    page.get_by_label("Storage", exact=True).uncheck()

    page.get_by_role("button", name="Download Word file").click()

    page.get_by_text("The background service is not responding.").wait_for()
    row.refresh_from_db()
    assert row.left_out == ["storage"]
    assert [each.kind for each in Export.requested()] == ["build_plan_word"]


def test_opening_documents_page_queues_build_plan_pdf(scripted, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    add_session(scripted, "alice@example.org")

    with scripted.expect_response("**/prepare/"):
        scripted.goto(f"/plans/{row.code}/documents/")

    assert list(Export.objects.values_list("kind", "is_requested")) == [("build_plan", False)]


def test_build_plan_page_is_accessible_and_prints_with_footer(scripted, team, alice):
    row = create_plan(team=team, plan=example("article-3nic-iscsi"), by=alice)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/documents/")

    scripted.get_by_role("button", name="View and print").click()

    expect(scripted.get_by_role("button", name="Print", exact=True)).to_be_visible(timeout=WAIT_MS)
    assert barriers(scripted) == {}
    printed = pypdf.PdfReader(io.BytesIO(scripted.pdf(prefer_css_page_size=True)))
    cover, *pages = (" ".join(each.extract_text().split()) for each in printed.pages)
    assert row.title in cover
    assert "Back to documents" not in cover
    for number, text in enumerate(pages, start=2):
        assert f"{number}/{len(pages) + 1}" in text
        assert "Confidential." in text


def test_commands_are_copied_with_one_key(scripted):
    scripted.context.grant_permissions(["clipboard-read", "clipboard-write"])
    scripted.goto(reverse("sample-build-plan"))
    box = scripted.locator(".step-commands", has_text="New-VMSwitch").first

    box.get_by_role("button", name="Copy").press("Enter")

    expect(box.get_by_role("button")).to_have_text("Copied")
    assert (
        scripted.evaluate("navigator.clipboard.readText()")
        == box.locator(".step-code").text_content()
    )

"""Tests for the page that verifies whether an uploaded PDF is a genuine, unchanged release."""

import zlib
from dataclasses import replace

import pikepdf
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine.importers.plan_pdf import MAX_BYTES
from planner.engine.importers.released_pdf import digest_pages
from planner.services.documents import verification
from planner.services.plans.revisions import revision_text
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.releases import withdraw_release
from tests.support.builders import example
from tests.support.in_process import without_subprocess
from tests.support.pages import markup
from tests.web.links.client_pages import attach, changed, issued

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = example("article-fc")
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def told(client):
    """Return a function that uploads a file for verification and returns the page's HTML."""

    def text(release, data):
        file = SimpleUploadedFile("plan.pdf", data)
        return markup(client.post(reverse("verify-release", args=[release.code]), {"file": file}))

    return text


@pytest.fixture
def read_here():
    """Read a well-formed upload in-process, because each subprocess first loads its libraries."""
    with without_subprocess(digest_pages):
        yield


def test_anonymous_visitor_can_verify_genuine_pdf(row, alice, told):
    release, data = issued(row, alice)

    text = told(release, data)

    assert "Genuine and unchanged</h1>" in text
    assert "Version 1 is valid" in text


def test_withdrawn_pdf_is_reported_as_genuine_but_no_longer_valid(row, alice, told):
    release, data = issued(row, alice)
    withdraw_release(release=release, by=alice, because="Wrong subnet")

    text = told(release, data)

    assert "Genuine and unchanged, but no longer valid</h1>" in text
    assert "Wrong subnet" not in text


def test_pdf_uploaded_to_verification_page_of_other_release_is_identified_by_its_signature(
    row, alice, told
):
    _, data = issued(row, alice)
    second, _ = issued(row, alice)

    text = told(second, data)

    assert "This file is identical to version 1" in text
    assert "Version 1 has been superseded" in text


def test_pdf_of_deleted_plan_is_still_recognized(row, alice, team, told):
    _, data = issued(row, alice)
    delete_plans(rows=[row])
    plan = example("article-fc")
    other, _ = issued(create_plan(team=team, plan=plan, by=alice), alice)

    assert "its plan has since been deleted" in told(other, data)


def cover(pdf):
    pdf.pages[1].contents_add(b"% painted over")


def note(pdf):
    kind = {"/Type": pikepdf.Name.Annot, "/Subtype": pikepdf.Name.FreeText, "/Contents": "Approved"}
    pdf.pages[2].obj.Annots = pdf.make_indirect([pikepdf.Dictionary(**kind, Rect=[0, 0, 99, 99])])


def shorten(pdf):
    del pdf.pages[0]


def turn(pdf):
    pdf.pages.reverse()


@pytest.mark.usefixtures("read_here")
@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda pdf: None, "File was resaved, but its content is unchanged</h1>"),
        (cover, "Changed: page 2<"),
        (note, "Changed: page 3<"),
        (shorten, "Missing: 1 page<"),
        (turn, "have been reordered"),
    ],
    ids=["saved anew", "painted over", "with a note", "page removed", "reversed"],
)
def test_verification_reports_changed_missing_or_reordered_pages(row, alice, told, change, message):
    release, data = issued(row, alice)

    assert message in told(release, changed(data, change))


@pytest.mark.usefixtures("read_here")
def test_page_title_does_not_call_modified_pdf_verified(row, alice, told):
    release, data = issued(row, alice)

    text = told(release, changed(data, cover))

    title = text[text.index("<title>") : text.index("</title>")]
    assert "Modified after publication</h1>" in text
    assert "Verification result" in title
    assert "verified" not in title.lower()


@pytest.mark.usefixtures("read_here")
def test_pdf_with_appended_bytes_is_reported_as_resaved(row, alice, told):
    release, data = issued(row, alice)

    assert "File was resaved, but its content is unchanged</h1>" in told(release, data + b"\n")


def test_values_altered_in_pdfs_attached_plan_are_shown_only_to_users_with_plan_access(
    row, alice, mallory, client, told
):
    release, data = issued(row, alice)
    wrong = revision_text(release.revision).replace("Fabrikam", "Contoso")
    data = changed(data, lambda pdf: attach(pdf, wrong))

    for user in (None, mallory):
        if user:
            client.force_login(user)
        text = told(release, data)
        assert "Does not match the published plan</h1>" in text
        assert "Fabrikam" not in text

    client.force_login(alice)
    text = told(release, data)
    assert "Fabrikam" in text
    assert "Contoso" in text


def test_pdf_fails_verification_when_its_attached_plan_is_replaced_by_later_revision(
    row, alice, told
):
    release, data = issued(row, alice)
    plan = replace(snapshot(row), title="Another title")
    row = save_plan(row=row, plan=plan, version=1, by=alice)
    text = revision_text(row.revisions.get(number=2))

    assert "Does not match the published plan</h1>" in told(
        release, changed(data, lambda pdf: attach(pdf, text))
    )


def bare(data):
    return changed(data, lambda pdf: pdf.attachments.__delitem__("plan.json"))


def locked(data):
    return changed(data, encryption=pikepdf.Encryption(owner="o", user="u"))


def bomb(data):
    def pack(pdf):
        packed = zlib.compress(bytes(MAX_BYTES + 1))
        pdf.pages[0].obj.Contents = pdf.make_stream(packed, Filter=pikepdf.Name.FlateDecode)

    return changed(data, pack, compress_streams=False)


@pytest.mark.parametrize(
    ("spoil", "message"),
    [
        (bare, "Not a Clusterwright document</h1>"),
        (locked, "The PDF is password-protected."),
        (bomb, "exceeds the 20 MiB size limit"),
        (lambda data: data[:3000], "The PDF is damaged and cannot be read."),
        (lambda data: b"PK" + data[5:], "The file is not a PDF."),
        (lambda data: data + bytes(MAX_BYTES), "exceeds the 20 MiB size limit"),
        (lambda data: b"", "The file is empty."),
    ],
    ids=["no plan", "encrypted", "bomb", "cut off", "no PDF", "too large", "empty"],
)
def test_malformed_or_oversized_upload_gets_specific_error(row, alice, told, spoil, message):
    release, data = issued(row, alice)

    assert message in told(release, spoil(data))


def test_verification_is_rate_limited_except_for_genuine_pdf(row, alice, told, settings):
    settings.ACCOUNT_RATE_LIMITS = {"verify": "1/5m/ip"}
    release, data = issued(row, alice)

    assert "The file is not a PDF." in told(release, b"x")
    assert "Try again in a few minutes." in told(release, b"x")
    assert "Genuine and unchanged" in told(release, data)


def test_verification_asks_to_retry_while_other_file_is_being_read(row, alice, told, monkeypatch):
    monkeypatch.setattr(verification, "WAIT_S", 0)
    release, _ = issued(row, alice)

    with verification._reading:
        assert "Try again in a minute." in told(release, b"x")
    assert "The file is not a PDF." in told(release, b"x")


def test_verification_url_still_checks_pdf_after_plan_is_deleted(row, alice, client):
    release, data = issued(row, alice)
    address = reverse("verify-release", args=[release.code])
    delete_plans(rows=[row])

    gone = client.get(address)
    told = client.post(address, {"file": SimpleUploadedFile("plan.pdf", data)})
    other = client.post(address, {"file": SimpleUploadedFile("plan.pdf", data[:-1])})

    assert (gone.status_code, told.status_code, other.status_code) == (404, 200, 404)
    assert "The plan has been deleted" in gone.text
    assert (
        "This file was published from this server, but its plan has since been deleted" in told.text
    )
    assert "This file was not signed by this Clusterwright installation." in other.text

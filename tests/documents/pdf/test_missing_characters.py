"""Tests that characters missing from all fonts cause a warning and remove the PDF/UA claim."""

import io
import warnings
from dataclasses import replace

import pikepdf
import pytest
from django.core.management import call_command

from planner.cli import main
from planner.engine import plan_json
from planner.engine.documents.pdf.missing_characters import (
    MissingCharactersWarning,
    collect_missing,
    describe_missing,
)
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.models import Export
from planner.services.background import jobs
from planner.services.background.worker import Worker
from planner.services.documents import exports, production
from planner.services.documents.exports import ExportOptions
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.documents.every_block import a_document
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday

# the last private-use code point, so the result is the same on every computer
IN_NO_FONT = "\U0010fffd"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("title", "missing", "claimed"),
    [("Ωμέγα и Омега", set(), "1"), (f"Omega {IN_NO_FONT}", {IN_NO_FONT}, None)],
    ids=["Greek and Cyrillic", "character in no font"],
)
def test_pdf_claims_pdf_ua_only_without_missing_characters(title, missing, claimed):
    typesetter = Typesetter()

    pdf = typesetter.document(replace(a_document(), title=title), plan="{}")

    assert typesetter.missing_characters == missing
    with pikepdf.open(io.BytesIO(pdf)) as document:
        assert document.open_metadata().get("pdfuaid:part") == claimed
        assert "/StructTreeRoot" in document.Root
        assert document.attachments["plan.json"].get_file().read_bytes() == b"{}"


@pytest.mark.parametrize(
    ("characters", "remedy"),
    [
        ("山田", "To print them, install a suitable font (fonts-noto-cjk on Debian and Ubuntu)."),
        ("ไท", "To print them, install a suitable font (fonts-noto-core on Debian and Ubuntu)."),
        ("한🚀", "(fonts-noto-cjk and fonts-symbola on Debian and Ubuntu)."),
        (IN_NO_FONT, "Replace these characters."),
    ],
)
def test_missing_character_warning_names_font_to_install(characters, remedy):
    assert describe_missing(characters).endswith(remedy)


def test_missing_character_warning_lists_at_most_eight_characters():
    assert ": 一, 二, 三, 四, 五, 六, 七, 八 and 2 more. " in describe_missing(
        "一二三四五六七八九十"
    )


def test_collecting_missing_character_warnings_does_not_swallow_other_warnings():
    with pytest.warns(DeprecationWarning, match="other"), collect_missing():
        warnings.warn("other", DeprecationWarning, stacklevel=1)


@pytest.mark.very_slow
def test_pdf_command_writes_file_and_warns_about_missing_characters(tmp_path, capsys):
    plan, pdf = tmp_path / "plan.json", tmp_path / "plan.pdf"
    plan.write_text(plan_json.dumps(a_plan(title=f"Osaka {IN_NO_FONT}")), "utf-8")

    assert main(["pdf", str(plan), "-o", str(pdf), "--part", "summary"]) == 0

    assert pdf.read_bytes().startswith(b"%PDF-")
    assert capsys.readouterr().err == f"warning: {describe_missing(IN_NO_FONT)}\n"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


def test_worker_stores_missing_character_warning_with_document(row, alice, monkeypatch):
    def render(*arguments):
        warnings.warn(MissingCharactersWarning("山田"), stacklevel=1)
        return b"%PDF-"

    monkeypatch.setattr(production.printer, "render", render)
    exports.request_document(row=row, by=alice)

    call_command("worker", "--batch")

    warning = exports.document_warning(Export.objects.get(state="done"))
    assert "山, 田" in warning
    assert "(fonts-noto-cjk on Debian and Ubuntu) and restart Clusterwright." in warning


def test_worker_restart_discards_draft_pdfs_that_have_characters_missing_from_fonts(
    row, alice, monkeypatch
):
    monkeypatch.setattr("planner.services.background.worker.close_old_connections", lambda: None)
    release = release_plan(row=row, by=alice, status="construction")
    stored = {}
    for name, options, missing in (
        ("draft", ExportOptions(), "山"),
        ("release", ExportOptions(release=release), "山"),
        ("complete", ExportOptions(kind=exports.ANNEX), ""),
    ):
        stored[name] = exports.request_document(row=row, by=alice, options=options)
        exports.store_document(jobs.claim_job(stored[name]), b"%PDF-", missing_characters=missing)

    Worker().register()

    assert set(Export.objects.all()) == {stored["release"], stored["complete"]}

"""Tests for the content and PDF output of the report on changes between two revisions."""

import io
from dataclasses import replace

import pikepdf
import pypdf
import pytest

from planner.engine import plan_json
from planner.engine.documents.chapters.reasoning import changes
from planner.engine.documents.chapters.reasoning.changes import PlanState
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.process import Printer
from planner.engine.rules import check
from tests.documents.pdf import ua
from tests.documents.pdf.tagged import Tagged
from tests.support.builders import a_network, a_node, a_plan, a_vm

ISSUED = (1, 2, "2026-11-01", "Alice Example", "For approval", "", "")
BEFORE = DocumentInfo(made_on="2026-11-01", author="Alice Example", revision=2, issues=[ISSUED])
AFTER = DocumentInfo(made_on="2026-11-20", author="Bob Example", revision=7, issues=[ISSUED])
FIRST = a_plan(
    a_node("HV01"), networks=(a_network("LAN", vlan=10),), vms=(a_vm("VM01"), a_vm("VM02"))
)
SECOND = replace(
    FIRST,
    networks=(a_network("LAN", vlan=20),),
    vms=(replace(FIRST.vms[0], name="SQL01"), a_vm("VM02"), a_vm("VM03"), a_vm("VM04")),
)


def sections(before, after):
    """Return the report on changes between two plans, as content blocks keyed by section title."""
    states = (PlanState(before, BEFORE, check(before)), PlanState(after, AFTER, check(after)))
    return dict(changes.changes_sections(*states))


def cells(table):
    return [tuple(cell.text for cell in row) for row in table.rows]


def test_change_report_lists_both_revisions_and_every_change():
    made = sections(FIRST, SECOND)

    assert ("Version", "1", "unpublished") in cells(made["Compared revisions"][0])
    assert cells(made["Networks and switches"][0]) == [("VLAN", "LAN", "10", "20")]
    assert [row[:2] for row in cells(made["Virtual machines"][0])] == [
        ("VM renamed", "Entire plan"),
        ("VM added", "VM03, VM04"),
    ]
    back = sections(SECOND, FIRST)["Virtual machines"][0]
    assert cells(back)[1][:2] == ("VM removed", "VM03, VM04")


def test_change_report_says_no_differences_for_identical_revisions():
    made = sections(FIRST, FIRST)

    assert (
        made["Compared revisions"][1].text == "There are no differences between the two revisions."
    )
    assert list(made) == ["Compared revisions", "Findings"]


@pytest.mark.parametrize(
    ("more", "note"), [(0, ""), (1, "See the plan's history for 1 more change.")]
)
def test_change_table_is_truncated_at_row_limit_with_note(monkeypatch, more, note):
    monkeypatch.setattr(changes, "MAX_ROWS", 3)
    vms = tuple(a_vm(f"VM{index}", memory_gib=1) for index in range(3 + more))
    grown = tuple(replace(vm, memory_gib=2 + index) for index, vm in enumerate(vms))

    made = sections(replace(FIRST, vms=vms), replace(FIRST, vms=grown))
    table = made["Virtual machines"][0]

    assert (len(table.rows), table.note.startswith(note), bool(table.note)) == (3, True, bool(more))


@pytest.fixture(scope="module")
def printed():
    with Printer() as printer:
        before = plan_json.dumps(FIRST)
        return printer.render(plan_json.dumps(SECOND), AFTER, since=(before, BEFORE))


@pytest.mark.slow
def test_change_report_pdf_names_compared_release_and_revision(printed):
    pages = pypdf.PdfReader(io.BytesIO(printed)).pages
    text = " ".join(pages[0].extract_text().split())

    assert "Changes from version 1 to revision 7" in text
    assert f"1/{len(pages)}" in text


@pytest.mark.slow
def test_change_report_pdf_has_no_attachments(printed):
    with pikepdf.open(io.BytesIO(printed)) as document:
        assert list(document.attachments) == []


# The short change report has no table of contents and no attached plan.
OF_WHOLE_PLANS = {"attaches_the_plan_alone", "lists_in_its_contents_what_it_bookmarks"}


@pytest.mark.slow
@pytest.mark.parametrize("statement", sorted(ua.STATEMENTS.keys() - OF_WHOLE_PLANS))
def test_change_report_pdf_passes_accessibility_checks(printed, statement):
    assert ua.STATEMENTS[statement](Tagged(pikepdf.open(io.BytesIO(printed)))) == []

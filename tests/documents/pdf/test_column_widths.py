"""Tests that the columns of Word tables are wide enough for their words."""

import io

import docx
import pytest

from planner.engine.documents.content.blocks import Heading, Section, Table, TableCell
from planner.engine.documents.content.document import ACCENT, Document
from planner.engine.documents.word.tables import CELL_GAP_MM
from planner.engine.documents.word.writer import write_word
from tests.documents.proposal.reading import no_pictures

READY_MM = 9.4  # the width of "Ready" in bold Calibri at 10.5 points


def widths(*columns):
    """Return the widths in a Word file of (header, percentage, cell text) columns."""
    headings = tuple(Heading(label, share, "text") for label, share, _ in columns)
    table = Table("", headings, (tuple(TableCell(text) for _, _, text in columns),))
    sections = (Section("1", "Table", (table,)),)
    made = Document(
        "Plan", "Title", "", (("A", "B"),), "", sections, "", ACCENT, "", "2026-12-22", "en-US"
    )
    written = docx.Document(io.BytesIO(write_word(made, no_pictures))).tables[-1]
    return [column.width.mm for column in written.columns]


@pytest.mark.parametrize(("label", "text"), [("Ready", ""), ("", "Ready now")])
def test_narrow_column_is_widened_to_its_longest_word_at_the_expense_of_others(label, text):
    halves = widths(("One", 50, "a"), ("Two", 50, "b"))

    narrow, wide = widths((label, 4, text), ("Item", 96, "A long description"))

    assert halves[0] == pytest.approx(halves[1], abs=0.1)
    assert narrow >= READY_MM + CELL_GAP_MM
    assert narrow + wide == pytest.approx(sum(halves), abs=0.1)


def test_very_long_word_does_not_take_over_the_table():
    path, other = widths(("Path", 10, "x" * 300), ("Item", 90, "A long description"))

    assert path < other / 2

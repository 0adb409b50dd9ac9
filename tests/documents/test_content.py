"""Tests that every type of document block can be rendered as HTML and as a Word document."""

from typing import get_args

import pytest

from planner.engine.documents.content import blocks
from planner.engine.documents.content.blocks import (
    Column,
    Heading,
    Strong,
    TableCell,
    table,
)
from planner.engine.documents.content.document import change_texts, tint
from planner.engine.documents.html import document_html
from planner.engine.documents.word.writer import write_word
from planner.engine.schema.fields import printable_text
from tests.documents.every_block import BLOCKS, CELLS, SVG, a_document
from tests.documents.proposal.reading import Html, no_pictures, word_text

WORDS = (
    *(cell.text for cell in CELLS),
    *("All cells", "A note", "Nothing to list", "A picture", "Some strong words"),
    *("A list", "Second", "42", "the answer", "Mind this", "Boxed text"),
    *("The goal", "A need", "1 Cable", "2 Install", "Paths"),
    *("A1", "A test", "Warning: Take care", "Pull it", "Get-VM", "It runs", "HV01"),
    *("One panel", "Inside", "Term", "What it means", "For us", "Signature"),
)


def test_sample_document_covers_every_block_type():
    assert {type(each) for each in BLOCKS} == set(get_args(blocks.Block))


def test_html_output_contains_text_of_every_block():
    text = Html(document_html(a_document())).text

    assert [phrase for phrase in WORDS if phrase not in text] == []


def test_word_output_contains_text_of_every_block():
    text = "\n".join(word_text(write_word(a_document(), no_pictures)))

    assert [phrase for phrase in WORDS if phrase not in text] == []


def test_transforming_all_texts_of_document_leaves_svg_figures_unchanged():
    changed = change_texts(a_document(), str.upper)

    assert changed.sections[0].body[3].text == ("SOME ", "STRONG", " WORDS")
    assert isinstance(changed.sections[0].body[3].text[1], Strong)
    assert changed.sections[0].body[2].svg == SVG


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a\r\nb\rc\vd", "a\nb\nc\nd"),
        ("a\tb", "a b"),
        ("\x01a\x1f\x7f\ufffe", "a"),
        ("ä\u2028ß", "ä\u2028ß"),
    ],
)
def test_printable_text_removes_control_characters(text, expected):
    assert printable_text(text) == expected


def test_tint_ranges_from_white_to_full_color():
    assert (tint("#0e5a60", 1), tint("#0e5a60", 0)) == ("#0e5a60", "#ffffff")


def test_trimmed_table_drops_empty_columns_and_puts_dash_in_empty_cells():
    headings = (Heading("A", 50, "text"), Heading("B", 25, "text"), Heading("C", 25, "text"))
    table = blocks.make_trimmed_table(
        headings, [tuple(map(TableCell, row)) for row in (("a", "", "c"), "b  ")]
    )

    assert [(each.label, each.width) for each in table.headings] == [("A", 67), ("C", 33)]
    assert [[cell.text for cell in row] for row in table.rows] == [["a", "c"], ["b", "\u2013"]]


def test_trimmed_table_without_any_text_keeps_its_first_column():
    headings = (Heading("A", 50, "text"), Heading("B", 50, "text"))

    table = blocks.make_trimmed_table(headings, [(TableCell(" "), TableCell(""))])

    assert [(each.label, each.width) for each in table.headings] == [("A", 100)]
    assert table.is_short


def test_table_with_few_but_tall_rows_may_break_across_pages():
    def sources(width):
        columns = (Column("Source", width, str), Column("Rule", 100 - width, lambda _: "R1"))
        return table("", ["word " * 80] * 4, columns)

    assert sources(90).is_short
    assert not sources(20).is_short

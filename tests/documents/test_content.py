"""Tests that every type of document block can be rendered as HTML and as a Word document."""

from dataclasses import replace
from typing import get_args

import pytest
from django.utils.safestring import SafeString

from planner.engine.documents.content import blocks
from planner.engine.documents.content.blocks import (
    Column,
    Heading,
    Section,
    Strong,
    TableCell,
    table,
)
from planner.engine.documents.content.document import Document, change_texts, tint
from planner.engine.documents.content.steps import (
    AcceptanceTable,
    Caution,
    Checkbox,
    Commands,
    StepBlock,
)
from planner.engine.documents.html import document_html
from planner.engine.documents.word.writer import write_word
from planner.engine.schema.fields import printable_text
from tests.documents.proposal.reading import Html, no_pictures, word_text

SVG = SafeString('<svg width="10" height="5"><title>Drawn</title></svg>')
CELLS = tuple(TableCell(f"as {kind}", kind) for kind in get_args(blocks.Kind))
BULLETS = blocks.Bullets("A list", ("First", "Second"), "tick")
BLOCKS = (
    blocks.Table(
        "All cells",
        tuple(Heading(f"Column {at}", 9, cell.kind) for at, cell in enumerate(CELLS)),
        (CELLS, tuple(replace(cell, text="not set", is_open=True) for cell in CELLS)),
        note="A note",
        totals=frozenset({1}),
    ),
    blocks.Table("No rows", (), (), empty="Nothing to list"),
    blocks.Figure(SVG, "A picture"),
    blocks.Text(("Some ", Strong("strong"), " words"), "lead"),
    BULLETS,
    blocks.KeyFigures((("42", "the answer"),)),
    blocks.Callout("Mind this", "Boxed text"),
    blocks.Panels((blocks.Panel("One panel", (blocks.Text("Inside"),)),)),
    blocks.Definitions((("Term", "What it means"),)),
    blocks.Signatures((("For us", ("Place", "Signature")),)),
    blocks.StageOpening("The goal", "A need", ("Cable", "Install"), 2, blocks.Figure(SVG, "Paths")),
    AcceptanceTable(
        (
            StepBlock(
                "A1",
                "A test",
                (Caution("Take care"), "Pull it", Commands(("Get-VM",))),
                result="It runs",
                boxes=(Checkbox("HV01"),),
            ),
        )
    ),
    StepBlock("1.1", "A step", ("An action", Caution("A risk"), Commands(("Get-Disk",)))),
)
WORDS = (
    *(cell.text for cell in CELLS),
    *("All cells", "A note", "Nothing to list", "A picture", "Some strong words"),
    *("A list", "Second", "42", "the answer", "Mind this", "Boxed text"),
    *("The goal", "A need", "1 Cable", "2 Install", "Paths"),
    *("A1", "A test", "Warning: Take care", "Pull it", "Get-VM", "It runs", "HV01"),
    *("One panel", "Inside", "Term", "What it means", "For us", "Signature"),
)


def a_document():
    section = Section("1", "Everything", BLOCKS)
    return Document(
        kind="Test",
        title="All blocks",
        subtitle="",
        facts=(("For", "tests"),),
        footer="Foot",
        sections=(section,),
        author="Somebody",
        accent="#0e5a60",
        logo="",
        made_on="2026-12-22",
        language="en-US",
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

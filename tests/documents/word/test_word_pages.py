"""Tests for the table of contents, checkboxes, images, page breaks and styles in Word files."""

import io
from dataclasses import replace

import docx
import pytest
from django.utils.safestring import SafeString
from docx.enum.dml import MSO_THEME_COLOR
from docx.opc.constants import RELATIONSHIP_TYPE
from docx.oxml.ns import qn
from docx.shared import Mm

from planner.engine.documents.content import blocks
from planner.engine.documents.content.blocks import Column, Heading, Section, Table, TableCell
from planner.engine.documents.content.document import Cover
from planner.engine.documents.content.steps import Checkbox, Commands, StepBlock
from planner.engine.documents.word.markup import BOX, TICKED
from planner.engine.documents.word.styles import STYLES
from planner.engine.documents.word.writer import write_word
from tests.documents.every_block import a_document
from tests.documents.proposal.reading import no_pictures

STEP = StepBlock(
    "1.1",
    "First",
    (Commands(("Get-Cluster",)),),
    result="It runs.",
    boxes=(Checkbox("N01", "21 Dec"), Checkbox("N02")),
)
STEPS = Table(
    "",
    (Heading("Step", 88, "text"), Heading("Done", 12, "text")),
    ((TableCell("Second"), TableCell("", "check")),),
)
COVER = Cover("supported", "Supported", "As planned", None, ())


def written(*body, titles=("All of it",), **changes):
    sections = tuple(
        Section(str(number), title, body) for number, title in enumerate(titles, start=1)
    )
    document = replace(a_document(), sections=sections, **changes)
    return docx.Document(io.BytesIO(write_word(document, no_pictures)))


def all_of(word, name):
    return list(word.element.body.iter(qn(f"w:{name}")))


def text_of(element):
    return "".join(each.text for each in element.iter(qn("w:t")))


def is_kept(line):
    """Return whether "keep with next" is set on a paragraph, directly or through its style."""
    own = line.paragraph_format.keep_with_next
    return line.style.paragraph_format.keep_with_next if own is None else own


def test_table_of_contents_is_toc_field_linking_to_headings():
    word = written(titles=("Networks", "Storage"), dense=True, cover=COVER)

    targets = {
        mark.get(qn("w:name")): text_of(mark.getparent()) for mark in all_of(word, "bookmarkStart")
    }
    links = {
        link.get(qn("w:anchor")): [text.text for text in link.iter(qn("w:t"))]
        for link in all_of(word, "hyperlink")
    }
    assert list(targets.values()) == ["Networks", "Storage"]
    assert links == dict(zip(targets, (["Networks"], ["Storage"]), strict=True))
    assert [each.text.split()[0] for each in all_of(word, "instrText")] == ["TOC"]
    # With updateFields set, Word would prompt everyone who opens the file.
    assert word.settings.element.find(qn("w:updateFields")) is None


def test_step_checkboxes_are_clickable_content_controls():
    word = written(STEP, STEPS)

    boxes = [
        (box.find(f".//{qn('w14:checked')}").get(qn("w14:val")), text_of(box))
        for box in all_of(word, "sdt")
    ]
    assert boxes == [("1", TICKED), ("0", BOX), ("0", BOX)]
    assert {"\u00a0N01,\u00a021\u00a0Dec", "Get-Cluster"} <= {
        each.text for each in all_of(word, "t")
    }


def test_step_table_header_has_horizontal_text_and_repeats_on_every_page():
    word = written(STEPS)

    (steps,) = (each for each in word.tables if each.rows[0].cells[0].text == "Step")
    assert steps.rows[0]._tr.trPr.find(qn("w:tblHeader")) is not None
    assert not all_of(word, "textDirection")
    assert sum(column.width for column in steps.columns) == pytest.approx(Mm(170), abs=Mm(0.1))


def test_every_table_cell_ends_with_paragraph():
    word = written(STEPS, blocks.Panels((blocks.Panel("Inside", (STEPS,)),)))

    cells = all_of(word, "tc")
    assert any(cell.find(qn("w:tbl")) is not None for cell in cells)
    assert {cell[-1].tag for cell in cells} == {qn("w:p")}


@pytest.mark.parametrize(
    ("rows", "kept"),
    [(3, [True, True, False]), (13, [True, *[False] * 10, True, False])],
)
def test_page_break_never_isolates_single_table_row(rows, kept):
    columns = (Column("Name", 1, str),)
    word = written(blocks.table("", range(rows), columns))

    *_, table = word.tables
    lines = [row.cells[0].paragraphs[0] for row in table.rows]
    assert [bool(is_kept(line)) for line in lines] == [True, *kept]


def test_table_note_stays_on_same_page_as_last_row():
    columns, after = (Column("Name", 1, str),), blocks.Text("41 more", "small")
    word = written(blocks.table("", range(9), columns, note="All"), after)
    other = written(blocks.table("", range(9), columns), after)

    for each in (word, other):
        *_, table = each.tables
        assert is_kept(table.rows[-1].cells[0].paragraphs[0])


def test_signatures_stay_on_same_page_as_preceding_text():
    signatures = blocks.Signatures((("For us", ("Signature",)),))
    word = written(blocks.Text("We order", "heading"), blocks.Text("Option A"), signatures)

    assert [is_kept(line) for line in word.paragraphs if "e order" in line.text] == [True]
    assert [is_kept(line) for line in word.paragraphs if line.text == "Option A"] == [True]


def test_each_signature_field_has_separate_signing_line():
    """Each signing line is the bottom border of a separate empty paragraph above its label.

    If two paragraphs of the same style were adjacent, Word would draw the border between them
    directly below the first one.
    """
    word = written(blocks.Signatures((("For us", ("Place and date", "Signature")),)))

    *_, table = word.tables
    lines = table.rows[0].cells[0].paragraphs
    assert [(line.style.name, line.text) for line in lines[1:]] == [
        ("To Sign", ""),
        ("Label", "Place and date"),
        ("To Sign", ""),
        ("Label", "Signature"),
    ]
    assert word.styles["To Sign"].element.find(f".//{qn('w:pBdr')}/{qn('w:bottom')}") is not None


def test_figure_has_alt_text_and_is_only_slightly_enlarged_in_dense_layout():
    svg = SafeString('<svg width="96" height="48"><title>A &amp; B</title></svg>')
    figure = blocks.Figure(svg, "Racks")

    small, large = (written(figure, dense=dense).inline_shapes[0] for dense in (True, False))

    assert Mm(25.4) < small.width < Mm(25.4 * 1.4)
    assert large.width == Mm(170)
    assert small._inline.docPr.get("descr") == "A & B"


def test_all_styles_inherit_font_from_normal_style():
    styles = written(STEPS).styles

    ours = [styles[name] for name in STYLES if name != "Normal"]
    assert styles["Normal"].font.name == "Calibri"
    assert {(style.base_style.name, style.font.name) for style in ours} == {("Normal", None)}


def test_word_table_header_and_total_stay_bold_in_highlighted_column():
    """Word turns bold off if both the paragraph style and the character style set it."""
    chosen = Table("", (Heading("A", 100, "chosen"),), ((TableCell("EUR 100"),),), totals={0})
    word = written(chosen)

    *_, table = word.tables
    (header, total) = (row.cells[0].paragraphs[0] for row in table.rows)
    assert [line.runs[0].style.name for line in (header, total)] == ["Accent", "Accent"]
    assert word.styles["Accent"].font.bold is None
    assert (header.style.font.bold, total.runs[0].bold) == (True, True)


@pytest.mark.parametrize(("accent", "follows"), [("#8a1f3d", True), ("#14181b", False)])
def test_accent_color_becomes_word_theme_color_unless_it_equals_text_color(accent, follows):
    """If the text color became the theme accent, changing the theme would recolor all text."""
    chosen = Table("", (Heading("A", 100, "chosen"),), ((TableCell("EUR 100"),),))
    word = written(chosen, accent=accent)

    theme = word.part.part_related_by(RELATIONSHIP_TYPE.THEME).blob.decode()
    colours = [word.styles[name].font.color.theme_color for name in ("Accent", "Heading 3")]
    fills = {each.get(qn("w:themeFill")) for each in all_of(word, "shd")}
    assert (accent[1:].upper() in theme) is follows
    assert colours == [MSO_THEME_COLOR.ACCENT_1 if follows else None] * 2
    assert fills == {"accent1" if follows else None}
    assert word.styles["Normal"].font.color.theme_color is None


def test_document_language_is_set_once_in_style_defaults():
    word = written(blocks.Text("Grüezi"), language="de-CH")

    (language,) = word.styles.element.find(qn("w:docDefaults")).iter(qn("w:lang"))
    assert language.get(qn("w:val")) == "de-CH"
    assert not all_of(word, "lang")

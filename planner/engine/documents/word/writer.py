"""Renders a content model document as a Word file, using real styles and tables, no text boxes."""

import base64
import io
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import zip_longest
from typing import Any

import docx
from docx.document import Document as WordDocument
from docx.enum.table import WD_ALIGN_VERTICAL
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml.ns import qn
from docx.shared import Mm, RGBColor
from docx.table import _Cell
from docx.text.paragraph import Paragraph

from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Definitions,
    Figure,
    Heading,
    KeyFigures,
    Panels,
    Signatures,
    StageOpening,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.content.document import Cover, Document, tint
from planner.engine.documents.content.steps import AcceptanceTable, StepBlock
from planner.engine.documents.word.lines import GAP_MM, BlockContainer, Lines
from planner.engine.documents.word.markup import (
    add_contents,
    add_lists,
    add_picture,
    mark_section,
    modernize_template,
    paint,
    with_fixed_timestamps,
)
from planner.engine.documents.word.steps import write_stage, write_step, write_tests
from planner.engine.documents.word.styles import (
    HAIR,
    INK,
    TINT,
    WARNING,
    add_styles,
    set_page,
    text_width,
)
from planner.engine.documents.word.tables import write_table
from planner.engine.documents.word.theme import use_theme

LOGO_MM, LIST_GAP_MM = 11, 3  # height of the logo, space below a list
COVER_DRAWING_MM = 95  # a height that leaves room on the page for the facts and the verdict
TEXT_STYLES = {"body": "Normal", "lead": "Lead", "small": "Small", "heading": "Heading 2"}
LIST_STYLES = {"dash": "List Bullet", "tick": "List Tick", "cross": "List Cross", "box": "List Box"}
MAX_FACTS, FACTS_IN_A_ROW = 4, 3  # more than MAX_FACTS wrap into rows of FACTS_IN_A_ROW

# Draws SVGs with the given widths, in mm, and returns them as PNG.
Draw = Callable[[Sequence[str], float], list[bytes]]


def write_word(document: Document, draw: Draw) -> bytes:
    """Return a document as a .docx file. The same document always produces the same bytes.

    ``draw`` converts the figures to images. It receives their SVG markup and the text width in
    millimeters.
    """
    word = docx.Document()
    add_styles(word, document)
    has_parts = any(section.part for section in document.sections)
    add_lists(word, document.accent, numbers_sections=not has_parts)
    modernize_template(word)
    set_page(word, document)
    svgs = [str(figure.svg) for figure in _all_figures(document)]
    pngs = draw(svgs, text_width(document))
    _Writer(word, document, dict(zip(svgs, pngs, strict=True))).write()
    use_theme(word, document.accent)
    target = io.BytesIO()
    word.save(target)
    return with_fixed_timestamps(target.getvalue())


def _all_figures(document: Document) -> Iterator[Figure]:
    if document.cover and document.cover.drawing:
        yield document.cover.drawing
    for section in document.sections:
        yield from _figures_in(section.body)


def _figures_in(blocks: Iterable[Block]) -> Iterator[Figure]:
    for block in blocks:
        if isinstance(block, Figure):
            yield block
        elif isinstance(block, StageOpening) and block.drawing:
            yield block.drawing
        elif isinstance(block, Panels):
            for panel in block.panels:
                yield from _figures_in(panel.body)


def _paragraphs_and_last_rows(container: BlockContainer) -> list[Any]:
    """Return the paragraphs in a document or cell, and the last row of each of its tables."""
    holder = container._tc if isinstance(container, _Cell) else container.element.body
    return [
        element if element.tag == qn("w:p") else element.tr_lst[-1]
        for element in holder
        if element.tag in (qn("w:p"), qn("w:tbl"))
    ]


def _keep_with_next(container: BlockContainer, elements: Iterable[Any]) -> None:
    """Keep paragraphs and table rows with what follows. Word sets this on a row's paragraphs."""
    for element in elements:
        for paragraph in element.iter(qn("w:p")):
            Paragraph(paragraph, container).paragraph_format.keep_with_next = True


def _belong_together(block: Any, next_block: Any) -> bool:
    """Return whether two consecutive blocks must stay on one page, such as text and its table."""
    if isinstance(block, Text):
        return isinstance(next_block, Table | Figure | Signatures)
    is_note = isinstance(next_block, Text) and next_block.role == "small"
    return isinstance(block, Table | Signatures) and (is_note or isinstance(next_block, Signatures))


class _Writer:
    """Writes content blocks in order into a Word document or a table cell."""

    def __init__(
        self, word: WordDocument, document: Document, png_by_svg: Mapping[str, bytes]
    ) -> None:
        self.word = word
        self.document = document
        self.png_by_svg = png_by_svg
        self.lines = Lines(word, document.accent)
        self.width = text_width(document)

    def write(self) -> None:
        document = self.document
        self._letterhead()
        self.lines.add(self.word, "Title", document.title)
        if document.subtitle:
            self.lines.add(self.word, "Subtitle", document.subtitle)
        if document.cover:
            self._cover(document.cover)
        elif document.facts:
            self._facts(document.facts)
        for index, section in enumerate(document.sections):
            if section.title:
                has_label = section.part and section.starts_page
                label = self.lines.add(self.word, "Kind", section.part) if has_label else None
                heading = self.lines.add(self.word, "Heading 1", section.title)
                if document.cover:
                    mark_section(heading, index)
                if section.starts_page:
                    (label or heading).paragraph_format.page_break_before = True
                    heading.paragraph_format.space_before = Mm(0)
            self.blocks(self.word, section.body, self.width)

    def _cover(self, cover: Cover) -> None:
        """Write the rest of the cover page, followed by Word's table of contents."""
        if cover.drawing:
            self.figure(
                self.word, replace(cover.drawing, max_height_mm=COVER_DRAWING_MM), self.width
            )
        verdict = Callout(cover.title, cover.text, is_warning=cover.is_warning)
        self.callout(self.word, verdict, self.width)
        headings = (
            Heading("Part", 20, "text"),
            Heading("For", 28, "text"),
            Heading("Contents", 52, "text"),
        )
        rows = tuple(
            (TableCell(entry.title, "strong"), TableCell(entry.reader), TableCell(entry.contents))
            for entry in cover.contents
        )
        self.table(self.word, Table("Who reads what", headings, rows), self.width)
        self._facts(self.document.facts)
        add_contents(self.word, "Contents", [section.title for section in self.document.sections])

    def _facts(self, facts: Sequence[tuple[str, str]]) -> None:
        """Write the title page's label and value pairs side by side, in several rows if needed."""
        if len(facts) <= MAX_FACTS:
            cells = self.lines.fit_columns(self.word, facts, self.width)
        else:
            padded_facts = list(facts)
            while len(padded_facts) % FACTS_IN_A_ROW:
                padded_facts.append(("", ""))
            cells = self.lines.columns(self.word, padded_facts, self.width, per_row=FACTS_IN_A_ROW)
        for cell, (name, value) in cells:
            paint(cell, top=(HAIR, 4), bottom=(HAIR, 4))
            self.lines.add(cell, "Label", name).paragraph_format.space_before = Mm(1)
            line = self.lines.add(cell, "Cell", value, strong=True)
            line.paragraph_format.space_before = Mm(0)
        self.lines.gap(self.word)

    def _letterhead(self) -> None:
        (author_cell, _), (kind_cell, _) = self.lines.columns(
            self.word, ("", ""), self.width, gap=0
        )
        if self.document.logo:
            png = base64.b64decode(self.document.logo.partition(",")[2])
            line = self.lines.line(author_cell, "Author")
            add_picture(line, png, self.document.author, height=Mm(LOGO_MM))
        else:
            self.lines.add(author_cell, "Author", self.document.author)
        kind = self.lines.add(kind_cell, "Kind", self.document.kind.upper())
        kind.alignment = WD_ALIGN_PARAGRAPH.RIGHT
        author_cell.vertical_alignment = kind_cell.vertical_alignment = WD_ALIGN_VERTICAL.CENTER

    def blocks(self, container: BlockContainer, blocks: Sequence[Block], width: float) -> None:
        """Write blocks to a Word document or table cell that is ``width`` millimeters wide."""
        for block, next_block in zip_longest(blocks, blocks[1:]):
            earlier_count = len(_paragraphs_and_last_rows(container))
            self.block(container, block, width)
            if _belong_together(block, next_block):
                added_elements = _paragraphs_and_last_rows(container)[earlier_count:]
                _keep_with_next(container, added_elements)

    def block(self, container: BlockContainer, block: Any, width: float) -> None:
        writers: dict[type, Callable[..., object]] = {
            Text: self.text,
            Bullets: self.bullets,
            Panels: self.panels,
            Figure: self.figure,
            KeyFigures: self.key_figures,
            Callout: self.callout,
            Definitions: self.definitions,
            Signatures: self.signatures,
            Table: self.table,
            StepBlock: partial(write_step, self.lines),
            AcceptanceTable: partial(write_tests, self.lines),
            StageOpening: self.stage,
        }
        writers[type(block)](container, block, width)

    def text(self, container: BlockContainer, block: Text, width: float) -> None:
        self.lines.add(container, TEXT_STYLES[block.role], block.text)

    def stage(self, container: BlockContainer, block: StageOpening, width: float) -> None:
        write_stage(self.lines, container, block, width)
        if block.drawing:
            self.figure(container, block.drawing, width / 2)

    def table(self, container: BlockContainer, block: Table, width: float) -> None:
        write_table(self.lines, container, block, width)

    def definitions(self, container: BlockContainer, block: Definitions, width: float) -> None:
        headings = (Heading("", 20, "strong"), Heading("", 80, "text"))
        rows = tuple((TableCell(name, "strong"), TableCell(text)) for name, text in block.items)
        self.table(container, Table("", headings, rows), width)

    def key_figures(self, container: BlockContainer, block: KeyFigures, width: float) -> None:
        for cell, (value, label) in self.lines.columns(container, block.items, width):
            paint(cell, top=(self.document.accent, 10), bottom=(HAIR, 4))
            self.lines.add(cell, "Value", value)
            self.lines.add(cell, "Label", label)
        self.lines.gap(container)

    def signatures(self, container: BlockContainer, block: Signatures, width: float) -> None:
        for cell, (name, labels) in self.lines.columns(container, block.sides, width):
            self.lines.add(cell, "Normal", name, strong=True)
            for label in labels:
                self.lines.line(cell, "To Sign")
                self.lines.add(cell, "Label", label)
        self.lines.gap(container)

    def bullets(self, container: BlockContainer, block: Bullets, width: float) -> None:
        if block.items and block.lead:
            lead = self.lines.add(container, "Normal", block.lead)
            lead.paragraph_format.keep_with_next = True
        lines = [self.lines.add(container, LIST_STYLES[block.mark], item) for item in block.items]
        if lines:
            lines[-1].paragraph_format.space_after = Mm(LIST_GAP_MM)

    def panels(self, container: BlockContainer, block: Panels, width: float) -> None:
        for cell, panel in self.lines.columns(container, block.panels, width):
            if panel.title:
                self.lines.add(cell, "Heading 3", panel.title)
            self.blocks(cell, panel.body, width / len(block.panels) - GAP_MM)
        self.lines.gap(container)

    def figure(self, container: BlockContainer, block: Figure, width: float) -> None:
        """Insert a figure, scaled to ``width`` millimeters, and its caption.

        As in the PDF, a small or tall image takes only part of the width in a ``dense`` document.
        That includes the drawing on a cover, because only the build plan has one, and it is dense.
        An image in a panel is limited in every document.
        """
        if self.document.dense or width < self.width:
            width = min(width, self.width * block.width_percent / 100)
        line = self.lines.line(container, "Picture")
        if self.document.dense:
            line.alignment = WD_ALIGN_PARAGRAPH.CENTER
        add_picture(line, self.png_by_svg[block.svg], block.description, width=Mm(width))
        line.paragraph_format.keep_with_next = bool(block.caption)
        if block.caption:
            self.lines.add(container, "Caption", block.caption)

    def callout(self, container: BlockContainer, block: Callout, width: float) -> None:
        """Write a shaded callout box with a left border in the accent or warning color."""
        ((cell, _),) = self.lines.columns(container, ("",), width)
        color = f"#{WARNING}" if block.is_warning else self.document.accent
        paint(cell, fill=tint(color, TINT), left=(color, 36))
        if block.title:
            title = self.lines.add(cell, "Boxed Title", block.title)
            if block.is_warning or self.document.dense:
                title_color = INK if self.document.dense else WARNING
                for run in title.runs:
                    run.font.color.rgb = RGBColor.from_string(title_color)
        self.lines.add(cell, "Boxed", block.text)
        self.lines.gap(container)

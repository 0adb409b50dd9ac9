"""Helpers that add paragraphs and column layouts to a Word document or a table cell."""

from collections.abc import Iterator, Sequence, Sized
from math import ceil
from typing import TypeVar

from docx.document import Document as WordDocument
from docx.table import Table as WordTable, _Cell
from docx.text.paragraph import Paragraph

from planner.engine.documents.content.blocks import Line, runs
from planner.engine.documents.content.document import tint
from planner.engine.documents.word.markup import keep_whole, set_widths
from planner.engine.documents.word.styles import TINT

GAP_MM = 5  # between columns
MIN_LETTERS = 12  # minimum column width, in characters

T = TypeVar("T")
BlockContainer = WordDocument | _Cell


def _is_empty(element: Sized) -> bool:
    """Return whether a paragraph's XML element has no children, such as text or a style."""
    return len(element) == 0


class Lines:
    """Adds styled paragraphs and side-by-side columns to a Word document.

    ``accent`` is the document's accent color, and ``tint`` is a lighter shade of it.
    ``cell_points`` is the font size in tables.
    """

    def __init__(self, word: WordDocument, accent: str) -> None:
        self.accent = accent
        self.tint = tint(accent, TINT)
        # Setting a style by name is about a hundred times slower in python-docx.
        self._style_ids = {style.name: style.style_id for style in word.styles}
        self.cell_points = word.styles["Cell"].font.size.pt

    def line(self, container: BlockContainer, style: str) -> Paragraph:
        """Return an empty paragraph in ``style`` at the end of ``container``, a document or cell.

        A new cell, or one that ends with a nested table, already has an empty last paragraph, which
        is reused.
        """
        line: Paragraph | None = container.paragraphs[-1] if isinstance(container, _Cell) else None
        if line is None or not _is_empty(line._p):
            line = container.add_paragraph()
        line._p.style = self._style_ids[style]
        return line

    def add(
        self, container: BlockContainer, style: str, text: Line, *, strong: bool = False
    ) -> Paragraph:
        line = self.line(container, style)
        for fragment, stands_out in runs(text):
            if fragment:
                # None inherits the style's weight, whereas False would override a bold style.
                line.add_run(fragment).bold = True if strong or stands_out else None
        return line

    def mark(self, line: Paragraph, style: str) -> None:
        """Apply a character style to all text in a paragraph."""
        for run in line.runs:
            run._r.style = self._style_ids[style]

    def gap(self, container: BlockContainer) -> Paragraph:
        """Add a spacer paragraph, without which Word would merge two adjacent tables."""
        return self.line(container, "Gap")

    def grid(self, container: BlockContainer, rows: int, columns: int) -> WordTable:
        table = container.add_table(rows, columns)
        before = table._tbl.getprevious()
        if isinstance(container, _Cell) and before is not None and _is_empty(before):
            container._tc.remove(before)  # the empty paragraph of a new cell
        return table

    def columns(
        self,
        container: BlockContainer,
        items: Sequence[T],
        width: float,
        *,
        gap: float = GAP_MM,
        per_row: int = 0,
    ) -> Iterator[tuple[_Cell, T]]:
        """Add equal-width columns to a document or cell, and return a (cell, item) pair per item.

        ``width`` is the total width in millimeters. ``per_row`` limits the number of cells in a
        row. By default, all items share one row.
        """
        column_count = per_row or len(items)
        return self._add_columns(container, items, [width / column_count] * column_count, gap)

    def fit_columns(
        self, container: BlockContainer, items: Sequence[tuple[str, str]], width: float
    ) -> Iterator[tuple[_Cell, tuple[str, str]]]:
        """Add a row of columns sized to their texts, and return a (cell, item) pair per item.

        Each item is a pair of short texts for one column. ``width`` is the total, in millimeters.
        """
        needs = [max(MIN_LETTERS, len(label), len(value)) for label, value in items]
        return self._add_columns(
            container, items, [width * need / sum(needs) for need in needs], GAP_MM
        )

    def _add_columns(
        self, container: BlockContainer, items: Sequence[T], widths: list[float], gap: float
    ) -> Iterator[tuple[_Cell, T]]:
        """Add a layout table with the given column widths, and return (cell, item) pairs."""
        table = self.grid(container, ceil(len(items) / len(widths)), len(widths))
        set_widths(table, widths, gap if len(widths) > 1 else 0)
        for row in table.rows:
            keep_whole(row)
        return zip((cell for row in table.rows for cell in row.cells), items, strict=True)

"""Renders content model tables as Word tables with repeating header rows."""

from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.shared import Mm, RGBColor
from docx.table import _Cell, _Row
from docx.text.paragraph import Paragraph

from planner.engine.documents.content.blocks import BLANK, Line, Strong, Table, TableCell
from planner.engine.documents.word.column_widths import column_widths
from planner.engine.documents.word.lines import BlockContainer, Lines
from planner.engine.documents.word.markup import BOX, keep_whole, make_clickable, paint, set_widths
from planner.engine.documents.word.styles import BOX_FONT, HAIR, INK, TONES

CELL_GAP_MM, NUMBER_GAP_MM = 3, 5  # between columns; between number and text columns
OPTION_MM = 2  # left padding in option comparison cells


def write_table(lines: Lines, container: BlockContainer, block: Table, width: float) -> None:
    """Add the table ``block``, with its caption and note, to the document or cell ``container``.

    ``width`` is in millimeters.
    """
    if not block.rows:
        if block.empty:
            lines.add(container, "Small", block.empty)
        return
    if block.caption:
        lines.add(container, "Table Title", block.caption)
    _TableWriter(lines, block, width).write(container)
    if block.note:
        lines.add(container, "Table Note", block.note)
    else:
        lines.gap(container)


class _TableWriter:
    def __init__(self, lines: Lines, block: Table, width: float) -> None:
        self.lines = lines
        self.block = block
        self.width = width
        self.style = "Dense Cell" if block.dense else "Cell"

    def write(self, container: BlockContainer) -> None:
        block = self.block
        has_header = any(heading.label for heading in block.headings)
        row_count = len(block.rows) + (1 if has_header else 0)
        table = self.lines.grid(container, row_count, len(block.headings))
        padding = [self.padding(column) for column in range(len(block.headings))]
        widths = column_widths(block, self.width, self.lines.cell_points, padding)
        set_widths(table, widths, CELL_GAP_MM)
        rows = iter(table.rows)
        if has_header:
            self.write_header(next(rows))
        for index, row in enumerate(rows):
            self.fill_row(row, index)

    def write_header(self, row: _Row) -> None:
        """Write the column headers, which are repeated on every page."""
        keep_whole(row, is_header=True)
        for column, (cell, heading) in enumerate(zip(row.cells, self.block.headings, strict=True)):
            is_chosen = heading.kind == "chosen"
            edge = self.lines.accent if is_chosen else INK
            paint(
                cell,
                fill=self.lines.tint if is_chosen else "",
                right_mm=self.gap_after(column),
                bottom=(edge, 8),
            )
            line = self.lines.add(cell, "Table Head", heading.label)
            self.align(line, heading.kind)
            if is_chosen:
                self.lines.mark(line, "Accent")

    def fill_row(self, row: _Row, index: int) -> None:
        """Write one table row, merging its cells if it is a group heading."""
        keep_whole(row)
        block = self.block
        cells = self.block.rows[index]
        if index in block.groups:
            merged = row.cells[0].merge(row.cells[-1])
            paint(merged, bottom=(HAIR, 4))
            self.lines.add(merged, "Table Group", cells[0].text)
            return
        last = len(block.rows) - 1
        is_total = index in block.totals
        is_result = is_total and index == last and not block.is_shortfall
        if is_result:
            edge = (self.lines.accent, 10)
        elif is_total:
            edge = (INK, 6)
        else:
            edge = (HAIR, 4)
        for column, (cell, source) in enumerate(zip(row.cells, cells, strict=True)):
            heading = block.headings[column]
            is_chosen = heading.kind == "chosen"
            paint(
                cell,
                fill=self.lines.tint if is_chosen else "",
                right_mm=self.gap_after(column),
                bottom=edge,
            )
            line = self.write_cell(cell, source, is_strong=is_total)
            for paragraph in cell.paragraphs:
                paragraph.paragraph_format.keep_with_next = self.stays_with_next(index) or None
            if is_result:
                self.lines.mark(line, "Accent")

    def stays_with_next(self, index: int) -> bool:
        """Return whether a row must stay on the same page as the content that follows it.

        This prevents a single table row from being stranded at the top or bottom of a page.
        """
        block = self.block
        last = len(self.block.rows) - 1
        if index == last:
            return bool(block.note)
        return block.is_short or index == last - 1 or self.is_first_of_several(index)

    def is_first_of_several(self, index: int) -> bool:
        """Return whether a row is the first of several in its table or group."""
        heading_rows = self.block.groups
        is_first = index == 0 or index - 1 in heading_rows
        ends_group = index + 1 in heading_rows
        return is_first and not ends_group

    def write_checkbox(self, cell: _Cell, label: str) -> Paragraph:
        line = self.lines.line(cell, "Box" if label else self.style)
        line.add_run(BOX)
        self.lines.mark(line, "Tick Box")
        make_clickable(line.runs[0], BOX_FONT)
        if label:
            line.add_run(f" {label}")
        return line

    def write_cell(self, cell: _Cell, source: TableCell, *, is_strong: bool) -> Paragraph:
        """Write a cell's content, and return its main paragraph."""
        strong = is_strong or source.kind in ("strong", "is")
        if source.kind == "check":
            return self.write_checkbox(cell, source.text)
        text: Line = source.text + BLANK if source.kind == "blank" else source.line
        if source.lead:
            text = (Strong(source.lead), f"\n{source.text}".rstrip())
        line = self.lines.add(cell, self.style, text, strong=strong)
        self.align(line, source.kind)
        if source.kind == "code":
            self.lines.mark(line, "Code")
        for run in line.runs:
            run.font.strike = True if source.kind == "was" else None
            run.font.italic = True if source.is_open else None
            if source.tone and (run.text == source.highlight or not source.highlight):
                run.font.color.rgb = RGBColor.from_string(TONES[source.tone])
        if source.note:
            self.align(self.lines.add(cell, "Cell Note", source.note), source.kind)
        return line

    def gap_after(self, column: int) -> float | None:
        """Return a column's right padding in mm, or None to use the table's default.

        A final number column has no padding, so that it is flush with the table's edge.
        """
        headings = self.block.headings
        if headings[column].kind != "number":
            return None
        if column == len(headings) - 1:
            return 0
        return None if headings[column + 1].kind == "number" else NUMBER_GAP_MM

    def padding(self, column: int) -> float:
        """Return the millimeters of a column's width that text cannot use."""
        gap = self.gap_after(column)
        is_indented = self.block.headings[column].kind in ("option", "chosen")
        if gap is None:
            gap = CELL_GAP_MM
        return gap + OPTION_MM if is_indented else gap

    def align(self, line: Paragraph, kind: str) -> None:
        """Align the paragraph ``line`` in a table cell according to the cell's type, ``kind``.

        Numbers are right-aligned. Cells in a proposal option's column are indented, so that the
        text does not touch the edge of their shaded background.
        """
        if kind == "number":
            line.alignment = WD_ALIGN_PARAGRAPH.RIGHT
        if kind in ("option", "chosen"):
            line.paragraph_format.left_indent = Mm(OPTION_MM)

"""Writes the build workbook, an Excel file that engineers filter, check off and fill in on site."""

import datetime
import io
from collections.abc import Sequence
from dataclasses import replace
from textwrap import wrap

from xlsxwriter import Workbook
from xlsxwriter.worksheet import Worksheet

from planner.engine.analysis.connections.cable_labels import DEFAULT_PATTERN
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import names_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_workbook.sheets import BOX, BOXES, registers
from planner.engine.documents.confirmed_values import has_assumed_values
from planner.engine.documents.content.sold import Sold
from planner.engine.documents.excel import BASE_STYLE, EDITABLE_STYLE, MAX_HEIGHT
from planner.engine.importers.build_workbook.about_sheet import (
    ABOUT,
    CLIENT,
    LABELS,
    PLAN_ID,
    REVISION,
    TITLE,
)
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout
from planner.engine.importers.table_export import write_text
from planner.engine.schema.fields import printable_text

NARROWEST, WIDEST = 6, 46  # column width limits, in characters
MAX_ON_PAPER = 175  # total characters across; wider sheets print too small to read
WIDTHS_ON_PAPER = (38, 34, 30, 26, 22)  # successively tighter column limits for printing
MAX_WORD_WIDTH = 80  # width limit for columns with long words, such as URLs
FILTER_ARROW, BOX_WIDTH = 4, 4
LINE_HEIGHT, HEAD_LINES = 15, 2  # points; lines
ROTATION = 90  # rotation of node names above checkbox columns, in degrees
MARGINS = (0.4, 0.4, 0.7, 0.6)  # inches: left, right, top, bottom
LONGEST_TITLE = 80  # title characters in the header; Excel allows 255, and "&" counts twice
MAX_DROPDOWN_CHARACTERS = 250  # total characters that Excel allows in a drop-down list


def register_workbook(
    plan: Plan,
    made_on: str,
    revision: int | None = None,
    *,
    labels: str = "",
    dates: ProjectDates | None = None,
    sold: Sold | None = None,
    code: str = "",
) -> bytes:
    """Return the .xlsx file that engineers fill in on site while they build the cluster.

    The same plan and date always produce the same bytes. ``labels`` is the template for cable
    labels, or "" for the default. ``code`` is the stored plan's ID, which lets an import
    distinguish it from another plan with the same title and client.
    """
    labels = labels or DEFAULT_PATTERN
    layouts = registers(plan, labels, dates=dates, sold=sold)
    if plan.is_existing:
        layouts = tuple(_with_assumptions_marked(plan, layout) for layout in layouts)
    state, explanation = _state(plan)
    about_rows = {
        TITLE: plan.title,
        CLIENT: plan.client.name or "",
        **({PLAN_ID: code} if code else {}),
        REVISION: "" if revision is None else str(revision),
        "Made on": made_on,
        LABELS: labels,
        **({state: explanation} if state else {}),
        "Fill in": (
            "Fill in the shaded cells with the as-built labels, cabled ports, addresses and "
            "versions. Values in italics are suggestions, so change any that differ from what was "
            "installed."
        ),
        "Import": (
            "In Clusterwright, open the plan and select Documents > Import build workbook. You "
            "can review all changes before they are applied. These sheets are imported: "
            f"{and_list(layout.name for layout in layouts if _is_imported(layout))}."
        ),
    }
    data = io.BytesIO()
    with Workbook(data, {"in_memory": True}) as book:
        created = datetime.datetime.fromisoformat(made_on)
        book.set_properties(
            {"title": printable_text(f"Build workbook for {plan.title}")[:255], "created": created}
        )
        formats = _Formats(book)
        for layout in layouts:
            if layout.rows:
                _Sheet(book.add_worksheet(layout.name), layout, formats).write()
        _write_about(book.add_worksheet(ABOUT), about_rows, formats)
        title = " ".join(printable_text(plan.title).split())[:LONGEST_TITLE].replace("&", "&&")
        version = made_on if revision is None else f"Revision {revision}, {made_on}"
        center = f"&C{state}" if state else ""
        for sheet in book.worksheets():
            sheet.set_header(f"&L&B&A{center}&RBuild workbook for {title}")
            sheet.set_footer(f"&L{version}&RPage &P of &N")
    return data.getvalue()


def _state(plan: Plan) -> tuple[str, str]:
    """Return a label and its explanation if the sheets could be mistaken for facts."""
    if plan.is_change:
        return "Planned", (
            "The sheets show the cluster after the change, including hardware that has not been "
            "bought yet. Follow the steps in order, and do not recable from the Cables sheet."
        )
    if kept_hosts(plan):
        if obstacle := build_obstacle(plan):
            return "Do not build", obstacle
        return "Final state", (
            "The sheets show the finished cluster. An existing host keeps its cables, labels, "
            "switch ports, addresses and storage access until it has been emptied and shut down. "
            "The “Not before” column shows the rows that must wait."
        )
    if plan.is_existing and has_assumed_values(plan):
        return "Unconfirmed", (
            "The sheets include assumed values, which the technical appendix lists. In the shaded "
            "cells, they are in italics."
        )
    return "", ""


def _with_assumptions_marked(plan: Plan, layout: SheetLayout) -> SheetLayout:
    def mark(cell: Cell) -> Cell:
        if cell.place and cell.value is not None and not cell.proposed:
            return cell._replace(proposed=is_assumed(plan, *names_at(plan, cell.place)))
        return cell

    return replace(layout, rows=tuple(tuple(map(mark, row)) for row in layout.rows))


def _is_imported(layout: SheetLayout) -> bool:
    """Return whether a sheet has cells that users fill in and the import reads."""
    return any(cell.place for row in layout.rows for cell in row)


def _is_editable(cell: Cell) -> bool:
    """Return whether a cell is filled in on site, either for a plan field or only as a note."""
    return bool(cell.place) or cell.noted


def _is_in_use(cell: Cell) -> bool:
    return _is_editable(cell) or cell.value not in (None, "")


class _Formats:
    """The cell formats used in the build workbook."""

    def __init__(self, book: Workbook) -> None:
        top = {
            **BASE_STYLE,
            "valign": "top",
            "text_wrap": True,
            "border": 1,
            "border_color": "#d5dbdb",
        }
        # Excel puts the arrow of a filter at the bottom.
        header_style = {**BASE_STYLE, "bold": True, "bottom": 1, "valign": "top", "text_wrap": True}
        self.header = book.add_format(header_style)
        rotated_header = {
            **header_style,
            "rotation": ROTATION,
            "align": "center",
            "text_wrap": False,
        }
        self.rotated_header = book.add_format(rotated_header)
        self.text = book.add_format(top)
        self.number = book.add_format({**top, "align": "right", "indent": 1})
        self.box = book.add_format({**top, "align": "center", "font_size": 14})
        # Format as text, so that Excel does not read port 1/10 as a date or a WWPN as a number.
        self.editable = book.add_format({**top, **EDITABLE_STYLE, "num_format": "@"})
        self.proposed = book.add_format(
            {**top, **EDITABLE_STYLE, "num_format": "@", "italic": True}
        )


def _write_about(sheet: Worksheet, about: dict[str, str], formats: _Formats) -> None:
    sheet.set_landscape()
    sheet.set_paper(9)  # A4
    sheet.set_column(0, 0, 12)
    sheet.set_column(1, 1, 80)
    for row, (label, text) in enumerate(about.items()):
        write_text(sheet, row, 0, label, formats.header)
        write_text(sheet, row, 1, text, formats.text)
        sheet.set_row(row, LINE_HEIGHT * _line_count(text, 80))


class _Sheet:
    """Writes one ``SheetLayout`` to a worksheet, never converting text to numbers or formulas."""

    def __init__(self, sheet: Worksheet, layout: SheetLayout, formats: _Formats) -> None:
        self.sheet = sheet
        self.layout = layout
        self.formats = formats
        # Empty columns are omitted, unless they identify the row or are meant to be filled in.
        self.columns: list[tuple[str, list[Cell]]] = []
        for index, header in enumerate(layout.headers):
            cells = [row[index] for row in layout.rows]
            is_required = index < layout.keys or header in ("Initials, date", "Notes")
            if is_required or any(map(_is_in_use, cells)):
                self.columns.append((header, cells))

    def write(self) -> None:
        """Write the headers and rows, and set up filters, frozen panes and the print layout."""
        widths = self._widths()
        for column, width in enumerate(widths):
            self._write_column(column, width)
        self._set_row_heights(widths)

        sheet = self.sheet
        last_row = len(self.layout.rows)
        sheet.ignore_errors({"number_stored_as_text": f"A1:XFD{last_row + 1}"})
        sheet.autofilter(0, 0, last_row, len(self.columns) - 1)
        sheet.freeze_panes(1, self.layout.keys)
        sheet.set_landscape()
        sheet.set_paper(9)  # A4
        sheet.set_margins(*MARGINS)
        sheet.fit_to_pages(1, 0)
        sheet.repeat_rows(0)

    def _write_column(self, column: int, width: int) -> None:
        header, cells = self.columns[column]
        has_boxes = _has_boxes(cells)
        header_format = self.formats.rotated_header if has_boxes else self.formats.header
        self.sheet.set_column(column, column, width)
        write_text(self.sheet, 0, column, header, header_format)
        for row, cell in enumerate(cells, start=1):
            self._write_cell(row, column, cell)
        self._add_dropdown(column, BOXES if has_boxes else self.layout.lists.get(header, ()))

    def _set_row_heights(self, widths: list[int]) -> None:
        """Make each row as high as its text needs, which LibreOffice does not do by itself."""
        header_height = HEAD_LINES * LINE_HEIGHT
        line_counts = [1] * len(self.layout.rows)
        for (header, cells), width in zip(self.columns, widths, strict=True):
            if _has_boxes(cells):  # the header is rotated, at about 7 points per character
                header_height = max(header_height, len(header) * 7 + 10)
            for index, cell in enumerate(cells):
                line_counts[index] = max(line_counts[index], _line_count(_format_cell(cell), width))
        self.sheet.set_row(0, min(MAX_HEIGHT, header_height))
        for row, line_count in enumerate(line_counts, start=1):
            self.sheet.set_row(row, min(MAX_HEIGHT, line_count * LINE_HEIGHT + 3))

    def _widths(self) -> list[int]:
        """Return the column widths, narrowing them if the sheet is too wide for one page."""
        widths = [_width(header, cells, WIDEST) for header, cells in self.columns]
        if any(_has_boxes(cells) for _, cells in self.columns):
            return widths
        for max_width in WIDTHS_ON_PAPER:
            if sum(widths) > MAX_ON_PAPER:
                widths = [_width(header, cells, max_width) for header, cells in self.columns]
        return widths

    def _write_cell(self, row: int, column: int, cell: Cell) -> None:
        text = _format_cell(cell)
        if cell.value == BOX:
            write_text(self.sheet, row, column, text, self.formats.box)
        elif cell.proposed:
            write_text(self.sheet, row, column, text, self.formats.proposed)
        elif _is_editable(cell):
            write_text(self.sheet, row, column, text, self.formats.editable)
        elif isinstance(cell.value, int | float):
            self.sheet.write_number(row, column, cell.value, self.formats.number)
        else:
            write_text(self.sheet, row, column, text, self.formats.text)

    def _add_dropdown(self, column: int, values: Sequence[str]) -> None:
        """Add a drop-down list of values to a column, while still allowing other input.

        Excel stores the list as a formula, so the list is skipped if a value contains a comma or a
        quote, or if it is too long.
        """
        values = [printable_text(value) for value in values]
        text = "".join(values)
        separator_count = len(values)
        fits = len(text) + separator_count <= MAX_DROPDOWN_CHARACTERS
        if values and fits and "," not in text and '"' not in text:
            last_row = len(self.layout.rows)
            validation = {"validate": "list", "source": values, "show_error": False}
            self.sheet.data_validation(1, column, last_row, column, validation)


def _format_cell(cell: Cell) -> str:
    if isinstance(cell.value, float) and cell.value.is_integer():
        return str(int(cell.value))
    return "" if cell.value is None else str(cell.value)


def _has_boxes(cells: Sequence[Cell]) -> bool:
    return any(cell.value == BOX for cell in cells)


def _width(header: str, cells: Sequence[Cell], max_width: int) -> int:
    """Return the width of a column whose text may wrap at ``max_width`` characters."""
    if _has_boxes(cells):
        return BOX_WIDTH
    lines = [line for cell in cells for line in _format_cell(cell).split("\n")]
    longest_word = max((len(word) for line in lines for word in line.split(" ")), default=0) + 2
    longest_line = min(max_width, max(map(len, lines), default=0) + 2)
    longest_header_word = max(map(len, header.split())) + FILTER_ARROW
    return min(MAX_WORD_WIDTH, max(NARROWEST, longest_header_word, longest_line, longest_word))


def _line_count(text: str, width: int) -> int:
    """Return the number of lines that text needs when wrapped at ``width`` characters."""
    lines = text.split("\n")
    return sum(1 if len(line) <= width else max(1, len(wrap(line, width))) for line in lines)

"""Exports tables as .csv files for programs or as Excel workbooks for people.

All .csv files and workbooks are written here so that no text can turn into a formula. Workbooks are
offered because Excel parses a .csv file according to the computer's regional settings. With a
decimal comma, it would show our file as one column and read 2.5 as a date. A leading ``sep=,`` line
fixes the columns but garbles umlauts.
"""

import csv
import io
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from xlsxwriter import Workbook
from xlsxwriter.format import Format
from xlsxwriter.worksheet import Worksheet

from planner.engine.importers.text_tables import cell_text, escape_formula
from planner.engine.schema.fields import printable_text

CONTENT_TYPES = {
    "csv": "text/csv; charset=utf-8",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
}
MAX_COLUMN_PIXELS = 350


@dataclass(frozen=True, slots=True)
class ExportTable:
    """A table to export: its sheet name, its headers, and rows of text, numbers or None."""

    title: str
    headers: Sequence[str]
    rows: Iterable[Sequence[Any]]


def write_table(table: ExportTable, form: str) -> bytes:
    """Return a table as the content of a file, where ``form`` is "csv" or "xlsx"."""
    if form == "csv":  # with the byte order mark that lets Excel read it as UTF-8
        return csv_text([table.headers, *table.rows]).encode("utf-8-sig")
    return write_workbook(table)


def csv_text(rows: Iterable[Iterable[Any]], escape: Callable[[str], str] = escape_formula) -> str:
    """Return rows as the text of a .csv file.

    ``escape`` is the function that escapes each text cell so that it cannot run as a formula.
    """

    def format_cell(value: Any) -> str:
        if _is_number(value):
            return cell_text(value)
        return "" if value is None else escape(str(value))

    text = io.StringIO(newline="")
    csv.writer(text).writerows(map(format_cell, row) for row in rows)
    return text.getvalue()


def write_workbook(*tables: ExportTable) -> bytes:
    """Return an Excel workbook with one sheet per table, writing numbers as numeric cells."""
    data = io.BytesIO()
    with Workbook(data, {"in_memory": True}) as book:
        bold = book.add_format({"bold": True})
        for table in tables:
            sheet = book.add_worksheet(table.title)
            for column, header in enumerate(table.headers):
                write_text(sheet, 0, column, header, bold)
            for row_index, row in enumerate(table.rows, 1):
                for column, value in enumerate(row):
                    if _is_number(value):
                        sheet.write_number(row_index, column, value)
                    elif value is not None:
                        write_text(sheet, row_index, column, str(value))
            sheet.freeze_panes(1, 1)
            sheet.autofit(MAX_COLUMN_PIXELS)
    return data.getvalue()


def write_text(
    sheet: Worksheet, row: int, column: int, text: str, cell_format: Format | None = None
) -> None:
    """Write a cell as text, even if it looks like a formula, a link or a number.

    The library truncates the text at Excel's limit of 32,767 characters per cell.
    """
    if text := printable_text(text):
        sheet.write_string(row, column, text, cell_format)
    else:
        sheet.write_blank(row, column, None, cell_format)


def _is_number(value: Any) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)

"""Pastes rows into a plan, and writes workbooks with formatted cells."""

import io

import openpyxl
from django.http import QueryDict

from planner.web.parts.grid.paste import PasteTarget
from planner.web.parts.grid.pasted_rows import read_pasted
from tests.support.builders import a_plan

PLAN = a_plan()


def paste_into(spec):
    field_of = PasteTarget(QueryDict(mutable=True), spec, PLAN).field_for_column

    def paste(data):
        pasted = read_pasted(data.decode(), spec, field_of)
        return pasted.rows, pasted.report()

    return paste


def formatted(sheets, top=1, left=1):
    """Return a workbook in which each cell is a value, or a value with its number format."""
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row, cells in enumerate(rows, top):
            for column, cell in enumerate(cells, left):
                value, code = cell if isinstance(cell, tuple) else (cell, "General")
                sheet.cell(row, column, value).number_format = code
    data = io.BytesIO()
    book.save(data)
    return data.getvalue()

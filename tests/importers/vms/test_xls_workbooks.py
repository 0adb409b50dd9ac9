"""An .xls workbook is read like the same workbook in the .xlsx format."""

import io

import openpyxl
import pytest
import xlwt

from planner.engine import sandbox
from planner.engine.importers.vms.workbook import read_sheets

FORMATS = ["General", "0.0%", '"USD" #,##0', "[$$-1009]#,##0.00"]
ROWS = [["Item", "Use", "Price", "Cost"], ["Server", 0.6, 6000, 12.5], ["GPU", 0.125, 4000, 3]]


def as_xls():
    book = xlwt.Workbook()
    sheet = book.add_sheet("Quote")
    for row, values in enumerate(ROWS, 1):
        for column, (value, code) in enumerate(zip(values, FORMATS, strict=True), 1):
            sheet.write(row, column, value, xlwt.easyxf(num_format_str=code))
    sheet.row(3).hidden = True
    sheet.row(4).set_cell_error(1, "#REF!")
    sheet.write(4, 2, "Last")
    return saved(book)


def as_xlsx():
    book = openpyxl.Workbook()
    sheet = book.active
    sheet.title = "Quote"
    for row, values in enumerate(ROWS, 2):
        for column, (value, code) in enumerate(zip(values, FORMATS, strict=True), 2):
            sheet.cell(row, column, value).number_format = code
    sheet.row_dimensions[4].hidden = True
    sheet["B5"], sheet["C5"] = "#REF!", "Last"
    return saved(book)


def saved(book):
    file = io.BytesIO()
    book.save(file)
    return file.getvalue()


def read(data):
    (sheet,) = read_sheets(data, lambda names: names, with_formats=True)
    return sheet.rows, sheet.first, set(sheet.hidden), set(sheet.format_texts)


def test_hidden_rows_percentages_errors_and_currencies_are_read():
    rows, first, hidden, format_texts = read(as_xls())

    assert (rows, first, hidden, format_texts) == read(as_xlsx())
    assert (rows[1][1], rows[3][0], hidden) == ("60%", "#REF!", {4})
    assert format_texts == {(2, "USD"), (3, "CA$")}


@pytest.mark.parametrize("kept_bytes", [600, 1500, 4000])
def test_incomplete_file_is_refused(kept_bytes):
    with pytest.raises(sandbox.Refusal):
        read(as_xls()[:kept_bytes])

"""Reads .csv files and workbooks as tables of text, using a sandbox for workbooks."""

import json

from planner.engine import sandbox
from planner.engine.importers.columns import amount_at
from planner.engine.importers.text_tables import read_text_table
from planner.engine.importers.vms.workbook import Sheet, is_workbook, read_sheets

LIMITS = sandbox.Limits(seconds=30, memory_mib=512)


def read_tables(data: bytes) -> list[Sheet]:
    """Return the single table of a .csv file, or each sheet of a workbook, with text cells.

    Raise ``sandbox.ChildError`` if the file cannot be read.
    """
    if is_workbook(data):
        return [Sheet(*fields) for fields in json.loads(sandbox.run(__name__, data, LIMITS))]
    try:
        return [Sheet("", read_text_table(data).rows, 1, ())]
    except sandbox.Refusal as refusal:
        raise sandbox.RefusedError(str(refusal)) from None


def workbook_as_json(data: bytes) -> bytes:
    """Return a workbook's sheets as JSON. This runs in the subprocess."""
    sheets = [
        sheet._replace(rows=_texts(sheet), hidden=sorted(sheet.hidden), merged=())
        for sheet in read_sheets(data, lambda _: (), with_formats=True)
    ]
    return json.dumps(sheets).encode()


def _texts(sheet: Sheet) -> list[list[str]]:
    """Return a sheet's cells as text, with a merged cell's value in every row that it spans.

    Rows without a value of their own stay empty, because they only make the row above taller.
    """
    rows = [[amount_at(row, index) for index in range(len(row))] for row in sheet.rows]
    for top, bottom, column in sheet.merged:
        if 0 <= top < len(rows) and 0 <= column < len(rows[top]):
            for row in filter(any, rows[top + 1 : bottom + 1]):
                row[column] = rows[top][column]
    return rows


if __name__ == "__main__":
    sandbox.serve(workbook_as_json)

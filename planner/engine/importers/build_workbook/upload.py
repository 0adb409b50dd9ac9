"""Reads the cells of an uploaded build workbook as text, in a sandboxed subprocess."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from planner.engine import sandbox
from planner.engine.importers.columns import short_line
from planner.engine.importers.sheets import LIMITS
from planner.engine.importers.text_tables import unescape_formula
from planner.engine.importers.vms.workbook import read_sheets

NO_WORKBOOK = (
    "Select the build workbook (registers.xlsx) from the build kit. The file must be saved as an "
    "Excel workbook (.xlsx)."
)


class NotABuildWorkbookError(ValueError):
    """The file is not a build workbook. The message tells the user what to do."""


@dataclass(frozen=True, slots=True)
class UploadedSheet:
    """A sheet of an uploaded workbook, with every cell as text."""

    name: str
    rows: Sequence[Sequence[str]]


def read_workbook(data: bytes) -> tuple[UploadedSheet, ...]:
    """Read a workbook's sheets in a sandboxed subprocess, or raise ``NotABuildWorkbookError``."""
    try:
        sheets = json.loads(sandbox.run(__name__, data, LIMITS))
    except sandbox.RefusedError as error:
        raise NotABuildWorkbookError(str(error)) from None
    except sandbox.ChildError:
        raise NotABuildWorkbookError(NO_WORKBOOK) from None
    return tuple(UploadedSheet(name, rows) for name, rows in sheets)


def sheets_as_json(data: bytes) -> bytes:
    """Return a workbook's sheets as JSON. This runs in the subprocess."""
    if not data.startswith(b"PK"):
        raise sandbox.Refusal(NO_WORKBOOK)
    sheets = [
        [sheet.name, [[cell_text(cell) for cell in row] for row in sheet.rows]]
        for sheet in read_sheets(data, lambda _: (), from_a1=True)
    ]
    return json.dumps(sheets).encode()


def cell_text(value: Any) -> str:
    if isinstance(value, float) and value.is_integer() and abs(value) < 2**50:
        value = int(value)
    return unescape_formula(short_line(str(value))) if value is not None else ""


if __name__ == "__main__":
    sandbox.serve(sheets_as_json)

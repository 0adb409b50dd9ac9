"""Parser for the build record, the log of the steps that Build-node.ps1 ran on one node.

Users open the file in Excel and may save it again, which changes separators and date formats and
turns step 5.10 into a number. A step is therefore identified by its title, and its number only
distinguishes steps with the same title.
"""

import datetime
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from planner.engine import sandbox
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.importers.column_headers import plain_header
from planner.engine.importers.columns import LONGEST, Row
from planner.engine.importers.dates import day_comes_first, read_date
from planner.engine.importers.import_report import (
    ImportReport,
    column_report,
)
from planner.engine.importers.list_rows import other_sheets
from planner.engine.importers.sheets import read_tables
from planner.engine.schema.fields import printable_text

MAX_BYTES = 5 * 1024 * 1024
MAX_LINES = 10_000
LONGEST_NAME = 200  # maximum characters in a field, except titles and messages
COLUMNS = (
    "Plan",
    "Node",
    "Step",
    "Title",
    "Script",
    "Started",
    "Ended",
    "Result",
    "Message",
    "Account",
)
OPTIONAL = frozenset({"Script", "Message", "Account"})
RESULTS = ("done", "failed", "restart", "skipped")

TOO_LARGE = (
    f"this file is larger than {MAX_BYTES // 1024 // 1024} MiB, which is too large for a build "
    "log. Upload the original record-NODE.csv file that Build-node.ps1 created."
)
OTHER_FILE = (
    "this file is not a build log. Upload the record-NODE.csv file that Build-node.ps1 created."
)
TOO_LONG = (
    f"this file has more than {MAX_LINES:,} lines. Keep only the lines that were added since the "
    "last upload."
)
UPLOAD_ORIGINAL = "Upload the original file that Build-node.ps1 created."
TIME = re.compile(  # 30.11.2026 14:05 or 11/30/2026 2:05:00 PM
    r"(?P<day>.*?)[T ,]+(?P<hour>\d{1,2})[:.](?P<minute>\d{2})(?:[:.](?P<second>\d{2}))?[.\d]*"
    r"(?:\s*(?P<half>[ap])\.?m\.?)?",
    re.IGNORECASE,
)
NUL = b"\0"


class NoRecordError(ValueError):
    """The file is not a usable build record. The message is worded to follow the file name."""


class OtherFileError(NoRecordError):
    """The file is not a build record at all. It may be a script from the same folder."""


class StepLine(NamedTuple):
    """One attempt to run a build step, as logged in a build record.

    ``line`` is the line number in the file, and ``plan`` is the fingerprint of the plan that the
    scripts were generated from. Times without a UTC offset are in the node's local time.
    """

    line: int
    plan: str
    node: str
    step: str
    title: str
    script: str
    started: datetime.datetime
    ended: datetime.datetime
    result: str
    message: str
    account: str


@dataclass(frozen=True, slots=True)
class BuildRecord:
    """A parsed build record.

    Each message in ``faults`` says which lines could not be read, why, and how to fix them.
    """

    lines: tuple[StepLine, ...]
    faults: tuple[str, ...]
    report: ImportReport = field(default_factory=ImportReport)


def read_record(data: bytes) -> BuildRecord:
    """Parse a build record, or raise ``NoRecordError`` if the file as a whole is unusable.

    Invalid lines are reported in ``faults``, and the other lines are still read.
    """
    if len(data) > MAX_BYTES:
        raise NoRecordError(TOO_LARGE)
    is_utf_16 = NUL in data[:4]
    if not is_utf_16:  # a power loss during a write leaves NUL bytes in UTF-8 text
        data = data.replace(NUL, b"")
    try:
        tables = read_tables(data)
    except sandbox.ChildError:
        raise OtherFileError(OTHER_FILE) from None
    rows = tables[0].rows if tables else ()
    header_row = rows[0] if rows else ()
    indexes = {plain_header(str(cell or "")): index for index, cell in enumerate(header_row)}
    indexes_by_header = {name: indexes.get(plain_header(name)) for name in COLUMNS}
    missing = [name for name in COLUMNS if indexes_by_header[name] is None and name not in OPTIONAL]
    if len(missing) > len(COLUMNS) // 2:
        raise OtherFileError(OTHER_FILE)
    if missing:
        columns = "the {} column is" if len(missing) == 1 else "the {} columns are"
        raise NoRecordError(
            f"line 1: {columns.format(and_list(missing))} missing. {UPLOAD_ORIGINAL}"
        )
    if len(rows) > MAX_LINES + 1:
        raise NoRecordError(TOO_LONG)
    lines = [_Line(number, row, indexes_by_header) for number, row in _enumerate_rows(rows)]
    record = _read_lines(lines[1:])  # without the header
    meanings = {index: name for name, index in indexes_by_header.items() if index is not None}
    report = column_report(rows, meanings, other_sheets(tables[0], tables))
    return replace(record, report=report)


def _enumerate_rows(rows: Sequence[Row]) -> Iterator[tuple[int, Row]]:
    """Yield each non-empty row with its line number, allowing for multiline messages."""
    line = 1
    for row in rows:
        if any(row):
            yield line, row
        line += 1 + sum(str(cell).count("\n") for cell in row)


class _Line:
    """One line of a build record, with access to its cells by column name."""

    def __init__(self, number: int, row: Row, indexes: dict[str, int | None]) -> None:
        self.number = number
        self._row = row
        self._indexes = indexes

    def text(self, name: str, longest: int = LONGEST_NAME) -> str:
        index = self._indexes[name]
        value = self._row[index] if index is not None and index < len(self._row) else None
        return printable_text("" if value is None else str(value)).strip()[:longest]


def _read_lines(lines: Sequence[_Line]) -> BuildRecord:
    times = [line.text(name).split(" ")[0] for line in lines for name in ("Started", "Ended")]
    day_first = day_comes_first(times)
    step_lines: list[StepLine] = []
    faults: dict[str, list[int]] = {}
    for line in lines:
        try:
            step_lines.append(_step_line(line, day_first=day_first))
        except ValueError as error:
            faults.setdefault(str(error), []).append(line.number)
    return BuildRecord(
        tuple(step_lines),
        tuple(f"{lines_text(numbers)}: {message}" for message, numbers in faults.items()),
    )


def lines_text(numbers: Sequence[int]) -> str:
    """Format line numbers for a message: ``line 7`` or ``7 lines starting at line 12``."""
    if len(numbers) == 1:
        return f"line {numbers[0]}"
    return f"{pluralize(len(numbers), 'line')} starting at line {numbers[0]}"


def _step_line(line: _Line, *, day_first: bool | None) -> StepLine:
    """Parse one line of a build record, or raise ``ValueError`` that says how to fix it."""
    empty = [
        column for column in ("Plan", "Node", "Title", "Started", "Ended") if not line.text(column)
    ]
    if empty:
        are = "field is" if len(empty) == 1 else "fields are"
        raise ValueError(
            f"the {and_list(empty)} {are} empty. Enter the missing information or delete the "
            "line. The other lines were imported."
        )
    result = line.text("Result").casefold()
    if result not in RESULTS:
        first_results = ", ".join(RESULTS[:-1])
        raise ValueError(
            f"“{line.text('Result')[:40]}” is not a valid result. Enter {first_results} or "
            f"{RESULTS[-1]}."
        )
    return StepLine(
        line=line.number,
        plan=line.text("Plan").casefold(),
        node=line.text("Node"),
        step=line.text("Step"),
        title=line.text("Title", LONGEST),
        script=line.text("Script"),
        started=_time(line, "Started", day_first=day_first),
        ended=_time(line, "Ended", day_first=day_first),
        result=result,
        message=line.text("Message", LONGEST),
        account=line.text("Account"),
    )


def _is_time_of_day(match: re.Match[str]) -> bool:
    """Return whether the hour, minute and second in a match of ``TIME`` are in range."""
    hour_fits = bool(match["half"]) or int(match["hour"]) < 24
    return hour_fits and int(match["minute"]) < 60 and int(match["second"] or 0) < 60


def _time(line: _Line, name: str, *, day_first: bool | None) -> datetime.datetime:
    text = line.text(name)
    try:
        return datetime.datetime.fromisoformat(text)
    except ValueError:
        pass  # a spreadsheet application may have changed the format
    match = TIME.fullmatch(text)
    if match is None or not _is_time_of_day(match):
        raise ValueError(
            f"“{text[:40]}” in the {name} column is not a valid time. Enter a date and time such "
            "as 2026-11-30T14:05:00."
        )
    try:
        day = read_date(match["day"], day_first=day_first)
        hour = int(match["hour"])
        if match["half"]:
            hour = hour % 12 + (12 if match["half"].casefold() == "p" else 0)
        time = datetime.time(hour, int(match["minute"]), int(match["second"] or 0))
    except ValueError as error:
        raise ValueError(f"“{text[:40]}” in the {name} column {error}.") from None
    return datetime.datetime.combine(datetime.date.fromisoformat(day), time)

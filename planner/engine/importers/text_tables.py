"""Parses delimited text files and pasted spreadsheet rows, and escapes formulas in cells."""

import codecs
import csv
import io
import re
from collections import Counter
from collections.abc import Iterator
from itertools import chain
from typing import Any, NamedTuple

from planner.engine import sandbox
from planner.engine.core.text.amounts import unambiguous_text
from planner.engine.importers import error_messages
from planner.engine.importers.columns import Row

DELIMITERS = ",;\t|"
MAX_ROWS = 200_000
MAX_IN_A_CELL = 1_000_000  # characters
BYTE_ORDER_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_QUOTED = re.compile(r'(?<![^\r\n,;\t|])"(?:[^"]|"")*+"')  # a whole cell, not the inches in 2.5"
_END = "\uffff"  # not a character, so no file contains it
_SEP_LINE = re.compile(r"sep=(.)\r?\n", re.IGNORECASE)  # Excel's delimiter declaration
_CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0e-\x1a\x1c-\x1f]")
_OTHER_FORMATS = {
    re.compile(
        r"\s*<(?:[!?]|(?:html|head|meta|table|objs)\b)", re.IGNORECASE
    ): error_messages.MARKUP,
    re.compile(r'\s*(?:\[\s*)?\{\s*"'): error_messages.JSON,
}
MAX_CHARACTERS = 400_000
TEXT_PREFIX = "'"
# Spreadsheets evaluate a cell that starts with one of these characters, and Japanese versions also
# accept the full-width forms. In regions with a decimal comma, Excel splits a .csv file at
# semicolons, even inside our quotes.
_FORMULA = r"(?=[ '\"]*[=+@\uff0b\uff0d\uff1d\uff20-])"
_CELL_START = r"(?<![^;\t\r\n])"
_BEFORE_FORMULA = re.compile(_CELL_START + _FORMULA)
_ESCAPED_FORMULA = re.compile(_CELL_START + TEXT_PREFIX + _FORMULA)


class TooManyRowsError(sandbox.Refusal):
    """A table exceeds the row limit."""


class TextTable(NamedTuple):
    """The rows parsed from a delimited text file, and the delimiter that it uses."""

    rows: list[Row]
    delimiter: str


def read_text_table(data: bytes) -> TextTable:
    """Parse a delimited text file, or raise ``sandbox.Refusal`` if it is not text or too long."""
    text = _decode_text(data)
    _require_delimited_text(text)
    table = _parse_table(text)
    # Excel puts each line into one cell if its region has another delimiter, and saves it that way.
    if text.startswith('"') and all(len(row) <= 1 for row in table.rows):
        unwrapped_table = _parse_table("\n".join("".join(row) for row in table.rows))
        has_unsplit_row = any(len(row) == 1 for row in unwrapped_table.rows)
        if len(unwrapped_table.rows) == len(table.rows) and not has_unsplit_row:
            return unwrapped_table
    return table


def _require_delimited_text(text: str) -> None:
    """Raise ``sandbox.Refusal`` with the cause if a file is damaged or has another format."""
    if control := _CONTROL_CHARACTER.search(text):
        lines = text[: control.end()].split("\n")
        if len(lines) == 1 or not any(delimiter in lines[0] for delimiter in DELIMITERS):
            raise sandbox.Refusal(error_messages.OTHER_FILE)
        kind = "NUL" if control[0] == "\0" else "control"
        raise sandbox.Refusal(error_messages.CONTROL_CHARACTER.format(line=len(lines), kind=kind))
    for start, message in _OTHER_FORMATS.items():
        if start.match(text):
            raise sandbox.Refusal(message)


def _parse_table(text: str) -> TextTable:
    declared = _SEP_LINE.match(text)
    if declared:
        text = text[declared.end() :]
    delimiter = declared[1] if declared else _delimiter(text[:20_000])
    csv.field_size_limit(MAX_IN_A_CELL)
    rows: list[Row] = []
    try:
        for row in _split_rows(text, delimiter):
            rows.append(row)
            if len(rows) > MAX_ROWS:
                raise TooManyRowsError(error_messages.LONG_LIST.format(most=MAX_ROWS))
    except csv.Error, TypeError:  # TypeError means an invalid delimiter
        raise sandbox.Refusal(error_messages.OTHER_FILE) from None
    return TextTable(rows, delimiter)


def _split_rows(text: str, delimiter: str) -> Iterator[list[str]]:
    """Yield the rows of delimited text, without losing those after a quote that is never closed.

    To detect such a quote, the marker ``_END`` is added as a last line. It normally becomes a row
    of its own. After an open quote, it ends up in that cell together with the rest of the text.
    """
    lines = chain(io.StringIO(text, newline=""), [_END])
    for row in csv.reader(lines, delimiter=delimiter):
        if row == [_END]:
            continue
        has_open_quote = row and row[-1].endswith(_END)
        if has_open_quote:  # Parse the rest of the text again, without quoting.
            remainder = io.StringIO(f'"{row[-1].removesuffix(_END)}', newline="")
            rows = csv.reader(remainder, delimiter=delimiter, quoting=csv.QUOTE_NONE)
            yield row[:-1] + next(rows)
            yield from rows
        else:
            yield row


def _delimiter(start: str) -> str:
    """Guess the delimiter, choosing the character with the most consistent count per line.

    Decimal commas are not mistaken for the delimiter, because their count varies from line to line.
    """
    lines = [line for line in _QUOTED.sub("cell", start).splitlines()[:20] if line.strip()]

    def consistency(delimiter: str) -> tuple[int, int]:
        """Return how many lines agree on the number of delimiters, and then that number."""
        counts = Counter(line.count(delimiter) for line in lines if delimiter in line)
        scores = [(line_count, per_line) for per_line, line_count in counts.items()]
        return max(scores, default=(0, 0))

    return max(DELIMITERS, key=consistency)


def _decode_text(data: bytes) -> str:
    """Decode text by its byte order mark, or else as UTF-16, UTF-8 or Windows-1252."""
    for mark, encoding in BYTE_ORDER_MARKS:
        if data.startswith(mark):
            return data.removeprefix(mark).decode(encoding, "replace")
    if b"\0" in data[:4] and len(data) % 2 == 0:
        return data.decode("utf-16-be" if data[0] == 0 else "utf-16-le", "replace")
    try:
        return data.decode()
    except UnicodeDecodeError:
        return data.decode("cp1252", "replace")


def parse_pasted_cells(text: str, delimiter: str = "\t") -> list[list[str]]:
    """Parse rows pasted from a spreadsheet, skipping empty ones.

    A cell that contains a tab, a line break or a quote must be in double quotes. Raise
    ``ValueError`` if the text is too long.
    """
    if len(text) > MAX_CHARACTERS:
        raise ValueError(
            f"is longer than {MAX_CHARACTERS:,} characters. Paste fewer rows at a time"
        )
    csv.field_size_limit(MAX_CHARACTERS)
    rows = _split_rows(text.replace("\r\n", "\n").replace("\r", "\n"), delimiter)
    cells = [[cell.strip() for cell in row] for row in rows]
    return [row for row in cells if any(row)]


def cell_text(value: Any) -> str:
    """Convert a value to text, formatting a number so that its separators cannot be misread."""
    return unambiguous_text(value) if isinstance(value, int | float) else str(value)


def escape_formula(text: str) -> str:
    """Escape text with apostrophes so that no spreadsheet evaluates it as a formula."""
    return _BEFORE_FORMULA.sub(TEXT_PREFIX, text)


def unescape_formula(text: str) -> str:
    """Remove the apostrophes that ``escape_formula`` added."""
    return _ESCAPED_FORMULA.sub("", text) if TEXT_PREFIX in text else text

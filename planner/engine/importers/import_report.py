"""The report that every list reader returns: used columns, ignored columns and remarks.

Pages show it with ``parts/_import_report.html``, commands print ``report_lines``, and JSON output
uses ``dataclasses.asdict``. A cell that an import does not use as written must be in an ignored
column or be named in a remark.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class UsedColumn:
    """A column's header as the file spells it, and what it was read as, such as "Memory (MiB)"."""

    header: str
    meaning: str


@dataclass(frozen=True, slots=True)
class ImportRemark:
    """Whole sentences about something that an import assumed, changed or skipped.

    ``row`` is the row number as a spreadsheet shows it, or 0 if the remark is not about one row.
    ``sheet`` is only needed if several sheets were read. ``column`` is a header.
    """

    text: str
    row: int = 0
    sheet: str = ""
    column: str = ""

    @property
    def place(self) -> str:
        """Return the location, such as "Row 4" or "Nodes, row 4", or "" for the whole file."""
        column = f", column {self.column}" if self.column else ""
        if self.sheet and self.row:
            return f"{self.sheet}, row {self.row}{column}"
        return f"Row {self.row}{column}" if self.row else self.sheet

    def __str__(self) -> str:
        return f"{self.place}: {self.text}" if self.place else self.text


@dataclass(frozen=True, slots=True)
class ImportReport:
    """How a file was read. ``ignored`` holds the headers of the columns that were not used."""

    used: tuple[UsedColumn, ...] = ()
    ignored: tuple[str, ...] = ()
    remarks: tuple[ImportRemark, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.used or self.ignored or self.remarks)


def join_reports(reports: Iterable[ImportReport]) -> ImportReport:
    """Combine the reports of several sheets or files, dropping repeated entries."""
    parts = list(reports)
    return ImportReport(
        tuple(dict.fromkeys(column for report in parts for column in report.used)),
        tuple(dict.fromkeys(header for report in parts for header in report.ignored)),
        tuple(dict.fromkeys(remark for report in parts for remark in report.remarks)),
    )


def column_report(
    rows: Sequence[Sequence[str]], meanings: Mapping[int, str], remarks: Iterable[ImportRemark] = ()
) -> ImportReport:
    """Return the report on a table, whose ``rows`` start with the header row.

    ``meanings`` says what each used column was read as, by index. All other columns that have a
    header or a value are listed as ignored.
    """
    filled_columns = {index for row in rows for index, text in enumerate(row) if text}
    headers = dict(enumerate(rows[0]))
    names = {index: column_name(headers.get(index, ""), index) for index in sorted(filled_columns)}
    return ImportReport(
        tuple(
            UsedColumn(name, meanings[index]) for index, name in names.items() if index in meanings
        ),
        tuple(name for index, name in names.items() if index not in meanings),
        tuple(remarks),
    )


def column_name(header: str, index: int) -> str:
    """Return a column's header on one line, or its letter if it has none. ``index`` starts at 0."""
    return " ".join(header.split()) or f"Column {column_letters(index)} (no header)"


def column_letters(index: int) -> str:
    letters = ""
    number = index + 1
    while number:
        number, letter = divmod(number - 1, 26)
        letters = chr(ord("A") + letter) + letters
    return letters


def report_lines(report: ImportReport) -> list[str]:
    """Format a report for the terminal. An empty report has no lines."""
    used_columns = ", ".join(
        column.header
        if column.header == column.meaning
        else f"“{column.header}” as {column.meaning}"
        for column in report.used
    )
    lines = []
    if used_columns:
        lines.append(f"Columns used: {used_columns}")
    if report.ignored:
        lines.append(f"Columns ignored: {', '.join(report.ignored)}")
    return lines + [str(remark) for remark in report.remarks]

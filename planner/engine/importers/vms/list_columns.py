"""Reads the cells of a VM list, and detects the units and number formats of its columns."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, islice
from typing import Any

from planner.engine.core.text.amounts import (
    DISKS,
    ESTIMATE,
    MEMORY,
    NOT_APPLICABLE,
    NOTHING,
    TWO_VALUES,
    UNKNOWN,
    AmbiguousError,
    AmountReader,
    decimal_separator,
    possible_values,
    unambiguous_text,
)
from planner.engine.core.text.units import conversion_factor
from planner.engine.importers.column_headers import ColumnHeader
from planner.engine.importers.columns import Row, SourceTable, amount_at, text_at, texts_of
from planner.engine.importers.import_report import ImportReport, UsedColumn, column_name
from planner.engine.importers.list_rows import estimate_note
from planner.engine.importers.text_tables import unescape_formula
from planner.engine.importers.vms.column_meanings import (
    DISK_COUNT,
    MEANINGS,
    SIZES,
    TOGETHER,
    UNITS,
    WITH_UNIT,
    ColumnNote,
    ColumnPreview,
    ListPreview,
    NoteTopic,
    fingerprint,
)
from planner.engine.importers.vms.ignored_sizes import ignored_size_warning
from planner.engine.importers.vms.list_choices import read_choice, unknown_choice
from planner.engine.importers.vms.list_layout import ListLayout
from planner.engine.importers.vms.used_of_total import find_totals

AMOUNTS = {
    "count": AmountReader(integer=True, maximum=10_000),
    "vcpus": AmountReader(integer=True, maximum=2048),
    "sockets": AmountReader(integer=True, maximum=64),
    "memory_gib": MEMORY,
    "assigned_memory_gib": MEMORY,
    SIZES: DISKS,
    TOGETHER: DISKS,
    DISK_COUNT: AmountReader(integer=True, maximum=256),
    "used_gib": DISKS,
    **{
        f"use.{measured}": AmountReader("%", maximum=100)
        for measured in (
            "cpu_percent",
            "cpu_95_percent",
            "peak_cpu_percent",
            "memory_percent",
            "memory_95_percent",
            "peak_memory_percent",
        )
    },
    "use.iops": AmountReader(),
}
UNIT_BY_BYTES = {1024.0**power: unit for power, unit in enumerate(UNITS)}
PREVIEW_ROWS = 3
MAX_PREVIEW_COLUMNS = 200
MAX_PREVIEW_LENGTH = 60
EXACT_TO_THE_BYTE = re.compile(r"[.,][0-9]{13}")  # as PowerCLI writes sizes
EXCEL_ERROR = re.compile(r"#(?:N/A|NV|[A-Z/0]{3,12}[!?])")
# decimal separator and name, by delimiter
DELIMITERS = {",": (".", "commas"), ";": (",", "semicolons")}


@dataclass(frozen=True, slots=True)
class AmountColumn:
    index: int
    header: ColumnHeader
    reader: AmountReader
    _is_rounded_by_text: dict[str, bool] = field(default_factory=dict, init=False, compare=False)

    def may_be_list(self, text: str) -> bool:
        """Return whether a cell may hold several amounts, which only disk columns allow."""
        is_disk_column = self.reader.usual == DISKS.usual
        if is_disk_column and self.header.key != SIZES and self.reader.decimal == ",":
            return not possible_values(text)  # a total such as 1864,440 is not a list of two disks
        return is_disk_column

    def is_rounded(self, text: str) -> bool:
        """Return whether a size is in a unit smaller than GiB, and so will be rounded up."""
        if text not in self._is_rounded_by_text:
            factor = conversion_factor(self.reader.unit_in(text), "GiB") or 1
            self._is_rounded_by_text[text] = factor < 1
        return self._is_rounded_by_text[text]


class ListColumns:
    """Reads the cells of a VM list by field key.

    ``places`` holds the column indexes of each field. ``ListLayout`` finds them, and also explains
    the other attributes that are taken from it.
    """

    def __init__(self, table: SourceTable) -> None:
        self.guest_capacity_index = table.columns.find(
            "guestvmdiskcapacitymib", "guestvmdiskcapacitymb"
        )
        self.table = table
        self.rows = table.rows
        self.first = table.first
        layout = ListLayout(table)
        self.headers = layout.headers
        self.places = layout.places
        self.note_by_header = layout.note_by_header
        self._cells = layout.cells
        self.left_out = layout.left_out
        self.is_from_get_vm = layout.is_from_get_vm
        self.named_counts: dict[str, int] = {}  # the names from which a number of VMs was read
        self._layout = layout
        self._value_cache: dict[tuple[int, str], Sequence[float]] = {}
        self.amounts = self._amounts()
        self._total_by_cell: dict[tuple[int, str], str] = {}
        self._pair_warnings: list[str] = []
        for column in (*self.amounts[SIZES], *self.amounts[TOGETHER]):
            cells = self._cells(column.index)
            totals, warning = find_totals(column.header.text, cells, column.reader)
            self._total_by_cell |= {(column.index, cell): total for cell, total in totals.items()}
            self._pair_warnings.append(warning)

    def _amounts(self) -> dict[str, list[AmountColumn]]:
        """Fit a reader to each numeric column.

        If a column's decimal separator is unclear, it gets the one that the others agree on.
        """
        cells = {index: set(self._cells(index)) for key in AMOUNTS for index in self.places[key]}
        disk_columns = {*self.places[SIZES], *self.places[TOGETHER]}
        separator_by_index = {
            index: decimal_separator(texts, several=index in disk_columns)
            for index, texts in cells.items()
        }
        separators = set(separator_by_index.values()) - {""}
        common_separator = separators.pop() if len(separators) == 1 else ""

        columns: dict[str, list[AmountColumn]] = {key: [] for key in AMOUNTS}
        for key, base_reader in AMOUNTS.items():
            for index in self.places[key]:
                header = self.headers[index]
                reader = replace(base_reader, decimal=separator_by_index[index] or common_separator)
                reader = reader.fit_to_column(
                    cells[index], header.unit, several=index in disk_columns
                )
                columns[key].append(AmountColumn(index, header, reader))
        return columns

    def _units(self) -> dict[int, str]:
        """Return the unit of the plain numbers in each column of sizes, by index."""
        columns = (column for key in WITH_UNIT for column in self.amounts[key])
        return {column.index: _unit_name(column.reader.header_unit or "GiB") for column in columns}

    def preview(self) -> ListPreview:
        """Return the first rows by column, for a user to check and assign."""
        units = self._units()
        layout = self._layout
        rows = [*islice((row for row in layout.rows if any(texts_of(row))), PREVIEW_ROWS)]
        columns = (
            ColumnPreview(
                index=index,
                header=column_name(header.text, index),
                key=layout.meaning(index),
                unit=units.get(index, ""),
                cells=tuple(text_at(row, index)[:MAX_PREVIEW_LENGTH] for row in rows),
                is_assigned=index in layout.assigned,
            )
            for index, header in enumerate(self.headers[:MAX_PREVIEW_COLUMNS])
            if header.text or self._cells(index)
        )
        return ListPreview(fingerprint(texts_of(self.table.headers)), self.table.sheet, (*columns,))

    def report(self) -> ImportReport:
        """Return the used and ignored columns."""
        units = self._units()
        used_columns = []
        ignored_names = []
        for index, header in enumerate(self.headers):
            if key := self._layout.meaning(index):
                unit = f" ({units[index]})" if index in units else ""
                used_columns.append(UsedColumn(header.text, MEANINGS[key] + unit))
            elif index == self.guest_capacity_index:
                used_columns.append(UsedColumn(header.text, "Check of the disk size"))
            elif header.text or self._cells(index):
                ignored_names.append(column_name(header.text, index))
        return ImportReport(tuple(used_columns), tuple(ignored_names))

    def notes(self) -> Iterator[str]:
        """Yield notes on how values were interpreted. Call this after reading all rows."""
        for column in chain.from_iterable(self.amounts.values()):
            is_size_without_unit = column.reader.unit == "GiB" and not column.header.unit
            guessed_unit = column.reader.header_unit
            if not is_size_without_unit or guessed_unit == "GiB":
                continue
            has_bare_number = any(
                re.search(r"[0-9]\s*$", cell) for cell in self._cells(column.index)
            )
            if has_bare_number:
                yield (
                    f"The “{column.header.text}” column does not specify a unit, so its values "
                    f"were read as {guessed_unit or 'GiB'}."
                )
        for note in self.note_by_header.values():
            yield note.text

    def size_warnings(self) -> list[str]:
        """Return the reasons why the list's totals may be wrong."""
        key = TOGETHER if self.amounts[TOGETHER] else SIZES
        unit = next((column.reader.header_unit for column in self.amounts[key]), "") or "GiB"
        ignored = ignored_size_warning(
            self._layout, lambda row: self.total(row, key, []) or 0, unit
        )
        return [text for text in (ignored, *self._pair_warnings) if text]

    def notes_about(self, topic: NoteTopic) -> list[str]:
        return [note.text for note in self.note_by_header.values() if note.topic == topic]

    def text(self, row: Row, key: str) -> str:
        """Return the text of a row's cell for a field, or "" if there is no such column."""
        indexes = self.places[key]
        return unescape_formula(text_at(row, indexes[0])) if indexes else ""

    def label(self, row: Row, key: str, remarks: list[str]) -> str:
        """Return a cell's free text, or "" with a remark if it is a spreadsheet error."""
        text = self.text(row, key)
        if text and EXCEL_ERROR.fullmatch(text):
            remarks.append(unknown_choice(self.header(key), text))
            return ""
        return text

    def choice(self, row: Row, key: str, remarks: list[str]) -> Any:
        """Return the value that a cell names, or None with a remark if it is not recognized."""
        text = self.text(row, key)
        value = read_choice(key, text) if text else None
        if text and value is None and not NOTHING.fullmatch(text):
            remarks.append(unknown_choice(self.header(key), text))
        return value

    def header(self, key: str) -> str:
        return self.headers[self.places[key][0]].text

    def texts(self, row: Row, key: str) -> list[str]:
        """Return a row's values for a field, splitting its cells at semicolons.

        A field may have several columns, in which case their values are combined.
        """
        if not self.places[key]:
            return []
        text = ";".join(
            filter(None, (unescape_formula(text_at(row, index)) for index in self.places[key]))
        )
        return [value.strip() for value in text.split(";")] if text else []

    def has_amounts(self, row: Row) -> bool:
        columns = chain.from_iterable(self.amounts.values())
        return any(amount_at(row, column.index) for column in columns)

    def is_filled(self, row: Row, *keys: str) -> bool:
        """Return whether a row has more than a placeholder, such as "n/a", for any field."""
        cells = (text_at(row, index) for key in keys for index in self.places[key])
        return any(cell and not NOTHING.fullmatch(cell) for cell in cells)

    def total(self, row: Row, key: str, remarks: list[str]) -> float | None:
        """Return the sum of a row's amounts for a field, or None if it has no readable one."""
        values: list[float] = []
        for column in self.amounts[key]:
            values += self.values(column, amount_at(row, column.index), remarks)
        return sum(values) if values else None

    def unread(self, row: Row, *keys: str) -> Iterator[str]:
        """Yield a row's cells for the fields that should hold an amount but cannot be read."""
        for column in (column for key in keys for column in self.amounts[key]):
            text = amount_at(row, column.index)
            faults: list[str] = []
            if not self.values(column, text, faults) and faults:
                yield text

    def count(self, row: Row, key: str, remarks: list[str]) -> int:
        for column in self.amounts[key]:
            for value in self.values(column, amount_at(row, column.index), remarks):
                return int(value)
        return 0

    def vcpus(self, row: Row, remarks: list[str]) -> int:
        """Return a VM's vCPU count, multiplying cores by sockets if they are listed that way."""
        cores = self.count(row, "vcpus", remarks)
        sockets = self.count(row, "sockets", remarks)
        if sockets and not cores:
            remarks.append(f"The vCPUs were not set because “{self.header('vcpus')}” has no number")
        if sockets <= 1:
            return cores
        if self._layout.has_ambiguous_cores:
            header = self.header("vcpus")
            self.note_by_header.setdefault(
                header,
                ColumnNote(
                    "vcpus",
                    f"The “{header}” column was interpreted as cores per socket, so {sockets} "
                    f"sockets x {cores} = {sockets * cores} vCPUs. If the column contains each "
                    "VM's total, rename it to “vCPUs”.",
                ),
            )
        return sockets * cores

    def values(self, column: AmountColumn, text: str, remarks: list[str]) -> Sequence[float]:
        """Parse a cell's ``text`` into a list of numbers, such as the sizes of a VM's disks.

        If the text is ambiguous or unreadable, a message for the user is appended to ``remarks``.
        """
        text = self._total_by_cell.get((column.index, text), text)
        values = self._value_cache.get((column.index, text))
        if values is None:
            remark_count = len(remarks)
            values = self._read(column, text, remarks)
            if column.reader.unit == "GiB" and EXACT_TO_THE_BYTE.search(text):
                values = [round(value, 2) for value in values]
            if values and ESTIMATE.search(text):
                remarks.append(estimate_note(text, column.header.text, values, column.reader.unit))
            if len(remarks) == remark_count:  # A cached value would not repeat its remarks.
                self._value_cache[column.index, text] = values
        return values

    def _read(self, column: AmountColumn, text: str, remarks: list[str]) -> Sequence[float]:
        if not text:
            return ()
        if NOTHING.fullmatch(text):
            is_missing = NOT_APPLICABLE.fullmatch(text) and self._is_expected(column)
            if is_missing or UNKNOWN.fullmatch(text):
                remarks.append(_unset_note(column, text, "is not a number"))
            return ()
        several = column.may_be_list(text)
        try:
            return column.reader.several(text) if several else (column.reader.one(text),)
        except AmbiguousError as error:
            values = self._by_delimiter(column, text, several=several)
            if values is not None:
                return values
            if several and error.likely:
                sizes = "; ".join(map(unambiguous_text, error.likely))
                remarks.append(
                    f"“{text}” in the “{column.header.text}” column was interpreted as {sizes} GiB"
                )
                return error.likely
            fault = str(error)
        except ValueError as error:
            fault = str(error)
        remarks.append(_unset_note(column, text, fault))
        return ()

    def _is_expected(self, column: AmountColumn) -> bool:
        """Return whether every VM has a value for a column, unlike a second disk or a metric."""
        key = column.header.key
        return not key.startswith("use.") and column.index == self.places[key][0]

    def _by_delimiter(
        self, column: AmountColumn, text: str, *, several: bool
    ) -> Sequence[float] | None:
        """Parse an ambiguous number such as ``2,125``, using the column delimiter as a hint.

        The file's delimiter implies the decimal separator that Excel would have used. Excel does
        not write decimals with trailing zeros, however, so 1.500 is never read as 1.5. ``several``
        is true if the cell may hold more than one number. Return the numbers, or None if the text
        remains ambiguous.
        """
        decimal, delimiters = DELIMITERS.get(self.table.delimiter, ("", ""))
        if not decimal or not re.search("[.,]", text):
            return None
        if re.search(rf"[{decimal}][0-9]*0(?![0-9])", text):
            return None
        if several and decimal == "," and TWO_VALUES.fullmatch(text):  # 60,128
            return None
        reader = replace(column.reader, decimal=decimal)
        try:
            values = reader.several(text) if several else (reader.one(text),)
        except AmbiguousError as error:
            if error.likely is None:
                return None
            values = error.likely
        sizes = "; ".join(unambiguous_text(value) for value in values)
        unit = f" {reader.unit}" if reader.unit else ""
        self.note_by_header.setdefault(
            column.header.text,
            ColumnNote(
                "number_format",
                f"“{text}” in the “{column.header.text}” column was interpreted as {sizes}{unit}, "
                f"which is the usual meaning in files that are separated by {delimiters}.",
            ),
        )
        return values


def _unset_note(column: AmountColumn, text: str, fault: str) -> str:
    return f'The {column.header.text} value was not set: "{text}" {fault}'


def _unit_name(unit: str) -> str:
    return UNIT_BY_BYTES.get(conversion_factor(unit, "bytes") or 0, unit)

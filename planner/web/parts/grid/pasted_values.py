"""Converts the cells of a pasted column to the units and formats that a grid's inputs expect."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from planner.engine.core.text.amounts import (
    ESTIMATE,
    NO_ANSWER,
    NOT_APPLICABLE,
    NOTHING,
    UNKNOWN,
    AmbiguousError,
    AmountReader,
    Values,
    unambiguous_text,
)
from planner.engine.importers.column_headers import ColumnHeader
from planner.engine.importers.dates import day_comes_first, read_date
from planner.engine.importers.list_rows import (
    estimate_note,
    unit_notes,
)
from planner.engine.importers.vms import platform_values
from planner.engine.importers.vms.column_meanings import SIZES


@dataclass(frozen=True, slots=True)
class ColumnConverter:
    """Converts the column below ``header``, and appends messages for the user to two lists.

    ``remarks`` gets those about values that were changed or skipped, and ``invalid`` those about
    amounts that stay in their cells for the user to correct.
    """

    header: ColumnHeader
    remarks: list[str]
    invalid: list[str]

    def convert(self, cells: list[str], form_field: Any) -> list[str]:
        """Return the input text for each cell. ``form_field`` determines the unit or format."""
        reader: AmountReader | None = getattr(form_field, "amounts", None)
        cells = self._clear_placeholders(cells, is_numeric=reader is not None)
        if self.header.key.endswith("vlan"):
            cells = [_convert_vlan(cell) for cell in cells]
        if reader is not None:
            return self._convert_amounts(cells, reader)
        widget = getattr(form_field, "widget", None)
        if getattr(widget, "input_type", "") == "date":
            return list(self._convert_dates(cells))
        return cells

    def _clear_placeholders(self, cells: list[str], *, is_numeric: bool) -> list[str]:
        """Empty the cells that only say that there is no value, such as "n/a"."""
        if not is_numeric:
            return ["" if NO_ANSWER.fullmatch(cell) else cell for cell in cells]
        for cell in cells:
            if UNKNOWN.fullmatch(cell) or NOT_APPLICABLE.fullmatch(cell):
                self.remarks.append(
                    f"{self._quote(cell)} is not a number, so the value was not set."
                )
        return ["" if NOTHING.fullmatch(cell) else cell for cell in cells]

    def _convert_dates(self, cells: list[str]) -> Iterator[str]:
        """Yield the dates in ISO format. Invalid and ambiguous ones get a remark instead."""
        day_first = day_comes_first(cells)
        for cell in cells:
            try:
                yield read_date(cell, day_first=day_first) if cell else ""
            except ValueError as error:
                self.remarks.append(f"{self._quote(cell)} {error}.")
                yield cell

    def _convert_amounts(self, cells: list[str], field_reader: AmountReader) -> list[str]:
        """Convert amounts from the unit that the header names, or the cells suggest."""
        header = self.header
        reader = field_reader.fit_to_column(
            cells, header_unit=header.unit, several=header.key == SIZES
        )
        column_unit = reader.header_unit
        if column_unit != field_reader.header_unit:
            self.remarks.extend(unit_notes(header, reader))

        texts = []
        guesses: dict[str, str] = {}
        for cell in cells:
            try:
                values = self._read_amounts(cell, reader)
            except ValueError as error:
                values = _guess_integer_values(error)
                if not values:
                    self.invalid.append(f"{self._quote(cell)} {error}.")
                    # The cell is not converted, so it has to state the column's unit itself.
                    lacks_unit = cell[-1].isdigit()
                    texts.append(f"{cell} {column_unit}".strip() if lacks_unit else cell)
                    continue
                guesses[cell] = _format_values(values)
            if values and ESTIMATE.search(cell):
                self.remarks.append(f"{estimate_note(cell, header.text, values, reader.unit)}.")
            texts.append(_format_values(values))
        if guesses:
            self._report_first_guess(guesses)
        return texts

    def _read_amounts(self, cell: str, reader: AmountReader) -> Values:
        if not cell:
            return ()
        if self.header.key == SIZES:  # One cell may list all disks of a VM.
            return tuple(size for size in reader.several(cell) if size)
        return (reader.one(cell),)

    def _report_first_guess(self, guesses: dict[str, str]) -> None:
        cell, text = next(iter(guesses.items()))
        others = ", and similar values were handled the same way" if len(guesses) > 1 else ""
        self.remarks.append(f"{self._quote(cell)} was interpreted as {text}{others}.")

    def _quote(self, cell: str) -> str:
        return f"“{cell}” in the “{self.header.text}” column"


def _convert_vlan(cell: str) -> str:
    vlan = platform_values.single_vlan(cell)
    return cell if vlan is None else str(vlan)


def _guess_integer_values(error: ValueError) -> Values:
    """Return the likely numbers for a cell that failed to parse as ambiguous, such as "1,024".

    The guess comes from ``error`` and is used only if all its numbers are integers, which means
    that the comma or period was a thousands separator. Otherwise return ().
    """
    likely = (error.likely if isinstance(error, AmbiguousError) else None) or ()
    return likely if all(value == int(value) for value in likely) else ()


def _format_values(values: Values) -> str:
    return "; ".join(map(unambiguous_text, values))

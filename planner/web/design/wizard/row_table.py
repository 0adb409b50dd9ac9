"""A table of answers to which the user can add rows, such as servers or network cards."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from typing import TYPE_CHECKING, Any, NamedTuple

from django import forms

from planner.engine.core.text.labels import lower_first

if TYPE_CHECKING:
    from planner.web.design.wizard.step_form import StepForm

Values = Mapping[str, str | float | None]
KEY = re.compile(r"[1-9][0-9]{0,3}")


class Column(NamedTuple):
    """Each row gets a copy of ``field``, whose label is the column's header."""

    name: str
    field: forms.Field
    width: str = ""  # "xs", "s" or "m". The other columns share the remaining space.
    initial: str = ""  # in a new row
    plain_label: str = ""  # for sentences, if the header does not fit into one


class RowNote(NamedTuple):
    """A line below a row, which is updated while the user types."""

    html_id: str
    text: str


class Row(NamedTuple):
    """A row as the page shows it. ``remove`` is the value of its Remove button, if it has one."""

    label: str
    cells: Sequence[tuple[Column, forms.BoundField | None]]
    remove: str = ""
    note: RowNote | None = None

    @property
    def invalid(self) -> list[forms.BoundField]:
        return [field for _, field in self.cells if field is not None and field.errors]


class RowTable:
    """Adds a field to ``form`` for each cell, starting from the plan's ``stored`` rows.

    A row keeps its key while others come and go. The stored rows have the keys 1, 2 and so on. A
    hidden field lists the keys on the page, and the Add and Remove buttons each send a new list.
    """

    def __init__(
        self,
        form: StepForm,
        noun: str,
        columns: Sequence[Column],
        stored: Sequence[Values],
        *,
        max_rows: int,
        prefix: str = "",
    ) -> None:
        self.form = form
        self.noun = noun
        self.columns = columns
        self.prefix = prefix or noun  # of the fields' names
        self.name = f"{self.prefix}_rows"  # of the hidden field
        self.max_rows = max(max_rows, len(stored))
        self.stored = dict(enumerate(stored or [{}], 1))  # There is always at least one row.
        self.notes: dict[int, str] = {}  # by row key

        keys_on_page = self._parse_keys(form.sent.get(self.name, "")) or list(self.stored)
        self.keys = self._keys_from_button() or keys_on_page
        self.has_lost_row = len(self.keys) < len(keys_on_page)
        form.override_input(self.name, _join_keys(self.keys))

        listing = forms.CharField(
            label=f"List of {noun}s", required=False, widget=forms.HiddenInput
        )
        form.ask(self.name, listing, _join_keys(list(self.stored)))
        form.tables.append(self)
        for number, key in enumerate(self.keys, 1):
            self._ask_for_row(number, key, is_new=key not in keys_on_page)

    def _button_value(self, keys: Sequence[int]) -> str:
        """Return the value of a button that asks for these rows, such as "card_rows=1 3"."""
        return f"{self.name}={_join_keys(keys)}"

    def _keys_from_button(self) -> list[int]:
        table_name, _, keys = self.form.sent.get("check", "").partition("=")
        return self._parse_keys(keys) if table_name == self.name else []

    def _parse_keys(self, text: str) -> list[int]:
        keys = [int(word) for word in dict.fromkeys(text.split()) if KEY.fullmatch(word)]
        return keys[: self.max_rows]

    def _ask_for_row(self, number: int, key: int, *, is_new: bool) -> None:
        row = f"{self.noun[0].upper()}{self.noun[1:]} {number}"
        for column in self.columns:
            field = cell_field(row, column)
            field.widget.attrs["autofocus"] = is_new and column is self.columns[0]
            value = self.stored.get(key, {}).get(column.name, column.initial)
            plain_label = f"{row} {lower_first(column.plain_label)}" if column.plain_label else ""
            self.form.ask(self.field(key, column.name), field, value, plain_label=plain_label)

    def field(self, key: int, column: str) -> str:
        return f"{self.prefix}_{key}_{column}"

    def values(self, key: int) -> dict[str, Any]:
        """Return a row's parsed values by column. An invalid cell gives its stored value."""
        values = {}
        for column in self.columns:
            name = self.field(key, column.name)
            if name in self.form.cleaned_data:
                values[column.name] = self.form.value(name)
            else:
                values[column.name] = self.stored.get(key, {}).get(column.name)
        return values

    def changed_columns(self, key: int) -> list[str]:
        return [
            column.name
            for column in self.columns
            if self.form.is_changed(self.field(key, column.name))
        ]

    @property
    def names(self) -> list[str]:
        """Return the names of the hidden field and of all cells."""
        cells = [self.field(key, column.name) for key in self.keys for column in self.columns]
        return [self.name, *cells]

    @property
    def is_changed(self) -> bool:
        return self.form.is_changed(*self.names)

    @property
    def listing(self) -> forms.BoundField:
        return self.form[self.name]

    @property
    def add(self) -> str:
        """Return the value of the Add button, or "" if the table is full."""
        if len(self.keys) >= self.max_rows:
            return ""
        new_key = max(*self.keys, *self.stored) + 1
        return self._button_value([*self.keys, new_key])

    @property
    def rows(self) -> Iterator[Row]:
        for number, key in enumerate(self.keys, 1):
            cells = [(column, self.form[self.field(key, column.name)]) for column in self.columns]
            other_keys = [other for other in self.keys if other != key]
            remove = self._button_value(other_keys) if other_keys else ""
            note = RowNote(self.field(key, "note"), self.notes[key]) if key in self.notes else None
            yield Row(f"{self.noun} {number}", cells, remove, note)


def cell_field(row: str, column: Column) -> forms.Field:
    """Return a column's field for one row, with a label that names both."""
    field = deepcopy(column.field)
    header = column.plain_label if isinstance(field.widget, forms.RadioSelect) else field.label
    field.label = f"{row} {lower_first(str(header))}"
    return field


def _join_keys(keys: Sequence[int]) -> str:
    return " ".join(map(str, keys))

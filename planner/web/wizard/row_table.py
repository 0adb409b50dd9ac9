"""A table of answers to which the user can add rows, such as servers or network cards."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from typing import TYPE_CHECKING, Any, NamedTuple

from django import forms

from planner.core.labels import lower_first

if TYPE_CHECKING:
    from planner.web.wizard.step_form import StepForm

Values = Mapping[str, str | float | None]
KEY = re.compile(r"[1-9][0-9]{0,3}")


class Column(NamedTuple):
    """Each row gets a copy of ``field``, whose label is the column's header."""

    name: str
    field: forms.Field
    width: str = ""  # "xs", "s" or "m". The other columns share the remaining space.
    initial: str = ""  # in a new row
    plain_label: str = ""  # for sentences, if the header does not fit into one


class Row(NamedTuple):
    """A row as the page shows it. ``remove`` is the value of its Remove button, if it has one."""

    label: str
    cells: Sequence[tuple[Column, forms.BoundField | None]]
    remove: str = ""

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
    ) -> None:
        self.form, self.noun, self.columns = form, noun, columns
        self.name, self.max_rows = f"{noun}_rows", max(max_rows, len(stored))
        self.stored = dict(enumerate(stored or [{}], 1))
        before = self._read(form.sent.get(self.name, "")) or list(self.stored)
        button, _, requested_keys = form.sent.get("check", "").partition("=")
        self.keys = self._read(requested_keys if button == self.name else "") or before
        self.has_lost_row = len(self.keys) < len(before)
        form.sent = {**form.sent, self.name: _listed(self.keys)}
        listing = forms.CharField(
            label=f"List of {noun}s", required=False, widget=forms.HiddenInput
        )
        form.ask(self.name, listing, _listed(list(self.stored)))
        form.tables.append(self)
        for number, key in enumerate(self.keys, 1):
            self._ask_for_row(number, key, is_new=key not in before)

    def _read(self, text: str) -> list[int]:
        return [int(key) for key in dict.fromkeys(text.split()) if KEY.fullmatch(key)][
            : self.max_rows
        ]

    def _ask_for_row(self, number: int, key: int, *, is_new: bool) -> None:
        row = f"{self.noun.capitalize()} {number}"
        for column in self.columns:
            field = cell_field(row, column)
            field.widget.attrs["autofocus"] = is_new and column is self.columns[0]
            value = self.stored.get(key, {}).get(column.name, column.initial)
            plain_label = f"{row} {lower_first(column.plain_label)}" if column.plain_label else ""
            self.form.ask(self.field(key, column.name), field, value, plain_label=plain_label)

    def field(self, key: int, column: str) -> str:
        return f"{self.noun}_{key}_{column}"

    def values(self, key: int) -> dict[str, Any]:
        """Return a row's parsed values by column. An unchanged cell keeps even an invalid value."""
        form, stored = self.form, self.stored.get(key, {})
        names = {column.name: self.field(key, column.name) for column in self.columns}
        return {
            column: form.value(name) if name in form.cleaned_data else stored.get(column)
            for column, name in names.items()
        }

    @property
    def names(self) -> list[str]:
        return [
            self.name,
            *(self.field(key, column.name) for key in self.keys for column in self.columns),
        ]

    @property
    def is_changed(self) -> bool:
        return self.form.has(*self.names)

    @property
    def listing(self) -> forms.BoundField:
        return self.form[self.name]

    @property
    def add(self) -> str:
        """Return the value of the Add button, or "" if the table is full."""
        keys = [*self.keys, max(*self.keys, *self.stored) + 1]
        return f"{self.name}={_listed(keys)}" if len(keys) <= self.max_rows else ""

    @property
    def rows(self) -> Iterator[Row]:
        for number, key in enumerate(self.keys, 1):
            cells = [(column, self.form[self.field(key, column.name)]) for column in self.columns]
            other_keys = _listed([other for other in self.keys if other != key])
            yield Row(f"{self.noun} {number}", cells, other_keys and f"{self.name}={other_keys}")


def cell_field(row: str, column: Column) -> forms.Field:
    """Return a column's field for one row, with a label that names both."""
    field = deepcopy(column.field)
    field.label = f"{row} {lower_first(str(field.label))}"
    return field


def _listed(keys: Sequence[int]) -> str:
    return " ".join(map(str, keys))

"""The form on which a user says what the columns of an uploaded VM list mean."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from django import forms

from planner.importers.column_headers import SEVERAL_COLUMNS
from planner.importers.vms.column_meanings import (
    MEANINGS,
    SIZE_KEYS,
    UNITS,
    WITH_UNIT,
    AssignedColumn,
    ColumnPreview,
    ListPreview,
)
from planner.importers.vms.inventory import Inventory

COMMON = ("name", "vcpus", "memory_gib", "disks.size_gib", "guest_os", "power", "cluster")
OTHER = sorted(MEANINGS.keys() - COMMON, key=lambda key: MEANINGS[key].casefold())
MEANING_CHOICES = {
    "": "Ignore",
    "Common": {key: MEANINGS[key] for key in COMMON},
    "Other": {key: MEANINGS[key] for key in OTHER},
}
UNIT_CHOICES = {"": "Automatic"} | {unit: unit for unit in UNITS}
MULTIPLIED = frozenset({"sockets", "cores_per_socket"})


@dataclass(frozen=True)
class ColumnFields:
    column: ColumnPreview
    meaning: forms.BoundField
    unit: forms.BoundField

    @property
    def is_changed(self) -> bool:
        return any(field.data != field.initial for field in (self.meaning, self.unit))


class ColumnsForm(forms.Form):
    """A meaning and a unit for each column. A field that was not sent keeps its value."""

    def __init__(self, sent: Mapping[str, Any], inventory: Inventory) -> None:
        super().__init__({})
        self.is_unread = not inventory.machines
        self.is_submitted = bool(sent)
        self.tables = [
            (preview, [*self._ask(number, preview)])
            for number, preview in enumerate(inventory.lists)
        ]
        self.data = {name: sent.get(name, field.initial) for name, field in self.fields.items()}

    def _ask(self, number: int, preview: ListPreview) -> Iterator[ColumnFields]:
        for column in preview.columns:
            meaning, unit = (f"{prefix}_{number}_{column.index}" for prefix in ("meaning", "unit"))
            units = UNIT_CHOICES | ({column.unit: column.unit} if column.unit else {})
            self.fields[meaning] = _select(
                f"Meaning of {column.header}", MEANING_CHOICES, column.key
            )
            self.fields[unit] = _select(f"Unit of {column.header}", units, column.unit)
            yield ColumnFields(column, self[meaning], self[unit])

    @property
    def needs_reading(self) -> bool:
        """Return whether the upload has to be read again with the submitted columns."""
        return self.has_changed() or (self.is_submitted and self.is_unread and bool(self.tables))

    @property
    def changes_only_sizes(self) -> bool:
        changed = (row for _, rows in self.tables for row in rows if row.is_changed)
        return all({row.column.key, row.meaning.data} <= {"", *SIZE_KEYS} for row in changed)

    @property
    def has_assigned(self) -> bool:
        return any(row.column.is_assigned for _, rows in self.tables for row in rows)

    def clean(self) -> dict[str, Any]:
        """Require the columns that a VM list needs, and only one column for a single value."""
        for _, rows in self.tables if self.needs_reading and not self.errors else ():
            headers: dict[str, str] = {}
            for row in sorted(rows, key=lambda row: row.is_changed):
                key = row.meaning.data
                if key and key in headers and key not in SEVERAL_COLUMNS:
                    message = f"“{headers[key]}” has the same meaning. Ignore one of the two."
                    self.add_error(row.meaning.name, message)
                headers.setdefault(key, row.column.header)
            self._check_complete(set(headers))
        return self.cleaned_data

    def _check_complete(self, keys: set[str]) -> None:
        if "name" not in keys:
            self.add_error(None, "Select Name for the column that contains the VM names.")
        if keys & MULTIPLIED and ("vcpus" in keys or not keys >= MULTIPLIED):
            self.add_error(None, "Select either vCPUs, or both Processors and Cores per processor.")
        elif keys.isdisjoint(SIZE_KEYS | MULTIPLIED):
            self.add_error(None, "Select vCPUs, Memory or Disks for at least one column.")

    def assigned(self) -> dict[str, list[AssignedColumn]]:
        """Return the columns that are no longer left to detection, by their list's fingerprint."""
        return {
            preview.fingerprint: [
                AssignedColumn(
                    key=row.meaning.data,
                    unit=row.unit.data if row.meaning.data in WITH_UNIT else "",
                    fingerprint=preview.fingerprint,
                    index=row.column.index,
                )
                for row in rows
                if row.is_changed or row.column.is_assigned or (self.is_unread and row.column.key)
            ]
            for preview, rows in self.tables
        }


def _select(label: str, choices: Mapping[str, Any], initial: str) -> forms.ChoiceField:
    widget = forms.Select(attrs={"class": "form-select", "aria-label": label})
    return forms.ChoiceField(
        label=label, choices=choices, initial=initial, required=False, widget=widget
    )

"""The form on which a user says what the columns of an uploaded VM list mean."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from django import forms

from planner.engine.importers.column_headers import SEVERAL_COLUMNS
from planner.engine.importers.vms.column_meanings import (
    MEANINGS,
    SIZE_KEYS,
    UNITS,
    WITH_UNIT,
    AssignedColumn,
    ColumnPreview,
    ListPreview,
)
from planner.engine.importers.vms.inventory import Inventory

COMMON = ("name", "vcpus", "memory_gib", "disks.size_gib", "guest_os", "power", "cluster")
OTHER = sorted(MEANINGS.keys() - COMMON, key=lambda key: MEANINGS[key].casefold())
MEANING_CHOICES = {
    "": "Ignore",
    "Common": {key: MEANINGS[key] for key in COMMON},
    "Other": {key: MEANINGS[key] for key in OTHER},
}
UNIT_CHOICES = {"": "Automatic"} | {unit: unit for unit in UNITS}
VCPU_FACTORS = frozenset({"sockets", "cores_per_socket"})


@dataclass(frozen=True)
class ColumnFields:
    column: ColumnPreview
    meaning: forms.BoundField
    unit: forms.BoundField

    @property
    def is_changed(self) -> bool:
        return any(field.data != field.initial for field in (self.meaning, self.unit))

    def assignment(self, fingerprint: str) -> AssignedColumn:
        key = self.meaning.data
        unit = self.unit.data if key in WITH_UNIT else ""
        return AssignedColumn(key=key, unit=unit, fingerprint=fingerprint, index=self.column.index)


class ColumnsForm(forms.Form):
    """A meaning and a unit for each column. A field that was not sent keeps its value."""

    def __init__(self, form_data: Mapping[str, Any], inventory: Inventory) -> None:
        super().__init__({})  # The data is set below, once the fields have their initial values.
        self.has_no_vms = not inventory.machines
        self.is_submitted = bool(form_data)
        # Each uploaded list gets a table, with one row for each of the list's columns.
        self.tables: list[tuple[ListPreview, list[ColumnFields]]] = []
        for list_number, preview in enumerate(inventory.lists):
            rows = [self._add_fields(list_number, column) for column in preview.columns]
            self.tables.append((preview, rows))
        self.data = {
            name: form_data.get(name, field.initial) for name, field in self.fields.items()
        }

    def _add_fields(self, list_number: int, column: ColumnPreview) -> ColumnFields:
        meaning = f"meaning_{list_number}_{column.index}"
        unit = f"unit_{list_number}_{column.index}"
        unit_choices = dict(UNIT_CHOICES)
        if column.unit:
            unit_choices[column.unit] = column.unit
        self.fields[meaning] = _select(f"Meaning of {column.header}", MEANING_CHOICES, column.key)
        self.fields[unit] = _select(f"Unit of {column.header}", unit_choices, column.unit)
        return ColumnFields(column, self[meaning], self[unit])

    def _all_rows(self) -> Iterator[ColumnFields]:
        for _, rows in self.tables:
            yield from rows

    @property
    def needs_reading(self) -> bool:
        """Return whether the upload has to be read again with the submitted columns."""
        # If detection found no VMs, submitting its guesses unchanged confirms them.
        confirms_guesses = self.is_submitted and self.has_no_vms and bool(self.tables)
        return self.has_changed() or confirms_guesses

    @property
    def changes_only_sizes(self) -> bool:
        """Return whether each changed column is a size or is ignored, both before and after."""
        size_or_ignored = {"", *SIZE_KEYS}
        return all(
            row.column.key in size_or_ignored and row.meaning.data in size_or_ignored
            for row in self._all_rows()
            if row.is_changed
        )

    @property
    def has_assigned(self) -> bool:
        return any(row.column.is_assigned for row in self._all_rows())

    def clean(self) -> dict[str, Any]:
        """Require the columns that a VM list needs, and only one column for a single value."""
        if self.needs_reading and not self.errors:
            for _, rows in self.tables:
                self._check_duplicates(rows)
                self._check_complete({row.meaning.data for row in rows})
        return self.cleaned_data

    def _check_duplicates(self, rows: list[ColumnFields]) -> None:
        header_by_key: dict[str, str] = {}
        # Changed rows come last, so that they get the error.
        for row in sorted(rows, key=lambda row: row.is_changed):
            key = row.meaning.data
            if key and key in header_by_key and key not in SEVERAL_COLUMNS:
                message = f"“{header_by_key[key]}” has the same meaning. Ignore one of the two."
                self.add_error(row.meaning.name, message)
            header_by_key.setdefault(key, row.column.header)

    def _check_complete(self, keys: set[str]) -> None:
        if "name" not in keys:
            self.add_error(None, "Select Name for the column that contains the VM names.")
        factor_count = len(keys & VCPU_FACTORS)
        lacks_other_factor = factor_count == 1
        counts_vcpus_twice = factor_count > 0 and "vcpus" in keys
        if lacks_other_factor or counts_vcpus_twice:
            self.add_error(None, "Select either vCPUs, or both Processors and Cores per processor.")
        elif keys.isdisjoint(SIZE_KEYS | VCPU_FACTORS):
            self.add_error(None, "Select vCPUs, Memory or Disks for at least one column.")

    def assigned(self) -> dict[str, list[AssignedColumn]]:
        """Return the columns that are no longer left to detection, by their list's fingerprint."""
        columns_by_fingerprint = {}
        for preview, rows in self.tables:
            columns = []
            for row in rows:
                # If detection alone found no VMs, the user has confirmed its guesses too.
                is_confirmed_guess = self.has_no_vms and row.column.key
                if row.is_changed or row.column.is_assigned or is_confirmed_guess:
                    columns.append(row.assignment(preview.fingerprint))
            columns_by_fingerprint[preview.fingerprint] = columns
        return columns_by_fingerprint


def _select(label: str, choices: Mapping[str, Any], initial: str) -> forms.ChoiceField:
    widget = forms.Select(attrs={"class": "form-select", "aria-label": label})
    return forms.ChoiceField(
        label=label, choices=choices, initial=initial, required=False, widget=widget
    )

"""The form on which a user says how each VM list of an upload is used."""

from collections.abc import Mapping
from typing import Any

from django import forms

from planner.importers.vms.inventory import Inventory
from planner.importers.vms.sheet_roles import SheetPreview, SheetRole

ROLES: dict[SheetRole, str] = {
    "vms": "Use all VMs",
    "new_vms": "Use only additional VMs",
    "skipped": "Skip this list",
}


class SheetsForm(forms.Form):
    """A role for each sheet or file. A field that was not sent keeps its value."""

    def __init__(self, form_data: Mapping[str, Any], inventory: Inventory) -> None:
        super().__init__({})  # The data is set below, once the fields have their initial values.
        self.rows: list[tuple[SheetPreview, forms.BoundField]] = []
        for sheet in inventory.sheets:
            name = f"role_{sheet.key}"
            self.fields[name] = forms.ChoiceField(
                label=sheet.name,
                choices=list(ROLES.items()),
                initial=sheet.role,
                widget=forms.Select(attrs={"class": "form-select"}),
            )
            self.rows.append((sheet, self[name]))
        self.data = {
            name: form_data.get(name, field.initial) for name, field in self.fields.items()
        }

    @property
    def is_assigned(self) -> bool:
        return self.has_changed() or any(sheet.is_assigned for sheet, _ in self.rows)

    @property
    def is_open(self) -> bool:
        """Return whether the lists need attention, because they are not simply added up."""
        return self.is_assigned or any(sheet.role != "vms" for sheet, _ in self.rows)

    def clean(self) -> dict[str, Any]:
        if self.rows and all(field.data == "skipped" for _, field in self.rows):
            _, first_field = self.rows[0]
            self.add_error(first_field.name, "Every list is skipped. Use at least one of them.")
        return self.cleaned_data

    def assigned(self) -> dict[str, SheetRole]:
        """Return the roles by key. Changing one confirms the others, as the user saw them."""
        if not self.is_assigned:
            return {}
        return {sheet.key: self.cleaned_data[field.name] for sheet, field in self.rows}

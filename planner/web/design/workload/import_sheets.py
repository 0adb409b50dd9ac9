"""The form on which a user says how each sheet or file of an upload is used."""

from collections import defaultdict
from collections.abc import Mapping
from typing import Any

from django import forms

from planner.engine.core.text.formatting import join_names
from planner.engine.importers.vms.inventory import Inventory
from planner.engine.importers.vms.sheet_roles import VM_ROLES, SheetPreview, SheetRole

MAX_NAMES = 60
ROLES: dict[SheetRole, str] = {
    "vms": "VMs",
    "new_vms": "Additional VMs only",
    "disks": "Disks of the listed VMs",
    "hosts": "Hosts (not imported)",
    "details": "Details of the export",
    "skipped": "Not read",
}


class SheetsForm(forms.Form):
    """A role for each sheet or file. A field that was not sent keeps its value."""

    def __init__(self, form_data: Mapping[str, Any], inventory: Inventory) -> None:
        super().__init__({})  # The data is set below, once the fields have their initial values.
        self.rows: list[tuple[SheetPreview, forms.BoundField]] = []
        self.inventory = inventory
        for sheet in inventory.selectable_sheets:
            name = f"role_{sheet.key}"
            self.fields[name] = forms.ChoiceField(
                label=sheet.name,
                choices=[
                    (role, ROLES[role]) for role in dict.fromkeys((*sheet.choices, sheet.role))
                ],
                initial=sheet.role,
                widget=forms.Select(attrs={"class": "form-select"}),
            )
            self.rows.append((sheet, self[name]))
        self.data = {
            name: form_data.get(name, field.initial) for name, field in self.fields.items()
        }

    @property
    def upload_kind(self) -> str:
        if self.rows:
            return "upload"
        return "list" if self.inventory.by_hand else f"{self.inventory.source} export"

    @property
    def fixed_rows(self) -> list[tuple[SheetPreview, str]]:
        """Return the sheets that were read in the only possible way, each with its role's label."""
        return [(sheet, ROLES[sheet.role]) for sheet in self._fixed() if not sheet.unread_reason]

    @property
    def unread_rows(self) -> list[tuple[str, str]]:
        """Return the names of the sheets that cannot be read, with one row for each reason."""
        names_by_reason = defaultdict(list)
        for sheet in self._fixed():
            if sheet.unread_reason:
                names_by_reason[sheet.unread_reason].append(sheet.name)
        return [(join_names(names, MAX_NAMES), reason) for reason, names in names_by_reason.items()]

    def _fixed(self) -> list[SheetPreview]:
        selectable_keys = {sheet.key for sheet, _ in self.rows}
        return [sheet for sheet in self.inventory.sheets if sheet.key not in selectable_keys]

    @property
    def is_assigned(self) -> bool:
        return self.has_changed() or any(sheet.is_assigned for sheet, _ in self.rows)

    @property
    def is_open(self) -> bool:
        """Return whether the lists need attention, because they are not simply added up."""
        has_other_roles = any(sheet.role != "vms" for sheet, _ in self.rows)
        return self.is_assigned or has_other_roles or bool(self.inventory.sheet_warnings)

    def clean(self) -> dict[str, Any]:
        has_vm_list = any(field.data in VM_ROLES for _, field in self.rows)
        has_rows = any(sheet.count and field.data != "skipped" for sheet, field in self.rows)
        if self.has_changed() and not (has_vm_list and has_rows):
            _, first_field = self.rows[0]
            message = "No VMs are left. Select “VMs” for at least one list that shows totals."
            self.add_error(first_field.name, message)
        return self.cleaned_data

    def assigned(self) -> dict[str, SheetRole]:
        """Return the roles by key. Changing one confirms the others, as the user saw them."""
        if not self.is_assigned:
            return {}
        roles = {}
        for sheet, field in self.rows:
            # An unread list is not confirmed, so that its warning stays.
            if not (sheet.unread_reason and field.data == "skipped"):
                roles[sheet.key] = self.cleaned_data[field.name]
        return roles

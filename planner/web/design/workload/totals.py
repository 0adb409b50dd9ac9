"""The form for entering VM totals, which gives a first estimate without an export."""

from functools import partial
from typing import Any

from django import forms

from planner.engine.core.limits import MAX_VMS
from planner.engine.core.text import quantities
from planner.engine.sizing.totals import Totals
from planner.web.parts.forms.fields import ParsedField, read_count


def _read_size(quantity: quantities.Quantity, text: str) -> float:
    size_gib = quantity.read(text)
    _, max_gib = quantity.limits
    if size_gib > max_gib:
        raise ValueError(f"must not exceed {max_gib:,} GiB")
    return size_gib


class TotalsForm(forms.Form):
    """Asks for resource totals across all VMs, and optionally the size of the largest VM."""

    def __init__(self, form_data: Any = None) -> None:
        super().__init__(form_data)

        def field(label: str, read: Any, *, required: bool = True, help_text: str = "") -> Any:
            return ParsedField(
                read=read, label=label, required=required, help_text=help_text, empty=0
            )

        self.fields |= {
            "vms": field("VMs", read_count(quantities.VM_COUNT)),
            "windows_vms": field(
                "Windows VMs",
                read_count(quantities.VM_COUNT.between(0, MAX_VMS)),
                required=False,
                help_text="Leave blank if all VMs run Windows",
            ),
            "vcpus": field("Total vCPUs", read_count(quantities.TOTAL_VCPUS)),
            "memory_gib": field("Total memory (GiB)", partial(_read_size, quantities.TOTAL_MEMORY)),
            "disk_gib": field(
                "Total disk space (GiB)", partial(_read_size, quantities.TOTAL_DISK), required=False
            ),
            "largest_memory_gib": field(
                "Largest VM memory (GiB)",
                partial(_read_size, quantities.VM_MEMORY),
                required=False,
                help_text="Determines the minimum server size",
            ),
            "largest_vcpus": field(
                "Largest VM vCPUs",
                read_count(quantities.VCPUS),
                required=False,
            ),
        }

    def clean(self) -> dict[str, Any]:
        """Reject inconsistent totals, such as a largest VM that exceeds the total memory."""
        values = self.cleaned_data
        if self.errors:
            return values
        for part, total in (
            ("windows_vms", "vms"),
            ("largest_memory_gib", "memory_gib"),
            ("largest_vcpus", "vcpus"),
        ):
            if values[part] > values[total]:
                self.add_error(
                    part, f"This value cannot exceed the total for all VMs ({values[total]:,})."
                )
        has_largest_vm = bool(values["largest_memory_gib"])  # an empty field counts as 0
        other_vm_count = values["vms"] - 1 if has_largest_vm else values["vms"]
        if values["vcpus"] - values["largest_vcpus"] < other_vm_count:
            self.add_error("vcpus", "Increase the total so that each VM has at least one vCPU.")
        return values

    def totals(self) -> Totals:
        """Return the entered totals. Call ``is_valid()`` first."""
        values = dict(self.cleaned_data)
        if self["windows_vms"].value() in (None, ""):
            values["windows_vms"] = values["vms"]
        return Totals(**values)

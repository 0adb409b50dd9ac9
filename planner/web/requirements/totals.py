"""The form for entering VM totals, which gives a first estimate without an export."""

from typing import Any

from django import forms

from planner.core.amounts import AmountReader
from planner.sizing.totals import Totals
from planner.web.forms.fields import ParsedField, read_whole

MAX_VMS, MAX_AMOUNT = 100_000, 10_000_000
MAX_VCPUS = 2048  # per VM


class TotalsForm(forms.Form):
    """Asks for resource totals across all VMs, and optionally the size of the largest VM."""

    def __init__(self, sent: Any = None) -> None:
        super().__init__(sent)
        vms, any_number = (
            AmountReader(integer=True, maximum=maximum) for maximum in (MAX_VMS, MAX_AMOUNT)
        )
        gib = AmountReader("GiB", maximum=MAX_AMOUNT)
        largest = AmountReader(integer=True, maximum=MAX_VCPUS)

        def field(label: str, read: Any, *, required: bool = True, help_text: str = "") -> Any:
            return ParsedField(
                read=read, label=label, required=required, help_text=help_text, empty=0
            )

        self.fields |= {
            "vms": field("VMs", read_whole(vms, 1)),
            "windows_vms": field(
                "Windows VMs",
                read_whole(vms, 0),
                required=False,
                help_text="Leave blank if all VMs run Windows",
            ),
            "vcpus": field("Total vCPUs", read_whole(any_number, 1)),
            "memory_gib": field("Total memory (GiB)", gib.one),
            "disk_gib": field("Total disk space (GiB)", gib.one, required=False),
            "largest_memory_gib": field(
                "Largest VM memory (GiB)",
                gib.one,
                required=False,
                help_text="Determines the minimum server size",
            ),
            "largest_vcpus": field(
                "Largest VM vCPUs",
                read_whole(largest, 1),
                required=False,
            ),
        }

    def clean(self) -> dict[str, Any]:
        """Reject inconsistent totals, such as a largest VM that exceeds the total memory."""
        given = self.cleaned_data
        if self.errors:
            return given
        for part, total in (
            ("windows_vms", "vms"),
            ("largest_memory_gib", "memory_gib"),
            ("largest_vcpus", "vcpus"),
        ):
            if given[part] > given[total]:
                self.add_error(
                    part, f"This value cannot exceed the total for all VMs ({given[total]:,})."
                )
        others = given["vms"] - bool(given["largest_memory_gib"])
        if given["vcpus"] - given["largest_vcpus"] < others:
            self.add_error("vcpus", "Increase the total so that each VM has at least one vCPU.")
        return given

    def totals(self) -> Totals:
        """Return the entered totals. Call ``is_valid()`` first."""
        given = dict(self.cleaned_data)
        if self["windows_vms"].value() in (None, ""):
            given["windows_vms"] = given["vms"]
        return Totals(**given)

"""Records how each sheet of an upload is used, and where its VM lists disagree.

Here, a sheet is a worksheet, or a file that has no worksheets.
"""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from planner.engine.core.text.formatting import join_names, pluralize

Document = dict[str, Any]
# "new_vms" are those that no other sheet has, and "details" belong to the VMs of a tool's export.
SheetRole = Literal["vms", "new_vms", "disks", "hosts", "details", "skipped"]
VM_ROLES: tuple[SheetRole, ...] = ("vms", "new_vms")
EXPORT_ROLES: tuple[SheetRole, ...] = (*VM_ROLES, "skipped")
LIST_ROLES: tuple[SheetRole, ...] = (*VM_ROLES, "disks", "hosts", "skipped")

# Lists round their sizes, and confuse decimal with binary units.
MEMORY_TOLERANCE = 0.03
DISK_TOLERANCE = 0.1


@dataclass(frozen=True, slots=True)
class SheetPreview:
    """A sheet as the import preview shows it. Its totals include the VMs that it repeats.

    ``count`` is the number of VMs or hosts, or of rows if the sheet holds details.
    """

    key: str
    name: str
    role: SheetRole
    choices: tuple[SheetRole, ...]
    unread_reason: str
    count: int
    memory_gib: float
    disk_gib: float
    is_hidden: bool
    is_assigned: bool


@dataclass(eq=False)
class SheetUse:
    """What becomes of a sheet while an upload is read. Its rows refer to it as their "sheet".

    ``key`` stays the same when the upload is read again, and ``assigned`` is the user's choice.
    A sheet without ``choices`` has a fixed role. ``may_hide_vms`` is about an unread sheet.
    ``differences`` describes each VM that has another size on a sheet that takes precedence.
    """

    key: str = ""
    name: str = ""
    is_hidden: bool = False
    assigned: SheetRole | None = None
    detected: SheetRole = "vms"
    choices: tuple[SheetRole, ...] = ()
    unread_reason: str = ""
    may_hide_vms: bool = False
    count: int = 0
    memory_gib: float = 0
    disk_gib: float = 0
    shared_names: list[str] = field(default_factory=list)
    differences: dict[SheetUse, list[str]] = field(default_factory=dict)

    @property
    def role(self) -> SheetRole:
        return self.assigned or self.detected

    def mark_unread(self, reason: str, *, may_hide_vms: bool = False) -> None:
        self.detected = "skipped"
        self.unread_reason = reason
        self.may_hide_vms = may_hide_vms

    def select(self, rows: list[Document]) -> list[Document]:
        """Count the sheet's VMs, and return its rows unless it is skipped."""
        for vm in rows:
            if vm.get("left_out"):
                continue
            vm["sheet"] = self
            self.count += vm.get("count", 1)
            self.memory_gib += vm.get("count", 1) * (vm.get("memory_gib") or 0)
            self.disk_gib += vm.get("count", 1) * (_disk_gib(vm) or 0)
        return [] if self.role == "skipped" else rows

    def preview(self) -> SheetPreview:
        return SheetPreview(
            key=self.key,
            name=self.name,
            role=self.role,
            choices=self.choices,
            unread_reason=self.unread_reason,
            count=self.count,
            memory_gib=round(self.memory_gib, 1),
            disk_gib=round(self.disk_gib, 1),
            is_hidden=self.is_hidden,
            is_assigned=self.assigned is not None,
        )

    def notes(self) -> Iterator[str]:
        if self.assigned == "skipped":
            yield f"“{self.name}” was skipped."
        elif self.role == "skipped" and not self.unread_reason:
            yield f"The “{self.name}” sheet was skipped because it is hidden."

    def warnings(self) -> Iterator[str]:
        if self.shared_names:
            yield (
                f"“{self.name}” and another list both contain {join_names(self.shared_names)}. The "
                "totals count these as different VMs, because the lists have little else in common."
            )
        for preferred, differences in self.differences.items():
            lead = "For example, " if len(differences) > 1 else ""
            yield (
                f"“{preferred.name}” and “{self.name}” disagree about the size of "
                f"{pluralize(len(differences), 'VM')}. {lead}{differences[0]}. The totals use the "
                f"sizes in “{preferred.name}”."
            )


def record_repeat(row: Document, originals: Sequence[Document], *, is_same_tool: bool) -> None:
    """Record that a row is skipped as one of the ``originals``, and whether its size differs."""
    sheet: SheetUse = row["sheet"]
    sheet.detected = "new_vms"
    differences = [_difference(vm, row, is_same_tool=is_same_tool) for vm in originals]
    if all(differences):
        sheet.differences.setdefault(originals[0]["sheet"], []).append(differences[0])


def _difference(vm: Document, row: Document, *, is_same_tool: bool) -> str:
    """Describe the first size that both rows state differently, or return ""."""
    sizes = [
        ("memory", " GiB", vm.get("memory_gib"), row.get("memory_gib"), MEMORY_TOLERANCE),
        ("vCPU count", "", vm.get("vcpus"), row.get("vcpus"), 0),
        ("quantity", "", vm.get("count"), row.get("count"), 0),
    ]
    if is_same_tool:  # Some tools count swap files and snapshots as disk space.
        sizes.append(("disk space", " GiB", _disk_gib(vm), _disk_gib(row), DISK_TOLERANCE))
    for label, unit, first, second, tolerance in sizes:
        if first and second and not math.isclose(first, second, rel_tol=tolerance):
            return (
                f"{vm['name']}'s {label} is {first:,g}{unit} in the first list and "
                f"{second:,g}{unit} in the second"
            )
    return ""


def _disk_gib(vm: Document) -> float | None:
    total = math.fsum(disk.get("size_gib") or 0 for disk in vm.get("disks", ()))
    return total or vm.get("together_gib")

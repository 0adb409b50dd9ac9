"""The wizard's fourth step: the storage type, and the array or the drives."""

from typing import Any, ClassVar

from crispy_forms.layout import Div, Layout

from planner.analysis.capacity.array_space import ArraySpace, array_spaces
from planner.analysis.capacity.volume_space import volume_spaces
from planner.core.formatting import choice as choice_label, percent, pluralize, storage_size, tb
from planner.core.grouping import common
from planner.core.hardware import model_name, split_vendor
from planner.core.plan import Plan
from planner.designer.questions.answers import Answers
from planner.designer.questions.question import GIB_PER_TB
from planner.designer.stages.storage import has_simple_storage, storage_types
from planner.sizing.pool import MAX_DRIVES
from planner.web.wizard.fields import AmountField, Choice, Option, TextField, number_options
from planner.web.wizard.step_form import (
    Include,
    Live,
    MoreOptions,
    StepForm,
    choice,
    note,
    side_by_side,
    stacked,
)

LOCAL = "storage_spaces_direct"
TYPES = (
    Option("iscsi", "iSCSI", "A storage array over Ethernet, on dedicated NICs.", "Most common"),
    Option(
        "fibre_channel",
        "Fibre Channel",
        "A storage array over its own switches, with an HBA in each node.",
    ),
    Option(
        LOCAL,
        "Storage Spaces Direct",
        "Local drives pooled across the nodes. Requires Datacenter edition.",
    ),
    Option("smb", "SMB 3 file server", "VMs on a highly available file share."),
    Option("sas", "Shared SAS", "An enclosure with direct SAS cables, for up to four nodes."),
)
ABOUT_ARRAYS = ("capacity", "array", "controllers")
ABOUT_DRIVES = ("drive_count", "drive_size")
NOTABLE_REST = 0.1  # the share of an array from which its unassigned capacity is mentioned
SEVERAL = "This storage spans several types, arrays or sites, so its type cannot be changed here."


class StorageForm(StepForm):
    field_of_answer: ClassVar = {
        "usable_gib": "capacity",
        "drives": "drive_count",
        "edition": "storage",
    }

    def questions(self) -> None:
        plan, answers = self.plan, self.answers
        if has_simple_storage(plan):
            offered = {*storage_types(plan.windows_server), plan.storage.type}
            types = Choice("Storage type", (e for e in TYPES if e.value in offered), "list")
            self.ask("storage", types, plan.storage.type)
        arrays = plan.storage.arrays
        if len({array.usable_gib for array in arrays}) <= 1:
            label = "Usable capacity per array (TB)" if arrays[1:] else "Usable capacity (TB)"
            self.ask(
                "capacity", _terabytes(label, 40), _in_tb(answers.usable_gib if arrays else None)
            )
        if len(set(map(model_name, arrays))) <= 1:
            self.ask("array", TextField("Array model (optional)"), common(map(model_name, arrays)))
        controllers = Choice("Controllers", number_options((1, 2), answers.controllers))
        is_known = not arrays or any(port.controller for port in arrays[0].ports)
        self.ask("controllers", controllers, (answers.controllers or 2) if is_known else None)
        ports = Choice("HBA ports per node", number_options((1, 2, 4), answers.hba_ports))
        lacks_hbas = plan.storage.type == "fibre_channel" and not any(e.hbas for e in plan.nodes)
        self.ask("hba_ports", ports, None if lacks_hbas else answers.hba_ports or 2)
        if all(len(node.drives) <= 1 for node in plan.nodes):
            count, size_gib = answers.drives or (None, None)
            drives = AmountField("Drives per node", limits=(1, 4 * MAX_DRIVES), example=8)
            drives.widget.attrs["placeholder"] = "Automatic"
            self.ask("drive_count", drives, count)
            self.ask("drive_size", _terabytes("Size of each drive (TB)", 3.84), _in_tb(size_gib))

    def layout(self) -> Layout:
        has_choice = "storage" in self.fields

        def row(only: str, *names: str) -> Div | None:
            """Lay out the fields. If the type is fixed, those for other types are left out."""
            asked = [e for e in names if e in self.fields and (has_choice or self.is_asked(e))]
            fields = [choice(e) if isinstance(self.fields[e], Choice) else e for e in asked]
            return side_by_side(*fields, only=only if has_choice else "") if fields else None

        return stacked(
            choice("storage")
            if has_choice
            else note(SEVERAL, "storage/storage/", "Edit the storage"),
            row("if-array", *ABOUT_ARRAYS),
            row("if-drives", *ABOUT_DRIVES),
            Live("storage-need", Include("wizard/_storage_need.html")),
            row("if-fibre-channel", "hba_ports"),
            MoreOptions(),
        )

    def follow(self, result: Plan) -> None:
        super().follow(result)
        self.need = describe_need(result)

    def is_asked(self, name: str) -> bool:
        kind = self.data.get("storage", self.plan.storage.type)
        if name == "hba_ports":
            return bool(kind == "fibre_channel")
        if name in ABOUT_DRIVES:
            return bool(kind == LOCAL)
        return name not in ABOUT_ARRAYS or kind != LOCAL

    def clean(self) -> dict[str, Any]:
        """Require both the number and the size of the drives, or neither."""
        super().clean()
        count, size = map(self.value, ABOUT_DRIVES)
        if self.has(*ABOUT_DRIVES) and not self.errors and bool(count) != bool(size):
            message = "Enter both the number and the size of the drives, or leave both blank"
            self.add_error("drive_size" if count else "drive_count", message)
        return self.cleaned_data

    def change(self, answers: Answers) -> Answers:
        given: dict[str, Any] = {}
        if self.has(*self.shown) and self.value("storage"):
            given["storage"] = self.value("storage")
        if self.has("storage") and LOCAL in (self.value("storage"), answers.storage):
            given |= {"usable_gib": None, "drives": None}
        if self.has("capacity"):
            given["usable_gib"] = _in_gib(self.value("capacity"))
        if self.has("array"):
            given["array_vendor"], given["array_model"] = split_vendor(self.value("array") or "")
        for name in ("controllers", "hba_ports"):
            if count := self.new_number(name):
                given[name] = int(count)
        if self.has(*ABOUT_DRIVES):
            count, size = map(self.value, ABOUT_DRIVES)
            given |= {"drives": (count, _in_gib(size)) if count else None, "usable_gib": None}
        return answers.given(**given)


def describe_need(plan: Plan) -> str:
    """Return sentences on the space that the VMs need, and on the storage that provides it."""
    spaces = volume_spaces(plan)
    disks_gib = sum(each.disks_gib for each in spaces)
    if not disks_gib:
        return ""
    free = min(plan.capacity.volume_free_percent, 99) / 100
    needed_gib = sum(each.taken_gib + each.growth_gib for each in spaces) / (1 - free)
    return (
        f"At their full size, the virtual disks take {storage_size(disks_gib)}. With saved-state "
        f"files, growth and free space, they need {storage_size(needed_gib)}."
        f"{_describe_drives(plan)}{''.join(map(_describe_rest, array_spaces(plan)))}"
    )


def _describe_rest(space: ArraySpace) -> str:
    usable_gib, spare_gib = space.array.usable_gib, space.spare_gib
    if not (usable_gib and spare_gib) or spare_gib < NOTABLE_REST * usable_gib:
        return ""
    share = percent(round(100 * spare_gib / usable_gib))
    return (
        f" On {space.array.name}, {storage_size(spare_gib)} ({share}) "
        "is left unassigned for snapshots and later volumes."
    )


def _describe_drives(plan: Plan) -> str:
    drives = common(node.drives for node in plan.nodes) or ()
    resiliency = common(each.resiliency for each in plan.storage.volumes)
    if len(drives) != 1 or not (drives[0].count and drives[0].size_gib and resiliency):
        return ""
    return (
        f" Each node has {pluralize(drives[0].count, 'drive')} of {tb(drives[0].size_gib, 2)}, "
        f"and the resiliency type is {choice_label(resiliency, 'Volume.resiliency').lower()}."
    )


def _terabytes(label: str, example: float) -> AmountField:
    field = AmountField(
        label, limits=(0.1, 10_000), example=example, typed_unit="TB", integer=False
    )
    field.widget.attrs["placeholder"] = "Automatic"
    return field


def _in_tb(size_gib: float | None) -> float | None:
    return size_gib and round(size_gib / GIB_PER_TB, 2)


def _in_gib(size_tb: float | None) -> float | None:
    return size_tb and size_tb * GIB_PER_TB

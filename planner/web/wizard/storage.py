"""The wizard's fourth step: the array or the drives, their cables, and the quorum witness."""

from collections.abc import Iterator
from typing import Any, ClassVar

from crispy_forms.layout import Div, Layout

from planner.core import quantities
from planner.core.array_types import uses_single_subnet
from planner.core.formatting import choice as choice_label
from planner.core.grouping import common
from planner.core.guessed_hardware import has_guessed_controllers
from planner.core.hardware import model_name, split_vendor
from planner.core.labels import version_name
from planner.core.plan import Plan, at_least
from planner.core.quantities import GIB_PER_TB, in_terabytes
from planner.designer.port_traffic import fits_one_table
from planner.designer.questions.answers import Answers
from planner.designer.questions.pool import MEDIA, Cache, drive_of, has_simple_drives
from planner.designer.questions.shared_storage import OVER_HBAS, controllers, hba_cards, hba_ports
from planner.designer.questions.switches import CAN_BE_DIRECT
from planner.designer.stages.storage import BLOCK_STORAGE, FIRST_VERSION, POOL, has_simple_storage
from planner.designer.stages.switches import switch_names
from planner.sizing.pool import MAX_DRIVES, NVME, Pool
from planner.web.wizard.fields import (
    AmountField,
    Checkbox,
    Choice,
    Option,
    TextField,
    number_options,
    select,
)
from planner.web.wizard.owned_checkbox import owned_checkbox
from planner.web.wizard.row_table import Values
from planner.web.wizard.step_form import (
    Include,
    Live,
    MoreOptions,
    StepForm,
    checkbox,
    choice,
    note,
    side_by_side,
    stacked,
)
from planner.web.wizard.storage_need import describe_need
from planner.web.wizard.suggested_choice import SuggestedChoice

TYPES = (
    Option(
        "iscsi",
        "iSCSI",
        "A storage array over Ethernet, on dedicated ports. This is the most common choice.",
    ),
    Option("fibre_channel", "Fibre Channel", "A storage array, with an HBA in each node."),
    Option("sas", "Shared SAS", "An enclosure with direct SAS cables, for up to four nodes."),
    Option(
        POOL,
        "Storage Spaces Direct",
        "Local drives, pooled across the nodes. This requires the Datacenter edition.",
    ),
    Option("smb", "SMB 3", "The VMs are stored on a highly available file server."),
)
CONTROLLERS = {"1": "One", "2": "Two", "standby": "Two, one on standby"}
CABLING = (Option("switches", "Through switches"), Option("direct", "Direct"))
SUBNETS = (Option("separate", "One for each port"), Option("single", "One for all ports"))
DRIVES = ("drive_count", "drive_size", "drive_media")
CACHE = ("cache_count", "cache_size", "cache_media")
HBAS = ("hba_ports", "hba_cards", "fabrics")
ASKED_FOR: dict[str, tuple[str, ...]] = {  # the storage types for which a field is shown
    **dict.fromkeys(("capacity", "array", "controllers", "owns_storage"), (*BLOCK_STORAGE, "smb")),
    **dict.fromkeys((*DRIVES, *CACHE, "resiliency"), (POOL,)),
    **dict.fromkeys(HBAS, OVER_HBAS),
    "fabrics": ("fibre_channel",),
    "subnets": ("iscsi",),
    "storage_cabling": CAN_BE_DIRECT,
}
SEVERAL = "This storage spans several types, arrays or sites, so its type cannot be changed here."


class StorageForm(StepForm):
    field_of_answer: ClassVar = {
        "usable_gib": "capacity",
        "drives": "drive_count",
        "cache": "cache_count",
        "edition": "storage",
        "standby": "controllers",
        "single_subnet": "subnets",
    }

    def questions(self) -> None:
        plan = self.plan
        self.kind: str | None = plan.storage.type
        if has_simple_storage(plan):
            self.kind = self.sent.get("storage", self.kind)
            types = (
                self._since(FIRST_VERSION[option.value], option, option.label) for option in TYPES
            )
            self.ask("storage", Choice("Storage type", types), plan.storage.type)
            self._ask_for_hbas()
        self._ask_for_array()
        if has_simple_drives(plan):
            self._ask_for_drives()
        if fits_one_table(plan):
            self.ask(
                "storage_cabling",
                Choice("Cabling", CABLING),
                self.answers.storage_cabling or "switches",
            )
        self._ask_for_witness()

    def _since(self, first: Any, option: Option, subject: str) -> Option:
        reason = f"{subject} requires {version_name(first)} or later."
        return option if at_least(self.version, first) else option._replace(unavailable=reason)

    def _ask_for_array(self) -> None:
        arrays, answers = self.plan.storage.arrays, self.answers
        if len({array.usable_gib for array in arrays}) <= 1:
            label = "Usable capacity per array (TB)" if arrays[1:] else "Usable capacity (TB)"
            self.ask(
                "capacity",
                AmountField(label, in_terabytes(quantities.CAPACITY)),
                _in_tb(answers.usable_gib),
            )
        if len(set(map(model_name, arrays))) <= 1:
            model = common(map(model_name, arrays))
            self.ask("array", TextField("Array model (optional)"), model, plain_label="Array model")
        is_guess = any(has_guessed_controllers(self.plan, array) for array in arrays)
        count = "" if is_guess else str(controllers(self.plan) or ("" if arrays else 2))
        options = (
            Option(value, CONTROLLERS.get(value, value))
            for value in dict.fromkeys((*CONTROLLERS, count))
            if value
        )
        self.ask(
            "controllers", Choice("Controllers", options), "standby" if answers.standby else count
        )
        self.ask(
            "owns_storage",
            owned_checkbox("The client already owns this storage", arrays),
            answers.owns_storage,
        )
        subnets = None if answers.single_subnet is None else SUBNETS[answers.single_subnet].value
        self.subnets = SuggestedChoice(self, "subnets", Choice("iSCSI subnets", SUBNETS), subnets)

    def _ask_for_hbas(self) -> None:
        """Preselect the present numbers, unless they are a guess about the client's servers."""
        plan = self.plan
        usual = None if plan.storage.type in OVER_HBAS and not hba_ports(plan) else 2
        for name, label, offered, present in (
            ("hba_ports", "HBA ports per node", (1, 2, 4), hba_ports(plan)),
            ("hba_cards", "HBA cards per node", (1, 2), hba_cards(plan)),
            ("fabrics", "Fibre Channel switches", (1, 2), len(switch_names(plan, "fibre_channel"))),
        ):
            preselected = (
                getattr(self.answers, name) if self.answers.owns_servers else present or usual
            )
            self.ask(name, Choice(label, number_options(offered, preselected)), preselected)

    def _ask_for_drives(self) -> None:
        answers, present = self.answers, drive_of(self.plan)
        capacity = (*(answers.drives or (None, None)), present.media if present else "nvme")
        for names, role, (count, size_gib, media) in (
            (DRIVES, "Capacity", capacity),
            (CACHE, "Cache", answers.cache or (None, None, "nvme")),
        ):
            kinds = (
                MEDIA
                if media in MEDIA
                else MEDIA
                | {media or "": choice_label(media, "Drive.media") if media else "Not set"}
            )
            self.ask(
                names[0],
                AmountField(
                    f"{role} drives per node", quantities.DRIVES.between(1, 4 * MAX_DRIVES)
                ),
                count,
            )
            size = AmountField(f"{role} drive size (TB)", in_terabytes(quantities.DRIVE_SIZE))
            self.ask(names[1], size, _in_tb(size_gib))
            self.ask(names[2], select(f"{role} drive type", kinds.items()), media)
        possible = (
            *Pool(len(self.plan.nodes), self.version).possible_resiliencies,
            answers.resiliency,
        )
        labels = {"": "Automatic"} | {
            resiliency: choice_label(resiliency, "Volume.resiliency")
            for resiliency in possible
            if resiliency
        }
        self.ask("resiliency", select("Resiliency", labels.items()), answers.resiliency)

    def _ask_for_witness(self) -> None:
        entered, has_disks = (
            self.answers.witness,
            self.kind in BLOCK_STORAGE or "storage" not in self.fields,
        )
        options = [
            Option(
                "disk",
                "Disk",
                unavailable="" if has_disks else "A disk witness requires a storage array.",
            ),
            Option("file_share", "File share"),
            self._since("2016", Option("cloud", "Cloud"), "A cloud witness"),
            Option("none", "None"),
        ]
        if entered and entered not in (option.value for option in options):
            options.append(Option(entered, choice_label(entered, "Witness.type")))
        if (
            not has_disks
            and self.kind != self.plan.storage.type
            and self.sent.get("witness", entered) == "disk"
        ):
            self.sent = {**self.sent, "witness": ""}  # The disk goes with the array.
        self.witness = SuggestedChoice(self, "witness", Choice("Quorum witness", options), entered)
        path = TextField("Share path", r"Example: \\fileserver\witness")
        self.ask("witness_path", path, self.answers.witness_path)
        if entered:
            self.ask_to_suggest("witness", "Use the suggested witness")

    def layout(self) -> Layout:
        hbas = self._row(*HBAS)
        is_owned = self.answers.owns_servers
        return stacked(
            Live(
                "storage-type",
                choice("storage"),
                Include("wizard/_storage_types.html", types=TYPES),
            )
            if "storage" in self.fields
            else note(SEVERAL, "storage/", "Edit the storage"),
            self._row("capacity", "array"),
            self._row(*DRIVES),
            self._row(*CACHE),
            Live("storage-need", Include("wizard/_storage_need.html")),
            self._row("controllers", "storage_cabling"),
            hbas if is_owned else None,
            self.witness.layout(),
            side_by_side("witness_path", only="if-file-share"),
            self._row("owns_storage"),
            MoreOptions(
                self._row("subnets"),
                None if is_owned else hbas,
                self._row("resiliency"),
                *self.suggest_fields,
                is_answered=bool(self.answers.single_subnet or self.answers.resiliency),
            ),
        )

    def _row(self, *names: str) -> Div | None:
        """Lay out fields that depend on the type. If that is fixed, the others are left out."""
        visible_names = [
            name
            for name in names
            if name in self.fields and ("storage" in self.fields or self.is_asked(name))
        ]
        cells = (Div(self._part(name), css_class=_shown_for(name)) for name in visible_names)
        return side_by_side(*cells, only=_shown_for(*visible_names)) if visible_names else None

    def _part(self, name: str) -> Any:
        if name == "subnets":
            return self.subnets.layout()
        field = self.fields[name]
        return (
            choice(name)
            if isinstance(field, Choice)
            else checkbox(name)
            if isinstance(field, Checkbox)
            else name
        )

    def is_asked(self, name: str) -> bool:
        if name == "witness_path":
            return self.data["witness"] in ("", "file_share")
        if name in ("fabrics", "subnets") and self.data.get("storage_cabling") == "direct":
            return False
        if name in ("fabrics", "hba_cards") and self.data.get("hba_ports") == "1":
            return False
        return name not in ASKED_FOR or self.kind in ASKED_FOR[name]

    def clean(self) -> dict[str, Any]:
        """Require both the number and the size of some drives, or neither."""
        super().clean()
        for count, size, _ in (DRIVES, CACHE):
            is_half = bool(self.value(count)) != bool(self.value(size))
            if is_half and self.has(count, size) and not self.errors:
                message = "Enter both the number and the size of the drives, or leave both blank"
                self.add_error(size if self.value(count) else count, message)
        return self.cleaned_data

    def change(self, answers: Answers) -> Answers:
        if not self.has(*self.shown):
            return answers
        plain = ("resiliency", "witness", "witness_path", "owns_storage")
        changes = {name: self.value(name) or None for name in plain if self.has(name)}
        if self.value("storage"):
            changes["storage"] = self.value("storage")
        if self.has("storage") and POOL in (self.value("storage"), answers.storage):
            changes |= {"usable_gib": None, "drives": None}
        if self.has("storage", "storage_cabling"):
            is_direct = (
                self.is_asked("storage_cabling") and self.value("storage_cabling") == "direct"
            )
            changes |= (
                {"storage_cabling": "direct", "single_subnet": None}
                if is_direct
                else {"storage_cabling": None}
            )
        return answers.given(**changes | dict(self._array_changes()) | dict(self._drive_changes()))

    def _array_changes(self) -> Iterator[tuple[str, Any]]:
        if self.has("capacity"):
            yield "usable_gib", self.value("capacity")
        if self.has("array"):
            yield from zip(
                ("array_vendor", "array_model"),
                split_vendor(self.value("array") or ""),
                strict=True,
            )
        if (selection := self.value("controllers")) and (
            self.has("controllers") or (self.has("owns_storage") and selection in CONTROLLERS)
        ):
            yield "standby", selection == "standby"
            yield "controllers", 2 if selection == "standby" else int(selection)
        if self.has("subnets") and self.value("subnets"):
            yield "single_subnet", self.value("subnets") == "single"
        yield from ((name, int(count)) for name in HBAS if (count := self.new_number(name)))
        if self.new_number("hba_ports") == 1:
            yield from (("hba_cards", 1), ("fabrics", 1))

    def _drive_changes(self) -> Iterator[tuple[str, Any]]:
        count, size, media = map(self.value, DRIVES)
        if self.has(*DRIVES[:2]):
            yield "drives", (count, size) if count else None
        if self.has("drive_media"):
            yield "drive_media", media
        count, size, media = map(self.value, CACHE)
        if self.has(*CACHE):
            yield "cache", Cache(count, size, media or "nvme") if count else None

    def suggestions(self, result: Plan) -> Values:
        drive = drive_of(result) or NVME
        values = {
            "capacity": _in_tb(common(array.usable_gib for array in result.storage.arrays), 1),
            "drive_count": drive.count,
            "drive_size": _in_tb(drive.size_gib),
            "cache_count": "None",
            "witness_path": result.quorum.witness.path,
        }
        return {name: value for name, value in values.items() if name in self.fields}

    def follow(self, result: Plan) -> None:
        super().follow(result)
        self.need = describe_need(result)
        self.witness.suggest(result.quorum.witness.type)
        self.subnets.suggest(SUBNETS[any(map(uses_single_subnet, result.storage.arrays))].value)


def _shown_for(*names: str) -> str:
    """Return the classes with which ``wizard.css`` hides fields for other storage types."""
    kinds = dict.fromkeys(kind for name in names for kind in ASKED_FOR[name])
    return " ".join(("by-type", *(f"for-{kind}" for kind in kinds)))


def _in_tb(size_gib: float | None, decimals: int = 2) -> float | None:
    return size_gib and round(size_gib / GIB_PER_TB, decimals)

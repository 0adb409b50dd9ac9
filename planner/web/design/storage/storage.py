"""The wizard's fourth step: the array or the drives, their cables, and the quorum witness."""

from typing import Any, ClassVar

from crispy_forms.layout import Div, Layout

from planner.engine.core.grouping import common
from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.hardware.components import model_name
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import choice as choice_label
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.quantities import in_terabytes
from planner.engine.designer.networks.unlike_cards import fits_card_tables
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.descriptions import SIZE_OR_COUNT
from planner.engine.designer.questions.pool import has_simple_drives
from planner.engine.designer.questions.room_limits import NO_DIRECT_CABLES, storage_obstacle
from planner.engine.designer.questions.shared_storage import OVER_HBAS
from planner.engine.designer.questions.storage_texts import question_about_type
from planner.engine.designer.questions.switches import CAN_BE_DIRECT
from planner.engine.designer.stages.storage import (
    BLOCK_STORAGE,
    FIRST_VERSION,
    POOL,
    has_simple_storage,
)
from planner.engine.schema import StorageArray
from planner.web.design.storage import storage_controllers, storage_drives, storage_hbas
from planner.web.design.storage.array_origin import ArrayOrigin
from planner.web.design.storage.storage_drives import CACHE, DRIVES
from planner.web.design.storage.storage_facts import StorageFacts
from planner.web.design.storage.storage_hbas import HBAS
from planner.web.design.storage.storage_need import describe_need
from planner.web.design.storage.volume_table import in_tb
from planner.web.design.wizard.fields import AmountField, Checkbox, Choice, Option, TextField
from planner.web.design.wizard.layout import (
    Include,
    Live,
    MoreOptions,
    checkbox,
    choice,
    note,
    side_by_side,
    stacked,
)
from planner.web.design.wizard.origins import NEW
from planner.web.design.wizard.product_names import split_product
from planner.web.design.wizard.rooms import RoomStorage
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.wizard.suggested_choice import SuggestedChoice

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
CABLING = (Option("switches", "Through switches"), Option("direct", "Direct"))
SUBNETS = (Option("separate", "One for each port"), Option("single", "One for all ports"))
TYPES_BY_FIELD: dict[str, tuple[str, ...]] = {  # the storage types for which a field is shown
    **dict.fromkeys(("capacity", "array", "controllers", "owns_storage"), (*BLOCK_STORAGE, "smb")),
    **dict.fromkeys((*DRIVES, *CACHE, "resiliency"), (POOL,)),
    **dict.fromkeys(HBAS, OVER_HBAS),
    "fabrics": ("fibre_channel",),
    "subnets": ("iscsi",),
    "array_free": (*BLOCK_STORAGE, "smb"),
    "mpio": BLOCK_STORAGE,
    **dict.fromkeys(("arrays", "automatic_failover"), BLOCK_STORAGE),
    "storage_cabling": CAN_BE_DIRECT,
}
FIXED_TYPE_NOTE = (
    "This storage spans several types, arrays or sites, so its type cannot be changed here."
)


class StorageForm(StepForm):
    """Has the fields for all storage types, and shows those for the selected ``storage_type``.

    That can differ from the plan's stored type. ``POOL`` is Storage Spaces Direct.
    """

    device_kinds = (StorageArray,)
    field_of_answer: ClassVar = {
        "usable_gib": "capacity",
        "array_free_gib": "array_free",
        "drives": "drive_count",
        "cache": "cache_count",
        "edition": "storage",
        "standby": "controllers",
        "single_subnet": "subnets",
    }

    def questions(self) -> None:
        plan = self.plan
        self.storage_type: str | None = plan.storage.type
        self.room_storage = RoomStorage(self)
        self.rooms = self.room_storage.rooms
        self.can_change_type = has_simple_storage(plan)
        if self.can_change_type:
            self.storage_type = self.sent.get("storage", plan.storage.type)
            types = [self._type_option(option) for option in TYPES]
            self.ask("storage", Choice("Storage type", types), plan.storage.type)
            storage_hbas.ask(self)
        self._ask_for_array()
        self.origin = ArrayOrigin(self)
        self.facts = StorageFacts(self)
        if has_simple_drives(plan):
            storage_drives.ask(self)
        if fits_card_tables(plan):
            cabling = self.answers.storage_cabling or "switches"
            switched, direct = CABLING
            if self.rooms and cabling != "direct":
                direct = direct._replace(unavailable=NO_DIRECT_CABLES)
            self.ask("storage_cabling", Choice("Cabling", (switched, direct)), cabling)
        self._ask_for_witness()

    def _type_option(self, option: Option) -> Option:
        reason = storage_obstacle(option.value, self.version) if self.rooms else ""
        if reason and option.value != self.plan.storage.type:
            return option._replace(unavailable=reason)
        return self._require_version(option, FIRST_VERSION[option.value])

    def _require_version(self, option: Option, first_version: Any, subject: str = "") -> Option:
        """Disable an option if the selected version of Windows Server is too old for it."""
        if at_least(self.version, first_version):
            return option
        reason = f"{subject or option.label} requires {version_name(first_version)} or later."
        return option._replace(unavailable=reason)

    def _ask_for_array(self) -> None:
        """Ask about all arrays at once, leaving out a capacity or model in which they differ."""
        arrays = self.plan.storage.arrays
        answers = self.answers
        if len({array.usable_gib for array in arrays}) <= 1:
            label = "Usable capacity per array (TB)" if len(arrays) > 1 else "Usable capacity (TB)"
            capacity = AmountField(label, in_terabytes(quantities.CAPACITY))
            self.ask("capacity", capacity, in_tb(answers.usable_gib))
        models = {model_name(array) for array in arrays}
        if len(models) <= 1:
            model = TextField("Array model (optional)")
            self.ask("array", model, common(models), plain_label="Array model")
        self.controllers_layout = storage_controllers.ask(self, self.storage_type)
        self.ask_if_owned(
            "owns_storage", "The client already owns this storage", arrays, answers.owns_storage
        )
        subnets = {True: "single", False: "separate", None: None}[answers.single_subnet]
        self.subnets = SuggestedChoice(self, "subnets", Choice("iSCSI subnets", SUBNETS), subnets)

    def _ask_for_witness(self) -> None:
        entered_type = self.answers.witness
        disk = Option("disk", "Disk")
        if self.can_change_type and self.storage_type not in BLOCK_STORAGE:
            disk = disk._replace(unavailable="A disk witness requires a storage array.")
            has_new_type = self.storage_type != self.plan.storage.type
            if has_new_type and self.sent.get("witness", entered_type) == "disk":
                self.override_input("witness", "")  # The disk is removed along with the array.
        options = [
            disk,
            Option("file_share", "File share"),
            self._require_version(Option("cloud", "Cloud"), "2016", "A cloud witness"),
            Option("none", "None"),
        ]
        if entered_type and entered_type not in (option.value for option in options):
            options.append(Option(entered_type, choice_label(entered_type, "Witness.type")))
        field = Choice("Quorum witness", options)
        self.witness = SuggestedChoice(self, "witness", field, entered_type)
        path = TextField("Share path", r"Example: \\fileserver\witness")
        self.ask("witness_path", path, self.answers.witness_path)
        if entered_type:
            self.ask_to_suggest("witness", "Use the suggested witness")

    def layout(self) -> Layout:
        hbas = self._row(*HBAS)
        owns_servers = self.answers.owns_servers or self.plan.is_existing or kept_hosts(self.plan)
        return stacked(
            self._type_layout(),
            self.origin.layout(),
            self._row("arrays", "automatic_failover"),
            self._row("capacity", "array"),
            self._row(*DRIVES),
            self._row(*CACHE),
            Live("storage-need", Include("design/storage/_storage_need.html")),
            self.facts.volumes_layout(),
            self._row("array_free", "mpio") if self.plan.is_existing else None,
            self._row("controllers", "storage_cabling"),
            hbas if owns_servers else None,
            self.witness.layout(),
            side_by_side(
                "witness_path",
                choice("witness_on_cluster") if "witness_on_cluster" in self.fields else None,
                only="if-file-share",
            ),
            side_by_side(choice("witness_room"), only="if-file-share") if self.rooms else None,
            side_by_side(choice("internet_lines"), only="if-cloud") if self.rooms else None,
            self._row("owns_storage"),
            None if self.plan.is_existing else self._row("array_free"),
            MoreOptions(
                self._row("subnets"),
                None if owns_servers else hbas,
                self._row("resiliency"),
                *self.suggest_fields,
                is_answered=bool(self.answers.single_subnet or self.answers.resiliency),
            ),
        )

    def _type_layout(self) -> Live | Include:
        if not self.can_change_type:
            return note(FIXED_TYPE_NOTE, "storage/", "Edit the storage")
        descriptions = Include("design/storage/_storage_types.html", types=TYPES)
        return Live("storage-type", choice("storage"), descriptions)

    def _row(self, *names: str) -> Div | None:
        """Lay out fields that depend on the storage type. If that can change, CSS hides them."""
        if self.can_change_type:
            row_names = [name for name in names if name in self.fields]
        else:
            row_names = [name for name in names if self.is_visible(name)]
        if not row_names:
            return None
        cells = [Div(self._field_layout(name), css_class=_type_classes(name)) for name in row_names]
        return side_by_side(*cells, only=_type_classes(*row_names))

    def _field_layout(self, name: str) -> Any:
        if name == "subnets":
            return self.subnets.layout()
        if name == "controllers":
            return self.controllers_layout
        if isinstance(self.fields[name], Choice):
            return choice(name)
        if isinstance(self.fields[name], Checkbox):
            return checkbox(name)
        return name

    def is_asked(self, name: str) -> bool:
        if name == "array_origin":
            return self.storage_type in self.origin.storage_types
        if name == "array_free" and self.data.get("array_origin") == NEW:
            return False
        if name == "automatic_failover" and self.data["arrays"] == "1":
            return False
        if name == "array_free" and self.data.get("owns_storage") == "":
            return False
        if name == "internet_lines":
            return self.data["witness"] in ("", "cloud")
        if name in ("witness_path", "witness_on_cluster", "witness_room"):
            return self.data["witness"] in ("", "file_share")
        if name in ("fabrics", "subnets") and self.data.get("storage_cabling") == "direct":
            return False
        if name in ("fabrics", "hba_cards") and self.data.get("hba_ports") == "1":
            return False
        return name not in TYPES_BY_FIELD or self.storage_type in TYPES_BY_FIELD[name]

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        return self.facts.cell(*part) if answer == "volumes" else None

    def clean(self) -> dict[str, Any]:
        super().clean()
        if self.is_changed("array") and (detail := SIZE_OR_COUNT.search(self.value("array") or "")):
            message = f"Remove “{detail[0]}” from the model. Sizes and counts have their own fields"
            self.add_error("array", message)
        question = question_about_type(self.value("array") or "", self.storage_type)
        if question and self.is_changed("array", "storage"):
            self.add_error("array", question)
        storage_drives.check(self)
        self.origin.check()
        return self.cleaned_data

    def exchange(self, plan: Plan) -> Plan:
        return self.origin.exchange(plan)

    def change(self, answers: Answers) -> Answers:
        if not self.changed_names:
            return answers
        changes = {
            name: self.value(name) or None
            for name in ("resiliency", "witness", "witness_path", "owns_storage")
            if self.is_changed(name)
        }
        changes |= self._type_changes(answers)
        changes |= self.origin.carry_over(self._array_changes())
        changes |= self.room_storage.changes()
        changes |= self.facts.changes()
        changes |= storage_hbas.changed_answers(self)
        changes |= storage_drives.changed_answers(self)
        return answers.given(**changes)

    def _type_changes(self, answers: Answers) -> dict[str, Any]:
        """Return the type and the cabling, and clear the answers that no longer apply."""
        changes = {}
        if self.value("storage"):
            changes["storage"] = self.value("storage")
        if self.is_changed("storage") and POOL in (self.value("storage"), answers.storage):
            changes.update(usable_gib=None, drives=None)
        if self.is_changed("storage", "storage_cabling"):
            if self.is_asked("storage_cabling") and self.value("storage_cabling") == "direct":
                changes.update(storage_cabling="direct", single_subnet=None)
            else:
                changes["storage_cabling"] = None
        return changes

    def _array_changes(self) -> dict[str, Any]:
        changes = storage_controllers.changed_answers(self)
        if self.is_changed("capacity"):
            changes["usable_gib"] = self.value("capacity")
        if self.is_changed("array"):
            vendor, model = split_product(self.plan, self.value("array"))
            changes.update(array_vendor=vendor, array_model=model)
        if self.is_changed("subnets") and self.value("subnets"):
            changes["single_subnet"] = self.value("subnets") == "single"
        return changes

    def suggestions(self, result: Plan) -> Values:
        values = {
            "capacity": in_tb(common(array.usable_gib for array in result.storage.arrays), 1),
            **storage_drives.suggestions(result),
            "witness_path": result.quorum.witness.path,
            **self.facts.suggestions(result),
        }
        return {name: value for name, value in values.items() if name in self.fields}

    def show_result(self, result: Plan) -> None:
        super().show_result(result)
        self.origin.show_result(result)
        if self.facts.table:
            self.facts.table.note_superseded_rows(result)
        self.need = describe_need(result)
        self.witness.suggest(result.quorum.witness.type)
        has_single_subnet = any(uses_single_subnet(array) for array in result.storage.arrays)
        self.subnets.suggest("single" if has_single_subnet else "separate")


def _type_classes(*names: str) -> str:
    """Return the classes with which ``wizard.css`` hides fields for other storage types."""
    kinds = dict.fromkeys(kind for name in names for kind in TYPES_BY_FIELD[name])
    return " ".join(("by-type", *(f"for-{kind}" for kind in kinds)))

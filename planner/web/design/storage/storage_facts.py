"""The Storage step's questions about what the client has: volumes, space, MPIO and witness."""

from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_volumes
from planner.engine.core.text.formatting import pluralize, windows_size
from planner.engine.core.text.quantities import FREE_SPACE
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.questions.kept_storage import YES_OR_NO, kept_arrays
from planner.engine.designer.stages.storage import has_simple_storage, shared_volumes
from planner.web.design.storage.volume_table import MAX_ROWS, NOT_KNOWN, VolumeTable, in_tb
from planner.web.design.wizard.fields import AmountField, Choice, Option
from planner.web.design.wizard.layout import Include, note, rows
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm

VOLUMES_HELP = (
    "Enter each volume's folder or cluster disk name, such as Volume1. Copy the sizes from "
    "Windows, whose GB and TB count as GiB and TiB."
)
PLANNED_HELP = "As in Windows, a volume's GB and TB count as GiB and TiB."
YES_NO_OR_OPEN = (Option("yes", "Yes"), Option("no", "No"), Option("open", NOT_KNOWN))
SELECTIONS = {True: "yes", False: "no", None: "open"}


class StorageFacts:
    """Most of these describe Today, so a change asks only for volumes and free space."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.table: VolumeTable | None = None
        plan = form.plan
        has_real_volumes = plan.is_existing and not has_guessed_volumes(plan)
        fits_table = has_simple_storage(plan) and len(shared_volumes(plan)) <= MAX_ROWS
        if fits_table and (is_description(plan) or has_real_volumes):
            self.table = VolumeTable(form)
        if is_description(plan):
            mpio = Choice("MPIO is set up", YES_NO_OR_OPEN)
            form.ask("mpio", mpio, SELECTIONS[form.answers.mpio], plain_label="MPIO")
            form.ask(
                "witness_on_cluster",
                Choice("The share is on this cluster or its VMs", YES_NO_OR_OPEN),
                SELECTIONS[form.answers.witness_on_cluster],
                plain_label="Witness share on this cluster",
            )
        self._ask_for_free_space()

    def _ask_for_free_space(self) -> None:
        form = self.form
        arrays = kept_arrays(form.plan)
        if len({array.free_gib for array in arrays}) > 1 or (form.plan.is_change and not arrays):
            return
        place = "each array" if len(form.plan.storage.arrays) > 1 else "the array"
        field = AmountField(f"Free on {place} today (TB)", FREE_SPACE)
        field.widget.attrs["placeholder"] = NOT_KNOWN
        free_tb = in_tb(form.answers.array_free_gib)
        form.ask("array_free", field, free_tb, plain_label=f"Free space on {place}")

    def volumes_layout(self) -> Include | None:
        if self.table:
            help_text = PLANNED_HELP if self.form.plan.is_change else VOLUMES_HELP
            return rows(self.table, "Volumes", "Add a volume", help_text)
        if not is_description(self.form.plan):
            return None
        return note(_summarize_volumes(self.form.plan), "storage/volumes/", "Edit the volumes")

    def changes(self) -> dict[str, Any]:
        form = self.form
        changes: dict[str, Any] = {}
        if self.table and self.table.is_changed:
            changes["volumes"] = self.table.volumes
        if form.is_changed("array_free"):
            changes["array_free_gib"] = form.value("array_free")
        for name in ("mpio", "witness_on_cluster"):
            if form.is_changed(name):
                changes[name] = YES_OR_NO.get(form.value(name))
        return changes

    def cell(self, index: int, column: str) -> str | None:
        return self.table.field(self.table.keys[index], column) if self.table else None

    def suggestions(self, result: Plan) -> Values:
        return dict(self.table.suggestions(result)) if self.table else {}


def _summarize_volumes(plan: Plan) -> str:
    volumes = shared_volumes(plan)
    if not volumes or has_guessed_volumes(plan):
        return "The volumes have not all been entered yet."
    text = f"The cluster has {pluralize(len(volumes), 'volume')} for VMs"
    if all(volume.size_gib for volume in volumes):
        size_gib = sum(volume.size_gib or 0 for volume in volumes)
        text += f" with a total of {windows_size(size_gib)}"
        if all(volume.used_gib is not None for volume in volumes):
            used_gib = sum(volume.used_gib or 0 for volume in volumes)
            text += f", of which {windows_size(max(0, size_gib - used_gib))} is free"
    return f"{text}."

"""The table of a running cluster's volumes on the wizard's Storage step."""

from collections.abc import Callable, Iterator
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import GIB_PER_TIB
from planner.engine.core.text.quantities import FREE_PERCENT, GIB_PER_TB, VOLUME_SIZE
from planner.engine.designer.questions.volume_texts import free_space_gib, free_space_quantity
from planner.engine.designer.questions.volumes import VolumeRow, superseded_guesses, volume_rows
from planner.engine.designer.stages.storage import shared_volumes
from planner.web.design.wizard.fields import AmountField, TextField
from planner.web.design.wizard.row_table import Column, RowTable, Values
from planner.web.design.wizard.step_form import StepForm

MAX_ROWS = 8
NOT_KNOWN = "Not known"
SUPERSEDED = (
    "This guessed volume will be removed, because the others can hold the VMs. If it exists, enter "
    "its name or size."
)


class VolumeTable(RowTable):
    """One row for each volume. A guessed name or size is shown as a placeholder.

    A planned change does not ask for the free space, because it keeps the data that Today has.
    """

    def __init__(self, form: StepForm) -> None:
        self.stored_volumes = dict(enumerate(volume_rows(form.plan), 1))
        free = TextField("Free (TiB or %)", read=_read_free_space, placeholder=NOT_KNOWN)
        columns = [
            Column("name", TextField("Name")),
            Column("size", AmountField("Size (TiB)", VOLUME_SIZE), "m", plain_label="Size"),
        ]
        if not form.plan.is_change:
            columns.append(Column("free", free, "m", plain_label="Free space"))
        stored_rows = [volume_cells(volume) for volume in self.stored_volumes.values()]
        super().__init__(form, "volume", columns, stored_rows, max_rows=MAX_ROWS)

    @property
    def volumes(self) -> tuple[VolumeRow, ...]:
        return tuple(map(self._read_volume, self.keys))

    def _read_volume(self, key: int) -> VolumeRow:
        """Read a row. An untouched cell keeps its exact value, because the page rounds it."""
        stored = self.stored_volumes.get(key, VolumeRow())
        cells, changed_columns = self.values(key), self.changed_columns(key)
        size_gib = cells["size"] if "size" in changed_columns else stored.size_gib
        free_gib = self._read_free_gib(key, stored, size_gib)
        return VolumeRow(cells["name"] or "", size_gib, free_gib, stored.stored_name)

    def _read_free_gib(self, key: int, stored: VolumeRow, size_gib: float | None) -> float | None:
        if self.form.plan.is_change:
            if stored.free_gib is None or not (size_gib and stored.size_gib):
                return None
            return stored.free_gib + size_gib - stored.size_gib
        changed_columns = self.changed_columns(key)
        quantity = free_space_quantity(self.form.text(self.field(key, "free")))
        if "free" in changed_columns or ("size" in changed_columns and quantity is FREE_PERCENT):
            free: float | None = self.values(key)["free"]
            return free and free_space_gib(free, quantity, size_gib or 0)
        return stored.free_gib

    def _superseded_keys(self, result: Plan) -> list[int]:
        if result is self.form.plan or not self.is_changed:
            return []
        names = superseded_guesses(self.form.plan, self.volumes)
        return [key for key, volume in self.stored_volumes.items() if volume.stored_name in names]

    def note_superseded_rows(self, result: Plan) -> None:
        superseded_keys = self._superseded_keys(result)
        self.notes = {key: SUPERSEDED if key in superseded_keys else "" for key in self.keys}

    def suggestions(self, result: Plan) -> Iterator[tuple[str, Any]]:
        volumes = shared_volumes(result)
        # While the input is invalid, the result still has the stored rows.
        keys = self.stored_volumes if result is self.form.plan else self.keys
        superseded_keys = self._superseded_keys(result)
        for key in superseded_keys:
            yield self.field(key, "name"), None
            yield self.field(key, "size"), None
        kept_keys = [key for key in keys if key not in superseded_keys]
        for key, volume in zip(kept_keys, volumes, strict=False):
            if key in self.keys:
                yield self.field(key, "name"), volume.name
                yield self.field(key, "size"), _in_tib(volume.size_gib)


def in_tb(size_gib: float | None, decimals: int = 2) -> float | None:
    return size_gib and round(size_gib / GIB_PER_TB, decimals)


def _in_tib(size_gib: float | None) -> float | None:
    """Round to two decimals, or to four if that would show a few GiB as nothing."""
    return size_gib and (round(size_gib / GIB_PER_TIB, 2) or round(size_gib / GIB_PER_TIB, 4))


def _read_free_space(text: str) -> float | None:
    return AmountField("Free space", free_space_quantity(text)).clean(text)


def volume_cells(
    volume: VolumeRow, in_unit: Callable[[float | None], float | None] = _in_tib
) -> Values:
    free = _free_cell(volume, in_unit(volume.free_gib))
    return {"name": volume.name, "size": in_unit(volume.size_gib), "free": free}


def _free_cell(volume: VolumeRow, free_amount: float | None) -> str | float | None:
    """Return the free space as it was probably typed, since the plan stores only whole GiB."""
    if not (volume.size_gib and volume.free_gib and free_amount):
        return free_amount
    percent = round(100 * volume.free_gib / volume.size_gib)
    is_whole_percent = abs(volume.size_gib * percent / 100 - volume.free_gib) < 1
    is_round_size = free_amount % 0.5 == 0
    return f"{percent}%" if is_whole_percent and not is_round_size else free_amount

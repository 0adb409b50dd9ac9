"""The Storage step's questions about the drives and resiliency of Storage Spaces Direct."""

from typing import Any, NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import choice as choice_label
from planner.engine.core.text.quantities import in_terabytes
from planner.engine.designer.questions.pool import MEDIA, Cache, drive_of
from planner.engine.sizing.pool import MAX_DRIVES, NVME, Pool
from planner.web.design.storage.volume_table import in_tb
from planner.web.design.wizard.fields import AmountField, select
from planner.web.design.wizard.rooms import asked_rooms
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm


class DriveFields(NamedTuple):
    """The names of the fields that describe one kind of drive."""

    quantity: str
    size: str
    media: str


DRIVES = DriveFields("drive_count", "drive_size", "drive_media")
CACHE = DriveFields("cache_count", "cache_size", "cache_media")


def ask(form: StepForm) -> None:
    answers = form.answers
    drive = drive_of(form.plan)
    count, size_gib = answers.drives or (None, None)
    _ask_for_drives(form, DRIVES, "Capacity", count, size_gib, drive.media if drive else "nvme")
    count, size_gib, media, _ = answers.cache or (None, None, "nvme", None)
    _ask_for_drives(form, CACHE, "Cache", count, size_gib, media)

    pool = Pool(len(form.plan.nodes), form.version, in_two_rooms=bool(asked_rooms(form)))
    labels = {"": "Automatic"}
    for resiliency in (*pool.possible_resiliencies, answers.resiliency):
        if resiliency:
            labels[resiliency] = choice_label(resiliency, "Volume.resiliency")
    form.ask("resiliency", select("Resiliency", labels.items()), answers.resiliency)


def _ask_for_drives(
    form: StepForm,
    fields: DriveFields,
    role: str,
    count: int | None,
    size_gib: float | None,
    media: str | None,
) -> None:
    count_limits = quantities.DRIVES.between(1, 4 * MAX_DRIVES)
    form.ask(fields.quantity, AmountField(f"{role} drives per node", count_limits), count)
    size = AmountField(f"{role} drive size (TB)", in_terabytes(quantities.DRIVE_SIZE))
    form.ask(fields.size, size, in_tb(size_gib))
    media_labels = dict(MEDIA)
    if not media:
        media_labels[""] = "Not set"
    elif media not in media_labels:
        media_labels[media] = choice_label(media, "Drive.media")
    form.ask(fields.media, select(f"{role} drive type", media_labels.items()), media)


def check(form: StepForm) -> None:
    """Require both the number and the size of some drives, or neither."""
    for count, size, _ in (DRIVES, CACHE):
        is_incomplete = bool(form.value(count)) != bool(form.value(size))
        if is_incomplete and form.is_changed(count, size) and not form.errors:
            message = "Enter both the number and the size of the drives, or leave both blank"
            form.add_error(size if form.value(count) else count, message)


def changed_answers(form: StepForm) -> dict[str, Any]:
    changes: dict[str, Any] = {}
    if form.is_changed(DRIVES.quantity, DRIVES.size):
        count = form.value(DRIVES.quantity)
        changes["drives"] = (count, form.value(DRIVES.size)) if count else None
    if form.is_changed(DRIVES.media):
        changes["drive_media"] = form.value(DRIVES.media)
    if form.is_changed(*CACHE):
        count = form.value(CACHE.quantity)
        media = form.value(CACHE.media) or "nvme"
        changes["cache"] = Cache(count, form.value(CACHE.size), media) if count else None
    return changes


def suggestions(result: Plan) -> Values:
    drive = drive_of(result) or NVME
    return {
        DRIVES.quantity: drive.count,
        DRIVES.size: in_tb(drive.size_gib),
        CACHE.quantity: "None",
    }

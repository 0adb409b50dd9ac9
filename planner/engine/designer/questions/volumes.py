"""Reads and writes the volumes that hold a running cluster's VMs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.accepted_findings import move_accepted, remove_accepted
from planner.engine.core.editing.assumptions import (
    follow_assumed,
    is_assumed,
    without_stale_assumptions,
)
from planner.engine.core.editing.renaming import rename_all_references, without_broken_references
from planner.engine.core.limits import MAX_VOLUMES
from planner.engine.core.paths import Names, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.text.formatting import windows_size
from planner.engine.core.text.name_series import next_name
from planner.engine.core.text.volume_names import plain_volume_name
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.assumptions import assume_changes, with_entered
from planner.engine.designer.edit import Edit
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.storage import shared_volumes, volume_format
from planner.engine.schema import Volume
from planner.engine.sizing.vm_volumes import stored_gib

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

VOLUMES = ("storage", "volumes")


@dataclass(frozen=True, slots=True)
class VolumeRow:
    """What was entered about a volume. ``stored_name`` identifies one that the plan already has."""

    name: str = ""
    size_gib: float | None = None
    free_gib: float | None = None
    stored_name: str = field(default="", compare=False)


def volume_rows(plan: Plan) -> tuple[VolumeRow, ...]:
    """Return a row for each volume, which is empty if the volume is a guess."""
    rows = []
    for volume in shared_volumes(plan):
        name = "" if is_assumed(plan, *VOLUMES, volume.name, "name") else volume.name
        size_gib = None if is_assumed(plan, *VOLUMES, volume.name, "size_gib") else volume.size_gib
        free_gib = None
        if size_gib is not None and volume.used_gib is not None:
            free_gib = max(0, size_gib - volume.used_gib)
        rows.append(VolumeRow(name, size_gib, free_gib, volume.name))
    return tuple(rows)


def entered_volumes(plan: Plan) -> tuple[VolumeRow, ...]:
    rows = volume_rows(plan) if plan.is_existing else ()
    return rows if any(row.name or row.size_gib for row in rows) else ()


def with_volumes(plan: Plan, answers: Answers) -> Plan:
    """Replace the list of volumes. The designer then moves the VMs whose place is assumed."""
    if not (plan.is_existing and answers.volumes):
        return plan
    if len(answers.volumes) > MAX_VOLUMES:
        raise AnswersError("volumes", f"Enter no more than {MAX_VOLUMES} volumes.")
    old_rows = {row.stored_name: row for row in volume_rows(plan)}
    rows = _match_rows(plan, [_with_plain_name(plan, row) for row in answers.volumes])
    names = _choose_names(plan, rows)
    dropped_names = superseded_guesses(plan, rows)
    kept = [
        (index, row, name)
        for index, (row, name) in enumerate(zip(rows, names, strict=True))
        if row.stored_name not in dropped_names
    ]
    plan = _keep_volumes(plan, {row.stored_name: name for _, row, name in kept})
    plan = _add_volumes(plan, [name for _, _, name in kept])

    values: dict[Names, Any] = {}
    for index, row, name in kept:
        old_row = old_rows.get(row.stored_name, VolumeRow())
        is_left_over = len(rows) < len(old_rows) and not row.size_gib
        if row.name or is_left_over:
            values[*VOLUMES, name, "name"] = name
        if row.name or row.size_gib or is_left_over:
            values[*VOLUMES, name, "purpose"] = "csv"
        if (row.size_gib, row.free_gib) != (old_row.size_gib, old_row.free_gib):
            values[*VOLUMES, name, "size_gib"] = row.size_gib and round(row.size_gib)
            values[*VOLUMES, name, "used_gib"] = _used_gib(row, name, index)
    return with_entered(plan, values)


def superseded_guesses(plan: Plan, rows: Sequence[VolumeRow]) -> set[str]:
    """Return the guessed volumes that nobody touched, if the entered ones can hold all VMs.

    Until they can, more volumes must exist, so the guesses remain as placeholders.
    """
    entered_gib = sum(row.size_gib or 0 for row in rows)
    if not entered_gib or entered_gib < sum(vm.count * stored_gib(vm) for vm in plan.vms):
        return set()
    empty_names = {row.stored_name for row in rows if row == VolumeRow()}
    return {name for name in empty_names & guessed_volumes(plan) if _is_untouched(plan, name)}


def _is_untouched(plan: Plan, name: str) -> bool:
    """Return whether nobody has entered a value for a volume, or put a virtual disk on it."""
    for vm, disk in disks_by_volume(plan).get(name.casefold(), ()):
        if not is_assumed(plan, "vms", vm.name, "disks", disk.name, "volume"):
            return False
    return Edit(plan, plan).may_replace(*VOLUMES, name)


def _with_plain_name(plan: Plan, row: VolumeRow) -> VolumeRow:
    is_stored = row.name.casefold() in plan.volume_by_name
    return row if is_stored else replace(row, name=plain_volume_name(row.name))


def _match_rows(plan: Plan, rows: Sequence[VolumeRow]) -> list[VolumeRow]:
    """Tie each row to its stored volume. A list from a file names the guessed ones in order."""
    stored_names = [volume.name for volume in shared_volumes(plan)]
    if any(row.stored_name in stored_names for row in rows):
        return [
            row if row.stored_name in stored_names else replace(row, stored_name="") for row in rows
        ]
    listed_names = {row.name for row in rows}
    guessed_names = (
        name
        for name in stored_names
        if name not in listed_names and is_assumed(plan, *VOLUMES, name, "name")
    )
    return [
        replace(row, stored_name=row.name if row.name in stored_names else next(guessed_names, ""))
        for row in rows
    ]


def _choose_names(plan: Plan, rows: Sequence[VolumeRow]) -> list[str]:
    """Return each row's name. A suggested name gives way to one that was typed."""
    taken = {volume.name.casefold() for volume in plan.storage.volumes if volume.purpose != "csv"}
    for index, row in enumerate(rows):
        if row.name and row.name.casefold() in taken:
            message = f"Another volume is named “{row.name}”. Give each a name of its own."
            raise AnswersError("volumes", message, (index, "name"))
        taken.add(row.name.casefold())

    names: list[str] = []
    for row in rows:
        name = row.name or row.stored_name
        if not row.name and (not name or name.casefold() in taken):
            name = next_name(names[-1] if names else "CSV00", [*taken, *plan.volume_by_name])
        taken.add(name.casefold())
        names.append(name)
    return names


def _keep_volumes(plan: Plan, new_names: dict[str, str]) -> Plan:
    """Remove the volumes that are not among the keys of ``new_names``, and rename the others."""
    removed = [volume for volume in shared_volumes(plan) if volume.name not in new_names]
    volumes = tuple(volume for volume in plan.storage.volumes if volume not in removed)
    kept = without_broken_references(with_value(plan, "storage/volumes", volumes), plan)
    for volume in removed:
        kept = remove_accepted(kept, path(*VOLUMES, volume.name))
    kept = without_stale_assumptions(follow_assumed(plan, kept))

    renames = {old: new for old, new in new_names.items() if old and old != new}
    volumes = tuple(
        replace(volume, name=renames.get(volume.name, volume.name)) for volume in volumes
    )
    renamed = with_value(kept, "storage/volumes", volumes)
    renamed = rename_all_references(renamed, "volumes", renames)
    moves = [(path(*VOLUMES, old), path(*VOLUMES, new)) for old, new in renames.items()]
    return follow_assumed(kept, move_accepted(renamed, moves))


def _add_volumes(plan: Plan, names: Sequence[str]) -> Plan:
    stored = {volume.name: volume for volume in shared_volumes(plan)}
    if list(stored) == list(names):
        return plan
    template = Volume(name="CSV", purpose="csv", bitlocker=False, **volume_format(plan))
    volumes = [stored.get(name) or replace(template, name=name) for name in names]
    volumes += [volume for volume in plan.storage.volumes if volume.purpose != "csv"]
    return assume_changes(plan, with_value(plan, "storage/volumes", tuple(volumes)))


def _used_gib(row: VolumeRow, name: str, index: int) -> int | None:
    if row.free_gib is None:
        return None
    if row.size_gib is None:
        message = f"Enter the size of {name} too, or leave out its free space."
        raise AnswersError("volumes", message, (index, "size"))
    used_gib = round(row.size_gib) - round(row.free_gib)
    if row.free_gib < 0:
        message = f"{name} holds {windows_size(used_gib)} of data. Enter at least that size."
        raise AnswersError("volumes", message, (index, "size"))
    if used_gib < 0:
        message = (
            f"The free space on {name} exceeds its size of {windows_size(row.size_gib)}. Enter a "
            "smaller amount, or a percentage such as 8%."
        )
        raise AnswersError("volumes", message, (index, "free"))
    return used_gib

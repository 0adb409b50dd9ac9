"""Identifies the devices in the keys of tasks without their names, which can change.

``node-2`` is the second node of the running cluster, and ``new-switch-1`` is the first switch that
a change adds.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from planner.engine.core.editing.rename_detection import follow_path, moved_paths
from planner.engine.core.paths import names_in, part_at, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, Device, existing_device
from planner.engine.schema import Node, OwnWork, StorageArray, Switch

NOUNS: dict[type, str] = {Node: "node", Switch: "switch", StorageArray: "array"}
DEVICE_ID = re.compile(r"(?<=\.)(new-)?(node|switch|array)-\d+")


class DevicePath(NamedTuple):
    """A device's case-folded path in the plan if it is new, or else in the baseline."""

    path: str
    is_new: bool

    @classmethod
    def of(cls, device: Device, *, is_new: bool) -> DevicePath:
        return cls(path(*DEVICE_LISTS[type(device)].names, device.name).casefold(), is_new)

    def is_beside(self, other: DevicePath) -> bool:
        """Return whether both devices are in the same list of the same plan."""
        return self.is_new == other.is_new and names_in(self.path)[0] == names_in(other.path)[0]


def running_ids(cluster: Plan) -> dict[str, str]:
    """Return the IDs of a running cluster's devices by their case-folded paths."""
    return _ids(cluster, "")


def new_ids(change: Plan) -> dict[str, str]:
    """Return the IDs of the devices that a change adds by their case-folded paths."""
    return _ids(change, "new-")


def _ids(plan: Plan, prefix: str) -> dict[str, str]:
    ids = {}
    for kind, (names, _) in DEVICE_LISTS.items():
        added = [device for device in part_at(plan, names) if not existing_device(plan, device)]
        for number, device in enumerate(added, start=1):
            ids[path(*names, device.name).casefold()] = f"{prefix}{NOUNS[kind]}-{number}"
    return ids


def device_ids(plan: Plan) -> dict[DevicePath, str]:
    """Return the IDs of all devices. Without a baseline, every device is new."""
    running = running_ids(plan.baseline) if plan.baseline else {}
    ids = {DevicePath(device, is_new=False): device_id for device, device_id in running.items()}
    for device, device_id in new_ids(plan).items():
        ids[DevicePath(device, is_new=True)] = device_id
    return ids


def device_predecessors(before: Plan, after: Plan) -> dict[DevicePath, DevicePath | None]:
    """Return the path that each device had before an edit, or None if the edit has added it."""
    old_devices = device_ids(before)
    predecessors = {
        device: device if device in old_devices else None for device in device_ids(after)
    }
    missing = [device for device in old_devices if device not in predecessors]
    added = predecessors.keys() - old_devices.keys()
    # Once a new device is installed, a correction of Today moves it into the baseline. If the
    # change still orders it under another name, Today's device has only taken the name.
    for device in tuple(missing):
        counterpart = device._replace(is_new=not device.is_new)
        if counterpart in added:
            if device.is_new:
                renamed_devices = (
                    other for other in predecessors if other in added and other.is_beside(device)
                )
                counterpart = next(renamed_devices, counterpart)
            predecessors[counterpart] = device
            added.remove(counterpart)
            missing.remove(device)
    if missing and added:
        planned_moves = moved_paths(before, after)
        running_moves = moved_paths(before.baseline or before, after.baseline or after)
        for device in missing:
            moves = planned_moves if device.is_new else running_moves
            renamed = device._replace(path=follow_path(device.path, moves).casefold())
            if renamed in added:
                predecessors[renamed] = device
    return predecessors


def with_ids(key: str, changes: Mapping[str, str]) -> str:
    """Return a task's key with some of its device IDs replaced."""
    return DEVICE_ID.sub(lambda match: changes.get(match[0], match[0]), key)


def with_keys_updated(before: Plan, after: Plan) -> Plan:
    """Keep the consultant's edits with their devices after an edit has removed or sorted some."""
    has_same_edits = after.work != OwnWork() and after.work == before.work
    if not (has_same_edits and before.baseline and after.baseline):
        return after
    old_ids, current_ids = device_ids(before), device_ids(after)
    changes: dict[str, str] = {}
    for device, old_device in device_predecessors(before, after).items():
        if old_device and old_ids[old_device] != current_ids[device]:
            changes[old_ids[old_device]] = current_ids[device]
    # A removed device gets the ID that has become free, so that no two keys become the same.
    predecessors = {new_id: old_id for old_id, new_id in changes.items()}
    for taken_id in predecessors.keys() - changes.keys():
        free_id = taken_id
        while free_id in predecessors:
            free_id = predecessors[free_id]
        changes[taken_id] = free_id
    return replace(after, work=_work_with_ids(after.work, changes)) if changes else after


def _work_with_ids(work: OwnWork, changes: dict[str, str]) -> OwnWork:
    def updated(key: str) -> str:
        return with_ids(key, changes)

    return replace(
        work,
        order=tuple(map(updated, work.order)),
        edits=tuple(replace(edit, name=updated(edit.name)) for edit in work.edits),
        step_notes=tuple(replace(note, name=updated(note.name)) for note in work.step_notes),
        additions=tuple(
            replace(task, after=task.after and updated(task.after)) for task in work.additions
        ),
        steps=tuple(replace(step, after=step.after and updated(step.after)) for step in work.steps),
    )

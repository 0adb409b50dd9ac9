"""Decides which suggested values become facts once the hardware is ordered and installed."""

from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.paths import Names, first_field, parts_at, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    devices,
    existing_device,
    renamed_baseline,
)
from planner.engine.schema import Assumption

# The work has turned every other suggested value into a fact. It shows that two power cords are
# plugged in, but not that their circuits are independent.
STILL_ASSUMED = ("title", "vms", "capacity", "directory")
POWER_FEEDS = "/power_feeds"


def is_still_assumed(assumption: Assumption) -> bool:
    return first_field(assumption.field) in STILL_ASSUMED or assumption.field.endswith(POWER_FEEDS)


def with_installed_values_known(change: Plan) -> Plan:
    """Confirm the values of what a change has added, and those that replace an entered value."""
    if not change.is_change:
        return change
    today, added = renamed_baseline(change), _added_parts(change)
    known = []
    for assumption in change.assumed:
        if is_still_assumed(assumption):
            continue
        old_values = dict(parts_at(today, assumption.field))
        for names, _ in parts_at(change, assumption.field):
            was_entered = old_values.get(names) is not None and not is_assumed(today, *names)
            if was_entered or any(names[:depth] in added for depth in range(2, len(names))):
                known.append(path(*names))
    return confirm(change, known)


def _added_parts(change: Plan) -> set[Names]:
    today = renamed_baseline(change)
    added: set[Names] = set()
    for device in devices(change):
        if existing_device(change, device) is None:
            added.add((*DEVICE_LISTS[type(device)].names, device.name))
    for node in change.nodes:
        old_node = existing_device(change, node)
        for list_name in ("nics", "hbas", "drives") if old_node else ():
            old_names = {part.name for part in getattr(old_node, list_name)}
            new_names = {part.name for part in getattr(node, list_name)} - old_names
            added.update(("nodes", node.name, list_name, name) for name in new_names)
    for volume in change.storage.volumes:
        is_on_new_array = ("storage", "arrays", volume.array) in added
        if is_on_new_array or volume.name.casefold() not in today.volume_by_name:
            added.add(("storage", "volumes", volume.name))
    return added

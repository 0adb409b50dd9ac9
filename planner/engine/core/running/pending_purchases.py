"""Converts between a change and a running cluster that is *improved in place*.

Such a plan has no baseline. It shows the improved cluster, and marks what is yet to be bought.
"""

from dataclasses import replace

from planner.engine.core.dates.lifecycle import is_upgrade_pending
from planner.engine.core.editing.assumptions import follow_assumed, without_stale_assumptions
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    Device,
    devices,
    existing_device,
    start_change,
    update_devices,
    with_baseline,
)
from planner.engine.core.running.ownership import existing_array, existing_server, with_ownership
from planner.engine.core.running.purchase_marks import as_delivered, as_new, without_marks
from planner.engine.schema import Node, StorageArray, Switch


def has_pending_purchases(plan: Plan) -> bool:
    """Return whether a plan without a baseline marks new hardware, or upgrades Windows."""
    return not plan.is_change and (has_marks(plan) or is_upgrade_pending(plan))


def has_marks(plan: Plan) -> bool:
    """Return whether any device or part of one is marked as a purchase."""
    return any(as_delivered(device) != device for device in devices(plan))


def as_change(plan: Plan) -> Plan:
    """Return a running cluster as a change, which buys whatever the plan marks as a purchase."""
    if not has_pending_purchases(plan):
        return start_change(plan)
    vms = _before_windows_upgrade(plan).vms  # Upgrading the hosts leaves the guests as they are.
    change = with_baseline(replace(plan, vms=vms), before_purchases(plan))

    def mark(device: Device) -> Device:
        if device.owned is not False:
            return as_delivered(device)
        is_replacement = device.replacement or bool(existing_device(change, device))
        return replace(as_new(device), replacement=is_replacement or None)

    return update_devices(change, mark)


def without_replacements_of(plan: Plan, change: Plan) -> Plan:
    """Return a change that no longer counts the new devices of ``plan`` as replacements."""
    delivered = {(type(device), device.name) for device in devices(plan) if device.owned is False}

    def keep(device: Device) -> Device:
        is_delivered = (type(device), device.name) in delivered
        return replace(device, replacement=None) if is_delivered else device

    return update_devices(change, keep)


def before_purchases(plan: Plan) -> Plan:
    """Return the cluster without its pending purchases. What was connected to them is left open.

    If all servers or all arrays are new, they also describe the unknown ones they replace.
    """
    if not has_pending_purchases(plan):
        return plan
    running = update_devices(_before_windows_upgrade(plan), _before_upgrades)
    for kind, device_list in DEVICE_LISTS.items():
        listed = part_at(running, device_list.names)
        installed = tuple(device for device in listed if device.owned is not False)
        if installed or kind is Switch:
            running = replace_at(running, device_list.names, installed)
    return without_stale_assumptions(without_broken_references(running, plan))


def _before_windows_upgrade(plan: Plan) -> Plan:
    old_version = plan.cluster.upgrade_from
    if old_version is None or not is_upgrade_pending(plan):
        return plan
    running = replace(
        plan,
        windows_server=old_version,
        nodes=tuple(replace(node, windows_server=None) for node in plan.nodes),
        cluster=replace(plan.cluster, upgrade_from=None),
    )
    return follow_assumed(plan, running)  # An assumed guest OS would imply the new licenses.


def _before_upgrades(device: Device) -> Device:
    if isinstance(device, Node):
        return existing_server(device)
    return existing_array(device) if isinstance(device, StorageArray) else device


def improved_in_place(change: Plan) -> Plan:
    """Return a change with marks instead of its baseline."""
    return replace(with_marks(change), baseline=None)


def with_marks(change: Plan) -> Plan:
    """Return a change that also marks its purchases. An unmarked device stays unmarked."""

    def mark(device: Device) -> Device:
        old = existing_device(change, device)
        return without_marks(device) if old and old.owned is None else device

    return update_devices(with_ownership(change), mark)

"""Records which devices a change keeps, so that editing a model no longer decides that."""

from collections.abc import Collection
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    Device,
    devices,
    existing_device,
    is_other_storage,
    update_devices,
)
from planner.engine.schema import StorageArray


def with_origins_recorded(plan: Plan, kinds: Collection[type]) -> Plan:
    """Set ``replacement`` on each device of these kinds whose name the baseline has."""
    baseline = plan.baseline
    if baseline is None:
        return plan
    names_today = {(type(device), device.name.casefold()) for device in devices(baseline)}
    needs_other_storage = is_other_storage(baseline.storage.type, plan.storage.type)

    def record(device: Device) -> Device:
        key = (type(device), (device.former_name or device.name).casefold())
        if type(device) not in kinds or key not in names_today or device.replacement is not None:
            return device
        if isinstance(device, StorageArray) and needs_other_storage:
            return device  # The storage type decides, and may be changed back.
        return replace(device, replacement=existing_device(plan, device) is None)

    return update_devices(plan, record)


def recorded_kinds(plan: Plan) -> set[type]:
    """Return the kinds of device of which a change says that it keeps some."""
    return {type(device) for device in devices(plan) if device.replacement is False}

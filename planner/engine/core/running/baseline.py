"""Relates a planned change to its *baseline*, the copy of the running cluster that it starts from.

Devices match by name. ``former_name`` records that a change renames a device, and ``replacement``
that new hardware takes over an existing name.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple, cast

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.rename_detection import moved_paths
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.hardware.far_ends import rename_far_ends
from planner.engine.core.paths import Names, names_in, part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import differs
from planner.engine.core.running.health import without_health
from planner.engine.core.running.purchase_marks import as_delivered
from planner.engine.schema import Node, OwnWork, StorageArray, Switch

Device = Node | Switch | StorageArray


class DeviceList(NamedTuple):
    names: Names  # its path in the plan
    kind: str  # its name in references


DEVICE_LISTS: dict[type, DeviceList] = {
    Node: DeviceList(("nodes",), "nodes"),
    Switch: DeviceList(("switches",), "switches"),
    StorageArray: DeviceList(("storage", "arrays"), "arrays"),
}


def start_change(today: Plan) -> Plan:
    """Return a change that does not differ from ``today`` yet. A change is returned as it is."""
    if today.is_change:
        return today
    return with_baseline(without_own_work(without_baseline(today)), today)


def with_baseline(plan: Plan, today: Plan) -> Plan:
    """Return ``plan`` as a change to the running cluster ``today``."""
    baseline = without_own_work(without_baseline(today))
    return replace(without_health(plan), scenario="existing_cluster", baseline=baseline)


def without_own_work(plan: Plan) -> Plan:
    """Return the cluster without what belongs to one job: its tasks and the licenses it sells."""
    if plan.work == OwnWork() and plan.software is None:
        return plan
    return replace(plan, work=OwnWork(), software=None)


def without_baseline(plan: Plan) -> Plan:
    """Return the cluster as it is after the change, without any record of its former state."""
    if plan.is_change:
        plan = update_devices(plan, partial(_without_inherited_facts, plan))
        plan = replace(plan, baseline=None)
    return update_devices(
        plan, lambda device: replace(as_delivered(device), former_name=None, replacement=None)
    )


def _without_inherited_facts(change: Plan, device: Device) -> Device:
    """Clear what a new device still says about the one that it replaces."""
    if isinstance(device, Node) or existing_device(change, device):
        return device
    if isinstance(device, Switch):
        return replace(device, port_speed_gbps=device.ordered_speed_gbps, ordered_speed_gbps=None)
    return replace(device, free_gib=None)


def devices(plan: Plan) -> tuple[Device, ...]:
    return (*plan.nodes, *plan.switches, *plan.storage.arrays)


def existing_device[SomeDevice: Device](plan: Plan, device: SomeDevice) -> SomeDevice | None:
    """Return a device as it is in the baseline, or None if it is new or there is no baseline."""
    return cast("SomeDevice | None", _existing_devices(plan).get(_key(device)))


def is_client_hardware(plan: Plan, device: Device) -> bool:
    """Return whether the client already has a device. A running cluster need not say so."""
    if plan.is_change:
        return existing_device(plan, device) is not None
    return plan.is_existing if device.owned is None else device.owned


def is_in_place(plan: Plan, device: Device) -> bool:
    """Like ``is_client_hardware``, but a cluster that is being upgraded need not say so either."""
    is_upgraded = plan.cluster.upgrade_from is not None and device.owned is None
    return is_upgraded or is_client_hardware(plan, device)


def retired_devices(plan: Plan) -> tuple[Device, ...]:
    """Return the baseline's devices that the change removes or replaces."""
    if plan.baseline is None:
        return ()
    kept = set(map(_key, _existing_devices(plan).values()))
    return tuple(device for device in devices(plan.baseline) if _key(device) not in kept)


@once_per_plan
def renamed_baseline(plan: Plan) -> Plan:
    """Return the baseline with the names that the change gives its devices, for comparing the two.

    A retired device whose name goes to a renamed one is called "NAME (retired)". A plan without a
    baseline is returned as it is.
    """
    baseline = plan.baseline
    if baseline is None:
        return plan
    for device_list in DEVICE_LISTS.values():
        if new_names := _new_names(plan, device_list):
            renamed = tuple(
                replace(device, name=new_names.get(device.name, device.name))
                for device in part_at(baseline, device_list.names)
            )
            baseline = replace_at(baseline, device_list.names, renamed)
            baseline = rename_all_references(baseline, device_list.kind, new_names)
            baseline = rename_far_ends(baseline, _names_left_on_cables(plan, new_names))
    return baseline


def _names_left_on_cables(plan: Plan, new_names: dict[str, str]) -> dict[str, str]:
    """Map new names to former ones that the cables still have, so that no task moves them."""
    used_names = {device.name for device in devices(plan)}
    former_names = {}
    for old, new in new_names.items():
        if old not in used_names and rename_far_ends(plan, {old: new}) is not plan:
            former_names[new] = old
    return former_names


def with_renames_recorded(before: Plan, after: Plan) -> Plan:
    """Return the edited change ``after`` with ``former_name`` set on the devices that it renames.

    A new device that takes the list position of a similar one must be marked as a ``replacement``,
    because it cannot otherwise be told from a rename.
    """
    # With another baseline, the rename corrects the description of the running cluster.
    if not after.is_change or before.baseline != after.baseline:
        return after
    old_paths = {new: old for old, new in moved_paths(before, after).items()}

    def record(device: Device) -> Device:
        old_path = old_paths.get(path(*DEVICE_LISTS[type(device)].names, device.name))
        if old_path is None or device.replacement:
            return device
        existing = _existing_devices(before).get((type(device), names_in(old_path)[-1]))
        if existing is None:
            takes_retired_name = _key(device) in map(_key, retired_devices(before))
            return replace(device, replacement=True) if takes_retired_name else device
        is_name_restored = _key(existing) == _key(device)
        return replace(device, former_name=None if is_name_restored else existing.name)

    return update_devices(after, record) if old_paths else after


def _key(device: Device) -> tuple[type, str]:
    return type(device), device.name.casefold()


@once_per_plan
def _existing_devices(plan: Plan) -> dict[tuple[type, str], Device]:
    """Return the baseline's devices that the change keeps, by their key in the change."""
    if plan.baseline is None:
        return {}
    unmatched = {_key(device): device for device in devices(plan.baseline)}
    matched = {}
    # Renamed devices go first, because a new device may have taken over a former name.
    for device in sorted(devices(plan), key=lambda device: device.former_name is None):
        former_key = (type(device), (device.former_name or device.name).casefold())
        if former_key in unmatched and not _is_replacement(
            plan.baseline, unmatched[former_key], plan, device
        ):
            matched[_key(device)] = unmatched.pop(former_key)
    return matched


def _is_replacement(baseline: Plan, old: Device, plan: Plan, new: Device) -> bool:
    """Return whether ``new`` is other hardware. Unless the plan says, the models decide."""
    if new.replacement is not None:
        return new.replacement
    if differs(old.model, new.model):
        return True
    if isinstance(old, Node) and isinstance(new, Node):
        return differs(old.processor.vendor, new.processor.vendor)
    if isinstance(old, Switch) and isinstance(new, Switch):
        return differs(old.kind, new.kind)
    if isinstance(old, StorageArray) and isinstance(new, StorageArray):
        return is_other_storage(baseline.type_of(old), plan.type_of(new))
    return False


def is_other_storage(old_type: str | None, new_type: str | None) -> bool:
    """Return whether one storage type needs a file server, and the other an array."""
    return differs(old_type, new_type) and "smb" in (old_type, new_type)


def _new_names(plan: Plan, device_list: DeviceList) -> dict[str, str]:
    """Map the baseline's names in one list to those that ``renamed_baseline`` uses instead."""
    new_names = {}
    taken = set()
    for device in part_at(plan, device_list.names):
        existing = existing_device(plan, device)
        if existing is not None and existing.name != device.name:
            new_names[existing.name] = device.name
            taken.add(_key(device))
    for device in retired_devices(plan):
        if _key(device) in taken:
            new_names[device.name] = f"{device.name} (retired)"
    return new_names


def update_devices(plan: Plan, update: Callable[[Any], Device]) -> Plan:
    """Apply ``update`` to every device. If nothing changes, the same plan is returned."""
    for device_list in DEVICE_LISTS.values():
        old_devices = part_at(plan, device_list.names)
        new_devices = tuple(map(update, old_devices))
        if new_devices != old_devices:
            plan = replace_at(plan, device_list.names, new_devices)
    return plan

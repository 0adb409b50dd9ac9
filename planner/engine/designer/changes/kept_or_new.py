"""Exchanges the devices that a change keeps for new ones, and new ones for those of today.

A device keeps its position in its list. ``replacement`` records the answer, so that a model name no
longer decides it.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.editing.assumptions import without_stale_assumptions
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.editing.renaming import rename_all_references, without_broken_references
from planner.engine.core.paths import part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    Device,
    devices,
    existing_device,
    retired_devices,
    start_change,
    update_devices,
)
from planner.engine.core.running.purchase_marking import with_purchases_marked
from planner.engine.designer.assumptions import with_guesses_of
from planner.engine.designer.changes.new_cluster import follow_new_cluster
from planner.engine.designer.changes.new_switches import with_new_switches
from planner.engine.designer.changes.planned_changes import (
    ChangeError,
    replace_array,
    replace_servers,
)
from planner.engine.schema import Node, StorageArray, Switch

# These describe one piece of hardware, and say nothing about its replacement.
OWN_FIELDS = ("vendor", "model", "serial", "firmware", "certification", "free_gib")
SWITCH_FIELDS = ("model", "port_speed_gbps", "max_mtu", "dcb", "stacked_with")
CONNECTIONS = ("name", "kind", "team", "switch", "network", "via")


def with_new_devices(plan: Plan, kept: Collection[Device]) -> Plan:
    """Replace kept devices of one kind. Where possible, the new ones are installed beside them."""
    kinds = set(map(type, kept))
    if kinds == {Switch}:
        return with_new_switches(plan, [switch.name for switch in kept])
    try:
        if kinds == {Node}:
            return replace_servers(plan, [node.name for node in kept])
        if kinds == {StorageArray}:
            return replace_array(plan)
    except ChangeError:  # No successor can be designed, so it takes over the name and the cables.
        return _replace_in_place(plan, kept)
    return _replace_in_place(plan, kept)


def _replace_in_place(plan: Plan, kept: Collection[Device]) -> Plan:
    def renew(device: Any) -> Any:
        if device not in kept:
            return device
        cleared = {name: None for name in OWN_FIELDS if hasattr(device, name)}
        return replace(device, replacement=True, former_name=None, **cleared)

    return with_purchases_marked(plan, follow_new_cluster(plan, update_devices(plan, renew)))


def predecessors(plan: Plan, new_devices: Sequence[Device]) -> dict[Device, Device]:
    """Pair new devices with retired ones: by name, else by position, else within their room."""
    if plan.baseline is None:
        return {}
    candidates = []
    for new in new_devices:
        list_path = DEVICE_LISTS[type(new)].names
        position = part_at(plan, list_path).index(new)
        for old_position, old in enumerate(part_at(plan.baseline, list_path)):
            is_same_kind = getattr(old, "kind", None) == getattr(new, "kind", None)
            is_name_free = all(
                other is new or other.name.casefold() != old.name.casefold()
                for other in part_at(plan, list_path)
            )
            if is_same_kind and is_name_free and old in retired_devices(plan):
                rank = (old.name != new.name, old.site != new.site, old_position != position)
                candidates.append((rank, new, old))
    pairs: dict[Device, Device] = {}
    for _, new, old in sorted(candidates, key=lambda candidate: candidate[0]):
        if new not in pairs and old not in pairs.values():
            pairs[new] = old
    return pairs


def with_kept_devices(plan: Plan, new_devices: Sequence[Device]) -> Plan:
    """Bring back what new devices of one kind replace. Those that replace nothing stay.

    A replacement has side effects, such as new volumes. To find them, it is repeated on the
    baseline, and a three-way merge then takes them back.
    """
    pairs = predecessors(plan, new_devices)
    if plan.baseline is None or not pairs:
        return plan
    today = start_change(plan.baseline)
    replaced = with_new_devices(today, pairs.values())
    successors = dict(zip(devices(today), devices(replaced), strict=True))
    new_switches = predecessors(plan, new_devices_of(plan, Switch))
    switch_names = {old.name: new.name for new, old in new_switches.items()}
    returning = {}
    for new, old in pairs.items():
        suggested = _on_switches(successors[old], switch_names)
        returning[new] = _returning(_on_switches(old, switch_names), suggested, new)

    side_effects = _swap(replaced, {successors[old]: old for old in pairs.values()}, today)
    merged = merge_edits(side_effects, mine=_swap(plan, returning, today), theirs=today).plan
    return with_purchases_marked(plan, follow_new_cluster(plan, without_broken_references(merged)))


def _on_switches(device: Any, new_names: Mapping[str, str]) -> Any:
    """Lead a device's cables to the successors of its switches, which is no redesign."""
    values = {}
    for parts in ("nics", "hbas", "ports"):
        if hasattr(device, parts):
            values[parts] = tuple(
                replace(port, switch=new_names.get(port.switch, port.switch))
                for port in getattr(device, parts)
            )
    return replace(device, **values)


def _returning(old: Any, suggested: Device, new: Any) -> Device:
    """Return a retired device, connected like ``new`` where the change has redesigned that."""
    values: dict[str, Any]
    if isinstance(new, Switch):
        values = {name: getattr(old, name) for name in SWITCH_FIELDS}
        return replace(new, name=old.name, former_name=None, replacement=False, **values)
    values = {"site": new.site}
    for parts in ("nics", "hbas", "drives", "interfaces", "ports"):
        if _connections(new, parts) not in (
            _connections(old, parts),
            _connections(suggested, parts),
        ):
            values[parts] = getattr(new, parts)
    device: Device = replace(old, replacement=False, **values)
    return with_addresses_of(old, device) if isinstance(device, Node) else device


def with_addresses_of(source: Node, node: Node) -> Node:
    """Give a node the addresses that ``source`` has on the same networks."""
    unused = list(source.interfaces)
    interfaces = list(node.interfaces)
    for index, interface in enumerate(interfaces):
        if match := next((other for other in unused if other.network == interface.network), None):
            unused.remove(match)
            interfaces[index] = replace(interface, address=match.address)
    return replace(node, interfaces=tuple(interfaces))


def _connections(device: Device, parts: str) -> list[list[str | None]]:
    return [
        [getattr(part, field, None) for field in CONNECTIONS] for part in getattr(device, parts, ())
    ]


def _swap(plan: Plan, returning: Mapping[Device, Device], today: Plan) -> Plan:
    """Put each returning device in a new one's place, with the guesses that Today has about it."""
    for new, old in returning.items():
        list_path, kind = DEVICE_LISTS[type(new)]
        position = [device.name for device in part_at(plan, list_path)].index(new.name)
        plan = replace_at(plan, (*list_path, position), old)
        plan = rename_all_references(plan, kind, {new.name: old.name})
        plan = with_guesses_of(today, plan, (*list_path, old.name))
    return without_stale_assumptions(plan)


def new_devices_of(plan: Plan, kind: type) -> list[Any]:
    """Return the devices of one kind that a change orders."""
    listed = part_at(plan, DEVICE_LISTS[kind].names)
    return [device for device in listed if not existing_device(plan, device)]

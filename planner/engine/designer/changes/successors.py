"""Connects new devices that take the list positions of those that they replace."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.network_layout.proposed_addresses import with_addresses
from planner.engine.analysis.new_cluster import address_clashes, switch_port_clashes
from planner.engine.analysis.several_clusters import reserved_names
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.assumptions import follow_assumed, is_assumed
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import (
    Names,
    Position,
    find_item,
    map_parts,
    names_at,
    part_at,
    path,
    pattern_of,
    replace_at,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, existing_device, retired_devices
from planner.engine.core.text.name_series import successor_name
from planner.engine.designer.assumptions import assume_changes, assume_values
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import PORTS
from planner.engine.designer.stages.cable_ends import number_switch_ports
from planner.engine.schema import Hba, Node


def with_own_names(plan: Plan, others: Sequence[Plan] = ()) -> Plan:
    """Rename the new devices that have the name of a retired one, so that both can run at once."""
    for old in retired_devices(plan):
        list_path, kind = DEVICE_LISTS[type(old)]
        listed = part_at(plan, list_path)
        new = find_item(listed, old.name)
        if new is None or existing_device(plan, new):
            continue
        taken = reserved_names(type(old), (plan, plan.baseline or plan, *others))
        name = successor_name(new.name, taken)
        successor = replace(new, replacement=True)
        if isinstance(new, Node):
            successor = replace(successor, iscsi_initiator=copy_as(new, name).iscsi_initiator)
        draft = replace_at(plan, (*list_path, listed.index(new)), successor)
        draft = remove_accepted(draft, path(*list_path, new.name))
        draft = follow_assumed(plan, apply_renames(draft, list_path, kind, {new.name: name}))
        plan = assume_values(draft, [(*list_path, name, "name")])
    return plan


def with_free_addresses(
    plan: Plan, others: Sequence[Plan] = (), *, keeps_entered: bool = False
) -> Plan:
    """Replace the addresses and switch ports of new devices that the running cluster uses."""
    taken = {
        clash.names: None
        for clash in (*address_clashes(plan), *switch_port_clashes(plan))
        if not keeps_entered or is_assumed(plan, *clash.names)
    }
    if not taken:
        return plan
    cleared = plan
    for pattern in {pattern_of(Plan, names) for names in taken}:
        cleared = map_parts(cleared, pattern, taken.get)
    draft = with_addresses(cleared, lambda position: names_at(plan, position) in taken, others)
    return assume_changes(plan, number_switch_ports.run(draft, Edit(cleared, draft)))


def with_own_addresses(plan: Plan, draft: Plan, list_path: Names) -> Plan:
    """Give the draft's new devices in one list the addresses that follow those of the old ones."""
    old_devices = part_at(plan, list_path)
    devices = part_at(draft, list_path)
    new_devices = [device for device in devices if device not in old_devices]
    depth = len(list_path)

    def is_of_new_device(position: Position) -> bool:
        return position[:depth] == list_path and int(position[depth]) >= len(old_devices)

    side_by_side = replace_at(plan, list_path, (*old_devices, *new_devices))
    side_by_side = with_addresses(side_by_side, is_of_new_device)
    by_name = {device.name: device for device in part_at(side_by_side, list_path)}
    addressed: Plan = replace_at(
        draft, list_path, tuple(by_name[device.name] for device in devices)
    )
    return addressed


def with_direct_cables_moved(plan: Plan, draft: Plan, new_names: Mapping[str, str]) -> Plan:
    """Lead the direct cables of the replaced devices to the same ports of their successors.

    The HBAs of a new server are left unplugged, because they can use other ports of the array.
    """
    old_names = {new: old for old, new in new_names.items()}
    partners = direct_partners(plan)

    def move(names: Names, port: Any) -> Any:
        *list_path, device, port_list, _ = names
        partner = partners.get(
            path(*list_path, old_names.get(device, device), port_list, port.name)
        )
        if partner is None or not (device in old_names or partner.device.name in new_names):
            return port
        if list_path != ["nodes"] or (isinstance(port, Hba) and device in old_names):
            return replace(port, switch_port=None)  # The node's end records the cable.
        far_device = new_names.get(partner.device.name, partner.device.name)
        return replace(port, switch_port=f"{far_device} {partner.name}")

    for pattern in PORTS:
        draft = map_parts(draft, pattern, move)
    return draft

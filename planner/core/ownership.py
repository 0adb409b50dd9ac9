"""Tells the hardware that the client already has from the hardware that is to be bought.

``owned`` is True for the client's hardware, False for a purchase, and None if the plan does not
say. A server or array with None counts as new, whereas a port or drive with None follows its
device.
"""

from collections.abc import Iterable
from dataclasses import replace
from typing import TypeVar

from planner.core.grouping import by_key
from planner.core.host_ports import ports
from planner.core.plan import Plan
from planner.schema import ArrayPort, Drive, Hba, Nic, Node, StorageArray, Switch

Part = TypeVar("Part", Node, Switch, StorageArray, Nic, Hba, Drive, ArrayPort)


def is_owned(device: Node | StorageArray, part: Nic | Hba | Drive | ArrayPort) -> bool:
    """Return whether the client has a device's port or drives. A new device has only new parts."""
    return bool(device.owned) and part.owned is not False


def added_cards(node: Node) -> list[list[Nic | Hba]]:
    """Return the ports of each card to buy for a server that the client owns.

    One new port makes its whole card new, and a port without a card counts as a card of its own.
    """
    if not node.owned:
        return []
    cards = by_key((port.card.casefold() if port.card else port, port) for port in ports(node))
    return [card for card in cards.values() if any(port.owned is False for port in card)]


def added_controllers(array: StorageArray) -> list[str]:
    """Return the names of the controllers to buy for an array that the client owns."""
    if not array.owned or array.runs_on_nodes:
        return []
    controllers = by_key((port.controller, port) for port in array.ports if port.controller)
    return [
        name
        for name, controller_ports in controllers.items()
        if all(port.owned is False for port in controller_ports)
    ]


def added_memory_gib(node: Node) -> float:
    """Return the memory to buy for a server that the client owns."""
    return _increase(node.owned_memory_gib, node.memory_gib) if node.owned else 0


def added_capacity_gib(array: StorageArray) -> float:
    """Return the usable capacity to buy for an array that the client owns."""
    return _increase(array.owned_usable_gib, array.usable_gib) if array.owned else 0


def existing_server(node: Node) -> Node:
    """Return a node without the memory and the cards that are to be added to it."""
    added = [port for card in added_cards(node) for port in card]
    return replace(
        node,
        memory_gib=node.owned_memory_gib if added_memory_gib(node) else node.memory_gib,
        nics=tuple(nic for nic in node.nics if nic not in added),
        hbas=tuple(hba for hba in node.hbas if hba not in added),
    )


def existing_array(array: StorageArray) -> StorageArray:
    """Return an array without the capacity and the controllers that are to be added to it."""
    added = added_controllers(array)
    return replace(
        array,
        usable_gib=array.owned_usable_gib if added_capacity_gib(array) else array.usable_gib,
        ports=tuple(port for port in array.ports if port.controller not in added),
    )


def _increase(existing: float | None, planned: float | None) -> float:
    return 0 if existing is None or planned is None else max(0, planned - existing)


def with_purchases_marked(before: Plan, after: Plan) -> Plan:
    """Return ``after`` with everything that it adds to the client's hardware marked as new."""
    nodes = []
    for node in _mark_new_parts(before.nodes, after.nodes):
        old_node = before.node_by_name.get(node.name.casefold())
        nodes.append(_mark_node_upgrades(old_node, node) if old_node else node)
    arrays = []
    for array in _mark_new_parts(before.storage.arrays, after.storage.arrays):
        old_array = before.array_by_name.get(array.name.casefold())
        arrays.append(_mark_array_expansion(old_array, array) if old_array else array)
    return replace(
        after,
        nodes=tuple(nodes),
        switches=_mark_new_parts(before.switches, after.switches),
        storage=replace(after.storage, arrays=tuple(arrays)),
    )


def _mark_new_parts(before: Iterable[Part], after: Iterable[Part]) -> tuple[Part, ...]:
    old_names = {part.name.casefold() for part in before}
    return tuple(
        part if part.name.casefold() in old_names else replace(part, owned=False) for part in after
    )


def _mark_node_upgrades(old: Node, node: Node) -> Node:
    if not node.owned:
        return node
    if node.owned_memory_gib is None and _increase(old.memory_gib, node.memory_gib):
        node = replace(node, owned_memory_gib=old.memory_gib)
    return replace(
        node,
        nics=_mark_new_parts(old.nics, node.nics),
        hbas=_mark_new_parts(old.hbas, node.hbas),
        drives=_mark_new_parts(old.drives, node.drives),
    )


def _mark_array_expansion(old: StorageArray, array: StorageArray) -> StorageArray:
    if not array.owned:
        return array
    if array.owned_usable_gib is None and _increase(old.usable_gib, array.usable_gib):
        array = replace(array, owned_usable_gib=old.usable_gib)
    return replace(array, ports=_mark_new_parts(old.ports, array.ports)) if old.ports else array

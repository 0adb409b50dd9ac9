"""Tells the hardware that the client already has from the hardware that is to be bought."""

from collections.abc import Iterable
from dataclasses import replace
from typing import TypeVar

from planner.core.plan import Plan
from planner.schema import Drive, Hba, Nic, Node, StorageArray, Switch

Part = TypeVar("Part", Node, Switch, StorageArray, Nic, Hba, Drive)


def is_owned(node: Node, part: Nic | Hba | Drive) -> bool:
    """Return whether the client has a node's port or drives. A new server has only new parts."""
    return bool(node.owned) and part.owned is not False


def added_memory_gib(node: Node) -> float:
    """Return the memory to buy for a server that the client owns."""
    return _increase(node.owned_memory_gib, node.memory_gib) if node.owned else 0


def added_capacity_gib(array: StorageArray) -> float:
    """Return the usable capacity to buy for an array that the client owns."""
    return _increase(array.owned_usable_gib, array.usable_gib) if array.owned else 0


def _increase(existing: float | None, planned: float | None) -> float:
    return 0 if existing is None or planned is None else max(0, planned - existing)


def with_purchases_marked(before: Plan, after: Plan) -> Plan:
    """Return ``after`` with everything that it adds to the client's hardware marked as new."""
    nodes = (
        _upgraded(old, each) if (old := before.node_by_name.get(each.name.casefold())) else each
        for each in _with_new(before.nodes, after.nodes)
    )
    arrays = (
        _expanded(was, each) if (was := before.array_by_name.get(each.name.casefold())) else each
        for each in _with_new(before.storage.arrays, after.storage.arrays)
    )
    return replace(
        after,
        nodes=tuple(nodes),
        switches=_with_new(before.switches, after.switches),
        storage=replace(after.storage, arrays=tuple(arrays)),
    )


def _with_new(before: Iterable[Part], after: Iterable[Part]) -> tuple[Part, ...]:
    known = {each.name.casefold() for each in before}
    return tuple(e if e.name.casefold() in known else replace(e, owned=False) for e in after)


def _upgraded(old: Node, node: Node) -> Node:
    if not node.owned:
        return node
    if node.owned_memory_gib is None and _increase(old.memory_gib, node.memory_gib):
        node = replace(node, owned_memory_gib=old.memory_gib)
    return replace(
        node,
        nics=_with_new(old.nics, node.nics),
        hbas=_with_new(old.hbas, node.hbas),
        drives=_with_new(old.drives, node.drives),
    )


def _expanded(old: StorageArray, array: StorageArray) -> StorageArray:
    is_first = array.owned and array.owned_usable_gib is None
    if is_first and _increase(old.usable_gib, array.usable_gib):
        return replace(array, owned_usable_gib=old.usable_gib)
    return array

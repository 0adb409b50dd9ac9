"""Operations on a plan's lists: copying and removing items, and copying values between them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any, TypeVar, get_args

from planner.analysis.network_layout.proposed_addresses import with_addresses
from planner.analysis.several_clusters import reserved_names
from planner.core.accepted_findings import remove_accepted
from planner.core.copies import copy_as
from planner.core.field_paths import leaves
from planner.core.name_series import next_name
from planner.core.paths import Position, part_at, path
from planner.core.plan import Plan
from planner.core.references import references_to
from planner.core.renaming import remove_references
from planner.core.structure import field_annotations, part_of
from planner.schema import DynamicMemory, Hba, Interface, Nic, Node
from planner.schema.field_info import fields_with
from planner.web.grid.list_spec import ListSpec

Port = TypeVar("Port", Nic, Hba)


def with_copies(
    plan: Plan, spec: ListSpec, index: int, count: int = 1, others: Iterable[Plan] = ()
) -> Plan:
    """Return the plan with ``count`` copies of an item appended to its list.

    The copies' names continue the item's numbering, and skip the names in the project's other
    clusters, ``others``. Unique values, such as a serial number, are left empty. The designer gives
    a copied node its addresses when the plan is saved.
    """
    reserved = reserved_names(spec.kind, (plan, *others))
    item = spec.items(plan)[index]
    for _ in range(count):
        items = spec.items(plan)
        name = next_name(item.name, reserved | {sibling.name for sibling in items})
        item = copy_as(item, name)
        plan = spec.with_items(plan, (*items, item))
    return plan


def fill_down(plan: Plan, spec: ListSpec, index: int, key: str) -> Plan:
    """Return the plan with one item's value in column ``key`` copied to all later items.

    ``index`` is the position of the source item. If the column edits a nested list, such as a VM's
    disks, an item with several entries in that list is changed only if the column is ``shared``.
    """
    entries = [item for _, item in spec.entries(plan)]
    shared = any(column.key == key and column.shared for column in spec.columns)
    filled_items = _copy_column_value(entries[index], entries[index + 1 :], key, shared=shared)
    return _with_members(plan, spec, [*entries[: index + 1], *filled_items])


def with_values_of(
    plan: Plan, spec: ListSpec, model: Any, keys_of: Callable[[tuple[str, str]], Iterable[str]]
) -> Plan:
    """Return the plan with field values copied from the item ``model`` to the items of a list.

    ``keys_of`` is called for each item and returns the keys of the fields to copy. It receives the
    casefolded (parent name, item name) pair, such as a node and its NIC.
    """
    by_key = {leaf.key: leaf for leaf in leaves(spec.kind)}
    members = []
    for owner, member in spec.entries(plan):
        for leaf in map(by_key.__getitem__, keys_of((owner.casefold(), member.name.casefold()))):
            if leaf.of(member) != leaf.of(model):
                member = _replace_nested(member, leaf.path, leaf.of(model))
        members.append(member)
    return _with_members(plan, spec, members)


def _with_members(plan: Plan, spec: ListSpec, members: Iterable[Any]) -> Plan:
    """Return the plan with the list's items replaced by ``members``.

    ``members`` must be in the same order as ``spec.entries()``.
    """
    if not spec.inner:
        return spec.with_items(plan, tuple(members))
    remaining_members = iter(members)
    holders = (
        replace(
            holder,
            **{spec.inner: tuple(islice(remaining_members, len(getattr(holder, spec.inner))))},
        )
        for holder in spec.items(plan)
    )
    return spec.with_items(plan, tuple(holders))


def _copy_column_value(
    model: Any, members: Sequence[Any], key: str, *, shared: bool
) -> Iterator[Any]:
    name, dot, child_key = key.partition(".")
    if not dot:
        kind: type = type(model)
        leaf = next(leaf for leaf in leaves(kind) if leaf.key == key)
        yield from (_replace_nested(member, leaf.path, leaf.of(model)) for member in members)
        return
    first = next(iter(getattr(model, name)), None)
    for member in members:
        parts = getattr(member, name)
        if first is not None and (len(parts) == 1 or shared):
            parts = tuple(replace(part, **{child_key: getattr(first, child_key)}) for part in parts)
        yield replace(member, **{name: parts})


def _replace_nested(part: Any, steps: Sequence[str], value: Any) -> Any:
    """Return a copy of an object with the value at the attribute path ``steps`` replaced.

    Nested objects along the path are created if they do not exist yet.
    """
    first, *later_steps = steps
    if later_steps:
        child = getattr(part, first)
        kind_there = part_of(type(part), first)
        if child is None and kind_there is not None:
            child = kind_there[0]()
        value = _replace_nested(child, later_steps, value)
        may_be_missing = type(None) in get_args(field_annotations(type(part))[first])
        if may_be_missing and value == type(value)() and not isinstance(value, DynamicMemory):
            value = None
    return replace(part, **{first: value})


def copy_network_layout(plan: Plan, index: int) -> Plan:
    """Return the plan with one node's adapters and host networks copied to all other nodes.

    ``index`` selects the source node. Each node keeps its own switch ports, WWPNs and IP addresses.
    A new host interface gets the next free address in its subnet.
    """
    model = plan.nodes[index]
    nodes = tuple(
        node if node_index == index else _with_adapters_of(node, model)
        for node_index, node in enumerate(plan.nodes)
    )

    def is_wanted(place: Position) -> bool:
        return place[0] == "nodes" and place[-1] == "address" and bool(part_at(model, place[2:]))

    return with_addresses(replace(plan, nodes=nodes), is_wanted)


def _with_adapters_of(node: Node, model: Node) -> Node:
    nics = {nic.name.casefold(): nic for nic in node.nics}
    hbas = {hba.name.casefold(): hba for hba in node.hbas}
    addresses = _match_addresses(node, model)
    return replace(
        node,
        nics=tuple(_keep_unique_values(nic, nics.get(nic.name.casefold())) for nic in model.nics),
        hbas=tuple(_keep_unique_values(hba, hbas.get(hba.name.casefold())) for hba in model.hbas),
        interfaces=tuple(
            replace(interface, address=addresses.get(_interface_key(interface)))
            for interface in model.interfaces
        ),
    )


def _match_addresses(node: Node, model: Node) -> dict[tuple[str, str], str]:
    """Map (network, adapter) pairs to the node's IP addresses, to keep them in a new layout.

    The layout is copied from the node ``model``. If an address is on an adapter that ``model`` does
    not use for that network, it is reassigned to the first of ``model``'s interfaces on that
    network for which the node has no address.
    """
    addresses = {
        _interface_key(interface): interface.address
        for interface in node.interfaces
        if interface.address
    }
    layout_keys = [_interface_key(interface) for interface in model.interfaces]
    unmatched_keys = [key for key in addresses if key not in layout_keys]
    for key in layout_keys:
        other = next((old_key for old_key in unmatched_keys if old_key[0] == key[0]), None)
        if key not in addresses and other is not None:
            unmatched_keys.remove(other)
            addresses[key] = addresses[other]
    return addresses


def _interface_key(interface: Interface) -> tuple[str, str]:
    return interface.network.casefold(), interface.via.casefold()


def _keep_unique_values(port: Port, before: Port | None) -> Port:
    """Return ``port`` with the unique values, such as the switch port, taken from ``before``.

    If ``before`` is None, those values are cleared.
    """
    before = before or type(port)(name=port.name)
    unique = fields_with(type(port), "unique")
    return replace(port, **{key: getattr(before, key) for key in unique})


def references_from_elsewhere(plan: Plan, spec: ListSpec, index: int) -> tuple[Position, ...]:
    """Return the paths of the plan fields that refer to the list item at ``index``.

    References from within the item itself are excluded.
    """
    if not spec.ref_kind:
        return ()
    item_position = (*spec.place, index)
    name = spec.items(plan)[index].name
    places = references_to(plan, spec.ref_kind, name)
    return tuple(place for place in places if place[: len(item_position)] != item_position)


def without_item(plan: Plan, spec: ListSpec, index: int) -> Plan:
    """Return the plan without a list item, the references to it and its accepted findings."""
    item = spec.items(plan)[index]
    plan = remove_references(plan, references_from_elsewhere(plan, spec, index))
    plan = remove_accepted(plan, path(*spec.place, item.name))
    items = spec.items(plan)
    return spec.with_items(plan, (*items[:index], *items[index + 1 :]))

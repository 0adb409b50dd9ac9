"""Operations on a plan's lists: copying and removing items, and copying values between them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any, get_args

from planner.engine.analysis.network_layout.proposed_addresses import with_addresses
from planner.engine.analysis.several_clusters import reserved_names
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.renaming import remove_references
from planner.engine.core.field_paths import leaves
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Position, part_at, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import references_to
from planner.engine.core.running.ownership import as_today, can_be_today
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.name_series import next_name
from planner.engine.schema import DynamicMemory, Hba, Interface, Nic, Node
from planner.engine.schema.field_info import fields_with
from planner.web.parts.grid.list_spec import ListSpec


def with_copies(
    plan: Plan, spec: ListSpec, index: int, count: int = 1, others: Iterable[Plan] = ()
) -> Plan:
    """Return the plan with ``count`` copies of an item appended to its list.

    The copies' names continue the item's numbering, and skip the names in the project's other
    clusters, ``others``. Unique values, such as a serial number, are left empty. The designer gives
    a copied node its addresses when the plan is saved.
    """
    describes_today = can_be_today(plan)
    reserved = reserved_names(spec.kind, (plan, *others))
    item = spec.items(plan)[index]
    for _ in range(count):
        items = spec.items(plan)
        name = next_name(item.name, reserved | {sibling.name for sibling in items})
        item = copy_as(item, name)
        plan = spec.with_items(plan, (*items, item))
    return as_today(plan) if describes_today else plan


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
    plan: Plan, spec: ListSpec, source: Any, keys_of: Callable[[tuple[str, str]], Iterable[str]]
) -> Plan:
    """Return the plan with field values copied from the item ``source`` to the items of a list.

    ``keys_of`` is called for each item and returns the keys of the fields to copy. It receives the
    casefolded (parent name, item name) pair, such as a node and its NIC.
    """
    leaf_by_key = {leaf.key: leaf for leaf in leaves(spec.kind)}
    members = []
    for owner, member in spec.entries(plan):
        for key in keys_of((owner.casefold(), member.name.casefold())):
            leaf = leaf_by_key[key]
            if leaf.of(member) != leaf.of(source):
                member = _replace_nested(member, leaf.path, leaf.of(source))
        members.append(member)
    return _with_members(plan, spec, members)


def _with_members(plan: Plan, spec: ListSpec, members: Iterable[Any]) -> Plan:
    """Return the plan with the list's items replaced by ``members``.

    ``members`` must be in the same order as ``spec.entries()``.
    """
    if not spec.nested_list:
        return spec.with_items(plan, tuple(members))
    remaining_members = iter(members)
    owners = []
    for owner in spec.items(plan):
        count = len(getattr(owner, spec.nested_list))
        new_members = tuple(islice(remaining_members, count))
        owners.append(replace(owner, **{spec.nested_list: new_members}))
    return spec.with_items(plan, tuple(owners))


def _copy_column_value(
    source: Any, targets: Sequence[Any], key: str, *, shared: bool
) -> Iterator[Any]:
    """Yield each of the ``targets`` with the value that ``source`` has in the column ``key``."""
    if "." not in key:
        kind: type = type(source)
        leaf = next(leaf for leaf in leaves(kind) if leaf.key == key)
        for target in targets:
            yield _replace_nested(target, leaf.path, leaf.of(source))
        return

    list_name, child_key = key.split(".")
    source_children = getattr(source, list_name)
    for target in targets:
        children = getattr(target, list_name)
        if source_children and (len(children) == 1 or shared):
            value = getattr(source_children[0], child_key)
            children = tuple(replace(child, **{child_key: value}) for child in children)
        yield replace(target, **{list_name: children})


def _replace_nested(part: Any, steps: Sequence[str], value: Any) -> Any:
    """Return a copy of an object with the value at the attribute path ``steps`` replaced.

    Missing objects along the path are created, and optional ones that end up empty are removed.
    """
    field, *later_steps = steps
    if not later_steps:
        return replace(part, **{field: value})
    child = getattr(part, field)
    if child is None and (nested := part_of(type(part), field)):
        child_class, _ = nested
        child = child_class()
    child = _replace_nested(child, later_steps, value)
    is_optional = type(None) in get_args(field_annotations(type(part))[field])
    # Even without values, a DynamicMemory object means that the feature is on.
    if is_optional and child == type(child)() and not isinstance(child, DynamicMemory):
        child = None
    return replace(part, **{field: child})


def copy_network_layout(plan: Plan, index: int) -> Plan:
    """Return the plan with one node's adapters and host networks copied to all other nodes.

    ``index`` selects the source node. Each node keeps its own switch ports, WWPNs and IP addresses.
    A new host interface gets the next free address in its subnet.
    """
    source = plan.nodes[index]
    nodes = tuple(
        node if node_index == index else _with_adapters_of(node, source)
        for node_index, node in enumerate(plan.nodes)
    )

    def source_has_address(place: Position) -> bool:
        is_node_address = place[0] == "nodes" and place[-1] == "address"
        position_in_node = place[2:]
        return is_node_address and bool(part_at(source, position_in_node))

    # All nodes now list their adapters in the same order, so positions within a node correspond.
    return with_addresses(replace(plan, nodes=nodes), source_has_address)


def _with_adapters_of(node: Node, source: Node) -> Node:
    nics = {nic.name.casefold(): nic for nic in node.nics}
    hbas = {hba.name.casefold(): hba for hba in node.hbas}
    addresses = _match_addresses(node, source)
    return replace(
        node,
        nics=tuple(_keep_unique_values(nic, nics.get(nic.name.casefold())) for nic in source.nics),
        hbas=tuple(_keep_unique_values(hba, hbas.get(hba.name.casefold())) for hba in source.hbas),
        interfaces=tuple(
            replace(interface, address=addresses.get(_interface_key(interface)))
            for interface in source.interfaces
        ),
    )


def _match_addresses(node: Node, source: Node) -> dict[tuple[str, str], str]:
    """Map (network, adapter) pairs to the node's IP addresses, to keep them in a new layout.

    The layout is copied from the node ``source``. An address whose interface is not in that layout
    moves to the first interface on the same network that has no address.
    """
    addresses = {
        _interface_key(interface): interface.address
        for interface in node.interfaces
        if interface.address
    }
    layout = [_interface_key(interface) for interface in source.interfaces]
    spare_addresses = by_key(
        (network, address)
        for (network, adapter), address in addresses.items()
        if (network, adapter) not in layout
    )
    for network, adapter in layout:
        if (network, adapter) not in addresses and spare_addresses.get(network):
            addresses[network, adapter] = spare_addresses[network].pop(0)
    return addresses


def _interface_key(interface: Interface) -> tuple[str, str]:
    return interface.network.casefold(), interface.via.casefold()


def _keep_unique_values[Port: (Nic, Hba)](port: Port, before: Port | None) -> Port:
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

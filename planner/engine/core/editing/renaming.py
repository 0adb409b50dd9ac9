"""Normalizes, updates and removes the references between objects in a plan."""

from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import is_dataclass, replace
from operator import is_not
from types import UnionType
from typing import Any, Union, get_args, get_origin

from planner.engine.core.caching import cache_for_process
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.far_ends import CABLED_LISTS, rename_far_ends, rename_far_ports
from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.engine.core.references import (
    Targets,
    already_checked,
    dangling_references,
    distinct_references,
    references_in,
)
from planner.engine.core.structure import KEYS, field_annotations, is_part_list, part_of
from planner.engine.schema import MigrationChoices, Node, Software, VmSource
from planner.engine.schema.fields import Ref

# A plan's JSON omits these objects, so they must mean the same as no object.
EMPTY_PARTS = (MigrationChoices(), Software(), VmSource())


def canonical(plan: Plan, stored: Plan | None = None) -> Plan:
    """Return the plan with references spelled like their targets and empty text set to None.

    Fields that are unchanged from the already normalized plan ``stored`` are skipped.
    """
    skip = already_checked(plan, stored)
    changed: Plan = without_empty_text(respell_references(plan, skip), skip)
    if plan.baseline is not None and "baseline" not in skip:
        baseline = canonical(plan.baseline)
        if baseline is not plan.baseline:
            changed = replace(changed, baseline=baseline)
    return changed


def respell_references(plan: Plan, skip: Set[str] = frozenset()) -> Plan:
    """Return the plan with each reference in the letter case of the name that it refers to.

    If nothing changes, the same object is returned. The fields in ``skip`` are left as they are.
    """
    targets = Targets(plan)
    # Thousands of VMs share a few references, so checking those is faster than rewriting each VM.
    if "vms" not in skip:
        vm_references = distinct_references(plan.vms)
        if all(text == _respell(text, ref, targets) for text, ref in vm_references):
            skip = {*skip, "vms"}
    changed: Plan = _rewrite_references(plan, targets, _respell, skip)
    return changed


def without_empty_text(part: Any, skip: Set[str] = frozenset()) -> Any:
    """Return an object with empty optional values set to None and empty list entries removed.

    If nothing changes, the same object is returned. The fields in ``skip`` are left as they are.
    """
    optional, nested_fields = _fields_to_clean(type(part))
    changes: dict[str, Any] = {name: None for name in optional if getattr(part, name) == ""}
    for name in nested_fields:
        if name in skip:
            continue
        value = getattr(part, name)
        if not value:
            continue
        if isinstance(value, tuple):
            new: Any = _without_empty_lines(value)
        else:
            new = without_empty_text(value) if is_dataclass(value) else value
            if new in EMPTY_PARTS:
                new = None
        if new is not value:
            changes[name] = new
    return replace(part, **changes) if changes else part


def _without_empty_lines(items: tuple[Any, ...]) -> tuple[Any, ...]:
    if items and is_dataclass(items[0]):
        new = tuple(map(without_empty_text, items))
        return new if any(map(is_not, new, items, strict=False)) else items
    return tuple(item for item in items if item != "") if "" in items else items


@cache_for_process
def _fields_to_clean(part: type) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the names of a plan dataclass's fields that may contain empty text, as two tuples.

    The first names the fields that allow None. The second names those that hold nested objects or
    lists.
    """
    optional = []
    nested_fields = []
    for name, annotation in field_annotations(part).items():
        if type(None) in get_args(annotation):
            optional.append(name)
        if part_of(part, name) or _is_list(annotation):
            nested_fields.append(name)
    return tuple(optional), tuple(nested_fields)


def _is_list(annotation: Any) -> bool:
    if get_origin(annotation) in (Union, UnionType):
        return any(map(_is_list, get_args(annotation)))
    return get_origin(annotation) is tuple


def rename_references(plan: Plan, kind: str, old: str, new: str) -> Plan:
    """Return the plan with references to ``old`` in the list ``kind`` changed to ``new``.

    The object must already have its new name in ``plan``. ``kind`` is a key of
    ``references.WORDS``.
    """
    return rename_all_references(plan, kind, {old: new})


def rename_all_references(plan: Plan, kind: str, names: dict[str, str]) -> Plan:
    """Return the plan with its references to renamed objects in the list ``kind`` updated.

    ``names`` maps old names to new ones. All renames are applied at once, so two objects can swap
    names.
    """
    new_names = {old.casefold(): new for old, new in names.items()}

    def rename(text: str, ref: Ref, _: Targets) -> str:
        return new_names.get(text.casefold(), text) if kind in ref.to else text

    changed: Plan = _rewrite_references(plan, Targets(plan), rename)
    return rename_far_ends(changed, names) if kind in CABLED_LISTS else changed


def rename_own_nics(plan: Plan, names: Mapping[str, Mapping[str, str]]) -> Plan:
    """Update the nodes' host interfaces after their NICs were renamed, including swaps.

    ``names`` maps each node's name to a mapping from old to new NIC names. An interface is left
    unchanged if a virtual switch or team has the old name, because that takes precedence.
    """
    shadowed = plan.virtual_switch_by_name.keys() | plan.team_by_name.keys()

    def update_interfaces(node: Node) -> Node:
        new_names = {
            old.casefold(): new
            for old, new in names.get(node.name, {}).items()
            if old.casefold() not in shadowed
        }
        if not new_names:
            return node
        interfaces = tuple(
            replace(interface, via=new_names.get(interface.via.casefold(), interface.via))
            for interface in node.interfaces
        )
        return replace(node, interfaces=interfaces)

    return replace(plan, nodes=tuple(map(update_interfaces, plan.nodes)))


def rename_ports(plan: Plan, kind: str, renames: Sequence[tuple[str, str, str]]) -> Plan:
    """Update the references to renamed items of one of the ``PORT_LISTS``."""
    return rename_nics(plan, renames) if kind == "nics" else rename_far_ports(plan, renames)


def rename_nics(plan: Plan, renames: Sequence[tuple[str, str, str]]) -> Plan:
    """Update the references to renamed NICs, given as ``(node, old name, new name)`` tuples.

    A reference that applies to every node is only updated once no node has a NIC with the old name.
    """
    renames_by_node: dict[str, dict[str, str]] = {}
    shared_renames: dict[str, str] = {}
    for owner, old, new in renames:
        renames_by_node.setdefault(owner, {})[old] = new
        shared_renames.setdefault(old.casefold(), new)
    unchanged_names = {
        nic.name.casefold()
        for node in plan.nodes
        for nic in node.nics
        if nic.name not in renames_by_node.get(node.name, {}).values()
    }
    plan = rename_far_ports(rename_own_nics(plan, renames_by_node), renames)
    return rename_all_references(
        plan,
        "nics",
        {old: new for old, new in shared_renames.items() if old not in unchanged_names},
    )


def _rewrite_references(
    part: Any,
    targets: Targets,
    rewrite: Callable[[str, Ref, Targets], str],
    skip: Set[str] = frozenset(),
) -> Any:
    """Replace each reference in an object, recursively, with ``rewrite(name, ref, targets)``.

    Nested fields named in ``skip`` are left alone. If nothing changes, the same object is returned.
    """
    refs, nested_fields = references_in(type(part))
    if isinstance(part, Node):
        targets = targets.with_nics_of(part)
    changes: dict[str, Any] = {}
    for name, ref in refs:
        value = getattr(part, name)
        if isinstance(value, str):
            changes[name] = rewrite(value, ref, targets)
        elif value is not None:
            changes[name] = tuple(rewrite(text, ref, targets) for text in value)
    for name in nested_fields:
        if name in skip:
            continue
        value = getattr(part, name)
        if is_dataclass(value):
            changes[name] = _rewrite_references(value, targets, rewrite)
        elif is_part_list(value):
            items = tuple(_rewrite_references(item, targets, rewrite) for item in value)
            changes[name] = items if any(map(is_not, items, value, strict=False)) else value
    changes = {name: new for name, new in changes.items() if new != getattr(part, name)}
    return replace(part, **changes) if changes else part


def _respell(text: str, ref: Ref, targets: Targets) -> str:
    """Return the exact name of the object that ``text`` refers to, or else ``text`` itself."""
    folded = text.casefold()
    for kind in ref.to:
        if name := targets[kind].get(folded):
            return name
    return text


def remove_references(plan: Plan, positions: tuple[Position, ...]) -> Plan:
    """Return the plan without the references at these positions.

    A single reference becomes None, and an entry in a list of names is removed. A row that cannot
    exist without its reference, such as an interface or a cluster address, is removed entirely.
    """
    changed: Plan = _clear_references(plan, list(positions))
    return changed


def without_broken_references(plan: Plan, valid_plan: Plan | None = None) -> Plan:
    """Return the plan without the references to objects that it no longer has.

    Fields that are unchanged from the earlier ``valid_plan`` are not checked again.
    """
    broken = dangling_references(plan, valid_plan)
    return remove_references(plan, broken) if broken else plan


def _clear_references(part: Any, positions: list[Position]) -> Any:
    """Return an object without the references at ``positions``, which are relative to it."""
    positions_by_field = by_key((str(position[0]), position[1:]) for position in positions)
    changes: dict[str, Any] = {}
    for name, inner_positions in positions_by_field.items():
        value = getattr(part, name)
        if is_dataclass(value):
            changes[name] = _clear_references(value, inner_positions)
        elif isinstance(value, tuple):
            changes[name] = _clear_in_list(name, value, inner_positions)
        else:
            changes[name] = None
    return replace(part, **changes)


def _clear_in_list(
    list_name: str, items: tuple[Any, ...], positions: list[Position]
) -> tuple[Any, ...]:
    positions_by_index = by_key((position[0], position[1:]) for position in positions)
    required_fields = KEYS.get(list_name, ())
    remaining = []
    for index, item in enumerate(items):
        item_positions = positions_by_index.get(index)
        if not item_positions:
            remaining.append(item)
            continue
        if not is_dataclass(item):
            continue  # In a list of names, the item is the reference itself.
        cleared_fields = {position[0] for position in item_positions if position}
        if cleared_fields.isdisjoint(required_fields):
            remaining.append(_clear_references(item, item_positions))
    return tuple(remaining)

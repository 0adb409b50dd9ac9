"""Detects and applies the renames between two versions of a plan.

List items have no IDs, so a rename looks as if one item was removed and another was added at the
same position. There are two ways to decide that they are the same item:

- ``find_renames`` requires that only the name changed. Merging uses it, because a wrong guess would
  apply one person's edits to a different item.
- ``moved_paths`` accepts an item that was also edited, and it searches nested lists too. It lets
  comments and assumptions stay with their item.
"""

from collections.abc import Iterator, Mapping
from dataclasses import Field, dataclass, fields, is_dataclass, replace
from typing import Any

from planner.engine.core.editing.accepted_findings import move_accepted
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.hardware.far_ends import CABLED_LISTS, map_far_ends
from planner.engine.core.paths import Names, names_in, part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import KEYS, field_annotations, part_of

# The lists whose items can be renamed, in dependency order. The second value is the list's name in
# references, or "" if nothing refers to it.
LISTS: tuple[tuple[tuple[str, ...], str], ...] = (
    (("sites",), "sites"),
    (("site_links",), ""),
    (("switches",), "switches"),
    (("networks",), "networks"),
    (("teams",), "teams"),
    (("virtual_switches",), "virtual_switches"),
    (("virtual_sans",), "virtual_sans"),
    (("storage", "arrays"), "arrays"),
    (("storage", "volumes"), "volumes"),
    (("nodes",), "nodes"),
    (("vms",), "vms"),
    (("recovery",), ""),
    (("requirements",), ""),
    (("other_servers",), ""),
)
FIELDS_WITH_NAME = ("name", "iscsi_initiator")  # A node's IQN contains its name.
Moves = dict[str, str]  # new paths by case-folded old path


@dataclass(frozen=True, slots=True)
class Rename:
    """A list item that was renamed from ``old`` to ``new``."""

    old: str
    new: str


def find_renames(old: Plan, new: Plan, list_path: Names) -> Iterator[Rename]:
    """Yield a ``Rename`` for each list item whose name changed between plans ``old`` and ``new``.

    ``list_path`` leads to the list. An item counts only if its position and all other values are
    unchanged, its new name was unused, and its old name is no longer used.
    """
    if list_path[-1] in CABLED_LISTS:  # A cable changes when the device at its far end is renamed.
        old = map_far_ends(old, lambda _: None)
        new = map_far_ends(new, lambda _: None)
    old_items = part_at(old, list_path)
    new_items = part_at(new, list_path)
    if old_items == new_items:
        return
    old_names = _folded_names(old_items)
    new_names = _folded_names(new_items)
    for old_item, new_item in zip(old_items, new_items, strict=False):
        is_removed = old_item.name.casefold() not in new_names
        is_added = new_item.name.casefold() not in old_names
        if is_removed and is_added and _differs_only_in_name(old_item, new_item):
            yield Rename(old_item.name, new_item.name)


def _folded_names(items: tuple[Any, ...]) -> set[str]:
    return {item.name.casefold() for item in items}


def _differs_only_in_name(old_item: Any, new_item: Any) -> bool:
    new_values = {
        field: getattr(new_item, field) for field in FIELDS_WITH_NAME if hasattr(new_item, field)
    }
    return bool(replace(old_item, **new_values) == new_item)


def apply_renames(plan: Plan, list_path: Names, kind: str, names: Mapping[str, str]) -> Plan:
    """Return the plan with items of one list renamed and the references to them updated.

    ``list_path`` leads to the list. ``kind`` is the key by which references identify that list,
    or "" to leave references unchanged. ``names`` maps old names to new ones. A rename is skipped
    if the old name does not exist or the new name is in use.
    """
    items = part_at(plan, list_path)
    renames = _possible_renames(items, names)
    if not renames:
        return plan
    new_names = {old.casefold(): new for old, new in renames.items()}
    renamed_items = tuple(
        replace(item, name=new_names.get(item.name.casefold(), item.name)) for item in items
    )
    plan = replace_at(plan, list_path, renamed_items)
    if kind:
        plan = rename_all_references(plan, kind, renames)
    path_changes = [(path(*list_path, old), path(*list_path, new)) for old, new in renames.items()]
    return move_accepted(plan, path_changes)


def _possible_renames(items: tuple[Any, ...], names: Mapping[str, str]) -> dict[str, str]:
    """Return the renames whose old name exists and whose new name is free, taking them in turn."""
    names_in_use = _folded_names(items)
    renames = {}
    for old, new in names.items():
        if old.casefold() in names_in_use and new.casefold() not in names_in_use:
            names_in_use.remove(old.casefold())
            names_in_use.add(new.casefold())
            renames[old] = new
    return renames


def moved_paths(old: Plan, new: Plan) -> Moves:
    """Return the new path of every renamed item, keyed by its case-folded old path.

    An item counts as renamed if it has a new name at the same position. An item that was replaced
    with a dissimilar one does not.
    """
    return dict(_moves_in_part(old, new, (), ()))


def follow_path(subject: str, moves: Moves) -> str:
    """Return the path, such as ``nodes/HV01``, that the object at ``subject`` has after renames.

    ``moves`` maps case-folded old paths to new paths, as returned by ``moved_paths``.
    """
    names = names_in(subject)
    for depth in range(len(names), 0, -1):
        new_path = moves.get(path(*names[:depth]).casefold())
        if new_path is not None:
            return path(*names_in(new_path), *names[depth:])
    return subject


def _moves_in_part(
    old: Any, new: Any, old_parent: Names, new_parent: Names
) -> Iterator[tuple[str, str]]:
    """Yield the old and the new path of each renamed item within an object."""
    part_class = type(new)
    for field in field_annotations(part_class):
        nested = part_of(part_class, field)
        if nested is None:
            continue
        old_value = getattr(old, field)
        new_value = getattr(new, field)
        if old_value is new_value or old_value is None or new_value is None:
            continue
        if not nested.is_list:
            yield from _moves_in_part(
                old_value, new_value, (*old_parent, field), (*new_parent, field)
            )
        elif field not in KEYS:  # The items of those lists have no names.
            yield from _moves_in_list(
                old_value, new_value, (*old_parent, field), (*new_parent, field)
            )


def _moves_in_list(
    old_items: tuple[Any, ...], new_items: tuple[Any, ...], old_parent: Names, new_parent: Names
) -> Iterator[tuple[str, str]]:
    """Match each item with its old version, by name or else by position, and look inside it."""
    old_by_name = {item.name.casefold(): item for item in old_items}
    new_names = _folded_names(new_items)
    for index, new_item in enumerate(new_items):
        old_item = old_by_name.get(new_item.name.casefold())
        if old_item is None:
            if index >= len(old_items):
                continue
            old_item = old_items[index]
            still_exists = old_item.name.casefold() in new_names
            if still_exists or not _is_similar(old_item, new_item):
                continue
            yield path(*old_parent, old_item.name).casefold(), path(*new_parent, new_item.name)
        if old_item is not new_item:
            yield from _moves_in_part(
                old_item, new_item, (*old_parent, old_item.name), (*new_parent, new_item.name)
            )


def _is_similar(old_item: Any, new_item: Any) -> bool:
    """Return whether two items agree in at least half of their values, ignoring the name."""
    equal_count = different_count = 0
    for field in fields(old_item):
        old_value = getattr(old_item, field.name)
        new_value = getattr(new_item, field.name)
        if field.name == "name" or (_is_empty(old_value, field) and _is_empty(new_value, field)):
            continue
        if old_value == new_value:
            equal_count += 1
        else:
            different_count += 1
    return equal_count >= different_count


def _is_empty(value: Any, definition: Field[Any]) -> bool:
    """Return whether a field's value, including all nested values, is empty or the default."""
    if is_dataclass(value):
        return all(_is_empty(getattr(value, field.name), field) for field in fields(value))
    return value is None or value == () or value == definition.default

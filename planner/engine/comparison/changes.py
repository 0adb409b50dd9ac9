"""Finds every value that differs between two versions of a plan, matching list items by name."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import dataclass
from typing import Any

from planner.engine.core.editing.rename_detection import LISTS, apply_renames
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import interleaved_path, part_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, key_fields, part_of
from planner.engine.schema import MigrationChoices, VmSource

ORDER = "order"  # used in place of a field name when a list was reordered
# Two items of these lists are unrelated, however much their other values agree.
NEVER_RENAMED = ("observed", "edits", "step_notes", "steps", "turns", "waves")
Key = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ChangeLocation:
    """The path to an object in a plan: the field names, and the list items along the way."""

    keys: tuple[str, ...] = ()
    items: tuple[Any, ...] = ()

    def under(self, key: str) -> ChangeLocation:
        """Return this path extended by the field name ``key``."""
        return ChangeLocation((*self.keys, key), self.items)

    def item(self, item: Any) -> ChangeLocation:
        return ChangeLocation(self.keys, (*self.items, item))


@dataclass(frozen=True, slots=True)
class Change:
    """One difference between two plans: a changed field, or an added or removed list item.

    ``field`` is "" if the last item in ``location`` was added or removed. A missing old or new
    value is None. The items in ``location`` are those after the change.
    """

    location: ChangeLocation
    part: type
    field: str
    before: Any
    after: Any

    @property
    def is_addition(self) -> bool:
        """Return whether a list item was added."""
        return not self.field and self.before is None

    @property
    def is_removal(self) -> bool:
        """Return whether a list item was removed."""
        return not self.field and self.after is None


def changes(before: Plan, after: Plan) -> Iterator[Change]:
    """Yield every change between two plans, in plan order.

    A renamed item counts as the same item if most of its values are unchanged. References to it
    then count as unchanged too. Baselines are not compared, because they are plans of their own.
    """
    for list_path, kind in LISTS:
        pairs = renamed_items(part_at(before, list_path), part_at(after, list_path), ("name",))
        for old, new in pairs:
            yield Change(ChangeLocation(list_path, (old,)), type(new), "name", old.name, new.name)
        if pairs:  # Give the old plan the new names, so that only the other changes remain.
            names = {old.name: new.name for old, new in pairs}
            before = apply_renames(before, list_path, kind, names)
    yield from _compare_objects(before, after, ChangeLocation())


def new_names(all_changes: Iterable[Change]) -> Mapping[str, str]:
    """Map the old, casefolded path of each renamed plan item to the item's new name.

    If an item's parent was also renamed, the path contains the parent's new name.
    """
    names = {}
    for change in all_changes:
        location = change.location
        if change.field == "name" and location.items:
            parent_names = [parent.name for parent in location.items[:-1]]
            old_path = interleaved_path(Plan, location.keys, [*parent_names, change.before])
            names[old_path.casefold()] = change.after
    return names


def renamed_items(
    old: tuple[Any, ...], new: tuple[Any, ...], id_fields: tuple[str, ...]
) -> list[tuple[Any, Any]]:
    """Return ``(old, new)`` pairs of the list items that appear to have been renamed.

    ``id_fields`` identify an item. A removed item and an added item are paired if they have similar
    values and follow the same item in their lists. If different numbers of items were removed and
    added at that position, only items with identical values are paired.
    """
    old, new = without_common_ends(old, new)
    if not old or not new:
        return []
    removed = _group_by_predecessor(old, id_fields, {_key(item, id_fields) for item in new})
    added = _group_by_predecessor(new, id_fields, {_key(item, id_fields) for item in old})
    pairs: list[tuple[Any, Any]] = []
    for predecessor, removed_items in removed.items():
        pairs += _pair_items(removed_items, added.get(predecessor, []), id_fields)
    return pairs


def _group_by_predecessor(
    items: Iterable[Any], id_fields: tuple[str, ...], others: Set[Key]
) -> dict[Key | None, list[Any]]:
    """Group the ``items`` that another list lacks by the nearest earlier item in both lists.

    ``others`` holds the keys of the other list. Items without such a predecessor are grouped under
    None.
    """
    groups: dict[Key | None, list[Any]] = {}
    predecessor = None
    for item in items:
        key = _key(item, id_fields)
        if key in others:
            predecessor = key
        else:
            groups.setdefault(predecessor, []).append(item)
    return groups


def _pair_items(
    removed: list[Any], added: list[Any], id_fields: tuple[str, ...]
) -> Iterator[tuple[Any, Any]]:
    if len(removed) == len(added):
        for old_item, new_item in zip(removed, added, strict=True):
            if _is_similar(old_item, new_item, id_fields):
                yield old_item, new_item
        return
    # In reverse, so that ``pop`` takes identical items in their list order.
    added_by_values = by_key((_values_except(item, id_fields), item) for item in reversed(added))
    for old_item in removed:
        if identical_items := added_by_values.get(_values_except(old_item, id_fields)):
            yield old_item, identical_items.pop()


def _values_except(item: Any, id_fields: tuple[str, ...]) -> tuple[Any, ...]:
    """Return the values of all of an item's fields except those in ``id_fields``."""
    return tuple(
        getattr(item, name) for name in field_annotations(type(item)) if name not in id_fields
    )


def without_common_ends(
    old: tuple[Any, ...], new: tuple[Any, ...]
) -> tuple[tuple[Any, ...], tuple[Any, ...]]:
    """Return both sequences with their common prefix and common suffix removed."""
    start = _common_prefix_length(old, new)
    old, new = old[start:], new[start:]
    end = _common_prefix_length(reversed(old), reversed(new))
    return old[: len(old) - end], new[: len(new) - end]


def _common_prefix_length(old: Iterable[Any], new: Iterable[Any]) -> int:
    """Return the number of leading items that are equal in both sequences."""
    count = 0
    for old_item, new_item in zip(old, new, strict=False):
        if old_item is not new_item and old_item != new_item:
            break
        count += 1
    return count


def _is_similar(first: Any, second: Any, id_fields: tuple[str, ...]) -> bool:
    """Return whether two items agree in at least half of their values.

    The fields in ``id_fields`` and fields that are empty in both items are ignored.
    """
    equal = different = 0
    for name in field_annotations(type(first)):
        first_value, second_value = getattr(first, name), getattr(second, name)
        if name in id_fields or (first_value in (None, ()) and second_value in (None, ())):
            continue
        if first_value == second_value:
            equal += 1
        else:
            different += 1
    return equal >= different


def _key(item: Any, id_fields: tuple[str, ...]) -> Key:
    return tuple(getattr(item, name).casefold() for name in id_fields)


def _compare_objects(before: Any, after: Any, location: ChangeLocation) -> Iterator[Change]:
    kind = type(after)
    for name in field_annotations(kind):
        old, new = getattr(before, name), getattr(after, name)
        if old is new or name == "baseline" or old == new:
            continue
        nested = part_of(kind, name)
        if nested is not None and nested.is_list:
            yield from _compare_lists(name, nested.part_class, old, new, location.under(name))
        elif nested is not None and nested.part_class is VmSource:  # An import writes it whole.
            yield Change(location, kind, name, old, new)
        elif nested is not None and nested.part_class is MigrationChoices:
            unset = MigrationChoices()
            yield from _compare_objects(old or unset, new or unset, location.under(name))
        elif nested is not None and old is not None and new is not None:
            yield from _compare_objects(old, new, location.under(name))
        else:
            yield Change(location, kind, name, old, new)


def _compare_lists(
    name: str, kind: type, old: tuple[Any, ...], new: tuple[Any, ...], location: ChangeLocation
) -> Iterator[Change]:
    id_fields = key_fields(name)
    old, new = without_common_ends(old, new)
    before = {_key(item, id_fields): item for item in old}
    after = {_key(item, id_fields): item for item in new}
    renamed = [] if name in NEVER_RENAMED else renamed_items(old, new, id_fields)
    old_item_by_new_id = {id(new_item): old_item for old_item, new_item in renamed}
    for key, item in after.items():
        old_item = before.get(key) or old_item_by_new_id.get(id(item))
        if old_item is None:
            yield Change(location.item(item), kind, "", None, item)
        elif old_item is not item:
            yield from _compare_objects(old_item, item, location.item(item))
    renamed_ids = {id(old_item) for old_item, _ in renamed}
    for key, item in before.items():
        if key not in after and id(item) not in renamed_ids:
            yield Change(location.item(item), kind, "", item, None)
    old_order = [key for key in before if key in after]
    new_order = [key for key in after if key in before]
    if old_order != new_order:
        yield Change(location, kind, ORDER, old, new)

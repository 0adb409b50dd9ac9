"""Builds, splits and follows the paths that lead to the parts and values of a plan.

A *part* is an object in a plan, such as a node. There are four ways to say where something is:

Path: ``"nodes/HV01/nics/NIC1"``
    Field names and item names as one text, for anything that is stored or sent, such as the subject
    of a finding. A slash within a name is escaped, so use ``path`` and ``names_in`` to convert.

Names: ``("nodes", "HV01", "nics", "NIC1")``
    The same steps without escaping, for code that inspects or extends a path.

Position: ``("nodes", 0, "nics", 1)``
    List indexes in place of item names, for items whose names may be missing, duplicated or about
    to change, as in a form. A position is valid only until items are added, removed or reordered.

Pattern: ``"nodes/*/nics/*/speed_gbps"``
    A path with ``*`` in place of every item name, for reading or changing a field in all items.

Item names match in any letter case. An item without a name, such as an interface, goes by the name
of its network. ``Plan`` itself builds paths, so the functions that work on classes instead of
objects take it as their ``root`` argument.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from difflib import get_close_matches
from functools import lru_cache
from operator import is_
from typing import TYPE_CHECKING, Any

from planner.engine.core.caching import copy_cached, once_per_plan
from planner.engine.core.structure import (
    UNSET,
    field_annotations,
    key_fields,
    list_fields,
    member_name,
    part_of,
    shape_of,
)

if TYPE_CHECKING:
    from planner.engine.core.plan import Plan

Names = tuple[str, ...]
Position = tuple[str | int, ...]


# Converting between the notations


def path(*names: str) -> str:
    """Join field names and item names into a path, escaping any slashes within them."""
    text = "/".join(names)
    if "%" not in text and text.count("/") == len(names) - 1:
        return text
    return "/".join(map(_escaped, names))


def _escaped(name: str) -> str:
    return name.replace("%", "%25").replace("/", "%2F")


def names_in(subject: str) -> list[str]:
    """Split a path or a pattern into its unescaped names. This is the inverse of ``path``."""
    names = subject.split("/")
    if "%" not in subject:
        return names
    return [name.replace("%2F", "/").replace("%25", "%") for name in names]


def first_field(subject: str) -> str:
    """Return the field that a path or a pattern starts with, such as ``nodes``."""
    return subject.partition("/")[0]


def field_path(subject: str, field: str) -> str:
    """Return the full path of a field, given its path relative to the part at ``subject``."""
    return f"{subject}/{field}" if subject else field


def is_within(subject: str, ancestor: str) -> bool:
    """Return whether a path leads to the part or list at ``ancestor``, or to something in it."""
    return f"{subject}/".casefold().startswith(f"{ancestor}/".casefold())


def field_names_in(root: type, subject: str) -> Names:
    """Return the field names in the path of a list item, such as ``("nodes", "nics")``.

    Field names and item names alternate, after a first field such as ``storage`` that is no list.
    """
    names = names_in(subject)
    if names[0] in list_fields(root):
        return tuple(names[::2])
    return (names[0], *names[1::2])


def item_names_in(root: type, subject: str) -> list[str]:
    """Return the names that ``field_names_in`` leaves out, such as ``["HV01", "NIC1"]``."""
    names = names_in(subject)
    return names[1::2] if names[0] in list_fields(root) else names[2::2]


def interleaved_path(root: type, field_names: Names, item_names: Iterable[str]) -> str:
    """Build a path from field names, following each list with the next item name, if any."""
    names = []
    remaining_items = list(item_names)
    part_class = root
    for field in field_names:
        nested = part_of(part_class, field)
        if nested is None:
            raise LookupError(f"{part_class.__name__} has no parts called {field}")
        names.append(field)
        if nested.is_list and remaining_items:
            names.append(remaining_items.pop(0))
        part_class = nested.part_class
    return path(*names)


def field_position(position: Position) -> Position:
    """Return the position of the field that holds a value, which may be one entry of a list."""
    return position[:-1] if isinstance(position[-1], int) else position


def names_at(plan: Plan, position: Position) -> Names:
    """Return the names that lead to a position."""
    names = []
    for depth, step in enumerate(position, start=1):
        if isinstance(step, int):
            names.append(member_name(part_at(plan, position[:depth])))
        else:
            names.append(step)
    return tuple(names)


@lru_cache(maxsize=4096)
def pattern_of(root: type, names: Names) -> str:
    """Return the pattern that has ``*`` in place of each item name in ``names``."""
    steps = []
    part_class, is_list = root, False
    for name in names:
        if is_list:
            steps.append("*")
            is_list = False
        else:
            steps.append(name)
            part_class, is_list = shape_of(part_class).get(name) or (part_class, False)
    return "/".join(steps)


# Following a position


def part_at(part: Any, position: Position) -> Any:
    """Return what is at a position within ``part``, or None if its last index is out of range."""
    for step in position:
        if isinstance(step, int):
            part = part[step] if step < len(part) else None
        else:
            part = getattr(part, step)
    return part


def replace_at(part: Any, position: Position, new: Any) -> Any:
    """Return a copy of ``part`` with ``new`` at a position. An index past the end appends it."""
    if not position:
        return new
    step, later_steps = position[0], position[1:]
    if isinstance(step, int):
        old_item = part[step] if step < len(part) else None
        items = list(part)
        items[step : step + 1] = [replace_at(old_item, later_steps, new)]
        return tuple(items)
    return replace(part, **{step: replace_at(getattr(part, step), later_steps, new)})


# Following a path


def find_part(plan: Plan, subject: str) -> Any:
    """Return the part at a path, or None if the path leads to a list, a plain value or nothing.

    The empty path leads to the plan itself.
    """
    located = _locate_part(plan, subject)
    return None if located is None else located[1]


def change_part(plan: Plan, subject: str, **values: Any) -> Plan | None:
    """Return a copy of the plan in which the part at a path has the given field values.

    Return None if the part does not exist, lacks one of the fields or already has these values.
    """
    located = _locate_part(plan, subject)
    if located is None:
        return None
    position, part = located
    if not all(hasattr(part, field) for field in values):
        return None
    if all(getattr(part, field) == value for field, value in values.items()):
        return None
    changed: Plan = replace_at(plan, position, replace(part, **values))
    if "name" not in values:
        copy_cached(_top_level_indexes, plan, changed)
    return changed


def replace_part(plan: Plan, subject: str, new: Any) -> Plan:
    """Return a copy of the plan with ``new`` in place of the part at a path, if it has one."""
    located = _locate_part(plan, subject)
    return plan if located is None else replace_at(plan, located[0], new)


def _locate_part(plan: Plan, subject: str) -> tuple[Position, Any] | None:
    """Return the position of the part at a path and the part itself, or None if there is none."""
    names = [name for name in names_in(subject) if name]
    position: list[str | int] = []
    part: Any = plan
    while names:
        field = names.pop(0)
        nested = part_of(type(part), field)
        if nested is None:
            return None
        owner, part = part, getattr(part, field)
        if part is None:
            return None
        position.append(field)
        if nested.is_list:
            index = _item_index(plan, owner, field, names.pop(0)) if names else None
            if index is None:
                return None
            position.append(index)
            part = part[index]
    return tuple(position), part


def _item_index(plan: Plan, owner: Any, field: str, name: str) -> int | None:
    """Return the index of the first item called ``name`` in a list of ``owner``."""
    indexes = _top_level_indexes(plan) if owner is plan else {}
    if field not in indexes:
        name_field = key_fields(field)[0]
        index_by_name: dict[str, int] = {}
        for index, item in enumerate(getattr(owner, field)):
            index_by_name.setdefault(getattr(item, name_field).casefold(), index)
        indexes[field] = index_by_name
    return indexes[field].get(name.casefold())


@once_per_plan
def _top_level_indexes(plan: Plan) -> dict[str, dict[str, int]]:
    """Return the cache that ``_item_index`` fills for the plan's own lists, which can be long."""
    return {}


# Following names


def find_value(part: Any, names: Iterable[str]) -> Any:
    """Return the part, list or plain value that ``names`` lead to within ``part``, or None."""
    for name in names:
        part = find_item(part, name) if isinstance(part, tuple) else getattr(part, name, None)
    return part


def find_item(items: Iterable[Any], name: str) -> Any:
    """Return the first item called ``name``, or None."""
    folded_name = name.casefold()
    for item in items:
        if member_name(item).casefold() == folded_name:
            return item
    return None


def copy_value(target: Any, source: Any, names: Sequence[str]) -> Any:
    """Return ``target`` with the part or value that ``names`` lead to taken from ``source``.

    If the names end at a list item, it is added, replaced or removed to match ``source``. Nothing
    is copied if an item along the way is missing on either side.
    """
    if not names or target is None or source is None:
        return source
    name, later_names = names[0], names[1:]
    if not isinstance(target, tuple):
        value = copy_value(getattr(target, name), getattr(source, name), later_names)
        return replace(target, **{name: value})
    old_item = find_item(target, name)
    new_item = find_item(source, name)
    if old_item is not None and new_item is not None:
        copy = copy_value(old_item, new_item, later_names)
        return tuple(copy if item is old_item else item for item in target)
    if later_names:
        return target
    if new_item is None:
        return tuple(item for item in target if item is not old_item)
    return (*target, new_item)


class PartIndex:
    """Serves many lookups in one plan, by indexing each list when it is first searched.

    Unlike ``find_value``, it finds the last of several items that have the same name.
    """

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._lists: dict[int, dict[str, Any]] = {}

    def __getitem__(self, names: Names) -> Any:
        """Return the part, list or plain value that ``names`` lead to, or None."""
        part: Any = self._plan
        for name in names:
            if part is None:
                break
            if not isinstance(part, tuple):
                part = getattr(part, name, None)
                continue
            if id(part) not in self._lists:
                self._lists[id(part)] = {member_name(item).casefold(): item for item in part}
            part = self._lists[id(part)].get(name.casefold())
        return part


# Following a pattern


def parts_at(plan: Plan, pattern: str) -> list[tuple[Names, Any]]:
    """Return the names and the value of everything that matches a pattern."""
    matches: list[tuple[Names, Any]] = [((), plan)]
    for step in names_in(pattern):
        parents, matches = matches, []
        if step == "*":
            for names, items in parents:
                for item in items:
                    matches.append(((*names, member_name(item)), item))
        else:
            for names, part in parents:
                if part is not None:
                    matches.append(((*names, step), getattr(part, step)))
    return matches


def values_at(plan: Plan, pattern: str) -> dict[str, Any]:
    """Return the values that are set at a pattern, keyed by path."""
    matches: list[tuple[str, Any]] = [("", plan)]  # Each path has a leading slash.
    for step in names_in(pattern):
        if step == "*":
            matches = [
                (f"{parent}/{_escaped(member_name(item))}", item)
                for parent, items in matches
                for item in items
            ]
        else:
            matches = [
                (f"{parent}/{step}", getattr(part, step))
                for parent, part in matches
                if part is not None
            ]
    return {subject[1:]: value for subject, value in matches if value not in UNSET}


def map_parts(plan: Plan, pattern: str, change: Callable[[Names, Any], Any]) -> Plan:
    """Replace each match of a pattern with ``change(names, match)``. Unchanged parts are reused."""
    steps = names_in(pattern) if pattern else []

    def visit(names: Names, part: Any) -> Any:
        if len(names) == len(steps):
            return change(names, part)
        step = steps[len(names)]
        if step == "*":
            items = [visit((*names, member_name(item)), item) for item in part]
            is_unchanged = all(map(is_, items, part, strict=False))
            return part if is_unchanged else tuple(items)
        old = getattr(part, step)
        new = visit((*names, step), old)
        return part if new is old else replace(part, **{step: new})

    changed: Plan = visit((), plan)
    return changed


def with_value(plan: Plan, pattern: str, value: Any) -> Plan:
    """Return the plan with ``value`` at every match of a pattern."""
    return map_parts(plan, pattern, lambda _, old: old if old == value else value)


# Following the schema's classes, without a plan


class PatternError(ValueError):
    """A pattern does not fit the schema."""

    def __init__(self, pattern: str, problem: str) -> None:
        super().__init__(f"Invalid pattern {pattern!r}: {problem}")


def check_pattern(root: type, pattern: str) -> None:
    """Raise ``PatternError`` unless a pattern leads to a part, a list or a plain value."""
    _matched_class(root, pattern)


def is_value_pattern(root: type, pattern: str) -> bool:
    """Return whether a pattern is valid and leads to plain values rather than to parts."""
    try:
        return _matched_class(root, pattern) is None
    except PatternError:
        return False


def _matched_class(root: type, pattern: str) -> type | None:
    """Return the class of the parts that a pattern leads to, or None for plain values."""
    part_class: type | None = root
    is_list = False
    field = ""
    steps = names_in(pattern) if pattern else []
    for step in steps:
        if part_class is None:
            raise PatternError(pattern, f"{field!r} holds plain values, so nothing can follow it.")
        if is_list:
            if step != "*":
                raise PatternError(pattern, f"{field!r} is a list, so '*' must follow it.")
            is_list = False
        elif step in field_annotations(part_class):
            field = step
            part_class, is_list = part_of(part_class, field) or (None, False)
        else:
            similar = get_close_matches(step, field_annotations(part_class), n=1)
            hint = f" Did you mean {similar[0]!r}?" if similar else ""
            raise PatternError(pattern, f"{part_class.__name__} has no field {step!r}.{hint}")
    return part_class


def owner_class(root: type, steps: Position) -> type:
    """Return the class that declares the last field of a position or of a split pattern."""
    part_class = root
    for step in steps[:-1]:
        nested = part_of(part_class, step) if isinstance(step, str) else None
        if nested is not None:
            part_class = nested.part_class
    return part_class


@lru_cache(maxsize=4096)
def resolve_field(root: type, subject_fields: Names, field: str) -> tuple[type, str]:
    """Return the class that declares the field at the end of a relative path, and its name.

    The path ``field`` starts at the part that the field names ``subject_fields`` lead to. If a step
    does not fit the schema, the last class that was reached is returned.
    """
    *steps, name = names_in(field)
    part_class = root
    for subject_field in filter(None, subject_fields):
        nested = part_of(part_class, subject_field)
        if nested is None:
            return part_class, name
        part_class = nested.part_class
    while steps:
        nested = part_of(part_class, steps.pop(0))
        if nested is None:
            break
        part_class = nested.part_class
        if nested.is_list and steps:
            steps.pop(0)  # the item's name
    return part_class, name

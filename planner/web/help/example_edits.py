"""Applies the edits of a rule example to a plan in JSON form."""

import copy
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from planner.engine.core.paths import names_in

NAME_KEYS = ("name", "network", "rule")  # the keys that identify the items of a list
NUMBER_RANGE = re.compile(r"\{(\d+)\.\.(\d+)\}")
Edits = Mapping[str, Any]


def apply_edits(document: Mapping[str, Any], edits: Edits) -> dict[str, Any]:
    """Return a copy of a plan document with the edits applied.

    A path consists of keys and, within lists, item names: ``nodes/HV01/memory_gib``. ``*`` matches
    every item. A value at an item's path replaces or adds that item, and null removes it. A range
    such as ``disks/Data {1..3}`` does so for three items. Raise ``KeyError`` if an item is missing.
    """
    changed: dict[str, Any] = json.loads(json.dumps(document))  # faster than copy.deepcopy
    for path, value in edits.items():
        for item_path, item_value in _expand_range(path, value):
            _set_value(changed, names_in(item_path), item_value)
    return changed


def _expand_range(path: str, value: Any) -> Iterator[tuple[str, Any]]:
    """Expand an edit with a ``{1..3}`` range into one per item. Yield other edits unchanged."""
    match = NUMBER_RANGE.search(path)
    if match is None:
        yield path, value
        return
    first, last = match.groups()
    for number in range(int(first), int(last) + 1):
        item_path = path.replace(match.group(), str(number))
        yield item_path, {**value, "name": names_in(item_path)[-1]}


def _set_value(part: Any, steps: list[str], value: Any) -> None:
    if isinstance(part, list):
        _set_in_list(part, steps, value)
        return
    key, *later_steps = steps
    if later_steps:
        if part.get(key) is None:
            part[key] = {}
        _set_value(part[key], later_steps, value)
    else:
        part[key] = copy.deepcopy(value)


def _set_in_list(members: list[Any], steps: list[str], value: Any) -> None:
    name, *later_steps = steps
    matches = [member for member in members if name == "*" or _is_called(member, name)]
    if later_steps:
        if not matches:
            raise KeyError(name)
        for member in matches:
            _set_value(member, later_steps, value)
        return
    # The matches are one item, the whole list or nothing, so they always form a single slice.
    index = members.index(matches[0]) if matches else len(members)
    del members[index : index + len(matches)]
    if value is not None:
        members.insert(index, copy.deepcopy(value))


def _is_called(member: dict[str, Any], name: str) -> bool:
    member_name = next((member[key] for key in NAME_KEYS if key in member), "")
    return str(member_name).casefold() == name.casefold()

"""Reads, changes and compares the parts of a plan that a pattern names.

A pattern is a path in which ``*`` stands for every item of a list, as in ``nodes/*/memory_gib``.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import fields, replace
from functools import lru_cache
from operator import is_
from typing import Any, NamedTuple

from planner.core.caching import cache_for_process
from planner.core.plan import Plan, names_in, path
from planner.core.positions import Place, part_at
from planner.core.references import KEYS, member_name, part_of

Names = tuple[str, ...]  # the steps of a path
UNSET = (None, ())


class Change(NamedTuple):
    """A value that differs between two plans. It is None on the side that does not have it."""

    field: str
    names: Names
    old: Any
    new: Any


@cache_for_process
def shape_of(kind: type) -> dict[str, tuple[type, bool] | None]:
    """Return ``part_of`` for each field of a plan class, except for the records about the plan."""
    names = (each.name for each in fields(kind) if each.name not in ("assumed", "accepted"))
    return {name: part_of(kind, name) for name in names}


@lru_cache(maxsize=4096)
def field_of(names: Names) -> str:
    """Return the pattern for a path, which has ``*`` in place of each item's name."""
    kind: type = Plan
    keys, is_list = [], False
    for name in names:
        keys.append("*" if is_list else name)
        kind, is_list = (not is_list and shape_of(kind).get(name)) or (kind, False)
    return "/".join(keys)


def names_at(plan: Plan, place: Place) -> Names:
    """Return the path for a position, which has list indexes in place of the items' names."""
    return tuple(
        member_name(part_at(plan, place[: n + 1])) if isinstance(each, int) else each
        for n, each in enumerate(place)
    )


def parts_at(plan: Plan, pattern: str) -> list[tuple[Names, Any]]:
    """Return the path and the value of everything that matches a pattern."""
    found: list[tuple[Names, Any]] = [((), plan)]
    for key in names_in(pattern):
        if key == "*":
            found = [((*at, member_name(e)), e) for at, items in found for e in items]
        else:
            found = [((*at, key), getattr(part, key)) for at, part in found if part is not None]
    return found


def values_at(plan: Plan, pattern: str) -> dict[str, Any]:
    """Return the values that are set at a pattern, keyed by path."""
    return {path(*at): value for at, value in parts_at(plan, pattern) if value not in UNSET}


def map_parts(plan: Plan, pattern: str, change: Callable[[Names, Any], Any]) -> Plan:
    """Replace each match of a pattern with ``change(path, part)``. Unchanged parts are reused."""
    keys = names_in(pattern) if pattern else []

    def visit(at: Names, part: Any) -> Any:
        if len(at) == len(keys):
            return change(at, part)
        if (key := keys[len(at)]) == "*":
            items = tuple(visit((*at, member_name(each)), each) for each in part)
            return part if all(map(is_, items, part)) else items
        inner = visit((*at, key), getattr(part, key))
        return part if inner is getattr(part, key) else replace(part, **{key: inner})

    changed: Plan = visit((), plan)
    return changed


def with_value(plan: Plan, pattern: str, value: Any) -> Plan:
    return map_parts(plan, pattern, lambda _, old: old if old == value else value)


def differs(old: Plan, new: Plan, pattern: str) -> bool:
    """Return whether two plans differ at a pattern. Items are paired by position, not by name.

    A pattern that ends with ``*`` compares only the number of items.
    """

    def compare(was: Any, now: Any, keys: Sequence[str]) -> bool:
        if was is now or not keys:
            return was is not now and bool(was != now)
        if keys[0] != "*":
            return compare(getattr(was, keys[0]), getattr(now, keys[0]), keys[1:])
        rest = keys[1:]
        pairs = zip(was, now, strict=False) if rest else ()
        return len(was) != len(now) or any(a is not b and compare(a, b, rest) for a, b in pairs)

    return compare(old, new, pattern.split("/"))


def changes(old: Any, new: Any, at: Names = (), start: str = "") -> Iterator[Change]:
    """Yield each value that differs between two plans or parts. Items are paired by name."""
    for name, inner in shape_of(type(new or old)).items():
        was, now = getattr(old, name, None), getattr(new, name, None)
        if was is now or was == now or (was in UNSET and now in UNSET):
            continue
        if inner is None:
            yield Change(start + name, (*at, name), *(None if e == () else e for e in (was, now)))
        elif inner[1]:
            before, after = _by_name(name, was or ()), _by_name(name, now or ())
            for key in after | before:
                a, b = before.get(key), after.get(key)
                if a is not b:
                    yield from changes(a, b, (*at, name, key[0]), f"{start}{name}/*/")
        else:
            yield from changes(was, now, (*at, name), f"{start}{name}/")


def _by_name(list_name: str, items: Sequence[Any]) -> dict[tuple[str, int], Any]:
    """Key items by name and occurrence, since a node can be on one network twice."""
    if list_name not in KEYS:
        return {(each.name, 0): each for each in items}
    names = list(map(member_name, items))
    return {(name, names[:n].count(name)): items[n] for n, name in enumerate(names)}


class PartIndex:
    """Finds the parts of a plan by path, indexing each list when it is first searched."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._lists: dict[int, dict[str, Any]] = {}

    def __getitem__(self, names: Names) -> Any:
        """Return the part or the value at a path, or None if there is none."""
        part: Any = self._plan
        for name in names:
            if not isinstance(part, tuple):
                part = getattr(part, name, None)
                continue
            if id(part) not in self._lists:
                self._lists[id(part)] = {member_name(each).casefold(): each for each in part}
            part = self._lists[id(part)].get(name.casefold())
        return part

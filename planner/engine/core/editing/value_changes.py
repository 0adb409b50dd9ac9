"""Finds the values that differ between two plans."""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from planner.engine.core.paths import Names, names_in
from planner.engine.core.plan import Plan
from planner.engine.core.structure import KEYS, UNSET, member_name, shape_of


class ValueChange(NamedTuple):
    """A value that differs between two plans. It is None on the side that does not have it."""

    field: str  # the pattern that matches ``names``
    names: Names
    old: Any
    new: Any


def differs(old: Plan, new: Plan, pattern: str) -> bool:
    """Return whether two plans differ at a pattern. Items are paired by position, not by name.

    A pattern that ends with ``*`` compares only the number of items.
    """
    return _differs(old, new, names_in(pattern))


def _differs(old: Any, new: Any, steps: Sequence[str]) -> bool:
    if old is new:
        return False
    if not steps:
        return bool(old != new)
    step, later_steps = steps[0], steps[1:]
    if step != "*":
        return _differs(getattr(old, step), getattr(new, step), later_steps)
    if len(old) != len(new):
        return True
    if not later_steps:
        return False
    for old_item, new_item in zip(old, new, strict=True):
        if old_item is not new_item and _differs(old_item, new_item, later_steps):
            return True
    return False


def changes(
    old: Any, new: Any, names: Names = (), prefix: str = "", *, skips_added: bool = False
) -> Iterator[ValueChange]:
    """Yield each value that differs between two plans or parts. Items are paired by name.

    The names of each change start with ``names``, and its pattern starts with ``prefix``.
    ``skips_added`` leaves out the values of parts that only ``new`` has.
    """
    if old is None and skips_added:
        return
    for field, nested in shape_of(type(new or old)).items():
        before, after = getattr(old, field, None), getattr(new, field, None)
        if before is after or before == after or (before in UNSET and after in UNSET):
            continue
        if nested is None:
            old_value = None if before == () else before
            new_value = None if after == () else after
            yield ValueChange(prefix + field, (*names, field), old_value, new_value)
            continue
        if not nested.is_list:
            yield from changes(
                before, after, (*names, field), f"{prefix}{field}/", skips_added=skips_added
            )
            continue
        old_items, new_items = _by_name(field, before or ()), _by_name(field, after or ())
        for key in new_items | old_items:
            old_item, new_item = old_items.get(key), new_items.get(key)
            if old_item is not new_item:
                name, _occurrence = key
                yield from changes(
                    old_item,
                    new_item,
                    (*names, field, name),
                    f"{prefix}{field}/*/",
                    skips_added=skips_added,
                )


def changes_at(old: Plan, new: Plan, pattern: str) -> Iterator[ValueChange]:
    """Yield the ``changes`` of one field, without visiting the rest of the plans."""
    steps = names_in(pattern)

    def visit(before: Any, after: Any, names: Names) -> Iterator[ValueChange]:
        if before is after or (before in UNSET and after in UNSET):
            return
        if len(names) == len(steps):
            if before != after:
                old_value, new_value = (None if value == () else value for value in (before, after))
                yield ValueChange(pattern, names, old_value, new_value)
        elif (step := steps[len(names)]) != "*":
            yield from visit(
                getattr(before, step, None), getattr(after, step, None), (*names, step)
            )
        else:
            old_items = _by_name(names[-1], before or ())
            new_items = _by_name(names[-1], after or ())
            for key in new_items | old_items:
                name, _occurrence = key
                yield from visit(old_items.get(key), new_items.get(key), (*names, name))

    return visit(old, new, ())


def _by_name(list_name: str, items: Sequence[Any]) -> dict[tuple[str, int], Any]:
    """Key items by name and occurrence, since a node can be on one network twice."""
    if list_name not in KEYS:
        return {(item.name, 0): item for item in items}
    items_by_key: dict[tuple[str, int], Any] = {}
    for item in items:
        name, occurrence = member_name(item), 0
        while (name, occurrence) in items_by_key:
            occurrence += 1
        items_by_key[name, occurrence] = item
    return items_by_key

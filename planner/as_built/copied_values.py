"""Copies individual values from one plan to another, addressed by subject path and field."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from planner.as_built.results import ChangedValue
from planner.core.paths import find_item, find_value, names_in
from planner.core.plan import Plan
from planner.core.rename_detection import LISTS, apply_renames
from planner.core.structure import part_of


def copy_values(target: Plan, source: Plan, values: Iterable[ChangedValue]) -> Plan:
    """Return the plan ``target`` with the fields listed in ``values`` copied from ``source``.

    A field is skipped if its object is missing from either plan.
    """
    for value in values:
        steps = names_in(value.subject) if value.subject else []
        if value.new_name:
            target = _rename_object(target, steps, value.new_name)
        else:
            target = _copy_value(target, source, steps, value.field)
    return target


def differs(one: Plan, other: Plan, value: ChangedValue) -> bool:
    """Return whether two plans differ in the object or field that ``value`` refers to."""
    steps = names_in(value.subject) if value.subject else []
    if value.field:
        steps.append(value.field)
    return bool(find_value(one, steps) != find_value(other, steps))


def _rename_object(plan: Plan, steps: list[str], name: str) -> Plan:
    """Return the plan with the object at the path ``steps`` renamed to ``name``.

    All references to the object are updated too.
    """
    *place, old = steps
    kind = next((kind for where, kind in LISTS if where == tuple(place)), None)
    return plan if kind is None else apply_renames(plan, tuple(place), kind, {old: name})


def _copy_value(part: Any, source: Any, steps: list[str], field: str) -> Any:
    if not steps:
        return replace(part, **{field: getattr(source, field)}) if field else source
    key, *rest = steps
    inner = part_of(type(part), key)
    here, there = getattr(part, key), getattr(source, key)
    if inner is None or not inner[1]:
        is_whole = here is None or there is None
        return replace(part, **{key: there if is_whole else _copy_value(here, there, rest, field)})
    name, *rest = rest
    return replace(part, **{key: _in_list(here, there, name, rest, field)})


def _in_list(
    here: tuple[Any, ...], there: tuple[Any, ...], name: str, rest: list[str], field: str
) -> tuple[Any, ...]:
    old, new = find_item(here, name), find_item(there, name)
    if rest or field:
        if old is None or new is None:
            return here
        changed = _copy_value(old, new, rest, field)
        return tuple(changed if each is old else each for each in here)
    if new is None:
        return tuple(each for each in here if each is not old)
    if old is None:
        return (*here, new)
    return tuple(new if each is old else each for each in here)

"""Copies individual values from one plan to another, addressed by subject path and field."""

from collections.abc import Iterable

from planner.engine.as_built.results import ChangedValue
from planner.engine.core.editing.rename_detection import LISTS, apply_renames
from planner.engine.core.paths import copy_value, find_value, names_in
from planner.engine.core.plan import Plan


def copy_values(target: Plan, source: Plan, values: Iterable[ChangedValue]) -> Plan:
    """Return the plan ``target`` with the fields listed in ``values`` copied from ``source``.

    A field is skipped if its object is missing from either plan.
    """
    for value in values:
        if value.new_name:
            target = _rename_item(target, value.subject, value.new_name)
        else:
            target = copy_value(target, source, _names_of(value))
    return target


def differs(plan: Plan, other: Plan, value: ChangedValue) -> bool:
    """Return whether two plans differ in the object or field that ``value`` refers to."""
    names = _names_of(value)
    return bool(find_value(plan, names) != find_value(other, names))


def _names_of(value: ChangedValue) -> list[str]:
    """Return the field names and item names that lead to a value."""
    names = names_in(value.subject) if value.subject else []
    if value.field:
        names.append(value.field)
    return names


def _rename_item(plan: Plan, subject: str, new_name: str) -> Plan:
    """Rename the item at a path and the references to it. Nested items, such as NICs, stay."""
    *list_names, old_name = names_in(subject)
    for place, kind in LISTS:
        if place == tuple(list_names):
            return apply_renames(plan, place, kind, {old_name: new_name})
    return plan

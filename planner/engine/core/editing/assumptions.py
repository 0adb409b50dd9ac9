"""Tracks the plan values that the designer assumed, until a user confirms them.

Entering a value also confirms it. An ``Assumption`` covers every value at the pattern in its
``field``, such as ``nodes/*/model``, except for the confirmed ones. Their paths, such as
``nodes/HV01/model``, are stored in ``settled``.
"""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.derived_values import derived_value, is_affected
from planner.engine.core.editing.plan_edit import PlanEdit
from planner.engine.core.editing.value_changes import differs
from planner.engine.core.paths import (
    Names,
    first_field,
    is_value_pattern,
    map_parts,
    path,
    pattern_of,
    values_at,
)
from planner.engine.core.plan import Plan
from planner.engine.former_wording.reasons import KEYS
from planner.engine.schema import Assumption


def reason_key(assumption: Assumption) -> str | None:
    """Return the key of an assumption's reason.

    Older plans store only the sentence, and adding the key would change their fingerprints.
    """
    return assumption.reason_key or KEYS.get(assumption.reason or "")


@once_per_plan
def assumed_places(plan: Plan) -> Mapping[str, Assumption]:
    """Map the path of each assumed plan value to the ``Assumption`` that supplied it."""
    assumption_by_path = {}
    for assumption in plan.assumed:
        confirmed_paths = set(assumption.settled)
        for value_path in values_at(plan, assumption.field):
            if value_path not in confirmed_paths:
                assumption_by_path[value_path] = assumption
    return assumption_by_path


@once_per_plan
def assumed_fields(plan: Plan) -> Mapping[str, frozenset[str]]:
    """Map each field that has assumed values to the paths of its confirmed values."""
    return {assumption.field: frozenset(assumption.settled) for assumption in plan.assumed}


def is_assumed(plan: Plan, *names: str) -> bool:
    """Return whether the value at a path is assumed, provided that it is set."""
    confirmed_paths = assumed_fields(plan).get(pattern_of(Plan, names))
    if confirmed_paths is None:  # No value of this field is assumed.
        return False
    if not confirmed_paths:  # All of them are, so there is no need to build the path.
        return True
    return path(*names) not in confirmed_paths


def has_assumed_growth(plan: Plan) -> bool:
    """Return whether neither the growth reserve nor the annual rate behind it was entered."""
    has_rate = plan.capacity.growth_percent_per_year is not None
    if has_rate and not is_assumed(plan, "capacity", "growth_percent_per_year"):
        return False
    return is_assumed(plan, "capacity", "growth_percent")


def confirm(plan: Plan, paths: Collection[str], fields: Collection[str] | None = None) -> Plan:
    """Mark the values at ``paths`` as confirmed, and forget those that the plan no longer has.

    ``fields`` limits the work to those patterns.
    """
    assumptions = []
    for assumption in plan.assumed:
        if fields is not None and assumption.field not in fields:
            assumptions.append(assumption)
        elif remaining := _confirm_values(plan, assumption, paths):
            assumptions.append(remaining)
    return replace(plan, assumed=tuple(assumptions))


def without_stale_assumptions(plan: Plan) -> Plan:
    """Drop what the assumptions say about values that the plan no longer has."""
    return confirm(plan, ())


def without_garbled_assumptions(plan: Plan) -> Plan:
    """Drop the assumptions in whose field an earlier version replaced a client's name."""
    valid = tuple(each for each in plan.assumed if is_value_pattern(Plan, each.field))
    return replace(plan, assumed=valid)


def confirm_edited(before: Plan, after: Plan) -> Plan:
    """Return ``after`` with every value that was edited since ``before`` marked as confirmed.

    The values of an item that was only renamed remain assumed. So do references that followed a
    rename, and the values that ``follow_assumed`` changed.
    """
    if not after.assumed or before is after:
        return after
    edit = PlanEdit(before, after)
    edited_paths = set()
    fields = {
        assumption.field for assumption in after.assumed if _is_touched(edit, assumption.field)
    }
    for field in fields:
        has_new_sources = is_affected(edit, field)
        for pair in edit.pairs(field):
            if edit.is_unchanged(pair):
                continue
            is_derived = has_new_sources and pair.value == derived_value(edit, field, pair)
            if not is_derived:
                edited_paths.add(pair.path)
    return confirm(_with_confirmations_moved(edit), edited_paths, fields)


def _is_touched(edit: PlanEdit, field: str) -> bool:
    """Return whether an edit changed the top-level part of the plan that holds a field."""
    return differs(edit.before, edit.after, first_field(field))


def follow_assumed(before: Plan, after: Plan, except_for: tuple[str, ...] = ()) -> Plan:
    """Return ``after`` with its assumed values following the values that they were derived from.

    For example, the assumed IQN of a renamed node gets the new name, and it stays assumed. A value
    that was confirmed, or that differs between the two plans, is left as it is. Applying the
    function to its own result changes nothing. ``DERIVATIONS`` lists the fields that follow, and
    ``except_for`` the endings of those to leave out.
    """
    if not after.assumed or before is after:
        return after
    edit = PlanEdit(before, after)
    plan = _with_confirmations_moved(edit)
    if after.is_change:  # Upgrading the nodes does not upgrade their guests.
        except_for += ("/guest_os",)
    for assumption in plan.assumed:
        if assumption.field.endswith(except_for):
            continue
        new_values = _rederived_values(edit, assumption)
        if new_values:
            plan = map_parts(plan, assumption.field, new_values.get)
    return plan


def _rederived_values(edit: PlanEdit, assumption: Assumption) -> dict[Names, Any]:
    """Return the new values for those of a field that nobody touched but whose sources changed."""
    confirmed_before = assumed_fields(edit.before).get(assumption.field)
    if confirmed_before is None or not is_affected(edit, assumption.field):
        return {}
    confirmed_after = set(assumption.settled)
    new_values = {}
    for pair in edit.pairs(assumption.field):
        is_edited = pair.value != pair.old_value
        if is_edited or pair.old_path in confirmed_before or pair.path in confirmed_after:
            continue
        value = derived_value(edit, assumption.field, pair)
        if value != pair.value:
            new_values[pair.names] = value
    return new_values


def _with_confirmations_moved(edit: PlanEdit) -> Plan:
    """Return the edited plan with the confirmed values of renamed items at their new paths."""

    def move(assumption: Assumption) -> Assumption:
        if not assumption.settled or not _is_touched(edit, assumption.field):
            return assumption
        moves = {pair.old_path: pair.path for pair in edit.pairs(assumption.field)}
        paths = (moves.get(value_path, value_path) for value_path in assumption.settled)
        return replace(assumption, settled=tuple(dict.fromkeys(paths)))

    assumed = tuple(map(move, edit.after.assumed))
    return edit.after if assumed == edit.after.assumed else replace(edit.after, assumed=assumed)


def _confirm_values(
    plan: Plan, assumption: Assumption, paths: Collection[str]
) -> Assumption | None:
    """Return the assumption with the values at ``paths`` confirmed, or None if all then are."""
    all_paths = values_at(plan, assumption.field)
    confirmed_before = set(assumption.settled)
    confirmed = tuple(
        value_path
        for value_path in all_paths
        if value_path in confirmed_before or value_path in paths
    )
    return replace(assumption, settled=confirmed) if len(confirmed) < len(all_paths) else None

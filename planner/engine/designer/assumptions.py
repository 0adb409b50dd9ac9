"""Records in a plan which values the designer wrote, and why.

``Plan.assumed`` has one ``Assumption`` per field, such as ``nodes/*/memory_gib``. Every value of
that field is assumed, except for the entered ones, whose paths it lists in ``settled``.

``REASONS`` has the usual reason for each field that may be assumed. For the fields in
``DECISIONS``, the reason depends on the chosen value, such as Standard or Datacenter edition.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from planner.engine.core.editing.assumptions import assumed_fields, confirm, is_assumed, reason_key
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, find_value, map_parts, path, pattern_of, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import shape_of
from planner.engine.designer.decision_reasons import DECISION_TEXTS, DECISIONS
from planner.engine.designer.reasons import EXAMPLE_SUBNET, REASONS, Reason
from planner.engine.schema import Assumption


def _value_patterns(part_class: type, prefix: str = "") -> Iterator[str]:
    """Yield the pattern of every plain value within a class, in the order of the schema."""
    for name, nested in shape_of(part_class).items():
        if nested:
            nested_class, is_list = nested
            separator = "/*/" if is_list else "/"
            yield from _value_patterns(nested_class, prefix + name + separator)
        else:
            yield prefix + name


SCHEMA_ORDER = {field: number for number, field in enumerate(_value_patterns(Plan))}


def assume(plan: Plan, paths_by_field: Mapping[str, Collection[str]]) -> Plan:
    """Mark the values at these paths as assumed. A field without a reason is skipped."""
    by_field = {assumption.field: assumption for assumption in plan.assumed}
    for field, paths in paths_by_field.items():
        if field in REASONS or field in by_field:
            assumption = _extend_assumption(plan, field, set(paths), by_field.pop(field, None))
            if assumption:
                by_field[field] = assumption
    has_same_count = len(by_field) == len(plan.assumed)
    if has_same_count and all(by_field.get(stored.field) == stored for stored in plan.assumed):
        return plan
    fields = sorted(by_field, key=lambda field: SCHEMA_ORDER.get(field, 0))
    return replace(plan, assumed=tuple(by_field[field] for field in fields))


def _extend_assumption(
    plan: Plan, field: str, new_paths: set[str], assumption: Assumption | None
) -> Assumption | None:
    """Make a field's assumption cover ``new_paths`` too. Return None if it covers no value."""
    all_paths = values_at(plan, field).keys()
    # If the field had no assumption so far, all of its values were entered.
    entered_before = assumed_fields(plan).get(field, all_paths)
    still_entered = tuple(
        value_path
        for value_path in all_paths
        if value_path in entered_before and value_path not in new_paths
    )
    if len(still_entered) == len(all_paths):
        return None
    if assumption is None or (new_paths and field in DECISIONS):
        assumption = _assumption_with_reason(field, _choose_reason(field, plan), assumption)
    return replace(assumption, settled=still_entered)


def assume_values(plan: Plan, values: Iterable[Names]) -> Plan:
    """Mark values as assumed, each identified by the names that lead to it."""
    return assume(plan, by_key((pattern_of(Plan, names), path(*names)) for names in values))


def assume_fields(plan: Plan, *fields: str) -> Plan:
    return assume(plan, {field: values_at(plan, field) for field in fields})


def assume_changes(old: Plan, new: Plan) -> Plan:
    """Return ``new`` with every value that differs from ``old`` marked as assumed.

    Who owns a device is no choice of the designer's, so that is left out.
    """
    choices = (change for change in changes(old, new) if change.names[-1] != "owned")
    return assume(new, by_key((change.field, path(*change.names)) for change in choices))


def with_entered(plan: Plan, values: Mapping[Names, Any]) -> Plan:
    """Write the values at these paths, and mark them as entered."""
    if not values:
        return plan
    fields = {pattern_of(Plan, names) for names in values}
    for field in fields:
        plan = map_parts(plan, field, values.get)  # Every other value defaults to itself.
    return confirm(plan, {path(*names) for names in values}, fields)


def with_guesses_of(today: Plan, plan: Plan, names: Names) -> Plan:
    """Mark the values of a part as assumed where they are in ``today``, and else as entered."""
    values = [value.names for value in changes(None, find_value(plan, names), names)]
    plan = confirm(plan, {path(*value) for value in values})
    return assume_values(plan, [value for value in values if is_assumed(today, *value)])


def has_reason(plan: Plan, field: str, reason: Reason) -> bool:
    return any(
        assumption.field == field and reason_key(assumption) == reason.key
        for assumption in plan.assumed
    )


def with_reason(plan: Plan, field: str, reason: Reason) -> Plan:
    """Return the plan with another reason for a field's assumed values."""
    assumptions = list(plan.assumed)
    for index, assumption in enumerate(assumptions):
        if assumption.field == field:
            assumptions[index] = _assumption_with_reason(field, reason, assumption)
    return plan if tuple(assumptions) == plan.assumed else replace(plan, assumed=tuple(assumptions))


def with_current_reasons(plan: Plan) -> Plan:
    """Bring the reasons up to date that depend on other values."""
    for assumption in plan.assumed:
        is_decision = reason_key(assumption) in DECISION_TEXTS and assumption.field in REASONS
        if is_decision or assumption.field in ("nodes/*/nics/*/card", "networks/*/subnet"):
            plan = with_reason(plan, assumption.field, _choose_reason(assumption.field, plan))
    return plan


def has_example_lan(plan: Plan) -> bool:
    lans = plan.networks_for("management")
    return any(is_assumed(plan, "networks", network.name, "subnet") for network in lans)


def _assumption_with_reason(field: str, reason: Reason, stored: Assumption | None) -> Assumption:
    """Return a field's assumption with this reason. If it has that reason, it keeps its wording."""
    assumption = stored or Assumption(field=field, sort=reason.sort)
    if reason.key and reason_key(assumption) == reason.key and assumption.sort == reason.sort:
        return assumption
    return replace(assumption, reason=reason.text, reason_key=reason.key, sort=reason.sort)


def _choose_reason(field: str, plan: Plan) -> Reason:
    if field == "networks/*/subnet" and has_example_lan(plan):
        return EXAMPLE_SUBNET
    if field in DECISIONS and (key := DECISIONS[field](plan)):
        return replace(REASONS[field], text=DECISION_TEXTS[key], key=key)
    return REASONS[field]

"""Records in a plan which values the designer wrote, and why."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from planner.core.assumptions import assumed_fields, confirm, is_assumed, reason_key
from planner.core.grouping import by_key
from planner.core.paths import Names, map_parts, path, pattern_of, values_at
from planner.core.plan import Plan
from planner.core.structure import shape_of
from planner.core.value_changes import changes
from planner.designer.decision_reasons import DECISION_TEXTS, DECISIONS
from planner.designer.reasons import EXAMPLE_SUBNET, REASONS, Reason
from planner.schema import Assumption


def _fields(kind: type, start: str = "") -> Iterator[str]:
    for name, nested in shape_of(kind).items():
        if nested:
            yield from _fields(nested[0], f"{start}{name}/{'*/' * nested[1]}")
        else:
            yield start + name


ORDER = {field: number for number, field in enumerate(_fields(Plan))}


def assume(plan: Plan, places: Mapping[str, Collection[str]]) -> Plan:
    """Mark values as assumed. ``places`` maps a field to the paths of those values."""
    entries = {assumption.field: assumption for assumption in plan.assumed}
    for field in places.keys() & (REASONS.keys() | entries.keys()):
        values, new = values_at(plan, field), set(places[field])
        confirmed = assumed_fields(plan).get(field, values)
        settled = tuple(value for value in values if value in confirmed and value not in new)
        entry = entries.pop(field, None)
        if entry is None or (new and field in DECISIONS):
            entry = _entry(field, _reason(field, plan), entry)
        if len(settled) < len(values):
            entries[field] = replace(entry, settled=settled)
    if tuple(entries.get(assumption.field) for assumption in plan.assumed) == plan.assumed and len(
        entries
    ) == len(plan.assumed):
        return plan
    return replace(
        plan,
        assumed=tuple(
            sorted(entries.values(), key=lambda assumption: ORDER.get(assumption.field, 0))
        ),
    )


def assume_fields(plan: Plan, *fields: str) -> Plan:
    return assume(plan, {field: values_at(plan, field) for field in fields})


def assume_changes(old: Plan, new: Plan) -> Plan:
    """Return ``new`` with every value that differs from ``old`` marked as assumed."""
    return assume(new, by_key((change.field, path(*change.names)) for change in changes(old, new)))


def with_entered(plan: Plan, values: Mapping[Names, Any]) -> Plan:
    """Write the values at these paths, and mark them as confirmed."""
    fields = {pattern_of(Plan, names) for names in values}
    for field in fields:
        plan = map_parts(plan, field, values.get)
    return confirm(plan, {path(*names) for names in values}, fields) if values else plan


def has_reason(plan: Plan, field: str, reason: Reason) -> bool:
    return any(
        assumption.field == field and reason_key(assumption) == reason.key
        for assumption in plan.assumed
    )


def with_reason(plan: Plan, field: str, reason: Reason) -> Plan:
    """Return the plan with another reason for a field's assumed values."""
    entries = tuple(
        _entry(field, reason, assumption) if assumption.field == field else assumption
        for assumption in plan.assumed
    )
    return plan if entries == plan.assumed else replace(plan, assumed=entries)


def with_current_reasons(plan: Plan) -> Plan:
    """Bring the reasons up to date that depend on other values."""
    for assumption in plan.assumed:
        is_decision = reason_key(assumption) in DECISION_TEXTS and assumption.field in REASONS
        if is_decision or assumption.field in ("nodes/*/nics/*/card", "networks/*/subnet"):
            plan = with_reason(plan, assumption.field, _reason(assumption.field, plan))
    return plan


def has_example_lan(plan: Plan) -> bool:
    lans = plan.networks_for("management")
    return any(is_assumed(plan, "networks", network.name, "subnet") for network in lans)


def _entry(field: str, reason: Reason, stored: Assumption | None) -> Assumption:
    """Return a field's entry with this reason. An entry that already has its key is kept."""
    entry = stored or Assumption(field=field, sort=reason.sort)
    if reason.key and (reason_key(entry), entry.sort) == (reason.key, reason.sort):
        return entry
    return replace(entry, reason=reason.text, reason_key=reason.key, sort=reason.sort)


def _reason(field: str, plan: Plan) -> Reason:
    if field == "networks/*/subnet" and has_example_lan(plan):
        return EXAMPLE_SUBNET
    key = DECISIONS[field](plan) if field in DECISIONS else None
    return replace(REASONS[field], text=DECISION_TEXTS[key], key=key) if key else REASONS[field]

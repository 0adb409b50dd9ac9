"""Tells the answers that describe the running cluster from those that belong to a planned change.

Written to the change alone, such a fact would differ from Today, and become a task or a purchase.
"""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, change_part, field_path, find_value, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of, reference_faults
from planner.engine.core.running.baseline import Device, existing_device, renamed_baseline
from planner.engine.core.running.ownership import added_processors, with_ownership
from planner.engine.core.structure import UNSET, field_annotations
from planner.engine.rules import check
from planner.engine.schema import Node
from planner.engine.schema.field_info import field_infos

INTENTIONS = ("title", "client", "notes", "requirements", "capacity")
HOST_SETTINGS = ("host", "edition", "installation", "teams", "virtual_switches", "live_migration")
FOR_ONE_WINDOWS_VERSION = ("certification", "driver", "update_level")
# A part with another value in one of these is a new one, such as a volume on the next array.
IDENTIFYING_FIELDS = ("array", "kind", "path", "type")


def _answered_values(before: Plan, after: Plan) -> dict[Names, Any]:
    """Return the values that were entered or confirmed. A certification counts as one value."""
    confirmed_paths = assumed_places(before).keys() - assumed_places(after).keys()
    places = [value.names for value in changes(before, after)]
    places += [tuple(names_in(value_path)) for value_path in sorted(confirmed_paths)]
    values = {}
    for names in places:
        place = names[:-1] if names[-2:-1] == ("certification",) else names
        values[place] = find_value(after, place)
    return values


def with_answers(plan: Plan, values: Mapping[Names, Any]) -> Plan:
    for (*subject, field), value in values.items():
        plan = change_part(plan, path(*subject), **{field: value}) or plan
    return confirm(plan, {path(*names) for names in values})


def split_answers(change: Plan, answered: Plan) -> tuple[dict[Names, Any], dict[Names, Any]]:
    """Return the values to enter in Today, under its own names, and those for the change."""
    facts, planned = {}, {}
    for names, value in _answered_values(change, answered).items():
        place = _place_in_today(change, names)
        if place and change.baseline and _fits_today(change.baseline, place, value):
            facts[place] = value
        else:
            planned[names] = value
    return facts, planned


def _place_in_today(change: Plan, names: Names) -> Names | None:
    """Return where Today has a field, or None if the change adds, replaces or sets it."""
    today = renamed_baseline(change)
    if not change.is_change or names[0] in INTENTIONS or _is_set_up_anew(change, names):
        return None
    old_part, new_part = find_value(today, names[:-1]), find_value(change, names[:-1])
    if old_part is None or _differ(old_part, new_part, (names[-1], *IDENTIFYING_FIELDS)):
        return None
    place = list(names)
    for index in range(len(names) - 1):
        part = find_value(with_ownership(change), names[: index + 1])
        if getattr(part, "owned", None) is False:
            return None
        if isinstance(part, Node) and "processor" in names and added_processors(part):
            return None
        if isinstance(part, Device) and (existing := existing_device(change, part)):
            place[index] = existing.name
    return tuple(place)


def _differ(old: object, new: object, fields: Iterable[str]) -> bool:
    return any(getattr(old, field, None) != getattr(new, field, None) for field in fields)


def _is_set_up_anew(change: Plan, names: Names) -> bool:
    today = renamed_baseline(change)
    if names[0] in HOST_SETTINGS:
        return not any(existing_device(change, node) for node in change.nodes)
    if names[0] in ("cluster", "quorum"):
        return change.cluster.name != today.cluster.name
    return names[-1] in FOR_ONE_WINDOWS_VERSION and change.node_versions != today.node_versions


def _fits_today(today: Plan, place: Names, value: Any) -> bool:
    """Reject a reference to a new part, and a setting that only the change gives reason to ask."""
    part, field = find_value(today, place[:-1]), place[-1]
    part_class: type = type(part)
    is_reference = ref_of(field_annotations(part_class)[field])
    if is_reference and reference_faults(with_answers(today, {place: value}), today):
        return False
    info = field_infos(part_class)[field]
    is_model_data = info.in_library or "processor" in place
    if is_model_data or info.work in ("if_changed", "never") or getattr(part, field) not in UNSET:
        return True
    return path(*place) in _open_paths(today)


@once_per_plan
def _open_paths(today: Plan) -> Collection[str]:
    findings = check(today).all_findings
    return {field_path(finding.subject, finding.missing) for finding in findings if finding.missing}

"""Summarizes the changes between two plans in a few short phrases."""

from collections.abc import Iterable, Iterator

from planner.engine.comparison.change_lines import (
    ChangeLine,
    change_lines,
    item_kind,
    item_label,
    lines_by_section,
    short_names,
)
from planner.engine.comparison.changes import ORDER, changes
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.paths import names_in, owner_class
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import NOT_DECIDED, UNDECIDED, join_names
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.name_ranges import natural_sorted

PHRASES = 4  # changes that are spelled out; the rest are only counted
LONGEST_VALUE = 60
CAUSES = (  # (class, field), with no field for an item that was added or removed
    *(("Storage", "type"), ("Plan", "windows_server")),
    *(("Vm", ""), ("Vm", "count"), ("Vm", "vcpus"), ("Vm", "memory_gib"), ("VmDisk", "size_gib")),
    *(("Node", "name"), ("Node", "")),
)
ASSUMPTIONS_UPDATED = "Assumptions updated"


def changes_summary(before: Plan, after: Plan) -> str:
    """Summarize the changes between two plans in a few phrases, or return "" if none."""
    lines = change_lines(changes(before, after))
    value_lines = [line for line in lines if not line.is_bookkeeping]
    if lines and not value_lines:
        return _describe_confirmations(before, after)
    phrases = list(_phrases(sorted(value_lines, key=_rank)))
    extra_count = len(phrases) - PHRASES
    if extra_count > 1:
        phrases = [*phrases[:PHRASES], f"{extra_count} more changes"]
    return "; ".join(phrases)


def _rank(line: ChangeLine) -> int:
    """Order the changes that cause others, such as a new storage type, before their effects."""
    key = (line.change.part.__name__, line.change.field or "")
    return CAUSES.index(key) if key in CAUSES else len(CAUSES)


def causes_first(lines: Iterable[ChangeLine]) -> list[ChangeLine]:
    """Move the sections with a change that causes others to the front, starting with that one."""
    sections = [sorted(section, key=_rank) for section in lines_by_section(lines).values()]
    sections.sort(key=lambda section: _rank(section[0]))
    return [line for section in sections for line in section]


def _describe_confirmations(before: Plan, after: Plan) -> str:
    still_assumed = assumed_places(after)
    fields = (
        assumption.field
        for place, assumption in assumed_places(before).items()
        if place not in still_assumed
    )
    names = join_names(map(_field_label, dict.fromkeys(fields)))
    return f"Assumptions confirmed: {names}" if names else ASSUMPTIONS_UPDATED


def _field_label(pattern: str) -> str:
    """Return the label of the field that a pattern such as ``nodes/*/memory_gib`` names."""
    steps = tuple(names_in(pattern))
    return label(owner_class(Plan, steps).__name__, steps[-1])


def _phrases(lines: Iterable[ChangeLine]) -> Iterator[str]:
    groups: dict[tuple[object, ...], list[ChangeLine]] = {}
    for line in lines:
        change = line.change
        key = (change.location.keys, change.part, change.field, change.is_addition)
        groups.setdefault(key, []).append(line)
    for group in groups.values():
        yield _describe_items(group) if group[0].is_item else _describe_field(group)


def _describe_items(group: list[ChangeLine]) -> str:
    """Describe added or removed items, for example ``3 nodes added: HV05 to HV07``."""
    first = group[0].change
    verb = "added" if first.is_addition else "removed"
    count = sum(line.count for line in group)
    is_nested = len(first.location.items) > 1
    if is_nested:
        names = ", ".join(dict.fromkeys(line.where for line in group[:3]))
        names += " \u2026" if len(group) > 3 else ""
    else:
        names = short_names(natural_sorted(name for line in group for name in line.tops))
    if count == 1:
        return f"{item_label(first.part)} {verb}: {names}"
    return f"{count:,} {item_kind(first.part, count)} {verb}: {names}"


def _describe_field(group: list[ChangeLine]) -> str:
    """Summarize the changes to one field, for example ``VLAN for network LAN: 10 → 20``.

    If the field changed in different ways on different objects, the old and new values are left
    out.
    """
    line, change = group[0], group[0].change
    count = sum(line.count for line in group)
    if change.field == ORDER:
        return f"Order of {item_kind(change.part, 2)} changed"
    if line.is_rename:
        if count == 1:
            return f"{item_label(change.part)} {line.before} renamed to {line.after}"
        return f"{count:,} {item_kind(change.part, count)} renamed"
    subject = f"{line.what}{_owner_suffix(line, count)}"
    before, after = _short(line.before), _short(line.after)
    if len(group) > 1 or not (before and after):
        return f"{subject} changed"
    return f"{subject}: {before} \u2192 {after}"


def _owner_suffix(line: ChangeLine, count: int) -> str:
    """Return what follows a field's label, such as " for 3 nodes" or " (host baseline)"."""
    location = line.change.location
    if not location.items:
        section = line.where
        is_plan_field = not location.keys
        label_names_section = section.casefold() in line.what.casefold()
        return "" if is_plan_field or label_names_section else f" ({lower_first(section)})"
    kind = type(location.items[-1])
    if count == 1:
        return f" for {item_kind(kind)} {line.where}"
    return f" for {count:,} {item_kind(kind, count)}"


def _short(value: str | None) -> str:
    """Return ``value`` for use in a summary phrase, or "" if it is empty or too long."""
    if not value or len(value) > LONGEST_VALUE:
        return ""
    return UNDECIDED if value == NOT_DECIDED else value

"""Turns subject paths such as ``nodes/HV01/nics/NIC2`` and their fields into readable labels."""

from collections.abc import Iterable
from dataclasses import is_dataclass
from functools import lru_cache

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import (
    Position,
    field_names_in,
    first_field,
    item_names_in,
    names_in,
    owner_class,
    part_at,
    resolve_field,
)
from planner.engine.core.plan import Plan
from planner.engine.core.sections import section_of
from planner.engine.core.structure import identity, list_fields
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.name_ranges import abbreviate_names, natural_sorted

LISTS = list_fields(Plan)
MAX_NAMES = 6  # names and ranges that are written out; the rest is counted


def subject_label(subject: str) -> str:
    """Return a label for a subject path, such as ``HV01 / NIC2``.

    If the path contains no object names, return the label of its top-level plan field.
    """
    names = item_names_in(Plan, subject)
    return " / ".join(names) if names else label("Plan", first_field(subject))


def subjects_label(subjects: Iterable[str]) -> str:
    """Summarize several subject paths, as in ``HV01 to HV04`` or ``16 NICs of HV01 to HV04``."""
    groups = by_key((field_names_in(Plan, subject), subject) for subject in dict.fromkeys(subjects))
    return ", ".join(
        _group_label(subject_fields, members) for subject_fields, members in groups.items()
    )


def _group_label(subject_fields: tuple[str, ...], subjects: list[str]) -> str:
    """Summarize the paths of objects of one type, such as NICs."""
    names_per_subject = [item_names_in(Plan, subject) for subject in subjects]
    depth = len(names_per_subject[0])  # 0 for the cluster, 1 for a node, 2 for a node's NIC
    if len(subjects) == 1 or depth == 0:
        return subject_label(subjects[0])
    owner_names = natural_sorted(names[0] for names in names_per_subject)
    owners = abbreviate_names(owner_names, MAX_NAMES)
    if depth == 1:
        return owners
    item_names = natural_sorted(names[-1] for names in names_per_subject)
    if len(item_names) == 1 or len(owner_names) == 1:
        return f"{abbreviate_names(item_names, MAX_NAMES)} on {owners}"
    noun = lower_first(label(*_class_and_field(subject_fields, "name")))
    return f"{pluralize(len(subjects), noun)} on {owners}"


def open_question_text(subject: str, field: str, *, is_assumed: bool = False) -> str:
    """Return the message that ``field`` of ``subject`` is not set, or is only assumed."""
    state = "Not confirmed" if is_assumed else "Not set"
    return _question(state, field_names_in(Plan, subject), field)


@lru_cache(maxsize=4096)
def _question(state: str, subject_fields: tuple[str, ...], field: str) -> str:
    return f"{state}: {label(*_class_and_field(subject_fields, field))}."


def field_at(subject: str, field: str) -> tuple[str, str]:
    """Return the (schema class name, field name) that a field of a plan object resolves to.

    ``subject`` is the object's path, such as ``nodes/HV01``, and ``field`` is the field's path
    relative to that object.
    """
    return _class_and_field(field_names_in(Plan, subject), field)


def question_key(subject: str, field: str) -> tuple[str, str, str]:
    """Return a (plan section, class name, field name) key for grouping missing values.

    ``subject`` is the path of the object that lacks ``field``, such as ``nodes/HV01``. Objects of
    one type that lack the same field get the same key.
    """
    subject_fields = field_names_in(Plan, subject)
    return _section(subject_fields, field), *_class_and_field(subject_fields, field)


@lru_cache(maxsize=4096)
def _section(subject_fields: tuple[str, ...], field: str) -> str:
    return section_of(tuple(filter(None, (*subject_fields, *names_in(field)))))


def _class_and_field(subject_fields: tuple[str, ...], field: str) -> tuple[str, str]:
    part_class, name = resolve_field(Plan, subject_fields, field)
    return part_class.__name__, name


def position_text(plan: Plan, position: Position) -> str:
    """Describe a position in the plan for a message, for example ``HV01 / NIC2, switch``."""
    item_names = []
    field = field_label = ""
    for depth, step in enumerate(position, start=1):
        if isinstance(step, str):
            field = step
            field_label = label(owner_class(Plan, position[:depth]).__name__, field)
            continue
        item = part_at(plan, position[:depth])
        if is_dataclass(item):
            item_names.append(identity(field, item).replace("\n", " via "))
            field_label = ""  # The item's name replaces the label of its list.
    items = " / ".join(item_names)
    if item_names and field_label:
        return f"{items}, {lower_first(field_label)},"
    return items or field_label

"""Keeps accepted findings and faults in sync when their objects are renamed or removed.

It also fingerprints those objects, so that an acceptance can expire when its object changes.
"""

import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import fields, is_dataclass, replace
from typing import Any, TypeVar, get_args

from planner.engine.core.paths import find_value, is_within, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of
from planner.engine.core.running.health import with_partial_check
from planner.engine.core.structure import HEALTH, field_annotations, is_part_list
from planner.engine.schema import AcceptedFinding, Observation

Record = TypeVar("Record", AcceptedFinding, Observation)


def move_accepted(plan: Plan, moves: Sequence[tuple[str, str]]) -> Plan:
    """Return the plan with its accepted findings and faults updated to refer to renamed objects.

    ``moves`` holds ``(old, new)`` pairs of object paths such as ``nodes/HV01``, which are all
    applied at once.
    """

    def move_finding(finding: Record) -> Record:
        for old_path, new_path in moves:
            if is_within(finding.subject, old_path):
                depth = len(names_in(old_path))
                inner_names = names_in(finding.subject)[depth:]
                return replace(finding, subject=path(*names_in(new_path), *inner_names))
        return finding

    return replace(
        plan,
        accepted=tuple(map(move_finding, plan.accepted)),
        observed=tuple(map(move_finding, plan.observed)),
    )


def remove_accepted(plan: Plan, subject: str) -> Plan:
    """Return the plan without the accepted findings and faults of ``subject`` and its parts."""
    remaining = (finding for finding in plan.accepted if not is_within(finding.subject, subject))
    faults = tuple(fault for fault in plan.observed if not is_within(fault.subject, subject))
    if faults != plan.observed:
        plan = with_partial_check(plan)
    return replace(plan, accepted=tuple(remaining), observed=faults)


def subject_state(plan: Plan, subject: str, level: str) -> str:
    """Return a fingerprint of a finding's severity and of the plan object that it concerns.

    ``subject`` is the object's path, and ``level`` is the severity. The fingerprint changes when
    the object's values do. It ignores names, references, nested lists of named components, and
    values that are not set.
    """
    part = find_value(plan, names_in(subject))
    values = list(_fingerprint_values(part))
    digest = hashlib.sha256(repr(values).encode()).hexdigest()
    return f"{level}:{digest[:16]}"


def _fingerprint_values(part: Any) -> Iterator[Any]:
    """Yield the values that make up the fingerprint of an object or of a list's members.

    Names, references, defaults and nested lists of objects are left out.
    """
    if isinstance(part, tuple):
        for item in part:
            yield list(_fingerprint_values(item))
    if not is_dataclass(part):
        return
    annotations = field_annotations(type(part))
    for field in fields(part):
        value = getattr(part, field.name)
        if field.name in (
            "name",
            "former_name",
            "baseline",
            "work",
            "migration",
            "source",
            *HEALTH,
        ):
            continue
        if ref_of(annotations[field.name]) or value in (field.default, ()):
            continue
        if is_dataclass(value):
            yield field.name, list(_fingerprint_values(value))
        elif isinstance(value, int) and _is_decimal(annotations[field.name]):
            yield field.name, float(value)  # A suggested 25 is read back from storage as 25.0.
        elif not is_part_list(value):
            yield field.name, value


def _is_decimal(annotation: Any) -> bool:
    return annotation is float or any(map(_is_decimal, get_args(annotation)))

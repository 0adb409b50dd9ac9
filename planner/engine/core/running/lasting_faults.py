"""Finds the faults that outlast a change, because it keeps their parts."""

from dataclasses import replace

from planner.engine.core.editing.rename_detection import follow_path, moved_paths
from planner.engine.core.paths import find_part, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.health import with_partial_check
from planner.engine.schema import Observation


def subject_after(change: Plan, fault: Observation) -> str | None:
    """Return the path that a broken part has after a change, or None if the part is gone."""
    today = change.baseline or change
    subject = follow_path(fault.subject, moved_paths(today, change))
    match names_in(fault.subject):
        case ["quorum", "witness"] if _witness_identity(today) != _witness_identity(change):
            return None
        case ["nodes", name, *_] if change.is_change:
            new_name = _node_name_after(change, name)
            if new_name is None:
                return None
            subject = path("nodes", new_name, *names_in(subject)[2:])
    is_removed = find_part(today, fault.subject) and not find_part(change, subject)
    return None if is_removed else subject


def with_lasting_faults(completed: Plan, change: Plan, today: Plan) -> Plan:
    """Give the cluster that results from ``change`` the faults of the parts that it still has."""
    faults = []
    for fault in today.observed:
        if subject := subject_after(change, fault):
            faults.append(replace(fault, subject=subject))
    return with_partial_check(
        replace(
            completed,
            observed=tuple(faults),
            health_checked_on=today.health_checked_on,
            health_source=today.health_source,
        )
    )


def _witness_identity(plan: Plan) -> tuple[str | None, ...]:
    witness = plan.quorum.witness
    return witness.type, witness.volume, witness.path


def _node_name_after(change: Plan, name: str) -> str | None:
    for node in change.nodes:
        old = existing_device(change, node)
        if old and old.name.casefold() == name.casefold():
            return node.name
    return None

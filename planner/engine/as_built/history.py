"""Tracks which deviations are new and which are resolved since the previous cluster report."""

import re
from dataclasses import replace

from planner.engine.as_built.results import AsBuilt, Deviation, Note


def with_history(result: AsBuilt, before: AsBuilt | None) -> AsBuilt:
    """Return the drift comparison ``result`` with history from the previous one, ``before``.

    Each deviation gets the time when it was first seen, and deviations that have disappeared are
    listed as resolved. If a deviation's node could not be read this time, the deviation is listed
    under ``not_read`` instead.
    """
    if before is None:
        return replace(result, deviations=_dated_deviations(result, {}))
    first_seen = {
        deviation.key: deviation.since or before.read_at for deviation in before.deviations
    }
    current_keys = {deviation.key for deviation in result.deviations}
    unread_nodes = _unread_nodes(result)
    unread_keys = {note.key for note in result.not_read}
    solved = []
    not_read = list(result.not_read)
    for deviation in before.deviations:
        if deviation.key in current_keys or deviation.key in unread_keys:
            continue
        if _is_about(deviation, unread_nodes):
            not_read.append(Note(deviation.key, f"Could not be rechecked: {deviation.text}"))
        else:
            solved.append(Note(deviation.key, deviation.text))
    return replace(
        result,
        previous=before.read_at,
        deviations=_dated_deviations(result, first_seen),
        solved=tuple(solved),
        not_read=tuple(not_read),
    )


def _dated_deviations(result: AsBuilt, first_seen: dict[str, str]) -> tuple[Deviation, ...]:
    return tuple(
        replace(deviation, since=first_seen.get(deviation.key, result.read_at))
        for deviation in result.deviations
    )


def _unread_nodes(result: AsBuilt) -> list[str]:
    """Return the names of the nodes that did not respond when the report was collected."""
    matches = (re.fullmatch(r"nodes/([^/:]+):node", note.key) for note in result.not_read)
    return [match[1] for match in matches if match]


def _is_about(deviation: Deviation, nodes: list[str]) -> bool:
    return any(re.search(rf"\b{re.escape(name)}\b", deviation.key) for name in nodes)

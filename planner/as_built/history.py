"""Tracks which deviations are new and which are resolved since the previous cluster report."""

import re
from dataclasses import replace

from planner.as_built.results import AsBuilt, Deviation, Note


def with_history(result: AsBuilt, before: AsBuilt | None) -> AsBuilt:
    """Return the drift comparison ``result`` with history from the previous one, ``before``.

    Each deviation gets the time when it was first seen, and deviations that have disappeared are
    listed as resolved. If a deviation's node could not be read this time, the deviation is listed
    under ``not_read`` instead.
    """
    if before is None:
        first = tuple(replace(each, since=result.read_at) for each in result.deviations)
        return replace(result, deviations=first)
    known = {each.key: each.since or before.read_at for each in before.deviations}
    now = {each.key for each in result.deviations}
    gone = [each for each in before.deviations if each.key not in now]
    unread = _unread_nodes(result)
    hidden = [each for each in gone if _is_about(each, unread)]
    return replace(
        result,
        previous=before.read_at,
        deviations=tuple(
            replace(each, since=known.get(each.key, result.read_at)) for each in result.deviations
        ),
        solved=tuple(Note(each.key, each.text) for each in gone if each not in hidden),
        not_read=(
            *result.not_read,
            *(Note(each.key, f"Could not be rechecked: {each.text}") for each in hidden),
        ),
    )


def _unread_nodes(result: AsBuilt) -> list[str]:
    """Return the names of the nodes that did not respond when the report was collected."""
    found = (re.fullmatch(r"nodes/([^/:]+):node", note.key) for note in result.not_read)
    return [match[1] for match in found if match]


def _is_about(deviation: Deviation, nodes: list[str]) -> bool:
    return any(re.search(rf"\b{re.escape(name)}\b", deviation.key) for name in nodes)

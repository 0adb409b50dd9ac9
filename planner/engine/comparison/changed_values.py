"""Converts plan changes into display rows with a label, old and new values, and locations."""

from dataclasses import dataclass

from planner.engine.comparison.change_lines import ChangeLine, change_lines, item_name
from planner.engine.comparison.changes import changes
from planner.engine.core.plan import Plan

ADDED, REMOVED = "Added", "Removed"
NOTHING = "\u2013"
WHOLE_PLAN = "Entire plan"


@dataclass(frozen=True, slots=True)
class ChangedValue:
    """A display row for a value that changed from ``before`` to ``after`` in ``places``."""

    label: str
    before: str
    after: str
    places: tuple[str, ...]


def changed_values(before: Plan, after: Plan) -> list[ChangedValue]:
    """Return a display row for every value that differs between two plans, in plan order.

    List items are matched by name.
    """
    lines = change_lines(changes(before, after))
    return [changed_value(line) for line in lines if not line.is_bookkeeping]


def changed_value(line: ChangeLine) -> ChangedValue:
    """Convert a ``ChangeLine`` into a ``ChangedValue`` row for display."""
    before, after = line.before, line.after
    if before is None:
        before, after = NOTHING, f"{ADDED}: {_name_prefix(line)}{after}"
    elif after is None:
        before, after = f"{_name_prefix(line)}{before}", REMOVED
    return ChangedValue(
        line.what, before, after, tuple(place or WHOLE_PLAN for place in line.places)
    )


def _name_prefix(line: ChangeLine) -> str:
    """Return text such as ``"Node HV01; "`` that identifies the item in a change line.

    Return "" if the line covers several items.
    """
    return f"{line.what} {item_name(line.change.location.items[-1])}; " if line.count == 1 else ""

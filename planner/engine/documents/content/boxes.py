"""The checkboxes of a build step or acceptance test, with the progress that users recorded."""

import re
from collections.abc import Sequence

from planner.engine.core.text.formatting import MONTHS
from planner.engine.documents.build_progress import ONCE, Task
from planner.engine.documents.content.steps import Checkbox

MAX_NODES = 8  # larger clusters get one checkbox; registers.xlsx has one per node


def progress_boxes(task: Task, trials: Sequence[str] = ()) -> tuple[Checkbox, ...]:
    """Return a labeled checkbox for each of a task's trials or nodes, or else one checkbox."""
    dates = task.ticked
    if 1 < len(task.nodes) <= MAX_NODES and not trials:
        labels = zip(strip_common_prefix(task.nodes), task.nodes, strict=True)
        return tuple(Checkbox(label, _short_date(dates.get(node))) for label, node in labels)
    done_on = _short_date(dates.get(ONCE))
    if trials:
        return tuple(Checkbox(trial, done_on) for trial in trials)
    return (Checkbox("", done_on),)


def _short_date(iso_date: str | None) -> str:
    """Format a date such as 2026-12-03 as "3 Dec"."""
    if not iso_date:
        return ""
    day = int(iso_date[8:])
    month_name = MONTHS[int(iso_date[5:7]) - 1]
    return f"{day} {month_name[:3]}"


def strip_common_prefix(names: Sequence[str]) -> tuple[str, ...]:
    """Remove the leading words that all names share, so that "CHV-N01" becomes "N01"."""
    first_name = names[0]
    common_prefix = ""
    for separator in re.finditer(r"[-_. ]", first_name):
        prefix = first_name[: separator.end()]
        if all(name.startswith(prefix) for name in names):
            common_prefix = prefix
    return tuple(name.removeprefix(common_prefix) for name in names)

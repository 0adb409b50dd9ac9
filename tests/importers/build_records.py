"""Writes the build log as the scripts do."""

import csv
import io

from planner.engine.importers import build_record

PLAN = "ab" * 32


LINE = {
    "Plan": PLAN,
    "Node": "HV01",
    "Step": "05.10",
    "Title": "Name the adapters",
    "Script": "05.10-Name-adapters.ps1",
    "Started": "2026-12-23T14:05:09+01:00",
    "Ended": "2026-12-23T14:06:00+01:00",
    "Result": "done",
    "Message": "",
    "Account": "CONTOSO\\ann",
}


def as_csv(*lines, delimiter=",", quoting=csv.QUOTE_ALL, headers=build_record.COLUMNS):
    """Return the CSV text of a build record (the log of build steps), with one row per dict.

    Each dict in ``lines`` overrides columns of the default row, ``LINE``.
    """
    text = io.StringIO(newline="")
    writer = csv.writer(text, delimiter=delimiter, quoting=quoting)
    writer.writerow(headers)
    writer.writerows([{**LINE, **line}[header] for header in headers] for line in lines)
    return text.getvalue()

"""Reads what a build workbook states about its plan, revision and cable labels."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from planner.engine.analysis.connections.cable_labels import (
    DEFAULT_PATTERN,
    InvalidPatternError,
    check_pattern,
)
from planner.engine.core.plan import Plan
from planner.engine.importers.build_workbook.upload import UploadedSheet, cell_text

ABOUT = "About"  # the sheet that names the revision the workbook was generated from
REVISION = "Revision"
TITLE = "Plan"
LABELS = "Cable labels"
CLIENT = "Client"
PLAN_ID = "Plan ID"


@dataclass(frozen=True, slots=True)
class Origin:
    """The plan that a build workbook was generated from, according to its About sheet.

    ``code`` is the stored plan's ID. A workbook generated on the command line has neither a
    ``code`` nor a ``revision``. ``client`` is None in workbooks from earlier Clusterwright
    versions.
    """

    title: str
    client: str | None
    code: str
    revision: int | None

    def matches(self, plan: Plan) -> bool:
        """Return whether the workbook's title and, if stated, its client match the plan."""
        same_client = self.client in (None, cell_text(plan.client.name))
        return same_client and self.title == cell_text(plan.title)


def read_origin(sheets: Iterable[UploadedSheet]) -> Origin | None:
    """Read the About sheet, even if it was renamed. Return None if the workbook has none."""
    for sheet in sheets:
        facts = {row[0]: row[1] if len(row) > 1 else "" for row in sheet.rows if row}
        if facts.get(TITLE) and REVISION in facts:
            number = facts[REVISION]
            revision = int(number) if re.fullmatch("[0-9]{1,9}", number) else None
            return Origin(facts[TITLE], facts.get(CLIENT), facts.get(PLAN_ID, ""), revision)
    return None


def stated_label_pattern(sheets: Iterable[UploadedSheet]) -> str | None:
    """Return the cable label pattern stated in a workbook, or None for an older workbook."""
    patterns = (
        row[1] for sheet in sheets for row in sheet.rows if len(row) > 1 and row[0] == LABELS
    )
    return next(patterns, None)


def read_label_pattern(sheets: Iterable[UploadedSheet]) -> str:
    """Return the workbook's cable label pattern, or the default if it is missing or invalid."""
    pattern = stated_label_pattern(sheets) or DEFAULT_PATTERN
    try:
        check_pattern(pattern)
    except InvalidPatternError:
        return DEFAULT_PATTERN
    return pattern

"""The table of points to check on site before a change or an upgrade."""

from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.documents.content.blocks import (
    Heading,
    Table,
    TableCell,
)

CHECKS = "Checks before you start"
CONFIRMATION_HEADINGS = (
    Heading("Assumption", 47, "text"),
    Heading("How to find out", 47, "text"),
    Heading("True", 6, "check"),
)


def confirmations(plan: Plan) -> tuple[Table, ...]:
    rows = tuple(
        (
            TableCell(confirmation.statement),
            TableCell(confirmation.how, "code" if confirmation.is_command else "text"),
            TableCell("", "check"),
        )
        for confirmation in change_plan(plan).confirmations
    )
    table = Table(CHECKS, CONFIRMATION_HEADINGS, rows, dense=True)
    return (table,) if rows else ()

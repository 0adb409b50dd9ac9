"""The tables of assumptions to confirm before a change or an upgrade."""

from collections.abc import Sequence

from planner.change_plan import change_plan
from planner.change_plan.guesses import open_guesses
from planner.change_plan.model import Confirmation
from planner.core.plan import Plan
from planner.documents.content.blocks import (
    Heading,
    Table,
    TableCell,
)

CHECKS = "Confirm before you start"
CONFIRMATION_HEADINGS = (
    Heading("Assumption", 47, "text"),
    Heading("How to find out", 47, "text"),
    Heading("True", 6, "check"),
)


def confirmations(plan: Plan) -> tuple[Table, ...]:
    """Return the tables that say how to settle the open guesses and the checks on site."""
    guesses = [guess.confirmation for guess in open_guesses(plan)]
    return (
        *check_table("Confirm before you order", guesses),
        *check_table(CHECKS, change_plan(plan).confirmations),
    )


def check_table(caption: str, checks: Sequence[Confirmation]) -> tuple[Table, ...]:
    rows = tuple(
        (
            TableCell(confirmation.statement),
            TableCell(confirmation.how, "code" if confirmation.is_command else "text"),
            TableCell("", "check"),
        )
        for confirmation in checks
    )
    table = Table(caption, CONFIRMATION_HEADINGS, rows, dense=True)
    return (table,) if rows else ()

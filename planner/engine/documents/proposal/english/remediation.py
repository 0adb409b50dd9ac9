"""Proposal text on the VMs that need work before their migration, and on who does it."""

from collections.abc import Iterator, Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.documents.content.blocks import Block, Heading, Strong, Table, TableCell, Text
from planner.engine.documents.proposal.english.words import sentence, vms
from planner.engine.documents.proposal.migration_issues import migration_issues
from planner.engine.offers.published import OfferedIssue
from planner.engine.vm_moves.obstacles import BLOCKED

MAX_NAMES = 4
TITLE = "Remediation before the migration"
CLIENT_DUTY = f"Resolves the issues assigned to you under “{TITLE}” before each VM's wave"


def offered_issues(option: Plan) -> Iterator[OfferedIssue]:
    for issue in migration_issues(option):
        yield OfferedIssue(
            title=issue.obstacle.title,
            remedy=issue.obstacle.remedy,
            vm_count=len(issue.vms),
            names=abbreviate_names(issue.vms, MAX_NAMES),
            is_blocking=issue.obstacle.level is BLOCKED,
            is_client_duty=issue.is_client_duty,
        )


def remediation(issues: Sequence[OfferedIssue], vm_count: int) -> Iterator[Block]:
    if not issues:
        return
    needs = "needs remediation before it" if vm_count == 1 else "need remediation before they"
    terms = " This work is included in our price."
    if any(issue.is_client_duty for issue in issues):
        terms = (
            " The work assigned to you is not included in our price, unless it is listed under "
            "“Pricing”. A VM that is not ready for its wave stays on its existing host until we "
            "agree on a new date."
        )
    yield Text(TITLE, "heading")
    yield Text(
        (Strong(f"{sentence(vms(vm_count))} {needs} can be migrated."), terms), calculated="scope"
    )
    headings = (
        Heading("Issue", 60, "text"),
        Heading("VMs", 29, "text"),
        Heading("Done by", 11, "text"),
    )
    yield Table("", headings, tuple(map(_row, issues)), dense=True, calculated="scope")


def _row(issue: OfferedIssue) -> tuple[TableCell, ...]:
    warning = "This prevents the migration. " if issue.is_blocking else ""
    return (
        TableCell(issue.title, note=warning + issue.remedy, tone="bad" if warning else ""),
        TableCell(f"{issue.vm_count:,}", note=issue.names),
        TableCell("You" if issue.is_client_duty else "Us"),
    )

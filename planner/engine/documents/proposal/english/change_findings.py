"""The proposal's table of technical findings, and of what becomes of them."""

from planner.engine.documents.content.blocks import Heading, Table, TableCell, Tone
from planner.engine.documents.proposal.change_effects import (
    FindingChange,
    Status,
    finding_changes,
    offered_outcomes,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.purchases import adds_domain_controller
from planner.engine.rules.problems import Problem

STATUSES: dict[Status, tuple[str, Tone]] = {
    "resolved": ("Resolved", "good"),
    "replaced": ("Resolved", "good"),
    "our_repair": ("Resolved by our repair", "good"),
    "client_repair": ("For you to repair", "caution"),
    "unconfirmed": ("To be confirmed", ""),
    "remains": ("Remains", "bad"),
    "new": ("New with this design", "bad"),
}


def findings(proposal: Proposal, key: str) -> Table | None:
    """Return the technical findings, if any, with their consequences and what becomes of them."""
    facts = proposal.facts[key]
    rows = tuple(
        (
            TableCell(change.problem.title, note=_evidence(change.problem)),
            _status(facts, change),
        )
        for change in finding_changes(facts, offered_outcomes(proposal, key))
    )
    headings = (Heading("Finding", 75, "text"), Heading("Afterward", 25, "text"))
    return Table("", headings, rows, dense=True) if rows else None


def _evidence(problem: Problem) -> str:
    message = problem.findings[0].message
    if caveat := problem.layout_caveat:
        return f"{message} {caveat} We will check the layout on your servers."
    return message


def _status(facts: Facts, change: FindingChange) -> TableCell:
    needs_server = change.problem.key == "domain-controller" and adds_domain_controller(
        facts.before.plan, facts.plan
    )
    if needs_server and change.status == "resolved":
        return TableCell("Resolved once a domain controller is added", tone="caution")
    text, tone = STATUSES[change.status]
    return TableCell(text, tone=tone)

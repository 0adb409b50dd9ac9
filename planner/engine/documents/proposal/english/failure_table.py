"""The proposal section that lists the simulated failures."""

from collections.abc import Iterable

from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.backup import sells_backup, sold_protection
from planner.engine.documents.content.blocks import Block, Heading, Table, TableCell, Text
from planner.engine.documents.proposal.english.failures import (
    describe_failure,
    describe_line,
    describe_recovery,
)
from planner.engine.documents.proposal.english.headroom import headroom
from planner.engine.documents.proposal.english.words import sentence
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clusters import clusters_of

ALL_LOSSES = "accidental deletion, data corruption or ransomware"
TESTED = {
    "connection": "cable",
    "switch": "switch",
    "power": "power",
    "controller": "storage controller",
    "server": "server",
    "line": "{site} link",
    "site": "{site}",
    "witness": "witness",
}


def simulation_limits(proposal: Proposal, plans: Iterable[Plan]) -> str:
    """Say what backups are for. Only an immutable one may promise recovery from ransomware."""
    clusters = [cluster for plan in plans for _, cluster in clusters_of(plan)]
    published = proposal.offer.published if proposal.is_published else None
    was_promised = published and any(backup.immutable_days is None for backup in published.backups)
    backups = f"You will still need backups to recover from {ALL_LOSSES}."
    if all(map(sells_backup, clusters)):
        backups = (
            "The backups let you recover from accidental deletion or data corruption. They are not "
            "immutable, so ransomware could destroy them too."
        )
        if was_promised or all(sold_protection(cluster).immutable_days for cluster in clusters):
            backups = f"The backups let you recover from {ALL_LOSSES}."
    return f"The results do not cover failures elsewhere in your network. {backups}"


def resilience(proposal: Proposal, facts: Facts, accent: str) -> tuple[Block, ...]:
    """Return the proposal section that lists each simulated failure, its impact and recovery."""
    when = " after the changes" if facts.plan.is_change else ""
    return (
        Text(
            f"We simulated these failures in a software model to show the effect on your "
            f"users{when}."
            f" {promised_tests(facts)}".rstrip()
        ),
        _failure_table(facts),
        Text(simulation_limits(proposal, [facts.plan]), "small"),
        *headroom(facts, accent),
    )


def _failure_table(facts: Facts) -> Table:
    """Return a table of the simulated failures of one cluster, least harmful first."""
    headings = (
        Heading("Failure scenario", 31, "text"),
        Heading("User impact", 37, "text"),
        Heading("Recovery", 32, "text"),
    )
    rows = tuple(
        (
            TableCell(sentence(describe_failure(line, facts)), "strong"),
            TableCell(sentence(describe_line(line, facts)) + ("." if line.is_outgrown else "")),
            TableCell(sentence(describe_recovery(line, facts))),
        )
        for line in facts.failures
    )
    return Table("", headings, rows, dense=True)


def promised_tests(facts: Facts) -> str:
    """Return a sentence on which failures are also tested on the real hardware, or "" if none."""
    lines = (line for line in facts.failures if line.outcome.is_survived or line.outcome.is_guess)
    subjects = {subject for line in lines for subject in line.subjects}
    texts = [TESTED[subject] for subject in TESTED if subject in subjects & facts.tested]
    if not texts or facts.plan.is_existing:
        return ""
    kinds = and_list(texts).format(site=site_noun(facts.plan))
    # The first VMs may move before there is a second node to test with.
    when = "As the servers join the cluster" if kept_hosts(facts.plan) else "Before go-live"
    return f"{when}, we will test how the platform handles {kinds} failures."

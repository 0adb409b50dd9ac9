"""The proposal's chapter on the tasks of a planned change and their downtime."""

from collections.abc import Iterator
from itertools import groupby

from planner.engine.core.grouping import by_key
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Heading,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.proposal.english.change_findings import findings
from planner.engine.documents.proposal.english.offered_work import TO_CHECK, offered_work
from planner.engine.documents.proposal.english.replication import recovery_hosts, replication
from planner.engine.documents.proposal.english.words import options_named
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import OfferedTask, OfferedWork


def proposed_changes(proposal: Proposal) -> Iterator[Block]:
    """Yield the findings and the tasks of each option that changes the running cluster."""
    offer = proposal.offer
    keys = [key for key, facts in proposal.facts.items() if facts.plan.is_change]
    keys.sort(key=lambda key: key != offer.best)
    for table, alike in by_key((findings(proposal, key), key) for key in keys).items():
        if table:
            options = f" in {options_named(sorted(alike))}" if len(offer.keys) > 1 else ""
            yield from (Text(f"Technical findings{options}", "heading"), table)
    for key in keys:
        option = f" in option {key}" if len(offer.keys) > 1 else ""
        work = offered_work(proposal, key)
        if work.tasks:
            yield Text(f"Work and downtime{option}", "heading")
            yield Text(work.introduction, calculated="downtime")
            for shortfall in work.shortfalls:
                yield Callout("", shortfall, is_warning=True, calculated="downtime")
            yield _tasks(work)
        if work.confirmations and proposal.has_former_layout:
            lead = "We confirm the following before we start."
            yield Text(" ".join((lead, *work.confirmations)), "small")
        elif work.confirmations:
            yield Bullets(TO_CHECK, work.confirmations)
        if not proposal.has_former_layout:
            yield from replication(
                proposal.facts[key].plan, option, recovery_hosts(proposal).get(key, "")
            )


def _tasks(work: OfferedWork) -> Table:
    if any(task.when and not task.period for task in work.tasks):
        return _tasks_with_dates(work)
    rows: list[tuple[TableCell, ...]] = []
    period_indexes = set()
    for period, tasks in groupby(work.tasks, key=lambda task: task.period):
        if period:
            period_indexes.add(len(rows))
            rows.append((TableCell(period), TableCell("")))
        rows += map(_row, tasks)
    headings = (Heading("Task", 75, "text"), Heading("Effect on VMs", 25, "text"))
    return Table(
        "",
        headings,
        tuple(rows),
        groups=frozenset(period_indexes),
        dense=True,
        calculated="downtime",
    )


def _tasks_with_dates(work: OfferedWork) -> Table:
    headings = (
        Heading("Task", 57, "text"),
        Heading("Date", 22, "text"),
        Heading("Effect on VMs", 21, "text"),
    )
    rows = []
    for task in work.tasks:
        title, effect = _row(task)
        rows.append((title, TableCell(task.when), effect))
    return Table("", headings, tuple(rows), dense=True, calculated="downtime")


def _row(task: OfferedTask) -> tuple[TableCell, ...]:
    note = f"{task.affected}\n{task.overrun}".strip()
    return (
        TableCell(task.title, note=task.summary),
        TableCell(task.effect, note=note, tone="bad" if task.may_stop_vms else ""),
    )

"""The proposal's table of a migration's tasks and waves."""

from collections import Counter
from collections.abc import Iterator
from itertools import groupby

from planner.engine.core.grouping import by_key
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Heading,
    Strong,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.proposal.english.offered_work import TO_CHECK, offered_work
from planner.engine.documents.proposal.english.words import options_named
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import OfferedTask, OfferedWork

PROVISIONAL = "These waves are provisional. We will agree on their method and dates with you."
HEADINGS = (
    Heading("Task", 51, "text"),
    Heading("Date", 24, "text"),
    Heading("VMs", 6, "text"),
    Heading("Downtime", 19, "text"),
)


def migration_schedule(proposal: Proposal) -> Iterator[Block]:
    """Yield the tasks of each option that migrates VMs, once for options that are alike."""
    offer = proposal.offer
    keys = sorted(offer.keys, key=lambda key: key != offer.best)
    work = {key: offered_work(proposal, key) for key in keys}
    schedules = by_key((tuple(_schedule(work[key])), key) for key in keys if work[key].is_migration)
    for blocks, alike in schedules.items():
        options = "" if len(alike) == len(keys) else f" for {options_named(sorted(alike))}"
        yield Text(f"Tasks and waves{options}", "heading")
        yield from blocks


def _schedule(work: OfferedWork) -> Iterator[Block]:
    yield Text(
        (Strong(work.statement), f" {PROVISIONAL}" if work.is_provisional else ""),
        calculated="downtime",
    )
    yield Text(work.introduction)
    for shortfall in work.shortfalls:
        yield Callout("", shortfall, is_warning=True, calculated="downtime")
    yield _table(work)
    if work.rollback_deadline:
        yield Text(work.rollback_deadline, calculated="dates")
    if work.rollback:
        yield Text(work.rollback)
    if work.confirmations:
        yield Bullets(TO_CHECK, work.confirmations)


def _table(work: OfferedWork) -> Table:
    methods = Counter(task.method for task in work.tasks if task.method)
    ((usual_method, _),) = methods.most_common(1)
    exceptions = ", unless a wave names another" if len(methods) > 1 else ""
    note = f"Method: {usual_method}{exceptions}. The downtimes are estimates."
    rows: list[tuple[TableCell, ...]] = []
    heading_indexes = set()
    for cluster, tasks in groupby(work.tasks, key=lambda task: task.period):
        if cluster:
            heading_indexes.add(len(rows))
            rows.append((TableCell(cluster), *(TableCell("") for _ in HEADINGS[1:])))
        rows += (_row(task, usual_method) for task in tasks)
    return Table(
        "", HEADINGS, tuple(rows), note=note, groups=frozenset(heading_indexes), dense=True
    )


def _row(task: OfferedTask, usual_method: str) -> tuple[TableCell, ...]:
    method = "" if task.method in ("", usual_method) else f"Method: {task.method}"
    return (
        TableCell(task.title, note=f"{task.summary}\n{method}".strip()),
        TableCell(task.when, note=task.rollback_deadline),
        TableCell(f"{task.vm_count:,}" if task.vm_count else ""),
        TableCell(task.effect, note=task.overrun, tone="bad" if task.overrun else ""),
    )

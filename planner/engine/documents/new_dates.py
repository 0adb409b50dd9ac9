"""The notice that gives a client new dates for an order, on a page and as a PDF."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.core.branding import readable_color
from planner.engine.core.text.formatting import date
from planner.engine.documents.client_answer import NO_SPACES
from planner.engine.documents.content.blocks import (
    Block,
    Heading,
    Section,
    Table,
    TableCell,
    Text,
    make_trimmed_table,
)
from planner.engine.documents.content.document import ACCENT, Document, change_texts, clean_texts
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.date_style import month_first
from planner.engine.offers.published import OfferedWork
from planner.engine.offers.schedule import calendar
from planner.engine.offers.schema import Offer

ORDER_STANDS = (
    "Your order and its price stand, and there is nothing to sign. These dates replace those in "
    "the proposal and any that we sent before. Please tell us if one does not suit you."
)
MAX_ROWS = 20  # To stay on one page, a longer table omits the tasks that stop no VM.


class Move(NamedTuple):
    """A phase or task with other dates. ``outage`` is its effect if it may stop VMs."""

    name: str
    before: str
    after: str
    outage: str = ""
    is_phase: bool = False


def work_of(offer: Offer, key: str) -> OfferedWork:
    return offer.published.work.get(key, OfferedWork()) if offer.published else OfferedWork()


def moves(before: Offer, after: Offer, key: str) -> tuple[Move, ...]:
    """Return what differs between two schedules of the same order, with the phases first."""
    return (*_moved_phases(before, after), *moved_tasks(before, after, key).values())


def _moved_phases(before: Offer, after: Offer) -> Iterator[Move]:
    for old, new in zip(calendar(before).phases, calendar(after).phases, strict=True):
        if old.end != new.end:
            periods = date_range(old.start, old.end), date_range(new.start, new.end)
            yield Move(new.phase.name, *periods, is_phase=True)


def moved_tasks(before: Offer, after: Offer, key: str) -> dict[int, Move]:
    """Return the tasks with other dates, by their position."""
    work = work_of(after, key)
    old_tasks, tasks = work_of(before, key).tasks, work.tasks
    outage_dates = {task.when for task in old_tasks if task.may_stop_vms}
    found = {}
    for index, task in enumerate(tasks):
        if len(old_tasks) == len(tasks):
            former_date = old_tasks[index].when
            has_moved = former_date != task.when
        else:  # A later version of Clusterwright plans other tasks, so only the outages compare.
            former_date, has_moved = "", task.may_stop_vms and task.when not in outage_dates
        if has_moved:
            cluster = task.period if work.is_migration else ""
            name = f"{cluster}: {task.title}" if cluster else task.title
            outage = task.effect if task.may_stop_vms else ""
            found[index] = Move(name, former_date, task.when, outage)
    return found


@dataclass(frozen=True, slots=True, kw_only=True)
class DatesNotice:
    """The dates that were sent on the ISO date ``sent_on``, beside those of the order."""

    client: str
    order: str
    sent_on: str
    ends_on: str
    reason: str
    contact: str
    moves: tuple[Move, ...]
    has_month_first: bool
    warnings: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        if not self.moves:
            return "The dates in your order apply again."
        end = f"The project now ends on {date(self.ends_on)}."
        return " ".join((end, *self.warnings, ORDER_STANDS))


def notice_document(notice: DatesNotice, info: DocumentInfo) -> Document:
    def styled(text: str) -> str:
        return month_first(text) if notice.has_month_first else text

    body: list[Block] = [Text(notice.reason)] if notice.reason else []
    body.append(Text(styled(notice.text)))
    if notice.moves:
        body.append(change_texts(_table(notice.moves), styled))
    if notice.contact:
        body.append(Text(notice.contact))
    document = Document(
        kind="New dates",
        title="New dates for your order",
        subtitle=notice.client,
        facts=(("Order", styled(notice.order)), ("As of", styled(date(notice.sent_on)))),
        footer=notice.client,
        sections=(Section("", "", tuple(body)),),
        author=info.team,
        accent=readable_color(info.accent or ACCENT),
        logo=info.logo,
        made_on=notice.sent_on,
        language="en-US",
        paper=info.paper,
    )
    return clean_texts(document, NO_SPACES)


def _table(all_moves: tuple[Move, ...]) -> Table:
    shown = all_moves
    if len(shown) > MAX_ROWS:
        shown = tuple(move for move in all_moves if move.is_phase or move.outage)
    headings = (
        Heading("Phase or task", 34, "text"),
        Heading("In your order", 25, "text"),
        Heading("Now", 25, "text"),
        Heading("Outage", 16, "text"),
    )
    rows = []
    for move in shown:
        name = TableCell(move.name, "strong" if move.is_phase else "text")
        rows.append((name, *map(TableCell, (move.before, move.after, move.outage))))
    note = "" if shown == all_moves else "The tasks that stop no VM move with their phases."
    return replace(make_trimmed_table(headings, rows), note=note, dense=True)

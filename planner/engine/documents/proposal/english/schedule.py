"""Proposal text on the project schedule and the responsibilities of provider and client."""

import datetime
from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.schedule.deadlines import MissedDeadline
from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.core.dates.working_days import WorkingDays, closed_period, reason_of
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import join_names
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Figure,
    Heading,
    Panel,
    Panels,
    TableCell,
    Text,
    make_trimmed_table,
)
from planner.engine.documents.proposal.dated_work import open_days
from planner.engine.documents.proposal.english.date_style import month_first
from planner.engine.documents.proposal.english.deadlines import describe_support_gap
from planner.engine.documents.proposal.english.migration import migrated_by
from planner.engine.documents.proposal.english.offered_work import client_duties, offered_work
from planner.engine.documents.proposal.english.remediation import remediation
from planner.engine.documents.proposal.english.words import (
    month,
    options_named,
    short_date,
    unless_edited,
)
from planner.engine.documents.proposal.pictures import Bar, calendar_picture
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clusters import clusters_of

SUPPORT_GAP = "Gap in security updates"


def timeline(proposal: Proposal, accent: str) -> Iterator[Figure]:
    """Yield the timeline diagram of the project phases for the proposal's first page."""
    dates = proposal.calendar
    if not dates.phases:
        return
    bars = [
        Bar(
            planned.phase.name,
            planned.start,
            planned.end,
            is_waiting=not any(planned.phase.days.values()),
        )
        for planned in dates.phases
    ]
    if all(bar.is_waiting for bar in bars):  # Without any days of work, no phase is set apart.
        bars = [Bar(bar.name, bar.start, bar.end) for bar in bars]
    marks = [(dates.end, "Completion")]
    if not proposal.offer.revises_started_work:
        marks.insert(0, (dates.decide_by, "Order deadline"))
    alt = "; ".join(f"{bar.name}: {date_range(bar.start, bar.end)}" for bar in bars)
    if proposal.offer.has_month_first:  # The picture's markup is not rewritten afterward.
        alt = month_first(alt)
    names = ", ".join(f"{position} {bar.name}" for position, bar in enumerate(bars, start=1))
    yield Figure(calendar_picture(bars, marks, month, accent, alt), f"Phases: {names}", alt=alt)


def phases(proposal: Proposal) -> Iterator[Block]:
    """Yield the table of phases."""
    dates = proposal.calendar
    if not dates.phases:
        return
    needs_years = dates.start.year != dates.end.year

    def day(value: datetime.date) -> str:
        return f"{short_date(value)} {value.year}" if needs_years else short_date(value)

    def period(start: datetime.date, end: datetime.date) -> str:
        return day(start) if start == end else f"{day(start)} to {day(end)}"

    headings = (
        Heading("Phase", 22, "text"),
        Heading("Dates", 28 if needs_years else 20, "text"),
        Heading("Completion criteria", 58, "text"),
    )
    rows = tuple(
        (
            TableCell(f"{position} {planned.phase.name}", "strong"),
            TableCell(period(planned.start, planned.end)),
            TableCell(planned.phase.result or ""),
        )
        for position, planned in enumerate(dates.phases, start=1)
    )
    yield replace(make_trimmed_table(headings, rows), dense=True, calculated="dates")
    yield Text(_closed_days_note(proposal), "small")


def _closed_days_note(proposal: Proposal) -> str:
    days = WorkingDays() if proposal.offer.has_own_waves else open_days(proposal.plans)
    periods = join_names(date_range(first, last) for first, last in days.closed)
    note = _days_off(days, f"on the days when you are closed ({periods})")
    named = dict(_closed_periods(proposal)) if days.closed else {}
    if not any(named.values()):
        return note
    periods = join_names(
        f"{dates} ({reason})" if reason else dates for dates, reason in named.items()
    )
    return unless_edited(proposal.offer, note, _days_off(days, f"on these days: {periods}"))


def _closed_periods(proposal: Proposal) -> Iterator[tuple[str, str]]:
    """Yield the dates of each closed period in order, and the reason that was entered for it."""
    clusters = (cluster for plan in proposal.plans.values() for _, cluster in clusters_of(plan))
    periods = (closed for cluster in clusters for closed in cluster.work.closed)
    for closed in sorted(periods, key=closed_period):
        yield date_range(*closed_period(closed)), reason_of(closed)


def _days_off(days: WorkingDays, when_closed: str) -> str:
    if days.regions:
        closed = f" or {when_closed}" if days.closed else ""
        return f"No work is scheduled on public holidays{closed}."
    closed = f"No work is scheduled {when_closed}. " if days.closed else ""
    return f"{closed}The dates do not take public holidays into account."


def has_support_gap(proposal: Proposal) -> bool:
    """Return whether the existing servers stay in use after their last security updates."""
    gaps = offered_work(proposal, proposal.offer.best).support_gaps
    return bool(gaps or _gap_without_tasks(proposal))


def _gap_without_tasks(proposal: Proposal) -> MissedDeadline | None:
    """Compare the entered end of support with a migration that only the offer schedules."""
    situation = proposal.offer.situation
    migrated = migrated_by(proposal)
    if not (situation and situation.support_ends_on and migrated):
        return None
    if offered_work(proposal, proposal.offer.best).tasks:
        return None
    last_day = datetime.date.fromisoformat(situation.support_ends_on)
    return MissedDeadline("windows", "", last_day, migrated) if last_day < migrated else None


def support_gaps(proposal: Proposal) -> Iterator[Block]:
    """Yield a warning if the existing servers lose support before the work is complete."""
    offer = proposal.offer
    work = {key: offered_work(proposal, key) for key in offer.keys}
    gaps = by_key((text, key) for key in work for text in work[key].support_gaps)
    for text, keys in gaps.items():
        options = "" if len(keys) == len(work) else f" in {options_named(keys)}"
        yield Callout(SUPPORT_GAP + options, text, is_warning=True)
    if deadline := _gap_without_tasks(proposal):
        yield Callout(SUPPORT_GAP, describe_support_gap(proposal, deadline), is_warning=True)


def remediation_notes(proposal: Proposal) -> Iterator[Block]:
    offer = proposal.offer
    return remediation(offered_work(proposal, offer.best).issues, offer.vms_to_remediate or 0)


def who_does_what(proposal: Proposal) -> tuple[Block, ...]:
    duties = proposal.offer.duties
    sides = (
        (proposal.offer.provider.name or "Provider", duties.provider if duties else ()),
        (proposal.client or "Client", client_duties(proposal)),
    )
    panels = tuple(
        Panel(name, (Bullets("", items, calculated="scope"),)) for name, items in sides if items
    )
    return (Text("Responsibilities", "heading"), Panels(panels)) if panels else ()

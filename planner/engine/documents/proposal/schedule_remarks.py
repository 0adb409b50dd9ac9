"""Tells the author what the dated tasks mean for a proposal's schedule."""

from collections.abc import Iterator

from planner.engine.change_plan.task import task_numbers
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import date, number
from planner.engine.documents.proposal.dated_work import (
    ClusterWork,
    OptionWork,
    deadlines_of,
    open_days,
)
from planner.engine.documents.proposal.english.words import options_named, sentence
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schedule import Calendar
from planner.engine.offers.schema import Offer
from planner.engine.offers.task_dates import dated_delivery_index, usual_end


def schedule_remarks(proposal: Proposal) -> Iterator[str]:
    """Yield notes on missed deadlines, and on work that exceeds its window or its phase."""
    keys_by_text = by_key((text, key) for key in proposal.work for text in _problems(proposal, key))
    for text, keys in keys_by_text.items():
        options = "" if len(keys) == len(proposal.facts) else f"{sentence(options_named(keys))}: "
        yield options + text.removesuffix(".")
    if missed := missed_last_day(proposal.offer.finish_by, proposal.calendar):
        yield missed.removesuffix(".")
    yield from _unused_delivery_date(proposal)
    if proposal.work:
        yield from _extended_phases(proposal)
    if proposal.offer.has_own_waves and proposal.best.plan.moves_from_hosts:
        yield (
            "The proposal follows the waves in the offer file, which may differ from the plan's "
            "tasks. Remove “migration.waves” to use the tasks"
        )


def missed_last_day(finish_by: str | None, schedule: Calendar) -> str:
    if not finish_by or schedule.end.isoformat() <= finish_by:
        return ""
    return (
        f"The client's last day is {date(finish_by)}, but the project ends on "
        f"{date(schedule.end)}. Shorten the schedule, or agree on a later day."
    )


def _unused_delivery_date(proposal: Proposal) -> Iterator[str]:
    delivery_on, index = proposal.offer.delivery_on, dated_delivery_index(proposal.offer)
    if not delivery_on:
        return
    if index is None:
        yield "The supplier's delivery date has no effect, because there is no delivery to move"
    elif delivery_on < proposal.phases[index].start.isoformat():
        yield (
            "The supplier's delivery date precedes the order, so the schedule assumes "
            f"{date(proposal.phases[index].end)}. Correct that date or the start"
        )


def start_remark(offer: Offer) -> str:
    """Return a note if a completed offer lets the work start before the client must decide."""
    start, valid_until = offer.start_on or "", offer.valid_until or ""
    if start < (offer.offered_on or ""):
        return f"The start date, {date(start)}, has passed. Enter a new one unless it is agreed"
    if start >= valid_until:
        return ""
    return (
        f"Work starts on {date(start)}, but the client has until {date(valid_until)} to decide. "
        "Shorten the validity, or enter a later start"
    )


def _problems(proposal: Proposal, key: str) -> Iterator[str]:
    for deadline in deadlines_of(proposal.offer, proposal.work[key]):
        yield f"{deadline.statement} {deadline.remedy}"
    for cluster in proposal.work[key]:
        change = cluster.change
        problems = list(change.timetable.warnings if change.timetable else ())
        if proposal.offer.replaces_order:
            problems += _passed_work(proposal, key, cluster)
        if cluster.plan.moves_from_hosts:
            problems += (f"No waves can be offered yet. {text}" for text in change.obstacles)
        for problem in problems:
            yield f"{cluster.name}: {problem}" if cluster.name else problem


def _passed_work(proposal: Proposal, key: str, cluster: ClusterWork) -> Iterator[str]:
    """Time alone moves no task, so an overdue one keeps its day until somebody acts."""
    today = proposal.offer.offered_on or ""
    passed = []
    for task in cluster.change.tasks:
        due_on = task.starts_on if task.outage_days else task.ends_on
        if due_on and due_on.isoformat() < today and not task.is_done:
            passed.append(task)
    if passed:
        remedy = "Mark finished work as done, or give the rest new dates"
        if any(map(_has_begun, proposal.work.values())) and not _has_begun(proposal.work[key]):
            remedy = "Remove this option under Prices, because the work on another has begun"
        yield f"The date of {task_numbers(passed)} has passed. {remedy}"


def _has_begun(work: OptionWork) -> bool:
    return any(task.is_done for cluster in work for task in cluster.change.tasks)


def _extended_phases(proposal: Proposal) -> Iterator[str]:
    days = open_days(proposal.plans)
    for index, planned in enumerate(proposal.phases):
        phase = planned.phase
        if phase.weeks is None or index == dated_delivery_index(proposal.offer):
            continue
        # A window on the weekend still belongs to the phase's last week.
        if days.on_or_before(planned.end) > usual_end(phase, planned.start, days):
            weeks = f"{number(phase.weeks)} {'week' if phase.weeks == 1 else 'weeks'}"
            yield (
                f"“{phase.name}” was extended to {date(planned.end)}, because its tasks take "
                f"longer than the {weeks} entered for it"
            )

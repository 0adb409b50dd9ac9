"""Restates the dated warnings of an accepted proposal whose dates have moved."""

from collections.abc import Iterator

from planner.engine.core.text.formatting import date
from planner.engine.documents.proposal.dated_work import deadlines_of
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import OfferedWork
from planner.engine.vm_moves.choices import source_platform


def moved_warnings(proposal: Proposal, key: str, ordered: OfferedWork) -> Iterator[str]:
    """Yield a sentence for each warning of option ``key`` that differs from the ``ordered`` one."""
    current = offered_work(proposal, key)
    if _rollback_deadlines(current) != _rollback_deadlines(ordered):
        yield from _vmware_licenses(proposal, key)
    has_other_gap = current.support_gaps and current.support_gaps != ordered.support_gaps
    if has_other_gap and current.overview:
        yield current.overview.support_gap


def _rollback_deadlines(work: OfferedWork) -> set[str]:
    """Return the deadlines, which move with the day on which the existing hosts are given up."""
    return {work.rollback_deadline, *(task.rollback_deadline for task in work.tasks)}


def _vmware_licenses(proposal: Proposal, key: str) -> Iterator[str]:
    days = []
    for cluster in proposal.work[key]:
        last = cluster.change.last_host_task
        if last and last.ends_on and source_platform(cluster.plan) == "vmware":
            days.append(last.ends_on)
    missed = deadlines_of(proposal.offer, proposal.work[key])
    subscriptions = [deadline for deadline in missed if deadline.kind == "vmware"]
    if not days:
        return
    advice = f"Keep your VMware licenses active until {date(max(days))}"
    if not subscriptions:
        yield f"{advice}."
        return
    ends_on = min(deadline.last_day for deadline in subscriptions)
    wave_days = [deadline.last_wave_on for deadline in subscriptions if deadline.last_wave_on]
    if not wave_days:
        yield f"{advice}, which needs a renewal after {date(ends_on)}."
    elif max(wave_days) > ends_on:
        yield (
            f"{advice}, which needs a renewal after {date(ends_on)}, because the last virtual "
            f"machine moves on {date(max(wave_days))}."
        )
    else:
        yield (
            f"The last virtual machine moves on {date(max(wave_days))}, and your VMware "
            f"subscription ends on {date(ends_on)}. You need a renewal only to be able to roll "
            f"back until {date(max(days))}."
        )

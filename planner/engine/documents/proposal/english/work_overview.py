"""Words what the first page says about an option's dates, downtime and price."""

from collections import Counter
from collections.abc import Iterator, Sequence

from planner.engine.change_plan import ChangePlan
from planner.engine.change_plan.effects.domain_outages import domain_condition
from planner.engine.change_plan.schedule.durations import unattended_minutes
from planner.engine.core.text.formatting import and_list, date
from planner.engine.documents.proposal.dated_work import OptionWork
from planner.engine.documents.proposal.english.scope import client_hardware
from planner.engine.documents.proposal.english.task_phrases import (
    describe_dates,
    describe_effect,
    describe_time,
    describe_work,
    with_done_mark,
)
from planner.engine.documents.proposal.english.words import count_with_noun
from planner.engine.documents.proposal.english.work_exclusions import work_of_others
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.proposal.visits import after_hours_days, visits_for
from planner.engine.documents.proposal.work_periods import Tasks, outages, work_periods
from planner.engine.offers.prices import sums
from planner.engine.offers.published import OfferedIssue, OfferedPeriod, WorkOverview
from planner.engine.offers.schema import Offer

GOODS = {"hardware": "hardware", "licences": "licenses"}


def work_overview(
    proposal: Proposal, key: str, issues: Sequence[OfferedIssue], support_gap: str
) -> WorkOverview:
    periods = work_periods(proposal.work[key])
    tasks = [task for period in periods for task in period]
    effect = describe_effect(tasks) or "We plan no downtime."
    return WorkOverview(
        periods=tuple(_period(period, proposal.offer) for period in periods),
        summary=f"The work is planned for {describe_dates(tasks)}. {effect}",
        caveats=" ".join(dict.fromkeys(filter(None, _caveats(proposal, key, tasks)))),
        support_gap=support_gap,
        coverage=" ".join(_coverage(proposal, key, issues)),
    )


def _period(tasks: Tasks, offer: Offer) -> OfferedPeriod:
    effect = describe_effect(tasks)
    return OfferedPeriod(
        when=with_done_mark(describe_time(tasks, has_am_pm=offer.has_month_first), tasks),
        work=describe_work(tasks),
        effect=effect or "None planned",
        may_stop_vms=bool(effect),
    )


def _caveats(proposal: Proposal, key: str, tasks: Tasks) -> Iterator[str]:
    if outages(tasks) or any(task.is_estimate for task in tasks):
        yield "The downtimes are estimates."
    if any(not task.stops_vms and unattended_minutes(task.work, task.after) for task in tasks):
        yield "VMs may be slower while their data is copied."
    for cluster in proposal.work[key]:
        yield from _conditions(cluster.change, proposal.offer)
        if cluster.plan.is_change:
            yield domain_condition(cluster.change)
        elif not proposal.has_confirmed_waves:
            yield "The waves are provisional."
    if proposal.phases:
        yield f"We plan to finish the project by {date(proposal.calendar.end)}."


def _conditions(change: ChangePlan, offer: Offer) -> Iterator[str]:
    timetable = change.timetable
    if change.preparation.repairs:
        yield "The repairs must succeed before the other work starts."
    if timetable and timetable.windows:
        times = timetable.times(has_am_pm=offer.has_month_first)
        yield f"We use your maintenance window ({times})."
        if any(period.is_overfull for period in timetable.windows):
            yield "Some of the work needs a longer one."
    elif change.window_tasks:
        yield "Work that can affect your users takes place at times agreed with you."
    yield change.processor_caveat
    if change.full_validation:
        yield "Microsoft's full validation can be scheduled separately."


def _coverage(proposal: Proposal, key: str, issues: Sequence[OfferedIssue]) -> Iterator[str]:
    groups = sums(proposal.offer, key)
    covered = []
    names = dict(GOODS)
    is_named_in_opening = proposal.plans[key].is_change
    if not is_named_in_opening and (devices := and_list(_sold_devices(proposal.offer, key))):
        names["hardware"] += f" ({devices})"
    if goods := [name for group, name in names.items() if group in groups]:
        covered.append(f"the listed {and_list(goods)}")
    if "services" in groups:
        is_late = _works_after_hours(proposal.work[key])
        covered.append(
            "our services, both in and outside business hours" if is_late else "our services"
        )
    price = f"The price of option {key}" if len(proposal.offer.keys) > 1 else "The price"
    if not covered:
        return
    yield f"{price} covers {' as well as '.join(covered)}."
    if excluded := list(work_of_others(proposal.work[key], issues)):
        yield f"It does not cover {' or '.join(excluded)}."


def _sold_devices(offer: Offer, key: str) -> Iterator[str]:
    provided = client_hardware(offer)
    counts: Counter[str] = Counter()
    for line in offer.prices or ():
        if line.piece and not line.is_extra and line not in provided:
            counts[line.piece.kind] += round(line.quantity.get(key, 0))
        elif line.supplies and not line.is_extra and line not in provided:
            counts[line.supplies] += round(line.quantity.get(key, 0))
    if counts["server"]:
        yield count_with_noun(counts["server"], "server")
    if counts["storage"]:
        yield "shared storage"
    if counts["switch"]:
        yield count_with_noun(counts["switch"], "switch", "switches")
    if backup_servers := counts["backup_server"] + counts["backup_copy"]:
        yield count_with_noun(backup_servers, "backup server")
    if counts["recovery_host"]:
        yield count_with_noun(counts["recovery_host"], "recovery host")


def _works_after_hours(work: OptionWork) -> bool:
    changes = (cluster.change for cluster in work)
    return any(after_hours_days(visits_for(change, change.tasks)) for change in changes)

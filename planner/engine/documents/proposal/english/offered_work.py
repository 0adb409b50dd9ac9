"""Words a change plan for a buyer. The chapters take everything about the tasks from here."""

from collections.abc import Callable, Iterator
from dataclasses import replace

from planner.engine.analysis.new_cluster import NEEDS_NEW_CLUSTER, new_cluster_cause
from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.effects.domain_outages import first_domain_outage
from planner.engine.change_plan.kept_hosts.wording import TEST_RISK
from planner.engine.change_plan.model import task_numbers
from planner.engine.change_plan.operations.leftover_data import LeftoverData
from planner.engine.change_plan.schedule.deadlines import MissedDeadline
from planner.engine.change_plan.schedule.waits import planned_trials, wait_statements
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, hours
from planner.engine.documents.chapters.design.own_decisions import (
    describe_omission,
    window_statements,
)
from planner.engine.documents.proposal.dated_work import deadlines_of
from planner.engine.documents.proposal.english.change_downtime import client_downtime
from planner.engine.documents.proposal.english.change_effects import CHANGES
from planner.engine.documents.proposal.english.current_faults import fault_warnings
from planner.engine.documents.proposal.english.deadlines import (
    describe_support_gap,
    summarize_support_gap,
)
from planner.engine.documents.proposal.english.kept_hosts import client_title
from planner.engine.documents.proposal.english.migration_work import (
    migration_work,
    with_arrangements,
)
from planner.engine.documents.proposal.english.scope import for_options
from planner.engine.documents.proposal.english.task_phrases import describe_overrun, with_done_mark
from planner.engine.documents.proposal.english.words import options_named, sentence
from planner.engine.documents.proposal.english.work_exclusions import work_exclusions
from planner.engine.documents.proposal.english.work_overview import work_overview
from planner.engine.documents.proposal.fault_outcomes import outcomes_by_kind
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.proposal.work_periods import outage_minutes
from planner.engine.offers.published import OfferedTask, OfferedWork
from planner.engine.offers.schema import Offer

TO_CHECK = "We will check the following points before we start:"
MAX_VM_NAMES = 12  # names and ranges
# The kinds of tasks whose summary is written for the engineer
INSTRUCTIONS = frozenset(
    {
        "prepare",
        "add_switch",
        "remove_switch",
        "cable_array",
        "add_node",
        "remove_node",
        "add_array",
        "install_array",
        "install_switches",
        "add_domain_controller",
        "raise_functional_level",
        "split_stack",
        "validate",
        "own",
    }
)
# Version 1.3.0 kept the tasks of a published proposal only in its PDF.
ONLY_IN_PDF = OfferedWork(
    warnings=(
        (
            "Work and downtime",
            "The PDF of this proposal lists the tasks, any downtime and the assumptions behind it.",
        ),
    )
)


def offered_work(proposal: Proposal, key: str) -> OfferedWork:
    """Return the work in option ``key`` as it was published, or else as it is planned now."""
    if proposal.is_published and proposal.offer.published:
        return proposal.offer.published.work.get(key, OfferedWork())
    if key not in proposal.work:
        is_change = key in proposal.facts and proposal.facts[key].plan.is_change
        return ONLY_IN_PDF if is_change and proposal.lacks_published_texts else OfferedWork()
    if key not in proposal.worded_work:
        proposal.worded_work[key] = _planned_work(proposal, key)
    return proposal.worded_work[key]


def _planned_work(proposal: Proposal, key: str) -> OfferedWork:
    plan = proposal.plans[key]
    changes = [cluster.change for cluster in proposal.work[key]]
    if plan.is_change:
        work = _change_work(plan, changes[0], proposal.offer)
    else:
        work = migration_work(proposal, key)
    omissions = (test for change in changes for test in change.omissions if not test.is_usual)
    duties = (duty for change in changes for duty in _duties_in_tasks(change))
    gaps = list(_support_gaps(proposal, key))
    longest_gap = max(gaps, key=lambda gap: gap.days_late, default=None)
    gap_summary = summarize_support_gap(longest_gap, proposal.best.today) if longest_gap else ""
    return replace(
        work,
        overview=work_overview(proposal, key, work.issues, gap_summary) if work.tasks else None,
        client_duties=(*work.client_duties, *duties),
        exclusions=tuple(work_exclusions(proposal, key, work.issues)),
        omitted_tests=tuple("".join(describe_omission(test).text) for test in omissions),
        support_gaps=tuple(describe_support_gap(proposal, gap) for gap in gaps),
        outage_days=_outage_days([task for change in changes for task in change.tasks]),
    )


def _outage_days(tasks: list[Task]) -> tuple[str, ...] | None:
    if not any(task.starts_on for task in tasks):
        return None
    return tuple(sorted({day.isoformat() for task in tasks for day in task.outage_days}))


def _duties_in_tasks(change: ChangePlan) -> Iterator[str]:
    for task in change.tasks:
        if task.done_by:
            yield f"Is responsible for the task “{client_title(task)}” (done by {task.done_by})"
    if outage := first_domain_outage(change):
        yield (
            "Provides a domain controller outside the cluster before the task "
            f"“{client_title(outage)}”"
        )


def _change_work(plan: Plan, work: ChangePlan, offer: Offer) -> OfferedWork:
    checks, duties = [], []
    for point in work.confirmations:
        if isinstance(point, LeftoverData):
            duties.append(
                f"Moves or gives up about {gib(point.amount_gib)} of data on {point.location} "
                "that we do not copy with the VMs, before that storage is retired"
            )
        else:
            checks.append(point.statement)
    return OfferedWork(
        downtime=work.downtime,
        stopped_vms=work.stopped_vms,
        statement=client_downtime(work),
        warnings=(*fault_warnings(plan), *_warnings(work)),
        fault_outcomes=outcomes_by_kind(plan),
        introduction=" ".join(_introduction(plan, work, offer)),
        shortfalls=work.shortfalls,
        tasks=tuple(_offered_task(work, task, offer) for task in work.tasks),
        confirmations=tuple(checks),
        client_duties=tuple(duties),
    )


def _support_gaps(proposal: Proposal, key: str) -> Iterator[MissedDeadline]:
    for deadline in deadlines_of(proposal.offer, proposal.work[key]):
        # The first page already warns of a version that stays.
        if deadline.kind == "windows" and deadline.last_day != proposal.facts[key].updates_until:
            yield deadline


def client_duties(proposal: Proposal) -> tuple[str, ...]:
    """Return the client's responsibilities, followed by the tasks that others do."""
    listed = proposal.offer.duties.client if proposal.offer.duties else ()
    return (*listed, *_of_all_options(proposal, lambda work: work.client_duties))


def excluded_work(proposal: Proposal) -> tuple[str, ...]:
    return _of_all_options(proposal, lambda work: work.exclusions)


def tests_left_out(proposal: Proposal) -> tuple[str, ...]:
    return _of_all_options(proposal, lambda work: work.omitted_tests)


def risks_of_kept_hosts(proposal: Proposal) -> Iterator[str]:
    """Yield the risks that the client accepts with the order, once for options that are alike."""
    keys_by_text = by_key(
        (terms.risks, key)
        for key in proposal.offer.keys
        if (terms := offered_work(proposal, key).kept_hosts)
    )
    for text, keys in keys_by_text.items():
        is_for_all = len(keys) == len(proposal.offer.keys)
        yield text if is_for_all else f"{sentence(options_named(keys))}: {text}"


def _of_all_options(
    proposal: Proposal, texts_of: Callable[[OfferedWork], tuple[str, ...]]
) -> tuple[str, ...]:
    keys_by_text = by_key(
        (text, key)
        for key in proposal.offer.keys
        for text in dict.fromkeys(texts_of(offered_work(proposal, key)))
    )
    return tuple(for_options(text, keys, proposal.offer) for text, keys in keys_by_text.items())


def may_stop_vms(work: ChangePlan) -> bool:
    return work.downtime != "none" or bool(work.processor_caveat)


def _warnings(work: ChangePlan) -> Iterator[tuple[str, str]]:
    if work.shortfalls:
        text = (
            "Your storage cannot hold both clusters as planned, which must be resolved before "
            f"we start. See “{CHANGES}”."
        )
        yield "Not enough space for the migration", text
    if work.is_blocked:  # There are no tasks for the schedule to show.
        yield "Downtime", client_downtime(work)


def _introduction(plan: Plan, work: ChangePlan, offer: Offer) -> Iterator[str]:
    if work.new_cluster:  # Another version is for the consultant to offer.
        cause = new_cluster_cause(plan)
        yield NEEDS_NEW_CLUSTER.format(cause) if cause else work.new_cluster.reason
    yield client_downtime(work)
    if work.timetable:
        yield from window_statements(work, has_am_pm=offer.has_month_first)
    elif tasks := work.window_tasks:
        verb = "needs" if len(tasks) == 1 else "need"
        yield f"{sentence(task_numbers(tasks))} {verb} a maintenance window."
    if irreversible := [task for task in work.tasks if not task.is_reversible]:
        yield f"{sentence(task_numbers(irreversible))} cannot be rolled back."
    yield from wait_statements(work)
    if planned_trials(work):
        yield "During a trial, you use your VMs as usual."
    if work.duration_caveat:
        yield work.duration_caveat


def _offered_task(work: ChangePlan, task: Task, offer: Offer) -> OfferedTask:
    return OfferedTask(
        title=f"{task.number}. {task.title}",
        summary=with_arrangements(_scope_of(task), task),
        effect=_effect(task),
        affected=_affected_vms(work, task),
        may_stop_vms=task.downtime != "none",
        period=work.timetable.period_of(task.number).title if work.timetable else "",
        when=with_done_mark(task.when, [task]),
        overrun=describe_overrun(work, task, offer),
    )


def _effect(task: Task) -> str:
    """Return a task's downtime. A test takes a maintenance window only as a precaution."""
    if task.is_failure_test and task.downtime == "none":
        return "No downtime planned"
    return task.downtime_label


def _scope_of(task: Task) -> str:
    """Return a task's summary if it says what the client gets, rather than how to do the work."""
    if task.is_failure_test:
        return TEST_RISK
    return "" if task.kind in INSTRUCTIONS else task.client_summary or task.summary


def _affected_vms(work: ChangePlan, task: Task) -> str:
    lines = []
    if minutes := outage_minutes(task):
        lines.append(f"About {hours(minutes / 60)}")
    if task.memory_to_free_gib:
        lines.append(f"You choose which ones, to free {gib(task.memory_to_free_gib)} of memory.")
    elif task.downtime == "some":
        lines.append(work.describe_stopped(task, max_items=MAX_VM_NAMES))
    return "\n".join(lines).strip()

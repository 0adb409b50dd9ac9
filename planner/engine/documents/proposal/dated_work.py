"""Dates the tasks of a proposal's options, and fits the proposal's phases around them."""

import datetime
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.change_plan import ChangePlan, ProjectDates, change_plan, dated_clusters
from planner.engine.change_plan.schedule.deadlines import MissedDeadline, missed_deadlines
from planner.engine.change_plan.work import Kind
from planner.engine.core.dates.project_dates import (
    OfferProgress,
    OptionProgress,
    RecordedWork,
    Underway,
)
from planner.engine.core.dates.working_days import WorkingDays, working_days
from planner.engine.core.plan import Plan
from planner.engine.documents.installers import Team, client_devices
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.schedule import without_phase_dates
from planner.engine.offers.schema import Offer
from planner.engine.offers.scope import vm_work
from planner.engine.offers.tailoring import Tailoring
from planner.engine.offers.task_dates import TaskDays, dated_phases

INSTALLATIONS: frozenset[Kind] = frozenset({
    "add_switch", "install_switches", "add_array", "install_array", "expand_array", "cable_array",
    "add_node", "visit_node", "build_cluster", "add_drives", "replace_drives", "upgrade_windows",
})  # fmt: skip
SETUP_DUTIES: dict[Team, Clause] = {
    "network": Clause.SETS_UP_NETWORK,
    "storage": Clause.SETS_UP_STORAGE,
}


@dataclass(frozen=True, slots=True)
class ClusterWork:
    """The dated tasks of one cluster, whose ``name`` is "" if its option has no other."""

    name: str
    plan: Plan
    change: ChangePlan
    planned: ChangePlan  # the same tasks, as they were dated before any was finished


OptionWork = tuple[ClusterWork, ...]


def open_days(plans: Mapping[str, Plan]) -> WorkingDays:
    clusters = (cluster for plan in plans.values() for _, cluster in clusters_of(plan))
    return working_days(*(cluster.work for cluster in clusters))


def option_work(
    plan: Plan,
    dates: ProjectDates | None,
    progress: OptionProgress | None = None,
    underway: Mapping[str, Underway | None] | None = None,
) -> OptionWork:
    """Date the tasks of an option's clusters, for drafts, new dates and the schedule alike."""
    clusters = {name: cluster for name, cluster in clusters_of(plan) if cluster.has_tasks}
    progress, underway = progress or {}, underway or {}
    recorded = [RecordedWork(progress.get(name, ()), underway.get(name)) for name in clusters]
    plans = list(clusters.values())
    planned = dated_clusters(plans, dates)
    changes = dated_clusters(plans, dates, recorded) if any(map(any, recorded)) else planned
    return tuple(map(ClusterWork, clusters, plans, changes, planned, strict=False))


def work_in_scope(
    offer: Offer,
    plans: Mapping[str, Plan],
    dates: ProjectDates,
    progress: OfferProgress | None = None,
) -> dict[str, OptionWork]:
    """Return the tasks of each option that is a change, or a migration that the offer includes."""
    work = {}
    for key, plan in plans.items():
        finished = (progress or {}).get(key)
        if is_in_scope(offer, plans, plan) and (clusters := option_work(plan, dates, finished)):
            work[key] = clusters
    return work


def is_in_scope(offer: Offer, plans: Mapping[str, Plan], plan: Plan) -> bool:
    return plan.is_change or (vm_work(offer, plans) == "migration" and not offer.has_own_waves)


def with_other_installers(offer: Offer, work: Mapping[str, OptionWork]) -> Offer:
    """Return the offer without a promise to install what a task leaves to somebody else."""
    changes = (cluster.change for clusters in work.values() for cluster in clusters)
    delegated = {task.kind for change in changes for task in change.tasks if task.done_by}
    if delegated.isdisjoint(INSTALLATIONS):
        return offer
    promises = (Clause.SUPPLIES, Clause.SUPPLIES_THE_REST)
    return Tailoring((dict.fromkeys(promises, Clause.SUPPLIES_WITH_OTHERS),)).apply(offer)


def with_client_setup(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Add the duty to configure the devices that new servers use and that we do not install."""
    if offer.duties is None:
        return offer
    duties = list(offer.duties.client)
    for plan in plans.values():
        for _, cluster in clusters_of(plan):
            for team, clause in SETUP_DUTIES.items():
                if (
                    _connects_servers(cluster)
                    and client_devices(cluster, team)
                    and clause.value not in duties
                ):
                    duties.append(clause.value)
    return replace(offer, duties=replace(offer.duties, client=tuple(duties)))


def _connects_servers(plan: Plan) -> bool:
    if plan.is_change:
        return any(task.kind in ("build_cluster", "add_node") for task in change_plan(plan).tasks)
    return not plan.is_existing


def with_dated_phases(
    offer: Offer,
    plans: Mapping[str, Plan],
    dates: ProjectDates,
    progress: OfferProgress | None = None,
) -> Offer:
    """Return the offer with phases that last until the tasks of every option are done."""
    if offer.has_own_waves:  # ``calendar`` fits the phases to those.
        return without_phase_dates(offer)
    tasks: list[TaskDays] = []
    for key, plan in plans.items():
        for cluster in option_work(plan, dates, (progress or {}).get(key)):
            tasks += task_days(cluster.change, with_waves=is_in_scope(offer, plans, plan))
    return replace(offer, phases=dated_phases(offer, open_days(plans), tasks))


def task_days(change: ChangePlan, *, with_waves: bool) -> Iterator[TaskDays]:
    is_migration = False
    for task in change.tasks:
        is_migration = is_migration or task.kind in ("move_vms", "retire_cluster")
        if task.starts_on and task.ends_on and (with_waves or not is_migration):
            yield TaskDays(task.starts_on, task.ends_on, is_migration)


def deadlines_of(offer: Offer, work: OptionWork) -> list[MissedDeadline]:
    """Return the deadlines that an option misses, each for the cluster that finishes last."""
    entered = offer.situation.support_ends_on if offer.situation else None
    support_end = datetime.date.fromisoformat(entered) if entered else None
    missed: list[MissedDeadline] = []
    for cluster in work:
        missed += missed_deadlines(cluster.plan, cluster.change, support_end)
    missed.sort(key=lambda deadline: deadline.needed_until)
    latest = {(deadline.kind, deadline.last_day): deadline for deadline in missed}
    return list(latest.values())

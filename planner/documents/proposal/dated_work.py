"""Dates the tasks of a proposal's options, and fits the proposal's phases around them."""

import datetime
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from planner.change_plan import ChangePlan, ProjectDates, dated_clusters
from planner.change_plan.deadlines import MissedDeadline, missed_deadlines
from planner.change_plan.work import Kind
from planner.core.plan import Plan
from planner.core.working_days import WorkingDays, working_days
from planner.offers.clauses import Clause
from planner.offers.clusters import clusters_of
from planner.offers.schedule import without_phase_dates
from planner.offers.schema import Offer
from planner.offers.scope import vm_work
from planner.offers.tailoring import Tailoring
from planner.offers.task_dates import TaskDays, dated_phases

INSTALLATIONS: frozenset[Kind] = frozenset({
    "add_switch", "install_switches", "add_array", "install_array", "expand_array", "cable_array",
    "add_node", "visit_node", "build_cluster", "add_drives", "replace_drives", "upgrade_windows",
})  # fmt: skip


@dataclass(frozen=True, slots=True)
class ClusterWork:
    """The dated tasks of one cluster, whose ``name`` is "" if its option has no other."""

    name: str
    plan: Plan
    change: ChangePlan


OptionWork = tuple[ClusterWork, ...]


def open_days(plans: Mapping[str, Plan]) -> WorkingDays:
    clusters = (cluster for plan in plans.values() for _, cluster in clusters_of(plan))
    return working_days(*(cluster.work for cluster in clusters))


def option_work(plan: Plan, dates: ProjectDates) -> OptionWork:
    """Return the tasks of those of an option's clusters that have any."""
    clusters = {name: cluster for name, cluster in clusters_of(plan) if cluster.has_tasks}
    changes = dated_clusters(list(clusters.values()), dates)
    return tuple(map(ClusterWork, clusters, clusters.values(), changes))


def work_in_scope(
    offer: Offer, plans: Mapping[str, Plan], dates: ProjectDates
) -> dict[str, OptionWork]:
    """Return the tasks of each option that is a change, or a migration that the offer includes."""
    offers_waves = vm_work(offer, plans) == "migration" and not offer.has_own_waves
    work = {}
    for key, plan in plans.items():
        if (plan.is_change or offers_waves) and (clusters := option_work(plan, dates)):
            work[key] = clusters
    return work


def with_other_installers(offer: Offer, work: Mapping[str, OptionWork]) -> Offer:
    """Return the offer without a promise to install what a task leaves to somebody else."""
    changes = (cluster.change for clusters in work.values() for cluster in clusters)
    delegated = {task.kind for change in changes for task in change.tasks if task.done_by}
    if delegated.isdisjoint(INSTALLATIONS):
        return offer
    promises = (Clause.SUPPLIES, Clause.SUPPLIES_THE_REST)
    return Tailoring((dict.fromkeys(promises, Clause.SUPPLIES_WITH_OTHERS),)).apply(offer)


def with_dated_phases(offer: Offer, plans: Mapping[str, Plan], dates: ProjectDates) -> Offer:
    """Return the offer with phases that last until the tasks of every option are done."""
    if offer.has_own_waves:  # ``calendar`` fits the phases to those.
        return without_phase_dates(offer)
    in_scope = work_in_scope(offer, plans, dates)
    tasks = []
    for key, plan in plans.items():
        for cluster in option_work(plan, dates):
            for task in _task_days(cluster.change):
                if key in in_scope or not task.is_migration:
                    tasks.append(task)
    return replace(offer, phases=dated_phases(offer, open_days(plans), tasks))


def _task_days(change: ChangePlan) -> Iterator[TaskDays]:
    is_migration = False
    for task in change.tasks:
        is_migration = is_migration or task.kind in ("move_vms", "retire_cluster")
        if task.starts_on and task.ends_on:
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

"""Suggests the days of work for a change or a migration from its tasks."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from planner.engine.change_plan import ProjectDates, Task, change_plan, dated_clusters
from planner.engine.change_plan.schedule.window_groups import takes_window
from planner.engine.change_plan.work import BUILD_KINDS
from planner.engine.core.plan import Plan
from planner.engine.documents.proposal.visits import Visit, after_hours_days, visits_for
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.phases import CHANGE_PHASES
from planner.engine.offers.pieces import buys_hardware
from planner.engine.offers.schema import CHANGE_PLAN, Offer, Phase
from planner.engine.offers.stored_texts import phase_clause

HANDOVER_DAYS = 0.5


def suggested_phases(plans: Mapping[str, Plan]) -> tuple[Phase, ...]:
    """Return the default phases for changes, with days that follow the tasks until edited."""
    return tuple(
        phase if phase.is_for("delivery") else _with_suggested_days(phase, plans)
        for phase in CHANGE_PHASES
    )


def with_current_days(phases: tuple[Phase, ...], plans: Mapping[str, Plan]) -> tuple[Phase, ...]:
    return tuple(
        _with_suggested_days(phase, plans) if phase.source == CHANGE_PLAN else phase
        for phase in phases
    )


def with_after_hours_days(offer: Offer, plans: Mapping[str, Plan], dates: ProjectDates) -> Offer:
    """Fill in the days at the rate for nights and weekends, where nobody has entered them."""
    if offer.after_hours_rate_cents is None or not offer.phases:
        return offer
    phases = []
    for phase in offer.phases:
        days = dict(phase.after_hours_days or {})
        for key, plan in plans.items():
            if key not in days and (visits := phase_visits(phase, plan, dates)):
                days[key] = after_hours_days(visits)
        phases.append(replace(phase, after_hours_days=days or None))
    return replace(offer, phases=tuple(phases))


def with_edited_days_kept(before: Offer, after: Offer) -> Offer:
    """Return the edited offer ``after``, in which changed days no longer follow the plans."""
    old_days = {phase.name: phase.days for phase in before.phases or ()}
    phases = []
    for phase in after.phases or ():
        is_edited = phase.follows_plan and phase.days != old_days.get(phase.name)
        phases.append(replace(phase, source=None) if is_edited else phase)
    return replace(after, phases=after.phases and tuple(phases))


def suggested_days(phase: Phase, plan: Plan) -> float | None:
    """Return the days for a standard phase, or None if there are no tasks to estimate from."""
    if plan.is_change and phase_clause(phase) in (Clause.HANDOVER, Clause.HANDED_OVER):
        return HANDOVER_DAYS if change_plan(plan).tasks else None
    visits = phase_visits(phase, plan)
    return None if visits is None else sum(visit.days for visit in visits)


def phase_visits(phase: Phase, plan: Plan, dates: ProjectDates | None = None) -> list[Visit] | None:
    """Return the visits that a phase bills, or None if its days do not come from tasks.

    The ``dates`` decide which windows fall on a weekend, but never change the number of days.
    """
    clusters = [cluster for _, cluster in clusters_of(plan)]
    tasks_per_cluster = [_tasks_of_phase(phase, cluster) for cluster in clusters]
    if not all(tasks_per_cluster):
        return None
    visits = []
    for change, tasks in zip(dated_clusters(clusters, dates), tasks_per_cluster, strict=True):
        visits += visits_for(change, tasks)
    return visits


def _tasks_of_phase(phase: Phase, plan: Plan) -> Sequence[Task]:
    """Return a phase's tasks. Those of a migration's build are added up by ``build_days``."""
    match phase_clause(phase):
        case Clause.PREPARATION | Clause.PREPARED if plan.is_change:
            return change_plan(plan).tasks[: _preparation_count(plan)]
        case Clause.IMPLEMENTATION | Clause.CHANGED if plan.is_change:
            return change_plan(plan).tasks[_preparation_count(plan) :]
        case Clause.MIGRATION | Clause.MIGRATED | Clause.MIGRATED_TO_CLUSTER if (
            plan.moves_from_hosts
        ):
            return [task for task in change_plan(plan).tasks if task.kind not in BUILD_KINDS]
    return ()


def _preparation_count(plan: Plan) -> int:
    """Count the repairs, the preparation, and the tasks that join them ahead of a delivery."""
    tasks = change_plan(plan).tasks
    count = next((task.number for task in tasks if task.kind == "prepare"), 0)
    if buys_hardware(plan):
        for task in tasks[count:]:
            if task.needs_delivery or takes_window(task, plan.work.window):
                return task.number - 1
    return count


def _with_suggested_days(phase: Phase, plans: Mapping[str, Plan]) -> Phase:
    days = dict(phase.days)
    for key, plan in plans.items():
        if (suggestion := suggested_days(phase, plan)) is not None:
            days[key] = suggestion
    return replace(phase, days=days, source=CHANGE_PLAN)

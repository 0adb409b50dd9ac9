"""Suggests the days of work to design, build and hand over a new cluster."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.new_cluster.from_hosts import build_minutes
from planner.engine.change_plan.work import BUILD_KINDS
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.proposal.change_days import (
    HANDOVER_DAYS,
    suggested_days,
)
from planner.engine.documents.proposal.visits import as_days, billed_minutes
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.phases import lacks_days
from planner.engine.offers.schema import CHANGE_PLAN, ESTIMATE, Phase
from planner.engine.offers.stored_texts import clause_of

MINUTES_PER_VM = 30
DESIGN_SHARE = 1 / 3  # of the time to build and test


def missing_days(phase: Phase, plans: Mapping[str, Plan]) -> dict[str, float]:
    """Return the estimate for each option that has no days for a phase yet."""
    estimates = {}
    for key, plan in plans.items():
        if not lacks_days(phase, key):
            continue
        days = suggested_days(phase, plan)
        if days is None:
            days = build_days(phase, plan)
        if days is not None:
            estimates[key] = days
    return estimates


def with_estimates(phase: Phase, plans: Mapping[str, Plan]) -> Phase:
    """Fill in the missing days. If all of them are calculated, they go on following the plans."""
    estimates = missing_days(phase, plans)
    if not estimates:
        return phase
    days = {**phase.days, **estimates}
    follows_tasks = all(days.get(key) == suggested_days(phase, plan) for key, plan in plans.items())
    if follows_tasks:
        return replace(phase, days=days, source=CHANGE_PLAN)
    return replace(phase, days=days, source=phase.source if phase.days else ESTIMATE)


def with_current_estimate(phase: Phase, plans: Mapping[str, Plan]) -> Phase:
    """Recalculate an accepted estimate. An option that cannot be estimated keeps its days."""
    if phase.source != ESTIMATE:
        return phase
    estimates = missing_days(replace(phase, days={}), plans)
    return replace(phase, days={**phase.days, **estimates})


def build_days(phase: Phase, plan: Plan) -> float | None:
    """Return a rough estimate for a standard phase of a new cluster, or None for any other."""
    clusters = [cluster for _, cluster in clusters_of(plan) if not cluster.is_existing]
    if not clusters or any(map(build_obstacle, clusters)):
        return None
    match clause_of(phase.name):
        case Clause.DESIGN:
            return as_days(sum(map(build_minutes, clusters)) * DESIGN_SHARE)
        case Clause.BUILD:
            return as_days(sum(map(_billed_build_minutes, clusters)))
        case Clause.DEPLOYMENT | Clause.MIGRATION:  # for a plan without waves
            vm_count = sum(total_load(cluster).vms for cluster in clusters)
            return as_days(MINUTES_PER_VM * vm_count) if vm_count else None
        case Clause.HANDOVER:
            return HANDOVER_DAYS * len(clusters)
    return None


def double_billing_remarks(phases: Sequence[Phase], plans: Mapping[str, Plan]) -> Iterator[str]:
    """Point out stored days for a build that may still include the nodes that now join later."""
    for key, plan in plans.items():
        if not any(kept_hosts(cluster) for _, cluster in clusters_of(plan)):
            continue
        for phase in phases:
            estimate = build_days(phase, plan) if clause_of(phase.name) is Clause.BUILD else None
            if estimate is not None and phase.days.get(key, 0) > estimate:
                yield (
                    f"Option {key} has more days for “{phase.name}” than the estimate of "
                    f"{estimate:g}. The hosts that join later count toward the migration, so make "
                    "sure that they are not billed twice"
                )


def _billed_build_minutes(cluster: Plan) -> int:
    tasks = change_plan(cluster).tasks if cluster.has_tasks else ()
    if not tasks:
        return build_minutes(cluster)
    return sum(billed_minutes(task) for task in tasks if task.kind in BUILD_KINDS)

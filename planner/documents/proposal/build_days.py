"""Suggests the days of work to design, build and hand over a new cluster."""

from collections.abc import Mapping
from dataclasses import replace

from planner.change_plan import change_plan
from planner.change_plan.durations import MINUTES
from planner.core.plan import Plan
from planner.core.vms import total_load
from planner.documents.proposal.change_days import (
    BUILD_KINDS,
    HANDOVER_DAYS,
    suggested_days,
)
from planner.documents.proposal.visits import as_days, billed_minutes
from planner.offers.clauses import Clause
from planner.offers.clusters import clusters_of
from planner.offers.phases import lacks_days
from planner.offers.schema import CHANGE_PLAN, Phase
from planner.offers.stored_texts import clause_of

TEST_MINUTES_PER_SITE = 180
MINUTES_PER_VM = 30
DESIGN_SHARE = 1 / 3  # of the time to build and test


def missing_days(phase: Phase, plans: Mapping[str, Plan]) -> dict[str, float]:
    """Return the estimate for each option that has no days for a phase yet."""
    estimates = {}
    for key, plan in plans.items():
        if not lacks_days(phase, key):
            continue
        if (days := suggested_days(phase, plan)) is not None or (days := build_days(phase, plan)):
            estimates[key] = days
    return estimates


def with_estimates(phase: Phase, plans: Mapping[str, Plan]) -> Phase:
    """Fill in the missing days. If all of them come from tasks, they go on following those."""
    estimates = missing_days(phase, plans)
    if not estimates:
        return phase
    days = {**phase.days, **estimates}
    follows_tasks = all(days.get(key) == suggested_days(phase, plan) for key, plan in plans.items())
    return replace(phase, days=days, source=CHANGE_PLAN if follows_tasks else phase.source)


def build_days(phase: Phase, plan: Plan) -> float:
    """Return a rough estimate for a standard phase of a new cluster, or 0 for any other."""
    clusters = [cluster for _, cluster in clusters_of(plan) if not cluster.is_existing]
    match clause_of(phase.name):
        case Clause.DESIGN:
            return as_days(sum(map(_build_minutes, clusters)) * DESIGN_SHARE)
        case Clause.BUILD:
            return as_days(sum(map(_build_minutes, clusters)) + sum(map(_edited_minutes, clusters)))
        case Clause.DEPLOYMENT | Clause.MIGRATION:  # for a plan without waves
            return as_days(MINUTES_PER_VM * sum(total_load(cluster).vms for cluster in clusters))
        case Clause.HANDOVER:
            return HANDOVER_DAYS * len(clusters)
    return 0


def _edited_minutes(cluster: Plan) -> int:
    """Return what edits add to a migration's build tasks, which is negative if others do some."""
    minutes = 0
    for task in change_plan(cluster).tasks if cluster.work.edits else ():
        if task.kind in BUILD_KINDS and task.unedited:
            minutes += billed_minutes(task) - billed_minutes(task.unedited)
    return max(minutes, -_build_minutes(cluster))


def _build_minutes(cluster: Plan) -> int:
    return (
        MINUTES["Create a new cluster"]
        + MINUTES["Install a new node"] * len(cluster.nodes)
        + MINUTES["Install an array"] * len(cluster.storage.arrays)
        + MINUTES["Install a switch"] * len(cluster.switches)
        + TEST_MINUTES_PER_SITE * len({node.site for node in cluster.nodes})
    )

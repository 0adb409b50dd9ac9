"""Suggests the days of work for a new cluster from its hardware and VMs."""

from collections.abc import Mapping

from planner.change_plan.durations import MINUTES
from planner.core.plan import Plan
from planner.documents.proposal.change_days import HANDOVER_DAYS, as_days
from planner.offers.clauses import Clause
from planner.offers.clusters import clusters_of
from planner.offers.phases import lacks_days
from planner.offers.schema import Phase
from planner.offers.stored_texts import clause_of

TEST_MINUTES_PER_SITE = 180
MINUTES_PER_VM = 30
DESIGN_SHARE = 1 / 3  # of the time to build and test


def missing_days(phase: Phase, plans: Mapping[str, Plan]) -> dict[str, float]:
    """Return the estimate for each option that has no days for a phase yet."""
    return {
        key: days
        for key, plan in plans.items()
        if lacks_days(phase, key) and (days := build_days(phase, plan))
    }


def build_days(phase: Phase, plan: Plan) -> float:
    """Return a rough estimate for a standard phase of a new cluster, or 0 for any other."""
    clusters = [cluster for _, cluster in clusters_of(plan) if not cluster.is_existing]
    build_minutes = sum(map(_build_minutes, clusters))
    vm_days = as_days(MINUTES_PER_VM * sum(vm.count for cluster in clusters for vm in cluster.vms))
    days: dict[Clause | None, float] = {
        Clause.DESIGN: as_days(build_minutes * DESIGN_SHARE),
        Clause.BUILD: as_days(build_minutes),
        Clause.DEPLOYMENT: vm_days,
        Clause.MIGRATION: vm_days,
        Clause.HANDOVER: HANDOVER_DAYS * len(clusters),
    }
    return days.get(clause_of(phase.name), 0)


def _build_minutes(cluster: Plan) -> int:
    return (
        MINUTES["Create a new cluster"]
        + MINUTES["Install a new node"] * len(cluster.nodes)
        + MINUTES["Install an array"] * len(cluster.storage.arrays)
        + MINUTES["Install a switch"] * len(cluster.switches)
        + TEST_MINUTES_PER_SITE * len({node.site for node in cluster.nodes})
    )

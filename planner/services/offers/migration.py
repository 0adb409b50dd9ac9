"""Gathers what a proposal says about a migration from the clusters of its project."""

from collections.abc import Iterator
from dataclasses import replace
from operator import itemgetter

from django.utils import timezone

from planner.core.formatting import hours
from planner.core.name_ranges import abbreviate_names
from planner.models import Plan as PlanRow
from planner.offers.schedule import Calendar, calendar
from planner.offers.schema import Migration, MoveCost, MoveWave
from planner.services.move_overview import is_from_vmware, move_overview, offer_with_schedule
from planner.services.moves import has_export, stored_move
from planner.services.offers.options import clusters_of_project
from planner.services.offers.released import released_calendar
from planner.services.plans.stored_plan import load_stored_plan
from planner.vm_moves.methods import METHODS
from planner.vm_moves.obstacles import ObstacleLevel, count_remediations, summarize_obstacles
from planner.vmware.costs import (
    LINES,
    YEARLY_TOTAL,
    CostRow,
    RunningCosts,
    sum_of_facts,
)
from planner.vmware.move_overview import MoveOverview

MAX_NAMES = 6  # VM names listed per issue


def project_calendar(row: PlanRow) -> Calendar | None:
    """Return the schedule that the client has, or else the draft's, or None without a proposal."""
    return released_calendar(row) or calendar_of_draft(row)


def calendar_of_draft(row: PlanRow) -> Calendar | None:
    """Return the schedule that the proposal would have if released today, or None without one."""
    first = row.proposal_plan
    offer = offer_with_schedule(first, timezone.localdate())
    if offer is None:
        return None
    return calendar(replace(offer, migration=migration_for_offer(first, offer.currency)))


def migration_for_offer(row: PlanRow, currency: str | None) -> Migration | None:
    """Return the migration section of a proposal, or None if it has neither waves nor costs.

    Costs are in ``currency``. They are only compared for subscription terms that have a quoted
    VMware price.
    """
    is_imported = has_export(row)
    if not (is_imported or _has_renewal_quote(row)):
        return None
    overview, stored = move_overview(row, load_stored_plan(row), for_draft=True)
    costs = costs_in(row, overview, currency)
    overviews = _overviews_by_cluster(row)
    has_waves = any(cluster_overview.waves for cluster_overview in overviews.values())
    leaves_vmware = costs.facts.vmware_cores or is_from_vmware(overview.plan, stored)
    if not (is_imported and has_waves and leaves_vmware):
        return running_costs(costs.quoted) if costs.has_yearly_total and costs.quoted else None
    method = overview.settings.waves.method
    can_compare = costs.facts.vmware_cores or costs.has_yearly_total
    migration = running_costs(costs.quoted) if can_compare and costs.quoted else Migration()
    return replace(
        migration,
        waves=tuple(_proposal_waves(overviews)),
        method=METHODS[method].title,
        method_key=method,
        rollback_days=overview.settings.waves.days_to_return,
        blocked=tuple(_describe_blocked_vms(overviews)),
    )


def _has_renewal_quote(row: PlanRow) -> bool:
    is_migration = load_stored_plan(row).is_vmware_migration
    return is_migration and YEARLY_TOTAL in stored_move(row).settings.costs.prices


def _proposal_waves(overviews: dict[str, MoveOverview]) -> Iterator[MoveWave]:
    """Yield the waves of all clusters in chronological order."""
    schedule = []
    for cluster, overview in overviews.items():
        for scheduled in overview.waves:
            name = f"{cluster}: {scheduled.name}" if cluster else scheduled.name
            schedule.append((scheduled.starts, name, scheduled))
    for _, name, scheduled in sorted(schedule, key=itemgetter(0)):
        wave = scheduled.wave
        yield MoveWave(
            name=name,
            day=scheduled.day.isoformat(),
            systems=wave.vms,
            downtime=f"up to {hours(wave.cutover_hours)}",
            before="; ".join(wave.remarks)[:500] or None,
        )


def _describe_blocked_vms(overviews: dict[str, MoveOverview]) -> Iterator[str]:
    for overview in overviews.values():
        for summary in summarize_obstacles(overview.existing.counted):
            if summary.obstacle.level is ObstacleLevel.BLOCKED:
                yield f"{abbreviate_names(summary.names, MAX_NAMES)}: {summary.title}"


def vms_to_remediate(row: PlanRow) -> int:
    """Count the imported VMs in all clusters that are not ready to be migrated as they are."""
    if not has_export(row):
        return 0
    count = 0
    for overview in _overviews_by_cluster(row).values():
        for vm in overview.existing.counted:
            if count_remediations(vm):
                count += vm.count
    return count


def other_clusters(row: PlanRow) -> tuple[str, ...]:
    """Return the inventory's clusters from which none of the project's clusters takes any VMs."""
    if not has_export(row):
        return ()
    left_out = set(stored_move(row).settings.count.other_clusters)
    for other in clusters_of_project(row).values():
        if other != row and has_export(other):
            left_out &= set(stored_move(other).settings.count.other_clusters)
    return tuple(sorted(left_out))


def _overviews_by_cluster(row: PlanRow) -> dict[str, MoveOverview]:
    """Return the migration overview of each cluster in a project, keyed by cluster name.

    If the project has only one cluster, its key is "".
    """
    rows = clusters_of_project(row) or {"": row}
    overviews = {}
    for name, cluster_row in rows.items():
        overview, _ = move_overview(cluster_row, load_stored_plan(cluster_row), for_draft=True)
        overviews[name] = overview
    return overviews


def costs_in(row: PlanRow, overview: MoveOverview, currency: str | None) -> RunningCosts:
    """Return the running costs of VMware and Hyper-V for all clusters in a plan's project.

    The cost settings come from ``overview``, the migration overview of this plan. Only prices in
    ``currency`` are used.
    """
    costs = overview.running_costs
    facts = costs.facts
    if row.cluster:
        facts = sum_of_facts(
            cluster_overview.running_costs.facts
            for cluster_overview in _overviews_by_cluster(row).values()
        )
    return replace(costs, settings=replace(costs.settings, currency=currency or ""), facts=facts)


def running_costs(costs: RunningCosts) -> Migration:
    return Migration(
        currency=costs.settings.currency or None,
        years=costs.years,
        costs=tuple(map(_to_move_cost, costs.rows())),
        left_out=tuple(LINES[key] for key in costs.settings.left_out),
        replaces_hosts=costs.settings.replaces_hosts,
    )


def _to_move_cost(row: CostRow) -> MoveCost:
    amounts: list[int | None] = []
    for pair in row.amounts:
        amounts.extend(pair or (None, None))
    return MoveCost(
        item=row.item,
        note=row.note or None,
        amounts_cents=tuple(amounts),
        paid_months=row.paid_months,
        source=row.source or None,
        open=row.open or None,
    )

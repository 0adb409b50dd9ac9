"""Splits a plan into several clusters, each with its own plan."""

from dataclasses import replace

from django.db import transaction

from planner.engine.analysis.capacity.owned_licenses import divide_licenses
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.vmware.clusters import plan_of_cluster, split_export
from planner.engine.vmware.move_settings import ClusterSplit
from planner.engine.vmware.split_hardware import with_hardware_still_kept
from planner.engine.vmware.split_migration import with_share_of_migration
from planner.models import Plan as PlanRow, User
from planner.services.offers.schedule import saved_offer
from planner.services.plans.saving import create_plan
from planner.services.workload.import_vms import finish_import, imported_vms
from planner.services.workload.move_overview import move_overview
from planner.services.workload.moves import copy_move


@transaction.atomic
def create_clusters(*, row: PlanRow, plan: Plan, by: User) -> list[PlanRow]:
    """Split a plan's VMs into several clusters, and return a new plan for each, largest first.

    The new plans form one project, and are offered to the client in a single proposal. Each new
    plan gets the imported VM inventory and the migration data for its own VMs. The original plan is
    not changed.
    """
    offer = saved_offer(row)
    overview, stored = move_overview(row, plan, comparison=offer.comparison if offer else None)
    parts = overview.parts
    exports = split_export(
        stored.inventory, parts, overview.existing.counted, overview.split, stored.settings.pools
    )
    imported = imported_vms(row, plan)
    settings = replace(stored.settings, clusters=ClusterSplit())
    clusters = []
    shares = divide_licenses(plan, [part.vms for part in parts])
    for part, licenses in zip(parts, shares, strict=True):
        cluster = replace(plan_of_cluster(without_baseline(plan), part), licenses=licenses)
        clusters.append(with_share_of_migration(cluster, plan, stored.inventory))
    clusters = with_hardware_still_kept(clusters, plan)
    rows = []
    for part, export, cluster in zip(parts, exports, clusters, strict=True):
        new = create_plan(
            team=row.team,
            plan=cluster,
            by=by,
            summary=f"Created by splitting {row.title} into multiple clusters",
        )
        names = {vm.name.casefold() for vm in part.vms}
        cluster_vms = [
            imported_vm for imported_vm in imported if imported_vm.name.casefold() in names
        ]
        finish_import(row=new, vm_import=None, import_history=cluster_vms)
        copy_move(new, replace(stored, inventory=export, settings=settings))
        rows.append(new)
        shared_project = rows[0].project  # All clusters join the project of the first one.
        shared_project.add_plan(new, cluster=part.name)
    return rows

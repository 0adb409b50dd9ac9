"""Counts what an option needs besides its clusters: a backup, a recovery site and new VMs."""

from planner.analysis.recovery import replica_groups
from planner.change_plan import change_plan
from planner.core.backup import sells_backup
from planner.core.plan import Plan
from planner.core.vm_origins import new_vm_count
from planner.core.vms import total_load
from planner.offers.clusters import clusters_of
from planner.offers.schema import SidePurchase
from planner.schema import Vm


def extra_needs(plan: Plan) -> dict[SidePurchase, int]:
    clusters = [cluster for _, cluster in clusters_of(plan)]
    backed_up = [cluster for cluster in clusters if sells_backup(cluster)]
    has_site = bool(vms_to_protect(plan))
    return {
        "backup_server": len(backed_up),
        "backup_licenses": sum(total_load(cluster).vms for cluster in backed_up),
        "recovery_host": int(has_site),
        "recovery_license": int(has_site),
        "recovery_setup": int(has_site and not plan.is_change),  # A change has a task for it.
        "new_vms": sum(map(_new_vms_without_task, clusters)),
    }


def vms_to_protect(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs that replicate to a site that has no recovery host yet."""
    vms: dict[tuple[str, str], Vm] = {}
    for name, cluster in clusters_of(plan):
        if cluster.is_existing and not cluster.is_change:
            continue
        groups_today = replica_groups(cluster.baseline) if cluster.baseline else []
        sites = {group.site_key for group in groups_today}
        for group in replica_groups(cluster):
            if not _has_host(group.site_key, sites):
                vms |= {(name, vm.name): vm for vm in group.vms}
    return tuple(vms.values())


def _has_host(site: str, sites_today: set[str]) -> bool:
    """Return whether VMs already replicate to a site. An unnamed site may be any of them."""
    if not site:
        return bool(sites_today)
    return site in sites_today or "" in sites_today


def _new_vms_without_task(plan: Plan) -> int:
    """Count the new VMs, unless a change in place already bills them as a manual task."""
    count = new_vm_count(plan)
    is_in_place = count and plan.is_change and not change_plan(plan).new_cluster
    return 0 if is_in_place else count

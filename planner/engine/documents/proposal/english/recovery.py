"""Proposal text on disaster recovery that depends on more than the cluster being sold."""

from planner.engine.analysis.recovery import GroupRecovery, duration, recovery_groups
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.offers.clusters import clusters_of

METHODS = {
    "application": "replication by the application",
    "storage_replica": "Storage Replica",
    "hyper_v_replica": "Hyper-V Replica",
    "array": "storage array replication",
    "azure": "replication to Azure",
    "backup": "off-site backups",
}


def external_recovery(plan: Plan) -> list[GroupRecovery]:
    """Return the recovery groups whose target is not part of the plan's own hardware."""
    plans = (cluster for _, cluster in clusters_of(plan))
    return [
        group
        for cluster in plans
        for group in recovery_groups(cluster)
        if not _is_built_in(cluster, group)
    ]


def _is_built_in(plan: Plan, recovery: GroupRecovery) -> bool:
    sites = {node.site.casefold() for node in plan.nodes if node.site}
    if len(sites) < 2:
        return False
    if recovery.key == "stretched_cluster":
        return True
    target = recovery.group.target
    if target and target.casefold() not in sites:
        return False
    has_replica_array = any(array.replicates_to for array in plan.storage.arrays)
    return has_replica_array and recovery.key in ("storage_replica", "array")


def recovery_conditions(plan: Plan) -> str:
    """Describe what a plan's recovery groups need in addition to the cluster, or return ""."""
    groups = external_recovery(plan)
    methods = and_list(
        [*dict.fromkeys(METHODS[group.key] for group in groups if group.key in METHODS)]
    )
    if not methods:
        return ""
    targets = and_list(
        [*dict.fromkeys(filter(None, (recovery.group.target for recovery in groups)))]
    )
    minutes = max(group.minutes or 0 for group in groups)
    loss = f" Up to {duration(minutes)} of data can be lost." if minutes else ""
    target_note = f" (target: {targets})" if targets else ""
    return (
        f"recovery relies on {methods}{target_note}.{loss} The "
        "recovery systems, network link, setup and testing are included only if listed in the "
        "prices."
    )

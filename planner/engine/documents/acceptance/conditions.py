"""What a plan allows its tests and operating procedures to do, according to the analysis."""

from dataclasses import replace
from typing import Literal

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.failures import simulate_failure
from planner.engine.analysis.failures.effects import OUTAGE, UNKNOWN
from planner.engine.analysis.failures.identical_components import group_components
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.placement.processors import processor_mismatches
from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import versions_after
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.backup import retention_of
from planner.engine.schema.fields import Version

# Why a node cannot be drained and restarted unnoticed: the cluster needs every node, values are
# missing, VMs can only be quick migrated, some VMs cannot leave their node, or the processors
# rule out some nodes as targets.
MaintenanceLimit = Literal["outage", "unknown", "quick_migration", "vms", "processors"]
POOL_IS_REPAIRED = "Get-StorageJob shows no running repair jobs"


def version_in_operation(plan: Plan) -> Version:
    """Return the oldest Windows Server version that the finished cluster runs."""
    return plan.oldest_version if plan.is_existing else versions_after(plan)[0]


def runs_at_least(plan: Plan, version: Version) -> bool:
    return at_least(version_in_operation(plan), version)


def has_pool(plan: Plan) -> bool:
    return plan.storage.type == "storage_spaces_direct" and runs_at_least(plan, "2016")


def needs_storage_maintenance_mode(plan: Plan) -> bool:
    """Return whether a drain leaves the node's pool drives in use, as it does before 2022."""
    return has_pool(plan) and not runs_at_least(plan, "2022")


def has_csvs(plan: Plan) -> bool:
    return any(
        volume.purpose == "csv" and plan.storage_of(volume) != "smb"
        for volume in plan.storage.volumes
    )


def has_cache_drives(plan: Plan) -> bool:
    drives = (drive for node in plan.nodes for drive in pool_drives(node))
    return has_pool(plan) and any(drive.role == "cache" for drive in drives)


def has_cno(plan: Plan) -> bool:
    """Return whether the cluster has a computer object, which is assumed if the mode is not set."""
    return plan.directory.mode in ("domain", None)


def is_declined(product: str | None) -> bool:
    """Return whether a field such as the backup product says that the cluster will have none."""
    return (product or "").strip().casefold() in ("none", "no", "n/a", "-")


def other_nodes(plan: Plan) -> str:
    return "the other node" if len(plan.nodes) == 2 else "the other nodes"


def can_migrate(plan: Plan) -> bool:
    """Return whether a running VM can move between nodes, by live or quick migration."""
    vendors = {node.processor.vendor for node in plan.nodes} - {None}
    return len(plan.nodes) > 1 and len(vendors) < 2


@once_per_plan
def with_nominal_vm_sizes(plan: Plan) -> Plan:
    """Return the plan with a minimal size for each VM that has none.

    This is for tests whose result depends on quorum and storage, and not on the workload VMs.
    """
    if all(vm.memory_gib and vm.vcpus for vm in plan.vms):
        return plan
    vms = (replace(vm, memory_gib=vm.memory_gib or 1, vcpus=vm.vcpus or 1) for vm in plan.vms)
    return replace(plan, vms=tuple(vms))


@once_per_plan
def maintenance_limit(plan: Plan) -> MaintenanceLimit | None:
    """Return why the nodes cannot all be drained and restarted in turn, or None if they can."""
    if not plan.nodes:
        return "unknown"
    if len(plan.nodes) == 1:
        return "outage"
    cache = SharedResults(plan)
    # Identical nodes fail in the same way, so one node stands for each group.
    parts = [unit.part for unit in group_components(plan) if unit.part.kind == "node"]
    results = [simulate_failure(plan, [part], cache=cache) for part in parts]
    labels = {result.label for result in results}
    if OUTAGE in labels:
        return "outage"
    if UNKNOWN in labels:
        return "unknown"
    mismatches = processor_mismatches(plan).values()
    has_certain_mismatch = any(not mismatch.missing for mismatch in mismatches)
    if has_certain_mismatch:
        return "processors"
    if any(result.volumes_lost for result in results):
        return "vms"
    if not can_live_migrate(plan):
        return "quick_migration"
    # The last node is included because it is the one that the build plan drains.
    names = {part.last for part in parts} | {plan.nodes[-1].name}
    drains = [drain_node(plan, node) for node in plan.nodes if node.name in names]
    if any(drain.possible is False for drain in drains):
        return "vms"
    # Any mismatch that is left at this point depends on a missing value.
    lacks_values = any(drain.possible is None for drain in drains) or bool(mismatches)
    return "unknown" if lacks_values else None


def storage_is_repaired(plan: Plan) -> list[str]:
    """Return clauses that say when the storage on the nodes has recovered from a missing node."""
    clauses = [POOL_IS_REPAIRED] if has_pool(plan) else []
    if hosted_arrays(plan):
        clauses.append("the storage software reports that all volumes are synchronized")
    return clauses


def uncabled_file_servers(plan: Plan) -> list[str]:
    """Return the names of the file servers whose switch connections are not documented."""
    return [
        array.name
        for array in plan.arrays_of("smb")
        if not any(port.switch for port in array.ports)
    ]


def declines_backup(plan: Plan) -> bool:
    return is_declined(plan.operations.backup_product) and retention_of(plan) is None


def backup_product(plan: Plan) -> str:
    """Return the product's name, or "" if the plan has none or only a word such as "None"."""
    product = plan.operations.backup_product
    return "" if is_declined(product) else product or ""

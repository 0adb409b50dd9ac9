"""Finds the VMs that a change replicates for the first time."""

from dataclasses import replace

from planner.engine.analysis.recovery import replica_groups, replicated_vms
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import vm_by_name


def newly_replicated(before: Plan, after: Plan) -> Plan:
    """Return ``after`` with its recovery groups reduced to the VMs that get their first replica."""
    existing = {vm.name.casefold(): vm.count for vm in replicated_vms(before)}
    rows_today = vm_by_name(before)
    groups = []
    for recovery in replica_groups(after):
        counts = {}
        is_partial = bool(recovery.group.vm_count)
        for vm in recovery.vms:
            name = vm.name.casefold()
            if name not in existing:
                counts[vm.name] = vm.count
            elif existing[name] < min(vm.count, rows_today[name].count):
                counts[vm.name] = vm.count - existing[name]
                is_partial = True
        if counts:
            group = replace(recovery.group, vms=tuple(counts), method="hyper_v_replica")
            groups.append(replace(group, vm_count=sum(counts.values()) if is_partial else None))
    return replace(after, recovery=tuple(groups))

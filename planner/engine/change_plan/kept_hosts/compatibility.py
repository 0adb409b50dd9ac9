"""Decides where the VMs that move live are restarted for processor compatibility mode."""

from collections.abc import Sequence

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.effects.vm_versions import (
    MIN_DYNAMIC_MODE_VERSION,
    has_dynamic_mode,
    vms_needing_sse42,
)
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility, FailoverTests
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.old_hosts import (
    enables_compatibility,
    hosts_of,
    processor_cause,
)
from planner.engine.change_plan.operations.differences import Difference
from planner.engine.change_plan.operations.from_differences import COMPATIBILITY_MODE
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Vm
from planner.engine.vm_moves.choices import rollback_days

SETTING = (Difference(COMPATIBILITY_MODE, tuple(names_in(COMPATIBILITY_MODE)), False, True),)


def restarts(
    plan: Plan, waves: Sequence[MoveVms]
) -> tuple[EnableCompatibility | None, EnableCompatibility | None]:
    """Return the work on the existing hosts, and that on the cluster.

    Guests that need SSE4.2 can get only a cluster's dynamic mode. The others then share that
    window, unless the nodes are known to refuse them without the mode.
    """
    if not enables_compatibility(plan):
        return None, None
    live = [vm for wave in waves if not wave.needs_shutdown for vm in wave.vms]
    older = tuple(vm for vm in live if vm not in vms_needing_sse42(plan))
    newer = tuple(vm for vm in live if vm in vms_needing_sse42(plan))
    on_hosts = EnableCompatibility(SETTING, needs_shutdown=True, vms=older) if older else None
    if not (newer and has_dynamic_mode(plan)):
        return on_hosts, None
    origins = (host.processor for host in hosts_of(plan))
    if processor_cause(origins, (node.processor for node in plan.nodes)):
        return on_hosts, _on_cluster(plan, newer)
    return None, _on_cluster(plan, tuple(live))


def vms_kept_running(change: ChangePlan, join: Task) -> set[str]:
    """Return the cluster's VMs that are not restarted between a host's join and its tests."""
    vms = set(join.sides.cluster.vms if join.sides else ())
    for task in change.tasks[join.number :]:
        if isinstance(task.work, FailoverTests):
            break
        if isinstance(task.work, EnableCompatibility):
            vms -= set(task.work.vms)
    return vms


def _on_cluster(plan: Plan, vms: tuple[str, ...]) -> EnableCompatibility:
    updates_versions = any(_may_be_too_old(plan, vm_instances(plan)[name].vm) for name in vms)
    return EnableCompatibility(
        SETTING,
        needs_shutdown=True,
        vms=vms,
        is_on_cluster=True,
        updates_versions=updates_versions,
        rollback_days=rollback_days(plan) if updates_versions else 0,
    )


def _may_be_too_old(plan: Plan, vm: Vm) -> bool:
    if vm.configuration_version:
        return vm.configuration_version < MIN_DYNAMIC_MODE_VERSION
    versions = [host.windows_server for host in hosts_of(plan, vm)]
    return not all(version and at_least(version, "2022") for version in versions)

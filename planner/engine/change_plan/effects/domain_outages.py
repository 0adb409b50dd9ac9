"""Checks that a domain controller keeps running during every task that stops VMs.

The steps of such a task reach other nodes by name, which takes DNS and a domain sign-in.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.waves import is_domain_controller
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility
from planner.engine.change_plan.model import ChangePlan, DomainOutage, Task
from planner.engine.change_plan.work import AddTemporaryController
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.rules.checks.identity.directory import directory_starts_without_cluster

IN_TURNS = ("update_vm_versions", "change_settings")  # The VMs need not be off at the same time.
TEMPORARY_CONTROLLER_GIB = 4
RISK = "This stops every domain controller, so another one must first run outside the cluster."


def with_domain_outages(change: ChangePlan) -> ChangePlan:
    tasks, waves = [], change.waves
    has_temporary_controller = False
    for task in change.tasks:
        has_temporary_controller |= isinstance(task.work, AddTemporaryController)
        with_all_vms = waves[0].before if task.kind == "move_vms" else task.before
        outage = None if has_temporary_controller else _outage(task, with_all_vms)
        risk = f"{task.risk} {RISK}".strip() if outage == "certain" else task.risk
        tasks.append(replace(task, domain_outage=outage, risk=risk) if outage else task)
    return replace(change, tasks=tuple(tasks))


def any_wave_stops_domain(waves: Sequence[Task]) -> bool:
    cluster = waves[0].before
    if any(_outage(wave, cluster) == "certain" for wave in waves):
        return True
    # A single domain controller stops with one of the volumes, whichever that is.
    is_alone = _has_all_controllers(cluster) and len(controller_vms(cluster)) == 1
    return is_alone and all(wave.has_guessed_vms for wave in waves)


def stops_all_controllers(cluster: Plan, stopped_vms: Collection[str]) -> bool:
    controllers = vital_controllers(cluster)
    if not controllers:
        return False
    return controllers.issubset(stopped_vms) and _has_all_controllers(cluster)


def vital_controllers(cluster: Plan) -> frozenset[str]:
    """Return the VMs that are domain controllers, unless another one is known to run elsewhere."""
    return frozenset() if is_domain_safe(cluster) else controller_vms(cluster)


def first_domain_outage(change: ChangePlan) -> Task | None:
    """Return the task before which the client must provide another domain controller."""
    return next((task for task in change.tasks if task.domain_outage == "certain"), None)


def domain_condition(change: ChangePlan) -> str:
    """Return a sentence if some work cannot run on the cluster as it is planned."""
    kinds = {task.kind for task in change.tasks if task.domain_outage == "certain"}
    if not kinds:
        return ""
    work = "the full validation" if kinds == {"full_validation"} else "the work that stops VMs"
    return f"For {work}, a domain controller must first run outside the cluster."


def _outage(task: Task, cluster: Plan) -> DomainOutage | None:
    if task.is_own or not task.stops_vms or is_domain_safe(cluster):
        return None
    if isinstance(task.work, EnableCompatibility):  # Each host restarts its own VMs, one by one.
        return None
    controllers = controller_vms(cluster)
    if task.downtime == "some":
        are_vms_open = task.has_guessed_vms or task.memory_to_free_gib or task.is_estimate
        if are_vms_open or not controllers:
            return "possible"
        if not controllers.issubset((*task.stopped_vms, *task.retired_vms)):
            return None
    can_take_turns = task.kind in IN_TURNS and len(controllers) != 1
    return "certain" if _has_all_controllers(cluster) and not can_take_turns else "possible"


def is_domain_safe(cluster: Plan) -> bool:
    directory = cluster.directory
    is_listed = any(server.on_cluster is False for server in directory.domain_controllers)
    is_guess = is_assumed(cluster, "directory", "domain_controllers_outside_cluster")
    is_confirmed = bool(directory.controller_outside) and not is_guess
    return directory.mode == "workgroup" or is_listed or is_confirmed


def _has_all_controllers(cluster: Plan) -> bool:
    """Return whether all domain controllers are known to stop with the cluster's VMs."""
    return (
        cluster.directory.mode != "workgroup"
        and cluster.directory.controller_outside is False
        and not directory_starts_without_cluster(cluster)
    )


@once_per_plan
def controller_vms(cluster: Plan) -> frozenset[str]:
    """Return the domain controllers, without those that are created after a migration."""
    rows = [vm for vm in migrated_rows(cluster) if is_domain_controller(vm.name, vm.roles)]
    return frozenset(name for vm in rows for name in instance_names(vm))

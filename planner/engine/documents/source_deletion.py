"""Holds back the steps that delete or erase sources until the earlier waves have been recorded."""

from collections.abc import Iterable

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan import Task as PlannedTask, change_plan
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.change_plan.new_cluster.fixed_waves import wave_in_key, waves_in_keys
from planner.engine.change_plan.new_cluster.successors import vm_successors
from planner.engine.change_plan.work import RetireCluster, RetireHosts
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.build_progress import Task

DELETING_WORK = (RetireHosts, RetireCluster, ReuseHost)


def unmoved_vms(plan: Plan, task: Task, open_tasks: Iterable[Task], running: Plan | None) -> str:
    """Describe the VMs that a step would destroy although they have not moved, or return "".

    ``running`` is the project's Today, which may have gained VMs that no wave knows yet.
    """
    owner = _owner(plan, task)
    if owner is None or not isinstance(owner.work, DELETING_WORK):
        return ""
    if running and plan.baseline:
        known = set(vm_successors(plan.baseline, running).values())
        if unknown := [vm for vm in vm_instances(running) if vm not in known]:
            return (
                f"{pluralize(len(unknown), 'VM')} that only Today lists"  # A guest may not see it.
            )
    steps = (other.step for other in open_tasks if other.step)
    open_waves = waves_in_keys(step.key for step in steps if not (step.optional or step.is_own))
    change = change_plan(plan)
    waves = []
    for wave_task, wave in zip(change.waves, change.vm_moves, strict=True):
        if wave_task.number < owner.number and wave.name in open_waves:
            waves.append(wave)
    if not waves:
        return ""
    return change.describe_vms([vm for wave in waves for vm in wave.vms]) or "the VMs"


def recorded_deletions(plan: Plan, step: Task, tasks: Iterable[Task]) -> list[Task]:
    """Return the recorded steps that were allowed only because a wave's ``step`` was done."""
    wave = _owner(plan, step)
    if not (wave and wave_in_key(step.key) and step.step) or step.step.optional or step.step.is_own:
        return []
    deletions = []
    for task in tasks:
        owner = _owner(plan, task) if task.ticked else None
        if owner and owner.number > wave.number and isinstance(owner.work, DELETING_WORK):
            deletions.append(task)
    return deletions


def _owner(plan: Plan, task: Task) -> PlannedTask | None:
    if not plan.has_tasks or task.step is None or task.step.is_handover:
        return None
    change = change_plan(plan)
    number = task.number.partition(".")[0]
    if plan.is_change:
        return change.tasks[int(number) - 1] if number.isdecimal() else None
    return change.find(task.step.task_key)

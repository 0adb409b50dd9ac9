"""Checks for the folder in which Hyper-V keeps a cluster's shared configuration.

``ConfigStoreRootPath`` is empty by default, and cannot be changed once it is set (KB 4488568).
"""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan.effects.vm_files import recreated_volumes, vm_volumes
from planner.engine.change_plan.model import Confirmation, Task, task_numbers
from planner.engine.change_plan.work import Manual, MoveStorage
from planner.engine.core.plan import Plan, at_least

# The resource's name depends on the language of Windows, but its type does not.
READ_CONFIG_STORE = (
    "Get-ClusterResource | Where-Object { $_.ResourceType -like 'Virtual Machine Cluster WMI' } | "
    "Get-ClusterParameter -Name ConfigStoreRootPath"
)


def may_have_config_store(plan: Plan) -> bool:
    return at_least(plan.oldest_version, "2016")


def config_store_confirmations(today: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    removals = [task for task in tasks if _removes_vm_volume(task)]
    if removals and may_have_config_store(today):
        statement = (
            f"No volume removed in {task_numbers(removals)} holds Hyper-V's configuration store. "
            "It cannot be moved, so this must be checked before ordering."
        )
        yield Confirmation("config-store", statement, READ_CONFIG_STORE, is_command=True)


def _removes_vm_volume(task: Task) -> bool:
    if isinstance(task.work, MoveStorage):
        removed = {volume.name.casefold() for volume in task.work.retired_volumes}
    elif isinstance(task.work, Manual):
        removed = task.before.volume_by_name.keys() - task.after.volume_by_name.keys()
        removed |= recreated_volumes(task.work)
    else:
        return False
    return any(volume.name.casefold() in removed for volume in vm_volumes(task.before))

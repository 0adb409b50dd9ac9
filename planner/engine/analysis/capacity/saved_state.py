"""Calculates the volume space that running VMs reserve for saving their memory (VM-14).

With the automatic stop action Save, which is the Hyper-V default, a running VM keeps a file as
large as its memory in its folder. The build scripts put that folder on the volume of the VM's first
virtual disk.
"""

from typing import Literal

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.applications import applications
from planner.engine.core.workload.host_devices import has_assigned_device
from planner.engine.core.workload.vms import stored_vms
from planner.engine.schema import Vm

StopAction = Literal["ShutDown", "TurnOff"]


def saved_state_gib(vm: Vm) -> float:
    """Return the size of the file that one VM of the row reserves with the stop action Save.

    A VM with Dynamic Memory counts with its startup memory, as it does in the memory calculation.
    """
    return vm.memory_gib or 0


@once_per_plan
def other_stop_actions(plan: Plan) -> dict[str, StopAction]:
    """Return the automatic stop action of each VM that must not be saved, keyed by its name."""
    actions: dict[str, StopAction] = {
        vm.name: "ShutDown"
        for application, vms in applications(plan)
        if application.cold_boot
        for vm in vms
    }
    for vm in plan.vms:
        if vm.local_device is not None and has_assigned_device(vm):
            actions[vm.name] = "TurnOff"
    return actions


@once_per_plan
def saving_vms_by_volume(plan: Plan) -> dict[str | None, list[Vm]]:
    """Group the VMs that reserve a saved-state file by the case-folded name of its volume.

    The key is None if the VM's first virtual disk has no volume. Windows Server 2008 R2 reserves
    the file whatever the stop action is.
    """
    exempt = other_stop_actions(plan) if at_least(plan.oldest_version, "2012") else {}
    vms_by_volume: dict[str | None, list[Vm]] = {}
    for vm in stored_vms(plan):
        virtual_disks = [disk for disk in vm.disks if disk.format != "pass_through"]
        if virtual_disks and vm.name not in exempt:
            volume = virtual_disks[0].volume
            key = None if volume is None else volume.casefold()
            vms_by_volume.setdefault(key, []).append(vm)
    return vms_by_volume

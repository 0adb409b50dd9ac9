"""Finds the VMs that may keep a host from being emptied."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.change_plan.new_cluster.old_hosts import hosts_of
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import has_assigned_device, is_tied
from planner.engine.schema import Vm

MAX_NAMES = 4
# The issues that no wave can work around, each with its cause and remedy
REMEDIES = {
    "host_device": ("an attached host device", "Detach the device"),
    "generation_1_limits": ("the size limits for BIOS-based VMs", "Convert the guest to UEFI"),
    "efi_with_32_bits": ("a 32-bit guest OS with UEFI firmware", "Rebuild the guest"),
    "huge_disk": ("a disk larger than 64 TiB", "Split the disk"),
}


class ImmovableVm(NamedTuple):
    """A VM ``is_stranded`` if no wave can move it, and its host is certain to be erased."""

    name: str
    issue: str
    is_stranded: bool


def immovable_vms(plan: Plan) -> Iterator[ImmovableVm]:
    for move in host_moves(plan):
        name = move.member.name
        vm = vm_instances(plan)[name].vm
        issues = dict.fromkeys((*move.group.blockers, *_ties_to_host(plan, vm)))
        if not issues or move.member.is_physical:
            continue
        are_kept = [bool(host.becomes_node) for host in hosts_of(plan, vm)]
        if any(are_kept):
            for issue in issues:
                yield ImmovableVm(name, issue, is_stranded=all(are_kept) and issue in REMEDIES)


def _ties_to_host(plan: Plan, vm: Vm) -> Iterator[str]:
    """Yield the issues that matter even if the VM stays on Hyper-V."""
    traits = vm.source.traits if vm.source else ()
    if "host_device" in traits or (has_assigned_device(vm) and is_tied(plan, vm)):
        yield "host_device"
    if "physical_raw_disk" in traits or any(disk.format == "pass_through" for disk in vm.disks):
        yield "physical_raw_disk"

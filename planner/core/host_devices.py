"""Devices of a host that a VM uses: a GPU, a part of one, or something that only this host has.

From Windows Server 2025 on, a cluster restarts a VM with a GPU on another node that has one.
"""

import re

from planner.core.caching import once_per_plan
from planner.core.plan import Plan, at_least
from planner.schema import Node, Vm

_GPU = re.compile(r"\b(?:v?gpus?|gpu-p|graphics|nvidia|tesla|quadro|rtx|radeon)\b", re.IGNORECASE)
_PARTITION = re.compile(r"\bgpu-?p\b|\bvgpu|partition", re.IGNORECASE)
_OTHER = re.compile(r"\b(?:dda|discrete device|accelerator)\b", re.IGNORECASE)


def uses_gpu(vm: Vm) -> bool:
    return vm.local_device is not None and _GPU.search(vm.local_device) is not None


def uses_gpu_partition(vm: Vm) -> bool:
    return uses_gpu(vm) and _PARTITION.search(vm.local_device or "") is not None


def has_assigned_device(vm: Vm) -> bool:
    """Whether what ties the VM to its host is a device assigned to it."""
    return uses_gpu(vm) or _OTHER.search(vm.local_device or "") is not None


@once_per_plan
def vms_with_gpu(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.local_device is not None and uses_gpu(vm)]


def has_gpu(node: Node) -> bool | None:
    """Whether the node has a GPU for VMs; None where nothing is set."""
    if node.gpu_count is None and node.gpu_model is None:
        return None
    return node.gpu_count != 0


@once_per_plan
def nodes_with_gpu(plan: Plan) -> frozenset[str]:
    """Nodes with a GPU for VMs, by folded name."""
    return frozenset(node.name.casefold() for node in plan.nodes if has_gpu(node))


def is_tied(plan: Plan, vm: Vm) -> bool:
    """Whether the VM runs on its own host or not at all, for the device or file that it needs."""
    if vm.local_device is None:
        return False
    return not (
        uses_gpu(vm) and at_least(plan.oldest_version, "2025") and len(nodes_with_gpu(plan)) > 1
    )

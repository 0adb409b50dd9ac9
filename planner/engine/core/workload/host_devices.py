"""Detects VMs that use a host device, such as a GPU, a GPU partition or other local hardware.

With Windows Server 2025 or later, a cluster can restart a VM that uses a GPU on another node that
has one.
"""

import re
from collections.abc import Iterable

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import Node, Vm

# Stored plans hold local disks in ``Vm.local_device`` in this format, so it must not be reworded.
_LOCAL_DISK = "disk on {drives} of {node}"
_LOCAL_DISK_PARTS = re.compile(r"disk on (?P<drives>.*?)(?:(?<=:) of (?P<node>.*))?", re.DOTALL)
_GPU = re.compile(r"\b(?:v?gpus?|gpu-p|graphics|nvidia|tesla|quadro|rtx|radeon)\b", re.IGNORECASE)
_PARTITION = re.compile(r"\bgpu-?p\b|\bvgpu|partition", re.IGNORECASE)
_OTHER = re.compile(r"\b(?:dda|discrete device|accelerator)\b", re.IGNORECASE)


def uses_gpu(vm: Vm) -> bool:
    return vm.local_device is not None and _GPU.search(vm.local_device) is not None


def uses_gpu_partition(vm: Vm) -> bool:
    return uses_gpu(vm) and _PARTITION.search(vm.local_device or "") is not None


def local_disk_device(drives: Iterable[str], node: str) -> str:
    """Return the ``local_device`` of a VM that has disks on a node's own drives, such as "D:"."""
    return _LOCAL_DISK.format(drives=join_names(sorted(drives)), node=node)


def has_local_disk(vm: Vm) -> bool:
    """Return whether a cluster report found the VM's disks on a local drive of its host."""
    return bool(local_drives(vm.local_device))


def local_drives(device: str | None, preposition: str = "on") -> str:
    """Return the drives that a VM's ``local_device`` names, such as "D: on HV01", or ""."""
    parts = _LOCAL_DISK_PARTS.fullmatch(device or "")
    return f" {preposition} ".join(filter(None, parts.groups())) if parts else ""


def has_assigned_device(vm: Vm) -> bool:
    """Return whether a host device, such as a GPU, is assigned to the VM."""
    return uses_gpu(vm) or _OTHER.search(vm.local_device or "") is not None


@once_per_plan
def vms_with_gpu(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if vm.local_device is not None and uses_gpu(vm)]


def has_gpu(node: Node) -> bool | None:
    """Return whether the node has a GPU for VMs, or None if the plan does not say."""
    if node.gpu_count is None and node.gpu_model is None:
        return None
    return node.gpu_count != 0


@once_per_plan
def nodes_with_gpu(plan: Plan) -> frozenset[str]:
    """Return the case-folded names of the nodes that have a GPU for VMs."""
    return frozenset(node.name.casefold() for node in plan.nodes if has_gpu(node))


def is_tied(plan: Plan, vm: Vm) -> bool:
    """Return whether the VM can only run on its own host because of a local device or file."""
    if vm.local_device is None:
        return False
    if uses_gpu(vm) and at_least(plan.oldest_version, "2025"):
        return len(nodes_with_gpu(plan)) < 2
    return True

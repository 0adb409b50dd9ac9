"""The data model for VM placement: node capacities and VM sizes derived from the plan.

Memory is stored as an integer number of millionths of a GiB, so that sums are exact and a node can
be filled completely. Nodes are numbered in plan order, and sets of nodes are bitmasks, in which
``nodes >> index & 1`` tests for one node.
"""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.analysis.capacity.memory import missing_for_memory, node_memory
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import is_tied, nodes_with_gpu, uses_gpu
from planner.engine.core.workload.vms import spread_rows
from planner.engine.schema import Growth, Node, Vm

PARTS_OF_A_GIB = 1_000_000
VMS_PER_HOST = {"2008r2": 384}  # LIM-03, later 1,024
VMS_PER_HOST_LATER = 1024
NO_LIMIT = 1 << 40
MAX_VMS = 100_000  # more than twelve times the largest cluster (LIM-02)
PRIORITIES = {"no_auto_start": 0, "low": 1, "medium": 2, None: 2, "high": 3}


@dataclass(frozen=True, slots=True)
class Placement:
    """The node that each VM runs on, with names spelled as in the plan.

    ``not_placed`` VMs should run but have no host, and are listed lowest priority first. ``gone``
    VMs are not highly available and are down with their node, so they need no other host. ``moved``
    VMs changed hosts since the previous placement.

    ``proven`` is true if every VM is placed or that is certainly impossible, and false if the
    search merely found no solution. ``limiting`` names the constraint that keeps VMs from running:
    ``memory``, ``vcpus``, ``owners``, ``anti_affinity``, ``dedicated_nic``, ``local_device``,
    ``vms_per_host``, ``vms_per_cluster`` or ``vcpus_per_host``. ``undecided`` lists missing values
    as (subject, field) pairs, in which case ``hosts`` is empty.
    """

    hosts: Mapping[str, str]
    not_placed: tuple[str, ...] = ()
    moved: tuple[str, ...] = ()
    proven: bool = True
    limiting: str | None = None
    undecided: tuple[tuple[str, str], ...] = ()
    gone: tuple[str, ...] = ()


class NodeRoom(NamedTuple):
    """An amount of each resource that VMs use on a node. ``vms`` is a number of VM slots."""

    memory: int
    vcpus: int
    vms: int


class VmKind(NamedTuple):
    """The size and constraints shared by VMs that are interchangeable for placement.

    ``nodes`` is a bitmask of the nodes that may run them. Each bit of ``exclusive`` is a resource
    that only one VM per node can have: a dedicated NIC (even bits), or the slot of an enforced
    anti-affinity group (odd bits).
    """

    memory: int
    vcpus: int
    nodes: int
    exclusive: int


def bitmask(indexes: Iterable[int]) -> int:
    """Return the bitmask in which the bits with these distinct indexes are set."""
    return sum([1 << index for index in indexes])


def set_bits(mask: int) -> list[int]:
    """Return the indexes of the bits that are set. This is the inverse of ``bitmask``."""
    return [index for index in range(mask.bit_length()) if mask >> index & 1]


def all_nodes_mask(plan: Plan) -> int:
    return (1 << len(plan.nodes)) - 1


def exclusive_resource(bits: int) -> str:
    """Return ``dedicated_nic`` or ``anti_affinity`` for the lowest bit of ``VmKind.exclusive``."""
    return "dedicated_nic" if set_bits(bits)[0] % 2 == 0 else "anti_affinity"


class VmInstance(NamedTuple):
    """A single VM to place, expanded from a VM row of the plan.

    ``group`` is its casefolded anti-affinity group. A ``tied`` VM runs on its own node or not at
    all. If the row spans several volumes, ``vm`` is the part of it that this VM belongs to.
    """

    name: str
    vm: Vm
    kind: VmKind
    group: str | None
    tied: bool
    priority: int
    order: int


def instance_names(vm: Vm) -> tuple[str, ...]:
    """Return the names of the individual VMs that one VM row of the plan represents.

    At most ``MAX_VMS`` names are returned, so that a mistyped quantity cannot exhaust the memory.
    """
    if vm.count == 1:
        return (vm.name,)
    return tuple([f"{vm.name}-{number}" for number in range(1, min(vm.count, MAX_VMS) + 1)])


@once_per_plan
def node_rooms(plan: Plan) -> tuple[NodeRoom, ...]:
    """Return each node's capacity for VMs, counting memory that is not set as zero."""
    return tuple(node_room(plan, node, Growth()) for node in plan.nodes)


@once_per_plan
def node_rooms_without_ratio(plan: Plan) -> tuple[NodeRoom, ...]:
    """Return what each node can really run.

    The vCPU-to-core ratio is a planning limit. Hyper-V starts VMs beyond it, and they run slower.
    """
    return tuple(room._replace(vcpus=NO_LIMIT) for room in node_rooms(plan))


@once_per_plan
def node_rooms_with_growth(plan: Plan) -> tuple[NodeRoom, ...]:
    """Return each node's capacity for today's VMs after reserving their planned growth."""
    return tuple(node_room(plan, node, plan.capacity.growth) for node in plan.nodes)


def node_room(plan: Plan, node: Node, growth: Growth) -> NodeRoom:
    """Return the memory, vCPUs and number of VMs that a node can provide for today's VMs.

    Memory and vCPUs are reduced so that the VMs can still grow by the percentages in ``growth``.
    """
    memory = (node_memory(plan, node).usable_gib or 0) * PARTS_OF_A_GIB
    cores = node.processor.cores
    limit = plan.capacity.vcpus_per_core_limit
    vcpus = NO_LIMIT
    if cores is not None and limit is not None:
        vcpus = min(NO_LIMIT, math.floor(cores * limit / (1 + growth.vcpus / 100) + 1e-6))
    return NodeRoom(
        memory=round(memory / (1 + growth.memory / 100)),
        vcpus=vcpus,
        vms=VMS_PER_HOST.get(plan.version_of(node), VMS_PER_HOST_LATER),
    )


@once_per_plan
def missing_fields(plan: Plan) -> tuple[tuple[str, str], ...]:
    """Return the values that must be set before VMs can be placed, as (subject, field) pairs.

    A VM quantity far beyond what any cluster supports is treated as a typo, and no VMs are created
    for it.
    """
    if sum(vm.count for vm in plan.vms) > MAX_VMS:
        largest = max(plan.vms, key=lambda vm: vm.count)
        return ((path("vms", largest.name), "count"),)
    missing: list[tuple[str, str]] = [] if plan.nodes else [("", "nodes")]
    for node in plan.nodes:
        missing += missing_for_memory(plan, node)
    limits_vcpus = any(room.vcpus != NO_LIMIT for room in node_rooms(plan))
    for vm in plan.vms:
        if vm.memory_gib is None:
            missing.append((path("vms", vm.name), "memory_gib"))
        if vm.vcpus is None and limits_vcpus:
            missing.append((path("vms", vm.name), "vcpus"))
    return tuple(missing)


class _KindBuilder:
    """Builds the ``VmKind`` of each VM row, with bitmasks for its placement constraints."""

    def __init__(self, plan: Plan) -> None:
        self.all_nodes = all_nodes_mask(plan)
        self.index_by_node = {node.name.casefold(): index for index, node in enumerate(plan.nodes)}
        self.nodes_by_nic: dict[str, int] = {}
        for index, node in enumerate(plan.nodes):
            for nic in node.nics:
                key = nic.name.casefold()
                self.nodes_by_nic[key] = self.nodes_by_nic.get(key, 0) | 1 << index
        self.gpu_nodes = bitmask({self.index_by_node[name] for name in nodes_with_gpu(plan)})
        self.enforced = plan.cluster.properties.enforced_anti_affinity is True
        self.bit_by_resource: dict[tuple[str, str], int] = {}
        self.nodes_by_owners: dict[tuple[str, ...], int] = {(): self.all_nodes}

    def build(self, vm: Vm) -> VmKind:
        nodes = self.nodes_by_owners.get(vm.owners)
        if nodes is None:
            nodes = bitmask({self.index_by_node[owner.casefold()] for owner in vm.owners})
            self.nodes_by_owners[vm.owners] = nodes
        exclusive = 0
        if vm.dedicated_nic is not None:
            nodes &= self.nodes_by_nic.get(vm.dedicated_nic.casefold(), 0)
            exclusive |= self._exclusive_bit("nic", vm.dedicated_nic)
        if uses_gpu(vm) and self.gpu_nodes:
            nodes &= self.gpu_nodes
        if self.enforced and vm.anti_affinity is not None and vm.highly_available:
            exclusive |= self._exclusive_bit("group", vm.anti_affinity)
        return VmKind(round((vm.memory_gib or 0) * PARTS_OF_A_GIB), vm.vcpus or 0, nodes, exclusive)

    def _exclusive_bit(self, resource: str, name: str) -> int:
        """Return the bit for a dedicated NIC (even) or an anti-affinity group (odd)."""
        position = 2 * len(self.bit_by_resource)
        if resource == "group":
            position += 1
        return self.bit_by_resource.setdefault((resource, name.casefold()), 1 << position)


@once_per_plan
def vm_kinds(plan: Plan) -> tuple[VmKind, ...]:
    """Return the ``VmKind`` of each VM row in the plan."""
    kind_by_key: dict[tuple[object, ...], VmKind] = {}
    builder = _KindBuilder(plan)
    kinds = []
    for vm in plan.vms:
        enforced_group = vm.anti_affinity if builder.enforced and vm.highly_available else None
        key = (vm.memory_gib, vm.vcpus, vm.owners, vm.dedicated_nic, enforced_group, uses_gpu(vm))
        kind = kind_by_key.get(key)
        if kind is None:
            kind = kind_by_key[key] = builder.build(vm)
        kinds.append(kind)
    return tuple(kinds)


@once_per_plan
def owner_sets_by_node(plan: Plan) -> tuple[int, ...]:
    """Return one bitmask per node that shows which sets of possible owners include the node.

    Each bit represents one distinct set of possible owners among the plan's VMs.
    """
    sets = list(dict.fromkeys(kind.nodes for kind in vm_kinds(plan)))
    return tuple(
        bitmask(position for position, nodes in enumerate(sets) if nodes >> index & 1)
        for index in range(len(plan.nodes))
    )


@once_per_plan
def vm_instances(plan: Plan) -> dict[str, VmInstance]:
    """Return every individual VM keyed by name, in plan order."""
    instances: dict[str, VmInstance] = {}
    spread = spread_rows(plan)
    for vm, kind in zip(plan.vms, vm_kinds(plan), strict=True):
        group = vm.anti_affinity.casefold() if vm.anti_affinity and vm.highly_available else None
        tied = not vm.highly_available or is_tied(plan, vm)
        priority = PRIORITIES[vm.priority]
        parts = spread.get(vm.name, (vm,))
        for index, name in enumerate(instance_names(vm)):
            part = parts[index % len(parts)]
            instances[name] = VmInstance(name, part, kind, group, tied, priority, len(instances))
    return instances

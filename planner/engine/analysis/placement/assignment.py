"""Assigns individual VMs to nodes by spreading them, moving others aside or repacking."""

from __future__ import annotations

from bisect import bisect_left, insort
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from itertools import product
from operator import attrgetter

from planner.engine.analysis.placement.model import VmInstance, VmKind
from planner.engine.analysis.placement.node_capacity import NodeCapacity

# Interchangeable VMs have the same kind and anti-affinity group.
BatchKey = tuple[VmKind, str | None]
MAX_ASIDE = 4  # maximum number of VMs moved to make room for one
NODES_TRIED = 8
MEMORY = attrgetter("kind.memory")
SIZE = attrgetter("kind.memory", "kind.vcpus", "order")


class Assignment:
    """A mutable assignment of VMs to node indexes that tracks the remaining capacity.

    ``hosts`` is the starting placement, from VM name to node index. ``changes`` maps each VM that
    has been reassigned since then to its new node, or to None if the VM has no node.
    """

    def __init__(
        self,
        capacity: NodeCapacity,
        hosts: Mapping[str, int],
        groups: Mapping[str, list[str]],
        off: Iterable[VmInstance] = (),
    ) -> None:
        self.capacity = capacity
        self.hosts = hosts
        self.groups = groups  # the names of the VMs in each anti-affinity group
        self.changes: dict[str, int | None] = {vm.name: None for vm in off}

    def host(self, name: str) -> int | None:
        """Return the index of the node that a VM currently runs on, or None."""
        return self.changes[name] if name in self.changes else self.hosts.get(name)

    def spread(self, vms: Iterable[VmInstance], *, small_first: bool = False) -> list[VmInstance]:
        """Place VMs on the emptiest nodes, largest first, and return those that do not fit."""
        batches: defaultdict[BatchKey, list[VmInstance]] = defaultdict(list)
        for vm in vms:
            batches[vm.kind, vm.group].append(vm)
        unplaced: list[VmInstance] = []
        most_free = max(self.capacity.memory, default=-1)
        for (kind, group), identical in sorted(
            batches.items(), key=_largest_first, reverse=small_first
        ):
            if kind.memory > most_free:
                unplaced += most_important_first(identical)
                continue
            members = None if group is None else self._count_members(group)
            nodes = self.capacity.spread(kind, len(identical), members)
            if len(nodes) < len(identical):
                most_free = max(self.capacity.memory)
                identical[:] = most_important_first(identical)
                unplaced += identical[len(nodes) :]
            self.changes.update(zip([vm.name for vm in identical], nodes, strict=False))
        return unplaced

    def _count_members(self, group: str) -> list[int]:
        """Count the VMs of an anti-affinity group on each node."""
        counts = [0] * len(self.capacity.memory)
        for name in self.groups[group]:
            node = self.host(name)
            if node is not None:
                counts[node] += 1
        return counts

    def place_by_moving(self, vm: VmInstance, residents: Residents) -> bool:
        """Try to place ``vm`` by moving a few ``residents`` elsewhere. Return whether it worked."""
        free_memory = [memory for memory in self.capacity.memory if memory >= 0]
        if sum(free_memory) < vm.kind.memory:
            return False
        most_free = max(free_memory, default=0)
        for node in self._emptiest_hosts(vm.kind):
            aside = self._vms_to_move(vm.kind, node, residents.on(node), residents, MAX_ASIDE)
            # At least one of them has to fit on another node.
            if not aside or all(other.kind.memory > most_free for other in aside):
                continue
            checkpoint = self.capacity.copy(), self.changes.copy()
            if self._displace(vm, node, aside) and not self.spread(aside):
                residents.record_move(vm, node, aside)
                return True
            self.capacity, self.changes = checkpoint
        return False

    def place_by_stopping(self, vm: VmInstance, residents: Residents) -> list[VmInstance] | None:
        """Try to place ``vm`` by displacing any number of ``residents``, lowest priority first.

        Return the displaced VMs that fit on no other node, or None if ``vm`` could not be placed.
        """
        lower_priorities = range(residents.lowest_priority, vm.priority)
        for priority, node in product(lower_priorities, self._emptiest_hosts(vm.kind)):
            candidates = [other for other in residents.on(node) if other.priority <= priority]
            aside = self._vms_to_move(vm.kind, node, candidates, residents, len(candidates))
            if not aside:
                continue
            checkpoint = self.capacity.copy(), self.changes.copy()
            if self._displace(vm, node, aside):
                stopped_vms = self.spread(aside)
                residents.record_move(vm, node, aside)
                return stopped_vms
            self.capacity, self.changes = checkpoint
        return None

    def _emptiest_hosts(self, kind: VmKind) -> list[int]:
        nodes = self.capacity.possible_hosts(kind)
        nodes.sort(key=self.capacity.memory.__getitem__, reverse=True)
        return nodes[:NODES_TRIED]

    def _displace(self, vm: VmInstance, node: int, aside: list[VmInstance]) -> bool:
        """Take the VMs in ``aside`` off a node and put ``vm`` on it. Return whether it fits."""
        for other in aside:
            self.capacity.remove(other.kind, node)
            self.changes[other.name] = None
        if not self.capacity.takes(vm.kind, node):
            return False
        self.capacity.put(vm.kind, node)
        self.changes[vm.name] = node
        return True

    def _vms_to_move(
        self, kind: VmKind, node: int, vms: list[VmInstance], residents: Residents, limit: int
    ) -> list[VmInstance] | None:
        """Choose as few of a node's ``vms`` as possible to move so that a VM of ``kind`` fits.

        Return None if moving up to ``limit`` VMs does not help.
        """
        aside: list[VmInstance] = []
        candidates = vms.copy()
        free_memory, free_vcpus = self.capacity.memory[node], self.capacity.vcpus[node]
        if kind.exclusive:  # VMs with the same dedicated NIC or anti-affinity group must move.
            aside = [vm for vm in vms if vm.kind.exclusive & kind.exclusive]
            if len(aside) > 1:
                aside.sort(key=residents.vms.index)
            candidates = [vm for vm in vms if not vm.kind.exclusive & kind.exclusive]
            free_memory += sum(vm.kind.memory for vm in aside)
            free_vcpus += sum(vm.kind.vcpus for vm in aside)
        while len(aside) <= limit:
            has_slot = self.capacity.vms[node] or aside
            if kind.memory <= free_memory and kind.vcpus <= free_vcpus and has_slot:
                return aside
            if not candidates or len(aside) == limit:
                break
            index = _best_to_move(candidates, kind.memory - free_memory, kind.vcpus - free_vcpus)
            next_vm = candidates.pop(index)
            aside.append(next_vm)
            free_memory += next_vm.kind.memory
            free_vcpus += next_vm.kind.vcpus
        return None

    def settle(self, contents: Sequence[dict[VmKind, int]], vms: Iterable[VmInstance]) -> None:
        """Assign the VMs to nodes so that each node has the VM counts given in ``contents``.

        ``contents`` holds one dict per node, with the number of VMs of each ``VmKind``. VMs stay on
        their current node where possible.
        """
        open_slots = [dict(content) for content in contents]
        moving_vms: list[VmInstance] = []
        for vm in vms:
            node = self.host(vm.name)
            if node is not None and open_slots[node].get(vm.kind):
                open_slots[node][vm.kind] -= 1
            else:
                moving_vms.append(vm)
        vacancies_by_kind: defaultdict[VmKind, list[int]] = defaultdict(list)
        for node, kinds in enumerate(open_slots):
            for kind, count in kinds.items():
                vacancies_by_kind[kind] += [node] * count
        # Take them all off their nodes first, so that ``_count_members`` does not count them there.
        self.changes.update({vm.name: None for vm in moving_vms})
        for vm in moving_vms:
            vacancies = vacancies_by_kind[vm.kind]
            if vm.group is None:
                self.changes[vm.name] = vacancies.pop()
                continue
            members = self._count_members(vm.group)
            node = min(vacancies, key=lambda index: members[index])
            vacancies.remove(node)
            self.changes[vm.name] = node


class Residents:
    """The VMs that may make room for others, by their node in an assignment."""

    def __init__(self, assignment: Assignment, vms: Sequence[VmInstance]) -> None:
        self.vms = vms
        self.lowest_priority = min([vm.priority for vm in vms], default=0)
        self._host = assignment.host

    @cached_property
    def _by_node(self) -> defaultdict[int | None, list[VmInstance]]:
        by_node = defaultdict(list)
        for vm in self.vms:
            by_node[self._host(vm.name)].append(vm)
        for vms in by_node.values():
            vms.sort(key=SIZE)
        return by_node

    def on(self, node: int) -> list[VmInstance]:
        """Return a node's VMs, smallest first."""
        return self._by_node[node]

    def record_move(self, vm: VmInstance, node: int, aside: list[VmInstance]) -> None:
        """Follow the assignment, in which ``vm`` has displaced the VMs in ``aside`` from a node."""
        insort(self._by_node[node], vm, key=SIZE)
        for other in aside:
            self._by_node[node].remove(other)
            insort(self._by_node[self._host(other.name)], other, key=SIZE)


def _best_to_move(smallest_first: list[VmInstance], memory: int, vcpus: int) -> int:
    """Return the index of the smallest VM that frees this much, or of the largest if none does."""
    for index in range(bisect_left(smallest_first, memory, key=MEMORY), len(smallest_first)):
        if smallest_first[index].kind.vcpus >= vcpus:
            return index
    return len(smallest_first) - 1


def most_important_first(vms: list[VmInstance]) -> list[VmInstance]:
    return sorted(vms, key=lambda vm: (-vm.priority, vm.order)) if len(vms) > 1 else vms


def _largest_first(batch: tuple[BatchKey, list[VmInstance]]) -> tuple[int, int, int]:
    (kind, _), identical = batch
    return -kind.memory, -kind.vcpus, identical[0].order


def demand_of(vms: Iterable[VmInstance]) -> Counter[VmKind]:
    return Counter([vm.kind for vm in vms])

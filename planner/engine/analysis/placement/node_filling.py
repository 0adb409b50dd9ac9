"""Enumerates the combinations of VMs that fill one node, for the search in ``packing``."""

from collections.abc import Iterator, Sequence
from itertools import accumulate, islice

from planner.engine.analysis.placement.model import VmKind
from planner.engine.analysis.placement.node_capacity import NodeCapacity

Counts = tuple[int, ...]  # a number of VMs for each item in a list of kinds
Filling = tuple[Counts, int, int]  # the VMs on a node, and the memory and vCPUs that stay free


def suffix_sums(values: Sequence[int]) -> list[int]:
    """Return the sum from each position to the end: [1, 2, 4] gives [7, 6, 4, 0]."""
    return list(accumulate(reversed(values), initial=0))[::-1]


class NodeFiller:
    """Finds the ways to fill a node so that none of the remaining VMs fits.

    ``later_nodes`` is a bitmask of the nodes that are filled afterward. For the other VMs to fit on
    those, no more than ``spare_memory`` and ``spare_vcpus`` may stay free on this node. The search
    ends when ``steps`` runs out.
    """

    def __init__(
        self,
        kinds: list[VmKind],
        unplaced: Counts,
        node: int,
        *,
        later_nodes: int,
        spare_memory: int,
        spare_vcpus: int,
        steps: int,
    ) -> None:
        self.kinds = kinds
        self.unplaced = unplaced
        self.node = node
        self.later_nodes = later_nodes
        self.spare_memory = spare_memory
        self.spare_vcpus = spare_vcpus
        self.steps = steps
        self.counts = [0] * len(kinds)  # the combination that is being tried

        self.candidates = []  # the indexes of the kinds that this node may run
        memory = []
        vcpus = []
        node_bit = 1 << node
        for index, kind in enumerate(kinds):
            if unplaced[index] and kind.nodes & node_bit:
                self.candidates.append(index)
                memory.append(kind.memory * unplaced[index])
                vcpus.append(kind.vcpus * unplaced[index])
        # The most that the candidates from each position on can use.
        self.memory_from = suffix_sums(memory)
        self.vcpus_from = suffix_sums(vcpus)

    def fullest_first(self, capacity: NodeCapacity, limit: int | None) -> list[Counts]:
        """Find up to ``limit`` combinations, and sort them by the share of the node they waste."""
        node = self.node

        def waste(filling: Filling) -> float:
            _, memory, vcpus = filling
            return memory * capacity.memory_share[node] + vcpus * capacity.vcpus_share[node]

        fillings = self._fill(
            0,
            capacity.memory[node],
            capacity.vcpus[node],
            capacity.vms[node],
            capacity.exclusive_in_use[node],
        )
        return [counts for counts, _, _ in sorted(islice(fillings, limit), key=waste)]

    def _fill(
        self, position: int, memory: int, vcpus: int, slots: int, used_bits: int
    ) -> Iterator[Filling]:
        """Try each number of the candidate at ``position``, highest first, and fill up the rest.

        ``memory``, ``vcpus`` and ``slots`` are still free on the node. ``used_bits`` holds the bits
        of ``VmKind.exclusive`` that its VMs already have.
        """
        self.steps -= 1
        wastes_too_much = (
            memory - self.memory_from[position] > self.spare_memory
            or vcpus - self.vcpus_from[position] > self.spare_vcpus
        )
        if self.steps < 0 or wastes_too_much:
            return
        if position == len(self.candidates):
            if self._is_full(memory, vcpus, slots, used_bits):
                yield tuple(self.counts), memory, vcpus
            return

        index = self.candidates[position]
        kind = self.kinds[index]
        can_run_elsewhere = kind.nodes & self.later_nodes
        min_count = 0 if can_run_elsewhere else self.unplaced[index]
        max_count = _count_fitting(kind, self.unplaced[index], memory, vcpus, slots, used_bits)
        for count in range(max_count, min_count - 1, -1):
            self.counts[index] = count
            yield from self._fill(
                position + 1,
                memory - count * kind.memory,
                vcpus - count * kind.vcpus,
                slots - count,
                (used_bits | kind.exclusive) if count else used_bits,
            )
        self.counts[index] = 0

    def _is_full(self, memory: int, vcpus: int, slots: int, used_bits: int) -> bool:
        for index in self.candidates:
            remaining = self.unplaced[index] - self.counts[index]
            if _count_fitting(self.kinds[index], remaining, memory, vcpus, slots, used_bits):
                return False
        return True


def _count_fitting(
    kind: VmKind, unplaced: int, memory: int, vcpus: int, slots: int, used_bits: int
) -> int:
    """Return how many of the unplaced VMs of one kind fit into a node's free capacity."""
    if kind.memory > memory or kind.vcpus > vcpus or kind.exclusive & used_bits:
        return 0
    count = min(unplaced, slots)
    if kind.exclusive:
        count = min(count, 1)
    if kind.memory:
        count = min(count, memory // kind.memory)
    if kind.vcpus:
        count = min(count, vcpus // kind.vcpus)
    return count

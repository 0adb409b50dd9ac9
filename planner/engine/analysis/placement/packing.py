"""Bin packing of VMs, which fills one node after another with as little waste as possible.

VMs of the same kind are counted rather than named, which keeps thousands of them fast. The fullest
ways to fill a node are tried first, and the search backtracks as long as ``steps`` remain. If it
has tried every way, the VMs certainly do not fit.
"""

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from operator import sub

from planner.engine.analysis.placement.model import VmKind, set_bits
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.node_filling import Counts, NodeFiller, suffix_sums

Order = Callable[[NodeCapacity, VmKind], float]
QUICK_FILLINGS = 40  # ways to fill one node that the fast search compares
QUICK_STEPS = 5000  # steps that the fast search may take per node
MAX_KINDS = 200  # each kind adds a level of recursion to the search


@dataclass(frozen=True, slots=True)
class Packing:
    """The result of a packing search: how many VMs of each kind run on each node.

    ``contents`` is None if no solution was found. ``certain`` is true if there is a solution or
    proof that none exists.
    """

    contents: tuple[dict[VmKind, int], ...] | None
    certain: bool


def pack_vms(capacity: NodeCapacity, demand: Mapping[VmKind, int], steps: int) -> Packing:
    """Search for a way to fit all VMs in ``demand`` into the free ``capacity``.

    First spread the VMs, which fills the nodes evenly and leaves the small VMs for the gaps. If
    that fails, fill the nodes one by one, with a fast search in several orders and then an
    exhaustive search limited to ``steps`` steps. These searches are skipped if there are more than
    ``MAX_KINDS`` kinds of VMs.
    """
    for order in ORDERS:
        contents = _spread(capacity.copy(), demand, order)
        if contents is not None:
            return Packing(contents, certain=True)
    if len(demand) > MAX_KINDS:
        return Packing(None, certain=False)
    for order in ORDERS:
        packing = _Search(capacity, demand, order, QUICK_STEPS, QUICK_FILLINGS).run()
        if packing.contents is not None:
            return packing
    return _Search(capacity, demand, _by_constraints, steps, max_fillings=None).run()


def _spread(
    capacity: NodeCapacity, demand: Mapping[VmKind, int], order: Order
) -> tuple[dict[VmKind, int], ...] | None:
    """Spread the VMs over the emptiest nodes, and return each node's VM counts by kind.

    The kinds that the function ``order`` ranks highest are placed first. Return None if a VM does
    not fit.
    """
    contents: list[dict[VmKind, int]] = [{} for _ in capacity.memory]
    for kind in sorted(demand, key=lambda kind: (-order(capacity, kind), kind)):
        nodes = capacity.spread(kind, demand[kind])
        if len(nodes) < demand[kind]:
            return None
        for node, count in Counter(nodes).items():
            contents[node][kind] = count
    return tuple(contents)


def _by_memory(capacity: NodeCapacity, kind: VmKind) -> float:
    return kind.memory


def _by_vcpus(capacity: NodeCapacity, kind: VmKind) -> float:
    return kind.vcpus


def _by_relative_size(capacity: NodeCapacity, kind: VmKind) -> float:
    return capacity.relative_size(kind)


def _by_constraints(capacity: NodeCapacity, kind: VmKind) -> float:
    """Return a sort weight that ranks VMs with few possible nodes first, then larger VMs."""
    one_per_node_bonus = 2 if kind.exclusive else 0
    possible_node_count = kind.nodes.bit_count()
    return _by_relative_size(capacity, kind) + one_per_node_bonus - possible_node_count


ORDERS: tuple[Order, ...] = (_by_relative_size, _by_memory, _by_vcpus)


class _Search:
    """A depth-first search that fills one node after another, starting with the smallest.

    The fast search compares ``max_fillings`` ways to fill each node, keeps the fullest and has
    ``steps`` for each node. Without ``max_fillings``, the search backtracks and has ``steps`` in
    total. A ``position`` is an index into ``self.nodes``.
    """

    def __init__(
        self,
        capacity: NodeCapacity,
        demand: Mapping[VmKind, int],
        order: Order,
        steps: int,
        max_fillings: int | None,
    ) -> None:
        self.capacity = capacity
        self.steps = steps
        self.max_fillings = max_fillings
        self.backtracks = max_fillings is None
        self.kinds = sorted(demand, key=lambda kind: (-order(capacity, kind), kind))
        self.demand = tuple(demand[kind] for kind in self.kinds)
        self.nodes = sorted(
            capacity.open_nodes(), key=lambda node: (capacity.memory[node], capacity.vcpus[node])
        )
        # The bitmask and the free capacity of the nodes from each position on.
        self.nodes_from = suffix_sums([1 << node for node in self.nodes])
        self.memory_from = suffix_sums([capacity.memory[node] for node in self.nodes])
        self.vcpus_from = suffix_sums([capacity.vcpus[node] for node in self.nodes])
        self.exclusive_bits = {
            1 << index for kind in self.kinds for index in set_bits(kind.exclusive)
        }

        self.dead_ends: set[tuple[int, Counts]] = set()
        self.solution: list[Counts] = []

    @property
    def is_exhaustive(self) -> bool:
        """Return whether no filling has been skipped so far, which makes a failure a proof."""
        return self.backtracks and self.steps > 0

    def run(self) -> Packing:
        if not self._fill_from(0, self.demand):
            return Packing(None, certain=self.is_exhaustive)
        contents: list[dict[VmKind, int]] = [{} for _ in self.capacity.memory]
        for node, counts in zip(self.nodes, self.solution, strict=False):
            contents[node] = dict(self._with_kinds(counts))
        return Packing(tuple(contents), certain=True)

    def _with_kinds(self, counts: Counts) -> list[tuple[VmKind, int]]:
        return [(kind, count) for kind, count in zip(self.kinds, counts, strict=True) if count]

    def _fill_from(self, position: int, unplaced: Counts) -> bool:
        """Return whether the unplaced VMs fit on the nodes from ``position`` on.

        On success, ``self.solution`` holds the VM counts for each node.
        """
        if not any(unplaced):
            return True
        if (position, unplaced) in self.dead_ends or not self._may_fit(position, unplaced):
            return False
        for counts in self._fillings_to_try(position, unplaced):
            self.solution.append(counts)
            still_unplaced = tuple(map(sub, unplaced, counts, strict=False))
            if self._fill_from(position + 1, still_unplaced):
                return True
            self.solution.pop()
        if self.is_exhaustive:
            self.dead_ends.add((position, unplaced))
        return False

    def _may_fit(self, position: int, unplaced: Counts) -> bool:
        if position == len(self.nodes):
            return False
        memory = vcpus = 0
        for kind, count in zip(self.kinds, unplaced, strict=True):
            if count:
                memory += count * kind.memory
                vcpus += count * kind.vcpus
                if not kind.nodes & self.nodes_from[position]:
                    return False
        if memory > self.memory_from[position] or vcpus > self.vcpus_from[position]:
            return False
        return all(self._has_nodes_for(bit, position, unplaced) for bit in self.exclusive_bits)

    def _has_nodes_for(self, bit: int, position: int, unplaced: Counts) -> bool:
        """Return whether a node remains for each VM that has this bit of ``VmKind.exclusive``."""
        vm_count = nodes = 0
        for kind, count in zip(self.kinds, unplaced, strict=True):
            if count and kind.exclusive & bit:
                vm_count += count
                nodes |= kind.nodes
        return vm_count <= (nodes & self.nodes_from[position]).bit_count()

    def _fillings_to_try(self, position: int, unplaced: Counts) -> list[Counts]:
        """Return the ways to fill the node at ``position``, fullest first."""
        node = self.nodes[position]
        vms = self._with_kinds(unplaced)
        needed_memory = sum([kind.memory * count for kind, count in vms])
        needed_vcpus = sum([kind.vcpus * count for kind, count in vms])
        filler = NodeFiller(
            self.kinds,
            unplaced,
            node,
            later_nodes=self.nodes_from[position + 1],
            spare_memory=self.memory_from[position] - needed_memory,
            spare_vcpus=self.vcpus_from[position] - needed_vcpus,
            steps=self.steps,
        )
        fillings = filler.fullest_first(self.capacity, self.max_fillings)
        if not self.backtracks:
            return fillings[:1]
        self.steps = filler.steps
        return fillings

"""Selects the few sets of nodes whose joint failure can be the worst case for VM placement.

Losing a large node is at least as bad as losing a smaller one. With two large and four small nodes,
the only double failure worth checking is therefore that of the two large ones.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from planner.engine.analysis.placement.model import NodeRoom, VmKind, owner_sets_by_node
from planner.engine.core.plan import Plan

Tied = Mapping[int, Sequence[VmKind]]


@dataclass(frozen=True, slots=True, eq=False)
class _NodeGroup:
    """A group of nodes that are equivalent for every VM.

    ``owner_sets`` is a bitmask of the sets of possible owners that include these nodes.
    """

    room: NodeRoom
    owner_sets: int
    tied_vms: tuple[VmKind, ...]
    nodes: tuple[int, ...]

    def is_worse_to_lose(self, other: _NodeGroup) -> bool:
        """Return whether one of these nodes can run everything that a node of ``other`` can."""
        if self is other or self.tied_vms or other.tied_vms:
            return False
        return (
            self.room.memory >= other.room.memory
            and self.room.vcpus >= other.room.vcpus
            and self.room.vms >= other.room.vms
            and (self.owner_sets & other.owner_sets) == other.owner_sets
        )


def worst_node_sets(
    plan: Plan, rooms: Sequence[NodeRoom], number: int, tied: Tied
) -> Iterator[tuple[int, ...]]:
    """Yield each tuple of ``number`` node indexes whose joint failure could be the worst case.

    ``rooms`` holds each node's capacity, and ``tied`` holds the VMs that can never leave each node.
    Identical nodes are chosen in plan order. A node is included only together with every node that
    has at least as much of each resource, but a node with tied VMs is not compared with other
    nodes.
    """
    groups = _group_nodes(plan, rooms, tied)
    worse_nodes: dict[_NodeGroup, set[int]] = {}
    ranks = {}
    for group in groups:
        worse_groups = [other for other in groups if other.is_worse_to_lose(group)]
        worse_nodes[group] = {node for other in worse_groups for node in other.nodes}
        ranks[group] = len(worse_groups)
    # Each group must follow those that are worse to lose, because it may fail only along with them.
    groups.sort(key=lambda group: ranks[group])

    def add_failures(failed_nodes: tuple[int, ...], position: int) -> Iterator[tuple[int, ...]]:
        """Yield each way to complete ``failed_nodes`` from the groups at ``position`` or later."""
        if len(failed_nodes) == number:
            yield tuple(sorted(failed_nodes))
        elif position < len(groups):
            group = groups[position]
            max_count = 0
            if worse_nodes[group].issubset(failed_nodes):
                max_count = min(number - len(failed_nodes), len(group.nodes))
            for count in range(max_count, -1, -1):
                yield from add_failures(failed_nodes + group.nodes[:count], position + 1)

    yield from add_failures((), 0)


def _group_nodes(plan: Plan, rooms: Sequence[NodeRoom], tied: Tied) -> list[_NodeGroup]:
    nodes_by_key = defaultdict(list)
    for node, room in enumerate(rooms):
        tied_vms = tuple(sorted(tied.get(node, ())))
        nodes_by_key[room, owner_sets_by_node(plan)[node], tied_vms].append(node)
    return [_NodeGroup(*key, nodes=tuple(nodes)) for key, nodes in nodes_by_key.items()]

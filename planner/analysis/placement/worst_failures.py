"""Selects the few sets of nodes whose joint failure can be the worst case for VM placement."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from planner.analysis.placement.model import NodeRoom, VmKind, owner_sets_by_node
from planner.core.plan import Plan

Tied = Mapping[int, Sequence[VmKind]]


@dataclass(frozen=True, slots=True)
class _Class:
    """A group of nodes that are equivalent for every VM. ``tied`` VMs never leave them."""

    room: NodeRoom
    may_run: int
    tied: tuple[VmKind, ...]
    nodes: tuple[int, ...]

    def is_worse_failure(self, other: _Class) -> bool:
        """Return whether losing a node of this group is at least as bad as in group ``other``."""
        return (
            self is not other
            and self.tied == other.tied == ()
            and all(
                amount >= other_amount
                for amount, other_amount in zip(self.room, other.room, strict=True)
            )
            and other.may_run & ~self.may_run == 0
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
    identical: defaultdict[tuple[NodeRoom, int, tuple[VmKind, ...]], list[int]] = defaultdict(list)
    for index, room in enumerate(rooms):
        identical[room, owner_sets_by_node(plan)[index], tuple(sorted(tied.get(index, ())))].append(
            index
        )
    groups = [_Class(*key, tuple(nodes)) for key, nodes in identical.items()]
    worse = {
        id(group): [other for other in groups if other.is_worse_failure(group)] for group in groups
    }
    groups.sort(key=lambda group: len(worse[id(group)]))  # stable sort keeps the plan's order
    for counts in _choose(groups, worse, number, {}):
        yield tuple(sorted(index for group in groups for index in group.nodes[: counts[id(group)]]))


def _choose(
    groups: Sequence[_Class],
    worse: Mapping[int, Sequence[_Class]],
    left: int,
    taken: dict[int, int],
) -> Iterator[dict[int, int]]:
    """Yield each way to distribute ``left`` node failures among groups of equivalent nodes.

    Each item maps ``id(group)`` to a number of failed nodes, and ``taken`` holds the numbers chosen
    so far. A group loses nodes only if the groups that are ``worse`` to lose have failed
    completely.
    """
    if len(taken) == len(groups):
        if not left:
            yield taken
        return
    group = groups[len(taken)]
    max_count = min(left, len(group.nodes))
    if any(taken[id(other)] < len(other.nodes) for other in worse[id(group)]):
        max_count = 0
    for count in range(max_count, -1, -1):
        yield from _choose(groups, worse, left - count, {**taken, id(group): count})

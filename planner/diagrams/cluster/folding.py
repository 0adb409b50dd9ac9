"""Folds nodes into stacks when there are more of them than the drawing has columns."""

from collections.abc import Callable, Hashable, Sequence

from planner.core.grouping import by_key
from planner.schema import Node

Stack = tuple[Node, ...]
ALWAYS_APART = 2  # the first two traits, the site and the state, are never mixed in a stack


def fold_nodes(
    nodes: Sequence[Node],
    columns: int,
    *,
    alone: Callable[[Node], bool],
    traits: Callable[[Node], tuple[Hashable, ...]],
) -> list[Stack]:
    """Return the nodes as stacks in plan order, using no more than ``columns`` if possible.

    A node that must be ``alone`` gets its own column. The others share a stack if they have the
    same ``traits``. If that gives too many stacks, the last traits are ignored.
    """
    if len(nodes) <= columns:
        return [(node,) for node in nodes]
    singles: list[Stack] = [(node,) for node in nodes if alone(node)]
    others = [(traits(node), node) for node in nodes if not alone(node)]
    free_columns = columns - len(singles)
    stacks: list[Stack] = []
    for depth in range(len(others[0][0]) if others else 0, ALWAYS_APART - 1, -1):
        stacks = [
            tuple(stack) for stack in by_key((key[:depth], node) for key, node in others).values()
        ]
        if len(stacks) <= free_columns:
            break
    order = {node.name: index for index, node in enumerate(nodes)}
    return sorted(
        [*singles, *_unfold(stacks, free_columns)], key=lambda stack: order[stack[0].name]
    )


def _unfold(stacks: list[Stack], free_columns: int) -> list[Stack]:
    """Use spare columns to show the first node of each stack, and the last node of a lone one."""
    if len(stacks) == 1 and free_columns >= 3 and len(stacks[0]) >= 3:
        return [stacks[0][:1], stacks[0][1:-1], stacks[0][-1:]]
    if len(stacks) + sum(len(stack) > 1 for stack in stacks) <= free_columns:
        return [part for stack in stacks for part in (stack[:1], stack[1:]) if part]
    return stacks

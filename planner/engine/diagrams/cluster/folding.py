"""Folds nodes into stacks when there are more of them than the drawing has columns."""

from collections.abc import Callable, Hashable, Sequence

from planner.engine.core.grouping import by_key
from planner.engine.schema import Node

Stack = tuple[Node, ...]
Traits = tuple[Hashable, ...]  # what sets a node apart, most important first
MIN_TRAITS = 2  # the first two traits, the site and the state, are never mixed in a stack


def fold_nodes(
    nodes: Sequence[Node],
    columns: int,
    *,
    alone: Callable[[Node], bool],
    traits: Callable[[Node], Traits],
) -> list[Stack]:
    """Return the nodes as stacks in plan order, using no more than ``columns`` if possible.

    A node that must be ``alone`` gets its own column. The others share a stack if they have the
    same ``traits``.
    """
    if len(nodes) <= columns:
        return [(node,) for node in nodes]
    stacks: list[Stack] = [(node,) for node in nodes if alone(node)]
    free_columns = columns - len(stacks)
    stackable = [(node, traits(node)) for node in nodes if not alone(node)]
    if stackable:
        stacks += _unfold(_stack_by_traits(stackable, free_columns), free_columns)
    order = {node.name: index for index, node in enumerate(nodes)}
    return sorted(stacks, key=lambda stack: order[stack[0].name])


def _stack_by_traits(nodes: list[tuple[Node, Traits]], columns: int) -> list[Stack]:
    """Stack nodes with equal traits. While there are too many stacks, ignore the last trait."""
    trait_count = max(len(traits) for _, traits in nodes)
    while True:
        groups = by_key((traits[:trait_count], node) for node, traits in nodes)
        if len(groups) <= columns or trait_count <= MIN_TRAITS:
            return [tuple(group) for group in groups.values()]
        trait_count -= 1


def _unfold(stacks: list[Stack], columns: int) -> list[Stack]:
    """Give the first node of each stack its own column, if there are enough columns.

    If there is only one stack, its last node gets a column too.
    """
    if len(stacks) == 1 and columns >= 3 and len(stacks[0]) >= 3:
        first, *middle, last = stacks[0]
        return [(first,), tuple(middle), (last,)]
    unfolded_stacks = []
    for stack in stacks:
        unfolded_stacks.append(stack[:1])
        if len(stack) > 1:
            unfolded_stacks.append(stack[1:])
    return unfolded_stacks if len(unfolded_stacks) <= columns else stacks

"""Finds the switch stacks that may be single points of failure, from the cabling alone.

Every other stack has a detour around it, so its failure does not have to be simulated.
"""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.failures.network_links import switch_cabling
from planner.engine.analysis.failures.wiring import CableEnd, NodeWiring, wiring_by_kind
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan


@once_per_plan
def critical_stacks(plan: Plan) -> frozenset[str]:
    """Return the switch stacks that may be the only route for a node or for another switch."""
    stacks = set(_critical_for_links(plan))
    cabling = switch_cabling(plan)
    for uplinked_stacks in (*cabling.exits.values(), *cabling.assumed_exits.values()):
        if len(uplinked_stacks) == 1:
            stacks |= uplinked_stacks
    for wiring in wiring_by_kind(plan).values():
        stacks |= _critical_for_node(wiring)
    return frozenset(stacks)


def _critical_for_node(wiring: NodeWiring) -> set[str]:
    """Return the stacks that are on all of a node's paths to some network or array."""
    # The stack of any port for a VM's dedicated NIC or virtual SAN counts too.
    stacks = {end.switch for _, end in (*wiring.nics, *wiring.sans)}
    for _, ends in (*wiring.uplinks, *wiring.networks):
        stacks.add(_only_stack(ends))
    for array in wiring.arrays:
        # A path needs the stack at the array's end, and the node's stack if it has only one.
        stacks_by_path = [{path.switch, _only_stack(path.ends)} for path in array.paths]
        if stacks_by_path:
            stacks |= set.intersection(*stacks_by_path)
    return {stack for stack in stacks if stack}


def _only_stack(ends: Iterable[CableEnd]) -> str | None:
    """Return the stack that all of these ports are cabled to, if there is one."""
    stacks = {end.switch for end in ends}
    return stacks.pop() if len(stacks) == 1 else None


def _critical_for_links(plan: Plan) -> Iterator[str]:
    """Yield the stacks that are on the only path between other stacks."""
    neighbors: dict[str, set[str]] = {}
    for stack, other in switch_cabling(plan).links:
        neighbors.setdefault(stack, set()).add(other)
        neighbors.setdefault(other, set()).add(stack)
    for stack in neighbors:
        if _separates_neighbors(stack, neighbors):
            yield stack


def _separates_neighbors(failed_stack: str, neighbors: dict[str, set[str]]) -> bool:
    """Return whether a search from one neighbor of a failed stack misses any of the others."""
    unreached = set(neighbors[failed_stack])
    visited = {failed_stack}
    frontier = {unreached.pop()}
    while frontier and unreached:
        visited |= frontier
        unreached -= frontier
        frontier = {neighbor for stack in frontier for neighbor in neighbors[stack]} - visited
    return bool(unreached)

"""Node helpers for rules: sites, possible owners, and the nodes that remain after failures."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import vms_by_owners
from planner.engine.schema import Node, Vm


def has_nodes_and_vms(plan: Plan) -> bool:
    return bool(plan.nodes) and bool(plan.vms)


def nodes_left(plan: Plan) -> int:
    """Return how many nodes remain after the number of failures that the plan must tolerate."""
    return max(0, len(plan.nodes) - plan.capacity.node_failures_to_tolerate)


def owner_nodes(plan: Plan, names: tuple[str, ...]) -> tuple[Node, ...]:
    """Return the nodes in a VM's list of possible owners. An empty list allows all nodes."""
    return tuple(plan.node_by_name[name.casefold()] for name in names) or plan.nodes


@dataclass(frozen=True, slots=True)
class OwnerSizes:
    """The capacity of the nodes that a VM can run on, in one resource such as memory.

    ``largest`` is the capacity of the largest possible owner. ``largest_remaining`` is the largest
    capacity that remains if the node failures to tolerate hit the largest owners, or ``None`` if no
    owner remains. ``undecided`` lists the owners whose capacity is not set.
    """

    largest: float
    largest_remaining: float | None
    undecided: tuple[Node, ...]


def owners_by_size(
    plan: Plan, size_of: Callable[[Node], float | None]
) -> Iterator[tuple[OwnerSizes, list[Vm]]]:
    """Yield (``OwnerSizes``, VMs) for each group of VMs that have the same possible owners.

    ``size_of`` returns the node capacity to compare, such as its memory, or ``None`` if that is not
    set.
    """
    sizes = {node.name: size_of(node) for node in plan.nodes}
    failures = plan.capacity.node_failures_to_tolerate
    for names, vms in vms_by_owners(plan).items():
        nodes = owner_nodes(plan, names)
        largest_first = sorted((sizes[node.name] or 0 for node in nodes), reverse=True)
        largest_remaining = largest_first[failures] if failures < len(largest_first) else None
        undecided = tuple(node for node in nodes if sizes[node.name] is None)
        yield OwnerSizes(largest_first[0], largest_remaining, undecided), vms


def is_stretched(plan: Plan) -> bool:
    """Return whether the plan has more than one site, not counting witness-only sites."""
    return sum(not site.witness_only for site in plan.sites) > 1

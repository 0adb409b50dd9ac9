"""The links between switches that a network or SAN fabric needs, but that the plan omits."""

from collections.abc import Iterable, Iterator

from planner.analysis.connections.cable_counts import (
    CableKind,
    Medium,
)
from planner.analysis.connections.joining_links import joining_links
from planner.analysis.connections.port_speeds import switch_speed
from planner.analysis.connections.switch_networks import (
    lacks_link,
    linked_groups,
    switches_by_network,
)
from planner.core.caching import once_per_plan
from planner.core.grouping import by_key
from planner.core.plan import Plan

CABLES_PER_LINK = 2


@once_per_plan
def omitted_links(plan: Plan) -> dict[tuple[str, ...], CableKind]:
    """Return the kind of cable for each pair of switches to join, unless the client owns both."""
    owned_switches = {switch.name for switch in plan.switches if switch.owned}
    kind_by_pair = {}
    for medium, names in _switches_to_join(plan):
        for pair, purpose in joining_links(plan, names):
            if not owned_switches.issuperset(pair):
                kind_by_pair[pair] = CableKind(purpose, medium, switch_speed(plan, pair))
    return {pair: kind_by_pair[pair] for pair in sorted(kind_by_pair)}


def _switches_to_join(plan: Plan) -> Iterator[tuple[Medium, Iterable[str]]]:
    """Yield the medium and the names of each set of switches that lacks links."""
    unlinked_sets = {
        switches_by_network(plan)[network.name]
        for network in plan.networks
        if lacks_link(plan, network)
    }
    for names in unlinked_sets:
        is_part_of_larger_set = any(names < other for other in unlinked_sets)
        if not is_part_of_larger_set:
            yield "ethernet", names
    split_names = _switches_in_split_fabrics(plan)
    switches = (switch for switch in plan.switches if switch.name in split_names)
    fabrics = by_key(((switch.fabric or "").casefold(), switch.name) for switch in switches)
    for members in fabrics.values():
        yield "fibre_channel", members


def _switches_in_split_fabrics(plan: Plan) -> set[str]:
    """Return the switches of each SAN fabric that the plan's links do not hold together."""
    fabrics = by_key(
        (switch.fabric.casefold(), switch.name) for switch in plan.switches if switch.fabric
    )
    split_names: set[str] = set()
    for names in fabrics.values():
        reachable_from_first = linked_groups(plan)[names[0]]
        if any(name not in reachable_from_first for name in names):
            split_names.update(names)
    return split_names

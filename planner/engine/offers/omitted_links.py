"""The links between switches that a network or SAN fabric needs, but that the plan omits."""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.connections.cable_counts import (
    CableKind,
    Medium,
)
from planner.engine.analysis.connections.joining_links import joining_links, split_fabrics
from planner.engine.analysis.connections.port_speeds import switch_speed
from planner.engine.analysis.connections.switch_networks import (
    lacks_link,
    switches_by_network,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan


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
    for members in split_fabrics(plan):
        yield "fibre_channel", members

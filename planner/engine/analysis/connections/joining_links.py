"""The links that would join switches which a plan leaves unconnected."""

from collections.abc import Iterable, Iterator
from itertools import pairwise

from planner.engine.analysis.connections.cable_counts import Purpose
from planner.engine.analysis.connections.switch_networks import linked_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan

CABLES_PER_LINK = 2


def split_fabrics(plan: Plan) -> Iterator[list[str]]:
    """Yield the switches of each SAN fabric that the plan's links do not hold together."""
    fabrics = by_key(
        (switch.fabric.casefold(), switch.name) for switch in plan.switches if switch.fabric
    )
    for names in fabrics.values():
        if len({linked_groups(plan)[name] for name in names}) > 1:
            yield names


def omitted_fabric_links(plan: Plan) -> list[tuple[str, str]]:
    """Return the pairs of switches that must be linked to complete their fabrics."""
    return [pair for names in split_fabrics(plan) for pair, _ in joining_links(plan, names)]


def joining_links(plan: Plan, names: Iterable[str]) -> Iterator[tuple[tuple[str, str], Purpose]]:
    """Yield the pairs of switches to link, first within each site and then between the sites.

    Sites with several switches get two links, so that no single switch connects them.
    """
    switches_by_site = by_key(
        ((plan.switch_by_name[name.casefold()].site or "").casefold(), name)
        for name in sorted(names)
    )
    first_site_switches = next(iter(switches_by_site.values()), [])
    connected_switches: set[str] = set()
    for switches in switches_by_site.values():
        # Switches that are already linked to each other need only one link to the rest.
        switches_by_group = by_key((linked_groups(plan)[name], name) for name in switches)
        representatives = [members[-1] for members in switches_by_group.values()]
        for pair in pairwise(representatives):
            yield pair, "link"

        reachable_switches = {name for group in switches_by_group for name in group}
        reaches_earlier_site = bool(reachable_switches & connected_switches)
        if switches is not first_site_switches and not reaches_earlier_site:
            first_link = (first_site_switches[0], switches[0])
            second_link = (first_site_switches[-1], switches[-1])
            yield first_link, "site_link"
            if second_link != first_link:
                yield second_link, "site_link"
        connected_switches |= reachable_switches

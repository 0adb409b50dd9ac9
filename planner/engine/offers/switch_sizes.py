"""Sizes a new switch for its cables, and for those of the switch that it backs up."""

import math
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.connections.cable_counts import (
    CableKind,
    cable_kinds,
    switch_port_counts,
)
from planner.engine.analysis.connections.joining_links import CABLES_PER_LINK
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.connections.switch_networks import linked_groups
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.link_speeds import ports_on
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.offers.omitted_links import omitted_links
from planner.engine.schema import Switch


class SwitchSize(NamedTuple):
    """A usual number of ports, and the speed of each cable that is known, in Gbit/s."""

    ports: int
    speeds: frozenset[float]


def port_counts(plan: Plan, switch: Switch) -> Counter[CableKind]:
    """Count the cables that end at a switch, including the links that the plan omits."""
    counts = Counter(switch_port_counts(plan, switch))
    for pair, kind in omitted_links(plan).items():
        if switch.name in pair:
            counts[CableKind(kind.purpose, None)] += CABLES_PER_LINK
    return counts


def least_size(plan: Plan, switch: Switch, spare_ports: int = 0) -> SwitchSize | None:
    """Return what a switch needs for its own cables, or None if no node uses it."""
    if not ports_on(plan, switch):
        return None
    needed = port_counts(plan, switch).total() + spare_ports
    return SwitchSize(_standard_port_count(needed), frozenset(filter(None, _speeds(plan, switch))))


def own_size(plan: Plan, switch: Switch) -> SwitchSize | None:
    """Keep a port free for an uplink, unless the switch has one."""
    return least_size(plan, switch, spare_ports=0 if switch.uplink_cables else 1)


def ordered_size(plan: Plan, switch: Switch) -> SwitchSize | None:
    """Return a size that suits both switches of a pair, so that they are one product."""
    own = own_size(plan, switch)
    partner = _partners(plan).get(switch.name)
    other = own_size(plan, partner) if partner else None
    if own is None or other is None:
        return own or other
    return SwitchSize(max(own.ports, other.ports), own.speeds | other.speeds)


def _speeds(plan: Plan, switch: Switch) -> Iterator[float | None]:
    for port, kind in cable_kinds(plan):
        if kind.purpose not in ("stack", "site_link") and port.ends_at(switch):
            yield port_speed(plan, port)
    for pair, kind in omitted_links(plan).items():
        if switch.name in pair and kind.purpose == "link":
            yield kind.speed_gbps


@once_per_plan
def _partners(plan: Plan) -> dict[str, Switch]:
    """Pair the two new switches of a site that are linked, or that are both linked to no other."""

    def role(switch: Switch) -> tuple[object, ...]:
        site = (switch.site or "").casefold()
        linked = (plan.switch_by_name[name.casefold()] for name in linked_groups(plan)[switch.name])
        neighbors = frozenset(other.name for other in linked if other.site == switch.site)
        return switch.kind, site, neighbors if len(neighbors) > 1 else None

    partners: dict[str, Switch] = {}
    for switches in by_key((role(switch), switch) for switch in plan.switches).values():
        if len(switches) == 2 and not any(is_client_hardware(plan, switch) for switch in switches):
            first, second = switches
            partners |= {first.name: second, second.name: first}
    return partners


def _standard_port_count(needed: int) -> int:
    """Return the smallest common switch port count that has the ``needed`` ports.

    Rounding up keeps a price valid until the design needs a larger switch.
    """
    for size in (8, 24):
        if needed <= size:
            return size
    return 48 * math.ceil(needed / 48)

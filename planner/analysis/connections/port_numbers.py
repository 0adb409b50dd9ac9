"""Lists the ports in use on each switch, and suggests a number where the plan has none."""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import count
from typing import NamedTuple

from planner.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.analysis.connections.switch_links import SwitchLink, switch_links
from planner.core.caching import once_per_plan
from planner.core.grouping import by_key
from planner.core.name_ranges import natural_sorted
from planner.core.paths import part_at, replace_at
from planner.core.plan import Plan
from planner.schema import Node, Switch

NUMBERED = re.compile(r"(.*?)(\d{1,9})")


class SwitchPort(NamedTuple):
    """A port of a switch. The partitions of a NIC, or a NIC and a BMC, are ``ends`` of one cable.

    A stacking cable has its own socket, so its ``number`` is empty.
    """

    number: str
    is_suggested: bool
    ends: tuple[CabledPort, ...]


@once_per_plan
def ports_by_switch(plan: Plan) -> Mapping[str, tuple[SwitchPort, ...]]:
    """Map each switch's name to its ports, in order. A link appears on both of its switches."""
    found = {}
    for switch in plan.switches:
        cables = by_key(
            (each.socket, each)
            for each in cabled_ports(plan)
            if each.device is switch or (each.switch or "").casefold() == switch.name.casefold()
        )
        ports = by_key((each.number, each) for each in _number(plan, list(cables.values())))
        found[switch.name] = tuple(each for key in natural_sorted(ports) for each in ports[key])
    return found


def link_of(plan: Plan, port: CabledPort) -> SwitchLink | None:
    """Return the link between two switches that a cable belongs to, if any."""
    links = switch_links(plan) if isinstance(port.device, Switch) else ()
    return next((e for e in links if (e.a, e.b) == (port.device.name, port.switch)), None)


def _number(plan: Plan, cables: Sequence[Sequence[CabledPort]]) -> Iterator[SwitchPort]:
    stated = [next((e.switch_port for e in ends if e.switch_port), "") for ends in cables]
    series = list(filter(None, map(NUMBERED.fullmatch, stated)))
    prefix, taken = series[0][1] if series else "", {int(each[2]) for each in series}
    free = (f"{prefix}{number}" for number in count(1) if number not in taken)
    for number, ends in zip(stated, cables, strict=True):
        link = link_of(plan, ends[0])
        is_open = not number and not (link and link.stacked)
        yield SwitchPort(next(free) if is_open else number, is_open, tuple(ends))


def with_port_numbers(plan: Plan) -> Plan:
    """Return the plan with the suggested switch ports of its nodes and arrays filled in."""
    suggested = [e for ports in ports_by_switch(plan).values() for e in ports if e.is_suggested]
    for number, _, ends in suggested:
        for end in (each for each in ends if not isinstance(each.device, Switch)):
            is_bmc = isinstance(part_at(plan, end.place), Node)
            field = "management_switch_port" if is_bmc else "switch_port"
            plan = replace_at(plan, (*end.place, field), number)
    return plan

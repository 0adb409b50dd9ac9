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
    switch_ports = {}
    for switch in plan.switches:
        cables = by_key(
            (port.socket, port)
            for port in cabled_ports(plan)
            if port.device is switch or (port.switch or "").casefold() == switch.name.casefold()
        )
        ports = by_key(
            (switch_port.number, switch_port)
            for switch_port in _number(plan, list(cables.values()))
        )
        switch_ports[switch.name] = tuple(
            switch_port for key in natural_sorted(ports) for switch_port in ports[key]
        )
    return switch_ports


def link_of(plan: Plan, port: CabledPort) -> SwitchLink | None:
    """Return the link between two switches that a cable belongs to, if any."""
    links = switch_links(plan) if isinstance(port.device, Switch) else ()
    return next(
        (link for link in links if (link.a, link.b) == (port.device.name, port.switch)), None
    )


def _number(plan: Plan, cables: Sequence[Sequence[CabledPort]]) -> Iterator[SwitchPort]:
    stated = [
        next((cabled_port.switch_port for cabled_port in ends if cabled_port.switch_port), "")
        for ends in cables
    ]
    series = list(filter(None, map(NUMBERED.fullmatch, stated)))
    prefix, used_numbers = series[0][1] if series else "", {int(match[2]) for match in series}
    free = (f"{prefix}{number}" for number in count(1) if number not in used_numbers)
    for number, ends in zip(stated, cables, strict=True):
        link = link_of(plan, ends[0])
        is_open = not number and not (link and link.stacked)
        yield SwitchPort(next(free) if is_open else number, is_open, tuple(ends))


def with_port_numbers(plan: Plan) -> Plan:
    """Return the plan with the suggested switch ports of its nodes and arrays filled in."""
    suggested = [
        port for ports in ports_by_switch(plan).values() for port in ports if port.is_suggested
    ]
    for number, _, ends in suggested:
        for end in (
            cabled_port for cabled_port in ends if not isinstance(cabled_port.device, Switch)
        ):
            is_bmc = isinstance(part_at(plan, end.place), Node)
            field = "management_switch_port" if is_bmc else "switch_port"
            plan = replace_at(plan, (*end.place, field), number)
    return plan

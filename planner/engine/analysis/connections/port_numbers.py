"""Lists the ports in use on each switch, and suggests a number where the plan has none."""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import count
from typing import NamedTuple

from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, renamed_baseline
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.schema import Node, Switch

PORT_NUMBER = re.compile(r"(?P<prefix>.*?)(?P<number>\d{1,9})")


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
    return {switch.name: tuple(_ports_in_order(plan, switch)) for switch in plan.switches}


def ports_today(plan: Plan, switch: Switch) -> tuple[SwitchPort, ...]:
    """Return the ports that a change's baseline uses on one of the switches that it keeps."""
    if existing_device(plan, switch) is None:
        return ()
    return ports_by_switch(renamed_baseline(plan))[switch.name]


def _ports_in_order(plan: Plan, switch: Switch) -> Iterator[SwitchPort]:
    cables = by_key((end.socket, end) for end in cabled_ports(plan) if end.ends_at(switch))
    ports = _number_cables(plan, switch, list(cables.values()))
    ports_by_number = by_key((port.number, port) for port in ports)
    for number in natural_sorted(ports_by_number):
        yield from ports_by_number[number]


def link_of(plan: Plan, port: CabledPort) -> SwitchLink | None:
    """Return the link between two switches that a cable belongs to, if any."""
    if isinstance(port.device, Switch):
        for link in switch_links(plan):
            if link.a == port.device.name and link.b == port.switch:
                return link
    return None


def _number_cables(
    plan: Plan, switch: Switch, cables: Sequence[Sequence[CabledPort]]
) -> Iterator[SwitchPort]:
    """Yield a switch port for each cable, with its entered number or the next free one.

    In a change, a cable keeps the number that its baseline suggests, and new ones avoid those.
    """
    numbers_today = {port.ends[0].subject: port.number for port in ports_today(plan, switch)}
    entered_numbers = [_entered_number(ends) for ends in cables]
    free_numbers = _free_numbers([*entered_numbers, *numbers_today.values()])
    for number, ends in zip(entered_numbers, cables, strict=True):
        link = link_of(plan, ends[0])
        if number or (link and link.stacked):
            yield SwitchPort(number, is_suggested=False, ends=tuple(ends))
        else:
            suggestion = numbers_today.get(ends[0].subject)
            if not suggestion or suggestion in entered_numbers:
                suggestion = next(free_numbers)
            yield SwitchPort(suggestion, is_suggested=True, ends=tuple(ends))


def _entered_number(ends: Sequence[CabledPort]) -> str:
    return next((end.switch_port for end in ends if end.switch_port), "")


def _free_numbers(entered_numbers: Sequence[str]) -> Iterator[str]:
    """Yield the unused port numbers with the prefix of the first entered one, such as ``Eth1/``."""
    matches = [match for match in map(PORT_NUMBER.fullmatch, entered_numbers) if match]
    prefix = matches[0]["prefix"] if matches else ""
    used_numbers = {int(match["number"]) for match in matches}
    for number in count(1):
        if number not in used_numbers:
            yield f"{prefix}{number}"


def with_port_numbers(plan: Plan) -> Plan:
    """Return the plan with the suggested switch ports of its nodes and arrays filled in."""
    all_ports = [port for ports in ports_by_switch(plan).values() for port in ports]
    for port in all_ports:
        for end in port.ends:
            if port.is_suggested and not isinstance(end.device, Switch):
                is_bmc = isinstance(part_at(plan, end.place), Node)
                field = "management_switch_port" if is_bmc else "switch_port"
                plan = replace_at(plan, (*end.place, field), port.number)
    return plan

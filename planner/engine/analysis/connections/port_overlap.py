"""Counts the ports that a kept switch needs for a change, before any are freed."""

from typing import NamedTuple

from planner.engine.analysis.connections.port_numbers import ports_by_switch, ports_today
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.core.plan import Plan
from planner.engine.schema import Switch


class PortOverlap(NamedTuple):
    in_use: int
    added: int
    added_gbps: tuple[float, ...]  # the distinct speeds, as far as they are known
    afterward: int

    @property
    def total(self) -> int:
        return self.in_use + self.added


def port_overlap(plan: Plan, switch: Switch) -> PortOverlap | None:
    """Return None unless the switch is kept, and gets cables on ports that are unused today."""
    today = [port for port in ports_today(plan, switch) if port.number]
    planned = [port for port in ports_by_switch(plan)[switch.name] if port.number]
    cables = {port.ends[0].subject for port in today}
    # Another port of the same device can take a cable over, but another device cannot.
    sockets = {(port.ends[0].device.name, port.number) for port in today}
    added = []
    for port in planned:
        end = port.ends[0]
        if end.subject not in cables and (end.device.name, port.number) not in sockets:
            added.append(end)
    if not (today and added):
        return None
    speeds = {port_speed(plan, end) for end in added}
    return PortOverlap(len(today), len(added), tuple(sorted(filter(None, speeds))), len(planned))

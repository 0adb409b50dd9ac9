"""Compares the switch ports of a cluster before and after a change."""

from planner.engine.analysis.connections.port_numbers import ports_by_switch, with_port_numbers
from planner.engine.core.paths import parts_at
from planner.engine.designer.networks.port_patterns import PORTS


def printed_ports(plan):
    """Return the switch and port that the build plan gives for each port of a node or an array."""
    numbered = with_port_numbers(plan)
    return {
        at: (port.switch, port.switch_port)
        for pattern in PORTS
        for at, port in parts_at(numbered, pattern)
        if port.switch
    }


def assert_switch_ports_are_respected(before, after):
    today, planned = printed_ports(before), printed_ports(after)
    in_use = {
        (switch, port.number) for switch, ports in ports_by_switch(before).items() for port in ports
    }
    assert len(set(planned.values())) == len(planned)
    for at, (switch, number) in planned.items():
        if at in today and today[at][0] == switch:
            assert number == today[at][1], at
        else:
            assert (switch, number) not in in_use, at

"""Gives switch ports to the cables that the recommended changes add or move.

The changes are made one node at a time, so a port that they will free may still carry traffic.
"""

from collections import defaultdict
from dataclasses import replace

from planner.analysis.connections.cabled_ports import cabled_ports
from planner.analysis.connections.port_numbers import ports_by_switch, with_port_numbers
from planner.core.name_series import next_name
from planner.core.paths import Names, map_parts, parts_at
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes
from planner.designer.stages.cables import PORTS
from planner.schema import ArrayPort, Hba, Nic

Port = Nic | Hba | ArrayPort


def with_switch_ports(today: Plan, plan: Plan) -> Plan:
    """Return the changed plan with no cable on a switch port that another one uses ``today``.

    A cable that stays on its switch keeps its port. This includes the ports that only today's build
    plan gives, which would otherwise shift into the gaps.
    """
    cables_today = _cables(today)
    records_ports = any(port.switch_port for port in cables_today.values())
    if not records_ports or _ends(_cables(plan)) == _ends(cables_today):
        return plan
    printed = _cables(with_port_numbers(today))
    taken_ports = _taken_ports(today, plan)

    def numbered(port_path: Names, port: Port) -> Port:
        if port_path in printed and printed[port_path].switch == port.switch:
            return replace(port, switch_port=printed[port_path].switch_port)
        if not port.switch or port.switch_port:
            return port
        numbers = taken_ports[port.switch]
        numbers.append(next_name(numbers[0] if numbers else "0", numbers))
        return replace(port, switch_port=numbers[-1])

    changed = plan
    for pattern in PORTS:
        changed = map_parts(changed, pattern, numbered)
    return assume_changes(plan, changed)


def _cables(plan: Plan) -> dict[Names, Port]:
    return {
        port_path: port
        for pattern in PORTS
        for port_path, port in parts_at(plan, pattern)
        if port.switch
    }


def _ends(cables: dict[Names, Port]) -> dict[Names, tuple[str | None, str | None]]:
    return {port_path: (port.switch, port.switch_port) for port_path, port in cables.items()}


def _taken_ports(today: Plan, plan: Plan) -> defaultdict[str, list[str]]:
    """Return each switch's ports that are in use today, or that an earlier change has assigned."""
    taken_ports = defaultdict[str, list[str]](list)
    for cable in cabled_ports(plan):
        if cable.switch and cable.switch_port:
            taken_ports[cable.switch].append(cable.switch_port)
    for switch, ports in ports_by_switch(today).items():
        taken_ports[switch] += [port.number for port in ports if port.number]
    return taken_ports

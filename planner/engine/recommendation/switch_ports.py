"""Gives switch ports to the cables that the recommended changes add or move.

The changes are made one node at a time, so a port that they will free may still carry traffic.
"""

from collections import defaultdict
from dataclasses import replace

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.port_numbers import ports_by_switch, with_port_numbers
from planner.engine.core.paths import Names, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.networks.port_patterns import PORTS
from planner.engine.schema import ArrayPort, Hba, Nic

Port = Nic | Hba | ArrayPort


def with_switch_ports(original: Plan, plan: Plan) -> Plan:
    """Return the changed plan with no cable on a switch port that another one originally used.

    A cable that stays on its switch keeps its number. If the plan stores none for it, the build
    plan prints a suggested one. That number is now stored, because the suggestion could otherwise
    change when a neighboring cable moves away.
    """
    original_ports = _ports_on_switches(original)
    if not any(port.switch_port for port in original_ports.values()):
        return plan
    if _switch_ends(_ports_on_switches(plan)) == _switch_ends(original_ports):
        return plan
    printed_ports = _ports_on_switches(with_port_numbers(original))
    numbers_by_switch = _numbers_in_use(original, plan)

    def with_number(port_path: Names, port: Port) -> Port:
        printed_port = printed_ports.get(port_path)
        if printed_port and printed_port.switch == port.switch:
            return replace(port, switch_port=printed_port.switch_port)
        if not port.switch or port.switch_port:
            return port
        used_numbers = numbers_by_switch[port.switch]
        # Continue the switch's series, such as "Eth1/1", or else start at 1.
        number = next_name(used_numbers[0] if used_numbers else "0", used_numbers)
        used_numbers.append(number)
        return replace(port, switch_port=number)

    numbered_plan = plan
    for pattern in PORTS:
        numbered_plan = map_parts(numbered_plan, pattern, with_number)
    return assume_changes(plan, numbered_plan)


def _ports_on_switches(plan: Plan) -> dict[Names, Port]:
    return {
        port_path: port
        for pattern in PORTS
        for port_path, port in parts_at(plan, pattern)
        if port.switch
    }


def _switch_ends(ports: dict[Names, Port]) -> dict[Names, tuple[str | None, str | None]]:
    return {port_path: (port.switch, port.switch_port) for port_path, port in ports.items()}


def _numbers_in_use(original: Plan, plan: Plan) -> defaultdict[str, list[str]]:
    """Return each switch's ports that the original plan uses, or an earlier change assigned."""
    taken_ports = defaultdict[str, list[str]](list)
    for cable in cabled_ports(plan):
        if cable.switch and cable.switch_port:
            taken_ports[cable.switch].append(cable.switch_port)
    for switch, ports in ports_by_switch(original).items():
        taken_ports[switch] += [port.number for port in ports if port.number]
    return taken_ports

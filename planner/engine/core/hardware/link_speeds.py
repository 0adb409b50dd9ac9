"""The speed of a link to a switch, which is that of its slower end."""

from dataclasses import replace

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.schema import Hba, Nic, Switch


@once_per_plan
def switch_port_speeds(plan: Plan) -> dict[str, float]:
    """Return the known speeds by case-folded name. A new switch without one suits its links."""
    speeds = {}
    for switch in plan.switches:
        speed_gbps = switch.ordered_speed_gbps
        if switch.port_speed_gbps and is_client_hardware(plan, switch):
            speed_gbps = switch.port_speed_gbps
        if speed_gbps:
            speeds[switch.name.casefold()] = speed_gbps
    return speeds


def ports_on(plan: Plan, switch: Switch) -> list[Nic | Hba]:
    name = switch.name.casefold()
    adapters = (port for node in plan.nodes for port in ports(node))
    return [port for port in adapters if (port.switch or "").casefold() == name]


def limiting_speed(plan: Plan, switch: Switch) -> float | None:
    """Return a switch's speed if it slows down any adapter. A partner switch must then match it."""
    if any(link_gbps(plan, port) != port.speed_gbps for port in ports_on(plan, switch)):
        return switch_port_speeds(plan)[switch.name.casefold()]
    return None


def suitable_model(plan: Plan, switch: Switch) -> str | None:
    """Return a switch's model, unless it is new and the client's own shows that it is too slow."""
    if not switch.model or is_client_hardware(plan, switch):
        return switch.model
    needed_gbps = max((link_gbps(plan, port) or 0 for port in ports_on(plan, switch)), default=0)
    today = plan.baseline or plan
    for other in today.switches:
        is_too_slow = other.port_speed_gbps and other.port_speed_gbps < needed_gbps
        if is_too_slow and other.model == switch.model and is_client_hardware(today, other):
            return None
    return switch.model


def limit_to_switch(plan: Plan, speed_gbps: float | None, switch: str | None) -> float | None:
    if not (speed_gbps and switch):
        return speed_gbps
    return min(speed_gbps, switch_port_speeds(plan).get(switch.casefold(), speed_gbps))


def link_gbps(plan: Plan, port: Nic | Hba) -> float | None:
    return limit_to_switch(plan, port.speed_gbps, port.switch)


def at_link_speeds(plan: Plan) -> Plan:
    """Return the plan with each NIC at the speed of its link. The result is not for saving."""
    return _with_slowed_nics(plan) if switch_port_speeds(plan) else plan


@once_per_plan
def _with_slowed_nics(plan: Plan) -> Plan:
    def slow_down(_: Names, nic: Nic) -> Nic:
        return replace(nic, speed_gbps=link_gbps(plan, nic))

    return map_parts(plan, "nodes/*/nics/*", slow_down)

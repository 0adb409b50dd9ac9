"""Finds and records what a cluster report cannot see: the switches behind the nodes' ports."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Literal, NamedTuple

from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.traffic_classes import ROCE
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.schema import ArrayPort, Hba, Nic, Node, Switch

SwitchKind = Literal["ethernet", "fibre_channel"]
PORTS_QUESTION = "Which switch does each port connect to?"
JUMBO_QUESTION = "Do the switches allow jumbo frames?"
DCB_QUESTION = "Do the switches use DCB for RoCE?"
STANDARD_MTU = 1500
LARGEST_STANDARD_FRAME = 1514  # Some drivers count the Ethernet header.


class PortName(NamedTuple):
    """A port that has the same name on every node."""

    kind: SwitchKind
    name: str


def ports_without_switch(plan: Plan) -> list[PortName]:
    names = (
        _name_of(port)
        for node in plan.nodes
        for port in _ports_in_use(plan, node)
        if _is_open(port)
    )
    return list(dict.fromkeys(names))


def with_cabling(plan: Plan, switch_by_port: Mapping[PortName, str | None]) -> Plan:
    """Connect the open ports on every node, adding their switches. None means a direct cable."""
    switches = dict(plan.switch_by_name)
    for port, name in switch_by_port.items():
        if name:
            switches.setdefault(name.casefold(), Switch(name=name, kind=port.kind, owned=True))

    def connect(_names: Names, port: Nic | Hba) -> Nic | Hba:
        if not _is_open(port) or _name_of(port) not in switch_by_port:
            return port
        name = switch_by_port[_name_of(port)]
        return replace(port, switch=name) if name else replace(port, direct_cable=True)

    plan = replace(plan, switches=tuple(switches.values()))
    for pattern in ("nodes/*/nics/*", "nodes/*/hbas/*"):
        plan = map_parts(plan, pattern, connect)
    return _with_array_ports_connected(plan) if switch_by_port else plan


def switch_questions(plan: Plan) -> list[str]:
    """Return the questions about the switches that are still open."""
    open_parts = {
        PORTS_QUESTION: ports_without_switch(plan),
        JUMBO_QUESTION: unchecked_jumbo_nics(plan),
        DCB_QUESTION: unchecked_roce_nics(plan),
    }
    return [question for question, parts in open_parts.items() if parts]


def unchecked_jumbo_nics(plan: Plan) -> list[Nic]:
    nics = []
    for connection in plan.connections:
        if (connection.network.mtu or 0) > LARGEST_STANDARD_FRAME:
            nics += [nic for nic in connection.nics if _switch_lacks(plan, nic, "max_mtu")]
    return nics


def unchecked_roce_nics(plan: Plan) -> list[Nic]:
    nics = (nic for connection in plan.connections for nic in connection.nics)
    return [nic for nic in nics if nic.rdma in ROCE and _switch_lacks(plan, nic, "dcb")]


def with_jumbo_frames(plan: Plan, *, are_allowed: bool) -> Plan:
    nics = unchecked_jumbo_nics(plan)
    needed_mtu = max((network.mtu or 0 for network in plan.networks), default=STANDARD_MTU)
    return _with_switch_value(plan, nics, "max_mtu", needed_mtu if are_allowed else STANDARD_MTU)


def with_dcb(plan: Plan, *, is_used: bool) -> Plan:
    return _with_switch_value(plan, unchecked_roce_nics(plan), "dcb", is_used)


def _with_switch_value(plan: Plan, nics: list[Nic], field: str, value: object) -> Plan:
    values: dict[Names, object] = {
        ("switches", nic.switch, field): value for nic in nics if nic.switch
    }
    return map_parts(plan, f"switches/*/{field}", values.get)


def _with_array_ports_connected(plan: Plan) -> Plan:
    """Put an array port on its network's switch, if the nodes use only one for that network."""

    def connect(_names: Names, port: ArrayPort) -> ArrayPort:
        connections = plan.connections_by_network.get((port.network or "").casefold(), ())
        switches = {nic.switch for connection in connections for nic in connection.nics}
        if port.switch or port.switch_port or len(switches) != 1:
            return port
        return replace(port, switch=switches.pop())

    return map_parts(plan, "storage/arrays/*/ports/*", connect)


def _switch_lacks(plan: Plan, nic: Nic, field: str) -> bool:
    switch = plan.switch_by_name.get((nic.switch or "").casefold())
    return not is_direct(nic) if switch is None else getattr(switch, field) is None


def _ports_in_use(plan: Plan, node: Node) -> Iterator[Nic | Hba]:
    connections = plan.connections_by_node[node.name.casefold()]
    names = {nic.name for connection in connections for nic in connection.nics}
    uplinks = {virtual_switch.via for virtual_switch in plan.virtual_switches}
    yield from (nic for nic in node.nics if nic.team or nic.name in names | uplinks)
    if plan.has_storage("fibre_channel"):
        yield from (hba for hba in node.hbas if hba.kind == "fibre_channel")


def _is_open(port: Nic | Hba) -> bool:
    return port.switch is None and not is_direct(port)


def _name_of(port: Nic | Hba) -> PortName:
    return PortName("ethernet" if isinstance(port, Nic) else "fibre_channel", port.name)

"""Layouts for servers with gigabit ports beside faster ones, with the VMs on the fast ones."""

from dataclasses import replace

from planner.engine.analysis.network_layout import Variant
from planner.engine.analysis.network_layout.nics import nics_in_use, slots
from planner.engine.analysis.network_layout.suggestion import suggest_wiring
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.schema import Interface, Nic, Node


def slow_ports(plan: Plan) -> list[str]:
    return [slot.name for slot in slots(plan) if (slot.speed_gbps or 0) < FAST_GBPS]


def wired_on_fast_ports(plan: Plan, variant: Variant) -> Plan | None:
    """Suggest a layout that leaves the slow ports spare, or return None if too few are left."""
    slow_names = {name.casefold() for name in slow_ports(plan)}

    def remove_slow_nics(_: Names, nics: tuple[Nic, ...]) -> tuple[Nic, ...]:
        return tuple(nic for nic in nics if nic.name.casefold() not in slow_names)

    def restore_slow_nics(_: Names, node: Node) -> Node:
        fast_nics = {nic.name: nic for nic in node.nics}
        all_nics = plan.node_by_name[node.name.casefold()].nics
        return replace(node, nics=tuple(fast_nics.get(nic.name, nic) for nic in all_nics))

    layout = suggest_wiring(map_parts(plan, "nodes/*/nics", remove_slow_nics), variant)
    if layout is None:
        return None
    return map_parts(layout, "nodes/*", restore_slow_nics)


def with_heartbeat_on_slow_port(plan: Plan) -> Plan:
    """Move the heartbeat to a spare slow port, so that it does not fail with the fast card."""
    used_names = nics_in_use(plan)
    spare = [name for name in slow_ports(plan) if name.casefold() not in used_names]
    heartbeats = [network.name for network in plan.networks if network.purposes == ("cluster",)]
    if not (spare and heartbeats):
        return plan

    def move_heartbeat(_: Names, interface: Interface) -> Interface:
        return replace(interface, via=spare[0]) if interface.network == heartbeats[0] else interface

    return map_parts(plan, "nodes/*/interfaces/*", move_heartbeat)

"""Chooses the switch for each NIC, HBA and array port."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.network_layout.cables import (
    TO_CLIENTS,
    PortGroup,
    ethernet_switches,
    port_groups,
    switches_of,
    with_cables,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.array_types import has_port_failover
from planner.engine.core.hardware.standby import twin_ports, with_expected_standby
from planner.engine.core.paths import Names, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS, NICS, SWITCHES, WIRING
from planner.engine.designer.networks.wiring import duties, has_cable, unplug
from planner.engine.designer.stage import stage
from planner.engine.designer.stages import array_ports, cable_ends, kept_array
from planner.engine.designer.stages.storage import ARRAY_MODEL, IN_FABRIC, array_at, has_new_type
from planner.engine.designer.stages.switches import storage_switches, switch_names, with_twins
from planner.engine.schema import ArrayPort, Hba, Nic, Node, StorageArray


def _needs_switch(names: Names, port: Nic | Hba | ArrayPort, plan: Plan, edit: Edit) -> bool:
    """Return whether a port has no cable, and the designer may choose its switch."""
    if has_cable(port):
        return False
    # ``edit`` describes the plan as the user left it. If a switch was entered there but is empty
    # now, an earlier stage unplugged the cable along with the old layout.
    was_dropped_with_layout = edit.is_entered(*names, "switch")
    if edit.may_write(*names, "switch") or was_dropped_with_layout:
        return True
    # Otherwise, it needs one only if its switch was removed from the plan.
    former_switch = edit.former(*names, "switch")
    return bool(former_switch) and former_switch.casefold() not in plan.switch_by_name


@stage(
    reads=[f"{NICS}/switch", f"{NICS}/team", f"{NICS}/card", WIRING, "virtual_switches/*/via"],
    fills=[f"{NICS}/switch", f"{NICS}/switch_port"],
)
def cable_nics(plan: Plan, edit: Edit) -> Plan:
    if "cards" in edit.answers and _nic_names_per_card(plan) != _nic_names_per_card(edit.before):
        plan = unplug(plan, edit, NICS)

    def cable(_: Names, node: Node) -> Node:
        nic_names = _nics_to_cable(plan, edit, node)
        if not nic_names:
            return node
        return with_cables(plan, node, nic_names, partial(_switches_for_nics, plan, edit, node))

    return map_parts(plan, "nodes/*", cable)


def _nic_names_per_card(plan: Plan) -> list[list[str]]:
    nics = plan.nodes[0].nics if plan.nodes else ()
    return list(by_key((nic.card, nic.name) for nic in nics).values())


def _nics_to_cable(plan: Plan, edit: Edit, node: Node) -> set[str]:
    """Return the uncabled NICs that need a switch, or whose *duty* (team and networks) changed."""
    uncabled_nics = [nic for nic in node.nics if not has_cable(nic)]
    nic_names = {
        nic.name
        for nic in uncabled_nics
        if _needs_switch(("nodes", node.name, "nics", nic.name), nic, plan, edit)
    }
    if uncabled_nics and edit.designs(WIRING):
        former_node = edit.former("nodes", node.name)
        former_duties = duties(edit.before, former_node) if former_node else {}
        current_duties = duties(plan, node)
        for nic in uncabled_nics:
            if not nic.switch_port and current_duties.get(nic.name) != former_duties.get(nic.name):
                nic_names.add(nic.name)
    return nic_names


def _switches_for_nics(plan: Plan, edit: Edit, node: Node, group: PortGroup) -> Sequence[str]:
    """Return the switches that suit a NIC or a team, or all of them if none does."""
    switches = ethernet_switches(plan, node)
    dedicated_switches = set(with_twins(plan, storage_switches(plan)))
    if dedicated_switches and group.is_for_storage:
        suitable_switches = dedicated_switches
        if all(edit.is_entered(*names, "switch") for names, _ in _array_ports(plan, group)):
            to_array = _entered_array_switches(plan, edit, group).intersection(switches)
            suitable_switches = (dedicated_switches & to_array) or dedicated_switches
    elif dedicated_switches or "switches" in edit.answers:
        suitable_switches = set(switches) - dedicated_switches
    else:
        suitable_switches = _switches_with_same_traffic(plan, edit, node, group)
    return [switch for switch in switches if switch in suitable_switches] or switches


def _infer_switch_roles(plan: Plan, edit: Edit, node: Node) -> tuple[set[str], set[str]]:
    """Return the switches that lead to the clients, and those that carry storage traffic.

    A switch with uplinks leads to the clients. If some have none, the node's cables before the edit
    show what each switch is for. A switch can have both roles.
    """
    switches = set(ethernet_switches(plan, node))
    for_clients = {switch.name for switch in plan.switches if switch.uplink_cables}
    for_storage: set[str] = set()
    former_node = edit.former("nodes", node.name)
    if former_node and not for_clients.issuperset(switches):
        for former_group in port_groups(edit.before, former_node):
            former_switches = switches.intersection(nic.switch for nic in former_group.nics)
            if former_group.purposes & TO_CLIENTS:
                for_clients |= former_switches
            if former_group.is_for_storage:
                for_storage |= former_switches
    return for_clients, for_storage


def _switches_with_same_traffic(plan: Plan, edit: Edit, node: Node, group: PortGroup) -> set[str]:
    """Return the switches that already carry the kind of traffic that a NIC or a team has."""
    for_clients, for_storage = _infer_switch_roles(plan, edit, node)

    if group.purposes & TO_CLIENTS:
        return for_clients
    if not group.is_for_storage:
        only_for_storage = for_storage - for_clients
        return set(ethernet_switches(plan, node)) - only_for_storage
    if entered_array_switches := _entered_array_switches(plan, edit, group):
        return entered_array_switches
    is_redundant = len(for_storage) > 1
    return for_storage if is_redundant else for_storage | for_clients


def _entered_array_switches(plan: Plan, edit: Edit, group: PortGroup) -> set[str]:
    ports = _array_ports(plan, group)
    return {port.switch or "" for names, port in ports if edit.is_entered(*names, "switch")}


def _array_ports(plan: Plan, group: PortGroup) -> list[tuple[Names, ArrayPort]]:
    ports = parts_at(plan, ARRAY_PORTS)
    return [(names, port) for names, port in ports if port.network in group.networks]


@stage(
    reads=[*SWITCHES, "switches/*", "storage/type", f"{ARRAY_PORTS}/network", *ARRAY_MODEL],
    fills=[
        f"{HBAS}/switch",
        f"{HBAS}/switch_port",
        f"{ARRAY_PORTS}/switch",
        f"{ARRAY_PORTS}/switch_port",
    ],
)
def cable_storage(plan: Plan, edit: Edit) -> Plan:
    """Spread each node's HBAs and each controller's ports over the switches of their paths."""
    if _has_new_fabric_paths(plan, edit.before):
        plan = unplug(plan, edit, HBAS)
        plan = unplug(plan, edit, ARRAY_PORTS)
    if _has_port_failover(plan) != _has_port_failover(edit.before):
        plan = unplug(plan, edit, ARRAY_PORTS)
    draft = map_parts(plan, "nodes/*", partial(_cable_hbas, plan, edit))
    return map_parts(draft, "storage/arrays/*", partial(_cable_array, plan, edit))


def _has_new_fabric_paths(plan: Plan, before: Plan) -> bool:
    """Return whether there is now a second fabric, or the nodes have another number of HBAs."""
    fabric_count = len(switch_names(plan, "fibre_channel"))
    if fabric_count == 0:
        return False
    if fabric_count > 1 and len(switch_names(before, "fibre_channel")) == 1:
        return True
    hba_counts = {len(node.hbas) for node in plan.nodes}
    former_hba_counts = {len(node.hbas) for node in before.nodes}
    return hba_counts.isdisjoint(former_hba_counts)


def _has_port_failover(plan: Plan) -> bool:
    return any(map(has_port_failover, plan.storage.arrays))


def _cable_hbas(plan: Plan, edit: Edit, names: Names, node: Node) -> Node:
    hbas = list(node.hbas)
    for index, hba in enumerate(hbas):
        switches = _switches_for_storage_port(plan, hba, hba.kind, node.site)
        if switches and _needs_storage_cable((*names, "hbas", hba.name), hba, switches, plan, edit):
            hbas[index] = replace(hba, switch=_least_used_switch(switches, hbas))
    return replace(node, hbas=tuple(hbas))


def _cable_array(plan: Plan, edit: Edit, names: Names, array: StorageArray) -> StorageArray:
    ports = list(array.ports)
    for index, port in enumerate(ports):
        port_names = (*names, "ports", port.name)
        switches = _switches_for_storage_port(plan, port, plan.type_of(array), array.site)
        if switches and _needs_storage_cable(port_names, port, switches, plan, edit):
            # Balance within the controller. Its first port is balanced against the whole array.
            cabled_neighbors = [
                other for other in ports if other.controller == port.controller and other.switch
            ]
            switch = _least_used_switch(switches, cabled_neighbors or ports)
            ports[index] = replace(port, switch=switch)
    return replace(array, ports=tuple(ports))


def _switches_for_storage_port(
    plan: Plan, port: Hba | ArrayPort, protocol: str | None, site: str | None
) -> list[str]:
    if port.network:
        return switches_of(plan, port.network, site)
    if protocol not in IN_FABRIC:
        return []
    return [
        switch.name
        for switch in plan.switches
        if switch.kind == "fibre_channel" and switch.site in (None, site)
    ]


def _needs_storage_cable(
    names: Names, port: Hba | ArrayPort, switches: list[str], plan: Plan, edit: Edit
) -> bool:
    if port.switch:
        is_held_by_port = edit.is_entered(*names, "switch_port") and not edit.is_from_wizard
        may_move = edit.may_write(*names, "switch") and not is_held_by_port
        return may_move and port.switch not in switches
    if has_new_type(plan, edit) or _needs_switch(names, port, plan, edit):
        return True
    is_assumed_port = edit.may_write(*names, "name")
    is_newly_designed = is_assumed_port and edit.former(*names) != port
    return is_newly_designed and edit.changed(plan, "storage/type", HBAS, ARRAY_PORTS)


def _least_used_switch(switches: list[str], ports: Sequence[Hba | ArrayPort]) -> str:
    used_switches = [port.switch for port in ports]
    return min(switches, key=used_switches.count)


@stage(reads=[f"{ARRAY_PORTS}/switch", *ARRAY_MODEL])
def cable_standby_ports(plan: Plan, edit: Edit) -> Plan:
    """Cable each standby port to another switch than the active port that it can replace."""

    def cable(names: Names, port: ArrayPort) -> ArrayPort:
        active_port = twin_ports(with_expected_standby(array_at(plan, names))).get(port)
        shares_switch = active_port is not None and active_port.switch == port.switch
        if not shares_switch or edit.is_entered(*names, "switch_port"):
            return port
        for switch in switches_of(plan, port.network, array_at(plan, names).site):
            if switch != port.switch:
                return edit.suggest_for(names, port, {"switch": switch})
        return port

    return map_parts(plan, ARRAY_PORTS, cable)


STAGES = (
    cable_nics,
    array_ports.provide_array_ports,
    cable_storage,
    cable_standby_ports,
    cable_ends.plug_direct_hbas,
    kept_array.plug_new_hbas,
    cable_ends.plug_direct_nics,
    cable_ends.number_switch_ports,
)

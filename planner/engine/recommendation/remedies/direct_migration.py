"""Gives two nodes fast live migration over direct cables, which need no faster switches.

Each cable is a network of its own. The former networks remain as fallbacks, so that the VMs can
still move while only one node has been changed.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.analysis.network_layout.existing_networks import switch_for_vms
from planner.engine.analysis.network_layout.free_ranges import RangeTooSmallError
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.analysis.placement.live_migration import migration_networks
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.designer.networks.nic_cards import MAX_NICS
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.teaming import switches_open_to_vms
from planner.engine.recommendation.change import Outcome, RecommendedChange, nodes_text
from planner.engine.recommendation.goals import suits_direct_migration
from planner.engine.recommendation.remedies.draft_ports import move_interface
from planner.engine.recommendation.remedies.layout import UNTAGGED, number_networks
from planner.engine.recommendation.remedies.rewiring import (
    FAST_NIC,
    WIRING_FIELDS,
    NewCard,
    nics_with_cards,
)
from planner.engine.recommendation.remedies.upgrade_room import slot_check
from planner.engine.rules.checks.network.network import spare_nics
from planner.engine.rules.checks.operations.transfer import is_running_pair
from planner.engine.schema import Interface, Network, Nic, Node

CABLES = 2


def cable_migration_ports_directly(others: Sequence[Plan], plan: Plan) -> Outcome | None:
    """Take live migration's own fast ports off the switches, if both nodes have such ports."""
    if all(_migration_ports(plan, node) for node in plan.nodes):
        return cable_nodes_directly(others, plan)
    return None


def cable_nodes_directly(others: Sequence[Plan], plan: Plan) -> Outcome | None:
    if not is_running_pair(plan) or not suits_direct_migration(plan):
        return None
    ports = {node.name: _available_ports(plan, node) for node in plan.nodes}
    buyers = [node for node in plan.nodes if not ports[node.name]]
    if not all(_can_take_card(plan, node) for node in buyers):
        return None
    for node in buyers:
        ports[node.name] = nics_with_cards(node, [NewCard(FAST_NIC, CABLES)])[-CABLES:]
    try:
        new_plan = _with_cables(plan, ports, others)
    except RangeTooSmallError:  # The finding then remains.
        return None
    return new_plan, _describe(plan, ports, [node.name for node in buyers])


def _can_take_card(plan: Plan, node: Node) -> bool:
    has_slot = "ports" not in plan.declined_changes and node.free_card_slots != 0
    return has_slot and len(node.nics) + CABLES <= MAX_NICS


def _available_ports(plan: Plan, node: Node) -> tuple[Nic, ...]:
    """Return two equally fast ports that no other traffic needs, or none."""
    spare_names = spare_nics(plan, node)
    spare = [nic for nic in node.nics if nic.name in spare_names and not nic.port]
    candidates = (*_migration_ports(plan, node), *spare)
    for speed_gbps, nics in by_key((nic.speed_gbps or 0, nic) for nic in candidates).items():
        if speed_gbps >= FAST_GBPS and len(nics) >= CABLES:
            return tuple(nics[:CABLES])
    return ()


def _migration_ports(plan: Plan, node: Node) -> list[Nic]:
    """Return the ports that carry only live migration, if the VMs' switch can take that over."""
    vm_switch = switch_for_vms(plan, None)
    if vm_switch is None or not vm_switch.allow_management_os:
        return []
    vm_uplinks = [plan.nics_below(node, switch.name).nics for switch in switches_open_to_vms(plan)]
    nics: list[Nic] = []
    for group in port_groups(plan, node):
        # Any virtual switch adds the purpose "vm", even one that only the host uses.
        if group.purposes - {"vm"} == {"live_migration"} and group.nics not in vm_uplinks:
            nics += [nic for nic in group.nics if nic.switch and not nic.port]
    return nics if len(nics) <= CABLES else []


def _with_cables(plan: Plan, ports: dict[str, tuple[Nic, ...]], others: Sequence[Plan]) -> Plan:
    networks: list[Network] = []
    for number in range(1, CABLES + 1):
        taken = [network.name for network in (*plan.networks, *networks)]
        name = free_name(f"Migration-{number}", taken)
        networks.append(Network(name=name, purposes=("live_migration",), vlan=UNTAGGED))

    no_wiring: dict[str, Any] = dict.fromkeys(WIRING_FIELDS)
    nodes = []
    for node, partner in zip(plan.nodes, reversed(plan.nodes), strict=True):
        nics = {nic.name: nic for nic in node.nics}
        interfaces = list(_with_ports_freed(plan, node, ports[node.name]).interfaces)
        for network, nic, far_nic in zip(
            networks, ports[node.name], ports[partner.name], strict=True
        ):
            wiring: dict[str, Any] = {
                "direct_cable": True,
                "switch_port": f"{partner.name} {far_nic.name}",
            }
            nics[nic.name] = replace(nic, **no_wiring | wiring)
            interfaces.append(Interface(network=network.name, via=nic.name))
        nodes.append(replace(node, nics=tuple(nics.values()), interfaces=tuple(interfaces)))

    emptied_teams = _teams_in_use(plan.nodes) - _teams_in_use(nodes)
    new_plan = replace(
        plan,
        nodes=tuple(nodes),
        networks=(*plan.networks, *networks),
        teams=tuple(team for team in plan.teams if team.name not in emptied_teams),
        virtual_switches=tuple(
            switch for switch in plan.virtual_switches if switch.via not in emptied_teams
        ),
    )
    order = tuple(network.name for network in (*networks, *migration_networks(plan)))
    return with_value(number_networks(new_plan, networks, others), "live_migration/networks", order)


def _teams_in_use(nodes: Sequence[Node]) -> set[str]:
    return {nic.team for node in nodes for nic in node.nics if nic.team}


def _with_ports_freed(plan: Plan, node: Node, nics: Sequence[Nic]) -> Node:
    """Move the networks on some ports to the VMs' virtual switch."""
    vm_switch = switch_for_vms(plan, None)
    for connection in plan.connections_by_node[node.name.casefold()]:
        if vm_switch and any(nic in nics for nic in connection.nics):
            node = move_interface(node, connection.interface, vm_switch.name)
    return node


def _describe(
    plan: Plan, ports: dict[str, tuple[Nic, ...]], buyers: Sequence[str]
) -> RecommendedChange:
    first_end, second_end = (
        f"{and_list(nic.name for nic in nics)} of {name}" for name, nics in ports.items()
    )
    actions = [
        f"Cable {first_end} to {second_end}, without a switch or a team.",
        "Live migration then prefers these cables, and falls back to its current networks.",
    ]
    if buyers:
        card = f"Add a two-port {gbps(FAST_GBPS)} card to {nodes_text(plan, buyers)}."
        actions = [card, slot_check(plan, buyers), *actions]
    return RecommendedChange(
        key="direct-migration",
        title="Connect the nodes directly for live migration",
        actions=tuple(actions),
        parts=tuple(("nodes", name, "nics", nics[-1].name) for name, nics in ports.items()),
        alternative="If a third node is likely, buy faster switches instead.",
        objection="The current speed is enough",
    )

"""Inspects and adjusts a plan's current network layout. ``rewiring`` replaces it with another."""

from collections.abc import Iterable
from dataclasses import replace
from math import inf
from typing import Any, NamedTuple

from planner.engine.analysis.network_layout.addresses import with_migration_networks
from planner.engine.analysis.network_layout.cables import STORAGE, port_groups
from planner.engine.analysis.network_layout.networks import with_weights
from planner.engine.analysis.network_layout.nics import nics_in_use
from planner.engine.analysis.network_layout.proposed_addresses import ENDPOINT_PATTERNS
from planner.engine.analysis.network_layout.suggestion import suggest_wiring
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, map_parts, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.nic_cards import nic_kind
from planner.engine.designer.networks.port_patterns import NICS
from planner.engine.schema import ArrayPort, Hba, Network, Nic, Node

# A private network carries only this traffic. It exists because of the layout, so a new layout may
# replace it. The first of these purposes that it has is its role.
PRIVATE_PURPOSES = ("iscsi", "smb", "cluster", "live_migration")
UNPLUGGED = {"switch": None, "switch_port": None}
VM_NETWORK = "VM"


class Duty(NamedTuple):
    """What a NIC is used for."""

    team: str | None
    networks: frozenset[str]


def duties(plan: Plan, node: Node) -> dict[str, Duty]:
    """Return the duty of each NIC that is in use, by the NIC's name."""
    return {
        nic.name: Duty(nic.team, group.networks)
        for group in port_groups(plan, node)
        for nic in group.nics
    }


def private_role(network: Network, plan: Plan) -> str | None:
    """Return the role of a private network, or None for any other network."""
    has_hbas = any(hba.network == network.name for node in plan.nodes for hba in node.hbas)
    if has_hbas or not set(network.purposes).issubset(PRIVATE_PURPOSES):
        return None
    return next((purpose for purpose in PRIVATE_PURPOSES if purpose in network.purposes), None)


def is_named_after_vlan(network: Network) -> bool:
    """Return whether a network has the name that the designer gives a VLAN for VMs."""
    return network.name == f"{VM_NETWORK}-{network.vlan}"


def has_entered_addresses(plan: Plan, edit: Edit, network: Network) -> bool:
    for pattern in ENDPOINT_PATTERNS:
        for names, endpoint in parts_at(plan, pattern):
            if endpoint.network == network.name and edit.is_entered(*names, "address"):
                return True
    return False


def may_replace_network(plan: Plan, edit: Edit, network: Network) -> bool:
    if not edit.may_replace("networks", network.name):
        return False
    return not has_entered_addresses(plan, edit, network)


def keeps_entered_values(original: Plan, draft: Plan, edit: Edit) -> bool:
    for change in changes(original, draft):
        if change.old is not None and edit.is_entered(*change.names):
            return False
    return True


def with_networks(plan: Plan, networks: Iterable[Network]) -> Plan:
    return without_broken_references(with_value(plan, "networks", tuple(networks)), plan)


def without_idle_storage_networks(plan: Plan, edit: Edit) -> Plan:
    """Remove the networks for a type of storage that the plan no longer has."""
    idle_roles = STORAGE - set(plan.storage_types)
    if "storage_spaces_direct" in plan.storage_types:
        idle_roles -= {"smb"}
    networks = []
    for network in plan.networks:
        is_idle = private_role(network, plan) in idle_roles
        if not (is_idle and may_replace_network(plan, edit, network)):
            networks.append(network)
    return with_networks(plan, networks)


def extend_layout(plan: Plan, edit: Edit) -> Plan:
    """Use free ports for the traffic that has none. Other new ports join a team of their kind."""
    plan = without_idle_storage_networks(without_broken_references(plan), edit)
    plan = suggest_wiring(plan, "separate") or plan
    used_nics = nics_in_use(plan)

    def join_team(names: Names, nic: Nic) -> Nic:
        if nic.name.casefold() in used_nics or not edit.is_new(*names):
            return nic
        node_name = names[1]
        for other in plan.node_by_name[node_name.casefold()].nics:
            if other.team and nic_kind(other) == nic_kind(nic) and other.model == nic.model:
                return replace(nic, team=other.team)
        return nic

    return with_traffic_settings(map_parts(plan, NICS, join_team), edit)


def with_traffic_settings(plan: Plan, edit: Edit) -> Plan:
    """Work out the assumed bandwidth weights and live migration networks again."""
    if plan.is_change and not edit.changed(plan, "networks/*/purposes", "virtual_switches/*/via"):
        return plan
    # Clear the assumed values, so that they are filled in again below. Entered ones stay.
    plan = edit.suggest(plan, "networks/*", {"bandwidth_weight": None})
    plan = edit.suggest(plan, "live_migration", {"networks": ()})
    plan = edit.suggest(plan, "virtual_switches/*", {"sr_iov": False})
    network_names = {network.name for network in plan.networks}
    draft = with_migration_networks(with_weights(plan, network_names, limit=inf))
    if plan.live_migration.networks:  # They were entered.
        return draft
    # Live migration uses the LAN if the user chose that, or if there is no other network.
    private_networks = draft.live_migration.networks
    lans = [
        lan.name
        for lan in plan.networks_for("management")
        if "live_migration" in lan.purposes or not private_networks
    ]
    return with_value(draft, "live_migration/networks", (*lans, *private_networks))


def has_cable(port: Nic | Hba | ArrayPort) -> bool:
    """Return whether a port records a cable. A direct one is recorded only at the node's end."""
    if isinstance(port, ArrayPort):
        return bool(port.switch)
    return bool(port.switch or port.direct_cable)


def unplug(plan: Plan, edit: Edit, pattern: str) -> Plan:
    """Remove the assumed cables. A switch port that the user entered holds its cable in place."""

    def unplug_port(names: Names, port: Any) -> Any:
        if edit.is_entered(*names, "switch_port"):
            return port
        return edit.suggest_for(names, port, UNPLUGGED)

    return map_parts(plan, pattern, unplug_port)


def without_stale_cables(draft: Plan, original: Plan) -> Plan:
    """Unplug the NICs that carry other networks in the draft, whoever entered their cables."""
    nodes = []
    for node, original_node in zip(draft.nodes, original.nodes, strict=True):
        new_duties = duties(draft, node)
        old_duties = duties(original, original_node)
        nics = list(node.nics)
        for index, nic in enumerate(nics):
            old_duty = old_duties.get(nic.name)
            new_duty = new_duties.get(nic.name)
            if old_duty and (new_duty is None or new_duty.networks != old_duty.networks):
                nics[index] = replace(nic, switch=None, switch_port=None, direct_cable=None)
        nodes.append(replace(node, nics=tuple(nics)))
    return replace(draft, nodes=tuple(nodes))

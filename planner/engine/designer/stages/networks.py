"""Designs the VLANs and subnets of the networks.

A network's VLAN and subnet are its *numbers*. The LAN is the first management network. A *private*
network carries only storage, heartbeat or live migration traffic, and its assumed numbers follow
those of the LAN. ``edit.suggest`` writes only the values that the designer may change.
"""

from dataclasses import replace
from ipaddress import ip_network
from typing import Any

from planner.engine.analysis.network_layout.cables import TO_CLIENTS
from planner.engine.analysis.network_layout.free_ranges import (
    FreeRanges,
    RangeTooSmallError,
    default_first_vlan,
    default_supernet,
    overlaps,
)
from planner.engine.analysis.network_layout.networks import NetworkDefaults, free_name
from planner.engine.analysis.network_layout.proposed_addresses import ENDPOINT_PATTERNS
from planner.engine.core.paths import map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import has_example_lan
from planner.engine.designer.edit import WHOLE_PLAN, Edit, Values
from planner.engine.designer.networks.wiring import has_entered_addresses, private_role
from planner.engine.designer.stage import stage
from planner.engine.schema import Network

DOMAIN = "corp.example.com"
SUBNET = "10.0.0.0/24"
NETWORK_NUMBERS = ("networks/*/vlan", "networks/*/subnet", "networks/*/purposes")
CABLE_TYPES = ("nodes/*/nics/*/direct_cable", "nodes/*/nics/*/rdma")
FOREIGN_ADDRESSES = (  # The designer does not assign these, but must avoid them.
    "directory/dns_servers",
    "networks/*/dns_servers",
    "nodes/*/management_address",
    "vms/*/nics/*/address",
)


def lan_of(plan: Plan) -> Network | None:
    return next(iter(plan.networks_for("management")), None)


def with_lan(plan: Plan) -> Plan:
    """Return the plan with a management network, which the answers about networks need."""
    if lan_of(plan):
        return plan
    lan = Network(
        name=free_name("LAN", plan.network_by_name),
        purposes=("management",) if plan.networks_for("vm") else ("management", "vm"),
        vlan=0,
    )
    return replace(plan, networks=(lan, *plan.networks))


def example_subnet(plan: Plan) -> str:
    """Return an example subnet that has no address of an imported VM."""
    vm_addresses = [nic.address for vm in plan.vms for nic in vm.nics if nic.address]
    used_prefixes = {address.rpartition(".")[0] for address in vm_addresses}
    for octet in range(256):
        if f"10.{octet}.0" not in used_prefixes:
            return f"10.{octet}.0.0/24"
    return SUBNET


@stage(
    reads=["networks/*/subnet", "directory/dns_servers", "vms/*/nics/*/address"], fills=["networks"]
)
def complete_lan(plan: Plan, edit: Edit) -> Plan:
    """Give the LAN an example subnet, a gateway and the domain's DNS servers."""
    current_lan = lan_of(plan)
    if current_lan is None or not (edit.designs("networks") or edit.requested_fields):
        return plan
    lan = current_lan
    names = ("networks", lan.name)

    must_keep_subnet = edit.is_entered(*names, "gateway") or has_entered_addresses(plan, edit, lan)
    # The example changes when the addresses of imported VMs begin or cease to occupy it.
    has_new_example = not must_keep_subnet and example_subnet(plan) != example_subnet(edit.before)
    if has_new_example or not lan.subnet:
        lan = edit.suggest_for(names, lan, {"subnet": example_subnet(plan)})

    first_host = str(next(iter(ip_network(lan.subnet).hosts()))) if lan.subnet else None
    lan = edit.suggest_for(names, lan, {"gateway": first_host, "vlan": lan.vlan or 0})
    lan = edit.suggest_for(
        names,
        lan,
        {"dns_servers": plan.directory.dns_servers},
        fill_empty=edit.changed(plan, "directory/dns_servers"),
    )
    return map_parts(
        plan, "networks/*", lambda _, network: lan if network is current_lan else network
    )


@stage(reads=[*NETWORK_NUMBERS, *CABLE_TYPES, *FOREIGN_ADDRESSES], fills=["networks"])
def number_networks(plan: Plan, edit: Edit) -> Plan:
    """Give a VLAN and a subnet to each network that is new, or whose numbers no longer fit."""
    if not edit.designs(WHOLE_PLAN):
        return plan
    draft = _without_outdated_numbers(plan, edit)
    incomplete_networks = [
        network for network in draft.networks if _needs_completion(network, plan, edit)
    ]
    if not incomplete_networks:
        return plan

    names_to_complete = {network.name for network in incomplete_networks}
    names_without_subnet = {network.name for network in incomplete_networks if not network.subnet}
    draft = _without_addresses_on(names_without_subnet, draft, edit)
    supernet = default_supernet(draft)
    first_vlan = default_first_vlan(draft)
    try:
        ranges = FreeRanges(
            draft, supernet, first_vlan, len(names_without_subnet), others=edit.others
        )
        return NetworkDefaults(draft, ranges, names_to_complete, new_names=set()).apply_to_plan()
    except RangeTooSmallError:  # The rules ask for the missing subnets, and report collisions.
        return plan


def _without_outdated_numbers(plan: Plan, edit: Edit) -> Plan:
    """Clear the assumed VLAN and subnet of each private network that needs new ones."""
    renumbers_all = _restarts_numbering(plan, edit) and not _has_entered_numbers(plan, edit)
    now_need_tag = _untagged_direct_networks(edit.before) - _untagged_direct_networks(plan)

    def values_to_clear(network: Network) -> Values:
        if not private_role(network, plan):
            return {}
        if not (renumbers_all or network.name in now_need_tag or _collides(network, plan)):
            return {}
        if has_entered_addresses(plan, edit, network):
            return {"vlan": None}
        return {"vlan": None, "subnet": None}

    return edit.suggest(plan, "networks/*", values_to_clear)


def _restarts_numbering(plan: Plan, edit: Edit) -> bool:
    """Return whether the LAN has other numbers, or is only an example and the layout is new."""
    if _lan_numbers(plan) != _lan_numbers(edit.before):
        return True
    has_other_networks = list(plan.network_by_name) != list(edit.after.network_by_name)
    has_new_layout = has_other_networks or edit.changed(plan, "storage/type")
    return has_new_layout and has_example_lan(edit.before)


def _lan_numbers(plan: Plan) -> tuple[int | None, str | None] | None:
    lan = lan_of(plan)
    return (lan.vlan, lan.subnet) if lan else None


def _has_entered_numbers(plan: Plan, edit: Edit) -> bool:
    """Return whether the user has begun to number the networks that only the hosts use."""
    for network in plan.networks:
        if TO_CLIENTS.intersection(network.purposes):
            continue
        names = ("networks", network.name)
        if edit.is_entered(*names, "vlan") or edit.is_entered(*names, "subnet"):
            return True
        if private_role(network, plan) and has_entered_addresses(plan, edit, network):
            return True
    return False


def _collides(network: Network, plan: Plan) -> bool:
    """Return whether another network has the VLAN or the subnet, or a DNS server is in it."""
    other_networks = [other for other in plan.networks if other is not network]
    if network.vlan and any(other.vlan == network.vlan for other in other_networks):
        return True
    if not network.subnet:
        return False
    used_ranges = [other.subnet for other in other_networks if other.subnet]
    used_ranges += plan.directory.dns_servers
    return overlaps(ip_network(network.subnet), map(ip_network, used_ranges))


def _needs_completion(network: Network, plan: Plan, edit: Edit) -> bool:
    names = ("networks", network.name)
    fields = ["vlan", "mtu", "dhcp", "cluster_use"]
    if network.purposes != ("vm",):
        fields.append("subnet")
    empty_fields = [field for field in fields if getattr(network, field) is None]
    if not any(edit.may_write(*names, field) for field in empty_fields):
        return False
    if private_role(network, plan):
        return True
    # Any other network that the user adds exists at the client, so its numbers are not guessed.
    was_added_by_user = edit.is_new(*names) and not edit.may_write(*names, "name")
    return not was_added_by_user


def _without_addresses_on(network_names: set[str], plan: Plan, edit: Edit) -> Plan:
    def values_to_clear(endpoint: Any) -> Values:
        return {"address": None} if endpoint.network in network_names else {}

    for pattern in ENDPOINT_PATTERNS:
        plan = edit.suggest(plan, pattern, values_to_clear)
    return plan


@stage(reads=[*NETWORK_NUMBERS, *CABLE_TYPES])
def untag_direct_cables(plan: Plan, edit: Edit) -> Plan:
    if not edit.designs("networks"):
        return plan
    untagged_names = _untagged_direct_networks(plan)
    return edit.suggest(
        plan, "networks/*", lambda network: {"vlan": 0} if network.name in untagged_names else {}
    )


def _untagged_direct_networks(plan: Plan) -> set[str]:
    """Return the networks on direct cables, except those whose RoCE priority needs a VLAN tag."""
    return {
        connection.network.name
        for connection in plan.connections
        if any(nic.direct_cable and nic.rdma != "roce_v2" for nic in connection.nics)
    }


STAGES = (complete_lan, number_networks, untag_direct_cables)

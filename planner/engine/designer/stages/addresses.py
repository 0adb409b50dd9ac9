"""Assigns IP addresses to the endpoints: node interfaces, array ports and the cluster itself.

The stage first clears the assumed addresses that are outdated, and then fills in the empty ones. A
path starts with the endpoint's *section*: ``nodes``, ``storage`` or ``cluster``.
"""

from collections import Counter
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network
from typing import Any

from planner.engine.analysis.connections.subnets import addresses_in_use
from planner.engine.analysis.network_layout.addresses import with_cluster_address
from planner.engine.analysis.network_layout.proposed_addresses import (
    ENDPOINT_PATTERNS,
    with_addresses,
)
from planner.engine.core.hardware.standby import dormant_ports, standby_ports, with_expected_standby
from planner.engine.core.paths import Names, Position, map_parts, names_at, part_at, parts_at
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import has_example_lan
from planner.engine.designer.edit import WHOLE_PLAN, Edit
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.networks import FOREIGN_ADDRESSES, lan_of
from planner.engine.designer.stages.storage import ARRAY_MODEL, array_at, has_new_type

ADDRESSES = tuple(f"{endpoints}/address" for endpoints in ENDPOINT_PATTERNS)


@stage(
    reads=[
        *(f"{endpoints}/network" for endpoints in ENDPOINT_PATTERNS),
        *ADDRESSES,
        *FOREIGN_ADDRESSES,
        "networks/*/subnet",
        "networks/*/gateway",
        "networks/*/dhcp",
        "storage/arrays/*/standby_controller",
        *ARRAY_MODEL,
    ],
    fills=ADDRESSES,
)
def assign_addresses(plan: Plan, edit: Edit) -> Plan:
    """Suggest addresses for whatever is new, has lost its address, or follows an entered one."""
    has_first_connections = plan.connections and not edit.after.connections
    if edit.is_first_design or has_first_connections:
        plan = with_cluster_address(plan)
    if edit.designs(WHOLE_PLAN):
        plan = _without_outdated_addresses(plan, edit)
    elif len(plan.nodes) <= len(edit.before.nodes):
        return plan  # In a handmade plan, only an added node gets addresses.
    return with_addresses(plan, lambda position: _needs_address(position, plan, edit), edit.others)


def _needs_address(position: Position, plan: Plan, edit: Edit) -> bool:
    """Return whether to fill the empty field at a position. It can also be a BMC or a gateway."""
    names = names_at(plan, position)
    section = names[0]
    if section == "nodes" and _is_usual_field_of_new_node(names, plan, edit):
        return True
    if names[-1] != "address":
        return False
    # ``edit`` describes the plan as the user left it. If an address was entered there but is empty
    # now, an earlier stage removed it along with the old layout.
    was_dropped_with_layout = edit.is_entered(*names)
    if edit.may_write(*names) or was_dropped_with_layout:
        return True
    if section == "storage":
        port = part_at(plan, position[:-1])
        return _is_newly_active(names[:-1], port.network, plan, edit)
    return False


def _is_usual_field_of_new_node(names: Names, plan: Plan, edit: Edit) -> bool:
    """Return whether the node is new and connected, and an older node has a value in this field."""
    _, node_name, *field = names
    if not (edit.is_new("nodes", node_name) and plan.node_by_name[node_name.casefold()].interfaces):
        return False
    return any(edit.former("nodes", node.name, *field) for node in edit.before.nodes)


def _is_newly_active(port_names: Names, network: str | None, plan: Plan, edit: Edit) -> bool:
    """Return whether the designer put an array port on this network, or the port was on standby."""
    is_assumed_port = edit.may_write(*port_names, "name")
    is_designed = is_assumed_port or has_new_type(plan, edit) or edit.requested_fields
    if is_designed and edit.former(*port_names, "network") != network:
        return True
    array_names = port_names[:-2]
    former_array = edit.former(*array_names)
    return former_array is not None and edit.former(*port_names) in dormant_ports(former_array)


def _without_outdated_addresses(plan: Plan, edit: Edit) -> Plan:
    """Clear the assumed addresses that no longer fit, so that they are assigned again."""
    use_counts = _count_address_uses(plan, edit)
    subnets = {
        network.name: ip_network(network.subnet) for network in plan.networks if network.subnet
    }
    networks_with_new_series = _networks_with_new_series(plan, edit)
    # If the series was entered in the wizard's table of networks, the cluster follows it too.
    sections_in_series = ("nodes", "cluster") if "networks" in edit.answers else ("nodes",)
    networks_to_vacate = {name for name in networks_with_new_series if _is_array_in_way(plan, name)}
    had_example_addresses = has_example_lan(edit.before)

    def is_outdated(names: Names, endpoint: Any) -> bool:
        if endpoint.network is None or use_counts[endpoint.address] > 1:
            return True
        if names[0] in sections_in_series and endpoint.network in networks_with_new_series:
            return True
        if _needs_no_address(plan, names, endpoint):
            return True
        if names[0] == "storage" and endpoint.network in networks_to_vacate:
            return True
        subnet = subnets.get(endpoint.network)
        if subnet is None:
            return False
        # Real addresses keep their host numbers in a new subnet, whereas examples start over.
        has_new_subnet = str(subnet) != edit.former("networks", endpoint.network, "subnet")
        return (had_example_addresses and has_new_subnet) or not is_host(endpoint.address, subnet)

    def clear_if_outdated(names: Names, endpoint: Any) -> Any:
        if endpoint.address and is_outdated(names, endpoint):
            return edit.suggest_for(names, endpoint, {"address": None})
        return endpoint

    draft = plan
    for pattern in ENDPOINT_PATTERNS:
        draft = map_parts(draft, pattern, clear_if_outdated)
    return draft


def _is_array_in_way(plan: Plan, network: str) -> bool:
    """Return whether an array's port has an address in the series that the first node starts."""
    interfaces = [use.interface for use in plan.connections_by_network[network.casefold()]]
    if not (interfaces and interfaces[0].address):
        return False
    first = int(ip_address(interfaces[0].address))
    ports = (port for array in plan.storage.arrays for port in array.ports)
    addresses = (port.address for port in ports if port.network == network and port.address)
    return any(0 <= int(ip_address(address)) - first < len(interfaces) for address in addresses)


def _count_address_uses(plan: Plan, edit: Edit) -> Counter[str]:
    dns_servers = set(plan.directory.dns_servers)
    for network in plan.networks:
        dns_servers.update(network.dns_servers)
    use_counts = Counter(dns_servers)
    use_counts.update(use.address for use in plan.addresses)
    for other_plan in edit.others:
        use_counts.update(str(address) for address in addresses_in_use(other_plan))
    return use_counts


def _needs_no_address(plan: Plan, names: Names, endpoint: Any) -> bool:
    if _is_on_standby(plan, names, endpoint):
        return True
    return bool(plan.network_by_name[endpoint.network.casefold()].dhcp)


def _is_on_standby(plan: Plan, names: Names, endpoint: Any) -> bool:
    """Return whether a port has no address of its own, since it takes over that of another."""
    if names[0] != "storage":
        return False
    return endpoint in standby_ports(with_expected_standby(array_at(plan, names)))


def _networks_with_new_series(plan: Plan, edit: Edit) -> set[str]:
    """Return the networks on which the nodes' assumed addresses must be numbered again.

    An address entered for the first node starts a series that the other nodes follow. The series
    changes when that address is cleared, or when another address is entered on its network.
    """
    first_address_by_network: dict[str, Names] = {}
    edited_networks = set()
    # A node's interfaces on one network share a path. Like ``edit``, the dict keeps the last one.
    for names, interface in dict(parts_at(plan, "nodes/*/interfaces/*")).items():
        address_names = (*names, "address")
        first_address_by_network.setdefault(interface.network, address_names)
        if edit.is_entered(*address_names) and interface.address != edit.former(*address_names):
            edited_networks.add(interface.network)

    networks = set()
    for network, first_address in first_address_by_network.items():
        has_edited_series = network in edited_networks and edit.is_entered(*first_address)
        if has_edited_series or first_address in edit.cleared_values:
            networks.add(network)

    lan = lan_of(plan)
    if "networks" in edit.answers and lan and lan.name in networks:
        return set(first_address_by_network)  # A node has one host number on all networks.
    return networks


def is_host(address: str, subnet: IPv4Network | IPv6Network) -> bool:
    host = ip_address(address)
    return host in subnet and host not in (subnet.network_address, subnet.broadcast_address)

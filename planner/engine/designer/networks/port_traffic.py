"""The table of what each NIC port carries, as it is read from a plan.

A table such as ``(("NIC1", {"management", "vm"}), ("NIC2", {"storage"}))`` applies to all nodes. VM
traffic is read from the virtual switches, and all other traffic from the hosts' networks.
"""

from collections import defaultdict
from collections.abc import Iterator

from planner.engine.analysis.network_layout.cables import (
    TO_CLIENTS,
    is_cabled_directly,
    port_groups,
)
from planner.engine.analysis.network_layout.requirements import storage_kind
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.rooms import has_like_rooms
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.nic_cards import has_like_cards
from planner.engine.designer.networks.teaming import switches_open_to_vms
from planner.engine.schema import Nic, Node

TRAFFIC = ("management", "vm", "cluster", "live_migration", "storage")
Traffic = frozenset[str]
Ports = tuple[tuple[str, Traffic], ...]  # each NIC's name and traffic; a spare has no traffic


def traffic_types(plan: Plan) -> tuple[str, ...]:
    """Return what the plan's NICs can carry, which excludes storage if that runs over HBAs."""
    if storage_kind(plan) == "block":
        return tuple(kind for kind in TRAFFIC if kind != "storage")
    return TRAFFIC


def ports_of(plan: Plan) -> Ports:
    """Return the table of the first node, which stands for all nodes."""
    return _node_ports(plan, plan.nodes[0]) if plan.nodes else ()


def _node_ports(plan: Plan, node: Node) -> Ports:
    storage_purpose = storage_kind(plan)
    traffic_by_nic = defaultdict[str, set[str]](set)
    for connection in plan.connections_by_node[node.name.casefold()]:
        purposes = connection.network.purposes
        host_traffic: set[str] = {kind for kind in TRAFFIC if kind in purposes and kind != "vm"}
        if storage_purpose in purposes:
            host_traffic.add("storage")
        for nic in connection.nics:
            traffic_by_nic[nic.name] |= host_traffic
    for switch in switches_open_to_vms(plan):
        nics = plan.nics_below(node, switch.name).nics
        for nic in nics:
            traffic_by_nic[nic.name].add("vm")
    return tuple((nic.name, frozenset(traffic_by_nic[nic.name])) for nic in node.nics)


def entered_ports(plan: Plan) -> Ports:
    """Return the table if any of it is entered, and otherwise an empty one.

    A change keeps the layout of the running cluster, even if that is only assumed.
    """
    if not plan.nodes:
        return ()
    node = plan.nodes[0]
    for interface in node.interfaces:
        if plan.is_change or not is_assumed(
            plan, "nodes", node.name, "interfaces", interface.network, "via"
        ):
            return ports_of(plan)
    return ()


def fit_ports_to_plan(ports: Ports, plan: Plan) -> Ports:
    """Adapt a table to the plan's NICs and storage. NICs that it does not list are spares."""
    possible_traffic = frozenset(traffic_types(plan))
    traffic_by_nic = {name.casefold(): traffic for name, traffic in ports}
    rows = []
    for nic in plan.nodes[0].nics:
        traffic = traffic_by_nic.get(nic.name.casefold(), ())
        rows.append((nic.name, possible_traffic.intersection(traffic)))
    return tuple(rows)


def missing_traffic(ports: Ports, plan: Plan) -> list[str]:
    """Return the essential types of traffic that no port carries."""
    essential = [kind for kind in traffic_types(plan) if kind in ("management", "vm", "storage")]
    on_ports = {kind for _, traffic in ports for kind in traffic}
    return [kind for kind in essential if kind not in on_ports]


def is_storage_path(traffic: Traffic) -> bool:
    """Return whether ports with this traffic are separate paths to the storage, and no team."""
    return "storage" in traffic and TO_CLIENTS.isdisjoint(traffic)


def storage_nics(plan: Plan, node: Node) -> Iterator[Nic]:
    for group in port_groups(plan, node):
        if group.is_for_storage:
            yield from group.nics


def has_direct_nics(plan: Plan) -> bool:
    """Return whether the storage runs over NICs that are cabled without a switch."""
    if not plan.nodes:
        return False
    return any(is_cabled_directly(nic) for nic in storage_nics(plan, plan.nodes[0]))


def has_shared_subnet(plan: Plan) -> bool:
    """Return whether a node has several ports on one iSCSI network.

    That network then has more connections than the cluster has nodes.
    """
    return any(
        len(plan.connections_by_network[network.name.casefold()]) > len(plan.nodes)
        for network in plan.networks_for("iscsi")
    )


def fits_one_table(plan: Plan) -> bool:
    """Return whether one table describes all nodes, so that a changed table loses nothing."""
    if _has_special_networking(plan) or not has_like_cards(plan):
        return False
    first_node, *other_nodes = plan.nodes
    traffic_by_nic = dict(ports_of(plan))
    used_nics = [nic for group in port_groups(plan, first_node) for nic in group.nics]
    if not all(traffic_by_nic[nic.name] for nic in used_nics):
        return False  # A port carries only other traffic, such as backups.
    if has_direct_nics(plan):
        return True  # In an incomplete mesh, the last nodes can have unconnected storage ports.
    return all(dict(_node_ports(plan, node)) == traffic_by_nic for node in other_nodes)


def _has_special_networking(plan: Plan) -> bool:
    """Return whether the plan uses anything that the table cannot express."""
    return (
        not plan.nodes
        or (len({node.site for node in plan.nodes}) > 1 and not has_like_rooms(plan))
        or plan.storage_types != (plan.storage.type,)
        or any(network.site for network in plan.networks)
        or any(array.runs_on_nodes for array in plan.storage.arrays)
        or any(hba.network for node in plan.nodes for hba in node.hbas)
        or any(vm.dedicated_nic for vm in plan.vms)
    )

"""The table of what each NIC port carries, as it is read from a plan."""

from collections import defaultdict
from collections.abc import Iterator

from planner.analysis.network_layout.cables import (
    TO_CLIENTS,
    is_cabled_directly,
    port_groups,
)
from planner.analysis.network_layout.requirements import storage_kind
from planner.core.assumptions import is_assumed
from planner.core.plan import Plan
from planner.designer.nic_cards import has_like_cards
from planner.designer.teaming import switches_open_to_vms
from planner.schema import Nic, Node

TRAFFIC = ("management", "vm", "cluster", "live_migration", "storage")
Traffic = frozenset[str]
Ports = tuple[tuple[str, Traffic], ...]  # each NIC's name and traffic, which a spare has none of


def traffic_types(plan: Plan) -> tuple[str, ...]:
    """Return what the plan's NICs can carry, which excludes storage if that runs over HBAs."""
    return TRAFFIC[:-1] if storage_kind(plan) == "block" else TRAFFIC


def ports_of(plan: Plan) -> Ports:
    return _ports_of(plan, plan.nodes[0]) if plan.nodes else ()


def _ports_of(plan: Plan, node: Node) -> Ports:
    traffic_by_nic, kind = defaultdict[str, set[str]](set), storage_kind(plan)
    for connection in plan.connections_by_node[node.name.casefold()]:
        purposes = {
            "storage" if purpose == kind else purpose
            for purpose in connection.network.purposes
            if purpose != "vm"
        }
        for nic in connection.nics:
            traffic_by_nic[nic.name] |= purposes.intersection(TRAFFIC)
    for switch in switches_open_to_vms(plan):
        for nic in plan.nics_below(node, switch.name)[0]:
            traffic_by_nic[nic.name].add("vm")
    return tuple((nic.name, frozenset(traffic_by_nic[nic.name])) for nic in node.nics)


def entered_ports(plan: Plan) -> Ports:
    """Return the table if the user chose any of it, and otherwise nothing."""
    ends = (
        ("nodes", node.name, "interfaces", interface.network)
        for node in plan.nodes[:1]
        for interface in node.interfaces
    )
    return () if all(is_assumed(plan, *names, "via") for names in ends) else ports_of(plan)


def fitted(ports: Ports, plan: Plan) -> Ports:
    """Return a table for the plan's NICs and storage, in which any further NICs are spares."""
    traffic_by_nic, types = (
        {name.casefold(): traffic for name, traffic in ports},
        frozenset(traffic_types(plan)),
    )
    return tuple(
        (nic.name, types.intersection(traffic_by_nic.get(nic.name.casefold(), ())))
        for nic in plan.nodes[0].nics
    )


def missing_traffic(ports: Ports, plan: Plan) -> list[str]:
    """Return the traffic that has no port, although there is no cluster without it."""
    needed = (kind for kind in traffic_types(plan) if kind in ("management", "vm", "storage"))
    return [kind for kind in needed if not any(kind in traffic for _, traffic in ports)]


def is_storage_path(traffic: Traffic) -> bool:
    """Return whether ports with this traffic are separate paths to the storage, and no team."""
    return "storage" in traffic and TO_CLIENTS.isdisjoint(traffic)


def storage_nics(plan: Plan, node: Node) -> Iterator[Nic]:
    return (nic for group in port_groups(plan, node) if group.is_for_storage for nic in group.nics)


def has_direct_nics(plan: Plan) -> bool:
    """Return whether the storage runs over NICs that are cabled without a switch."""
    return any(
        is_cabled_directly(nic) for node in plan.nodes[:1] for nic in storage_nics(plan, node)
    )


def has_shared_subnet(plan: Plan) -> bool:
    """Return whether a node has several ports on one iSCSI network."""
    ends = (
        plan.connections_by_network[network.name.casefold()]
        for network in plan.networks_for("iscsi")
    )
    return any(len(end) > len(plan.nodes) for end in ends)


def fits_one_table(plan: Plan) -> bool:
    """Return whether one table describes all nodes, so that a changed table loses nothing."""
    is_special = (
        len({node.site for node in plan.nodes}) != 1
        or plan.storage_types != (plan.storage.type,)
        or any(network.site for network in plan.networks)
        or any(array.runs_on_nodes for array in plan.storage.arrays)
        or any(hba.network for node in plan.nodes for hba in node.hbas)
        or any(vm.dedicated_nic for vm in plan.vms)
    )
    if is_special or not has_like_cards(plan):
        return False
    first = dict(ports_of(plan))
    if not all(first[nic.name] for group in port_groups(plan, plan.nodes[0]) for nic in group.nics):
        return False  # A port carries only other traffic, such as backups.
    # In an incomplete mesh, the last nodes can have unconnected storage ports.
    return has_direct_nics(plan) or all(
        dict(_ports_of(plan, node)) == first for node in plan.nodes[1:]
    )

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
    carried, kind = defaultdict[str, set[str]](set), storage_kind(plan)
    for each in plan.connections_by_node[node.name.casefold()]:
        purposes = {"storage" if e == kind else e for e in each.network.purposes if e != "vm"}
        for nic in each.nics:
            carried[nic.name] |= purposes.intersection(TRAFFIC)
    for switch in switches_open_to_vms(plan):
        for nic in plan.nics_below(node, switch.name)[0]:
            carried[nic.name].add("vm")
    return tuple((nic.name, frozenset(carried[nic.name])) for nic in node.nics)


def entered_ports(plan: Plan) -> Ports:
    """Return the table if the user chose any of it, and otherwise nothing."""
    ends = (
        ("nodes", node.name, "interfaces", e.network)
        for node in plan.nodes[:1]
        for e in node.interfaces
    )
    return () if all(is_assumed(plan, *at, "via") for at in ends) else ports_of(plan)


def fitted(ports: Ports, plan: Plan) -> Ports:
    """Return a table for the plan's NICs and storage, in which any further NICs are spares."""
    known, types = {name.casefold(): each for name, each in ports}, frozenset(traffic_types(plan))
    return tuple(
        (e.name, types.intersection(known.get(e.name.casefold(), ()))) for e in plan.nodes[0].nics
    )


def missing_traffic(ports: Ports, plan: Plan) -> list[str]:
    """Return the traffic that has no port, although there is no cluster without it."""
    needed = (each for each in traffic_types(plan) if each in ("management", "vm", "storage"))
    return [each for each in needed if not any(each in traffic for _, traffic in ports)]


def is_storage_path(traffic: Traffic) -> bool:
    """Return whether ports with this traffic are separate paths to the storage, and no team."""
    return "storage" in traffic and TO_CLIENTS.isdisjoint(traffic)


def storage_nics(plan: Plan, node: Node) -> Iterator[Nic]:
    return (nic for each in port_groups(plan, node) if each.is_for_storage for nic in each.nics)


def has_direct_nics(plan: Plan) -> bool:
    """Return whether the storage runs over NICs that are cabled without a switch."""
    return any(is_cabled_directly(e) for node in plan.nodes[:1] for e in storage_nics(plan, node))


def has_shared_subnet(plan: Plan) -> bool:
    """Return whether a node has several ports on one iSCSI network."""
    ends = (plan.connections_by_network[e.name.casefold()] for e in plan.networks_for("iscsi"))
    return any(len(each) > len(plan.nodes) for each in ends)


def fits_one_table(plan: Plan) -> bool:
    """Return whether one table describes all nodes, so that a changed table loses nothing."""
    is_special = (
        len({node.site for node in plan.nodes}) != 1
        or plan.storage_types != (plan.storage.type,)
        or any(each.site for each in plan.networks)
        or any(each.runs_on_nodes for each in plan.storage.arrays)
        or any(hba.network for node in plan.nodes for hba in node.hbas)
        or any(vm.dedicated_nic for vm in plan.vms)
    )
    if is_special or not has_like_cards(plan):
        return False
    first = dict(ports_of(plan))
    if not all(first[nic.name] for e in port_groups(plan, plan.nodes[0]) for nic in e.nics):
        return False  # A port carries only other traffic, such as backups.
    # In an incomplete mesh, the last nodes can have unconnected storage ports.
    return has_direct_nics(plan) or all(dict(_ports_of(plan, e)) == first for e in plan.nodes[1:])

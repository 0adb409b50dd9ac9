"""Rules about whether node ports can reach array ports over a fabric or an iSCSI network."""

from collections.abc import Iterable, Iterator
from typing import Literal

from planner.engine.analysis.connections.storage_paths import (
    StoragePort,
    fabric_of,
    storage_hbas,
    storage_ports,
)
from planner.engine.analysis.connections.switch_networks import linked_groups, uplinked
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.hardware.standby import active_ports, twin_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.checks.storage.fabrics import fibre_channel_switches, on_fibre_channel
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import SWITCHED_TYPES
from planner.engine.schema import ArrayPort, Hba, Node, StorageArray
from planner.engine.schema.fields import same_name

Fabrics = dict[str, str | None]  # by case-folded switch name; None if not set


def _uses_switched_fibre_channel(plan: Plan) -> bool:
    """Return whether the plan uses Fibre Channel switches rather than direct cables to arrays."""
    return on_fibre_channel(plan) and bool(fibre_channel_switches(plan))


@once_per_plan
def fabrics(plan: Plan) -> Fabrics:
    """Map each case-folded switch name to its Fibre Channel fabric, or to ``None`` if unknown.

    If there is only one Fibre Channel switch, it forms a fabric even if no fabric name is set.
    """
    has_several_switches = len(fibre_channel_switches(plan)) > 1
    by_switch: Fabrics = {}
    for switch in plan.switches:
        is_only_switch = switch.kind == "fibre_channel" and not has_several_switches
        is_known = bool(switch.fabric) or is_only_switch
        by_switch[switch.name.casefold()] = fabric_of(plan, switch.name) if is_known else None
    return by_switch


def _compare_fabrics(
    by_switch: Fabrics, switch_a: str | None, switch_b: str | None
) -> Literal["same", "different", "unknown"]:
    """Compare the fabrics of two named switches. ``by_switch`` is the result of ``fabrics``."""
    if switch_a is None or switch_b is None:
        return "unknown"
    if switch_a.casefold() == switch_b.casefold():
        return "same"
    first = by_switch[switch_a.casefold()]
    second = by_switch[switch_b.casefold()]
    if first is None or second is None:
        return "unknown"
    return "same" if first == second else "different"


@once_per_plan
def copies(plan: Plan) -> dict[str, list[StorageArray]]:
    """Map each case-folded array name to a list of that array and its replication partners.

    A node only has to reach one array in the list, because nodes in another site use the replica in
    that site.
    """
    arrays = {array.name.casefold(): [array] for array in plan.storage.arrays}
    for array in plan.storage.arrays:
        partner = plan.array_by_name.get((array.replicates_to or "").casefold())
        if partner is not None and partner is not array:
            for original, replica in ((array, partner), (partner, array)):
                if replica not in arrays[original.name.casefold()]:
                    arrays[original.name.casefold()].append(replica)
    return arrays


def has_local_replica(plan: Plan, node: Node, array: StorageArray) -> bool:
    """Return whether the array is in another site but has a replica in the node's own site."""
    if not node.site or not array.site or node.site.casefold() == array.site.casefold():
        return False
    sites = {copy.site.casefold() for copy in copies(plan)[array.name.casefold()] if copy.site}
    return node.site.casefold() in sites


def _hba_subject(node: Node, hba: Hba) -> str:
    return path("nodes", node.name, "hbas", hba.name)


def _port_subject(array: StorageArray, port: ArrayPort) -> str:
    return path("storage", "arrays", array.name, "ports", port.name)


@rule(
    Level.BLOCKER,
    title="Node and array in different fabrics",
    why=(
        "Ports in different fabrics cannot reach each other, so the node cannot see any of the "
        "array's LUNs."
    ),
    remedy="Connect one of the node's HBAs and one of the array's ports to the same fabric.",
    source=source("DERIVED"),
    facts=("STO-03",),
    applies=_uses_switched_fibre_channel,
)
def array_out_of_reach(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has no HBA in the same fabric as an array.

    A direct cable to the array counts as a connection. Report open questions for ports whose switch
    is not set. Another rule does so for missing fabric names.
    """
    by_switch = fabrics(plan)
    unknown: dict[str, None] = {}
    for node in plan.nodes:
        hbas = storage_hbas(plan, node, "fibre_channel")
        if not hbas or any(map(is_direct, hbas)):
            continue
        for array in plan.arrays_of("fibre_channel"):
            ports = _ports_with_replicas(plan, array)
            comparisons = {
                _compare_fabrics(by_switch, hba.switch, port.switch)
                for hba in hbas
                for _, port in ports
            }
            if not ports or "same" in comparisons:
                continue
            if "unknown" in comparisons:
                subjects = [_hba_subject(node, hba) for hba in hbas if hba.switch is None]
                subjects += [
                    _port_subject(copy, port) for copy, port in ports if port.switch is None
                ]
                unknown |= dict.fromkeys(subjects)
            else:
                message = f"{node.name} has no HBA in the same fabric as {array.name}."
                yield Problem(path("nodes", node.name), message)
    for subject in unknown:
        yield Unknown(subject, "switch")


def _ports_with_replicas(plan: Plan, array: StorageArray) -> list[tuple[StorageArray, ArrayPort]]:
    """Return the ports of an array and of its replication partners, each with its array."""
    return [(copy, port) for copy in copies(plan)[array.name.casefold()] for port in copy.ports]


@rule(
    Level.RISK,
    title="HBA in a fabric without storage",
    why=(
        "An HBA in a fabric without storage appears to provide a second path but cannot reach any "
        "array."
    ),
    remedy="Connect an array port to the same fabric as the HBA.",
    source=source("DERIVED"),
    facts=("STO-10", "STO-FC-03"),
    applies=_uses_switched_fibre_channel,
)
def dead_end_hba(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each HBA that reaches no array while another HBA in the same node does."""
    by_switch = fabrics(plan)
    switches = {port.switch for array in plan.arrays_of("fibre_channel") for port in array.ports}
    for node in plan.nodes:
        compared_hbas = [
            (hba, {_compare_fabrics(by_switch, hba.switch, switch) for switch in switches})
            for hba in storage_hbas(plan, node, "fibre_channel")
        ]
        if not any("same" in comparisons for _, comparisons in compared_hbas):
            continue
        for hba, comparisons in compared_hbas:
            if comparisons == {"different"}:
                message = (
                    f"{hba.name} on {node.name} is connected to {hba.switch}, but no storage array "
                    "is connected to that switch's fabric."
                )
                yield Problem(_hba_subject(node, hba), message)
            elif hba.switch is None and not is_direct(hba):
                yield Unknown(_hba_subject(node, hba), "switch")


@rule(
    Level.RISK,
    title="Node and array on different iSCSI networks",
    why=(
        "iSCSI traffic should not be routed, but a node on a different network cannot reach the "
        "array without a router."
    ),
    remedy=(
        "Connect the node to one of the array's iSCSI networks, or connect an array port to one "
        "of the node's iSCSI networks."
    ),
    source=source("PRACTICE"),
    facts=("STO-03", "STO-ISCSI-05"),
    applies=lambda plan: plan.has_storage("iscsi"),
)
def array_off_the_iscsi_networks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has no iSCSI network in common with an array.

    Other rules cover nodes with no iSCSI network or with an iSCSI HBA whose network is not set.
    """
    unknown: dict[str, None] = {}
    for node in plan.nodes:
        node_networks = _iscsi_networks(plan)[node.name]
        if not node_networks:
            continue
        for array in plan.arrays_of("iscsi"):
            ports = _ports_with_replicas(plan, array)
            array_networks = _networks(port for _, port in ports)
            if not ports or node_networks & array_networks:
                continue
            undecided = [_port_subject(copy, port) for copy, port in ports if port.network is None]
            unknown |= dict.fromkeys(undecided)
            if not undecided:
                message = f"{node.name} and {array.name} do not share an iSCSI network."
                yield Problem(path("nodes", node.name), message)
    for subject in unknown:
        yield Unknown(subject, "network")


@once_per_plan
def _iscsi_networks(plan: Plan) -> dict[str, set[str]]:
    """Map each node name to the case-folded names of the node's iSCSI networks.

    The set is empty if the network of one of the node's HBAs is not set.
    """
    networks_by_node: dict[str, set[str]] = {}
    for node in plan.nodes:
        networks = {port.network for port in storage_ports(plan, node, "iscsi")}
        if None in networks:
            networks_by_node[node.name] = set()
        else:
            networks_by_node[node.name] = {network for network in networks if network}
    return networks_by_node


def _networks(ports: Iterable[ArrayPort]) -> set[str]:
    return {port.network.casefold() for port in ports if port.network}


@rule(
    Level.RISK,
    title="Array not connected to every iSCSI network",
    why=(
        "If the array has no port on an iSCSI network, the NICs on that network appear to provide "
        "another path but cannot reach the array without a router."
    ),
    remedy="Connect an array port to each iSCSI network.",
    source=source("DERIVED"),
    facts=("STO-10", "STO-ISCSI-05"),
    applies=lambda plan: plan.has_storage("iscsi"),
)
def array_missing_on_a_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that has ports on some of the nodes' iSCSI networks but not on all.

    An array does not need a port on a network in another site.
    """
    nodes_by_network: dict[str, list[str]] = {}
    for node in plan.nodes:
        for name in sorted(_iscsi_networks(plan)[node.name]):
            nodes_by_network.setdefault(name, []).append(node.name)
    for array in plan.arrays_of("iscsi"):
        array_networks = _networks(array.ports)
        if not array_networks & set(nodes_by_network):
            continue
        for port in array.ports:
            if port.network is None:
                yield Unknown(_port_subject(array, port), "network")
        if any(port.network is None for port in array.ports):
            continue
        for name, nodes in nodes_by_network.items():
            network = plan.network_by_name[name]
            is_remote = network.site and array.site and not same_name(network.site, array.site)
            if name not in array_networks and not is_remote:
                message = (
                    f"{array.name} is not connected to {network.name}, an iSCSI network used by "
                    f"{join_names(nodes)}."
                )
                yield Problem(path("storage", "arrays", array.name), message)


@rule(
    Level.RISK,
    title="All array ports on one switch or fabric",
    why=(
        "If all array ports are connected to one switch or fabric and it fails, even nodes with a "
        "second path lose access to the array."
    ),
    remedy="Connect each array controller to both switches or fabrics.",
    source=source("DERIVED"),
    facts=("STO-FC-03", "STO-ISCSI-05", "STO-ISCSI-22", "CERT-29"),
    applies=lambda plan: plan.has_storage(*SWITCHED_TYPES),
)
def array_on_one_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose ports are all on one switch or fabric while the nodes use several.

    Arrays with a single port are skipped, and so is storage software on the nodes.
    """
    for kind in SWITCHED_TYPES:
        switches = {port.switch for node in plan.nodes for port in storage_ports(plan, node, kind)}
        if len({fabric_of(plan, switch) for switch in switches if switch}) > 1:
            arrays = tuple(array for array in plan.arrays_of(kind) if not is_hosted(plan, array))
            yield from _on_one_switch(plan, arrays)


def _on_one_switch(plan: Plan, arrays: tuple[StorageArray, ...]) -> Iterator[Problem | Unknown]:
    for array in arrays:
        ports = (*active_ports(array), *twin_ports(array))
        port_fabrics = {fabric_of(plan, port.switch) for port in ports if port.switch}
        if len(array.ports) < 2 or len(port_fabrics) > 1:
            continue
        undecided = [port for port in ports if not port.switch]
        for port in undecided:
            yield Unknown(_port_subject(array, port), "switch")
        if not undecided:
            switch_names = join_names(port.switch for port in ports if port.switch)
            noun = "ports" if len(ports) == len(array.ports) else "active ports"
            message = (
                f"All {noun} on {array.name} are connected to the same switch, stack or fabric "
                f"({switch_names})."
            )
            yield Problem(path("storage", "arrays", array.name), message)


@rule(
    Level.RISK,
    title="No link between node and array switches",
    why=(
        "A storage path works only if the node's switch is linked to one that the array is "
        "connected to."
    ),
    remedy="Connect the node's port to one of the array's switches, or link the two switches.",
    source=source("DERIVED"),
    facts=("STO-03",),
    applies=lambda plan: plan.has_storage("iscsi", "fibre_channel"),
)
def no_link_to_array(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each storage port whose switch reaches none of the array ports that it should.

    If a switch on the way lists no links at all, they are an open question instead.
    """
    unknown: dict[str, None] = {}
    for node in plan.nodes:
        for port in (
            *storage_ports(plan, node, "iscsi"),
            *storage_ports(plan, node, "fibre_channel"),
        ):
            switch = plan.switch_by_name.get((port.switch or "").casefold())
            targets = _target_switches(plan, port) if switch else set()
            if switch is None or not targets or _is_linked(plan, switch.name, targets):
                continue
            ends = (switch.name, *sorted(targets))
            if unlinked := [name for name in ends if len(linked_groups(plan)[name]) == 1]:
                unknown[path("switches", unlinked[-1])] = None
            else:
                yield Problem(
                    path("nodes", node.name, port.kind, port.name),
                    f"{port.name} on {node.name} is connected to {switch.name}, which has no link "
                    f"to {join_names(sorted(targets))}.",
                )
    for subject in unknown:
        yield Unknown(subject, "connected_to")


def _target_switches(plan: Plan, port: StoragePort) -> set[str]:
    """Return the switches of the array ports on a port's iSCSI network or in its fabric."""
    names = set()
    for array in plan.arrays_of(port.storage):
        for target in array.ports:
            if port.storage == "iscsi":
                is_reached = port.network and same_name(target.network or "", port.network)
            else:
                is_reached = _compare_fabrics(fabrics(plan), port.switch, target.switch) == "same"
            if is_reached and not target.switch:
                return set()  # It may be on the node's switch.
            if is_reached and target.switch:
                names.add(plan.switch_by_name[target.switch.casefold()].name)
    return names


def _is_linked(plan: Plan, switch: str, targets: set[str]) -> bool:
    """Return whether links join the switches, or uplinks through the client's network."""
    group = linked_groups(plan)[switch]
    if group & targets:
        return True
    has_uplink = (bool(linked_groups(plan)[name] & uplinked(plan)) for name in targets)
    return bool(group & uplinked(plan)) and any(has_uplink)

"""Rules about the paths from nodes to the storage: HBAs, NICs, fabrics, MPIO."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.connections.storage_paths import (
    certain_paths,
    fabric_of,
    independent_ports,
    paths,
    storage_hbas,
    storage_ports,
)
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.single_points import worse_than_failover
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.core.hardware.hosted_arrays import has_local_storage
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import ask_to_compare
from planner.engine.rules.queries.storage import SWITCHED_TYPES
from planner.engine.schema import Hba, Node, StorageArray

TYPE_WORDS = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS"}
MULTIPATH_TYPES = tuple(TYPE_WORDS)
NEEDS_HBA = ("fibre_channel", "sas")


def uses_storage_paths(plan: Plan) -> bool:
    """Return whether the nodes use array LUNs over iSCSI, Fibre Channel or SAS."""
    return plan.has_storage(*MULTIPATH_TYPES)


def _labeled_types(plan: Plan, *among: str) -> list[tuple[str, str]]:
    """Return (storage type, label) for each storage type in ``among`` that the plan uses.

    The label is for messages. It names the type, as in ``iSCSI storage``, only if the plan uses
    several block storage types. Otherwise it is just ``storage``.
    """
    types = [kind for kind in plan.storage_types if kind in MULTIPATH_TYPES]
    return [
        (kind, f"{TYPE_WORDS[kind]} storage" if len(types) > 1 else "storage")
        for kind in types
        if kind in among
    ]


def _cabled_nodes(plan: Plan, kind: str) -> list[Node]:
    """Return the nodes that depend on their cables, because the storage does not run on them."""
    return [node for node in plan.nodes if not has_local_storage(plan, node, kind)]


def _subject_for_nodes(plan: Plan, nodes: list[str]) -> str:
    """Return the path of the plan object to which a finding about these nodes is attached.

    The path is ``storage`` if all nodes are affected, the node's own path if only one is, and
    ``nodes`` otherwise.
    """
    if len(nodes) == len(plan.nodes):
        return "storage"
    return path("nodes", nodes[0]) if len(nodes) == 1 else "nodes"


def _describe_nodes(plan: Plan, nodes: list[str]) -> str:
    if len(nodes) == len(plan.nodes) > 1:
        return "Every node"
    return join_names(nodes)


def _verb(plan: Plan, nodes: list[str], singular: str, plural: str) -> str:
    """Return the singular or the plural form of a verb for a message about nodes.

    The verb agrees with the phrase that ``_describe_nodes`` returns for ``nodes``. That phrase is
    singular both for one node and for all of the plan's nodes.
    """
    return plural if 1 < len(nodes) < len(plan.nodes) else singular


@rule(
    Level.BLOCKER,
    title="Node without a storage HBA",
    why="Nodes can access Fibre Channel and SAS storage only through an HBA.",
    remedy="Equip the node with an HBA that matches the storage type.",
    source=source("W-CREQ"),
    facts=("NET-02", "STO-01"),
    applies=lambda plan: plan.has_storage(*NEEDS_HBA),
)
def no_hba(plan: Plan) -> Iterator[Problem | Unknown]:
    for kind, label in _labeled_types(plan, *NEEDS_HBA):
        for node in plan.nodes:
            if not storage_hbas(plan, node, kind):
                yield from _without_hba(
                    node, f"no {TYPE_WORDS[kind]} HBA and cannot reach the {label}"
                )


def _without_hba(node: Node, deficiency: str) -> Iterator[Problem | Unknown]:
    undecided = [hba for hba in node.hbas if hba.kind is None]
    if not node.hbas:
        yield Unknown(path("nodes", node.name), "hbas")
    elif undecided:
        for hba in undecided:
            yield Unknown(path("nodes", node.name, "hbas", hba.name), "kind")
    else:
        yield Problem(path("nodes", node.name), f"{node.name} has {deficiency}.")


@rule(
    Level.RISK,
    title="Different HBA models, drivers or firmware",
    why=(
        "Microsoft recommends identical HBAs, drivers and firmware in all nodes, so you should mix "
        "them only if the array vendor supports the combination."
    ),
    remedy=(
        "Use the same HBA model, driver and firmware in every node, or get a written support "
        "statement from the array vendor."
    ),
    source=source("W-CREQ"),
    facts=("STO-FC-01", "STO-SAS-01", "CERT-20", "CERT-21"),
    applies=lambda plan: plan.has_storage(*NEEDS_HBA),
)
def hbas_differ(plan: Plan) -> Iterator[Problem | Unknown]:
    for kind, _ in _labeled_types(plan, *NEEDS_HBA):
        yield from _compare_hbas(
            [(node, hba) for node in plan.nodes for hba in storage_hbas(plan, node, kind)]
        )


def _compare_hbas(hbas: list[tuple[Node, Hba]]) -> Iterator[Problem | Unknown]:
    for field in ("model", "driver", "firmware"):
        values = [
            (path("nodes", node.name, "hbas", hba.name), getattr(hba, field)) for node, hba in hbas
        ]
        distinct_values = list(dict.fromkeys(value for _, value in values if value is not None))
        if len({value.casefold() for value in distinct_values}) > 1:
            label = {"model": "models", "driver": "drivers", "firmware": "firmware versions"}[field]
            yield Problem(
                "nodes", f"The cluster uses different HBA {label}: {join_names(distinct_values)}."
            )
        else:
            yield from ask_to_compare(values, field)


@rule(
    Level.UNSUPPORTED,
    title="Multiple storage paths without MPIO",
    why=(
        "Microsoft requires a cluster's multipath solution to be based on Multipath I/O (MPIO), "
        "which provides the redundancy across the storage paths."
    ),
    remedy=(
        "Install MPIO on every node and configure it to claim the LUNs, so that each LUN appears "
        "as one disk instead of one disk per path."
    ),
    source=source("W-2NODEFS"),
    more_sources=(source("W-CSVM"),),
    facts=("STO-08", "STO-ISCSI-12"),
    tests=("STO-09",),
    applies=lambda plan: uses_storage_paths(plan) and bool(plan.nodes),
)
def mpio_off(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report disabled MPIO if a node has more than one path to an array.

    If the MPIO setting is missing, report an open question unless every node is known to have a
    single path.
    """
    if plan.storage.mpio.enabled:
        return
    labeled_types = _labeled_types(plan, *MULTIPATH_TYPES)
    if plan.storage.mpio.enabled is None:
        if any(_may_need_mpio(plan, kind) for kind, _ in labeled_types):
            yield Unknown("storage", "mpio/enabled")
        return
    for kind, label in labeled_types:
        multipath = [count for count in _count_paths(plan, kind) if count.paths > 1]
        if multipath:
            node, array, _ = multipath[0]
            node_ports = independent_ports(storage_ports(plan, node, kind))
            array_ports = f" ({pluralize(len(array.ports), 'port')})" if array else ""
            message = (
                f"MPIO is disabled, but there are multiple paths between {node.name} "
                f"({pluralize(node_ports, label + ' port')}) and the array{array_ports}."
            )
            yield Problem("storage", message)


def _may_need_mpio(plan: Plan, kind: str) -> bool:
    arrays = plan.arrays_of(kind)
    are_ports_known = bool(arrays) and all(array.ports for array in arrays)
    return not are_ports_known or any(count.paths != 1 for count in _count_paths(plan, kind))


class _PathCount(NamedTuple):
    node: Node
    array: StorageArray | None  # None if no array's ports are known yet
    paths: int


def _count_paths(plan: Plan, kind: str) -> list[_PathCount]:
    """Count the paths from each node to each array of a storage type."""
    arrays = [array for array in plan.arrays_of(kind) if array.ports]
    return [
        _PathCount(node, array, _number_of_paths(plan, node, kind, array))
        for node in plan.nodes
        for array in arrays or (None,)
    ]


def _number_of_paths(plan: Plan, node: Node, kind: str, array: StorageArray | None) -> int:
    """Return the number of paths from the node to the array for the storage type ``kind``.

    If the plan defines no path between them, each of the node's independent storage ports counts as
    one path. A direct or SAS cable reaches only one array port. Once the plan says whether MPIO is
    enabled, paths whose network is not set are ignored.
    """
    find_paths = paths if plan.storage.mpio.enabled is None else certain_paths
    storage_paths = find_paths(plan, node, array) if array else ()
    ports = storage_ports(plan, node, kind)
    if not storage_paths:
        return independent_ports(ports)
    switched_teams = {port.team for port in ports if port.team and not port.direct}
    distinct_paths = set()
    for storage_path in storage_paths:
        port = storage_path.port
        initiator = port.team or (port.kind, port.name)  # A team's members count as one port.
        is_direct = port.direct and port.team not in switched_teams
        reaches_one_port = is_direct or (kind == "sas" and port.switch is None)
        # Such a cable counts once, however many array ports it might be plugged into.
        target = None if reaches_one_port else storage_path.target.name
        distinct_paths.add((initiator, port.network, target))
    return len(distinct_paths)


@rule(
    Level.RISK,
    title="MPIO without a device-specific module (DSM)",
    why=(
        "MPIO needs a DSM for the array, either from the array vendor or the one that is included "
        "in Windows Server."
    ),
    remedy=(
        "Set “Device-specific module (DSM)” to “Vendor DSM”, or to “Microsoft DSM” if the array "
        "vendor supports it."
    ),
    source=source("W-CREQ"),
    facts=("STO-09", "STO-FC-06"),
    applies=lambda plan: uses_storage_paths(plan) and plan.storage.mpio.enabled is True,
)
def no_dsm(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the MPIO device-specific module (DSM) is not set."""
    if plan.storage.mpio.dsm is None:
        yield Unknown("storage", "mpio/dsm")


@rule(
    Level.RISK,
    title="Single NIC or HBA port for storage",
    why=(
        "A single storage path is a single point of failure. If its port, cable or switch fails, "
        "the node loses its connection to the array."
    ),
    remedy=(
        "Add a second port for storage traffic to each node, on a separate card, and connect it "
        "through a separate switch or directly to the other controller."
    ),
    source=source("W-ARCH"),
    facts=("STO-10", "STO-ISCSI-05", "STO-FC-03", "CERT-29"),
    applies=uses_storage_paths,
)
def single_path(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that reach their storage through a single HBA port, iSCSI NIC or team.

    Other rules cover nodes without any storage port. An HBA whose type is not set might be the
    second path, so it gets an open question.
    """
    unknown: dict[str, None] = {}
    for kind, label in _labeled_types(plan, *MULTIPATH_TYPES):
        nodes: list[str] = []
        port_names: list[str] = []
        nouns: list[str] = []
        for node in _cabled_nodes(plan, kind):
            ports = storage_ports(plan, node, kind)
            if independent_ports(ports) != 1:
                continue
            undecided = [hba.name for hba in node.hbas if hba.kind is None]
            if undecided:
                unknown |= {path("nodes", node.name, "hbas", name): None for name in undecided}
                continue
            port = ports[0]
            nodes.append(node.name)
            port_names.append(port.team or port.name)
            if port.team:
                nouns.append("team")
            elif any(hba.name == port.name for hba in node.hbas):
                nouns.append("HBA port")
            else:
                nouns.append("NIC")
        if nodes:
            reaches = _verb(plan, nodes, "reaches", "reach")
            message = (
                f"{_describe_nodes(plan, nodes)} {reaches} the {label} through only one "
                f"{' or '.join(dict.fromkeys(nouns))} ({join_names(port_names)})."
            )
            yield Problem(_subject_for_nodes(plan, nodes), message)
    for subject in unknown:
        yield Unknown(subject, "kind")


@rule(
    Level.RISK,
    title="All storage ports on one card",
    why="If the card fails, the node loses all of the storage paths that use it at the same time.",
    remedy="Distribute each node's storage ports across two cards.",
    source=source("DERIVED"),
    facts=("STO-FC-03", "CERT-29"),
    applies=uses_storage_paths,
)
def one_card(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that have several storage ports, all on the same card.

    An HBA is only a recommendation if the VMs keep running without it.
    """
    for kind, label in _labeled_types(plan, *MULTIPATH_TYPES):
        nodes: list[str] = []
        for node in _cabled_nodes(plan, kind):
            ports = storage_ports(plan, node, kind)
            cards = {port.card.casefold() for port in ports if port.card}
            if independent_ports(ports) < 2 or len(cards) > 1:
                continue
            undecided = [port for port in ports if not port.card]
            for port in undecided:
                yield Unknown(path("nodes", node.name, port.kind, port.name), "card")
            if not undecided:
                nodes.append(node.name)
        if nodes:
            uses = _verb(plan, nodes, "uses", "use")
            message = f"{_describe_nodes(plan, nodes)} {uses} a single card for all {label} ports."
            is_minor = kind in NEEDS_HBA and _vms_survive_hba(plan, nodes[0], kind)
            yield Problem(_subject_for_nodes(plan, nodes), message, is_minor=is_minor)


def _vms_survive_hba(plan: Plan, node_name: str, kind: str) -> bool:
    """Return whether a node that loses its only HBA reaches all VM disks through another node."""
    purposes = {volume.purpose for volume in plan.volumes_on(kind)}
    if len(plan.nodes) < 2 or "csv" not in purposes:
        return False
    port = storage_ports(plan, plan.node_by_name[node_name.casefold()], kind)[0]
    card = Component("card", (node_name, port.card or ""))
    impact = worse_than_failover(SharedResults(plan), card)
    return impact is None or not (impact.is_outage or impact.lost_data_volumes)


@rule(
    Level.RISK,
    title="All storage paths through one switch or fabric",
    why=(
        "If all of a node's paths to its storage use the same switch or fabric, a single failure "
        "interrupts all of those paths."
    ),
    remedy="Connect the second storage path to a different fabric or an independent switch.",
    source=source("DERIVED"),
    facts=("STO-FC-03", "STO-ISCSI-05", "CERT-29"),
    applies=lambda plan: plan.has_storage(*SWITCHED_TYPES),
)
def one_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that have several storage ports, all on the same switch, stack or fabric.

    A port that is cabled directly to the array counts as an independent path.
    """
    for kind, label in _labeled_types(plan, *SWITCHED_TYPES):
        nodes: list[str] = []
        for node in _cabled_nodes(plan, kind):
            ports = storage_ports(plan, node, kind)
            fabrics = {fabric_of(plan, port.switch) for port in ports if port.switch}
            direct_cables = sum(port.direct for port in ports)
            if independent_ports(ports) < 2 or len(fabrics) + direct_cables > 1:
                continue
            undecided = [port for port in ports if not port.switch and not port.direct]
            for port in undecided:
                yield Unknown(path("nodes", node.name, port.kind, port.name), "switch")
            if not undecided:
                nodes.append(node.name)
        if nodes:
            verb = _verb(plan, nodes, "connects", "connect")
            their = _verb(plan, nodes, "its", "their")
            ends = f"all of {their} {label} ports to the same switch, stack or fabric"
            yield Problem(
                _subject_for_nodes(plan, nodes), f"{_describe_nodes(plan, nodes)} {verb} {ends}."
            )

"""The operations that visit, add, remove and upgrade nodes."""

from dataclasses import replace
from typing import Any

from planner.engine.analysis.capacity.storage_pool import pool_volumes
from planner.engine.analysis.connections.storage_paths import (
    StoragePort,
    array_cables,
    direct_cable,
    paths,
    storage_ports,
)
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.placement import place_all
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS, resiliency_to_build
from planner.engine.change_plan.effects.direct_cables import cables_without_port
from planner.engine.change_plan.effects.states import edited, edits_of
from planner.engine.change_plan.operations.backlog import Backlog
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.work import (
    AddNode,
    RaiseFunctionalLevel,
    RemoveNode,
    UpgradeWindows,
    VisitNode,
)
from planner.engine.core.hardware.hosted_arrays import storage_vms
from planner.engine.core.paths import Names, find_item
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.added_parts import new_gpus
from planner.engine.schema import Node, StorageArray
from planner.engine.schema.fields import Version

CAPACITY_FIELDS = ("memory_gib", "numa_nodes", "processor")
CONNECTION_FIELDS = (
    "hbas", "interfaces", "iscsi_initiator", "management_switch", "management_switch_port", "nics",
)  # fmt: skip

# These follow from other values, and are no reason for a visit by themselves.
DERIVED_FIELDS = ("iscsi_initiator", "numa_nodes")


def upgrade_path(start: Plan, target: Plan) -> tuple[Version, ...]:
    """Return the versions that the cluster passes through, starting with today's."""
    first, last = start.oldest_version, target.node_versions[-1]
    level = start.cluster.upgrade_from  # An earlier upgrade may not have been completed.
    if level and not at_least(level, first) and (last != first or not target.cluster.upgrade_from):
        first = level
    return VERSIONS[VERSIONS.index(first) : VERSIONS.index(last) + 1] or (first,)


def local_vms(plan: Plan, node: str) -> tuple[str, ...]:
    """Return the VMs that are tied to a node. If their hosts are unknown, any of them may be."""
    tied = [name for name, instance in vm_instances(plan).items() if instance.tied]
    return tuple(
        name
        for name in tied
        if place_all(plan).hosts.get(name, node).casefold() == node.casefold()
        and name not in storage_vms(plan)
    )


def visit_nodes(backlog: Backlog) -> None:
    """Visit each node that stays. On Windows Server 2012 R2, a new SET team has to wait."""
    for old in backlog.current.nodes:
        planned = _planned_node(backlog, old)
        if planned is None:
            continue
        new = _with_fields(old, planned, CAPACITY_FIELDS)
        if new_gpus(old, planned):
            new = _with_fields(new, planned, ("gpu_count", "gpu_model"))
        gets_set_later = at_least(backlog.target.version_of(planned), "2016") and not at_least(
            backlog.current.version_of(old), "2016"
        )
        if needs_set(backlog) and gets_set_later:
            _visit(backlog, old, new, ends_old_setup=False)
        else:
            new = _with_old_storage(backlog, old, _with_fields(new, planned, CONNECTION_FIELDS))
            _visit(backlog, old, new, ends_old_setup=old.name not in backlog.nodes_with_new_setup)


def _visit(backlog: Backlog, old: Node, new: Node, *, ends_old_setup: bool) -> None:
    settings = _setup_changes(backlog, old, new) if ends_old_setup else ()
    if not settings and all(change.is_in(*DERIVED_FIELDS) for change in differences(old, new)):
        return
    had_new_setup = old.name in backlog.nodes_with_new_setup
    old_setup = _setup(backlog, old, is_new=had_new_setup)
    new_setup = _setup(backlog, new, is_new=had_new_setup or ends_old_setup)
    work = VisitNode(old, new, old_setup, new_setup, settings)
    backlog.add(work, {("nodes", old.name): new}, old.name, ends_old_setup=ends_old_setup)


def needs_set(backlog: Backlog) -> bool:
    return _has_set(backlog.target) and not _has_set(backlog.states.start)


def _has_set(plan: Plan) -> bool:
    return any(team.kind == "set" for team in plan.teams)


def _planned_node(backlog: Backlog, node: Node) -> Node | None:
    """Return what a server of the current cluster is to become, or None if it is retired."""
    key = node.name.casefold()
    return None if key in backlog.servers_to_add else backlog.target.node_by_name.get(key)


def _with_fields(node: Node, source: Node, fields: tuple[str, ...]) -> Node:
    return replace(node, **{field: getattr(source, field) for field in fields})


def _setup_changes(backlog: Backlog, old: Node, new: Node) -> tuple[Difference, ...]:
    teams = {nic.team.casefold() for nic in (*old.nics, *new.nics) if nic.team}
    return tuple(
        change
        for change in backlog.states.setup_changes
        if not change.is_in("teams") or change.names[1].casefold() in teams
    )


def _setup(backlog: Backlog, node: Node, *, is_new: bool) -> Plan:
    """Return a plan that describes one node's teams and host settings exactly."""
    plan = edited(backlog.current, {("nodes", node.name): node})
    return backlog.states.completed(backlog.states.with_new_setup(plan) if is_new else plan)


def _with_old_storage(backlog: Backlog, old: Node, new: Node) -> Node:
    """Let a node keep ports to an array that is being retired, until that has no volumes left."""
    current = backlog.current
    in_use = {array_of_volume(current, volume) for volume in current.storage.volumes}
    for key, array in current.array_by_name.items():
        if key in backlog.target.array_by_name or key not in in_use:
            continue
        for port in _ports_to_keep(backlog, old, new, array):
            kept = find_item(getattr(old, port.kind), port.name)
            new = edited(new, {(port.kind, port.name): kept})
            if interface := find_item(old.interfaces, port.network or ""):
                others = [
                    other
                    for other in new.interfaces
                    if other != interface and other.via != port.name
                ]
                new = replace(new, interfaces=(*others, interface))
    return new


def _ports_to_keep(
    backlog: Backlog, old: Node, new: Node, array: StorageArray
) -> list[StoragePort]:
    """Return the ports that stay on a retired array. It shares them with its successor."""
    current = backlog.current
    ports = list(dict.fromkeys(path.port for path in paths(current, old, array)))
    if not any(direct_cable(current, old, port) for port in ports):
        setup = _setup(backlog, new, is_new=True)
        if paths(setup, setup.node_by_name[new.name.casefold()], array):
            return []
    has_successor = backlog.target.array_by_name.keys() <= current.array_by_name.keys()
    planned = {
        (port.kind, port.name)
        for storage in backlog.target.storage_types
        for port in storage_ports(
            backlog.target, backlog.target.node_by_name[new.name.casefold()], storage
        )
    }
    if has_successor and planned <= {(port.kind, port.name) for port in ports}:
        return ports[::2]
    return ports


def add_nodes(backlog: Backlog, interim_version: Version | None = None) -> None:
    """Add the new servers whose names and array ports are free."""
    for key, node in backlog.target.node_by_name.items():
        if key not in backlog.servers_to_add or key in backlog.current.node_by_name:
            continue
        predecessor = next_predecessor(backlog)
        if _waits_for_array_ports(backlog, node) or _has_retired_drives(backlog, predecessor):
            continue
        backlog.servers_to_add.remove(key)
        version = interim_version or backlog.target.version_of(node)
        installed = _installed(backlog, node, version)
        setup = replace(_setup(backlog, installed, is_new=True), windows_server=version)
        edits = {("nodes", node.name): installed} | _mixed_mode(backlog, version)
        backlog.add(AddNode(installed, setup, predecessor), edits, node.name, ends_old_setup=True)


def next_predecessor(backlog: Backlog) -> str:
    """Return the next server to leave if nested volumes, which span only two, are in use."""
    start, retired = backlog.states.start, _retired_nodes(backlog)
    if not retired or not start.has_storage("storage_spaces_direct"):
        return ""
    resiliencies = {resiliency_to_build(start, volume) for volume in pool_volumes(start)}
    return "" if resiliencies.isdisjoint(FOR_TWO_SERVERS) else retired[0].name


def _has_retired_drives(backlog: Backlog, name: str) -> bool:
    return bool(name) and any(
        isinstance(operation.work, AddNode) and operation.work.predecessor == name
        for operation in backlog.operations
    )


def _retired_nodes(backlog: Backlog) -> list[Node]:
    retired = [node for node in backlog.current.nodes if _planned_node(backlog, node) is None]
    return sorted(retired, key=lambda node: node.name.casefold() not in backlog.servers_to_add)


def _waits_for_array_ports(backlog: Backlog, node: Node) -> bool:
    current = backlog.current
    if not array_cables(backlog.states.start) or all(
        _planned_node(backlog, other) for other in current.nodes
    ):
        return False
    lacking_today = cables_without_port(backlog.states.start)
    return cables_without_port(_setup(backlog, node, is_new=True)) > lacking_today


def remove_nodes(backlog: Backlog, interim_version: Version | None = None) -> None:
    """Remove the retired servers. A successor that waits for one of them joins right afterward."""
    retired = _retired_nodes(backlog)
    for node in retired:
        vms = local_vms(backlog.states.start, node.name)
        work = RemoveNode(node, vms, _has_retired_drives(backlog, node.name))
        backlog.add(work, {("nodes", node.name): None}, node.name, ends_old_setup=True)
        add_nodes(backlog, interim_version)
    if retired:
        last = backlog.operations[-1]
        last.edits = {**last.edits, **_common_installation(backlog)}
        backlog.current = edited(backlog.current, last.edits)


def upgrade_nodes(backlog: Backlog, version: Version) -> None:
    """Upgrade the nodes to the next version. A server that is retired skips the last one."""
    prefers_in_place = backlog.target.work.upgrade_method == "in_place"
    for node in backlog.current.nodes:
        planned = _planned_node(backlog, node)
        old_version = backlog.current.version_of(node)
        if planned is None:
            is_due = version != backlog.target.node_versions[-1]
        else:
            is_due = at_least(backlog.target.version_of(planned), version)
        if not is_due or at_least(old_version, version):
            continue
        installed = _installed(backlog, node, version)
        setup = _setup(backlog, installed, is_new=node.name in backlog.nodes_with_new_setup)
        setup = replace(setup, windows_server=version)
        is_in_place = prefers_in_place and node.name not in backlog.nodes_to_reinstall
        backlog.nodes_to_reinstall.discard(node.name)
        vms = () if is_in_place else local_vms(backlog.states.start, node.name)
        work = UpgradeWindows(installed, old_version, version, setup, vms, is_in_place)
        edits = {("nodes", node.name): installed} | _mixed_mode(backlog, version)
        backlog.add(work, edits, node.name)


def raise_functional_level(backlog: Backlog, old: Version, new: Version) -> None:
    if backlog.current.node_versions != (new,):
        return
    edits: dict[Names, Any] = {("windows_server",): new, ("cluster", "upgrade_from"): None}
    for node in backlog.current.nodes:
        edits["nodes", node.name, "windows_server"] = None
    backlog.add(RaiseFunctionalLevel(old, new), edits | _common_installation(backlog))


def _installed(backlog: Backlog, node: Node, version: Version) -> Node:
    """Return a node with a fresh installation, stating what differs from the current cluster's."""
    planned = _planned_node(backlog, node) or node
    values: dict[str, Any] = {
        "windows_server": version,
        "edition": backlog.target.edition_of(planned),
        "installation": backlog.target.installation_of(planned),
    }
    for field, value in values.items():
        if value == getattr(backlog.current, field) and getattr(planned, field) != value:
            values[field] = None
    return replace(node, update_level=planned.update_level, **values)


def _mixed_mode(backlog: Backlog, version: Version) -> dict[Names, Any]:
    oldest = backlog.current.oldest_version
    return {} if at_least(oldest, version) else {("cluster", "upgrade_from"): oldest}


def _common_installation(backlog: Backlog) -> dict[Names, Any]:
    """Return the edits that record the planned edition and installation once all nodes have it."""
    return edits_of(
        change
        for change in backlog.left("edition", "installation")
        if all(getattr(node, change.field) for node in backlog.current.nodes)
    )

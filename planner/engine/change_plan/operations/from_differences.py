"""Turns the differences between two clusters into operations, in the usual order of work."""

from dataclasses import replace
from itertools import pairwise
from typing import Any, Literal

from planner.engine.change_plan.effects.states import NODE_SETUP, States, edited, edits_of
from planner.engine.change_plan.effects.vm_versions import SOURCE_VERSIONS, version_update
from planner.engine.change_plan.operations import (
    node_operations as nodes,
    storage_operations as storage,
)
from planner.engine.change_plan.operations.backlog import Backlog
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.operations.reconnection import reconnect
from planner.engine.change_plan.operations.routines import DOMAIN_FIELDS, LIVE_SETTINGS, MoveDomain
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.change_plan.work import (
    AddDomainController,
    AddSwitch,
    ChangeSettings,
    Manual,
    RemoveSwitch,
    UpdateVmVersions,
)
from planner.engine.core.paths import Names, find_item
from planner.engine.core.plan import Plan
from planner.engine.schema.fields import Version

COMPATIBILITY_MODE = "live_migration/processor_compatibility"
NETWORK_ROLES = ("networks/*/cluster_use", "networks/*/metric", "networks/*/purposes")
CLUSTER_SETTINGS = (
    "cluster/properties", "host/vm_path", "live_migration", "quorum/dynamic_quorum",
    "quorum/no_vote", *NETWORK_ROLES,
)  # fmt: skip
VM_PLACEMENT = ("vms/*/anti_affinity", "vms/*/owners", "vms/*/priority")
VM_SIZES = ("vms/*/dynamic_memory", "vms/*/memory_gib", "vms/*/vcpus")

# New nodes can join in the first round of an upgrade, or wait for the new storage. As a last
# resort, all connections change at once.
Approach = Literal["usual", "nodes_first", "nodes_last", "one_outage"]


def list_operations(
    start: StartingPoint, interim: Plan, target: Plan, approach: Approach
) -> States:
    """Return the operations to ``target``, via the spare ports and addresses of ``interim``."""
    backlog = Backlog(start, interim)
    _prepare_surroundings(backlog)
    if approach == "one_outage":
        if not backlog.servers_to_add:
            nodes.remove_nodes(backlog)
        reconnect(backlog, backlog.left(*NETWORK_ROLES, "live_migration/networks"))
    storage.cable_arrays(backlog)
    _prepare_live_migration(backlog)
    if approach == "nodes_last":
        nodes.visit_nodes(backlog)
        _change_storage(backlog)
    versions = nodes.upgrade_path(start.cluster, target)
    if len(versions) > 1:  # VMs cannot be updated once a node with the next version has joined.
        _update_old_vms(backlog, versions[0], versions[1])
    if len(versions) <= 2:
        _add_nodes(backlog)
    elif approach == "nodes_first":
        _add_nodes(backlog, versions[1])
    nodes.visit_nodes(backlog)
    _protect_quorum(backlog)
    _upgrade_windows(backlog, versions)
    if backlog.servers_to_add:  # Volumes may need the drives of servers that are still waiting.
        nodes.remove_nodes(backlog)
    _change_storage(backlog)
    nodes.remove_nodes(backlog)
    _change_vms_and_settings(backlog)
    backlog.target = target
    _clear_away(backlog)
    return backlog.states


def _prepare_surroundings(backlog: Backlog) -> None:
    backlog.add_manual(change for change in backlog.left("sites") if change.new is not None)
    _protect_quorum(backlog)
    add_domain_controllers(backlog)
    backlog.add_manual(filter(_makes_work_safer, backlog.left("vms")))
    _add_switches(backlog)
    backlog.add_manual(filter(_adds_to_switch, backlog.left("switches")))
    _change_networks(backlog)


def _protect_quorum(backlog: Backlog) -> None:
    if storage.has_witness(backlog.target) and not storage.witness_awaits_mpio(backlog):
        storage.set_witness(backlog)
        storage.set_temporary_witness(backlog)


def add_domain_controllers(backlog: Backlog) -> None:
    if changes := list(filter(_makes_work_safer, backlog.left("directory"))):
        names = tuple(change.new.name for change in changes if change.is_item)
        backlog.add(AddDomainController(names), edits_of(changes))


def _prepare_live_migration(backlog: Backlog) -> None:
    if backlog.target.live_migration.authentication == "kerberos":
        # Credential Guard blocks CredSSP, so this cannot wait until the nodes have changed.
        _change_settings(backlog, backlog.left("live_migration/authentication"))
    if backlog.target.live_migration.processor_compatibility:
        _change_settings(backlog, backlog.left(COMPATIBILITY_MODE), needs_shutdown=True)


def _makes_work_safer(change: Difference) -> bool:
    """Return whether a change frees a VM from its node, or the domain from this cluster."""
    if change.is_in("directory/domain_controllers_outside_cluster", "vms/*/highly_available"):
        return bool(change.new)
    if change.field == "directory/domain_controllers/*":
        return change.old is None and not change.new.on_cluster
    return change.is_in("vms/*/local_device") and change.new is None


def _add_switches(backlog: Backlog) -> None:
    for key, switch in backlog.target.switch_by_name.items():
        if key in backlog.current.switch_by_name:
            continue
        edits: dict[Names, Any] = {("switches", switch.name): switch}
        for peer_key, peer in backlog.current.switch_by_name.items():
            planned = backlog.target.switch_by_name.get(peer_key, peer)
            place = ("switches", peer.name)
            if switch.name in planned.connected_to and switch.name not in peer.connected_to:
                edits[(*place, "connected_to")] = (*peer.connected_to, switch.name)
                edits[(*place, "link_cables")] = planned.link_cables
            if switch.name == planned.stacked_with:
                edits[(*place, "stacked_with")] = switch.name
                edits[(*place, "link_cables")] = planned.link_cables
        backlog.add(AddSwitch(switch), edits, switch.name)


def _adds_to_switch(change: Difference) -> bool:
    """Return whether a change to an existing switch can precede the cabling, unlike a lost link."""
    if change.names[-1] == "connected_to":
        return set(change.old) < set(change.new)
    return bool(change.new)


def _change_networks(backlog: Backlog) -> None:
    """Add a manual operation for what must change on all devices of a network at once."""
    domain_move = MoveDomain.claim(backlog.current, backlog.left(*DOMAIN_FIELDS))
    changes = [
        change
        for change in backlog.left("networks")
        if not (
            change.is_item
            or change in domain_move
            or change.is_in(*NETWORK_ROLES, *NODE_SETUP, *LIVE_SETTINGS)
        )
    ]
    if not changes:
        return
    renumbered = {change.names[1] for change in changes if change.names[-1] == "subnet"}
    edits = edits_of(changes) | _new_addresses(backlog, renumbered)
    if any(address.network in renumbered for address in backlog.current.cluster.addresses):
        edits |= edits_of(backlog.left("cluster/addresses"))
    work = Manual(tuple(differences(backlog.current, edited(backlog.current, edits))))
    backlog.add(work, edits)


def _new_addresses(backlog: Backlog, networks: set[str]) -> dict[Names, Any]:
    edits: dict[Names, Any] = {}
    for key, node in backlog.current.node_by_name.items():
        planned = list(backlog.target.node_by_name.get(key, node).interfaces)
        interfaces = list(node.interfaces)
        for index, interface in enumerate(interfaces):
            if interface.network in networks and (new := find_item(planned, interface.network)):
                planned.remove(new)
                interfaces[index] = replace(interface, address=new.address)
                edits["nodes", node.name, "interfaces"] = tuple(interfaces)
    for key, array in backlog.current.array_by_name.items():
        for port in array.ports:
            new = find_item(backlog.target.array_by_name.get(key, array).ports, port.name)
            if new and port.network in networks and new.network == port.network:
                edits["storage", "arrays", array.name, "ports", port.name, "address"] = new.address
    return edits


def _add_nodes(backlog: Backlog, interim_version: Version | None = None) -> None:
    """Add the nodes, and let the VMs use them before any other node is drained."""
    nodes.add_nodes(backlog, interim_version)
    _change_settings(backlog, backlog.left(*VM_PLACEMENT))
    if nodes.next_predecessor(backlog):  # No other node may be drained while drives are retired.
        nodes.remove_nodes(backlog, interim_version)


def _update_old_vms(backlog: Backlog, old: Version, new: Version) -> None:
    if update := version_update(backlog.current, old, new):
        backlog.add(update, {})


def _upgrade_windows(backlog: Backlog, versions: tuple[Version, ...]) -> None:
    vm_origin = versions[0]
    for old, new in pairwise(versions):
        if vm_origin != old and vm_origin not in SOURCE_VERSIONS[new]:
            backlog.add(UpdateVmVersions(vm_origin, new), {})
            vm_origin = old
        elif old != versions[0]:
            _update_old_vms(backlog, old, new)
        if new == versions[-1]:
            _add_nodes(backlog)
        nodes.upgrade_nodes(backlog, new)
        if new == versions[-1]:
            nodes.remove_nodes(backlog)
        nodes.raise_functional_level(backlog, old, new)
        nodes.visit_nodes(backlog)


def _change_storage(backlog: Backlog) -> None:
    storage.add_drives(backlog)
    backlog.add_manual(backlog.left("storage/arrays/*/usable_gib"))
    storage.add_arrays(backlog)
    nodes.visit_nodes(backlog)  # Ports that both arrays need are divided between them.
    storage.replace_pool_volumes(backlog)
    storage.replace_luns(backlog)
    storage.grow_volumes(backlog)
    if storage.has_witness(backlog.target):
        storage.set_witness(backlog)
    storage.move_storage(backlog)
    nodes.visit_nodes(backlog)


def _change_vms_and_settings(backlog: Backlog) -> None:
    _change_settings(backlog, backlog.left(COMPATIBILITY_MODE, *VM_SIZES), needs_shutdown=True)
    _change_settings(backlog, backlog.left(*CLUSTER_SETTINGS))
    backlog.add_manual(change for change in backlog.left("vms") if not backlog.is_backup_vm(change))


def _change_settings(
    backlog: Backlog, changes: list[Difference], *, needs_shutdown: bool = False
) -> None:
    if changes:
        backlog.add(ChangeSettings(tuple(changes), needs_shutdown), edits_of(changes))


def _clear_away(backlog: Backlog) -> None:
    """Remove what is no longer used, leave the spare ports, and hand the rest to manual tasks."""
    if not storage.has_witness(backlog.target):
        storage.set_witness(backlog)
    backlog.add_manual(change for change in backlog.left("storage/volumes") if change.is_item)
    storage.remove_arrays(backlog)
    storage.unplug_array_ports(backlog)
    storage.cable_arrays(backlog)
    nodes.visit_nodes(backlog)
    for key, switch in backlog.current.switch_by_name.items():
        if key not in backlog.target.switch_by_name:
            backlog.add(RemoveSwitch(switch), {("switches", switch.name): None}, switch.name)
    backlog.add_routine(MoveDomain, backlog.left(*DOMAIN_FIELDS))
    backlog.add_manual(
        work_left(backlog.states.after(frozenset(backlog.operations)), backlog.target)
    )


def work_left(cluster: Plan, target: Plan) -> list[Difference]:
    """Return the differences, apart from where a Windows version that stays the same is stated."""
    has_versions = bool(cluster.nodes) and all(
        cluster.version_of(node) == target.version_of(target.node_by_name.get(key, node))
        for key, node in cluster.node_by_name.items()
    )
    return [
        change
        for change in differences(cluster, target)
        if not (has_versions and change.is_in("windows_server", "nodes/*/windows_server"))
    ]

"""Determines what happens to the VMs while array cables move."""

from collections.abc import Collection

from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.effects.effect import Effect, stopping, undecided
from planner.engine.change_plan.effects.live_paths import Inference, live_ports
from planner.engine.change_plan.effects.states import States, edited
from planner.engine.change_plan.work import ArrayPortChange, CableArray
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import find_item, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import StorageArray, Volume


def vms_on(plan: Plan, volumes: Collection[Volume]) -> list[str]:
    """Return the VMs that have, or may have, a disk on one of the volumes."""
    names = {"", *(volume.name.casefold() for volume in volumes)}
    return [
        name
        for name, instance in vm_instances(plan).items()
        if not instance.vm.disks
        or any((disk.volume or "").casefold() in names for disk in instance.vm.disks)
    ]


@once_per_plan
def single_path_arrays(plan: Plan) -> set[str]:
    """Return the arrays that hold volumes, and to which some node has only one path."""
    in_use = {array_of_volume(plan, volume) for volume in plan.storage.volumes}
    return {
        array.name
        for key, array in plan.array_by_name.items()
        if key in in_use and any(paths_to(plan, node, array) == 1 for node in plan.nodes)
    }


def cabling_effect(states: States, cluster: Plan, work: CableArray) -> Effect:
    """Check that every node keeps a path while each cable in turn is unplugged."""
    key = work.array.casefold()
    old_array = cluster.array_by_name[key]
    for change in work.ports:
        if effect := unplugging_effect(
            cluster, cluster.array_by_name[key], change, states.inferences
        ):
            return effect
        place = ("storage", "arrays", work.array, "ports", change.name)
        cluster = states.completed(edited(cluster, {place: change.new}))
    controllers = {port.controller for port in old_array.ports}
    if any(new and not old and new.controller not in controllers for _, old, new in work.ports):
        why = (
            "Some arrays must restart to take another controller. The VMs can keep running only "
            f"if the vendor confirms that {work.array} does not."
        )
        return _array_outage(cluster, old_array, why)
    return Effect("none", f"Every node keeps a path to {work.array}.")


def unplugging_effect(
    plan: Plan, array: StorageArray, change: ArrayPortChange, accepted: frozenset[Inference]
) -> Effect | None:
    if change.old is None:
        return None
    targets = {node.name: live_ports(plan, node, array, accepted) for node in plan.nodes}
    if not any(targets.values()):
        field = "interfaces" if plan.type_of(array) in ("iscsi", "smb") else "hbas"
        missing = [(path("nodes", node.name), field) for node in plan.nodes]
        return undecided(f"The plan does not show the nodes' paths to {array.name}.", missing)
    port = find_item(array.ports, change.name)
    users = [node for node, ports in targets.items() if port in ports]
    if plan.type_of(array) == "smb":
        # SMB Multichannel fails over only between the ports of one file server.
        siblings = {other for other in array.ports if other.controller == port.controller}
        multihomed = [targets[node] for node in users if len(targets[node]) > 1]
        if any(ports & siblings == {port} for ports in multihomed):
            why = f"The shares must move to another file server before {change.name} is unplugged."
            return Effect("unknown", why)
    has_mpio = plan.type_of(array) == "smb" or plan.storage.mpio.enabled
    if stranded := [node for node in users if len(targets[node]) == 1]:
        why = f"{change.name} is the only path from {join_names(stranded)} to {array.name}."
    elif not users or has_mpio:
        return None
    elif has_mpio is None:
        why = "The plan does not say whether the nodes use MPIO."
        return Effect("unknown", why, missing_values=(("storage/mpio", "enabled"),))
    else:
        why = f"Without MPIO, no other path takes over from {change.name}."
    return _array_outage(plan, array, why)


def _array_outage(plan: Plan, array: StorageArray, why: str) -> Effect:
    volumes = [
        volume
        for volume in plan.storage.volumes
        if array_of_volume(plan, volume) in (None, array.name.casefold())
    ]
    return stopping(plan, vms_on(plan, volumes), why)

"""Decides whether a change needs a new cluster, and finds what that takes from the running one."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.connections.port_numbers import ports_today
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.known_hardware.processors import vendor_of
from planner.engine.core.paths import Names, parts_at
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.baseline import existing_device, renamed_baseline
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.schema import StorageArray, Volume
from planner.engine.schema.fields import Version, same_name

NEEDS_NEW_CLUSTER = "This change needs a new cluster beside the old one, because {}."
SEPARATE_STORAGE = "the old and the new servers cannot reach each other's storage"
NODE_PORTS = ("nodes/*/nics/*", "nodes/*/hbas/*")
ARRAY_PORTS = "storage/arrays/*/ports/*"
ADDRESSES = (
    "cluster/addresses/*/address",
    "nodes/*/management_address",
    "nodes/*/interfaces/*/address",
    "nodes/*/hbas/*/address",
    f"{ARRAY_PORTS}/address",
)


class Clash(NamedTuple):
    """A value of the new cluster that the running one still uses."""

    names: Names
    resource: str  # such as "the name HV01"

    @property
    def message(self) -> str:
        return f"The old cluster still uses {self.resource} while the new one is built."


@once_per_plan
def is_new_cluster(plan: Plan) -> bool:
    """Return whether a change builds a cluster on new servers, beside the running one."""
    return replaces_all_servers(plan) and bool(new_cluster_cause(plan))


def upgraded_from(plan: Plan) -> Version | None:
    """Return the version that a rolling upgrade starts from, whether declared or in a baseline."""
    if plan.cluster.upgrade_from or plan.baseline is None:
        return plan.cluster.upgrade_from
    old_version = plan.baseline.oldest_version
    if at_least(old_version, plan.oldest_version) or is_new_cluster(plan):
        return None
    return old_version


def replaces_all_servers(plan: Plan) -> bool:
    has_nodes = bool(plan.baseline and plan.baseline.nodes and plan.nodes)
    return has_nodes and not any(existing_device(plan, node) for node in plan.nodes)


def new_cluster_reason(plan: Plan) -> str:
    """Say why a change needs a new cluster, and whether the previous version would avoid that."""
    cause = new_cluster_cause(plan)
    if not cause:
        return ""
    reason = NEEDS_NEW_CLUSTER.format(cause)
    previous = VERSIONS[-2]
    if plan.windows_server != VERSIONS[-1] or new_cluster_cause(
        replace(plan, windows_server=previous)
    ):
        return reason
    return f"{reason} With {version_name(previous)}, the servers could be replaced one at a time."


def new_cluster_cause(plan: Plan) -> str:
    """Return a clause that says why a change cannot grow out of the running cluster, or ""."""
    today = plan.baseline
    if not (today and today.nodes and plan.nodes):
        return ""
    old, new = today.oldest_version, plan.node_versions[-1]
    storage_types = {today.storage.type, plan.storage.type} - {None}
    if changes_vendor(today, plan):
        return "running VMs cannot move between Intel and AMD processors"
    if not at_least(plan.oldest_version, old):
        return f"a cluster cannot go back to {version_name(plan.oldest_version)}"
    if new not in today.node_versions and not at_least(old, "2012r2"):
        return f"{version_name(old)} has no rolling upgrade"
    if len(storage_types) > 1 and "storage_spaces_direct" in storage_types:
        return "there is no procedure for converting a cluster to or from Storage Spaces Direct"
    if not replaces_all_servers(plan):
        return ""
    if VERSIONS.index(new) - VERSIONS.index(old) > 1:
        return f"{version_name(new)} nodes cannot join a {version_name(old)} cluster"
    has_new_storage = plan.storage.arrays and not kept_arrays(plan)
    if has_new_storage and not (_may_reach(today, plan) or _may_reach(plan, today)):
        return SEPARATE_STORAGE
    return ""


def changes_vendor(today: Plan, target: Plan) -> bool:
    old, new = _vendors(today), _vendors(target)
    return None not in old | new and old.isdisjoint(new)


def _vendors(plan: Plan) -> set[str | None]:
    return {vendor_of(node.processor) for node in plan.nodes}


def _may_reach(cluster: Plan, other: Plan) -> bool:
    """Return whether a cluster's nodes have the kind of port that another one's storage needs."""
    storage_type = other.storage.type
    if array_cables(other):
        return False
    if storage_type in ("fibre_channel", "sas"):
        return any(hba.kind == storage_type for node in cluster.nodes for hba in node.hbas)
    return storage_type != "iscsi" or bool(cluster.networks_for("iscsi"))


def kept_arrays(plan: Plan) -> list[StorageArray]:
    return [array for array in plan.storage.arrays if existing_device(plan, array)]


def clashes(plan: Plan) -> Iterator[Clash]:
    """Yield what a new cluster must not share. A volume for VMs may be handed over instead."""
    if plan.baseline is None or not is_new_cluster(plan):
        return
    old_names = {name.casefold() for name in names_in_use([plan.baseline])}
    for pattern in ("cluster/name", "nodes/*/name"):
        for names, name in parts_at(plan, pattern):
            if name and name.casefold() in old_names:
                yield Clash(names, f"the name {name}")
    yield from address_clashes(plan)
    yield from switch_port_clashes(plan)
    yield from array_port_clashes(plan)
    for array in kept_arrays(plan):
        for volume in inherited_volumes(plan, array):
            if plan.storage_of(volume) != "smb" and not can_hand_over(plan.baseline, volume):
                yield Clash(("storage", "volumes", volume.name, "name"), f"the LUN {volume.name}")


def can_hand_over(today: Plan, volume: Volume) -> bool:
    """Return whether a volume of the running cluster can go to a new one with its VMs.

    ReFS may not mount after skipped Windows versions, and mounting can upgrade it for good.
    """
    key = volume.name.casefold()
    holds_vms = volume.purpose == "csv" or key in disks_by_volume(today)
    is_refs = "refs" in (volume.file_system, today.volume_by_name[key].file_system)
    return holds_vms and (today.storage_of(volume) == "smb" or not is_refs)


def inherited_volumes(plan: Plan, array: StorageArray) -> list[Volume]:
    """Return the planned volumes that the running cluster already has on an array."""
    key = array.name.casefold()
    old_volumes = volumes_by_array(renamed_baseline(plan)).get(key, ())
    return [
        volume
        for volume in volumes_by_array(plan)[key]
        if any(same_name(volume.name, old.name) for old in old_volumes)
    ]


def address_clashes(plan: Plan) -> Iterator[Clash]:
    """Yield the addresses of new devices, and of a new cluster, that are in use today."""
    today = plan.baseline or plan
    used = {address for pattern in ADDRESSES for _, address in parts_at(today, pattern)}
    for pattern in ADDRESSES:
        for names, address in parts_at(plan, pattern):
            if address and address in used and _is_new(plan, names):
                yield Clash(names, f"the address {address}")


def switch_port_clashes(plan: Plan) -> Iterator[Clash]:
    """Yield the cables of new devices that end on a switch port which is in use today."""
    used = {
        (switch.name, port.number) for switch in plan.switches for port in ports_today(plan, switch)
    }
    for pattern in (*NODE_PORTS, ARRAY_PORTS):
        for names, port in parts_at(plan, pattern):
            if (
                port.switch_port
                and (port.switch, port.switch_port) in used
                and _is_new(plan, names)
            ):
                yield Clash((*names, "switch_port"), f"port {port.switch_port} of {port.switch}")


def array_port_clashes(plan: Plan) -> Iterator[Clash]:
    """Yield the direct cables that end on a port of a kept array which is in use today."""
    kept_names = {array.name for array in kept_arrays(plan)}
    old_ends = [cable.end for cable in array_cables(renamed_baseline(plan)).values() if cable.end]
    used = {(end.array.name, end.port.name) for end in old_ends if end.array.name in kept_names}
    for (node, kind, port, _), cable in array_cables(plan).items():
        if cable.end and (cable.end.array.name, cable.end.port.name) in used:
            resource = f"port {cable.end.port.name} of {cable.end.array.name}"
            yield Clash(("nodes", node, kind, port, "switch_port"), resource)


def _is_new(plan: Plan, names: Names) -> bool:
    match names:
        case ("nodes", name, *_):
            return not existing_device(plan, plan.node_by_name[name.casefold()])
        case ("storage", "arrays", name, *_):
            return not existing_device(plan, plan.array_by_name[name.casefold()])
    return is_new_cluster(plan)

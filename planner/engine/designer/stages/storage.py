"""The hardware that a type of storage needs: the array, HBAs, drives and fabric switches."""

from dataclasses import replace
from itertools import cycle
from typing import Any

from planner.engine.analysis.network_layout.cables import is_cabled_directly
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.hardware.rooms import (
    first_room_switches,
    has_like_rooms,
    mirror_array,
    primary_arrays,
)
from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.edit import WHOLE_PLAN, Edit, Values
from planner.engine.designer.networks.second_room import with_mirror, with_twin_switches
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.nodes import POWER_FEEDS
from planner.engine.schema import ArrayPort, Hba, Node, StorageArray, Switch, Volume
from planner.engine.schema.fields import Version
from planner.engine.sizing.pool import NVME

POOL = "storage_spaces_direct"
ARRAY_MODEL = ("storage/arrays/*/vendor", "storage/arrays/*/model")
BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")
IN_FABRIC = ("fibre_channel", "fcoe")  # kinds of HBA
SIDES = ("A", "B")  # of the controllers, the fabrics and the Ethernet switches
FIRST_VERSION: dict[str, Version] = {
    "iscsi": "2008r2",
    "fibre_channel": "2008r2",
    POOL: "2016",
    "smb": "2012",
    "sas": "2008r2",
}
PLAIN_VOLUME: Values = {
    "partition_style": "gpt",
    "dynamic_disk": False,
    "thin": False,
    "snapshot_reserve_percent": 0,
}


def storage_types(version: Version) -> list[str]:
    """Return the storage types that a Windows Server version supports, most common first."""
    return [kind for kind, first in FIRST_VERSION.items() if at_least(version, first)]


def has_simple_storage(plan: Plan) -> bool:
    """Return whether the storage is simple enough to design: one type, and one array per room."""
    if has_like_rooms(plan):
        return len(plan.storage_types) <= 1
    sites = {node.site for node in plan.nodes}
    return len(plan.storage_types) <= 1 and len(plan.storage.arrays) <= 1 and len(sites) <= 1


def array_at(plan: Plan, port_names: Names) -> StorageArray:
    """Return the array that a port belongs to."""
    _storage, _arrays, array_name, *_ = port_names
    return plan.array_by_name[array_name.casefold()]


def shared_volumes(plan: Plan) -> list[Volume]:
    return [volume for volume in plan.storage.volumes if volume.purpose == "csv"]


def volume_format(plan: Plan) -> Values:
    """Return the settings of a volume for VMs that depend on the storage type."""
    kind = plan.storage.type
    arrays = primary_arrays(plan)
    values = {
        **PLAIN_VOLUME,
        "array": arrays[0].name if arrays and kind != POOL else None,
        "file_system": "refs" if kind == POOL else "ntfs",
        "allocation_unit_kib": 64 if kind in BLOCK_STORAGE else None,
        "continuously_available": True if kind == "smb" else None,
        "full_control": True if kind == "smb" else None,
    }
    if kind != POOL:
        values.update(resiliency=None, mirror_percent=None)
    if kind not in BLOCK_STORAGE:
        values.update(lun_id=None)
    return values


def has_new_type(plan: Plan, edit: Edit) -> bool:
    """Return whether the storage type changed, and the designer should provide its hardware."""
    if not edit.changed(plan, "storage/type"):
        return False
    if edit.before.storage.type is None:  # The user may be about to enter the storage by hand.
        return edit.designs("storage")
    return edit.designs(WHOLE_PLAN)


@stage(reads=["storage/type"])
def change_storage_type(plan: Plan, edit: Edit) -> Plan:
    """Replace what belongs to the former type of storage with what the new type needs."""
    kind = plan.storage.type
    if not (kind and has_new_type(plan, edit) and has_simple_storage(edit.before)):
        return plan
    is_block = kind in BLOCK_STORAGE
    draft = map_parts(plan, "nodes/*", lambda names, node: _equip_node(names, node, kind, edit))
    draft = with_value(draft, "storage/arrays", _arrays_for_new_type(plan, edit))
    if not plan.storage.arrays:
        draft = with_mirror(draft, edit.others)
    array_values = {
        "persistent_reservations": True if is_block else None,
        "chap": "one_way" if kind == "iscsi" else None,
    }
    draft = edit.suggest(draft, "storage/arrays/*", array_values, fill_empty=True)
    stays_block = is_block and edit.before.storage.type in BLOCK_STORAGE
    if edit.is_first_design or not stays_block:
        mpio_values = {
            "enabled": is_block,
            "dsm": "microsoft" if is_block else None,
            "policy": "Round Robin with Subset" if is_block else None,
        }
        draft = edit.suggest(draft, "storage/mpio", mpio_values, fill_empty=True)
        draft = edit.suggest(draft, "storage/volumes/*", volume_format(draft), fill_empty=True)
    return without_broken_references(draft, plan)


def _equip_node(names: Names, node: Node, kind: str, edit: Edit) -> Node:
    """Give a node the HBAs or drives for a type of storage, and remove the other assumed ones."""
    hba_kinds = IN_FABRIC if kind == "fibre_channel" else (kind,)
    hbas = tuple(
        hba
        for hba in node.hbas
        if hba.kind in hba_kinds or not edit.may_replace(*names, "hbas", hba.name)
    )
    if kind in ("fibre_channel", "sas") and not any(hba.kind in hba_kinds for hba in hbas):
        hbas += tuple(new_hba(hbas, index, kind) for index in range(len(SIDES)))
    if kind == POOL:
        drives = node.drives or (NVME,)
    else:
        drives = tuple(
            drive for drive in node.drives if not edit.may_replace(*names, "drives", drive.name)
        )
    node = replace(node, hbas=hbas, drives=drives)
    mode = "pass_through" if kind == POOL else None
    return edit.suggest_for(names, node, {"controller_mode": mode}, fill_empty=True)


def new_hba(other_hbas: tuple[Hba, ...], index: int, kind: Any) -> Hba:
    """Return a node's HBA port with this index. The ports alternate between two cards."""
    name = free_name(f"HBA{1 + index}", (hba.name for hba in other_hbas))
    return Hba(name=name, kind=kind, card=f"HBA card {1 + index % 2}")


def _arrays_for_new_type(plan: Plan, edit: Edit) -> tuple[StorageArray, ...]:
    """Return the array and any mirror for the new type of storage, or none for a pool."""
    is_pool = plan.storage.type == POOL
    if not plan.storage.arrays:
        array = StorageArray(name=_array_name(plan, edit), power_feeds=POWER_FEEDS)
        return () if is_pool else (_with_unconnected_ports(array),)

    arrays = plan.storage.arrays if mirror_array(plan) else plan.storage.arrays[:1]
    if is_pool:
        may_remove = all(edit.may_replace("storage", "arrays", array.name) for array in arrays)
        return () if may_remove else plan.storage.arrays
    return tuple(_array_for_new_type(plan, edit, array) for array in arrays)


def _array_for_new_type(plan: Plan, edit: Edit, array: StorageArray) -> StorageArray:
    names = ("storage", "arrays", array.name)
    # An array that the user described keeps its name, even when the storage is overridden.
    if not mirror_array(plan) and replace(edit, overrides_entered=False).may_replace(*names):
        array = replace(array, name=_array_name(plan, edit))
    are_ports_unedited = any(array.ports == former.ports for former in edit.before.storage.arrays)
    may_replace_ports = all(edit.may_replace(*names, "ports", port.name) for port in array.ports)
    if not array.ports or (are_ports_unedited and may_replace_ports):
        array = _with_unconnected_ports(array)
    return array


def _array_name(plan: Plan, edit: Edit) -> str:
    used_names = [array.name for other in edit.others for array in other.storage.arrays]
    return free_names("FS01" if plan.storage.type == "smb" else "SAN01", 1, used_names)[0]


def _with_unconnected_ports(array: StorageArray) -> StorageArray:
    """Replace the array's ports with two on each controller."""
    controllers = dict.fromkeys(port.controller for port in array.ports if port.controller)
    ports = tuple(
        ArrayPort(name=f"{controller}{number}", controller=controller)
        for controller in controllers or SIDES
        for number in range(2)
    )
    return replace(array, ports=ports)


@stage(reads=["windows_server", "nodes/*/hbas/*/kind"], fills=["nodes/*/hbas/*/speed_gbps"])
def suggest_hba_speeds(plan: Plan, edit: Edit) -> Plan:
    speeds = {"fibre_channel": 32 if at_least(plan.windows_server, "2016") else 16, "sas": 12}

    def hba_values(hba: Hba) -> Values:
        is_real_hardware = plan.is_existing or hba.model or hba.certification
        if hba.kind not in speeds or (is_real_hardware and hba.speed_gbps):
            return {}
        return {"speed_gbps": speeds[hba.kind]}

    return edit.suggest(
        plan, "nodes/*/hbas/*", hba_values, fill_empty=edit.designs("nodes/*/hbas/*/name")
    )


def has_direct_hbas(plan: Plan) -> bool:
    return any(is_cabled_directly(hba) for node in plan.nodes[:1] for hba in node.hbas)


def _fabric_count(plan: Plan) -> int:
    """Return how many fabrics the nodes can use: one for each switched HBA port, up to two."""
    port_counts = (
        sum(hba.kind == "fibre_channel" and not hba.direct_cable for hba in node.hbas)
        for node in plan.nodes
    )
    return min(len(SIDES), max(port_counts, default=0))


@stage(reads=["nodes/*/hbas/*/kind", "nodes/*/hbas/*/direct_cable"])
def provide_fabrics(plan: Plan, edit: Edit) -> Plan:
    """Provide a Fibre Channel switch for each fabric: two, unless the nodes have only one port."""
    count = _fabric_count(plan)
    is_designed = (
        edit.designs("storage") or has_new_type(plan, edit) or "storage_cabling" in edit.answers
    )
    if not is_designed or count == _fabric_count(edit.before):
        return plan
    fabric_switches = [switch for switch in plan.switches if switch.kind == "fibre_channel"]
    if not all(edit.may_replace("switches", switch.name) for switch in fabric_switches):
        return plan

    fabric_switches = [switch for switch in first_room_switches(plan) if switch in fabric_switches]
    surplus_switches = fabric_switches[count:]
    missing_fabrics = SIDES[len(fabric_switches) : count]
    used_names = [switch.name for cluster in (plan, *edit.others) for switch in cluster.switches]
    ethernet_feeds = [switch.power_feeds for switch in plan.switches if switch.kind == "ethernet"]
    switches = [switch for switch in plan.switches if switch not in surplus_switches]
    for fabric, feeds in zip(missing_fabrics, cycle(ethernet_feeds or [POWER_FEEDS])):
        name = free_name(f"SAN-{fabric}", used_names)
        switches.append(Switch(name=name, kind="fibre_channel", fabric=fabric, power_feeds=feeds))
    draft = replace(plan, switches=tuple(switches))
    if has_like_rooms(plan):
        draft = with_twin_switches(plan, draft, edit.others)
    return without_broken_references(draft, plan)


STAGES = (change_storage_type, suggest_hba_speeds, provide_fabrics)

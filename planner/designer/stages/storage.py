"""The hardware that a type of storage needs: the array, HBAs, drives and fabric switches."""

from dataclasses import replace
from itertools import cycle
from typing import Any

from planner.analysis.network_layout.cables import is_cabled_directly
from planner.analysis.network_layout.networks import free_name
from planner.core.name_series import free_names
from planner.core.paths import Names, map_parts, with_value
from planner.core.plan import Plan, at_least
from planner.core.renaming import without_broken_references
from planner.designer.edit import Edit, Values, stage
from planner.designer.stages.nodes import POWER_FEEDS
from planner.schema import ArrayPort, Hba, Node, StorageArray, Switch
from planner.schema.fields import Version
from planner.sizing.pool import NVME

POOL = "storage_spaces_direct"
ARRAY_MODEL = "storage/arrays/*/vendor storage/arrays/*/model"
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
    """Return whether the storage is simple enough to design: one type, array and site."""
    sites = {node.site for node in plan.nodes}
    return all(len(each) <= 1 for each in (plan.storage_types, plan.storage.arrays, sites))


def volume_format(plan: Plan) -> Values:
    """Return the settings of a volume for VMs that depend on the storage type."""
    kind = plan.storage.type
    return {
        "array": next((each.name for each in plan.storage.arrays if kind != POOL), None),
        **PLAIN_VOLUME,
        "file_system": "refs" if kind == POOL else "ntfs",
        "allocation_unit_kib": 64 if kind in BLOCK_STORAGE else None,
        **dict.fromkeys(("continuously_available", "full_control"), kind == "smb" or None),
        **dict.fromkeys(() if kind == POOL else ("resiliency", "mirror_percent")),
        **dict.fromkeys(() if kind in BLOCK_STORAGE else ("lun_id",)),
    }


def switch_name(usual: str, plan: Plan, edit: Edit) -> str:
    return free_name(usual, (e.name for each in (plan, *edit.others) for e in each.switches))


def has_new_type(plan: Plan, edit: Edit) -> bool:
    """Return whether the storage type changed in a plan that the designer has a say in."""
    is_designed = edit.designs("" if edit.before.storage.type else "storage")
    return is_designed and edit.changed(plan, "storage/type")


@stage("storage/type")
def storage_type(plan: Plan, edit: Edit) -> Plan:
    """Replace what belongs to the former type of storage with what the new type needs."""
    kind, was = plan.storage.type, edit.before.storage.type
    if not (kind and has_new_type(plan, edit) and has_simple_storage(edit.before)):
        return plan
    new = map_parts(plan, "nodes/*", lambda at, node: _with_adapters(at, node, kind, edit))
    new = with_value(new, "storage/arrays", _arrays(plan, edit))
    is_block = kind in BLOCK_STORAGE
    usual = {
        "persistent_reservations": is_block or None,
        "chap": "one_way" if kind == "iscsi" else None,
    }
    new = edit.suggest(new, "storage/arrays/*", usual, fill=True)
    if edit.is_first or not (is_block and was in BLOCK_STORAGE):
        mpio = {"dsm": "microsoft", "policy": "Round Robin with Subset"}
        values = {"enabled": is_block, **(mpio if is_block else dict.fromkeys(mpio))}
        new = edit.suggest(new, "storage/mpio", values, fill=True)
        new = edit.suggest(new, "storage/volumes/*", volume_format(new), fill=True)
    return without_broken_references(new, plan)


def _with_adapters(at: Names, node: Node, kind: str, edit: Edit) -> Any:
    kinds = IN_FABRIC if kind == "fibre_channel" else (kind,)
    hbas = tuple(e for e in node.hbas if e.kind in kinds or not edit.owns(*at, "hbas", e.name))
    if kind in ("fibre_channel", "sas") and not any(each.kind in kinds for each in hbas):
        hbas += tuple(new_hba(hbas, number, kind) for number in range(len(SIDES)))
    drives = tuple(e for e in node.drives if kind == POOL or not edit.owns(*at, "drives", e.name))
    node = replace(node, hbas=hbas, drives=drives or (NVME,) * (kind == POOL))
    mode = "pass_through" if kind == POOL else None
    return edit.suggested(at, node, {"controller_mode": mode}, fill=True)


def new_hba(beside: tuple[Hba, ...], number: int, kind: Any) -> Hba:
    """Return the HBA port with this zero-based number. The ports alternate between two cards."""
    name = free_name(f"HBA{1 + number}", (each.name for each in beside))
    return Hba(name=name, kind=kind, card=f"HBA card {1 + number % 2}")


def _arrays(plan: Plan, edit: Edit) -> tuple[StorageArray, ...]:
    """Return the array for the new type of storage, with two unconnected ports per controller."""
    kind, (array, *_) = plan.storage.type, (*plan.storage.arrays, None)
    at = ("storage", "arrays", array.name if array else "")
    if kind == POOL:
        return () if edit.owns(*at) else plan.storage.arrays
    known = dict.fromkeys(e.controller for e in array.ports if e.controller) if array else ()
    ports = tuple(ArrayPort(name=f"{e}{n}", controller=e) for e in known or SIDES for n in range(2))
    if array is None or replace(edit, replaces=False).owns(*at):
        taken = [each.name for other in edit.others for each in other.storage.arrays]
        (name,) = free_names("FS01" if kind == "smb" else "SAN01", 1, taken)
        array = replace(array or StorageArray(name=name, power_feeds=POWER_FEEDS), name=name)
    are_own = all(edit.owns(*at, "ports", each.name) for each in array.ports)
    are_former = not array.ports or any(array.ports == e.ports for e in edit.before.storage.arrays)
    return (replace(array, ports=ports) if are_own and are_former else array,)


@stage("windows_server nodes/*/hbas/*/kind", writes="nodes/*/hbas/*/speed_gbps")
def hba_speeds(plan: Plan, edit: Edit) -> Plan:
    speeds = {"fibre_channel": 32 if at_least(plan.windows_server, "2016") else 16, "sas": 12}

    def usual(hba: Hba) -> Values:
        is_chosen = hba.speed_gbps and (plan.is_existing or hba.model or hba.certification)
        return {} if is_chosen or hba.kind not in speeds else {"speed_gbps": speeds[hba.kind]}

    return edit.suggest(plan, "nodes/*/hbas/*", usual, fill=edit.designs("nodes/*/hbas/*/name"))


def has_direct_hbas(plan: Plan) -> bool:
    return any(is_cabled_directly(hba) for node in plan.nodes[:1] for hba in node.hbas)


def _fabric_count(plan: Plan) -> int:
    ports = (
        sum(hba.kind == "fibre_channel" and not hba.direct_cable for hba in node.hbas)
        for node in plan.nodes
    )
    return min(len(SIDES), max(ports, default=0))


@stage("nodes/*/hbas/*/kind nodes/*/hbas/*/direct_cable")
def fabrics(plan: Plan, edit: Edit) -> Plan:
    """Provide a Fibre Channel switch for each fabric: two, unless the nodes have only one port."""
    count = _fabric_count(plan)
    present = [each for each in plan.switches if each.kind == "fibre_channel"]
    are_own = all(edit.owns("switches", each.name) for each in present)
    if (
        count == _fabric_count(edit.before)
        or not are_own
        or not (
            edit.designs("storage")
            or has_new_type(plan, edit)
            or edit.is_answered("storage_cabling")
        )
    ):
        return plan
    feeds = cycle([e.power_feeds for e in plan.switches if e.kind == "ethernet"] or [POWER_FEEDS])
    added = (
        Switch(
            name=switch_name(f"SAN-{e}", plan, edit),
            kind="fibre_channel",
            fabric=e,
            power_feeds=next(feeds),
        )
        for e in SIDES[len(present) : count]
    )
    kept = (each for each in plan.switches if each not in present[count:])
    return without_broken_references(replace(plan, switches=(*kept, *added)), plan)


STAGES = (storage_type, hba_speeds, fabrics)

"""Deletes NetBox objects that are no longer in a plan, unless others use or have added to them."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime, timedelta

from planner.documents.netbox.objects import KINDS
from planner.documents.netbox.rest import BATCH, NetBox, RefusedError, Row
from planner.documents.netbox.rows import current, marks

AT_ONCE = timedelta(seconds=5)  # NetBox creates the ports of a device type with the device
COMPONENTS = (
    *("console-ports", "console-server-ports", "power-ports", "power-outlets", "interfaces"),
    *("front-ports", "rear-ports", "device-bays", "module-bays", "inventory-items"),
)
# Objects that a deletion would also delete or change, as (API path, filter, field).
ADDRESSES, IN_VM = "ipam/ip-addresses", ("virtual_machine_id", "virtual_machine")
USES = {
    "vlans": (("ipam/prefixes", "vlan_id", "vlan"),),
    "clusters": (("dcim/devices", "cluster_id", "cluster"),),
    "interfaces": ((ADDRESSES, "interface_id", "assigned_object_id"),),
    "virtual-machines": (
        ("virtualization/interfaces", *IN_VM),
        ("virtualization/virtual-disks", *IN_VM),
    ),
    "vm-interfaces": ((ADDRESSES, "vminterface_id", "assigned_object_id"),),
}


def remove(netbox: NetBox, tag: str, obsolete: Mapping[str, Sequence[Row]]) -> list[str]:
    """Delete the NetBox objects in ``obsolete``, and return a message for each that had to be kept.

    ``obsolete`` holds the objects that the plan no longer has, by NetBox model. Child objects are
    deleted first. An object that also belongs to another plan is not deleted, but loses ``tag``,
    the tag of this plan.
    """
    messages = []
    devices: dict[int, str] = {}  # devices with a component that is kept
    for kind in reversed(KINDS):
        model, rows = KINDS[kind], obsolete.get(kind, ())
        shared = [row for row in rows if marks(row) != {tag}]  # also used by other plans
        if shared:
            netbox.change(model.path, [_without_tag(row, tag) for row in shared])
        exclusive_rows = [row for row in rows if row not in shared]
        reasons_to_keep = dict(_uses(netbox, kind, exclusive_rows)) if exclusive_rows else {}
        reasons_to_keep |= devices if kind == "devices" else {}
        free = [row for row in exclusive_rows if row["id"] not in reasons_to_keep]
        for start in range(0, len(free), BATCH):
            reasons_to_keep |= _delete(netbox, model.path, free[start : start + BATCH])
        for row in exclusive_rows:
            if row["id"] in reasons_to_keep:
                messages.append(f"{model.one} {row['display']}: {reasons_to_keep[row['id']]}")
                if row.get("device"):
                    devices[row["device"]["id"]] = (
                        f"its component {row['display']} could not be deleted"
                    )
    return messages


def _without_tag(row: Row, tag: str) -> Row:
    tags = [{"slug": row_tag["slug"]} for row_tag in row["tags"] if row_tag["slug"] != tag]
    return {"id": row["id"], "tags": tags}


def _delete(netbox: NetBox, path: str, rows: Sequence[Row]) -> dict[int, str]:
    """Delete as many objects as NetBox allows, and return the errors for those it refuses.

    The result maps each remaining object's ID to NetBox's error message.
    """
    try:
        netbox.delete(path, rows)
    except RefusedError as error:
        if len(rows) == 1:
            return {rows[0]["id"]: str(error)}
        half = len(rows) // 2
        return _delete(netbox, path, rows[:half]) | _delete(netbox, path, rows[half:])
    return {}


def _uses(netbox: NetBox, kind: str, rows: Sequence[Row]) -> Iterator[tuple[int, str]]:
    """Yield (ID, reason) for each NetBox object in ``rows`` that must not be deleted.

    An object must be kept if another NetBox object uses it, or if it is a device to which someone
    added components. ``kind`` is the objects' NetBox model.
    """
    ids = [row["id"] for row in rows]
    for path, name, field in USES.get(kind, ()):
        dependents = netbox.read(path, name, ids, ("id", "display", field))
        yield from (
            (current(dependent[field]), f"still in use by {dependent['display']}")
            for dependent in dependents
        )
    if kind == "interfaces":
        rows = list(netbox.read("dcim/interfaces", "id", ids, ("id", "cable")))
        yield from (
            (row["id"], f"still in use by cable {row['cable']['display']}")
            for row in rows
            if row["cable"]
        )
    if kind == "vlans":
        for path in ("dcim/interfaces", "virtualization/interfaces"):
            for number in ids:  # this filter accepts only one ID
                for interface in netbox.read(path, "vlan_id", [number], ("id", "display")):
                    yield number, f"still in use by {interface['display']}"
    if kind == "devices":
        yield from _later_parts(netbox, ids)


def _later_parts(netbox: NetBox, ids: Sequence[int]) -> Iterator[tuple[int, str]]:
    """Yield (device ID, message) for each component that someone added to a NetBox device.

    ``ids`` are the devices to check. A component counts if it was created more than ``AT_ONCE``
    after its device.
    """
    counts = {component: f"{component[:-1].replace('-', '_')}_count" for component in COMPONENTS}
    fields = ("id", "created", *counts.values())
    devices = {row["id"]: row for row in netbox.read("dcim/devices", "id", ids, fields)}
    for component, count in counts.items():
        having = [number for number, row in devices.items() if row[count]]
        fields = ("id", "display", "created", "device")
        for part in netbox.read(f"dcim/{component}", "device_id", having, fields):
            device = devices[part["device"]["id"]]
            if _time(part) - _time(device) > AT_ONCE:
                yield device["id"], f"someone added {part['display']} to this device in NetBox"


def _time(row: Row) -> datetime:
    return datetime.fromisoformat(row["created"])

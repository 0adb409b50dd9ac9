"""Deletes NetBox objects that are no longer in a plan, unless others use or have added to them."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime, timedelta

from planner.engine.documents.netbox.objects import KINDS
from planner.engine.documents.netbox.rest import BATCH_SIZE, NetBox, RefusedError, Row
from planner.engine.documents.netbox.rows import as_payload_value, plan_tags

# NetBox creates the ports of a device type within this time after creating the device.
TEMPLATE_DELAY = timedelta(seconds=5)
COMPONENTS = (
    *("console-ports", "console-server-ports", "power-ports", "power-outlets", "interfaces"),
    *("front-ports", "rear-ports", "device-bays", "module-bays", "inventory-items"),
)
# Objects that a deletion would also delete or change, as (API path, filter, field).
DEPENDENTS = {
    "vlans": [("ipam/prefixes", "vlan_id", "vlan")],
    "clusters": [("dcim/devices", "cluster_id", "cluster")],
    "interfaces": [("ipam/ip-addresses", "interface_id", "assigned_object_id")],
    "virtual-machines": [
        ("virtualization/interfaces", "virtual_machine_id", "virtual_machine"),
        ("virtualization/virtual-disks", "virtual_machine_id", "virtual_machine"),
    ],
    "vm-interfaces": [("ipam/ip-addresses", "vminterface_id", "assigned_object_id")],
}


def remove(netbox: NetBox, tag: str, obsolete: Mapping[str, Sequence[Row]]) -> list[str]:
    """Delete the ``obsolete`` NetBox objects, and return a message for each that had to be kept.

    ``obsolete`` holds the objects that the plan no longer has, by NetBox model. Child objects are
    deleted first. An object that also belongs to another plan is not deleted, but loses ``tag``,
    the tag of this plan.
    """
    messages = []
    reasons_to_keep_devices: dict[int, str] = {}
    for kind, model in reversed(KINDS.items()):
        rows = _untag_shared(netbox, model.path, obsolete.get(kind, ()), tag)
        if not rows:
            continue
        reasons_to_keep = dict(_reasons_to_keep(netbox, kind, rows))
        if kind == "devices":
            reasons_to_keep |= reasons_to_keep_devices
        unused_rows = [row for row in rows if row["id"] not in reasons_to_keep]
        for start in range(0, len(unused_rows), BATCH_SIZE):
            reasons_to_keep |= _delete(netbox, model.path, unused_rows[start : start + BATCH_SIZE])
        for row in rows:
            if row["id"] not in reasons_to_keep:
                continue
            messages.append(f"{model.one} {row['display']}: {reasons_to_keep[row['id']]}")
            if device := row.get("device"):
                reason = f"its component {row['display']} could not be deleted"
                reasons_to_keep_devices[device["id"]] = reason
    return messages


def _untag_shared(netbox: NetBox, path: str, rows: Sequence[Row], tag: str) -> list[Row]:
    """Remove ``tag`` from the objects that other plans use too, and return the remaining ones."""
    if shared_rows := [row for row in rows if plan_tags(row) != {tag}]:
        netbox.change(path, [_without_tag(row, tag) for row in shared_rows])
    return [row for row in rows if plan_tags(row) == {tag}]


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


def _reasons_to_keep(netbox: NetBox, kind: str, rows: Sequence[Row]) -> Iterator[tuple[int, str]]:
    """Yield (ID, reason) for each NetBox object in ``rows`` that must not be deleted.

    An object must be kept if another NetBox object uses it, or if it is a device to which someone
    added components. ``kind`` is the objects' NetBox model.
    """
    ids = [row["id"] for row in rows]
    for path, filter_name, field in DEPENDENTS.get(kind, ()):
        for dependent in netbox.read(path, filter_name, ids, ("id", "display", field)):
            yield as_payload_value(dependent[field]), f"still in use by {dependent['display']}"
    if kind == "interfaces":
        for interface in netbox.read("dcim/interfaces", "id", ids, ("id", "cable")):
            if cable := interface["cable"]:
                yield interface["id"], f"still in use by cable {cable['display']}"
    elif kind == "vlans":
        yield from _vlans_on_interfaces(netbox, ids)
    elif kind == "devices":
        yield from _added_components(netbox, ids)


def _vlans_on_interfaces(netbox: NetBox, vlan_ids: Sequence[int]) -> Iterator[tuple[int, str]]:
    for path in ("dcim/interfaces", "virtualization/interfaces"):
        for vlan_id in vlan_ids:  # this filter accepts only one ID
            for interface in netbox.read(path, "vlan_id", [vlan_id], ("id", "display")):
                yield vlan_id, f"still in use by {interface['display']}"


def _added_components(netbox: NetBox, device_ids: Sequence[int]) -> Iterator[tuple[int, str]]:
    """Yield (device ID, reason) for each component that someone added to a device later."""
    device_fields = ("id", "created", *map(_count_field, COMPONENTS))
    rows = netbox.read("dcim/devices", "id", device_ids, device_fields)
    device_by_id = {row["id"]: row for row in rows}
    fields = ("id", "display", "created", "device")
    for kind in COMPONENTS:
        owner_ids = [device["id"] for device in device_by_id.values() if device[_count_field(kind)]]
        for part in netbox.read(f"dcim/{kind}", "device_id", owner_ids, fields):
            device = device_by_id[part["device"]["id"]]
            if _created_at(part) - _created_at(device) > TEMPLATE_DELAY:
                yield device["id"], f"someone added {part['display']} to this device in NetBox"


def _count_field(kind: str) -> str:
    """Return the device field that counts a kind of component, such as ``power_port_count``."""
    return kind.removesuffix("s").replace("-", "_") + "_count"


def _created_at(row: Row) -> datetime:
    return datetime.fromisoformat(row["created"])

"""Defines how each kind of plan object is matched with an existing object in NetBox."""

from typing import NamedTuple


class Key(NamedTuple):
    """A set of fields whose values uniquely identify a NetBox object.

    If ``own`` is true, the key matches only objects that belong exclusively to the plan being
    synced.
    """

    fields: tuple[str, ...]
    own: bool = False


class Identity(NamedTuple):
    """The settings for finding the existing NetBox objects of one model.

    Candidates are fetched with the API filter named ``filter``, using the planned objects' values
    for the field ``by``. The ``keys`` are then tried in order until one matches. A key with ``own``
    set matches only objects of the plan being synced, and finds them even after their name, number
    or address has changed.
    """

    filter: str
    by: str
    keys: tuple[Key, ...]


BY_NAME = Identity("name__ie", "name", (Key(("name",)),))
BY_VM_AND_NAME = Identity(
    "virtual_machine_id", "virtual_machine", (Key(("virtual_machine", "name")),)
)
IDENTITIES = {
    "manufacturers": BY_NAME,
    "device-types": Identity("model__ie", "model", (Key(("manufacturer", "model")),)),
    "device-roles": BY_NAME,
    "cluster-types": BY_NAME,
    "tenants": BY_NAME,
    "sites": BY_NAME,
    "racks": Identity("site_id", "site", (Key(("site", "name")),)),
    "vlan-groups": BY_NAME,
    "vrfs": BY_NAME,
    "vlans": Identity(
        "group_id",
        "group",
        (Key(("group", "name"), own=True), Key(("group", "vid")), Key(("name",), own=True)),
    ),
    "prefixes": Identity("vrf_id", "vrf", (Key(("vrf", "prefix")), Key(("vrf", "vlan"), own=True))),
    "clusters": Identity(  # one per plan
        "tenant_id", "tenant", (Key(("tenant", "name")), Key(("tenant",), own=True))
    ),
    "devices": Identity(
        "site_id",
        "site",
        (
            Key(("site", "name")),
            Key(("name",), own=True),
            Key(("serial",), own=True),
            Key(("rack", "position", "role"), own=True),
        ),
    ),
    "interfaces": Identity("device_id", "device", (Key(("device", "name")),)),
    # A cable has no device field to search by, so the sync uses the devices at its ends.
    "cables": Identity(
        "device_id", "", (Key(("a_terminations",)), Key(("b_terminations",), own=True))
    ),
    "virtual-machines": Identity(
        "cluster_id", "cluster", (Key(("cluster", "name")), Key(("name",), own=True))
    ),
    "vm-interfaces": BY_VM_AND_NAME,
    "virtual-disks": BY_VM_AND_NAME,
    "ip-addresses": Identity(
        "vrf_id",
        "vrf",
        (Key(("address",)), Key(("assigned_object_type", "assigned_object_id"), own=True)),
    ),
}

"""Data structures for a plan's NetBox 4 objects, shared by the REST sync and the import files."""

import re
import unicodedata
from dataclasses import dataclass, field
from hashlib import sha256
from typing import NamedTuple

# Maximum field lengths in NetBox.
MAX_SHORT_NAME = 64  # for devices, interfaces, VLANs, VMs and virtual disks
MAX_NAME = 100
MAX_DESCRIPTION = 200
# Each plan has a tag that marks its objects.
TAG_PREFIX = "Clusterwright"
TAG_COLOR = "3f51b5"


class Kind(NamedTuple):
    """A NetBox model with its API path and its singular and plural labels.

    If ``common`` is true, the sync creates missing objects of this model but never updates existing
    ones.
    """

    path: str
    one: str
    many: str
    common: bool = False


KINDS = {  # in dependency order
    "manufacturers": Kind("dcim/manufacturers", "manufacturer", "manufacturers", common=True),
    "device-types": Kind("dcim/device-types", "device type", "device types", common=True),
    "device-roles": Kind("dcim/device-roles", "device role", "device roles", common=True),
    "cluster-types": Kind(
        "virtualization/cluster-types", "cluster type", "cluster types", common=True
    ),
    "tenants": Kind("tenancy/tenants", "tenant", "tenants", common=True),
    "sites": Kind("dcim/sites", "site", "sites", common=True),
    "racks": Kind("dcim/racks", "rack", "racks", common=True),
    "vlan-groups": Kind("ipam/vlan-groups", "VLAN group", "VLAN groups", common=True),
    "vrfs": Kind("ipam/vrfs", "VRF", "VRFs", common=True),
    "vlans": Kind("ipam/vlans", "VLAN", "VLANs"),
    "prefixes": Kind("ipam/prefixes", "prefix", "prefixes"),
    "clusters": Kind("virtualization/clusters", "cluster", "clusters"),
    "devices": Kind("dcim/devices", "device", "devices"),
    "interfaces": Kind("dcim/interfaces", "interface", "interfaces"),
    "cables": Kind("dcim/cables", "cable", "cables"),
    "virtual-machines": Kind("virtualization/virtual-machines", "VM", "VMs"),
    "vm-interfaces": Kind("virtualization/interfaces", "VM interface", "VM interfaces"),
    "virtual-disks": Kind("virtualization/virtual-disks", "virtual disk", "virtual disks"),
    "ip-addresses": Kind("ipam/ip-addresses", "IP address", "IP addresses"),
}


@dataclass(eq=False, slots=True)
class Item:
    """A NetBox object that the plan calls for. Its field values may refer to other items.

    ``kind`` is its NetBox model, and ``name`` is for display. ``values`` holds the fields that
    every sync updates from the plan. ``initial`` holds the fields that are set only on creation, so
    that users can change them in NetBox later.
    """

    kind: str
    name: str
    values: Values
    initial: Values


Value = str | float | bool | Item | tuple[Item, ...] | None
Values = dict[str, Value]


@dataclass(slots=True)
class Objects:
    """All NetBox objects that a plan calls for, by NetBox model and identifying key.

    If two objects have the same key, the one added first is kept. ``primary`` holds a (device or
    VM, field name, IP address) tuple for each primary address to set. ``left_out`` describes the
    plan data that NetBox cannot represent.
    """

    tag: str
    items: dict[str, dict[tuple[str, ...], Item]] = field(
        default_factory=lambda: {kind: {} for kind in KINDS}
    )
    primary: list[tuple[Item, str, Item]] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)

    def add(
        self,
        kind: str,
        key: tuple[str, ...],
        values: Values,
        initial: Values | None = None,
        name: str = "",
    ) -> Item:
        """Add an object of the NetBox model ``kind`` and return its ``Item``.

        If that model already has an item with ``key``, ignoring case, return the existing item
        instead. ``values`` are updated on every sync, whereas ``initial`` is set only on creation.
        """
        item = Item(kind, name or " ".join(key), values, initial or {})
        return self.items[kind].setdefault(_casefold_key(key), item)

    def get(self, kind: str, *key: str) -> Item | None:
        return self.items[kind].get(_casefold_key(key))


def _casefold_key(key: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(part.casefold() for part in key)


def slug(text: str) -> str:
    """Return a NetBox slug for a name, adding a hash if needed to keep different names distinct."""
    plain = unicodedata.normalize("NFKD", text).encode("ascii", "ignore").decode().lower()
    plain = re.sub(r"[^a-z0-9]+", "-", plain).strip("-")
    if plain.replace("-", " ") == text.casefold() and len(plain) <= MAX_SHORT_NAME:
        return plain
    return f"{plain[:MAX_SHORT_NAME]}-{_digest(text.casefold())}".strip("-")


def truncate_with_hash(text: str, max_length: int) -> str:
    """Truncate text to ``max_length``, ending it with a hash so that it stays unique."""
    return text if len(text) <= max_length else f"{text[: max_length - 7]}-{_digest(text)}"


def _digest(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:6]


def format_object_count(kind: str, number: int) -> str:
    """Format a count of NetBox objects, such as "12 devices"."""
    return f"{number} {KINDS[kind].one if number == 1 else KINDS[kind].many}"

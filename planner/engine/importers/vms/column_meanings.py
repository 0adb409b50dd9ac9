"""What the columns of a VM list can mean, and the meanings that users assign to them."""

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Literal

SIZES = "disks.size_gib"
TOGETHER = "disks.together_gib"
DISK_COUNT = "disks.count"
DISK_NAMES = "disks.name"
MEANINGS = {
    "name": "Name",
    "count": "Count",
    "vcpus": "vCPUs",
    "sockets": "Processors",
    "cores_per_socket": "Cores per processor",
    "memory_gib": "Memory",
    "assigned_memory_gib": "Assigned memory",
    "generation": "Generation",
    "configuration_version": "Configuration version",
    "priority": "Startup priority",
    "anti_affinity": "Anti-affinity group",
    "guest_os": "Guest OS",
    SIZES: "Disks",
    DISK_COUNT: "Number of disks",
    TOGETHER: "Total disk size",
    DISK_NAMES: "Disk names",
    "disks.volume": "Volumes",
    "nics.name": "NIC names",
    "nics.virtual_switch": "Virtual switches",
    "nics.vlan": "VLANs",
    "nics.address": "Addresses",
    "cluster": "Cluster",
    "host": "Current host",
    "application": "Application",
    "power": "Power state",
    "running": "Is running",
    "template": "Template",
    "datacenter": "Datacenter",
    "firmware": "Firmware",
    "kind": "Physical or virtual",
    "used_gib": "Disks in use",
    "use.cpu_percent": "CPU average %",
    "use.cpu_95_percent": "CPU 95th percentile %",
    "use.peak_cpu_percent": "CPU peak %",
    "use.memory_percent": "Memory average %",
    "use.memory_95_percent": "Memory 95th percentile %",
    "use.peak_memory_percent": "Memory peak %",
    "use.iops": "IOPS",
    "instance_uuid": "VM ID",
    "mob_id": "vCenter object ID",
}
SIZE_KEYS = frozenset({"vcpus", "memory_gib", SIZES, TOGETHER})  # a list needs one of these
WITH_UNIT = frozenset({"memory_gib", "assigned_memory_gib", SIZES, TOGETHER, "used_gib"})
UNITS = ("bytes", "KiB", "MiB", "GiB", "TiB")
NoteTopic = Literal["vcpus", "disks", "power", "utilization", "number_format"]


@dataclass(frozen=True, slots=True)
class AssignedColumn:
    """A user's choice for a column. An empty ``key`` ignores it, and an empty ``unit`` is detected.

    The column is the one with this ``header`` in any list, or else the one at ``index`` in lists
    whose headers have this ``fingerprint``.
    """

    key: str
    unit: str = ""
    header: str = ""
    fingerprint: str = ""
    index: int = 0


@dataclass(frozen=True, slots=True)
class ColumnNote:
    """A message about how a column was interpreted."""

    topic: NoteTopic
    text: str


@dataclass(frozen=True, slots=True)
class ColumnPreview:
    """A column's first cells, with the meaning and unit that it was given."""

    index: int
    header: str
    key: str
    unit: str
    cells: tuple[str, ...]
    is_assigned: bool


@dataclass(frozen=True, slots=True)
class ListPreview:
    """The columns of all lists in an upload that have the same headers."""

    fingerprint: str
    sheet: str
    columns: tuple[ColumnPreview, ...]

    @property
    def may_hide_sizes(self) -> bool:
        """Return whether vCPUs, memory or disks are missing while some column is ignored."""
        keys = {column.key for column in self.columns}
        needed = ({"vcpus", "cores_per_socket"}, {"memory_gib"}, {SIZES, TOGETHER})
        has_ignored_column = "" in keys
        return has_ignored_column and not all(keys & alternatives for alternatives in needed)


def fingerprint(headers: Sequence[str]) -> str:
    """Return a value that identifies a header row without revealing it."""
    return hashlib.sha256("\n".join(headers).rstrip().casefold().encode()).hexdigest()


def assigned_by_index(
    headers: Sequence[str], assigned: Iterable[AssignedColumn]
) -> dict[int, AssignedColumn]:
    """Return the choices that apply to a list with these headers."""
    list_fingerprint = fingerprint(headers)
    choice_by_index = {}
    for choice in assigned:
        if choice.fingerprint == list_fingerprint and choice.index < len(headers):
            choice_by_index[choice.index] = choice
        elif header := choice.header.casefold():
            choice_by_index |= {
                index: choice for index, text in enumerate(headers) if text.casefold() == header
            }
    return choice_by_index

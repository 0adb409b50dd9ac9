"""Reads the volumes from a cluster report into the plan."""

import re
from dataclasses import dataclass

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health.states import RESOURCE_OFFLINE, required_rows
from planner.engine.importers.cluster_report.platform import resource_values, resources
from planner.engine.importers.cluster_report.reading import (
    GIB,
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    gib,
    identifier,
)
from planner.engine.importers.cluster_report.report import Values
from planner.engine.importers.cluster_report.volume_states import check_volume, free_bytes

FILE_SYSTEMS: dict[str | int, str] = {
    "ntfs": "ntfs",
    "refs": "refs",
    "csvfs_ntfs": "ntfs",
    "csvfs_refs": "refs",
    14: "ntfs",
    15: "refs",
    32768: "ntfs",
    32769: "refs",
}
STYLES: dict[str | int, str] = {1: "mbr", 2: "gpt", "mbr": "mbr", "gpt": "gpt"}
PARTITION_GIB = 1  # how much smaller than its disk a partition may be
HISTORY_VOLUME = "clusterperformancehistory"  # created by Storage Spaces Direct
RESERVED_BYTES = 200 << 20  # the most that a disk with a single volume uses for other purposes


@dataclass(frozen=True, slots=True, kw_only=True)
class _ReportedVolume:
    """A CSV or another cluster disk, with the command output that describes it."""

    name: str
    names: set[str]  # everything that Windows calls it
    size: float | None  # in bytes
    purpose: str
    disk: Values | None  # from Get-Disk
    volume: Values | None  # from Get-Volume
    virtual_disk: Values | None = None  # from Get-VirtualDisk
    csv: Values | None = None  # from Get-ClusterSharedVolume
    file_system: str | None = None
    free: float | None = None  # in bytes


def read_volumes(reading: Reading) -> None:
    """Read the cluster's volumes and match them to the planned ones.

    Volumes are matched by folder name or cluster disk name, or else by a size that is unique.
    """
    if not reading.cluster.has_read("Get-ClusterSharedVolume"):
        reading.health.is_partial = True
        return
    reading.section = "storage"
    storage = reading.plan["storage"]
    disks = {
        identifier(disk.text("Guid")): disk
        for answers in reading.report.nodes
        for disk in answers.rows("Get-Disk") or ()
        if disk.text("Guid")
    }
    reported_volumes = [*_shared_volumes(reading, disks), *_cluster_disks(reading, disks)]
    planned_names = _pair_volumes(reading, reported_volumes)
    types = {array["name"]: array.get("type") or storage.get("type") for array in storage["arrays"]}
    volumes = []
    for volume in storage["volumes"]:
        # File shares and pass-through disks are not among the reported volumes, so keep them.
        is_share = types.get(volume.get("array"), storage.get("type")) == "smb"
        is_pass_through = volume.get("purpose") == "pass_through"
        if is_share or is_pass_through or volume["name"] in planned_names.values():
            volumes.append(volume)
    storage["volumes"] = volumes
    for index, reported in enumerate(reported_volumes):
        volume = find_by_name(volumes, planned_names.get(index))
        if volume is None:
            volume = {"name": free_name(reported.name, volumes)}
            volumes.append(volume)
        reading.volumes |= {name.casefold(): volume["name"] for name in reported.names}
        _update_volume(reading, volume, reported)
        if reported.csv is not None:
            check_volume(reading, reported.csv, reported.name, volume["name"])


def _shared_volumes(reading: Reading, disks: dict[str, Values]) -> list[_ReportedVolume]:
    volumes = []
    virtual = {
        disk.folded("FriendlyName"): disk for disk in reading.cluster.rows("Get-VirtualDisk") or ()
    }
    by_resource = {
        resource.folded("Name"): resource for resource in resources(reading, "Physical Disk")
    }
    for csv in required_rows(reading, reading.cluster, "Get-ClusterSharedVolume"):
        folder = (csv.text("FriendlyVolumeName") or "").rpartition("\\")[2]
        name = csv.text("Name") or folder
        if not folder and csv.choice("State", RESOURCE_OFFLINE):
            folder = _inner_name(name)
        if not folder or HISTORY_VOLUME in f"{folder} {name}".casefold():
            continue
        resource = by_resource.get(name.casefold())
        disk = disks.get(identifier(resource and resource_values(resource).text("DiskIdGuid")))
        virtual_disk = virtual.get(folder.casefold()) or virtual.get(_inner_name(name).casefold())
        size = (virtual_disk or disk or csv).number("Size") or csv.number("Partition.Size")
        volumes.append(
            _ReportedVolume(
                name=folder,
                names={folder, name, _inner_name(name)},
                size=size,
                purpose="csv",
                disk=disk,
                virtual_disk=virtual_disk,
                volume=_windows_volume(reading, csv.text("Partition.Name")),
                file_system=csv.choice("Partition.FileSystem", FILE_SYSTEMS),
                free=free_bytes(csv),
                csv=csv,
            )
        )
    return volumes


def _inner_name(name: str) -> str:
    """Return the disk name from a resource name such as ``Cluster Virtual Disk (Volume01)``.

    Windows translates the rest, and uses full-width parentheses in some languages.
    """
    match = re.fullmatch(r".*?[(\uff08](.+)[)\uff09]", name)
    return match[1] if match else name


def _windows_volume(reading: Reading, volume_path: str | None) -> Values | None:
    rows = (row for answers in reading.report.nodes for row in answers.rows("Get-Volume") or ())
    return next((row for row in rows if volume_path and row.text("Path") == volume_path), None)


def _cluster_disks(reading: Reading, disks: dict[str, Values]) -> list[_ReportedVolume]:
    """Return the cluster disks that are not CSVs, including the witness disk."""
    shared = {csv.folded("Name") for csv in reading.cluster.rows("Get-ClusterSharedVolume") or ()}
    quorum = reading.cluster.one("Get-ClusterQuorum")
    witness = ((quorum and quorum.text("QuorumResource")) or "").casefold()
    volumes = []
    for resource in resources(reading, "Physical Disk"):
        name = resource.text("Name") or ""
        if not name or name.casefold() in shared or HISTORY_VOLUME in name.casefold():
            continue
        values = resource_values(resource)
        disk = disks.get(identifier(values.text("DiskIdGuid")))
        size = disk.number("Size") if disk else None
        volumes.append(
            _ReportedVolume(
                name=_inner_name(name),
                names={name, _inner_name(name)},
                size=size,
                purpose="witness" if name.casefold() == witness else "disk",
                disk=disk,
                volume=_volume_on_disk(reading, _inner_name(name), size),
            )
        )
    return volumes


def _volume_on_disk(reading: Reading, name: str, size: float | None) -> Values | None:
    """Return the volume on a cluster disk, if only one has its label or else its size.

    The report does not say which disk a volume is on.
    """
    label_matches = {}
    size_matches = {}
    for answers in reading.report.nodes:
        for row in answers.rows("Get-Volume") or ():
            volume_size = row.number("Size")
            if size and volume_size:
                if not 0 <= size - volume_size <= RESERVED_BYTES:
                    continue
                size_matches[row.text("Path")] = row
            if row.folded("FileSystemLabel") == name.casefold():
                label_matches[row.text("Path")] = row
    candidates = list((label_matches or size_matches).values())
    return candidates[0] if len(candidates) == 1 else None


def _pair_volumes(reading: Reading, reported_volumes: list[_ReportedVolume]) -> dict[int, str]:
    """Match the volumes from the cluster report to the volumes in the plan.

    Return a dict that maps each matched volume's index in ``reported_volumes`` to its name in the
    plan.
    """
    planned = {volume["name"].casefold(): volume for volume in reading.plan["storage"]["volumes"]}
    planned_names: dict[int, str] = {}
    for index, reported in enumerate(reported_volumes):
        keys = {name.casefold() for name in reported.names}
        # Windows limits volume labels to 32 characters.
        name = next((key for key in planned if key in keys or key[:32] in keys), None)
        if name is not None:
            planned_names[index] = planned.pop(name)["name"]
    for index, reported in enumerate(reported_volumes):
        if index in planned_names or not reported.size:
            continue
        planned_of_size = [
            volume for volume in planned.values() if _is_size(volume.get("size_gib"), reported.size)
        ]
        reported_of_size = [
            other
            for other_index, other in enumerate(reported_volumes)
            if other_index not in planned_names and other.size == reported.size
        ]
        is_size_unique = len(planned_of_size) == 1 and len(reported_of_size) == 1
        if is_size_unique and planned_of_size[0].get("purpose") in (None, reported.purpose):
            planned_name = planned_of_size[0]["name"]
            planned_names[index] = planned_name
            del planned[planned_name.casefold()]
            _remark_on_other_name(reading, planned_name, reported.name)
    return planned_names


def _remark_on_other_name(reading: Reading, planned_name: str, reported_name: str) -> None:
    text = f"The volume planned as {planned_name} is named “{reported_name}” on the cluster."
    reading.remark(RemarkKind.NORMAL, path("storage", "volumes", planned_name), "name", text)


def _is_size(planned: float | None, size: float) -> bool:
    """Return whether a size in bytes matches the planned size in GiB.

    A small difference is allowed, because a partition is slightly smaller than its disk.
    """
    return planned is not None and abs(planned - size / GIB) <= PARTITION_GIB


def _update_volume(reading: Reading, volume: Part, reported: _ReportedVolume) -> None:
    size = reported.size
    if size and not _is_size(volume.get("size_gib"), size):
        # Without a disk, the size is that of the slightly smaller partition, so it is rounded.
        is_disk_size = reported.disk or reported.virtual_disk
        reading.put(volume, "size_gib", gib(size) if is_disk_size else round(size / GIB))
    is_running = reading.plan.get("scenario") == "existing_cluster"
    if is_running and size and reported.free is not None and 0 <= reported.free <= size:
        volume["used_gib"] = min(volume["size_gib"], round((size - reported.free) / GIB))
    if volume.get("purpose") in (None, "csv", "disk"):
        reading.put(volume, "purpose", reported.purpose)
    disk = reported.disk
    windows_volume = reported.volume
    virtual_disk = reported.virtual_disk
    reading.put(volume, "dynamic_disk", False)  # clusters do not accept dynamic disks
    style = disk.choice("PartitionStyle", STYLES) if disk else _common_style(reading)
    reading.put(volume, "partition_style", style)
    file_system = (
        None if windows_volume is None else windows_volume.choice("FileSystemType", FILE_SYSTEMS)
    )
    reading.put(volume, "file_system", file_system or reported.file_system)
    if windows_volume is not None:
        unit = windows_volume.integer("AllocationUnitSize")
        reading.put(volume, "allocation_unit_kib", unit // 1024 if unit else None)
        reading.put(volume, "bitlocker", _is_encrypted(reading, windows_volume.text("Path")))
    if virtual_disk is not None:
        reading.put(volume, "resiliency", _resiliency(reading, virtual_disk))
        kind = virtual_disk.folded("ProvisioningType")
        reading.put(volume, "thin", {"thin": True, "1": True, "fixed": False, "2": False}.get(kind))


def _common_style(reading: Reading) -> str | None:
    """Return the partition style that all cluster disks share, or None if they differ.

    This is a fallback, because Windows does not report which disk holds a CSV.
    """
    styles = {
        disk.choice("PartitionStyle", STYLES)
        for answers in reading.report.nodes
        for disk in answers.rows("Get-Disk") or ()
        if disk.flag("IsClustered")
    }
    return styles.pop() if len(styles) == 1 else None


def _is_encrypted(reading: Reading, volume_path: str | None) -> bool | None:
    for answers in reading.report.nodes:
        for volume in answers.rows("Win32_EncryptableVolume") or ():
            if volume_path and volume.text("DeviceID") == volume_path:
                return volume.integer("ProtectionStatus") == 1
    return None


def _resiliency(reading: Reading, disk: Values) -> str | None:
    """Return the resiliency type of a virtual disk, based on its storage tiers if it has any."""
    tiers = disk.rows("Get-StorageTier") or ()
    # Four copies means two on each of two nodes, or two in each of two racks.
    four_copy_type = (
        "nested_two_way_mirror" if len(reading.plan["nodes"]) == 2 else "rack_level_nested_mirror"
    )
    kinds = [_layout(tier, four_copy_type) for tier in tiers if tier.text("ResiliencySettingName")]
    if len(kinds) > 1 and any(kind and "parity" in kind for kind in kinds):
        nested = "nested_two_way_mirror" in kinds
        return "nested_mirror_accelerated_parity" if nested else "mirror_accelerated_parity"
    return (kinds[0] if kinds else None) or _layout(disk, four_copy_type)


def _layout(tier: Values, four_copy_type: str) -> str | None:
    name = tier.folded("ResiliencySettingName")
    copies = tier.integer("NumberOfDataCopies")
    if name == "mirror":
        mirrors = {2: "two_way_mirror", 3: "three_way_mirror", 4: four_copy_type}
        return mirrors.get(copies or 0)
    return "dual_parity" if name == "parity" else None

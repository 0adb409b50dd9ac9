"""Storage section of the build scripts' data file: MPIO, disks and Cluster Shared Volumes."""

import re
from collections.abc import Iterator, Mapping

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.analysis.connections.storage_paths import is_at_partner_site, paths_to
from planner.engine.analysis.failures.replicas import serving_arrays
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS, resiliency_to_build
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    count_text,
    csv_folder,
    disk_name,
    is_2008r2,
    uses_mpio,
    uses_s2d,
)
from planner.engine.documents.build_steps.psd1 import Data, Shown, omit_empty
from planner.engine.schema import Node, StorageArray, Volume

POOL = "storage_spaces_direct"
# Maps each MPIO policy name in a plan to its number for mpclaim -L -M and its cmdlet value.
# Microsoft documents only these policies as the default for all disks.
POLICIES: dict[str, tuple[int, str]] = {
    "fail over only": (1, "FOO"),
    "failover only": (1, "FOO"),
    "round robin": (2, "RR"),
    "least queue depth": (4, "LQD"),
    "least blocks": (6, "LB"),
}
# Maps a volume's resiliency to the resiliency setting and the number of tolerated drive failures.
# The remaining resiliency types are built from storage tiers.
RESILIENCY: dict[str, tuple[str, int]] = {
    "two_way_mirror": ("Mirror", 1),
    "three_way_mirror": ("Mirror", 2),
    "rack_level_nested_mirror": ("Mirror", 3),
    "dual_parity": ("Parity", 2),
}
# Default size of the mirror tier in a two-tier volume, as in Microsoft's examples.
MIRROR_PERCENT = 20
MAX_SPARE_GIB = 10  # a larger disk without VMs is probably meant for something else


def storage_data(plan: Plan) -> dict[str, Data]:
    """Return the shared storage values that the build scripts need."""
    volumes = shared_volumes(plan)
    storage: dict[str, Data] = {
        "Disks": [],
        "Volumes": [_volume(plan, volume) for volume in volumes],
    }
    if plan.has_storage(*BLOCK):
        storage |= {"Paths": min_path_count(plan), "Disks": disk_data(plan)}
    return storage | omit_empty(Mpio=mpio_data(plan), StorageTiers=_tiers(plan, volumes))


def min_path_count(plan: Plan) -> int:
    """Return the number of storage paths on the node that has the fewest."""
    node_counts = []
    for node in plan.nodes:
        array_counts = [paths_per_lun(plan, node, array) for array in lun_arrays(plan)]
        node_counts.append(max(array_counts, default=0))
    return min(node_counts, default=0)


def presenting_arrays(plan: Plan, array: StorageArray) -> list[StorageArray]:
    """Return the arrays that present the LUNs of ``array``: itself and an active-active partner."""
    return [array, *_partners(plan, array)]


def _partners(plan: Plan, array: StorageArray) -> Iterator[StorageArray]:
    names = serving_arrays(plan, array.name.casefold())
    for partner in plan.storage.arrays:
        if partner is not array and partner.name.casefold() in names:
            yield partner


def lun_arrays(plan: Plan) -> list[StorageArray]:
    """Return the block arrays, except those that only present the LUNs of their partner."""
    arrays = plan.arrays_of(*BLOCK)
    lun_owners = set()
    partners: set[str] = set()
    for array in arrays:
        if volumes_by_array(plan)[array.name.casefold()]:
            lun_owners.add(array.name)
            partners.update(partner.name for partner in _partners(plan, array))
    partners_without_luns = partners - lun_owners
    return [array for array in arrays if array.name not in partners_without_luns]


def paths_per_lun(plan: Plan, node: Node, array: StorageArray) -> int:
    """Count the paths that MPIO shows on a node for each LUN of an array."""
    return sum(paths_to(plan, node, presenter) for presenter in presenting_arrays(plan, array))


def spare_volume(plan: Plan) -> Volume | None:
    """Return the small, unused cluster disk on which the storage validation tests can run."""
    used_names = {*disks_by_volume(plan), (plan.quorum.witness.volume or "").casefold()}
    for volume in plan.volumes_on(*BLOCK):
        is_small = 0 < (volume.size_gib or 0) <= MAX_SPARE_GIB
        if volume.purpose == "disk" and is_small and volume.name.casefold() not in used_names:
            return volume
    return None


def encrypted_csvs(plan: Plan) -> list[Volume]:
    """Return the CSVs to encrypt with BitLocker, or none if the cluster could not unlock them."""
    has_computer_object = plan.directory.mode not in ("workgroup", "ad_detached")
    can_unlock = at_least(plan.oldest_version, "2012" if has_computer_object else "2022")
    return [volume for volume in shared_volumes(plan) if volume.bitlocker and can_unlock]


def shared_volumes(plan: Plan) -> list[Volume]:
    """Return the Cluster Shared Volumes that the build creates."""
    kinds = (*BLOCK, POOL) if uses_s2d(plan) else BLOCK
    return [volume for volume in plan.volumes_on(*kinds) if volume.purpose == "csv"]


def has_assumed_dsm(plan: Plan) -> bool:
    return plan.storage.mpio.dsm is None or is_assumed(plan, "storage", "mpio", "dsm")


def claims_disks(plan: Plan) -> bool:
    """Return whether the Microsoft DSM claims the disks, as opposed to a vendor DSM or no MPIO."""
    return uses_mpio(plan) and plan.storage.mpio.dsm != "vendor"


def mpio_data(plan: Plan) -> dict[str, Data] | None:
    """Return the settings for the Microsoft DSM, or None if it does not claim the disks."""
    if not claims_disks(plan):
        return None
    number, cmdlet_value = POLICIES.get((plan.storage.mpio.policy or "").casefold(), (None, None))
    buses = {"iscsi": "iSCSI", "sas": "SAS"}
    return {
        "BusTypes": [name for kind, name in buses.items() if plan.has_storage(kind)],
        "FibreChannel": plan.has_storage("fibre_channel"),
        **omit_empty(Policy=cmdlet_value, PolicyNumber=number),
    }


def formatting_node(plan: Plan, volume: Volume) -> str | None:
    """Return the name of the node that formats a LUN: the first node with access to the LUN."""
    return next((node.name for node in plan.nodes if is_presented(plan, volume, node)), None)


def is_presented(plan: Plan, volume: Volume, node: Node) -> bool:
    """Return whether a LUN is presented to a node."""
    array = plan.array_by_name.get((volume.array or "").casefold())
    if array and is_at_partner_site(plan, node, array):
        return False
    if not volume.presented_to:
        return True  # by default, a LUN is presented to all nodes
    return node.name.casefold() in {name.casefold() for name in volume.presented_to}


def luns_by_id(plan: Plan) -> list[Volume]:
    """Return the LUNs in the order in which Windows lists them, and then those without an ID."""
    return sorted(plan.volumes_on(*BLOCK), key=lambda lun: (lun.lun_id is None, lun.lun_id or 0))


def disk_data(plan: Plan) -> list[Mapping[str, Data]]:
    """Return the script data for the LUNs, with folder-mounted LUNs last.

    A mount folder may be on another LUN, which needs its drive letter first.
    """
    volumes = sorted(luns_by_id(plan), key=_is_mounted_in_folder)
    return [_disk(plan, volume) for volume in volumes]


def _is_mounted_in_folder(volume: Volume) -> bool:
    return bool(volume.mount_point) and not _drive_letter(volume)


def _disk(plan: Plan, volume: Volume) -> dict[str, Data]:
    unit = volume.allocation_unit_kib
    size = f", {count_text(volume.size_gib)} GB" if volume.size_gib is not None else ""
    lun = f", LUN {volume.lun_id}" if volume.lun_id is not None else ""
    disk: dict[str, Data] = {
        "Name": disk_name(plan, volume),
        "Node": formatting_node(plan, volume),
        "About": Shown(f"{volume.name}{lun}{size}"),
        "SizeGB": volume.size_gib,
        "PartitionStyle": (volume.partition_style or "gpt").upper(),
    }
    if volume.purpose == "pass_through":
        return disk | {"PassThrough": True}
    system = "ReFS" if volume.file_system == "refs" else "NTFS"
    return disk | {
        "FileSystem": system,
        **omit_empty(
            UnitBytes=unit * 1024 if unit else None,
            MountPoint=_drive_letter(volume) or volume.mount_point,
        ),
    }


def _drive_letter(volume: Volume) -> str | None:
    """Return a volume's drive letter, such as "E:", or None if it has a folder or no mount point.

    Without a mount point, any free letter will do.
    """
    match = re.fullmatch(r"([A-Za-z]):?\\?", (volume.mount_point or "").strip(), re.ASCII)
    return f"{match[1].upper()}:" if match else None


def _volume(plan: Plan, volume: Volume) -> dict[str, Data]:
    name = disk_name(plan, volume)
    folder = csv_folder(plan, volume)
    if plan.storage_of(volume) != POOL:
        return {"Name": name, "Resource": name, **omit_empty(Folder=folder)}
    pool_volume: dict[str, Data] = {
        "Name": name,
        # Users' own scripts may read this name. Ours do not, because Windows translates it.
        "Resource": f"Cluster Virtual Disk ({name})",
        **omit_empty(Folder=folder),
        "Pooled": True,
        "FileSystem": "CSVFS_NTFS" if volume.file_system == "ntfs" else "CSVFS_ReFS",
    }
    resiliency = resiliency_to_build(plan, volume)
    if resiliency in RESILIENCY:
        setting, failures = RESILIENCY[resiliency]
        return pool_volume | {
            "SizeGB": volume.size_gib,
            "Resiliency": setting,
            "Redundancy": failures,
        }
    names = _tier_names(plan, volume)
    percent = volume.mirror_percent or MIRROR_PERCENT
    shares = (percent, 100 - percent) if len(names) > 1 else (100,)
    sizes = [None if volume.size_gib is None else volume.size_gib * share / 100 for share in shares]
    return pool_volume | {"Tiers": names, "TierSizesGB": sizes}


def _tier_names(plan: Plan, volume: Volume) -> tuple[str, ...]:
    """Return the names of a Storage Spaces Direct volume's storage tiers.

    With nested resiliency, each name ends with a media type, as in "NestedMirrorOnSSD". If the
    capacity drives are mixed, the mirror tier uses SSD and the parity tier uses HDD.
    """
    media = {
        "HDD" if drive.media == "hdd" else "SSD"
        for node in plan.nodes
        for drive in drive_roles(node).capacity
    }
    mirror = "HDD" if media == {"HDD"} else "SSD"
    parity = "HDD" if "HDD" in media else "SSD"
    if volume.resiliency == "nested_two_way_mirror":
        return (f"NestedMirrorOn{mirror}",)
    if volume.resiliency == "nested_mirror_accelerated_parity":
        return (f"NestedMirrorOn{mirror}", f"NestedParityOn{parity}")
    return ("Performance", "Capacity")


def _tiers(plan: Plan, volumes: list[Volume]) -> list[Data]:
    """Return the storage tiers that the scripts must create for nested resiliency volumes.

    Windows Server 2019 does not predefine these tiers. For 2022 or later, the result is empty.
    """
    if at_least(plan.oldest_version, "2022") or is_2008r2(plan):
        return []
    names: list[str] = []
    for volume in volumes:
        if volume.resiliency in FOR_TWO_SERVERS:
            names += _tier_names(plan, volume)
    return [
        {
            "FriendlyName": name,
            "MediaType": "HDD" if name.endswith("HDD") else "SSD",
            **omit_empty(Parity=True if name.startswith("NestedParity") else None),
        }
        for name in dict.fromkeys(names)
    ]

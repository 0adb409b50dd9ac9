"""Rules about how cluster disks are formatted and encrypted."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, volume_subject
from planner.engine.rules.checks.identity.directory import directory_starts_without_cluster
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import BLOCK, uses_block_storage
from planner.engine.schema import Volume
from planner.engine.schema.fields import Version

REFS_UNITS_KIB = (4, 64)
MAX_NTFS_KIB = 64
MAX_NTFS_2019_KIB = 2048
NTFS_GIB_PER_KIB = 4096  # 2^32 clusters: 16 TiB with 4 KiB
MAX_NTFS_DEFAULT_GIB = 16 * 1024  # up to here the default of 4 KiB suffices


@once_per_plan
def formatted_volumes(plan: Plan) -> list[Volume]:
    """Return the volumes that the nodes format: all except pass-through disks and SMB shares."""
    shares = {id(volume) for volume in plan.volumes_on("smb")}
    return [
        volume
        for volume in plan.storage.volumes
        if volume.purpose != "pass_through" and id(volume) not in shares
    ]


@rule(
    since("2012", Level.ADVICE, Level.BLOCKER),
    title="ReFS on a non-CSV cluster disk",
    why=(
        "Microsoft recommends NTFS for cluster disks, and ReFS is not available before Windows "
        "Server 2012."
    ),
    remedy="Set the volume's “File system” to NTFS.",
    source=source("W-CREQ"),
    more_sources=(source("M-REFS2012"),),
    facts=("STO-07",),
    applies=uses_block_storage,
)
def refs_on_a_cluster_disk(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each non-CSV cluster disk that uses ReFS.

    A witness disk may use ReFS and has its own rule.
    """
    for volume in plan.volumes_on(*BLOCK):
        if volume.purpose != "disk":
            continue
        if volume.file_system is None:
            yield Unknown(volume_subject(volume), "file_system")
        elif volume.file_system == "refs":
            message = f"The cluster disk {volume.name} uses ReFS instead of NTFS."
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    Level.BLOCKER,
    title="Invalid allocation unit size",
    why=(
        "Formatting will fail because ReFS supports only 4 KiB and 64 KiB allocation units, and "
        "NTFS supports only powers of two up to 64 KiB (2 MiB in Windows Server 2019 or later)."
    ),
    remedy="Set “Allocation unit size” to 4 or 64 KiB.",
    source=source("W-FORMAT"),
    more_sources=(source("W-NTFS"),),
    facts=("STO-21",),
)
def no_such_allocation_unit(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume with an allocation unit size that its file system does not support.

    A volume without an allocation unit size uses the default.
    """
    for volume in formatted_volumes(plan):
        unit = volume.allocation_unit_kib
        if unit is None:
            continue
        if volume.file_system is None:
            if unit not in REFS_UNITS_KIB:
                yield Unknown(volume_subject(volume), "file_system")
        elif not _is_valid_allocation_unit(volume.file_system, unit, plan.oldest_version):
            name = {"ntfs": "NTFS", "refs": "ReFS"}[volume.file_system]
            message = (
                f"{volume.name} uses {name}, which does not support an allocation unit size of "
                f"{unit} KiB."
            )
            yield Problem(volume_subject(volume), message)


def _is_valid_allocation_unit(file_system: str, unit_kib: int, version: Version) -> bool:
    if file_system == "refs":
        return unit_kib in REFS_UNITS_KIB
    max_kib = MAX_NTFS_2019_KIB if at_least(version, "2019") else MAX_NTFS_KIB
    is_power_of_two = unit_kib.bit_count() == 1
    return 0 < unit_kib <= max_kib and is_power_of_two


@rule(
    Level.BLOCKER,
    title="Allocation unit size too small for NTFS volume",
    why=(
        "NTFS can address only 2^32 allocation units, which limits a volume with 4 KiB units to "
        "16 TiB."
    ),
    remedy=(
        "Set “Allocation unit size” to a larger value, such as 64 KiB. You cannot change this "
        "setting after the volume is in use."
    ),
    source=source("W-NTFS"),
    facts=("STO-22",),
)
def too_large_for_allocation_unit(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each NTFS volume that exceeds the maximum size for its allocation unit."""
    for volume in formatted_volumes(plan):
        if volume.file_system != "ntfs" or volume.size_gib is None:
            continue
        unit = volume.allocation_unit_kib
        if unit is None:
            if volume.size_gib > MAX_NTFS_DEFAULT_GIB:
                yield Unknown(volume_subject(volume), "allocation_unit_kib")
        elif volume.size_gib > unit * NTFS_GIB_PER_KIB:
            message = (
                f"{volume.name} is {format_rounded(volume.size_gib)} GiB, but an NTFS volume with "
                f"{unit} KiB allocation units is limited to "
                f"{format_rounded(unit * NTFS_GIB_PER_KIB)} GiB."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    until("2008r2", Level.RISK),
    title="BitLocker-encrypted cluster disk on Windows Server 2008 R2",
    why=(
        "Before Windows Server 2012, the cluster cannot unlock an encrypted disk on the new owner "
        "node after a failover."
    ),
    remedy="Set “BitLocker” to No, or use Windows Server 2012 or later.",
    source=source("PRACTICE"),
    facts=("CSV-24",),
)
def bitlocker_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each cluster disk that uses BitLocker on Windows Server 2008 R2.

    Report an open question if a disk's BitLocker setting is missing.
    """
    for volume in formatted_volumes(plan):
        if volume.bitlocker is None:
            yield Unknown(volume_subject(volume), "bitlocker")
        elif volume.bitlocker:
            message = (
                f"{volume.name} is encrypted with BitLocker, but the cluster cannot unlock it "
                "after a failover."
            )
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    dict.fromkeys(("2012", "2012r2", "2016", "2019"), Level.RISK),
    title="BitLocker in a cluster without a CNO",
    why=(
        "In Windows Server 2019 and earlier, the cluster needs its cluster name object (CNO) to "
        "unlock encrypted disks."
    ),
    remedy=(
        "Set “Domain membership” to “Domain”, use Windows Server 2022 or later, or set “BitLocker” "
        "to No."
    ),
    source=source("W-BLCSV"),
    facts=("CSV-24",),
    applies=lambda plan: plan.directory.mode in ("workgroup", "ad_detached"),
)
def bitlocker_without_name_object(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in formatted_volumes(plan):
        if volume.bitlocker is None:
            yield Unknown(volume_subject(volume), "bitlocker")
        elif volume.bitlocker:
            message = (
                f"{volume.name} is encrypted with BitLocker, but the cluster has no cluster name "
                "object (CNO) to unlock it."
            )
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    {"2012": Level.BLOCKER, "2012r2": Level.BLOCKER, "2016": Level.BLOCKER, "2019": Level.BLOCKER},
    title="BitLocker depends on domain controllers inside the cluster",
    why=(
        "In Windows Server 2019 and earlier, an encrypted volume cannot come online unless a "
        "domain controller is available. After a full shutdown, a domain controller that is stored "
        "on such a volume cannot start."
    ),
    remedy=(
        "Run a domain controller outside the cluster, use Windows Server 2022 or later, or set "
        "“BitLocker” to No."
    ),
    source=source("W-BLCSV"),
    facts=("CSV-24",),
    applies=lambda plan: (
        plan.directory.mode == "domain" and plan.directory.controller_outside is False
    ),
)
def bitlocker_locks_out_directory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report BitLocker volumes if all domain controllers run on this cluster.

    Another rule reports an open question if it is not known where the domain controllers run.
    """
    encrypted = [volume.name for volume in formatted_volumes(plan) if volume.bitlocker]
    if encrypted and not directory_starts_without_cluster(plan):
        message = (
            f"{join_names(encrypted)} {'is' if len(encrypted) == 1 else 'are'} encrypted with "
            "BitLocker, but all domain controllers run on this cluster."
        )
        yield Problem("storage/volumes", message, plan.oldest_version)

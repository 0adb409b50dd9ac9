"""Rules about the drives of a node: how they are attached, their capacity, and the cache."""

from collections.abc import Iterable, Iterator
from math import ceil

from planner.engine.analysis.capacity.storage_pool import drive_roles, pool_drives
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, gib_to_tb, join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_s2d_on_nodes
from planner.engine.rules.vendor_conditions import condition_for
from planner.engine.schema import Drive, Node

MAX_SERVER_TB = {"2016": 100}  # S2D-15, by the hardware requirements of each version
MAX_SERVER_LATER_TB = 400
HYBRID_CACHE_PERCENT = 10  # S2D-14
FLASH_CACHE_PERCENT = 5
MIN_CACHE_DRIVE_GIB = 29  # 32 GB
WITHOUT_CONTROLLER = ("nvme", "pmem")  # media attached to the processor itself
FLASH = ("nvme", "ssd")
UNSUPPORTED_BUSES = {"raid": "a RAID controller", "usb": "USB"}  # S2D-10
# Drive sizes as sold, in GB: 1 to 24 TB, 960 GB and 800 GB repeatedly doubled, and the sizes of
# 10,000 rpm disks. No real drive has one of these values as its size in GiB.
ADVERTISED_SIZES_GB = {
    *(1000, 3000, *range(2000, 25000, 2000)),
    *(960 * 2**power for power in range(7)),
    *(800 * 2**power for power in range(5)),
    *(600, 900, 1200, 1800, 2400),
}
SERIES_PREFIX_LENGTH = 3  # length of the prefix shared by a drive series' firmware versions
CACHE_TOLERANCE = 0.8  # our own tolerance, because the guideline is a round figure


def raw_gib(drives: Iterable[Drive]) -> float | None:
    """Return the drives' total raw capacity in GiB, or ``None`` if a count or size is not set."""
    total = 0.0
    for drive in drives:
        if drive.count is None or drive.size_gib is None:
            return None
        total += drive.count * drive.size_gib
    return total


def raw_tb_over_limit(max_tb: float, drives: Iterable[Drive]) -> float | None:
    """Return the drives' raw capacity in TB if it exceeds ``max_tb``, otherwise ``None``.

    Drives without a count or size are ignored. One GiB per drive is tolerated, because a 4 TB drive
    has 3,725.3 GiB and is usually entered as 3,726.
    """
    counts_and_sizes = [(drive.count or 0, drive.size_gib or 0) for drive in drives]
    raw = sum(count * size for count, size in counts_and_sizes)
    tolerance_gib = sum(count for count, _ in counts_and_sizes)
    return gib_to_tb(raw) if gib_to_tb(raw - tolerance_gib) > max_tb else None


@rule(
    since("2016", Level.ADVICE),
    title="Cache smaller than recommended",
    why=(
        "The cache should hold the data that the VMs actively read and write. As a starting point, "
        "Microsoft suggests 10% of hard disk capacity or about 5% of flash capacity."
    ),
    remedy="Install larger or additional cache drives.",
    source=source("W-S2DDRV"),
    facts=("S2D-14",),
    applies=uses_s2d_on_nodes,
)
def small_cache(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose cache drives are much too small relative to its capacity drives.

    Other rules report open questions for missing values.
    """
    for node in plan.nodes:
        roles = drive_roles(node)
        cache = raw_gib(roles.cache)
        capacity = raw_gib(roles.capacity)
        if not cache or not capacity or roles.undecided:
            continue
        has_hard_disks = any(drive.media == "hdd" for drive in roles.capacity)
        percent = HYBRID_CACHE_PERCENT if has_hard_disks else FLASH_CACHE_PERCENT
        if cache < capacity * percent / 100 * CACHE_TOLERANCE:
            message = (
                f"{node.name} has {format_rounded(cache)} GiB of cache for "
                f"{format_rounded(capacity)} GiB of capacity, which is less than the recommended "
                f"ratio of about {percent}%."
            )
            drive_gib = max(drive.size_gib or 0 for drive in roles.cache)
            if drive_gib >= 1:  # A smaller size is a typing error, and could overflow the count.
                missing = ceil(round((capacity * percent / 100 - cache) / drive_gib, 1)) or 1
                message += f" It needs {pluralize(missing, 'more cache drive')} of the same size."
            yield Problem(path("nodes", node.name), message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Unsuitable cache drive",
    why=(
        "Microsoft requires cache drives of at least 32 GB and does not support a cache in a "
        "single-node cluster or persistent memory as cache for hard disks. If all drives are the "
        "same model, the node has no cache."
    ),
    remedy=(
        "Use NVMe or SSD cache drives of at least 32 GB, and do not use the same model for cache "
        "and capacity. In a single-node cluster, use only capacity drives, all of the same flash "
        "type."
    ),
    source=source("W-S2DHW"),
    more_sources=(source("W-S2DDRV"),),
    facts=("S2D-32",),
    applies=uses_s2d_on_nodes,
)
def unsuited_cache(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each cache drive that Storage Spaces Direct cannot use as cache.

    Other rules report open questions for missing sizes and media types.
    """
    for node in plan.nodes:
        roles = drive_roles(node)
        capacity_media = {drive.media for drive in roles.capacity}
        pool_models = {(drive.media, drive.model) for drive in pool_drives(node)}
        for drive in roles.cache:
            if len(plan.nodes) == 1:
                message = (
                    f"{node.name} has a cache drive ({drive.name}), but single-node clusters do "
                    "not support cache drives."
                )
            elif drive.model and roles.capacity and len(pool_models) == 1:
                message = (
                    f"The cache drive “{drive.name}” in {node.name} is the same model as a "
                    f"capacity drive ({drive.model})."
                )
            elif drive.media == "pmem" and "hdd" in capacity_media:
                message = (
                    f"The drive “{drive.name}” in {node.name} is persistent memory, which cannot "
                    "be used as cache for hard disks."
                )
            elif drive.size_gib is not None and drive.size_gib < MIN_CACHE_DRIVE_GIB:
                message = (
                    f"The cache drive “{drive.name}” in {node.name} is only "
                    f"{format_rounded(drive.size_gib)} GiB, but at least 32 GB is required."
                )
            else:
                continue
            yield Problem(path("nodes", node.name), message)


@rule(
    since("2016", Level.ADVICE),
    title="Drive size likely in GB instead of GiB",
    why=(
        "Drive sizes are advertised in GB, but Windows measures them in GiB. A drive whose size "
        "was entered in GB holds about 7% less than planned."
    ),
    remedy="Enter the drive size in GiB. For example, enter 3,576 GiB for a 3.84 TB drive.",
    source=source("PRACTICE"),
    applies=uses_s2d_on_nodes,
)
def size_in_gb(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report drive sizes that appear to be entered in GB instead of GiB.

    Another rule reports open questions for missing sizes.
    """
    entered_sizes = {drive.size_gib or 0 for node in plan.nodes for drive in pool_drives(node)}
    for size in sorted(entered_sizes & ADVERTISED_SIZES_GB):
        actual_gib = format_rounded(round(size * 10**9 / 2**30))
        message = (
            f"The drive size is entered as {format_rounded(size)} GiB, but this appears to be the "
            f"advertised size in GB. A {format_rounded(size)} GB drive holds only {actual_gib} GiB."
        )
        yield Problem("nodes", message)


@rule(
    since("2016", Level.RISK),
    title="Raw capacity per node exceeds the recommended maximum",
    why=(
        "Microsoft lists a maximum of 100 TB per node in Windows Server 2016 and 400 TB in "
        "Windows Server 2019 or later. Larger nodes take longer to resynchronize after a restart."
    ),
    remedy="Distribute the drives across more nodes.",
    source=source("W-S2DHW"),
    more_sources=(source("W-S2DDRV"),),
    source_note="The guide to choosing drives describes the 400 TB limit as a recommendation.",
    facts=("S2D-15",),
    applies=uses_s2d_on_nodes,
)
def too_much_in_a_server(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with more raw capacity than recommended for its Windows Server version.

    Other rules report open questions for missing drive counts and sizes.
    """
    for node in plan.nodes:
        version = plan.version_of(node)
        max_tb = MAX_SERVER_TB.get(version, MAX_SERVER_LATER_TB)
        if raw := raw_tb_over_limit(max_tb, drive_roles(node).capacity):
            message = (
                f"{node.name} has {format_rounded(raw)} TB of raw capacity, which exceeds the "
                f"recommended maximum of {max_tb} TB."
            )
            yield Problem(path("nodes", node.name), message, version)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Drives connected through RAID or USB",
    why=(
        "Storage Spaces Direct supports only directly attached SATA, SAS, NVMe and persistent "
        "memory drives, and any controller must pass them through."
    ),
    remedy=(
        "Set the RAID controller to pass-through (HBA) mode, or replace the controller with an "
        "HBA. Replace any USB drives."
    ),
    source=source("W-S2DHW"),
    facts=("S2D-10",),
    tests=("S2D-10",),
    applies=uses_s2d_on_nodes,
)
def behind_raid(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with pool drives behind a RAID controller or on USB.

    Other rules report open questions for missing values.
    """
    for node in plan.nodes:
        for bus, label in UNSUPPORTED_BUSES.items():
            drives = _drives_on_controller(node)
            names = [drive.name for drive in drives if bus in (drive.bus, node.controller_mode)]
            if names:
                quoted = join_names(f"“{name}”" for name in names)
                message = f"The {quoted} drives in {node.name} are connected through {label}."
                yield Problem(path("nodes", node.name), message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Drives without power-loss protection",
    why="Microsoft requires power-loss protection on all solid-state drives in the pool.",
    remedy="Use datacenter drives with power-loss protection.",
    source=source("W-S2DHW"),
    more_sources=(source("B-CONSUMERSSD"),),
    source_note=(
        "The requirement applies to every model. The rule recognizes common consumer drives by "
        "name, so check the data sheet of the drive that you order."
    ),
    facts=("S2D-12",),
    applies=uses_s2d_on_nodes,
)
def no_power_loss_protection(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report pool drives that are consumer flash models without power-loss protection.

    There is one finding per model, which lists the nodes that use it. If a drive's model is not
    set, the drive's name is compared with the known consumer models instead.
    """
    nodes_by_drives: dict[str, list[str]] = {}
    for node in plan.nodes:
        for drive in pool_drives(node):
            model = drive.model or drive.name
            if drive.media in FLASH and condition_for("consumer_drives", model):
                nodes_by_drives.setdefault(model, []).append(node.name)
    for model, nodes in nodes_by_drives.items():
        message = (
            f"The {model} in {join_names(nodes)} is a consumer drive without power-loss protection."
        )
        yield Problem("nodes", message)


@rule(
    since("2016", Level.ADVICE),
    title="Storage controller mode not set",
    why=(
        "Storage Spaces Direct supports a storage controller only if it passes the drives through, "
        "so a controller in RAID mode makes the cluster unsupported."
    ),
    remedy=(
        "Set “Storage controller mode” on at least one node. The other nodes are assumed to use "
        "the same mode."
    ),
    source=source("W-S2DHW"),
    facts=("S2D-10",),
    applies=uses_s2d_on_nodes,
)
def unknown_controller(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question for the storage controller mode if no node has one set.

    The question is about the first node that has a pool drive which needs a controller and whose
    bus is not set. The mode is optional, so the question is asked only once and does not make the
    verdict Incomplete.
    """
    if any(node.controller_mode for node in plan.nodes):
        return
    for node in plan.nodes:
        if any(drive.bus is None for drive in _drives_on_controller(node)):
            yield Unknown(path("nodes", node.name), "controller_mode")
            return


def _drives_on_controller(node: Node) -> list[Drive]:
    """Return the node's pool drives that need a controller: all but NVMe and persistent memory."""
    return [drive for drive in pool_drives(node) if drive.media not in WITHOUT_CONTROLLER]


@rule(
    since("2016", Level.RISK),
    title="Drive model with faulty firmware",
    why=(
        "With older firmware, the affected drives can slow down, stop responding or report "
        "duplicate IDs, and virtual disks can lose their redundancy or become detached."
    ),
    remedy=(
        "Install the vendor's latest firmware on the affected drives before you create the pool."
    ),
    source=source("S2D-TROUBLE"),
    more_sources=(source("S-INTELSSD"),),
    facts=("HVS-24",),
    applies=uses_s2d_on_nodes,
)
def faulty_firmware(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each drive model whose firmware is older than the version that fixes a known bug.

    If the firmware is not set, report one open question per model.
    """
    asked_models: set[str] = set()
    nodes: dict[tuple[str, str, str], list[str]] = {}
    for node in plan.nodes:
        for drive in pool_drives(node):
            model = drive.model or drive.name
            condition = condition_for("drive_firmware", model)
            if condition is None:
                continue
            if not _may_have_affected_size(drive, condition.values.get("sizes_gb")):
                continue
            fixed_version = condition.values["fixed_in"]
            if drive.firmware is None and model not in asked_models:
                asked_models.add(model)
                yield Unknown(path("nodes", node.name, "drives", drive.name), "firmware")
            elif drive.firmware and _is_older(drive.firmware, fixed_version):
                nodes.setdefault((model, drive.firmware, fixed_version), []).append(node.name)
    for (model, firmware, fixed_version), names in nodes.items():
        message = (
            f"The {model} in {join_names(names)} runs firmware {firmware}, which has a known issue "
            f"that is fixed in version {fixed_version}."
        )
        yield Problem("nodes", message)


def _may_have_affected_size(drive: Drive, sizes_gb: list[int] | None) -> bool:
    """Return whether the drive's size, rounded to the nearest 10 GB, is one of ``sizes_gb``.

    Return ``True`` if the drive's size or ``sizes_gb`` is ``None``.
    """
    if sizes_gb is None or drive.size_gib is None:
        return True
    return round(drive.size_gib * 2**30 / 10**9, -1) in sizes_gb


def _is_older(firmware: str, fixed_version: str) -> bool:
    """Return whether drive firmware version ``firmware`` is older than version ``fixed_version``.

    Both must belong to the same drive series, which means that their first three characters match.
    For example, ``QDV10120`` is older than ``QDV101B1``.
    """
    firmware = firmware.upper()
    fixed_version = fixed_version.upper()
    return firmware.startswith(fixed_version[:SERIES_PREFIX_LENGTH]) and firmware < fixed_version

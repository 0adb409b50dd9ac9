"""Rules about the Storage Spaces Direct pool and its volumes."""

import re
from collections.abc import Iterable, Iterator

from planner.engine.analysis.capacity.storage_pool import (
    Footprint,
    PoolSpace,
    drive_roles,
    pool_space,
    pool_volumes,
)
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS, MIN_SERVERS, RESILIENCY_WORDS
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    guessed_volumes,
    leftover_volumes,
    without_leftover_volumes,
)
from planner.engine.core.text.formatting import format_rounded, gib_to_tb, join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, volume_subject
from planner.engine.rules.checks.storage.campus import is_campus
from planner.engine.rules.checks.storage.drives import raw_tb_over_limit
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_s2d, uses_s2d_on_nodes

MAX_VOLUMES = 64  # LIM-29
MAX_VOLUME_GIB = 64 * 1024  # LIM-30
VOLUMES_2016 = 32  # LIM-29
VOLUME_2016_GIB = 32 * 1024
MAX_POOL_TB = {"2016": 1000}  # LIM-28
MAX_POOL_LATER_TB = 4000
MAX_BACKUP_GIB = 10 * 1024  # S2D-19
WITH_VSS = re.compile(r"\bvss\b|windows server backup|wbadmin", re.IGNORECASE)
ACCELERATED = ("mirror_accelerated_parity", "nested_mirror_accelerated_parity")


@rule(
    since("2016", Level.BLOCKER),
    title="Storage pool exceeds the supported size",
    why=(
        "A storage pool supports up to 1,000 TB of raw capacity in Windows Server 2016 and up to "
        "4,000 TB in Windows Server 2019 or later."
    ),
    remedy="Use fewer or smaller drives, or split the design into two clusters.",
    source=source("W-S2DHW"),
    facts=("LIM-28", "S2D-15"),
    applies=uses_s2d_on_nodes,
)
def too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a storage pool whose raw capacity exceeds the supported maximum.

    Other rules report open questions for missing drive sizes.
    """
    capacity = [drive for node in plan.nodes for drive in drive_roles(node).capacity]
    max_tb = MAX_POOL_TB.get(plan.oldest_version, MAX_POOL_LATER_TB)
    if raw := raw_tb_over_limit(max_tb, capacity):
        yield Problem(
            "storage",
            f"The storage pool has {format_rounded(raw)} TB of raw capacity, which exceeds the "
            f"maximum of {max_tb:,} TB.",
        )


@rule(
    since("2016", Level.BLOCKER),
    title="Volumes exceed the storage pool capacity",
    why=(
        "The footprint of every volume, including its mirror copies and parity, must fit in the "
        "storage pool. If the nodes differ in capacity, part of the pool can be unusable."
    ),
    remedy="Reduce the volume sizes, or add capacity drives to every node.",
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DSYM"),),
    facts=("S2D-17",),
    applies=lambda plan: uses_s2d_on_nodes(plan) and bool(pool_volumes(plan)),
)
def volumes_beyond_drives(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a pool that is too small for all copies of its volumes, even with no repair reserve.

    Thin volumes do not count here. They claim their space later, so they are a risk rather than a
    blocker.
    """
    space = pool_space(without_leftover_volumes(plan))
    if space is None or not _is_certainly_too_small(plan, space):
        return
    fixed = [footprint for footprint in space.footprints if not footprint.volume.thin]
    message = (
        f"The volumes need {_describe_footprint(space.fixed_gib, fixed)}, but the capacity drives "
        f"provide only {format_rounded(space.raw_gib)} GiB "
        f"({format_rounded(gib_to_tb(space.raw_gib))} TB)"
    )
    if round(space.max_gib, 1) < round(space.raw_gib, 1):
        message += (
            f". Of that capacity, {format_rounded(space.max_gib)} GiB is usable because the nodes "
            "differ in capacity and each copy must be stored on a different node"
        )
    yield Problem("storage", f"{message}.")


@rule(
    since("2016", Level.RISK),
    title="Not enough reserve capacity in the pool",
    why=(
        "Without reserve capacity, volumes cannot return to full resiliency until a failed drive "
        "is replaced. Microsoft recommends reserving one capacity drive per node, up to four "
        "drives."
    ),
    remedy=(
        "Reduce the volume sizes or add drives. Leave the equivalent of one capacity drive per "
        "node unallocated, up to a maximum of four drives."
    ),
    source=source("W-S2DVOL"),
    facts=("S2D-16", "S2D-17"),
    applies=lambda plan: uses_s2d_on_nodes(plan) and bool(pool_volumes(plan)),
)
def too_small(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a pool that can hold all volume copies but is left with too little reserve capacity.

    If a volume's mirror percentage is not set, the smallest footprint is assumed, so that only
    definite problems are reported. The missing percentage is an open question if it could change
    the result.
    """
    space = pool_space(without_leftover_volumes(plan))
    if space is None or _is_certainly_too_small(plan, space):
        return
    if not space.is_short:
        yield from _ask_about_leftovers(plan)
        may_be_larger = [
            footprint for footprint in space.footprints if footprint.max_gib > footprint.gib
        ]
        possible_extra_gib = sum(footprint.max_gib - footprint.gib for footprint in may_be_larger)
        if possible_extra_gib > max(0, space.spare_gib):
            for footprint in may_be_larger:
                yield Unknown(volume_subject(footprint.volume), "mirror_percent")
        return
    message = (
        f"The volumes need {_describe_footprint(space.taken_gib, space.footprints)}. The capacity "
        f"drives provide {format_rounded(space.raw_gib)} GiB, but "
        f"{format_rounded(space.reserve_gib)} GiB of that should remain free for repairs"
    )
    if space.stranded_gib:
        message += (
            f", and {format_rounded(space.stranded_gib)} GiB is unusable because the nodes differ "
            "in capacity"
        )
    yield Problem("storage", f"{message}.")


def _is_certainly_too_small(plan: Plan, space: PoolSpace) -> bool:
    names = (footprint.volume.name for footprint in space.footprints)
    return space.is_beyond_drives and not guessed_volumes(plan).issuperset(names)


def _ask_about_leftovers(plan: Plan) -> Iterator[Unknown]:
    """Ask for the size of each guessed volume if the pool has room only for the real ones."""
    space = pool_space(plan)
    if space and space.is_short:
        for volume in pool_volumes(plan):
            if volume.name in leftover_volumes(plan):
                yield Unknown(volume_subject(volume), "size_gib", is_assumed=True)


def _describe_footprint(gib: float, footprints: Iterable[Footprint]) -> str:
    """Return text that states the volumes' total pool usage, ``gib``, and how it is calculated.

    ``footprints`` holds each volume with the factor by which its resiliency multiplies its size.
    Example: ``120 GiB for all data copies (24 x 3 + 24 x 2)``.
    """
    sizes: dict[float, float] = {}
    for footprint in footprints:
        sizes[footprint.factor] = sizes.get(footprint.factor, 0) + (footprint.volume.size_gib or 0)
    parts = " + ".join(
        f"{format_rounded(size)} x {factor:.4g}" for factor, size in sizes.items() if size
    )
    return f"{format_rounded(gib)} GiB for all data copies ({parts})"


@rule(
    since("2016", Level.BLOCKER),
    title="Resiliency does not match the number of nodes",
    why=(
        "A three-way mirror requires at least three nodes, and dual parity and mirror-accelerated "
        "parity require four. Nested resiliency requires exactly two nodes, and a rack-level "
        "nested mirror requires two in each rack."
    ),
    remedy=(
        "For two nodes, set “Resiliency” to “Two-way mirror”, or use a nested mirror in Windows "
        "Server 2019 or later. For three or more nodes, select “Three-way mirror”."
    ),
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DFT"), source("W-NESTED"), source("W-TOPO")),
    facts=("S2D-17",),
    applies=uses_s2d_on_nodes,
)
def too_few_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume whose resiliency type does not suit the number of nodes."""
    for volume in pool_volumes(plan):
        if volume.resiliency is None:
            yield Unknown(volume_subject(volume), "resiliency")
            continue
        min_nodes = MIN_SERVERS.get(volume.resiliency, 1)
        if 1 < len(plan.nodes) < min_nodes:
            requirement = f"requires at least {min_nodes} nodes"
        elif volume.resiliency in FOR_TWO_SERVERS and len(plan.nodes) > 2:
            requirement = "requires exactly two nodes"
        else:
            continue
        usage = f"{volume.name} uses {RESILIENCY_WORDS[volume.resiliency]}"
        message = f"{usage}, which {requirement}, but the cluster has {len(plan.nodes)}."
        yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.RISK),
    title="Two-way mirror on three or more nodes",
    why=(
        "A two-way mirror tolerates only one failure at a time, so Microsoft recommends a "
        "three-way mirror for clusters with more than two nodes."
    ),
    remedy=(
        "Use a three-way mirror. An existing volume cannot be converted, so its VMs must be moved "
        "to a new one."
    ),
    source=source("W-S2DFT"),
    facts=("S2D-18",),
    applies=uses_s2d_on_nodes,
)
def two_way_mirror(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each two-way mirror in a cluster of more than two nodes, except a campus cluster.

    If the plan must tolerate two node failures, another rule reports these volumes instead.
    """
    if len(plan.nodes) <= 2 or is_campus(plan) or plan.capacity.node_failures_to_tolerate == 2:
        return
    for volume in pool_volumes(plan):
        if volume.resiliency == "two_way_mirror":
            message = (
                f"{volume.name} uses a two-way mirror even though the cluster has "
                f"{len(plan.nodes)} nodes."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2019", Level.RISK),
    title="Too many volumes for Storage Spaces Direct",
    why="Microsoft recommends no more than 64 volumes in a Storage Spaces Direct cluster.",
    remedy="Use fewer, larger volumes.",
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DVOL16"),),
    facts=("LIM-29", "S2D-19"),
    applies=uses_s2d,
)
def too_many_volumes(plan: Plan) -> Iterator[Problem | Unknown]:
    number = len(pool_volumes(plan))
    if number > MAX_VOLUMES:
        yield Problem(
            "storage",
            f"The plan includes {number} volumes, but Microsoft recommends no more than "
            f"{MAX_VOLUMES}.",
        )


@rule(
    since("2019", Level.RISK),
    title="Volume too large for Storage Spaces Direct",
    why="Microsoft recommends a maximum size of 64 TiB for Storage Spaces Direct volumes.",
    remedy="Split the volume into multiple volumes of no more than 64 TiB each.",
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DVOL16"),),
    facts=("LIM-30", "S2D-19"),
    applies=uses_s2d,
)
def volume_too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each pool volume larger than 64 TiB.

    Another rule reports open questions for missing sizes.
    """
    for volume in pool_volumes(plan):
        if volume.size_gib is not None and volume.size_gib > MAX_VOLUME_GIB:
            size = format_rounded(volume.size_gib)
            message = (
                f"{volume.name} is {size} GiB, which exceeds the recommended maximum of "
                f"{MAX_VOLUME_GIB:,} GiB."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    {"2016": Level.RISK},
    title="Volumes exceed Windows Server 2016 recommendations",
    why=(
        "For Windows Server 2016, Microsoft recommends no more than 32 volumes of up to 32 TiB "
        "each."
    ),
    remedy="Use no more than 32 volumes of up to 32 TiB each, or use Windows Server 2019 or later.",
    source=source("W-S2DVOL16"),
    source_note="The current edition of this guide no longer covers Windows Server 2016.",
    facts=("LIM-29", "LIM-30"),
    applies=uses_s2d,
)
def beyond_2016(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a volume count or size above the recommendation for Windows Server 2016."""
    number = len(pool_volumes(plan))
    if number > VOLUMES_2016:
        message = (
            f"The plan includes {number} volumes, but the recommended maximum for Windows Server "
            f"2016 is {VOLUMES_2016}."
        )
        yield Problem("storage", message, "2016", names_version=True)
    for volume in pool_volumes(plan):
        size = volume.size_gib
        if size is not None and size > VOLUME_2016_GIB:
            message = (
                f"{volume.name} is {format_rounded(size)} GiB, but the recommended maximum for "
                f"Windows Server 2016 is {VOLUME_2016_GIB:,} GiB."
            )
            yield Problem(volume_subject(volume), message, "2016", names_version=True)


@rule(
    since("2016", Level.ADVICE),
    title="Storage Spaces Direct volume without ReFS",
    why=(
        "Microsoft recommends ReFS because it creates fixed-size virtual disks and merges "
        "checkpoints quickly, and it repairs corrupted data from another copy."
    ),
    remedy="Use ReFS for the volume.",
    source=source("W-S2DVOL"),
    more_sources=(source("W-REFS"),),
    facts=("S2D-21",),
    applies=uses_s2d,
)
def no_refs(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each pool volume that uses NTFS instead of ReFS.

    Mirror-accelerated parity requires ReFS and has its own rule.
    """
    for volume in pool_volumes(plan):
        if volume.file_system is None:
            yield Unknown(volume_subject(volume), "file_system")
        elif volume.file_system == "ntfs" and volume.resiliency not in ACCELERATED:
            message = f"The Storage Spaces Direct volume {volume.name} uses NTFS instead of ReFS."
            yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.ADVICE),
    title="Volumes not evenly distributed across nodes",
    why=(
        "If the number of volumes is a multiple of the number of nodes, the cluster can distribute "
        "volume ownership evenly, which makes performance more consistent."
    ),
    remedy="Create the same number of volumes for each node (at least one per node).",
    source=source("W-S2DVOL"),
    facts=("S2D-20",),
    applies=lambda plan: uses_s2d_on_nodes(plan) and bool(pool_volumes(plan)),
)
def uneven_number_of_volumes(plan: Plan) -> Iterator[Problem | Unknown]:
    number = len(pool_volumes(plan))
    if number % len(plan.nodes):
        volumes = pluralize(number, "volume")
        nodes = pluralize(len(plan.nodes), "node")
        message = f"The pool's {volumes} cannot be distributed evenly across {nodes}."
        yield Problem("storage", message)


@rule(
    since("2019", Level.ADVICE),
    title="Volume larger than recommended for VSS backup",
    why=(
        "Backups that use VSS software snapshots are faster and more reliable on volumes of up to "
        "10 TiB."
    ),
    remedy="Split the volume, or use a backup product that tracks changes for each virtual disk.",
    source=source("W-S2DVOL"),
    facts=("S2D-19",),
    applies=lambda plan: (
        uses_s2d(plan) and bool(WITH_VSS.search(plan.operations.backup_product or ""))
    ),
)
def volume_large_for_backup(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each pool volume over 10 TiB if the backup product is Windows Server Backup or VSS.

    The product is recognized by its name. Another rule reports open questions for missing sizes.
    """
    for volume in pool_volumes(plan):
        if volume.size_gib is not None and volume.size_gib > MAX_BACKUP_GIB:
            message = (
                f"{volume.name} is {format_rounded(volume.size_gib)} GiB, which exceeds the "
                f"recommended maximum of {MAX_BACKUP_GIB:,} GiB for VSS backups."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.RISK),
    title="Two-way mirror on two production nodes",
    why=(
        "A two-way mirror tolerates only one failure at a time, so it does not cover a drive "
        "failure while the other node is restarting. For two-node production clusters, Microsoft "
        "recommends nested resiliency, which requires Windows Server 2019 or later."
    ),
    remedy=(
        "Use a nested two-way mirror, and add drives if the pool is too small for four copies. "
        "Nested mirror-accelerated parity needs less space but writes more slowly. Both require "
        "Windows Server 2019 or later."
    ),
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DVOL16"),),
    facts=("HVS-19", "S2D-18"),
    applies=lambda plan: (
        uses_s2d(plan) and len(plan.nodes) == 2 and plan.environment == "production"
    ),
)
def room_for_nested_mirror(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report two-way mirrors on two nodes, and whether the pool has space for nested mirrors."""
    mirrors = [volume for volume in pool_volumes(plan) if volume.resiliency == "two_way_mirror"]
    if not mirrors:
        return
    names = join_names(volume.name for volume in mirrors)
    verb = "uses" if len(mirrors) == 1 else "use"
    message = (
        f"{names} {verb} a two-way mirror, which does not survive the loss of one node and a drive "
        "in the other node."
    )
    space = pool_space(plan)
    if space is not None and not space.undecided:
        # A nested mirror keeps four copies, which is two more than these volumes have.
        extra_gib = 2 * sum(volume.size_gib or 0 for volume in mirrors)
        missing_gib = extra_gib - space.spare_gib
        if missing_gib > 0:
            shortfall = format_rounded(missing_gib)
            message += f" The pool needs another {shortfall} GiB for a nested mirror."
        else:
            message += " The pool has enough free capacity for a nested mirror."
    yield Problem("storage", message)

"""Rules about the resiliency of Storage Spaces Direct volumes."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.storage_pool import pool_volumes
from planner.engine.analysis.quorum.pool_quorum import tolerated_server_failures
from planner.engine.analysis.resiliency import (
    FOR_TWO_SERVERS,
    MIN_SERVERS,
    RACK_LEVEL,
    RESILIENCY_WORDS,
    TOLERATES,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, volume_subject
from planner.engine.rules.checks.storage.campus import is_campus
from planner.engine.rules.checks.storage.pool import ACCELERATED
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_s2d, uses_s2d_on_nodes

MAX_NODE_FAILURES = 2  # S2D-24


@rule(
    {"2016": Level.BLOCKER},
    title="Nested resiliency requires Windows Server 2019 or later",
    why="Nested resiliency is available only in Windows Server 2019 or later.",
    remedy="Set “Resiliency” to “Two-way mirror”, or use Windows Server 2019 or later.",
    source=source("W-NESTED"),
    facts=("S2D-17",),
    applies=uses_s2d,
)
def nested_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that uses nested resiliency on Windows Server 2016.

    Other rules report open questions for missing values.
    """
    for volume in pool_volumes(plan):
        if volume.resiliency in FOR_TWO_SERVERS:
            message = (
                f"{volume.name} uses {RESILIENCY_WORDS[volume.resiliency]}, which requires Windows "
                "Server 2019 or later."
            )
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    {"2016": Level.BLOCKER, "2019": Level.BLOCKER, "2022": Level.BLOCKER},
    title="Rack-level nested mirror requires Windows Server 2025",
    why=(
        "Storing four copies of the data across two racks requires a campus cluster on Windows "
        "Server 2025 or later."
    ),
    remedy="Set “Resiliency” to “Three-way mirror”, or use Windows Server 2025.",
    source=source("W-TOPO"),
    facts=("S2D-30",),
    applies=uses_s2d,
)
def rack_level_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each rack-level nested mirror volume before Windows Server 2025.

    Other rules report open questions for missing values.
    """
    for volume in pool_volumes(plan):
        if volume.resiliency == RACK_LEVEL:
            message = (
                f"{volume.name} uses {RESILIENCY_WORDS[RACK_LEVEL]}, which requires Windows Server "
                "2025."
            )
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    since("2025", Level.RISK),
    title="Campus cluster volume with fewer than four copies",
    why=(
        "Microsoft recommends four-copy volumes, which keep two copies in each site and can "
        "survive the loss of an entire site plus one more node."
    ),
    remedy=(
        "Set “Resiliency” to “Rack-level nested mirror (four copies)” to keep two copies in each "
        "site."
    ),
    source=source("W-TOPO"),
    facts=("S2D-30",),
    applies=is_campus,
)
def fewer_than_four_copies(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each campus cluster volume that is not a rack-level nested mirror.

    Clusters with fewer than four nodes are exempt because they cannot store four copies.
    """
    if len(plan.nodes) < MIN_SERVERS[RACK_LEVEL]:
        return
    for volume in pool_volumes(plan):
        if volume.resiliency not in (None, RACK_LEVEL):
            message = (
                f"{volume.name} uses {RESILIENCY_WORDS[volume.resiliency]}, so it does not keep "
                "two copies of the data in each site."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.RISK),
    title="Storage tolerates fewer failures than planned",
    why=(
        "If more nodes fail than the storage can tolerate, the virtual disks go offline even if "
        "the remaining nodes have enough capacity for the VMs."
    ),
    remedy=(
        "Use at least four nodes with a three-way mirror or dual parity, or plan for fewer node "
        "failures."
    ),
    source=source("W-S2DQ"),
    more_sources=(source("W-S2DFT"), source("W-TOPO")),
    facts=("S2D-17", "S2D-18", "S2D-24"),
    applies=uses_s2d_on_nodes,
)
def fewer_copies_than_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a pool or volume that tolerates fewer node failures than the plan requires.

    Other rules cover a missing resiliency type and a plan in which all nodes may fail.
    """
    required = plan.capacity.node_failures_to_tolerate
    failures = pluralize(required, "node failure")
    if required > MAX_NODE_FAILURES:
        message = (
            f"The cluster must tolerate {failures}, but Storage Spaces Direct can tolerate no more "
            f"than {MAX_NODE_FAILURES}."
        )
        yield Problem("capacity", message)
        return
    pool_tolerance = tolerated_server_failures(plan)
    if pool_tolerance < required < len(plan.nodes):
        tolerated = f"only {pool_tolerance}" if pool_tolerance else "none"
        message = (
            f"The cluster must tolerate {failures}, but a storage pool with {len(plan.nodes)} "
            f"nodes can tolerate {tolerated}. With {pluralize(required, 'node')} down, the pool "
            "loses its drive majority and all volumes go offline."
        )
        yield Problem("capacity", message)
        return
    for volume in pool_volumes(plan):
        if volume.resiliency is None or volume.resiliency not in TOLERATES:
            continue
        volume_tolerance = TOLERATES[volume.resiliency]
        if volume_tolerance < required:
            message = (
                f"The cluster must tolerate {failures}, but {volume.name} uses "
                f"{RESILIENCY_WORDS[volume.resiliency]}, which can tolerate only "
                f"{volume_tolerance}."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.BLOCKER),
    title="Mirror-accelerated parity without ReFS",
    why="Only ReFS can move data from a volume's mirror tier to its parity tier.",
    remedy="Set the volume's “File system” to ReFS.",
    source=source("W-REFS"),
    facts=("S2D-33",),
    applies=uses_s2d,
)
def accelerated_parity_without_refs(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each mirror-accelerated parity volume that uses NTFS.

    Another rule reports an open question if the file system is not set.
    """
    for volume in pool_volumes(plan):
        if volume.resiliency in ACCELERATED and volume.file_system == "ntfs":
            message = (
                f"{volume.name} uses {RESILIENCY_WORDS[volume.resiliency]}, which requires ReFS, "
                "but the volume is formatted with NTFS."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2016", Level.ADVICE),
    title="VMs on a parity volume",
    why=(
        "Parity increases CPU load and latency, particularly for writes, so Microsoft recommends "
        "mirroring for performance-sensitive VMs."
    ),
    remedy="Move the virtual disks to a mirrored volume.",
    source=source("W-S2DVOL"),
    more_sources=(source("W-S2DVOL16"),),
    facts=("S2D-18",),
    applies=uses_s2d,
)
def vms_on_parity(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in pool_volumes(plan):
        disks = disks_by_volume(plan).get(volume.name.casefold(), ())
        if disks and volume.resiliency == "dual_parity":
            names = join_names(vm.name for vm, _ in disks)
            message = f"{volume.name} uses dual parity and stores virtual disks for {names}."
            yield Problem(volume_subject(volume), message)

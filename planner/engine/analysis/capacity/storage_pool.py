"""Calculates the Storage Spaces Direct pool space that volumes use, including all copies."""

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass

from planner.engine.analysis.capacity.pool_footprint import (
    MAX_MIRROR_PERCENT,
    MIN_MIRROR_PERCENT,
    PoolServers,
    VolumeSpread,
    spread_volume,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Drive, Node, Volume

# Fastest first; with media of two kinds the faster kind becomes the cache (fact S2D-14).
MEDIA_BY_SPEED = ("pmem", "nvme", "ssd", "hdd")
# Names of boot drives: "BOSS" and "NS204i" are those of server vendors.
BOOT_DRIVE = re.compile(r"(\b|_)(boot\w*|boss|ns204\w*|os|system\w*)(\b|_)", re.IGNORECASE)
MAX_RESERVE_DRIVES = 4  # S2D-16: one capacity drive per server, up to four in total
ROUNDING = 0.001  # share of the pool; a 2 TB drive has 1,862.6 GiB, but a plan says 1,862
# The resiliency types whose footprint grows with the mirror share.
MIRROR_AND_PARITY = tuple(MIN_MIRROR_PERCENT)


@dataclass(frozen=True, slots=True)
class DriveRoles:
    """A node's pool drives, split into cache and capacity drives.

    ``undecided`` lists the missing values as (subject, field) pairs.
    """

    cache: tuple[Drive, ...]
    capacity: tuple[Drive, ...]
    undecided: tuple[tuple[str, str], ...]


def pool_drives(node: Node) -> tuple[Drive, ...]:
    """Return the node's drives that join the pool, excluding those named as boot drives.

    A drive with an explicit role is in the pool regardless of its name.
    """
    return tuple(
        drive
        for drive in node.drives
        if drive.role or not BOOT_DRIVE.search(f"{drive.name} {drive.model or ''}")
    )


def drive_roles(node: Node) -> DriveRoles:
    """Split a node's pool drives into cache and capacity drives.

    Roles set in the plan take precedence. Otherwise, as in Storage Spaces Direct, the fastest media
    type becomes the cache, and there is no cache if all drives have the same media type.
    """
    drives = pool_drives(node)
    cache_media = _automatic_cache_media(drives)
    cache = []
    capacity = []
    undecided = []
    for drive in drives:
        if drive.role == "cache":
            cache.append(drive)
        elif drive.role == "capacity":
            capacity.append(drive)
        elif drive.media is None:
            undecided.append((path("nodes", node.name, "drives", drive.name), "media"))
        elif drive.media == cache_media:
            cache.append(drive)
        else:
            capacity.append(drive)
    return DriveRoles(tuple(cache), tuple(capacity), tuple(undecided))


def _automatic_cache_media(drives: Sequence[Drive]) -> str | None:
    """Return the media type that makes a drive without a role a cache drive, if there is one."""
    media_types = {drive.media for drive in drives if drive.media is not None}
    if len(media_types) < 2 or any(drive.role == "cache" for drive in drives):
        return None
    return min(media_types, key=MEDIA_BY_SPEED.index)


@dataclass(frozen=True, slots=True)
class Footprint:
    """The raw pool space that one volume uses, including all copies.

    ``gib`` is the volume's size times ``factor``. ``max_gib`` is the upper estimate. It exceeds
    ``gib`` for mirror-accelerated parity if the mirror share is not set, because the mirror may be
    larger than assumed.
    """

    volume: Volume
    factor: float
    gib: float
    max_gib: float


@dataclass(frozen=True, slots=True)
class PoolSpace:
    """The raw capacity of the Storage Spaces Direct pool and how it is used, in GiB.

    ``raw_gib`` is the size of all capacity drives. ``volumes_gib`` is the total volume size, and
    ``taken_gib`` is the sum of ``footprints``, which includes all copies. Values that are not set
    count as their minimum and are listed in ``undecided``.

    ``reserve_gib`` should stay free so that the pool can repair itself after a drive fails.
    ``stranded_gib`` is capacity on larger servers, apart from the reserve, that these volumes
    cannot use because each copy needs its own server. ``fixed_gib`` is the space that fixed volumes
    use as soon as they are created. ``max_gib`` is the most that volumes could use without a
    reserve.
    """

    raw_gib: float
    volumes_gib: float
    taken_gib: float
    reserve_gib: float
    stranded_gib: float
    fixed_gib: float
    max_gib: float
    footprints: tuple[Footprint, ...]
    undecided: tuple[tuple[str, str], ...]

    @property
    def spare_gib(self) -> float:
        """Return the free pool space excluding the reserve, negative for a shortfall."""
        return round(self.raw_gib - self.reserve_gib - self.stranded_gib - self.taken_gib, 6)

    @property
    def is_short(self) -> bool:
        """Return whether the volumes cut into the reserve by more than a rounding error."""
        return self.spare_gib < -ROUNDING * self.raw_gib

    @property
    def is_beyond_drives(self) -> bool:
        """Return whether the fixed volumes are too large to create, even without a reserve."""
        return self.fixed_gib > self.max_gib + 1e-6


@once_per_plan
def pool_volumes(plan: Plan) -> list[Volume]:
    """Return the pool's volumes, excluding those on a SAN that is used alongside (STO-14)."""
    return [volume for volume in plan.storage.volumes if volume.array is None]


@once_per_plan
def pool_space(plan: Plan) -> PoolSpace | None:
    """Calculate the pool's space, or return None if any node's capacity drives are incomplete."""
    roles_by_node = [drive_roles(node) for node in plan.nodes]
    if not roles_by_node or not all(map(_is_decided, roles_by_node)):
        return None
    drives_by_node = [roles.capacity for roles in roles_by_node]
    servers = PoolServers(
        count=len(drives_by_node),
        drives=min(map(_count_parity_drives, drives_by_node)),
        all_flash=all(drive.media != "hdd" for drives in drives_by_node for drive in drives),
    )

    raw_by_node = [sum(map(_raw_gib, drives)) for drives in drives_by_node]
    reserve_by_node = _repair_reserves(drives_by_node)
    unreserved_by_node = [
        raw - reserve for raw, reserve in zip(raw_by_node, reserve_by_node, strict=True)
    ]

    volumes = pool_volumes(plan)
    fixed_volumes = [volume for volume in volumes if not volume.thin]
    footprints = tuple(_footprint(volume, servers) for volume in volumes)
    usable = usable_gib(unreserved_by_node, _layouts_and_sizes(volumes, servers))
    return PoolSpace(
        raw_gib=sum(raw_by_node),
        volumes_gib=sum(volume.size_gib or 0 for volume in volumes),
        taken_gib=sum(footprint.gib for footprint in footprints),
        reserve_gib=sum(reserve_by_node),
        stranded_gib=round(max(0.0, sum(unreserved_by_node) - usable), 6),
        fixed_gib=sum(footprint.gib for footprint in footprints if not footprint.volume.thin),
        max_gib=usable_gib(raw_by_node, _layouts_and_sizes(fixed_volumes, servers)),
        footprints=footprints,
        undecided=tuple(
            (path("storage", "volumes", volume.name), field)
            for volume in volumes
            for field in ("size_gib", "resiliency")
            if getattr(volume, field) is None
        ),
    )


def _layouts_and_sizes(
    volumes: Sequence[Volume], servers: PoolServers
) -> list[tuple[VolumeSpread, float]]:
    return [
        (spread, volume.size_gib or 0)
        for volume in volumes
        for spread in spread_volume(volume.resiliency, servers, volume.mirror_percent)
    ]


def usable_gib(servers: Sequence[float], volumes: Sequence[tuple[VolumeSpread, float]]) -> float:
    """Return how many raw GiB of the storage pool this mix of volumes can use.

    ``servers`` holds each server's capacity in GiB, and ``volumes`` holds (layout, size) pairs. A
    volume is split into equal columns, each on a different server. The ``m`` largest servers can
    therefore hold at most ``m`` columns of each volume, and the other servers must hold the rest.
    The worst ``m`` sets the limit.

    For example, take a two-way mirror on servers of 10, 10 and 40 GiB. The largest can hold only
    half of the footprint. The other half must fit in 20 GiB, so 40 of the 60 GiB are usable.
    """
    smallest_first = sorted(servers)
    footprint_gib = sum(size * spread.footprint for spread, size in volumes)
    if not footprint_gib:
        return sum(smallest_first)
    limit = math.inf
    for largest_count in range(len(smallest_first)):
        gib_on_others = sum(
            size * spread.column_gib * max(0, spread.servers - largest_count)
            for spread, size in volumes
        )
        if gib_on_others:
            capacity_of_others = sum(smallest_first[: len(smallest_first) - largest_count])
            limit = min(limit, footprint_gib * capacity_of_others / gib_on_others)
    return limit


def _footprint(volume: Volume, servers: PoolServers) -> Footprint:
    resiliency = volume.resiliency or ""
    factor = max_factor = _footprint_factor(resiliency, servers, volume.mirror_percent)
    if resiliency in MIRROR_AND_PARITY and volume.mirror_percent is None:
        max_factor = _footprint_factor(resiliency, servers, MAX_MIRROR_PERCENT[resiliency])
    size_gib = volume.size_gib or 0
    return Footprint(volume, factor, size_gib * factor, size_gib * max_factor)


def _footprint_factor(resiliency: str, servers: PoolServers, mirror_percent: float | None) -> float:
    return sum(spread.footprint for spread in spread_volume(resiliency, servers, mirror_percent))


def _is_decided(roles: DriveRoles) -> bool:
    are_sizes_known = all(None not in (drive.count, drive.size_gib) for drive in roles.capacity)
    return bool(roles.capacity) and not roles.undecided and are_sizes_known


def _count_parity_drives(drives: Sequence[Drive]) -> int:
    """Count the drives used for parity within a server: its HDDs if it has any, otherwise all."""
    disks = [drive for drive in drives if drive.media == "hdd"]
    return sum(drive.count or 0 for drive in disks or drives)


def _raw_gib(drive: Drive) -> float:
    return (drive.count or 0) * (drive.size_gib or 0)


def _repair_reserves(servers: Sequence[Sequence[Drive]]) -> list[float]:
    """Return the GiB that each server keeps free for repairs, given its capacity drives.

    A server reserves its largest drive of each media type. The whole pool reserves at most four
    drives per media type, so with more than four servers, that space is spread across all of them.
    """
    reserves = [0.0] * len(servers)
    for media in {drive.media for drives in servers for drive in drives}:
        largest_drives = [
            max((drive.size_gib or 0 for drive in server if drive.media == media), default=0)
            for server in servers
        ]
        total_gib = sum(largest_drives)
        capped_gib = sum(sorted(largest_drives, reverse=True)[:MAX_RESERVE_DRIVES])
        if total_gib:
            reserves = [
                reserve + size * capped_gib / total_gib
                for reserve, size in zip(reserves, largest_drives, strict=True)
            ]
    return reserves

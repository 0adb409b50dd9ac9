"""Chooses the resiliency and the drives of a Storage Spaces Direct pool."""

from dataclasses import dataclass, replace
from math import ceil, floor, inf
from typing import Literal, get_args

from planner.engine.analysis.capacity.pool_footprint import PoolServers, spread_volume
from planner.engine.analysis.capacity.storage_pool import MAX_RESERVE_DRIVES
from planner.engine.analysis.resiliency import MIN_SERVERS, plain_mirror
from planner.engine.core.plan import at_least
from planner.engine.schema import Drive

Resiliency = Literal[
    "nested_two_way_mirror",
    "nested_mirror_accelerated_parity",
    "two_way_mirror",
    "three_way_mirror",
    "dual_parity",
    "mirror_accelerated_parity",
    "rack_level_nested_mirror",
]

NESTED: tuple[Resiliency, ...] = ("nested_two_way_mirror", "nested_mirror_accelerated_parity")
FOUR_COPIES: Resiliency = "rack_level_nested_mirror"
MIRROR_PERCENT = 20  # of a nested mirror-accelerated parity volume; Microsoft lists 10% to 30%
DRIVE_SIZES_GIB = (3576, 7153, 14306)  # NVMe drives sold as 3.84, 7.68 and 15.36 TB
SMALL_DRIVE_GIB = 1788  # 1.92 TB, only where the fewest drives are enough
MIN_DRIVES, MAX_DRIVES = 4, 24  # per node
NVME = Drive(name="NVMe", media="nvme", bus="nvme", role="capacity")


@dataclass(frozen=True, slots=True)
class Pool:
    """What is known about a pool. ``count`` and ``size_gib`` describe each node's drives."""

    nodes: int
    version: str
    count: int | None = None
    size_gib: float | None = None
    wanted_gib: float = 0  # the least usable capacity
    in_two_rooms: bool = False
    is_running: bool = False  # Its drives are then a guess, which favors the common sizes.

    @property
    def resiliencies(self) -> tuple[Resiliency, ...]:
        """Return the resiliency types that suit the cluster, from the best to the most compact."""
        is_campus = self.in_two_rooms and at_least(self.version, "2025")
        if is_campus and self.nodes >= MIN_SERVERS[FOUR_COPIES]:
            return (FOUR_COPIES,)
        can_nest = self.nodes == 2 and at_least(self.version, "2019")
        mirror = plain_mirror(self.nodes)
        return (*NESTED, mirror) if can_nest else (mirror,)

    @property
    def possible_resiliencies(self) -> tuple[Resiliency, ...]:
        """Return all resiliency types that the cluster has enough nodes for."""
        return tuple(
            resiliency
            for resiliency in get_args(Resiliency)
            if resiliency in self.resiliencies
            or (resiliency != FOUR_COPIES and MIN_SERVERS.get(resiliency, inf) <= self.nodes)
        )

    def resiliency(self, volumes_gib: float) -> Resiliency:
        """Return the best resiliency that the drives have room for, or else the most compact."""
        wanted_gib = max(self.wanted_gib, volumes_gib)
        for resiliency in self.resiliencies:
            if wanted_gib <= self.max_volumes_gib(resiliency):
                return resiliency
        return self.resiliencies[-1]

    def max_volumes_gib(self, resiliency: Resiliency) -> float:
        """Return the total size of the volumes that fit. Unknown drives count as the largest."""
        count = self.count or MAX_DRIVES
        size_gib = self.size_gib or DRIVE_SIZES_GIB[-1]
        data_drives = count * self.nodes - min(self.nodes, MAX_RESERVE_DRIVES)
        return data_drives * floor(size_gib) / self._footprint(resiliency, count)

    def usable_gib(self, resiliency: Resiliency, count: int, size_gib: float) -> int:
        """Return the capacity with ``count`` drives per node, one of which is for repairs."""
        return floor((count - 1) * size_gib * self.nodes / self._footprint(resiliency, count))

    def drives(self, resiliency: Resiliency, volumes_gib: float) -> Drive:
        """Return the smallest drives per node that hold all copies, plus one for repairs.

        A known drive count or size is kept. If no size is large enough, the largest is used.
        """
        wanted_gib = max(self.wanted_gib, volumes_gib)
        is_small = wanted_gib <= self.usable_gib(resiliency, MIN_DRIVES, SMALL_DRIVE_GIB)
        if is_small and not (self.count or self.size_gib or self.is_running):
            return replace(NVME, count=MIN_DRIVES, size_gib=SMALL_DRIVE_GIB)
        # The footprint depends on the drive count, so start with the most efficient case.
        node_gib = wanted_gib * self._footprint(resiliency, MAX_DRIVES) / self.nodes
        candidate_sizes = (self.size_gib,) if self.size_gib else DRIVE_SIZES_GIB
        for size_gib in candidate_sizes:
            count = max(MIN_DRIVES, ceil(node_gib / size_gib) + 1)
            if self.usable_gib(resiliency, count, size_gib) < floor(wanted_gib):
                count += 1  # parity is less efficient on few drives
            if count <= (self.count or MAX_DRIVES):
                break
        return replace(NVME, count=self.count or count, size_gib=size_gib)

    def _footprint(self, resiliency: Resiliency, drives: int) -> float:
        """Return the raw pool space that one GiB of a volume takes."""
        servers = PoolServers(self.nodes, drives, all_flash=True)
        return sum(tier.footprint for tier in spread_volume(resiliency, servers, MIRROR_PERCENT))

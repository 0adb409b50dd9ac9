"""Calculates how Storage Spaces Direct spreads a volume's columns across servers.

The layouts come from Microsoft's tables in "Fault tolerance and storage efficiency" (dual parity by
number of servers) and "Nested resiliency" (parity within a server, by number of capacity drives).
"""

from dataclasses import dataclass
from typing import NamedTuple


class ParityLayout(NamedTuple):
    """A dual parity stripe. The columns that hold no data hold parity."""

    min_servers: int
    data_columns: int
    columns: int


HYBRID = (ParityLayout(12, 8, 11), ParityLayout(7, 4, 6), ParityLayout(4, 2, 4))
ALL_FLASH = (
    ParityLayout(16, 12, 15),
    ParityLayout(9, 6, 8),
    ParityLayout(7, 4, 6),
    ParityLayout(4, 2, 4),
)

MIRROR_COPIES = {"two_way_mirror": 2, "three_way_mirror": 3, "rack_level_nested_mirror": 4}
NESTED_DRIVES = (4, 7)  # minimum and maximum number of columns of a stripe within a server
# The mirror share of a mirror-accelerated parity volume defaults to the minimum. A volume for bulk
# writes may have almost no mirror, and Microsoft's table for nested volumes starts at 10%.
MIN_MIRROR_PERCENT = {"mirror_accelerated_parity": 0.0, "nested_mirror_accelerated_parity": 10.0}
MAX_MIRROR_PERCENT = {"mirror_accelerated_parity": 100.0, "nested_mirror_accelerated_parity": 30.0}


@dataclass(frozen=True, slots=True)
class PoolServers:
    """The properties of a storage pool's servers that determine the volume layout.

    ``drives`` is the smallest number of capacity drives in any server.
    """

    count: int
    drives: int
    all_flash: bool


@dataclass(frozen=True, slots=True)
class VolumeSpread:
    """How a Storage Spaces Direct volume is spread over ``servers`` servers in equal shares.

    ``column_gib`` is the raw space that each server holds (its column) per GiB of volume size.
    """

    servers: int
    column_gib: float

    @property
    def footprint(self) -> float:
        """Return the raw pool space used per GiB of volume size."""
        return self.servers * self.column_gib


def spread_volume(
    resiliency: str | None, servers: PoolServers, mirror_percent: float | None = None
) -> tuple[VolumeSpread, ...]:
    """Return how a volume with this resiliency is spread over the pool's servers.

    The tuple holds one ``VolumeSpread``, or two for mirror-accelerated parity, where
    ``mirror_percent`` is the mirrored share of the volume. If the resiliency is not set, assume a
    single copy, which is the minimum.
    """
    if mirror_percent is None:
        mirror_percent = MIN_MIRROR_PERCENT.get(resiliency or "", 0.0)
    mirror_share = mirror_percent / 100
    if resiliency == "dual_parity":
        spreads = [_spread_parity(servers)]
    elif resiliency == "mirror_accelerated_parity":
        spreads = [VolumeSpread(3, mirror_share), _spread_parity(servers, 1 - mirror_share)]
    elif resiliency == "nested_two_way_mirror":
        spreads = [_spread_nested(servers, mirror_share=1.0)]
    elif resiliency == "nested_mirror_accelerated_parity":
        spreads = [_spread_nested(servers, mirror_share)]
    else:
        spreads = [VolumeSpread(MIRROR_COPIES.get(resiliency or "", 1), 1.0)]
    return tuple(_fit_to_servers(spread, servers.count) for spread in spreads if spread.column_gib)


def _spread_nested(servers: PoolServers, mirror_share: float) -> VolumeSpread:
    """Put the whole volume on each of two servers, which protects it again on its own drives.

    A server keeps two copies of the mirrored share, and stripes the rest with one parity column.
    """
    min_columns, max_columns = NESTED_DRIVES
    columns = min(max_columns, max(min_columns, servers.drives))
    mirror_gib = 2 * mirror_share
    parity_gib = (1 - mirror_share) * columns / (columns - 1)
    return VolumeSpread(servers=2, column_gib=mirror_gib + parity_gib)


def _spread_parity(servers: PoolServers, share: float = 1.0) -> VolumeSpread:
    """Spread a ``share`` of a volume with the widest parity layout that the servers allow."""
    layouts = ALL_FLASH if servers.all_flash else HYBRID
    possible_layouts = (layout for layout in layouts if servers.count >= layout.min_servers)
    layout = next(possible_layouts, layouts[-1])
    return VolumeSpread(layout.columns, share / layout.data_columns)


def _fit_to_servers(spread: VolumeSpread, servers: int) -> VolumeSpread:
    """Spread a volume layout over no more than ``servers`` servers, using the same raw space.

    A separate rule reports when there are too few servers.
    """
    count = max(1, min(spread.servers, servers))
    return VolumeSpread(count, spread.footprint / count)

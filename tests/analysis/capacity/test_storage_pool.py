"""Tests of Storage Spaces Direct capacity against Microsoft's worked examples.

Sizes are in TB, as in the sources: "Fault tolerance and storage efficiency", "Plan volumes",
"Nested resiliency" and "Drive symmetry considerations", all under
learn.microsoft.com/windows-server/storage/storage-spaces.
"""

from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.pool_footprint import PoolServers, spread_volume
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.schema import Drive
from tests.support.builders import a_node, a_plan, a_volume, storage

THREE_WAY = "three_way_mirror"


def a_pool(*servers, **volumes):
    """Return a Storage Spaces Direct plan with the given servers and volumes.

    Each server is a list of ``(media type, drive count, drive size)`` tuples. Each keyword argument
    names a volume and gives its ``(size, resiliency)``.
    """
    nodes = (
        a_node(
            f"HV{index}",
            drives=tuple(
                Drive(name=f"{media} {size}", media=media, count=count, size_gib=size)
                for media, count, size in drives
            ),
        )
        for index, drives in enumerate(servers)
    )
    planned = (
        a_volume(name, size_gib=size, resiliency=resiliency)
        for name, (size, resiliency) in volumes.items()
    )
    return storage(a_plan(*nodes), type="storage_spaces_direct", volumes=tuple(planned))


def efficiency(resiliency, mirror_percent=None, **servers):
    parts = spread_volume(
        resiliency,
        PoolServers(**{"count": 4, "drives": 4, "all_flash": False, **servers}),
        mirror_percent,
    )
    return round(100 / sum(part.footprint for part in parts), 1)


@pytest.mark.parametrize(
    ("all_flash", "table"),
    [
        (False, {4: 50, 5: 50, 6: 50, 7: 66.7, 11: 66.7, 12: 72.7, 16: 72.7}),
        (True, {4: 50, 6: 50, 7: 66.7, 8: 66.7, 9: 75, 15: 75, 16: 80}),
    ],
    ids=["hybrid", "all flash"],
)
def test_dual_parity_is_more_efficient_on_more_servers(all_flash, table):
    found = {n: efficiency("dual_parity", count=n, all_flash=all_flash) for n in table}

    assert found == table


@pytest.mark.parametrize(
    ("drives", "by_mirror"),
    [
        (4, {10: 35.7, 20: 34.1, 30: 32.6}),
        (5, {10: 37.7, 20: 35.7, 30: 33.9}),
        (6, {10: 39.1, 20: 36.8, 30: 34.7}),
        (7, {10: 40.0, 20: 37.5, 30: 35.3}),
        (12, {10: 40.0, 20: 37.5, 30: 35.3}),
    ],
)
def test_nested_parity_efficiency_depends_on_drives_and_mirror_share(drives, by_mirror):
    kind = "nested_mirror_accelerated_parity"

    assert {s: efficiency(kind, s, count=2, drives=drives) for s in by_mirror} == by_mirror
    assert efficiency(kind, count=2, drives=drives) == by_mirror[10]


@pytest.mark.parametrize(("mirror", "expected"), [(None, 50.0), (0, 50.0), (50, 40.0), (100, 33.3)])
def test_mirror_accelerated_parity_efficiency_falls_as_mirrored_percentage_rises(mirror, expected):
    assert efficiency("mirror_accelerated_parity", mirror) == expected


def test_microsoft_capacity_planning_example_fills_pool_exactly():
    server = [("nvme", 2, 0.8), ("hdd", 16, 2)]
    plan = a_pool(
        *[server] * 4,
        Volume1=(12, THREE_WAY),
        Volume2=(12, THREE_WAY),
        Volume3=(12, "dual_parity"),
        Volume4=(12, "dual_parity"),
    )

    found = pool_space(plan)

    assert (found.raw_gib, found.reserve_gib, found.taken_gib) == (128, 8, 120)
    assert [each.gib for each in found.footprints] == [36, 36, 24, 24]
    assert (found.spare_gib, found.stranded_gib, found.is_beyond_drives) == (0, 0, False)


@pytest.mark.parametrize(
    ("servers", "drives", "expected"),
    [
        (2, [("ssd", 4, 1)], 2),
        (3, [("ssd", 4, 1)], 3),
        (4, [("ssd", 4, 1)], 4),
        (9, [("ssd", 4, 1)], 4),
        (3, [("nvme", 2, 1), ("ssd", 4, 2), ("hdd", 8, 6)], 3 * (2 + 6)),
        (8, [("nvme", 2, 1), ("ssd", 4, 2), ("hdd", 8, 6)], 4 * (2 + 6)),
    ],
)
def test_pool_reserves_one_drive_per_capacity_media_type_on_up_to_four_servers(
    servers, drives, expected
):
    assert round(pool_space(a_pool(*[drives] * servers)).reserve_gib, 6) == expected


@pytest.mark.parametrize(
    ("sizes", "kind", "max_tb"),
    [
        ((10, 10, 15), THREE_WAY, 10),
        ((10, 10, 10, 15), THREE_WAY, 15),
        ((10, 15), "two_way_mirror", 10),
        ((10, 10, 30), "two_way_mirror", 20),
        ((10, 10, 10, 15), "dual_parity", 20),
    ],
)
def test_uneven_server_capacity_limits_volume_size(sizes, kind, max_tb):
    servers = [[("ssd", 5, size / 5)] for size in sizes]

    fits = pool_space(a_pool(*servers, V=(max_tb, kind)))
    beyond = pool_space(a_pool(*servers, V=(max_tb + 0.01, kind)))

    assert (fits.is_beyond_drives, beyond.is_beyond_drives) == (False, True)


def test_stranded_capacity_is_deducted_in_addition_to_reserve():
    found = pool_space(a_pool(*[[("hdd", 4, size)] for size in (4, 4, 6)], V=(12, THREE_WAY)))

    assert (found.raw_gib, found.reserve_gib, found.stranded_gib) == (56, 14, 6)
    assert (found.taken_gib, found.spare_gib) == (36, 0)


def test_pool_space_is_none_when_server_has_no_drives():
    assert pool_space(a_pool([("ssd", 4, 1)], [], V=(1, "two_way_mirror"))) is None


@pytest.mark.parametrize(
    ("servers", "kind", "max_efficiency", "min_efficiency"),
    [
        (2, "nested_mirror_accelerated_parity", 35.7, 32.6),
        (4, "mirror_accelerated_parity", 50.0, 33.3),
        (4, "dual_parity", 50.0, 50.0),
    ],
)
def test_volume_footprint_in_pool_is_a_range_when_mirrored_percentage_is_not_set(
    servers, kind, max_efficiency, min_efficiency
):
    found = pool_space(a_pool(*[[("ssd", 4, 1)]] * servers, V=(1, kind))).footprints[0]

    assert (round(100 / found.gib, 1), round(100 / found.max_gib, 1)) == (
        max_efficiency,
        min_efficiency,
    )


def test_planned_mirror_share_determines_footprint():
    plan = a_pool(*[[("ssd", 4, 1)]] * 2, V=(1, "nested_mirror_accelerated_parity"))
    volume = replace(plan.storage.volumes[0], mirror_percent=20)

    found = pool_space(replace(plan, storage=replace(plan.storage, volumes=(volume,))))

    footprint = found.footprints[0]
    assert (round(100 / footprint.gib, 1), footprint.max_gib) == (34.1, footprint.gib)

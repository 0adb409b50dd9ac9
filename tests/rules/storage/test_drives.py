from dataclasses import replace

import pytest

from planner.engine.rules import Problem
from planner.engine.rules.checks.storage.drives import (
    small_cache,
    unsuited_cache,
)
from planner.engine.schema import Drive
from tests.support.builders import a_node, a_plan, storage


def on_pool(*drives):
    return storage(a_plan(a_node(drives=drives)), type="storage_spaces_direct")


def a_drive(media, count, size_gib, role=None):
    return Drive(name=str(media), media=media, count=count, size_gib=size_gib, role=role)


@pytest.mark.parametrize(
    ("cache", "capacity", "expected"),
    [
        (("ssd", 2, 400), ("hdd", 10, 1000), []),
        (
            ("ssd", 2, 399),
            ("hdd", 10, 1000),
            [
                (
                    "HV01 has 798 GiB of cache for 10,000 GiB of capacity, which is less than the "
                    "recommended ratio of about 10%. It needs 1 more cache drive of the same size."
                )
            ],
        ),
        (("nvme", 2, 200), ("ssd", 10, 1000), []),
        (
            ("nvme", 2, 199),
            ("ssd", 10, 1000),
            [
                (
                    "HV01 has 398 GiB of cache for 10,000 GiB of capacity, which is less than the "
                    "recommended ratio of about 5%. It needs 1 more cache drive of the same size."
                )
            ],
        ),
        (("ssd", 2, 1), ("ssd", 10, 1000), []),
        (("ssd", None, 1), ("hdd", 10, 1000), []),
        (("ssd", 2, 1), ("hdd", 10, None), []),
        (("ssd", 2, 1), (None, 10, 1000), []),
    ],
    ids=[
        "hybrid, at",
        "hybrid, below",
        "flash, at",
        "flash, below",
        "no cache",
        "count open",
        "size open",
        "media open",
    ],
)
def test_cache_too_small_for_capacity_drives_is_reported(cache, capacity, expected):
    plan = on_pool(a_drive(*cache), a_drive(*capacity))

    assert list(small_cache(plan)) == [Problem("nodes/HV01", each) for each in expected]


@pytest.mark.parametrize(
    ("cache", "capacity", "found"),
    [
        (("pmem", 2, 126), ("nvme", 8, 3576), []),
        (
            ("pmem", 2, 126),
            ("hdd", 8, 3726),
            [
                (
                    "The drive “pmem” in HV01 is persistent memory, which cannot be used as cache "
                    "for hard disks."
                )
            ],
        ),
        (("nvme", 2, 29.8), ("hdd", 8, 279), []),
        (
            ("nvme", 2, 14.9),
            ("hdd", 8, 279),
            ["The cache drive “nvme” in HV01 is only 14.9 GiB, but at least 32 GB is required."],
        ),
        (("nvme", 2, None), ("hdd", 8, 279), []),
    ],
    ids=["memory before flash", "memory before disks", "32 GB", "16 GB", "size open"],
)
def test_cache_below_32_gb_or_pmem_caching_hdds_is_reported(cache, capacity, found):
    """The cache limits come from Microsoft's "Storage Spaces Direct hardware requirements"."""
    plan = on_pool(a_drive(*cache), a_drive(*capacity))
    plan = replace(plan, nodes=(*plan.nodes, a_node("HV02")))

    assert list(unsuited_cache(plan)) == [Problem("nodes/HV01", each) for each in found]

import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.storage.space import (
    fixed_disks_beyond_volume,
    no_room_for_snapshots,
    volume_overfull,
    volume_without_reserve,
)
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_volume, an_array, storage

CSV01 = "storage/volumes/CSV01"


def on_volume(size_gib, *vms, version="2019", purpose="csv", **policy):
    plan = a_plan(windows_server=version, vms=vms, capacity=CapacityPolicy(**policy))
    return storage(plan, volumes=(a_volume(size_gib=size_gib, purpose=purpose),))


def a_file(size_gib, name="Disk 1", **values):
    return a_vm_disk(name, **{"size_gib": size_gib, "volume": "csv01", **values})


@pytest.mark.parametrize(
    ("size_gib", "purpose", "expected"),
    [
        (100, "csv", []),
        (
            99,
            "csv",
            [Problem(CSV01, "CSV01 is 99 GiB, but its VMs need up to 100 GiB.")],
        ),
        (None, "csv", [Unknown(CSV01, "size_gib")]),
        (99, "witness", []),
        (None, "witness", []),
    ],
)
def test_csv_smaller_than_its_vm_disks_is_reported(size_gib, purpose, expected):
    plan = on_volume(size_gib, a_vm(disks=(a_file(100),)), purpose=purpose)

    assert list(volume_overfull(plan)) == expected
    assert list(fixed_disks_beyond_volume(plan)) == []


def test_fixed_disks_exceeding_volume_are_listed_with_sizes():
    raw = a_file(700, "Raw", kind="fixed", format="pass_through")
    large = a_vm("SQL01", disks=(a_file(600, "Data", kind="fixed"), raw))
    small = a_vm("WEB", count=3, disks=(a_file(100, "C", kind="fixed"),))

    assert list(fixed_disks_beyond_volume(on_volume(800, small, large))) == [
        Problem(
            CSV01,
            "CSV01 is 800 GiB, but its fixed-size virtual disks need 900 GiB. The largest disks "
            "are Data on SQL01 (600 GiB) and C on WEB (3 x 100 GiB).",
        )
    ]


@pytest.mark.parametrize(
    ("size_gib", "expected"),
    [
        (150, []),
        (
            149,
            [
                Problem(
                    CSV01,
                    "CSV01 needs to store 120 GiB (100 GiB for virtual disks and 20 GiB for "
                    "growth), but it can hold only 119.2 GiB if 20% is kept free.",
                )
            ],
        ),
        (99, []),
        (None, []),
    ],
    ids=["just enough", "too small", "checked elsewhere", "asked elsewhere"],
)
def test_volume_without_headroom_for_growth_and_free_space_is_reported(size_gib, expected):
    plan = on_volume(
        size_gib, a_vm(disks=(a_file(100),)), growth_percent=20, volume_free_percent=20
    )

    assert list(volume_without_reserve(plan)) == expected


def on_array(usable_gib, size_gib, *reserves):
    """Return a plan with one array of ``usable_gib`` and volumes of ``size_gib`` each.

    Each value in ``reserves`` adds one volume and is that volume's snapshot reserve in percent.
    """
    volumes = tuple(
        a_volume(f"CSV0{index}", size_gib=size_gib, snapshot_reserve_percent=each)
        for index, each in enumerate(reserves, 1)
    )
    arrays = (an_array(usable_gib=usable_gib),)
    return storage(a_plan(), type="iscsi", arrays=arrays, volumes=volumes)


TOO_SMALL = Problem(
    "storage/arrays/SAN01",
    "The volumes on SAN01 need 200 GiB plus 30 GiB for snapshots, but the array has only 229 GiB.",
)
OPEN = Unknown("storage/volumes/CSV02", "snapshot_reserve_percent")


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (on_array(230, 100, 10, 20), []),
        (on_array(229, 100, 10, 20), [TOO_SMALL]),
        (on_array(199, 100, 10, 20), []),
        (on_array(None, 100, 10, 20), []),
        (on_array(230, 100, 10, None), [OPEN]),
        (on_array(230, None, 10), []),
    ],
    ids=["fits", "does not", "volumes do not", "capacity open", "reserve open", "size open"],
)
def test_array_too_small_for_snapshot_reserves_is_reported(plan, expected):
    assert list(no_room_for_snapshots(plan)) == expected

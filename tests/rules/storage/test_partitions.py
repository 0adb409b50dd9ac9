import pytest

from planner.engine.rules import RULES, Level, Problem, Unknown
from planner.engine.rules.checks.storage.partitions import (
    no_such_allocation_unit,
    too_large_for_allocation_unit,
)
from planner.engine.schema import Directory
from tests.support.builders import a_plan, a_volume, storage

CSV01 = "storage/volumes/CSV01"


def with_volumes(*volumes, version="2019", storage_type="iscsi", **values):
    plan = a_plan(windows_server=version, **values)
    return storage(plan, type=storage_type, volumes=volumes)


@pytest.mark.parametrize(
    ("file_system", "unit", "version", "name"),
    [
        ("refs", 4, "2019", None),
        ("refs", 64, "2019", None),
        ("refs", 32, "2019", "ReFS"),
        ("ntfs", 1, "2016", None),
        ("ntfs", 64, "2016", None),
        ("ntfs", 128, "2016", "NTFS"),
        ("ntfs", 128, "2019", None),
        ("ntfs", 2048, "2019", None),
        ("ntfs", 4096, "2019", "NTFS"),
        ("ntfs", 12, "2019", "NTFS"),
        ("ntfs", 0, "2019", "NTFS"),
        ("ntfs", None, "2019", None),
        (None, 64, "2019", None),
    ],
)
def test_allocation_unit_invalid_for_file_system_is_reported(file_system, unit, version, name):
    volume = a_volume(file_system=file_system, allocation_unit_kib=unit)

    assert list(no_such_allocation_unit(with_volumes(volume, version=version))) == [
        Problem(
            CSV01,
            f"CSV01 uses {each}, which does not support an allocation unit size of {unit} KiB.",
        )
        for each in filter(None, [name])
    ]


@pytest.mark.parametrize("purpose_or_type", ["raw", "share"])
def test_allocation_unit_is_ignored_for_pass_through_disks_and_smb_shares(purpose_or_type):
    purpose = "pass_through" if purpose_or_type == "raw" else "csv"
    volume = a_volume(purpose=purpose, file_system="refs", allocation_unit_kib=32)
    plan = with_volumes(volume, storage_type="smb" if purpose_or_type == "share" else "iscsi")

    assert list(no_such_allocation_unit(plan)) == []


TIB = 1024


@pytest.mark.parametrize(
    ("size", "unit", "expected"),
    [
        (16 * TIB, 4, []),
        (
            16 * TIB + 1,
            4,
            [
                Problem(
                    CSV01,
                    "CSV01 is 16,385 GiB, but an NTFS volume with 4 KiB allocation units is "
                    "limited to 16,384 GiB.",
                )
            ],
        ),
        (64 * TIB, 16, []),
        (16 * TIB, None, []),
        (16 * TIB + 1, None, [Unknown(CSV01, "allocation_unit_kib")]),
        (None, 4, []),
    ],
    ids=["at 16 TiB", "just above", "larger unit", "default, at", "default, above", "size open"],
)
def test_ntfs_volume_too_large_for_allocation_unit_is_reported(size, unit, expected):
    volume = a_volume(file_system="ntfs", size_gib=size, allocation_unit_kib=unit)

    assert list(too_large_for_allocation_unit(with_volumes(volume))) == expected


@pytest.mark.parametrize(
    ("mode", "applies"),
    [("workgroup", True), ("ad_detached", True), ("domain", False), (None, False)],
)
def test_rule_on_bitlocker_without_cno_applies_only_to_workgroup_or_ad_detached_clusters(
    mode, applies
):
    plan = with_volumes(directory=Directory(mode=mode))

    assert RULES["partitions.bitlocker-without-name-object"].applies(plan) is applies


def test_refs_on_a_cluster_disk_is_only_a_recommendation_where_refs_exists():
    rule = RULES["partitions.refs-on-a-cluster-disk"]

    assert (rule.level_for("2008r2"), rule.level_for("2025")) == (Level.BLOCKER, Level.ADVICE)

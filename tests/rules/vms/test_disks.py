from dataclasses import replace

import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.vms.disks import (
    differencing,
    many_pass_through,
    not_on_cluster_storage,
    pass_through_on_csv,
    pass_through_used_twice,
    too_large,
    vms_share_a_cluster_disk,
)
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_volume, example, storage

VM01 = "vms/VM01"
DISK = f"{VM01}/disks/Disk 1"


def with_disk(version="2019", generation=None, highly_available=True, **values):
    vm = a_vm(
        generation=generation, highly_available=highly_available, disks=(a_vm_disk(**values),)
    )
    volumes = (
        a_volume("CSV01"),
        a_volume("Raw", purpose="pass_through"),
        a_volume("Disk", purpose="disk"),
    )
    return storage(a_plan(windows_server=version, vms=(vm,)), volumes=volumes)


@pytest.mark.parametrize(
    ("version", "form", "size_gib", "expected"),
    [
        ("2019", "vhd", 2040, []),
        (
            "2019",
            "vhd",
            2041,
            [
                Problem(
                    DISK,
                    "Disk “Disk 1” on VM01 is 2,041 GiB, but the VHD format supports a maximum "
                    "of 2,040 GiB.",
                )
            ],
        ),
        ("2019", "vhdx", 65536, []),
        (
            "2019",
            "vhdx",
            65537,
            [
                Problem(
                    DISK,
                    "Disk “Disk 1” on VM01 is 65,537 GiB, but the VHDX format supports a maximum "
                    "of 65,536 GiB.",
                )
            ],
        ),
        ("2019", "pass_through", 99999, []),
        ("2019", "vhdx", None, [Unknown(DISK, "size_gib")]),
        ("2019", None, 10, [Unknown(DISK, "format")]),
        ("2008r2", None, 2040, []),
        (
            "2008r2",
            None,
            2041,
            [
                Problem(
                    DISK,
                    "Disk “Disk 1” on VM01 is 2,041 GiB, but the VHD format supports a maximum "
                    "of 2,040 GiB.",
                )
            ],
        ),
    ],
)
def test_virtual_disk_above_vhd_or_vhdx_size_limit_is_reported(version, form, size_gib, expected):
    assert list(too_large(with_disk(version, format=form, size_gib=size_gib))) == expected


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"volume": "CSV01", "format": "vhdx"}, []),
        ({"volume": "Disk", "format": "vhdx"}, []),
        ({"volume": "Raw", "format": "pass_through"}, []),
        (
            {"volume": "raw", "format": "vhdx"},
            [
                Problem(
                    DISK,
                    "Disk “Disk 1” on VM01 is a virtual disk file, but it is stored on the "
                    "volume “raw”, which is a pass-through disk.",
                )
            ],
        ),
        ({"format": "vhdx"}, [Unknown(DISK, "volume")]),
        ({"format": "vhdx", "highly_available": False}, []),
    ],
    ids=["CSV", "cluster disk", "raw", "file on raw", "not decided", "not clustered"],
)
def test_virtual_disk_file_of_clustered_vm_must_be_on_csv_or_cluster_disk(values, expected):
    assert list(not_on_cluster_storage(with_disk(**values))) == expected


def test_clustered_vm_without_disks_is_open_question():
    assert list(not_on_cluster_storage(a_plan(vms=(a_vm(),)))) == [Unknown(VM01, "disks")]


@pytest.mark.parametrize(
    ("form", "volume", "faulty"),
    [
        ("pass_through", "csv01", True),
        ("pass_through", "Raw", False),
        ("pass_through", "Disk", False),
        ("pass_through", None, False),
        ("vhdx", "CSV01", False),
    ],
)
def test_pass_through_disk_on_csv_is_reported(form, volume, faulty):
    problem = Problem(
        DISK, "Disk “Disk 1” on VM01 is a pass-through disk, but its volume (CSV01) is a CSV."
    )

    found = list(pass_through_on_csv(with_disk(format=form, volume=volume)))

    assert found == ([problem] if faulty else [])


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"kind": "fixed"}, []),
        ({"kind": "dynamic"}, []),
        ({"kind": "differencing"}, [Problem(VM01, "VM01 has 1 differencing disk (Disk 1).")]),
        ({}, [Unknown(DISK, "kind")]),
        ({"format": "pass_through"}, []),
    ],
    ids=["fixed", "dynamic", "differencing", "not decided", "no file"],
)
def test_vm_with_differencing_disk_is_reported(values, expected):
    assert list(differencing(with_disk(**values))) == expected


def with_vms(*vms):
    volumes = (
        a_volume("Raw", purpose="pass_through"),
        a_volume("Disk", purpose="disk"),
        a_volume("CSV01"),
    )
    return storage(a_plan(vms=vms), type="iscsi", volumes=volumes)


def a_test_vm(name, volume, form="vhdx", count=1):
    return a_vm(name, count=count, disks=(a_vm_disk(volume=volume, format=form),))


@pytest.mark.parametrize(
    ("vms", "owners"),
    [
        ([a_test_vm("A", "Raw", "pass_through")], None),
        ([a_test_vm("A", "Raw", "pass_through"), a_test_vm("B", "raw", "pass_through")], "A and B"),
        ([a_test_vm("A", "Raw", "pass_through", count=3)], "3 A VMs"),
        ([a_test_vm("A", "Raw", "pass_through"), a_test_vm("B", "Raw")], None),
    ],
    ids=["one", "two", "several alike", "a file beside it"],
)
def test_pass_through_disk_used_by_several_vms_is_reported(vms, owners):
    assert list(pass_through_used_twice(with_vms(*vms))) == [
        Problem("storage/volumes/Raw", f"The pass-through disk “Raw” is shared by {each}.")
        for each in filter(None, [owners])
    ]


def test_cluster_disk_used_as_pass_through_and_for_files_is_reported():
    plan = with_vms(a_test_vm("A", "Disk", "pass_through"), a_test_vm("B", "Disk"))

    message = "The pass-through disk “Disk” is shared by A and B."
    assert list(pass_through_used_twice(plan)) == [Problem("storage/volumes/Disk", message)]


@pytest.mark.parametrize(
    ("vms", "owners"),
    [
        ([a_test_vm("A", "Disk")], None),
        ([a_test_vm("A", "Disk"), a_test_vm("B", "disk", "vhd")], "A and B"),
        ([a_test_vm("A", "Disk", count=2)], "2 A VMs"),
        ([a_test_vm("A", "Disk"), a_test_vm("B", "Disk", "pass_through")], None),
        ([a_test_vm("A", "CSV01"), a_test_vm("B", "CSV01")], None),
    ],
    ids=["one", "two", "two alike", "raw beside it", "a CSV"],
)
def test_non_csv_cluster_disk_shared_by_several_vms_is_reported(vms, owners):
    assert list(vms_share_a_cluster_disk(with_vms(*vms))) == [
        Problem(
            "storage/volumes/Disk",
            f"The Disk volume holds virtual disks for {each} but is not a CSV.",
        )
        for each in filter(None, [owners])
    ]


@pytest.mark.parametrize(
    ("mpio", "has_one_path", "is_found"),
    [
        ({"policy": "Round Robin"}, False, True),
        ({"policy": None}, False, True),
        ({"policy": "Fail Over Only"}, False, False),
        ({"enabled": False}, False, False),
        ({"policy": "Round Robin"}, True, False),
    ],
)
def test_many_pass_through_disks_are_reported_only_on_load_balanced_paths(
    mpio, has_one_path, is_found
):
    plan = example("article-3nic-iscsi")
    (array,) = plan.storage.arrays
    array = replace(array, ports=array.ports[:1]) if has_one_path else array
    plan = storage(plan, arrays=(array,), mpio=replace(plan.storage.mpio, **mpio))
    disks = tuple(a_vm_disk(f"Data {number}", format="pass_through") for number in range(8))

    assert any(many_pass_through(replace(plan, vms=(a_vm(disks=disks),)))) is is_found

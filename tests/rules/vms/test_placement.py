import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.vms.placement import (
    no_folder_of_their_own,
    outside_cluster_storage,
)
from planner.engine.schema import Host
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_volume, storage

CSV = a_volume("CSV01")
DISK = a_volume("Data", purpose="disk")


def keeping(path, *volumes, drive="C:", **values):
    plan = a_plan(host=Host(vm_path=path, system_drive=drive), **values)
    return storage(plan, volumes=volumes)


def test_vm_folder_on_drive_letter_gives_open_question_if_plan_has_no_volumes():
    assert list(outside_cluster_storage(keeping("E:\\VMs"))) == [Unknown("storage", "volumes")]


@pytest.mark.parametrize(
    ("volumes", "on_disk", "is_outside"),
    [
        ((DISK,), False, False),
        ((CSV, DISK), True, False),
        ((CSV, DISK), False, True),
        ((CSV,), False, True),
    ],
    ids=["disks only", "VMs on the disk", "a disk for tests", "no disk"],
)
def test_vm_folder_on_drive_letter_is_allowed_if_cluster_disks_hold_vms(
    volumes, on_disk, is_outside
):
    vm = a_vm(disks=(a_vm_disk(volume="Data" if on_disk else "CSV01"),))
    plan = keeping("E:\\VMs", *volumes, vms=(vm,) if on_disk or CSV in volumes else ())

    assert bool(list(outside_cluster_storage(plan))) is is_outside


def test_cluster_storage_folder_must_be_on_system_drive():
    path = "D:\\ClusterStorage\\Volume1\\VMs"
    message = f"The default VM folder is {path}, but CSVs are mounted under C:"

    assert list(outside_cluster_storage(keeping(path, CSV))) == [
        Problem("host", f"{message}\\ClusterStorage.")
    ]
    assert list(outside_cluster_storage(keeping(path, CSV, drive="D:"))) == []
    assert list(outside_cluster_storage(keeping(path, CSV, drive=None))) == []


@pytest.mark.parametrize(
    ("path", "is_root"),
    [
        ("C:\\ClusterStorage\\Volume1\\VMs", False),
        ("C:\\ClusterStorage\\Volume1", True),
        ("C:\\ClusterStorage\\Volume1\\", True),
        ("C:\\ClusterStorage", True),
        ("E:\\", True),
        ("E:\\VMs", False),
        ("\\\\fs01\\vms", True),
        ("\\\\fs01\\vms\\cluster1", False),
        ("on the array", False),
    ],
)
def test_vm_folder_at_root_of_volume_or_share_is_reported(path, is_root):
    message = f"The default VM folder ({path}) is the root of a volume or share."
    expected = [Problem("host", message)] if is_root else []

    assert list(no_folder_of_their_own(keeping(path))) == expected

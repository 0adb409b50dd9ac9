import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.vms.controllers import boot_disk_too_large, too_many_disks
from tests.support.builders import a_plan, a_vm, a_vm_disk

VM01 = "vms/VM01"


def with_disks(generation, *sizes, version="2019"):
    disks = tuple(a_vm_disk(f"Disk {index}", size_gib=size) for index, size in enumerate(sizes, 1))
    return a_plan(windows_server=version, vms=(a_vm(generation=generation, disks=disks),))


@pytest.mark.parametrize(
    ("generation", "number", "version", "expected"),
    [
        (1, 260, "2019", []),
        (
            1,
            261,
            "2019",
            [Problem(VM01, "VM01 has 261 disks, but a generation 1 VM supports a maximum of 260.")],
        ),
        (2, 256, "2019", []),
        (
            2,
            257,
            "2019",
            [Problem(VM01, "VM01 has 257 disks, but a generation 2 VM supports a maximum of 256.")],
        ),
        (None, 256, "2019", []),
        (None, 257, "2019", [Unknown(VM01, "generation")]),
        (None, 260, "2012", []),
        (
            None,
            261,
            "2019",
            [Problem(VM01, "VM01 has 261 disks, but a generation 1 VM supports a maximum of 260.")],
        ),
    ],
)
def test_vm_with_more_disks_than_generation_supports_is_reported(
    generation, number, version, expected
):
    plan = with_disks(generation, *[10] * number, version=version)

    assert list(too_many_disks(plan)) == expected


SMALLEST = (
    "VM01 cannot boot because its smallest disk is {} GiB and the boot disk of a generation 1 VM "
    "is limited to 2,048 GiB."
)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_disks(1, 2048), []),
        (with_disks(1, 2049), [Problem(VM01, SMALLEST.format("2,049"))]),
        (with_disks(1, 4000, 3000), [Problem(VM01, SMALLEST.format("3,000"))]),
        (with_disks(1, 4000, 100), []),
        (with_disks(2, 4000), []),
        (with_disks(None, 4000), [Unknown(VM01, "generation")]),
        (with_disks(None, 4000, version="2008r2"), [Problem(VM01, SMALLEST.format("4,000"))]),
        (with_disks(1, 4000, None), [Unknown(f"{VM01}/disks/Disk 2", "size_gib")]),
        (with_disks(1, None), []),
        (with_disks(1), []),
    ],
    ids=[
        "at the limit",
        "above",
        "all above",
        "a small one",
        "generation 2",
        "generation not decided",
        "only one generation",
        "size not decided",
        "no size known: asked for elsewhere",
        "no disks",
    ],
)
def test_generation_1_vm_is_reported_only_if_every_disk_is_too_large_to_boot_from(plan, expected):
    assert list(boot_disk_too_large(plan)) == expected

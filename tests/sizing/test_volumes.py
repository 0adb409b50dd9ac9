"""Tests of how a generated plan spreads its VMs across volumes."""

import pytest

from planner.engine.core.workload.vms import split_by_volume
from planner.engine.schema import Vm, VmDisk
from planner.engine.sizing.vm_volumes import place_vms


def place(*rows):
    """Place rows of (name, count, disk size) on the volumes of a four-node cluster."""
    vms = tuple(
        Vm(name=name, count=count, disks=(VmDisk(name="Disk 1", size_gib=size_gib),))
        for name, count, size_gib in rows
    )
    return place_vms(vms, dict.fromkeys(("CSV01", "CSV02", "CSV03", "CSV04"), 0))


def spread(vm):
    return {part.disks[0].volume: part.count for part in split_by_volume(vm)}


def test_rows_keep_their_names_counts_and_order_and_are_spread_evenly():
    vms = place(("Small", 60, 100), ("Medium", 12, 250), ("Large", 4, 500))

    assert [(vm.name, vm.count) for vm in vms] == [("Small", 60), ("Medium", 12), ("Large", 4)]
    assert [spread(vm) for vm in vms] == [
        dict.fromkeys(("CSV01", "CSV02", "CSV03", "CSV04"), each) for each in (15, 3, 1)
    ]


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ((6, 100), (6, 100), {"CSV03": 2, "CSV04": 2, "CSV01": 1, "CSV02": 1}),
        ((1, 5000), (30, 100), {"CSV02": 10, "CSV03": 10, "CSV04": 10}),
        ((3, 10), (1, 10), {"CSV04": 1}),
    ],
    ids=["remainder on the emptiest", "not beside a huge VM", "single VM on the emptiest"],
)
def test_next_row_evens_out_the_volumes(first, second, expected):
    vms = place(("A", *first), ("B", *second))

    assert spread(vms[1]) == expected


def test_huge_vms_do_not_share_a_volume_while_another_is_empty():
    vms = place(("Huge", 2, 9000), ("Small", 2, 10))

    assert [spread(vm) for vm in vms] == [{"CSV01": 1, "CSV02": 1}, {"CSV03": 1, "CSV04": 1}]

"""Tests that everything follows each VM of a row that is spread across several volumes."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.analysis.capacity.volume_space import fixed_gib_by_volume, used_gib_by_volume
from planner.engine.analysis.failures import parse_components, simulate_failure
from planner.engine.as_built import compare_with_cluster, take_over
from planner.engine.core.editing.renaming import remove_references, rename_references
from planner.engine.core.references import references_to
from planner.engine.core.workload.vms import split_by_volume, volumes_of
from planner.engine.documents.build_steps.workload.vm_data import vm_data
from planner.engine.documents.build_workbook import vm_sheets
from planner.engine.importers.cluster_report import read_cluster_report
from planner.engine.importers.vms.inventory import Inventory, SourceDisk, SourceVm
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.rules import check
from planner.engine.schema import VmDisk
from tests.support.builders import example
from tests.support.cluster_reports import report_bytes

BASE = example("iscsi-6node-2022")
A, B, C = [each.name for each in BASE.storage.volumes if each.purpose == "csv"][:3]
DISK = VmDisk(name="System", size_gib=100, volume=A, format="vhdx", kind="fixed")
WEB = replace(
    BASE.vms[0],
    name="WEB",
    count=7,
    memory_gib=4,
    disks=(DISK,),
    more_volumes=(B, C),
    nics=tuple(replace(nic, address=None) for nic in BASE.vms[0].nics),
    anti_affinity=None,
    roles=(),
)


def with_web(**changes):
    return replace(BASE, vms=(replace(WEB, **changes),))


def with_volume(plan, name, /, **changes):
    volumes = (replace(v, **changes) if v.name == name else v for v in plan.storage.volumes)
    return replace(plan, storage=replace(plan.storage, volumes=tuple(volumes)))


def counts(vm):
    return [(part.disks[0].volume, part.count) for part in split_by_volume(vm)]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, [(A, 3), (B, 2), (C, 2)]),
        ({"count": 2}, [(A, 1), (B, 1)]),
        ({"count": 1}, [(A, 1)]),
        ({"more_volumes": (A, B, B)}, [(A, 4), (B, 3)]),
        ({"disks": (replace(DISK, format="pass_through"),)}, [(A, 7)]),
    ],
    ids=["in turn", "fewer VMs than volumes", "one VM", "repeated volumes", "pass-through"],
)
def test_vms_of_row_take_its_volumes_in_turn(changes, expected):
    vm = replace(WEB, **changes)

    assert counts(vm) == expected
    assert volumes_of(vm) == tuple(name for name, _ in expected)


def test_volume_space_counts_only_the_vms_on_that_volume():
    plan, each_gib = with_web(), 100 + 4  # a disk and a saved-state file
    names = [name.casefold() for name in (A, B, C)]

    assert [used_gib_by_volume(plan)[name] / each_gib for name in names] == [3, 2, 2]
    assert [fixed_gib_by_volume(plan)[name] for name in names] == [300, 200, 200]


def test_only_the_volume_that_is_too_small_for_its_vms_is_reported():
    plan = with_volume(with_volume(with_web(), A, size_gib=300), B, size_gib=199)

    found = [f for f in check(plan).findings if f.rule.id == "space.fixed-disks-beyond-volume"]

    assert [each.message for each in found] == [
        f"{B} is 199 GiB, but its fixed-size virtual disks need 200 GiB. The largest disk is "
        "System on WEB (2 x 100 GiB)."
    ]


def test_array_failure_stops_only_the_vms_on_its_volumes():
    first = BASE.storage.arrays[0]
    storage = replace(BASE.storage, arrays=(first, replace(first, name="SAN-2")))
    plan = with_volume(replace(with_web(), storage=storage), B, array="SAN-2")

    failure = simulate_failure(plan, parse_components(plan, "array:SAN-2"))

    assert sorted(failure.vms_not_placed) == ["WEB-2", "WEB-5"]


def test_build_scripts_create_each_vm_on_its_volume():
    groups = vm_data(with_web())["VirtualMachines"]

    assert [(each["Names"], each["Folder"].split("\\")[2]) for each in groups] == [
        (["WEB-1", "WEB-4", "WEB-7"], A),
        (["WEB-2", "WEB-5"], B),
        (["WEB-3", "WEB-6"], C),
    ]
    assert all(each["Disks"][0]["Folder"] == each["Folder"] for each in groups)


def test_build_workbook_lists_all_volumes_of_row():
    sheet = vm_sheets.vms(with_web())

    assert sheet.rows[0][sheet.headers.index("Volumes")].value == f"{A}, {B}, {C}"


def test_row_follows_renamed_and_removed_volumes():
    plan = with_web()

    renamed = rename_references(with_volume(plan, B, name="Fast"), "volumes", B, "Fast")
    without = {
        name: remove_references(plan, references_to(plan, "volumes", name)) for name in (A, B)
    }

    assert counts(renamed.vms[0]) == [(A, 3), ("Fast", 2), (C, 2)]
    assert counts(without[A].vms[0]) == [(None, 3), (B, 2), (C, 2)]
    assert counts(without[B].vms[0]) == [(A, 4), (C, 3)]


def test_additional_volumes_are_stored_only_if_set():
    assert plan_json.loads(plan_json.dumps(with_web())).vms[0].more_volumes == (B, C)
    assert "more_volumes" not in plan_json.document(with_web(more_volumes=()))["vms"][0]


def test_import_that_prefers_the_file_keeps_additional_volumes():
    source = SourceVm(row=2, name="WEB", count=9, disks=(SourceDisk("System", 100),))
    inventory = Inventory(source="list", machines=(source,))

    merged = merge_inventory(with_web(), inventory, ImportChoices(prefer_source=True)).plan

    assert counts(merged.vms[0]) == [(A, 3), (B, 3), (C, 3)]


def drift(plan, built):
    result = compare_with_cluster(plan, read_cluster_report(report_bytes(built)))
    return [each.text for each in (*result.deviations, *result.found)]


def built_with(**second):
    """Return a plan with one row for each VM of ``WEB``, in which WEB-2 has these changes."""
    vms = [
        replace(
            WEB, name=f"WEB-{number}", count=1, more_volumes=(), disks=(replace(DISK, volume=name),)
        )
        for number, name in enumerate((A, B, C, A, B, C, A), 1)
    ]
    vms[1] = replace(vms[1], **second)
    return replace(BASE, vms=tuple(vms))


@pytest.mark.parametrize(
    ("built", "expected"),
    [
        (built_with(), []),
        (built_with(disks=(DISK,)), [f"System on WEB-2 is stored on {A}."]),
        (built_with(vcpus=12), ["WEB-2 has 12 vCPUs."]),
        (with_web(more_volumes=()), ["The instances of WEB are not spread across volumes."]),
    ],
    ids=["as planned", "one VM moved", "one VM resized", "not spread"],
)
def test_cluster_is_compared_with_the_planned_volume_of_each_vm(built, expected):
    plan = with_web()
    report = read_cluster_report(report_bytes(built))

    assert drift(plan, built) == expected
    assert drift(take_over(plan, report), built) == []

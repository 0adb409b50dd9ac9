"""A disk that several VMs share counts once, and its VMs stay together."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.importers.cluster_report import new_plan
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.sizing.counted_vms import count_vms
from planner.engine.vm_moves.rows import planned_row, shared_files, used_gib
from tests.importers.vms.reading import EMPTY, read
from tests.support.cluster_reports import parsed, report_of
from tests.support.workbooks import workbook

HEADER = "Name,Cluster,Host,vCPUs,Memory (GiB),Path,Disk size (GiB)\n"
VHD_SET = r"C:\ClusterStorage\Volume2\data.vhds"
EVERY_VM = ImportChoices()


def rows(name, path=VHD_SET, cluster="", host=""):
    vm = f"{name},{cluster},{host},8,64"
    return f"{vm},D:\\{name}\\os.vhdx,100\n{vm},{path},3000\n"


def imported(text, earlier=None, choices=EVERY_VM):
    plan, history = (earlier.plan, earlier.import_history) if earlier else (EMPTY, ())
    return merge_inventory(plan, read(text), choices, history)


def disk_gib(plan):
    return {vm.name: sum(disk.size_gib for disk in vm.disks) for vm in plan.vms}


def rvtools(*centers):
    ids = ["VM ID", "VI SDK UUID"]
    info = [["VM", "Powerstate", "CPUs", "Memory", "In Use MiB", *ids]]
    disks = [["VM", "Disk", "Capacity MiB", "Thin", "Sharing mode", "Path", *ids]]
    for name, center in zip("AB", centers, strict=True):
        info.append([name, "poweredOff", 2, 4096, 3100 * 1024, name, center])
        for gib, mode, file in ((100, "sharingNone", name), (3000, "sharingMultiWriter", "data")):
            disks.append([name, file, gib * 1024, False, mode, f"[ds] {file}.vmdk", name, center])
    return workbook({"vInfo": info, "vDisk": disks})


@pytest.mark.parametrize(
    "export", [HEADER + rows("B") + rows("A"), rvtools("vc", "vc")], ids=["list", "RVTools"]
)
def test_shared_disk_is_planned_sized_and_copied_once(export):
    plan = imported(export).plan

    assert disk_gib(plan) == {"A": 3100, "B": 100}
    assert sum(used_gib(planned_row(vm)) for vm in plan.vms) == 3200
    assert sum(vm.disk_gib for vm in count_vms(read(export), include_off=True).vms) == 3200
    assert all(map(has_shared_disk, plan.vms))
    assert shared_files(plan.vms[0]) == shared_files(plan.vms[1]) != ()


def test_equal_paths_in_two_vcenters_are_two_disks():
    assert disk_gib(imported(rvtools("east", "west")).plan) == {"A": 3100, "B": 3100}


@pytest.mark.parametrize(
    ("path", "first", "second", "is_one_disk"),
    [
        (r"E:\data.vhdx", ("", "HV1"), ("", "HV2"), False),
        (r"E:\data.vhds", ("", "HV1"), ("", "HV2"), False),
        (r"E:\data.vhdx", ("", ""), ("", ""), False),
        (r"E:\data.vhdx", ("", "HV1"), ("", "HV1"), True),
        (r"C:\ClusterStorage\V1\data.vhdx", ("C1", "HV1"), ("C1", "HV2"), True),
        (r"C:\ClusterStorage\V1\data.vhdx", ("C1", "HV1"), ("C2", "HV2"), False),
        (r"\\fs\vms\data.vhdx", ("C1", "HV1"), ("C2", "HV2"), True),
        ("data.vhdx", ("", "HV1"), ("", "HV1"), False),
    ],
)
def test_path_names_one_disk_only_where_both_vms_reach_it(path, first, second, is_one_disk):
    plan = imported(HEADER + rows("A", path, *first) + rows("B", path, *second)).plan

    assert disk_gib(plan) == {"A": 3100, "B": 100 if is_one_disk else 3100}
    assert [has_shared_disk(vm) for vm in plan.vms] == [is_one_disk or path.endswith("s")] * 2


def test_disk_stays_in_the_plan_if_one_of_its_vms_is_left_out():
    merged = imported(HEADER + rows("A") + rows("B"), choices=ImportChoices(leave_out=("A",)))

    assert disk_gib(merged.plan) == {"B": 3100}


@pytest.mark.parametrize("later", ["A", "B", "AB"])
def test_later_import_neither_repeats_nor_drops_the_disk(later):
    both = imported(HEADER + rows("A"), imported(HEADER + rows("B")))

    again = imported(HEADER + "".join(map(rows, later)), both)

    assert disk_gib(both.plan) == disk_gib(again.plan) == {"A": 100, "B": 3100}


def test_import_gives_the_disk_of_a_removed_vm_to_its_partner():
    export = HEADER + rows("A") + rows("B")
    first = imported(export)
    without_a = replace(first, plan=replace(first.plan, vms=first.plan.vms[1:]))

    assert disk_gib(imported(export, without_a).plan) == {"B": 3100}


@pytest.mark.parametrize("drive", ["E:\\", "/dev/sda", r"C:\ClusterStorage\Volume1"])
def test_drives_and_folders_are_no_shared_files(drive):
    export = (
        HEADER.replace("Path", "Disk name") + rows("A", drive, "", "H") + rows("B", drive, "", "H")
    )

    assert disk_gib(imported(export).plan) == {"A": 3100, "B": 3100}


@pytest.mark.parametrize(("datastore", "b_gib"), [("san", 100), ("datastore1", 3100)])
def test_vmware_path_names_one_disk_unless_its_datastore_is_local(datastore, b_gib):
    path = f"[{datastore}] A/data.vmdk"

    plan = imported(HEADER + rows("A", path, "C", "H1") + rows("B", path, "C", "H2")).plan

    assert disk_gib(plan) == {"A": 3100, "B": b_gib}


@pytest.mark.parametrize("has_history", [True, False])
def test_list_with_only_one_of_the_vms_does_not_repeat_a_known_disk(has_history):
    path = VHD_SET.replace(".vhds", ".vhdx")
    merged = imported(HEADER + rows("A", path) + rows("B", path))

    for name in "AB":
        earlier = merged if has_history else replace(merged, import_history=())
        merged = imported(HEADER + rows(name, path), earlier)

    assert disk_gib(merged.plan) == {"A": 3100, "B": 100}


def test_disk_that_a_user_left_with_one_vm_stays_there():
    """Version 1.9.0 imported it for both VMs."""
    older = imported(HEADER + rows("A", "data.vhds") + rows("B", "data.vhds"))
    first, second = older.plan.vms
    corrected = replace(older.plan, vms=(replace(first, disks=first.disks[:1]), second))

    again = imported(HEADER + rows("A") + rows("B"), replace(older, plan=corrected))

    assert disk_gib(again.plan) == {"A": 100, "B": 3100}


def test_cluster_report_counts_a_vhd_set_once():
    report = report_of(clusterwright.quick_start({"nodes": 2, "vms": "2 x 2/8/100"}))
    for vm in (vm for node in report["nodes"] for vm in node["Get-VM"]):
        own_disk = vm["Get-VMHardDiskDrive"][0]
        vm["Get-VMHardDiskDrive"].append(own_disk | {"Path": VHD_SET, "Size": 3000 << 30})

    plan = new_plan(parsed(report))

    assert sorted(disk_gib(plan).values()) == [100, 3100]
    assert [has_shared_disk(vm) for vm in plan.vms] == [True, True]

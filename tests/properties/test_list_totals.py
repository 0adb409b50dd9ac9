"""The order of a VM list, its division into files and its repeated rows change no total."""

import pytest

from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.vm_moves.rows import planned_row, used_gib
from tests.importers.vms.reading import EMPTY, read
from tests.support.clusters import seeded
from tests.support.workbooks import workbook

IDS = ["VM ID", "VI SDK UUID"]


def any_vms(random):
    """Return VMs as a name, vCPUs, memory and disks. Each disk has a file name and a size."""
    shared = [(f"shared{number}", random.randint(1, 40) * 50) for number in range(3)]
    vms = []
    for number in range(random.randint(2, 12)):
        disks = [(f"vm{number}-{n}", random.choice([60, 500])) for n in range(random.randint(1, 3))]
        disks += random.sample(shared, random.choice([0, 0, 1, 2]))
        vms.append((f"VM{number}", random.choice([2, 4]), random.choice([8, 16]), disks))
    return vms


def disk_rows(vms, random):
    rows = [(*vm[:3], *disk) for vm in vms for disk in vm[3]]
    rows += random.sample(rows, random.randint(0, len(rows)))
    return random.sample(rows, len(rows))


def row_per_disk(vms, random):
    lines = ["Name,vCPUs,Memory (GiB),Path,Disk size (GiB)"]
    for name, vcpus, memory, file, size in disk_rows(vms, random):
        lines.append(rf"{name},{vcpus},{memory},C:\ClusterStorage\Volume1\{file}.vhdx,{size}")
    return "\n".join(lines)


def row_per_vm(vms, random):
    lines = ["Name,vCPUs,Memory (GiB),Disks (GiB),Instance UUID"]
    for name, vcpus, memory, disks in vms + random.sample(vms, len(vms) // 2):
        sizes = "; ".join(str(size) for file, size in disks if "shared" not in file)
        lines.append(f"{name},{vcpus},{memory},{sizes},5000-{name}")
    return "\n".join(lines)


def rvtools(vms, random):
    info = [["VM", "Powerstate", "CPUs", "Memory", "In Use MiB", *IDS]]
    for name, vcpus, memory, disks in vms + random.sample(vms, len(vms) // 2):
        used = sum(size for _, size in disks)
        info.append([name, "poweredOff", vcpus, memory * 1024, used * 1024, name, "vc"])
    rows = [["VM", "Disk", "Capacity MiB", "Thin", "Sharing mode", "Path", *IDS]]
    for name, _, _, file, size in disk_rows(vms, random):
        mode = "sharingMultiWriter" if "shared" in file else "sharingNone"
        rows.append([name, file, size * 1024, False, mode, f"[ds] {file}.vmdk", name, "vc"])
    return workbook({"vInfo": info, "vDisk": rows})


def totals(files):
    names = [f"part{number}" for number in range(len(files))]
    vms = merge_inventory(EMPTY, read(*files, names=names), ImportChoices()).plan.vms
    return (
        len(vms),
        sum(vm.vcpus for vm in vms),
        sum(vm.memory_gib for vm in vms),
        sum(disk.size_gib for vm in vms for disk in vm.disks),
        sum(used_gib(planned_row(vm)) for vm in vms),
    )


@pytest.mark.parametrize("write", [row_per_disk, row_per_vm, rvtools])
def test_totals_survive_reordering_splitting_and_repeating(write):
    for seed in range(15):
        random = seeded(seed)
        vms = any_vms(random)
        disks = {disk for vm in vms for disk in vm[3]}
        disk_gib = sum(size for file, size in disks if write != row_per_vm or "shared" not in file)
        vcpus, memory = (sum(vm[index] for vm in vms) for index in (1, 2))
        random.shuffle(vms)
        cut = random.randrange(1, len(vms))

        for parts in ([vms], [vms[:cut], vms[cut:]]):
            files = [write(part, random) for part in parts]

            assert totals(files) == (len(vms), vcpus, memory, disk_gib, disk_gib), seed


def test_equal_rows_without_an_identity_count_with_a_remark():
    machines = read("Name,vCPUs,Memory (GiB)\nweb,2,8\nweb,2,8\n").machines

    assert [(vm.left_out, len(vm.remarks)) for vm in machines] == [("", 1), ("", 1)]

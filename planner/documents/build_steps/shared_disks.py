"""Build steps for formatting the LUNs, or erasing the drives for a storage pool."""

from collections.abc import Iterator

from planner.analysis.capacity.storage_pool import pool_drives
from planner.core.plan import Plan
from planner.documents.acceptance.conditions import other_nodes
from planner.documents.build_steps.command_line import (
    Code,
    argument,
    block,
    command,
    placeholder,
)
from planner.documents.build_steps.data_values import Entry
from planner.documents.build_steps.model import Step, each_node, run
from planner.documents.build_steps.plan_terms import (
    BLOCK,
    count_text,
    disk_name,
    is_2008r2,
    uses_s2d,
)
from planner.documents.build_steps.repetition import for_each
from planner.documents.build_steps.storage_data import disk_data, formatting_node
from planner.documents.content.steps import Caution, Commands

NUMBER = Code("$number")
DEFAULT_UNIT, MAX_DEFAULT_UNIT_GIB = 4096, 16384
ONLINE = (
    "Set-Disk -Number $number -IsOffline $false",
    "Set-Disk -Number $number -IsReadOnly $false",
)
FIND_DISK = "$disk = Get-Disk -Number $number"
REFUSE_DISK = "{ throw 'Disk in use.' }"
LIST_LUNS = (
    "Get-WmiObject Win32_DiskDrive | Format-Table Index, SCSILogicalUnit, SerialNumber, Size"
)


def disks(plan: Plan) -> Iterator[Step]:
    volumes = plan.volumes_on(*BLOCK)
    if nodes := dict.fromkeys(filter(None, (formatting_node(plan, volume) for volume in volumes))):
        yield _format_disks(plan, tuple(nodes))
    if uses_s2d(plan):
        yield _clear_drives(plan)


def _format_disks(plan: Plan, nodes: tuple[str, ...]) -> Step:
    is_formatted = any("PassThrough" not in disk for disk in disk_data(plan))
    return each_node(
        plan,
        "Initialize and format the disks",
        key="format-disks",
        nodes=nodes,
        script="Format-disks.ps1",
        automatic=True,
        how=(
            run(LIST_LUNS, lead="Find each LUN's index."),
            Caution(
                "Formatting destroys all data. Confirm each disk's LUN, size and serial number "
                "first."
                + f" Leave the disks offline on {other_nodes(plan)}."
                * (len(plan.nodes) > 1)
            ),
            *_format_commands(plan, names_node=len(nodes) > 1),
        ),
        verify="Get-Volume" * (is_formatted and not is_2008r2(plan)),
        expected="Every disk is initialized and offline."
        if not is_formatted
        else "Every volume has its label."
        if is_2008r2(plan)
        else "lists every label.",
    )


def _format_commands(plan: Plan, *, names_node: bool) -> Iterator[Commands]:
    volumes = {disk_name(plan, volume): volume for volume in plan.volumes_on(*BLOCK)}
    defined: tuple[str, ...] = ()
    lead = "Run each disk's line."
    for planned in disk_data(plan):
        volume = volumes[str(planned["Name"])]
        # Stating the default allocation unit lets all disks share one function.
        has_default = (
            planned.get("FileSystem") == "NTFS"
            and 0 < (volume.size_gib or 0) < MAX_DEFAULT_UNIT_GIB
        )
        disk: Entry = {"UnitBytes": DEFAULT_UNIT, **planned} if has_default else planned
        function = tuple(_diskpart(disk) if is_2008r2(plan) else _cmdlets(disk))
        unit = disk.get("UnitBytes")
        values = {"number": "<index>", "label": argument(disk["Name"], "label")}
        if isinstance(unit, int):
            values["unit"] = str(unit) if is_2008r2(plan) else f"{unit // 1024}KB"
        if "MountPoint" in disk:
            values["path"] = argument(disk["MountPoint"], "path")
        if function != defined:
            head = f"function PrepareDisk(${', $'.join(values)})"
            yield run(
                *block(head, function),
                lead="Redefine the function for the next disks."
                if defined
                else "Define this function.",
            )
        label = (
            f"On {disk['Node']}" * names_node,
            (volume.array or "") * (len(plan.storage.arrays) > 1),
            "" if volume.lun_id is None else f"LUN {volume.lun_id}",
            f"{count_text(volume.size_gib)} GiB" if volume.size_gib else "",
        )
        yield Commands(
            (" ".join(("PrepareDisk", *values.values())),),
            " · ".join(filter(None, label)),
            lead * (function != defined),
        )
        defined = function


def _cmdlets(disk: Entry) -> Iterator[str]:
    # Even bringing a disk online can corrupt it if another server is using it.
    yield FIND_DISK
    yield f"if ($disk.PartitionStyle -ne 'RAW' -or $disk.IsClustered) {REFUSE_DISK}"
    yield from ONLINE
    yield command(
        "Initialize-Disk", Number=NUMBER, PartitionStyle=disk["PartitionStyle"], ErrorAction="Stop"
    )
    if "PassThrough" in disk:
        yield "Set-Disk -Number $number -IsOffline $true"
        return
    yield "$partition = New-Partition -DiskNumber $number -UseMaximumSize"
    unit = " -AllocationUnitSize $unit" * ("UnitBytes" in disk)
    yield (
        f"$partition | Format-Volume -FileSystem {disk['FileSystem']} -NewFileSystemLabel "
        f"$label{unit}"
    )
    if "MountPoint" in disk:
        if not str(disk["MountPoint"]).endswith(":"):
            yield "New-Item -ItemType Directory -Force -Path $path"
        yield "$partition | Add-PartitionAccessPath -AccessPath $path"


def _diskpart(disk: Entry) -> Iterator[str]:
    """Yield commands that run diskpart with a script, which stops at its first error."""
    yield "$disk = Get-WmiObject Win32_DiskDrive | Where-Object { $_.Index -eq $number }"
    yield f"if ($disk.Partitions -ne 0) {REFUSE_DISK}"
    lines = [
        "select disk $number",
        "online disk noerr",
        "attributes disk clear readonly",
        f"convert {str(disk['PartitionStyle']).lower()}",
    ]
    if "PassThrough" in disk:
        lines.append("offline disk")
    else:
        unit = " unit=$unit" * ("UnitBytes" in disk)
        lines += ["create partition primary", f'format fs=ntfs label=""$label""{unit} quick']
    if str(disk.get("MountPoint")).endswith(":"):
        lines.append("assign letter=$($path[0])")
    elif "MountPoint" in disk:
        yield "New-Item -ItemType Directory -Force -Path $path"
        lines.append('assign mount=""$path""')
    yield "Set-Content -Path disk.txt -Value " + ", ".join(f'"{line}"' for line in lines)
    yield "diskpart /s disk.txt"


def _clear_drives(plan: Plan) -> Step:
    counts = {sum(drive.count or 0 for drive in pool_drives(node)) for node in plan.nodes}
    is_uniform = len(counts) == 1 and min(counts) > 2
    drives = f"all {max(counts)} pool drives" if is_uniform else "every planned pool drive"
    return each_node(
        plan,
        "Erase the drives for the storage pool",
        key="clear-drives",
        script="Clear-drives.ps1",
        automatic=True,
        how=(
            run(
                "Get-Disk | Format-Table Number, Model, SerialNumber, Size, PartitionStyle, IsBoot",
                lead="Find the pool drives whose partition style is not RAW.",
            ),
            Caution(
                "Erasing destroys all data on a drive. Confirm its size and serial number first, "
                "and never select the boot disk."
            ),
            run(
                *for_each(
                    "number",
                    placeholder("disk numbers"),
                    FIND_DISK,
                    f"if ($disk.IsBoot -or $disk.IsSystem -or $disk.IsClustered) {REFUSE_DISK}",
                    *ONLINE,
                    "Clear-Disk -Number $number -RemoveData -RemoveOEM",
                ),
                lead="Erase those drives, if there are any.",
            ),
        ),
        verify="Get-PhysicalDisk",
        expected=f"shows CanPool as True for {drives}.",
    )

"""Build steps for formatting the LUNs, or erasing the drives for a storage pool."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.grouping import common
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import other_nodes
from planner.engine.documents.build_steps.command_line import (
    Code,
    argument,
    block,
    command,
    placeholder,
)
from planner.engine.documents.build_steps.data_values import Entry
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    count_text,
    disk_name,
    is_2008r2,
    uses_s2d,
)
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.storage_data import disk_data, formatting_node
from planner.engine.documents.content.steps import Caution, Commands
from planner.engine.schema import Volume

NUMBER = Code("$number")
DEFAULT_UNIT_BYTES = 4096
MAX_DEFAULT_UNIT_GIB = 16384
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
    nodes = []
    for volume in plan.volumes_on(*BLOCK):
        node = formatting_node(plan, volume)
        if node and node not in nodes:
            nodes.append(node)
    if nodes:
        yield format_disks(plan, nodes)
    if uses_s2d(plan):
        yield _clear_drives(plan)


def format_disks(plan: Plan, nodes: list[str]) -> Step:
    warning = "Formatting destroys all data. Confirm each disk's LUN, size and serial number first."
    if len(plan.nodes) > 1:
        warning += f" Leave the disks offline on {other_nodes(plan)}."
    verify = ""
    if all("PassThrough" in disk for disk in disk_data(plan)):
        expected = "Every disk is initialized and offline."
    elif is_2008r2(plan):
        expected = "Every volume has its label."
    else:
        verify = "Get-Volume"
        expected = "lists every label."
    return each_node(
        plan,
        "Initialize and format the disks",
        key="format-disks",
        nodes=nodes,
        is_done_once=len(nodes) == 1,
        script="Format-disks.ps1",
        automatic=True,
        how=(
            run(LIST_LUNS, lead="Find each LUN's index."),
            Caution(warning),
            *_format_commands(plan, show_node=len(nodes) > 1),
        ),
        verify=verify,
        expected=expected,
    )


def _format_commands(plan: Plan, *, show_node: bool) -> Iterator[Commands]:
    """Yield the PowerShell function PrepareDisk, and a call to it for each disk.

    The function is defined again whenever a disk needs other commands than the one before it.
    """
    volume_by_disk = {disk_name(plan, volume): volume for volume in plan.volumes_on(*BLOCK)}
    previous_body: list[str] = []
    for planned_disk in disk_data(plan):
        volume = volume_by_disk[str(planned_disk["Name"])]
        disk = _with_default_unit(planned_disk, volume)
        body = list(_diskpart(disk) if is_2008r2(plan) else _cmdlets(disk))
        arguments = _disk_arguments(plan, disk)
        lead = ""
        if body != previous_body:
            yield _define_function(list(arguments), body, is_first=not previous_body)
            lead = "Run each disk's line."
            previous_body = body
        label_parts = [f"On {disk['Node']}"] if show_node else []
        label_parts += lun_details(plan, volume)
        call = f"PrepareDisk {' '.join(arguments.values())}"
        yield Commands((call,), label=" · ".join(label_parts), lead=lead)


def _with_default_unit(disk: Entry, volume: Volume) -> Entry:
    """Spell out the default NTFS allocation unit, so that more disks can share one function."""
    if disk.get("FileSystem") == "NTFS" and 0 < (volume.size_gib or 0) < MAX_DEFAULT_UNIT_GIB:
        return {**disk, "UnitBytes": disk.get("UnitBytes", DEFAULT_UNIT_BYTES)}
    return disk


def _disk_arguments(plan: Plan, disk: Entry) -> dict[str, str]:
    arguments = {"number": "<index>", "label": argument(disk["Name"], "label")}
    unit_bytes = disk.get("UnitBytes")
    if isinstance(unit_bytes, int):
        arguments["unit"] = str(unit_bytes) if is_2008r2(plan) else f"{unit_bytes // 1024}KB"
    if "MountPoint" in disk:
        arguments["path"] = argument(disk["MountPoint"], "path")
    return arguments


def _define_function(parameters: list[str], body: list[str], *, is_first: bool) -> Commands:
    variables = ", ".join(f"${name}" for name in parameters)
    lead = "Define this function." if is_first else "Redefine the function for the next disks."
    return run(*block(f"function PrepareDisk({variables})", body), lead=lead)


def lun_details(plan: Plan, volume: Volume) -> Iterator[str]:
    if volume.array and len(plan.storage.arrays) > 1:
        yield volume.array
    if volume.lun_id is not None:
        yield f"LUN {volume.lun_id}"
    if volume.size_gib:
        yield f"{count_text(volume.size_gib)} GiB"


def _has_drive_letter(disk: Entry) -> bool:
    return str(disk.get("MountPoint", "")).endswith(":")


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
    unit = " -AllocationUnitSize $unit" if "UnitBytes" in disk else ""
    yield (
        f"$partition | Format-Volume -FileSystem {disk['FileSystem']} -NewFileSystemLabel "
        f"$label{unit}"
    )
    if "MountPoint" in disk:
        if not _has_drive_letter(disk):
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
        unit = " unit=$unit" if "UnitBytes" in disk else ""
        lines += ["create partition primary", f'format fs=ntfs label=""$label""{unit} quick']
    if _has_drive_letter(disk):
        lines.append("assign letter=$($path[0])")
    elif "MountPoint" in disk:
        yield "New-Item -ItemType Directory -Force -Path $path"
        lines.append('assign mount=""$path""')
    yield "Set-Content -Path disk.txt -Value " + ", ".join(f'"{line}"' for line in lines)
    yield "diskpart /s disk.txt"


def _clear_drives(plan: Plan) -> Step:
    counts = [sum(drive.count or 0 for drive in pool_drives(node)) for node in plan.nodes]
    drives_per_node = common(counts)
    if drives_per_node and drives_per_node > 2:
        drives = f"all {drives_per_node} pool drives"
    else:
        drives = "every planned pool drive"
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

"""Steps that hand LUNs over to a new cluster with their VMs, without copying or formatting them."""

from collections.abc import Iterator

from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.config_store import (
    READ_CONFIG_STORE,
    may_have_config_store,
)
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import Code, block
from planner.engine.documents.build_steps.migration.waves import (
    arrival,
    records,
    rollback,
    transfer,
)
from planner.engine.documents.build_steps.migration.waves.route import VOLUME_FILE, Route
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.plan_terms import disk_name
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.change_steps.storage_paths import path_check
from planner.engine.documents.change_steps.transition import ALL_VMS, STORAGE_TEAM, on
from planner.engine.documents.change_steps.volumes import (
    CSV_PATH,
    RESCAN,
    find_csv,
    known_volume,
    list_vm_paths,
)
from planner.engine.documents.content.steps import Caution

READ_VOLUMES = f"$volumes = Import-Clixml -LiteralPath {VOLUME_FILE}"
FIND_DISK = "$disk = Get-Disk | Where-Object { $_.UniqueId -eq $volume.UniqueId }"
# These set $inside to one entry for each file or folder that a $vm has on the $volumes.
FIND_FILES = (
    *list_vm_paths("$vm"),
    "$roots = @($used | Where-Object { $_ } | ForEach-Object { $_.Split('\\')[0..2] -join '\\' })",
    "$inside = @($roots | Where-Object { $_ -in $volumes.Folder })",
)


def hand_over_volumes(route: Route, old: Plan, wave: MoveVms) -> Iterator[Step]:
    yield _record(route, old, wave)
    yield transfer.shut_down(
        route, "Back them up again, unless the array has space for a snapshot."
    )
    # The old nodes lose the LUN, and a changed start action would move with the configuration.
    yield transfer.release(route, prevents_start=wave.recreates)
    yield from _move_luns(route, old, "old", "new")
    yield arrival.recreate(route) if wave.recreates else arrival.register(route)


def hand_back_volumes(route: Route, old: Plan) -> Iterator[Step]:
    """Yield the handover in reverse. The old nodes still have the VMs registered."""
    back = route.reversed(old)
    yield rollback.stop_new_vms(
        back,
        "If the handover stopped partway, start at the step that undoes the last one you did.",
        transfer.KEEP_CONFIGURATION,
    )
    yield from _move_luns(back, route.new, "new", "old")
    yield arrival.add_roles(back)


def _move_luns(route: Route, source: Plan, giver: str, taker: str) -> Iterator[Step]:
    yield _remove_volumes(route, giver)
    yield once(
        f"Unmap the LUNs from the {giver} nodes",
        STORAGE_TEAM,
        key="unmap-luns",
        how=(
            Caution("Identify each LUN by its recorded ID. The other LUNs hold running VMs."),
            "If there is space, take a snapshot of it, and keep that until the VMs are accepted.",
            f"Remove it from the {giver} nodes' host group. Do not delete it.",
        ),
        expected="The array maps these LUNs to no host.",
    )
    still_mapped = 'if ($disk) { throw "$($volume.Name) is still mapped to this node." }'
    yield on(
        source.nodes,
        "Confirm that the LUNs are gone",
        route.script("Check-LUNs-gone", RESCAN, *_for_each_volume(FIND_DISK, still_mapped)),
        key="check-luns-gone",
        expected="No node reports an error.",
    )
    yield once(
        f"Map the LUNs to the {taker} nodes",
        STORAGE_TEAM,
        key="map-luns",
        how=(
            f"Add each LUN to the {taker} nodes' host group, with a LUN ID that is free there.",
            "If it has an iSCSI target of its own, connect every node to it on all paths."
            if source.has_storage("iscsi")
            else "",
        ),
        expected=f"Only the {taker} nodes have access.",
    )
    yield on(
        route.new.nodes,
        "Rescan the disks",
        run(RESCAN),
        key="find-luns",
        expected=f"The LUNs appear as offline disks. {path_check(route.new, route.new.nodes)}",
    )
    yield _add_volumes(route, taker)


def _for_each_volume(*lines: str) -> Iterator[str]:
    yield READ_VOLUMES
    yield from for_each("volume", Code("$volumes"), *lines)


def _select_resource(side: str) -> str:
    """Return the command that sets ``$name`` to a volume's name in the old or the new cluster.

    A name such as Cluster Disk 1 may be taken in the new one. Version 1.4.0 recorded only one name.
    """
    if side == "new":
        return "$name = $volume.Name"
    return "$name = if ($volume.Resource) { $volume.Resource } else { $volume.Name }"


def _record(route: Route, old: Plan, wave: MoveVms) -> Step:
    names = [
        disk_name(old, known_volume(old, volume))
        for volume, _ in wave.volumes
        if volume.purpose == "csv"
    ]
    describe_volume = (
        *find_csv(Code("$name")),
        "$state = Get-ClusterSharedVolumeState | Where-Object { $_.Name -eq $csv.Name }",
        "$isReFS = $state.FileSystemRedirectedIOReason -match 'ReFs'",
        'if ($isReFS) { throw "$name uses ReFS." }',
        "$id = ($csv | Get-ClusterParameter -Name DiskIdGuid).Value",
        "$disk = Get-Disk | Where-Object { $id -and $_.Guid -eq $id }",
        # An MBR disk has no GUID.
        'if (-not $disk) { $disk = Get-Disk -Number (Read-Host "Disk number of $name") }',
        f"$folder = {CSV_PATH}",
        "[pscustomobject] @{",
        "    Name = $name; Resource = $csv.Name; Folder = $folder; UniqueId = $disk.UniqueId",
        "}",
    )
    record_vms = for_each(
        "vm",
        Code(ALL_VMS),
        *FIND_FILES,
        "if (-not $inside) { continue }",
        "$isSplit = $inside.Count -lt $roots.Count",
        'if ($isSplit) { throw "$($vm.Name) also uses other storage." }',
        "RecordVMs -Names $vm.Name",
        "$vm.Name",
    )
    store = run(
        READ_CONFIG_STORE,
        lead="If this shows a folder on one of these volumes, hand that volume over last.",
    )
    return route.on_old(
        "Record the volumes and their VMs",
        store if may_have_config_store(old) else "",
        "Before the window, gather each VM's files on these volumes with Move-VMStorage, including "
        "any parent disks, and eject ISO files. Back the VMs up, and pause their jobs only once "
        "the window starts, so that none misses a backup overnight or over a day off.",
        "Shut down any VM with a pass-through disk now, detach that disk, and remove it from the "
        "cluster. Remap its LUN with the others, and attach it again before the VM starts.",
        "Move the VMs of any cluster disk that is not a CSV to one of these CSVs."
        if any(volume.purpose not in ("csv", "pass_through") for volume, _ in wave.volumes)
        else "",
        "For BitLocker, add the new cluster's account as a protector, and have the recovery "
        "password ready."
        if any(volume.bitlocker for volume, _ in wave.volumes)
        else "",
        route.script(
            "Record-VMs-and-hardware" if wave.recreates else "Record-VMs",
            *records.define_recorder(route, with_hardware=wave.recreates),
            "$csvNames = <volumes>",
            *block("$volumes = foreach ($name in $csvNames)", describe_volume),
            *record_vms,
            f"Export-Clixml -InputObject $volumes -LiteralPath {VOLUME_FILE}",
            "$volumes | Format-List",
            lead="Record the volumes, and every VM that has files on them.",
            calls=[{"volumes": names}],
        ),
        "Give the storage team each UniqueId. Do not hand over a ReFS volume, which the newer "
        "Windows can upgrade permanently. Have the plan changed to copy its VMs instead.",
        key="record-volumes",
        expected="The client expects every listed VM to stop, and the new cluster has no CSV "
        "folder with a listed name.",
    )


def _remove_volumes(route: Route, giver: str) -> Step:
    require_unused = for_each(
        "vm",
        Code(ALL_VMS),
        *FIND_FILES,
        "$isActive = $vm.IsClustered -or $vm.State -ne 'Off'",
        'if ($inside -and $isActive) { throw "$($vm.Name) still uses the volume." }',
    )
    return route.on_old(
        f"Remove the volumes from the {giver} cluster",
        route.script(
            "Remove-volumes",
            READ_VOLUMES,
            *require_unused,
            *for_each(
                "volume",
                Code("$volumes"),
                _select_resource(giver),
                *block(
                    "if ($name -in (Get-ClusterSharedVolume).Name)",
                    ["Remove-ClusterSharedVolume -Name $name"],
                ),
                *block(
                    "if ($name -in (Get-ClusterResource).Name)",
                    ["Remove-ClusterResource -Name $name -Force"],
                ),
            ),
            lead="Remove them. The script erases nothing, and stops if a VM still uses one.",
        ),
        key="release-volumes",
        expected="All other VMs are running. The wave's VMs may now show as Off-Critical.",
    )


def _add_volumes(route: Route, taker: str) -> Step:
    # Only the volume's owner is sure to be allowed to rename its folder.
    rename = (
        "Invoke-Command -ComputerName $csv.OwnerNode -ArgumentList $path, $leaf -ScriptBlock "
        "{ Rename-Item -Path $args[0] -NewName $args[1] }"
    )
    add = (
        "$resource = $disk | Add-ClusterDisk",
        "$resource.Name = $name",
    )
    return route.on_new(
        f"Add the volumes to the {taker} cluster",
        Caution("These disks hold the VMs. Never initialize, format or validate them."),
        route.script(
            "Add-volumes",
            *_for_each_volume(
                _select_resource(taker),
                FIND_DISK,
                'if (@($disk).Count -ne 1) { throw "Check the paths to $($volume.Name)." }',
                *block("if (-not $disk.IsClustered)", add),
                *block(
                    "if ($name -notin (Get-ClusterSharedVolume).Name)",
                    ["Add-ClusterSharedVolume -Name $name"],
                ),
                "$csv = Get-ClusterSharedVolume -Name $name",
                f"$path = {CSV_PATH}",
                "$leaf = Split-Path -Path $volume.Folder -Leaf",
                *block("if ($path -ne $volume.Folder)", [rename]),
            ),
            lead="Add each volume with its former folder, which its VMs refer to.",
        ),
        "If a disk is still reserved, run Clear-ClusterDiskReservation -Disk with its number, and "
        "try again. Never do that while the other cluster can reach it.",
        key="adopt-volumes",
        expected="Each volume is Online, and its folder shows the VMs' files.",
    )

"""Steps for shared virtual disks, LUNs and host devices, which do not move with their VMs."""

from planner.engine.documents.build_steps.command_line import Code, block
from planner.engine.documents.build_steps.migration.waves.arrival import ADD_DISK, FIND_VM
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.migration.waves.transfer import REQUIRE_OFF, reach_target
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Caution

DETACH, ATTACH = "Detach-shared-disks", "Attach-shared-disks"
FOLDER = "<new folder for shared disks>"


def detach(route: Route) -> Step:
    copy = (
        *reach_target(route, FOLDER),
        "$paths = @(($files | Import-Clixml).Shared.Path)",
        # A VHD Set keeps its data in a second file.
        "$paths += $paths -like '*.vhds' -replace '\\.vhds$', '_*.avhdx'",
        *for_each(
            "path",
            Code("$paths | Sort-Object -Unique"),
            "$leaf = Split-Path -Path $path -Leaf",
            *block(
                "if (Get-ChildItem -LiteralPath $target -Filter $leaf)",
                ['throw "$target already has a file named $leaf."'],
            ),
            "$parts = Get-ChildItem -LiteralPath (Split-Path -Path $path) -Filter $leaf",
            "Copy-Item -LiteralPath $parts.FullName -Destination $target",
        ),
    )
    return route.on_old(
        "Detach any shared disks, LUNs and devices",
        Caution("Shut down any VM that has one. All VMs that share a disk must move in this wave."),
        "Note each pass-through disk, virtual HBA (with its addresses) and host "
        "device, and remove it from its VM. Remove pass-through disks from any cluster too.",
        route.script(
            DETACH,
            *route.for_each_old_vm(
                "if (-not $record.Shared) { continue }",
                REQUIRE_OFF,
                "@($vm.HardDrives) | Where-Object { $_.SupportPersistentReservations } | "
                "Remove-VMHardDiskDrive",
            ),
            *(() if route.keeps_files else copy),
            lead="Run this script for any shared virtual disks. The original files remain.",
        ),
        key="detach-disks",
        expected="Each VM has only its own virtual disks. A rollback must attach the rest again.",
    )


def attach(route: Route) -> Step:
    path = "$disk.Path"
    if not route.keeps_files:
        path = f"Join-Path -Path {FOLDER} -ChildPath (Split-Path -Path $disk.Path -Leaf)"
    add = for_each(
        "disk",
        Code("$record.Shared"),
        f"$path = {path}",
        "if ($vm.HardDrives.Path -contains $path) { continue }",
        f"{ADD_DISK} -SupportPersistentReservations",
    )
    return route.on_new(
        "Attach any shared disks, LUNs and devices",
        route.script(
            ATTACH,
            *route.for_each_record(FIND_VM, *add),
            lead="If VMs share virtual disks, attach those in their former positions.",
        ),
        Caution(
            "Unmap a LUN from the existing hosts before the new nodes get it. Never format it."
        ),
        "Have the storage team map each pass-through LUN to the new nodes, or copy it if its array "
        "is being retired. Add it to the cluster and to its VM.",
        "Add the virtual HBAs with their former addresses, and any host devices.",
        key="attach-disks",
        expected="Each VM has all of its disks and devices again.",
    )

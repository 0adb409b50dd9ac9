"""Steps that take a wave's VMs and their files from the existing hosts to the new nodes."""

from collections.abc import Iterable, Iterator

from planner.engine.documents.build_steps.command_line import Code, block, literal
from planner.engine.documents.build_steps.migration.waves.route import CHOOSE_NODE, Route
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.nodes.processor_mode import (
    MINIMUM_MODE_ADVICE,
)
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Caution

SHUT_DOWN = "shut-down-wave"
VM_FOLDER = '"$($record.Folder)\\$($file.BaseName)"'
SELECT_MARKER = '$marker = "$wave\\$($file.BaseName).copied"'
SKIP_COPIED = (SELECT_MARKER, "if (Test-Path -LiteralPath $marker) { continue }")
MOVE = "Move-VM -CompatibilityReport $report"
FIND_PROBLEMS = "$problems = $report.Incompatibilities.Message"
SKIP_REFUSED = (FIND_PROBLEMS, 'if ($problems) { $refused += "$($vm.Name): $problems"; continue }')
REQUIRE_OFF = "if ($vm.State -ne 'Off') { throw \"$($vm.Name) is not off.\" }"
KEEP_OFF = "$vm | Set-VM -AutomaticStartAction Nothing"
STOP_VM = "if ($vm.State -ne 'Off') { $vm | Stop-VM }"
LOCKED_GUEST = "If a guest refuses because it is locked, shut it down from inside."
STOP_APPLICATIONS = "Stop the applications first if their order matters."
DOWNTIME_STARTS = Caution("The downtime starts here. Tell the applications' owners first.")
ONE_COPY = Caution("The source VMs remain for a rollback. Never run a VM on both sides at once.")
KEEP_CONFIGURATION = Caution("Never run Remove-VM, which deletes a VM's configuration.")
FULL_VOLUME = Caution("A full volume pauses all of its VMs. Check the free space first.")
BUSY_LINKS = (
    "The copy can saturate the source's network links and slow down all of its VMs. Tell the "
    "applications' owners."
)
REFUSED_PROCESSOR = (
    "If the destination refuses a VM's processor features, agree on a shutdown. "
    f"{MINIMUM_MODE_ADVICE} Then run the script again. If it is still refused, move it while it "
    "is off."
)
INSTALL_CLUSTER_MODULE = run(
    "Install-WindowsFeature -Name RSAT-Clustering-PowerShell",
    lead="Install the cmdlets that add each VM's role on the new cluster.",
)


def shut_down(route: Route, afterward: str = "") -> Step:
    return route.on_old(
        "Shut down the wave's VMs",
        DOWNTIME_STARTS,
        STOP_APPLICATIONS,
        route.script(
            "Stop-VMs",
            *route.for_each_old_vm(STOP_VM),
            lead="Shut down the VMs.",
        ),
        LOCKED_GUEST,
        afterward,
        key=SHUT_DOWN,
        expected="Each of them is Off, and none is Saved.",
    )


def shut_down_named(route: Route, advice: str) -> Step:
    """Return the same step for a procedure that live waves share, whose other VMs keep running."""
    return route.on_old(
        "Shut down the VMs that cannot live migrate",
        DOWNTIME_STARTS,
        advice,
        STOP_APPLICATIONS,
        route.script(
            "Stop-named-VMs",
            "$names = <VMs to shut down>",
            *route.for_each_old_vm("if ($vm.Name -notin $names) { continue }", STOP_VM),
            lead="Shut down only the VMs that you name.",
        ),
        LOCKED_GUEST,
        key=SHUT_DOWN,
        expected="Each named VM is Off, and none is Saved.",
    )


def reporting_refused(loop: Iterable[str]) -> Iterator[str]:
    """Yield a loop that uses ``SKIP_REFUSED``, and then an error that lists the skipped VMs."""
    yield "$refused = @()"
    yield from loop
    yield "if ($refused) { throw \"These VMs were not moved. $($refused -join ' ')\" }"


def migrate(route: Route, *, is_live: bool, folder: str = VM_FOLDER) -> Step:
    """Return the step that uses Move-VM, which also moves a VM that is off."""
    compare = "$report = Compare-VM -VM $vm -DestinationHost $node"
    if not route.keeps_files:
        compare += f" -IncludeStorage -DestinationStoragePath {folder}"
    move = (compare, *SKIP_REFUSED, MOVE)
    move_each = route.for_each_old_vm(
        # A wave from standalone hosts can mix methods, and a copy leaves its original.
        *(() if route.old else SKIP_COPIED),
        *CHOOSE_NODE,
        _needs_role(route) if is_live else "",
        *(_without_role(route, move) if route.old else move),
        *(_add_new_role(route) if is_live else ()),
        smallest_first=True,
    )
    return route.on_old(
        "Live migrate the VMs" if is_live else "Move the VMs",
        "" if route.keeps_files else FULL_VOLUME,
        BUSY_LINKS if is_live and not route.keeps_files else "",
        INSTALL_CLUSTER_MODULE if is_live and not route.old else "",
        route.script(
            "Move-running-VMs" if is_live else "Move-stopped-VMs",
            route.select_nodes,
            *reporting_refused(move_each),
            lead="Move one VM at a time, starting with the smallest. Their files stay on the share."
            if route.keeps_files
            else "Move one VM at a time with its files, starting with the smallest. No copy stays "
            "behind.",
        ),
        "After an error, correct its cause and run the script again.",
        "If a running VM arrives without its role, do the step “Make the VMs highly available” "
        "before you continue."
        if is_live
        else "",
        REFUSED_PROCESSOR if is_live else "",
        key="live-migrate-source-vms" if is_live else "move-stopped-vms",
        expected="Hyper-V Manager lists each VM on its destination cluster.",
    )


def _without_role(route: Route, move: Iterable[str]) -> Iterator[str]:
    """Yield a move for which the VM gives up its role. It gets the role back if it stays."""
    yield from route.remove_role
    yield "$needsOldRole = $record.HadRole"
    yield from block("try", [*move, "$needsOldRole = $false"])
    yield from block("finally", block("if ($needsOldRole)", route.add_role("-VMId $vm.Id")))


def _needs_role(route: Route) -> str:
    # A VM that is off gets its new role later, once any detached disks are attached again.
    had_role = "$record.HadRole -and " if route.old else ""
    return f"$needsRole = {had_role}$vm.State -eq 'Running'"


def _add_new_role(route: Route) -> Iterable[str]:
    """Return commands that give a running VM its failover back before the next one moves."""
    return block("if ($needsRole)", route.add_role("-Cluster $node -VMId $record.Id"))


def reach_target(route: Route, folder: str) -> Iterator[str]:
    """Yield commands that create a folder on the new cluster, with ``$target`` as its path."""
    prefix = f"\\\\{route.new_nodes[0]}\\" if route.new_nodes else None
    yield f"$target = {folder}"
    yield from block(
        "if ($target[1] -eq ':')",
        [f"$target = {literal(prefix, 'UNC path of a new node')} + $target.Replace(':', '$')"],
    )
    yield "New-Item -ItemType Directory -Force -Path $target"


def _copy_once(route: Route, *lines: str) -> Iterator[str]:
    """Yield a loop that never repeats a finished copy, which would overwrite the new VM's data."""
    return route.for_each_old_vm(
        *SKIP_COPIED,
        REQUIRE_OFF,
        *route.remove_role,
        KEEP_OFF,
        *lines,
        "Set-Content -LiteralPath $marker -Value (Get-Date)",
    )


def export(route: Route) -> Step:
    return route.on_old(
        "Export and copy the VMs",
        ONE_COPY,
        "Choose an empty folder with space for the wave, which the VMs' hosts can write to. "
        "Without a trust, connect to the first new node with net use and one of its accounts.",
        route.script(
            "Export-VMs",
            "$exports = <export folder>",
            *_copy_once(
                route,
                '$export = "$exports\\export-$($vm.Id)"',
                # Export-VM refuses to overwrite what an earlier attempt left behind.
                *block(
                    "if (Test-Path -LiteralPath $export)",
                    ["Remove-Item -LiteralPath $export -Recurse"],
                ),
                "$vm | Export-VM -Path $export",
                # Hyper-V derives the name of the folder in between from the VM's name.
                "$found = Get-ChildItem -LiteralPath $export -Recurse -Filter 'Virtual Machines'",
                "$parts = Get-ChildItem -LiteralPath $found.Parent.FullName",
                *reach_target(route, VM_FOLDER),
                "Copy-Item -LiteralPath $parts.FullName -Destination $target -Recurse -Force",
            ),
            lead="Export each VM, and copy it to the new cluster.",
        ),
        key="export-source-vms",
        expected="Each VM has a folder on its new volume, so you can delete the exports.",
    )


def copy_disks(route: Route) -> Step:
    require_own_names = (
        "$leaves = @($record.Disks | ForEach-Object { Split-Path -Path $_.Path -Leaf })",
        *block(
            "if (@($leaves | Sort-Object -Unique).Count -lt $leaves.Count)",
            ['throw "Two disks of $($vm.Name) have the same file name. Rename one."'],
        ),
    )
    copy = for_each(
        "disk",
        Code("$record.Disks"),
        'if ((Get-VHD -Path $disk.Path).ParentPath) { throw "Merge $($disk.Path)." }',
        "Copy-Item -LiteralPath $disk.Path -Destination $target",
    )
    return route.on_old(
        "Copy the virtual disks",
        ONE_COPY,
        route.script(
            "Copy-disks",
            *_copy_once(route, *require_own_names, *reach_target(route, VM_FOLDER), *copy),
            lead="Keep each VM from starting again, and copy its disks to the new cluster.",
        ),
        key="copy-source-disks",
        expected="Each VM has a folder with its disks on its new volume.",
    )


def release(route: Route, *, prevents_start: bool = True) -> Step:
    """Return the step that leaves the VMs' files in place for the new cluster."""
    return route.on_old(
        "Remove the VMs' roles",
        KEEP_CONFIGURATION,
        route.script(
            "Retire-originals" if prevents_start else "Remove-roles",
            *route.for_each_old_vm(
                REQUIRE_OFF, *route.remove_role, KEEP_OFF if prevents_start else ""
            ),
        ),
        key="remove-roles",
        expected="Failover Cluster Manager no longer lists the VMs. Hyper-V Manager still does.",
    )

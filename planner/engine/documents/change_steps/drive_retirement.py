"""Steps that move a server's share of the nested volumes to its successor."""

from planner.engine.documents.build_steps.command_line import literal
from planner.engine.documents.build_steps.model import Step, as_unit, run
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.change_steps.transition import Transition, on
from planner.engine.documents.content.steps import Caution


def _find_capacity_drives(change: Transition, name: str) -> tuple[str, ...]:
    node = change.before.node_by_name[name.casefold()]  # Its name may be marked as a guess.
    return (
        f"$node = {literal(node.name, 'node')}",
        "$hosts = Get-StorageNode | Where-Object { $_.Name.Split('.')[0] -eq $node }",
        "$own = $hosts | ForEach-Object { Get-PhysicalDisk -StorageNode $_ -PhysicallyConnected }",
        "$pooled = Get-StoragePool -IsPrimordial $false | Get-PhysicalDisk",
        "$capacity = $pooled | Where-Object { $_.Usage -ne 'Journal' }",
        "$drives = $capacity | Where-Object { $_.UniqueId -in $own.UniqueId }",
        "if (-not $drives) { throw 'The node has no drives in the pool.' }",
    )


def retire_drives(change: Transition, node: str) -> Step:
    return on(
        change.peer,
        f"Retire the drives of {node}",
        f"Start only if {health_check(change.before)}.",
        Caution(f"Keep {node} running until its data has moved, and continue without a break."),
        as_unit(*_find_capacity_drives(change, node), "$drives | Set-PhysicalDisk -Usage Retired"),
        key="retire-drives",
        verify="Get-PhysicalDisk",
        expected=f"shows Retired for the capacity drives of {node}, and for no others.",
    )


def restore_drives(change: Transition, node: str) -> Step:
    return on(
        change.peer,
        f"Return the drives of {node} to service",
        as_unit(
            *_find_capacity_drives(change, node), "$drives | Set-PhysicalDisk -Usage AutoSelect"
        ),
        key="restore-drives",
        verify="Get-PhysicalDisk",
        expected="shows no retired drive.",
    )


def wait_for_empty_drives(change: Transition, node: str) -> Step:
    return on(
        change.peer,
        f"Wait until the data has left {node}",
        run("Get-StorageJob", lead="Wait until no job is running."),
        as_unit(
            *_find_capacity_drives(change, node),
            "$drives | Format-Table SerialNumber, Usage, VirtualDiskFootprint",
            lead="Check the retired drives.",
        ),
        key="empty-drives",
        expected="Every footprint is 0, and every volume is Healthy.",
    )

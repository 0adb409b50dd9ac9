"""The step that checks a storage pool before volumes are created or extended in it."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from math import ceil

from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib
from planner.engine.documents.build_steps.command_line import Code
from planner.engine.documents.build_steps.model import Step, as_unit
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.storage_data import POOL
from planner.engine.documents.change_steps.transition import Transition, on
from planner.engine.schema import Volume

# Windows lists a node once for each storage subsystem, and so its drives appear more than once.
FREE_SPACE = (
    "$entries = Get-StorageNode | Where-Object { $_.Name.Split('.')[0] -eq $node.Name }",
    "$drives = $entries | ForEach-Object { Get-PhysicalDisk -StorageNode $_ -PhysicallyConnected }",
    "$free = 0",
    *for_each(
        "drive",
        Code("$capacity | Where-Object { $_.UniqueId -in $drives.UniqueId }"),
        "$free += $drive.Size - $drive.AllocatedSize",
    ),
    "'{0}: {1:N0} GiB free' -f $node.Name, ($free / 1GB)",
)


def check_pool_space(change: Transition, additions: Iterable[Volume]) -> Iterator[Step]:
    """Yield the check for those volumes that are in the pool. Their sizes are the space to add."""
    plan = change.after
    volumes = tuple(volume for volume in additions if plan.storage_of(volume) == POOL)
    if not volumes:
        return
    yield on(
        change.peer,
        "Check the free space on each node",
        "Rebalancing starts 15 minutes after the pool gets new drives. Wait until it ends. If "
        "one node then lacks the space, run Optimize-StoragePool and check again.",
        as_unit(
            "$jobs = Get-StorageJob | Where-Object { $_.JobState -ne 'Completed' }",
            "if ($jobs) { throw 'The pool is busy.' }",
            "$pool = Get-StoragePool -IsPrimordial $false",
            "$capacity = $pool | Get-PhysicalDisk | Where-Object { $_.Usage -ne 'Journal' }",
            *for_each("node", Code("Get-ClusterNode"), *FREE_SPACE),
        ),
        key="check-pool-space",
        expected=_needed_space(replace(plan, storage=replace(plan.storage, volumes=volumes))),
    )


def _needed_space(additions: Plan) -> str:
    space = pool_space(additions)
    if not space or space.undecided or space.fixed_gib < space.taken_gib:
        return "Each node has enough free space for its share of the new data and its copies."
    return f"Each node has at least {gib(ceil(space.fixed_gib / len(additions.nodes)))} free."

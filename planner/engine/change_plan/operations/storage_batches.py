"""Divides a long storage move into batches, each of which is a task."""

from dataclasses import replace
from math import ceil

from planner.engine.change_plan.effects.vm_files import immovable_vms
from planner.engine.change_plan.new_cluster.copying import estimated_storage_rate
from planner.engine.change_plan.new_cluster.wave_timing import copy_minutes
from planner.engine.change_plan.work import DiskMove, MoveStorage
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan

BATCH_MINUTES = 360
MAX_BATCHES = 12


def in_batches(cluster: Plan, work: MoveStorage) -> list[MoveStorage]:
    """Return batches of whole VMs. The first creates the volumes, and the last retires the old.

    Progress refers to the batches, so they depend on neither the window nor a measured rate.
    """
    reuses_names = any(new.name.casefold() in cluster.volume_by_name for new in work.new_volumes)
    if work.successors or reuses_names:  # The plan could not describe the states in between.
        return [work]
    stopped_vms = immovable_vms(cluster, work.moves)
    batches = _divided(cluster, [move for move in work.moves if move.vm not in stopped_vms])
    if len(batches) < 2:
        return [work]
    if stopped_vms:
        batches.append([move for move in work.moves if move.vm in stopped_vms])
    return [
        replace(
            work,
            moves=tuple(moves),
            new_volumes=work.new_volumes if number == 1 else (),
            retired_volumes=work.retired_volumes if number == len(batches) else (),
            batch=number,
            batch_count=len(batches),
        )
        for number, moves in enumerate(batches, start=1)
    ]


def _divided(cluster: Plan, moves: list[DiskMove]) -> list[list[DiskMove]]:
    """Return batches with similar amounts of data, which fill one volume after another."""
    total_gib = _size_gib(moves)
    minutes = copy_minutes(total_gib, estimated_storage_rate(cluster))
    count = min(ceil(minutes / BATCH_MINUTES), MAX_BATCHES)
    if count < 2:
        return [moves]
    batches: list[list[DiskMove]] = [[] for _ in range(count)]
    moved_gib = 0.0
    disks_by_vm = by_key((move.vm, move) for move in moves)
    for disks in sorted(disks_by_vm.values(), key=lambda disks: disks[0].target.name):
        halfway_gib = moved_gib + _size_gib(disks) / 2
        batches[min(int(count * halfway_gib / total_gib), count - 1)] += disks
        moved_gib += _size_gib(disks)
    return [batch for batch in batches if batch]


def _size_gib(moves: list[DiskMove]) -> float:
    return sum(move.size_gib or 0 for move in moves)

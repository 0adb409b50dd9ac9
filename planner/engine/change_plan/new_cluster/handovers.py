"""Plans the waves in which whole volumes are handed over to the new cluster."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.waves import ORDER
from planner.engine.change_plan.effects.vm_files import vm_volumes
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.new_cluster.copying import vm_data_gib
from planner.engine.change_plan.new_cluster.methods import cause_for_all
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.moves import VmMove, has_guessed_placement, wave_of
from planner.engine.change_plan.new_cluster.volumes import ReusedVolumes
from planner.engine.change_plan.new_cluster.wave_names import unused_name
from planner.engine.change_plan.shared_space import SharedSpace, short_for_copies
from planner.engine.change_plan.work import VolumeChange
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.text.formatting import and_list, gib
from planner.engine.schema import FixedWave


def handovers(
    old: Plan, new: Plan, volumes: ReusedVolumes, moves: Sequence[VmMove], gb_per_hour: int
) -> Iterator[MoveVms]:
    """Yield a wave for each volume, or for several if a VM spans them."""
    keys = [volume.name.casefold() for volume in volumes.handed_over]
    together = {key: frozenset([key]) for key in keys}
    for luns in {move.luns for move in moves}:
        joined = luns.union(*(together[key] for key in luns))
        together.update(dict.fromkeys(joined, joined))
    members = by_key((together[min(move.luns)], move) for move in moves if move.luns)
    order = sorted(members, key=lambda luns: _stakes(old, members[luns]))
    if empty := frozenset(keys).difference(*members):
        order.append(empty)
    is_guessed = has_guessed_placement(old)
    holders = {volume.name.casefold() for volume in vm_volumes(old)}
    for luns in order:
        changes = tuple(
            VolumeChange(old.volume_by_name[key], new.volume_by_name[key])
            for key in keys
            if key in luns
        )
        yield replace(
            wave_of(_handover_name(changes, new.work.waves), members.get(luns, []), gb_per_hour),
            cause="version" if cause_for_all(old, new) == "version" else "handover",
            volumes=changes,
            has_guessed_vms=is_guessed and not holders <= luns,
            is_size_known=all(move.is_size_known for move in members.get(luns, [])),
        )


def _stakes(old: Plan, moves: Sequence[VmMove]) -> tuple[bool, int, float, int]:
    """Rank a handover by what a mistake would cost, since the first one is the pilot."""
    vms = [vm_instances(old)[move.group.name].vm for move in moves]
    return (
        any(move.group.has_domain_controller for move in moves),
        max(ORDER.index(move.group.criticality) for move in moves),
        max(vm_data_gib(old, vm) for vm in vms),
        len(moves),
    )


def with_space_to_avoid_outage(
    tasks: Sequence[Task], old: Plan, new: Plan, volumes: ReusedVolumes
) -> Iterator[Task]:
    """Let the first handover say how much space would let its VMs move while they run."""
    first = next((task for task in tasks if _is_handover(task)), None)
    could_run = first and not cause_for_all(old, new)
    spaces = short_for_copies(old, new, volumes.shares) if could_run else []
    for task in tasks:
        if task is first and spaces:
            remedy = _remedy(old, spaces)
            yield replace(task, summary=f"{task.summary} {remedy}", client_summary=task.summary)
        else:
            yield task


def _remedy(old: Plan, spaces: Sequence[SharedSpace]) -> str:
    """Give no figure that depends on the guessed sizes of the VMs' volumes."""
    is_guess = any(volume.name in guessed_volumes(old) for volume in vm_volumes(old))
    if unknown := [space.array for space in spaces if is_guess and not space.is_known]:
        return (
            f"Enter the free space of {and_list(unknown)} in Today, to see how much more would let "
            "the VMs be copied while they run."
        )
    amounts = (f"{gib(space.missing_gib)} more free space on {space.array}" for space in spaces)
    return f"With {and_list(amounts)}, the VMs could be copied while they run."


def _is_handover(task: Task) -> bool:
    return isinstance(task.work, MoveVms) and bool(task.work.volumes)


def _handover_name(changes: Sequence[VolumeChange], fixed_waves: Sequence[FixedWave]) -> str:
    luns = {volume.name.casefold() for volume, _ in changes}
    for wave in fixed_waves:
        if not wave.vms and luns == {name.casefold() for name in wave.volumes}:
            return wave.name
    return unused_name(f"volume-{changes[0].old.name}", [wave.name for wave in fixed_waves])

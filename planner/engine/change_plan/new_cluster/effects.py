"""Determines what a wave does to its VMs, and what that result assumes."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.confirmations import vm_versions
from planner.engine.change_plan.effects.effect import Effect, stopping, undecided
from planner.engine.change_plan.model import Confirmation
from planner.engine.change_plan.new_cluster.dropped_vms import dropped_vms, guessed_vms
from planner.engine.change_plan.new_cluster.methods import (
    assumes_processors,
    may_lack_features,
    missing_for_live_move,
)
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wording import STOP_REASONS
from planner.engine.change_plan.work import RetireCluster
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.vm_moves.methods import METHODS

COMPATIBLE = Effect("none", "The processors are compatible, so the VMs move while they run.")
UNTIL_FIRST_MOVE = Effect(
    "none",
    "The VMs move while they run if the new processors accept them, which the first move "
    "shows. Otherwise, each needs a short shutdown to turn on compatibility mode, or moves while "
    "it is off if its guest cannot use that mode.",
)
MOVABLE_VMS = Confirmation(
    "movable-vms",
    "Every VM that moves while it runs has no shared or pass-through disk, and passes "
    "Hyper-V's compatibility check for the new servers.",
    "Check each VM with Get-VMHardDiskDrive and Compare-VM.",
)


def wave_effect(old: Plan, new: Plan, wave: MoveVms) -> Effect:
    """``old`` and ``new`` are the clusters with all of their VMs."""
    if wave.cause and wave.has_guessed_vms:
        return Effect("some", STOP_REASONS[wave.cause], wave.vms)
    if wave.cause:
        return stopping(old, wave.vms, STOP_REASONS[wave.cause])
    if missing := tuple(missing_for_live_move(old, new)):
        return undecided("The plan does not show whether the VMs can move while they run.", missing)
    if may_lack_features(old, new):
        return UNTIL_FIRST_MOVE
    if assumes_processors(old, new):
        return Effect(
            "none",
            "The VMs move while they run, provided that the new processors are from the same "
            "vendor and no older.",
        )
    return COMPATIBLE


def wave_risk(wave: MoveVms) -> str:
    if not wave.needs_shutdown:
        return (
            "While a VM moves, it is not a clustered role, so it would not restart after a node "
            "failure."
        )
    if "instant_recovery" in wave.methods:
        return METHODS["instant_recovery"].warning
    if wave.volumes:
        return "A LUN that both clusters can access, or that is formatted, loses its data."
    return ""


def move_confirmations(
    old: Plan, new: Plan, waves: Sequence[MoveVms], retirement: RetireCluster
) -> Iterator[Confirmation]:
    if not all(wave.needs_shutdown for wave in waves):
        yield MOVABLE_VMS
        if assumes_processors(old, new):
            statement = (
                "The new processors are from the same vendor, and of the same or a newer "
                "generation."
            )
            yield Confirmation("processors", statement, "Compare the models before you order.")
    if not waves[0].recreates:
        yield from vm_versions(old, new.oldest_version)
    if volumes := [volume.name for wave in waves for volume, _ in wave.volumes]:
        yield Confirmation(
            "handed-over-volumes",
            f"The tasks cover every VM with files on {join_names(volumes)}, and no volume that is "
            "handed over uses ReFS.",
            "Check the paths of each VM's files, and each volume's file system.",
        )
    yield from _dropped_vms(old, new)
    retired = [array.name for array in retirement.arrays]
    retired += [switch.name for switch in retirement.switches]
    if retired:
        yield Confirmation(
            "retired-devices",
            f"No guest OS or other device depends on {join_names(retired)}.",
            "List the connected hosts and the ports that have a link.",
        )


def _dropped_vms(old: Plan, new: Plan) -> Iterator[Confirmation]:
    for rows, names in guessed_vms(old, new):
        subject = f"row {rows[0]} stands" if len(rows) == 1 else f"rows {join_names(rows)} stand"
        yield Confirmation(
            f"same-vm:{rows[0]}",
            f"The planned {subject} for {describe_vms(old, names)}, which the waves move.",
            "In the option's VM list, enter each row's name today, or mark it as new.",
        )
    vms = describe_vms(old, dropped_vms(old, new))
    if vms and new.work.retire_dropped_vms:
        yield Confirmation(
            "retired-vms",
            f"The client no longer needs {vms}, which will be deleted instead of moved.",
            "Have the client confirm each VM by name, in writing.",
        )
    elif vms:
        yield Confirmation(
            "dropped-vms",
            f"The new cluster can also hold {vms}, which the waves move but its sizing omits.",
            "Check its memory and volumes. To retire them instead, save any edit of this option, "
            "or set work.retire_dropped_vms in the plan file.",
        )

"""Determines what happens to the VMs while their virtual disks move."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.plan_field import PlanField
from planner.engine.change_plan.effects.effect import Effect, stopping
from planner.engine.change_plan.effects.node_effects import overfills_pool
from planner.engine.change_plan.effects.vm_files import immovable_vms
from planner.engine.change_plan.operations.lun_replacement import lun_shortfall, replacement_lun
from planner.engine.change_plan.work import MoveStorage
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names


def move_effect(today: Plan, cluster: Plan, work: MoveStorage) -> Effect:
    effect = _shutdown_effect(cluster, work)
    doubt = lun_shortfall(today, cluster, work) or _doubt(cluster, work)
    if not doubt or effect.downtime == "all":
        return effect
    outcome = f"{effect.outcome} {doubt}" if effect.stopped_vms else doubt
    missing = _missing_locations(cluster) if work.unlocated_vms or not cluster.vms else ()
    return replace(effect, downtime="unknown", outcome=outcome, missing_values=tuple(missing))


def _missing_locations(cluster: Plan) -> Iterator[PlanField]:
    if not cluster.vms:
        yield "", "vms"
    for vm in cluster.vms:
        if not vm.disks:
            yield path("vms", vm.name), "disks"
        for disk in vm.disks:
            if not disk.volume:
                yield path("vms", vm.name, "disks", disk.name), "volume"


def _shutdown_effect(cluster: Plan, work: MoveStorage) -> Effect:
    if not at_least(cluster.oldest_version, "2012"):
        why = "Storage live migration needs Windows Server 2012 or later."
        return stopping(cluster, (*work.unlocated_vms, *(move.vm for move in work.moves)), why)
    if immovable := immovable_vms(cluster, work.moves):
        why = "A pass-through or shared disk can be copied only while its VMs are off."
        return stopping(cluster, immovable, why)
    return Effect("none", "Storage live migration moves the disks while the VMs run.")


def _doubt(cluster: Plan, work: MoveStorage) -> str:
    volumes = (*cluster.storage.volumes, *work.new_volumes)
    with_both = replace(cluster, storage=replace(cluster.storage, volumes=volumes))
    if work.new_volumes and overfills_pool(with_both):
        names = join_names(volume.name for volume in work.new_volumes)
        return f"The storage pool cannot hold {names} beside the old volumes. Add drives first."
    if work.unlocated_vms or not cluster.vms:
        return "The plan does not say where the disks of every VM are stored."
    guests = [vm.name for vm in cluster.vms if vm.has_virtual_hba]
    if guests and not replacement_lun(work) and any(volume.array for volume in work.new_volumes):
        return f"The virtual Fibre Channel LUNs of {join_names(guests)} need their own migration."
    return ""

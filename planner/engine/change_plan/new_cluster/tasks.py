"""Lists the tasks that replace a cluster with a new one.

Until the retirement, each task's states are the old cluster with the VMs that it still runs.
``states.clusters_after`` adds the new one.
"""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.analysis.new_cluster import clashes
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.recovery import replicated_vms
from planner.engine.analysis.unnamed_vms import unnamed_vms
from planner.engine.change_plan.confirmations import (
    array_speeds,
    routine_assumptions,
    vendor_support,
)
from planner.engine.change_plan.effects.domain_outages import any_wave_stops_domain
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.simulation import manual_effect, update_effect
from planner.engine.change_plan.effects.states import edited
from planner.engine.change_plan.effects.vm_versions import version_update
from planner.engine.change_plan.model import ChangePlan, NewCluster, Task
from planner.engine.change_plan.new_cluster.capacity import NewMemory
from planner.engine.change_plan.new_cluster.controllers import except_controllers
from planner.engine.change_plan.new_cluster.dropped_vms import retired_vms
from planner.engine.change_plan.new_cluster.effects import (
    move_confirmations,
    wave_effect,
    wave_risk,
)
from planner.engine.change_plan.new_cluster.fixed_waves import planned_waves
from planner.engine.change_plan.new_cluster.handovers import with_space_to_avoid_outage
from planner.engine.change_plan.new_cluster.inherited_guesses import network_confirmations
from planner.engine.change_plan.new_cluster.methods import may_lack_features
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.states import (
    old_cluster,
    running_only,
    with_switches,
    without_volumes,
)
from planner.engine.change_plan.new_cluster.volumes import ReusedVolumes, reused_volumes
from planner.engine.change_plan.new_cluster.waves import in_own_order
from planner.engine.change_plan.new_cluster.wording import PILOT_REASON
from planner.engine.change_plan.operations.backlog import Backlog, cluster_name, device_name
from planner.engine.change_plan.operations.from_differences import add_domain_controllers
from planner.engine.change_plan.operations.leftover_data import other_data_gib
from planner.engine.change_plan.operations.replication import AddReplicaBroker, ended_replication
from planner.engine.change_plan.operations.routines import ExpandArray, Routine, SplitStack
from planner.engine.change_plan.operations.temporary_vlans import temporary_vlans
from planner.engine.change_plan.shared_cabling import recabled, recabling_effect, shared_cabling
from planner.engine.change_plan.shared_space import shortfalls, with_interim_volumes
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.change_plan.task_list import TaskList, tpm_vms
from planner.engine.change_plan.work import (
    AddTemporaryController,
    BuildCluster,
    ExtendVolumes,
    InstallArray,
    InstallSwitches,
    Prepare,
    RetireCluster,
    VolumeChange,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.core.workload.backup import sells_backup
from planner.engine.schema import Volume

UNDISTURBED = Effect("none", "Nothing that the old cluster uses is unplugged or turned off.")
EMPTIED = Effect("none", "All VMs that are kept run on the new cluster by now.")


def beside_old_cluster(plan: Plan, today: Plan, start: StartingPoint, reason: str) -> ChangePlan:
    old, new = old_cluster(start), without_baseline(plan)
    volumes = reused_volumes(old, new)
    interim = with_interim_volumes(old, new, volumes.kept)
    built = without_volumes(interim, volumes.handed_over)
    building = BuildCluster(built, volumes.clashing, volumes.shares, volumes.handed_over)
    building = replace(building, sets_up_backup=sells_backup(plan))
    waves = planned_waves(plan)
    retirement = _retirement(old, new, volumes)

    schedule = TaskList(today)
    schedule.add(Prepare(tpm_vms(today), start.labels, checks_vms=True), old)
    _add_shared_work(schedule, Backlog(replace(start, cluster=old), new))
    _add_equipment(schedule, new)
    schedule.add(building, schedule.cluster, UNDISTURBED, cluster_name(new))
    if replicated_vms(new):
        broker = AddReplicaBroker((), cluster_name(new), old, waves[0].recreates)
        schedule.add(
            broker, schedule.cluster, manual_effect(old, broker), broker.subject, key=broker.kind
        )
    wave_tasks = _wave_tasks(schedule.cluster, new, in_own_order(waves, new.work.order))
    if any_wave_stops_domain(wave_tasks):
        schedule.add(AddTemporaryController(), schedule.cluster, UNDISTURBED, cluster_name(new))
    update = version_update(old, old.oldest_version, new.oldest_version)
    if update and not waves[0].recreates:
        schedule.add(update, schedule.cluster, update_effect(old, update))
    schedule.extend(with_space_to_avoid_outage(wave_tasks, old, new, volumes))
    schedule.add(retirement, interim, EMPTIED, cluster_name(old))
    _add_extension(schedule, new)

    recablings = {task.number: task.after for task in schedule.tasks if task.kind == "cable_array"}
    return ChangePlan(
        tasks=tuple(schedule.tasks),
        suggested_order=tuple(wave.key for wave in waves),
        temporary_vlans=temporary_vlans(old, new, recablings),
        confirmations=(
            *network_confirmations(plan),
            *array_speeds(old, new),
            *move_confirmations(old, new, waves, retirement),
            *routine_assumptions(schedule.tasks),
            *ended_replication(old, new),
            *vendor_support(old, schedule.tasks),
        ),
        new_cluster=NewCluster(
            reason,
            conflicts=tuple(clash.message for clash in clashes(plan)),
            shortfalls=tuple(shortfalls(old, interim, volumes.kept)),
            may_lack_features=may_lack_features(old, new),
        ),
    )


def _add_shared_work(schedule: TaskList, backlog: Backlog) -> None:
    """Add the planned work on the domain, the arrays and the switches that both clusters use."""
    add_domain_controllers(backlog)
    changes = backlog.left("storage/arrays", "switches")
    for device, group in by_key((device_name(change), change) for change in changes).items():
        for routine in (ExpandArray, SplitStack):
            backlog.add_routine(routine, group, device)
    for operation in backlog.operations:
        work, cluster = operation.work, schedule.cluster
        effect = manual_effect(cluster, work) if isinstance(work, Routine) else UNDISTURBED
        schedule.add(work, edited(cluster, operation.edits), effect, operation.subject)


def _add_equipment(schedule: TaskList, new: Plan) -> None:
    old = schedule.cluster
    switches = tuple(
        switch for key, switch in new.switch_by_name.items() if key not in old.switch_by_name
    )
    if switches:
        after = with_switches(old, switches)
        schedule.add(InstallSwitches(switches), after, UNDISTURBED, switches[0].name)
    for array in physical_arrays(new):
        if array.name.casefold() not in old.array_by_name:
            work = InstallArray(array, is_file_server=new.type_of(array) == "smb")
            schedule.add(work, schedule.cluster, UNDISTURBED, array.name)
    for cabling in shared_cabling(old, new):
        after = recabled(schedule.cluster, new, cabling)
        schedule.add(cabling, after, recabling_effect(old, cabling), cabling.array)


def _wave_tasks(old: Plan, new: Plan, waves: Sequence[MoveVms]) -> list[Task]:
    schedule = TaskList(old)
    remaining = set(vm_instances(old))
    handed_over: list[Volume] = []
    memory = NewMemory(old, new)
    for wave in waves:
        retired = retired_vms(old, new) if wave.volumes and not handed_over else ()
        remaining.difference_update(wave.vms, retired)
        handed_over += [volume for volume, _ in wave.volumes]
        after = without_volumes(running_only(old, remaining), handed_over)
        reason = PILOT_REASON if wave.is_pilot else ""
        has_unnamed_vms = any(name in unnamed_vms(old) for name in wave.vms)
        work = replace(wave, has_unnamed_vms=has_unnamed_vms, retired_vms=retired)
        effect = memory.receive(wave, wave_effect(old, new, wave))
        schedule.add(work, after, effect, cluster_name(new), reason, wave.key)
        # Unlike other risks, that of a live move affects one VM at a time, and needs no window.
        task = schedule.tasks[-1]
        way_back = except_controllers(old, wave, task.way_back)
        schedule.tasks[-1] = replace(task, risk=wave_risk(wave) or task.risk, way_back=way_back)
    return schedule.tasks


def _add_extension(schedule: TaskList, new: Plan) -> None:
    """Give the volumes that had to start small their planned size."""
    pairs = map(VolumeChange, schedule.cluster.storage.volumes, new.storage.volumes, strict=False)
    if extended := tuple(pair for pair in pairs if pair.old != pair.new):
        reason = "The planned sizes fit on the array only once the old volumes are deleted."
        schedule.add(ExtendVolumes(extended), new, reason=reason)


def _retirement(old: Plan, new: Plan, volumes: ReusedVolumes) -> RetireCluster:
    kept = {volume.name.casefold() for volume in volumes.kept}
    return RetireCluster(
        name=old.cluster.name or "",
        nodes=old.nodes,
        other_data_gib=tuple(other_data_gib(old, new)),
        vms=() if volumes.handed_over else retired_vms(old, new),
        arrays=tuple(
            array
            for array in physical_arrays(old)
            if array.name.casefold() not in new.array_by_name
        ),
        switches=tuple(
            switch for key, switch in old.switch_by_name.items() if key not in new.switch_by_name
        ),
        volumes=tuple(volume for key, volume in old.volume_by_name.items() if key not in kept),
    )

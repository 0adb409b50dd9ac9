"""Lists the tasks of a migration from VMware or from standalone Hyper-V hosts.

The hosts are not a cluster that a plan describes, so the state before and after every task is the
planned cluster. These tasks must therefore never be passed to ``change_steps``.
"""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import unnamed_vms
from planner.engine.change_plan.effects.domain_outages import any_wave_stops_domain
from planner.engine.change_plan.kept_hosts.effects import order_assumptions
from planner.engine.change_plan.kept_hosts.obstacles import obstacles
from planner.engine.change_plan.kept_hosts.refusals import remedies
from planner.engine.change_plan.kept_hosts.site_checks import site_checks
from planner.engine.change_plan.kept_hosts.tasks import TurnTasks
from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.change_plan.model import ChangePlan, NewCluster, Task
from planner.engine.change_plan.new_cluster.capacity import NewMemory, has_known_memory, with_room
from planner.engine.change_plan.new_cluster.effects import wave_risk
from planner.engine.change_plan.new_cluster.fixed_waves import planned_waves
from planner.engine.change_plan.new_cluster.host_effects import (
    EMPTIED,
    UNDISTURBED,
    host_confirmations,
    host_wave_effect,
)
from planner.engine.change_plan.new_cluster.host_wording import wave_title, worded_for_hosts
from planner.engine.change_plan.new_cluster.methods import may_lack_features
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_remarks import wave_remarks
from planner.engine.change_plan.new_cluster.waves import in_own_order
from planner.engine.change_plan.new_cluster.wording import PILOT_REASON
from planner.engine.change_plan.task_list import TaskList
from planner.engine.change_plan.work import (
    AddTemporaryController,
    BuildCluster,
    InstallArray,
    InstallSwitches,
    PrepareMigration,
    RetireHosts,
)
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.workload.vm_origins import has_only_physical
from planner.engine.vm_moves.appliances import retired_appliances
from planner.engine.vm_moves.choices import Platform, choices_of, rollback_days, source_platform
from planner.engine.vm_moves.obstacles import ASK, OBSTACLES

ORIGINS: dict[Platform, str] = {
    "vmware": "VMware",
    "hyper_v": "the existing Hyper-V hosts",
    "other": "the existing hosts",
}


def from_hosts(plan: Plan) -> ChangePlan:
    if reasons := obstacles(plan):
        return ChangePlan(obstacles=reasons)
    return _in_turns(plan) if kept_hosts(plan) else _beside_hosts(plan)


def _beside_hosts(plan: Plan) -> ChangePlan:
    waves = planned_waves(plan)
    schedule = _first_tasks(plan, waves)
    build = BuildCluster(plan, setup_hours=choices_of(plan).setup_hours or 0)
    schedule.add(build, plan, UNDISTURBED, key=build.kind)
    wave_tasks = _wave_tasks(plan, in_own_order(waves, plan.work.order))
    if any_wave_stops_domain(wave_tasks):
        schedule.add(AddTemporaryController(), plan, UNDISTURBED, key=AddTemporaryController.kind)
    schedule.extend(wave_tasks)
    retirement = _retirement(plan, waves)
    schedule.add(retirement, plan, EMPTIED, retirement.name, key=retirement.kind)
    return _migration(plan, schedule, waves)


def _in_turns(plan: Plan) -> ChangePlan:
    turns = planned_turns(plan)
    if turns.course is None:
        return ChangePlan(obstacles=(f"{turns.obstacle} {remedies(plan)}".strip(),))
    waves = [turn.work for turn in turns.course.turns if isinstance(turn.work, MoveVms)]
    schedule = _first_tasks(plan, waves)
    TurnTasks(schedule, turns.course, _wave_tasks(plan, waves)).add_all(_retirement(plan, waves))
    change = _migration(plan, schedule, waves)
    assumptions = (*order_assumptions(turns.course.site), *site_checks(plan, change))
    return replace(
        change,
        suggested_order=turns.suggested_order,
        order_refusal=turns.order_refusal,
        order_adds_downtime=turns.order_adds_downtime,
        confirmations=(*change.confirmations, *assumptions),
    )


def _migration(plan: Plan, schedule: TaskList, waves: Sequence[MoveVms]) -> ChangePlan:
    return ChangePlan(
        tasks=tuple(map(worded_for_hosts, schedule.tasks)),
        suggested_order=tuple(wave.key for wave in waves),
        confirmations=tuple(host_confirmations(plan, waves)),
        new_cluster=NewCluster(
            f"The VMs move from {_origin(plan)} to a new cluster.",
            may_lack_features=may_lack_features(None, plan),
        ),
    )


def _first_tasks(plan: Plan, waves: Sequence[MoveVms]) -> TaskList:
    schedule = TaskList(plan)
    schedule.add(_preparation(waves), plan, UNDISTURBED, key=PrepareMigration.kind)
    _add_equipment(schedule, plan)
    return schedule


def _preparation(waves: Sequence[MoveVms]) -> PrepareMigration:
    members = [member for wave in waves for member in wave.members]
    names = [vm.name for vm in members if any(OBSTACLES[key].level is not ASK for key in vm.issues)]
    return PrepareMigration(checks_vms=True, vms_to_remediate=tuple(names))


def build_minutes(plan: Plan) -> int:
    """Return the time to install the purchased equipment, and to build and test all nodes."""
    schedule = TaskList(plan)
    _add_equipment(schedule, plan)
    schedule.add(BuildCluster(plan), plan, UNDISTURBED, key=BuildCluster.kind)
    return sum(task.minutes for task in schedule.tasks)


def _add_equipment(schedule: TaskList, plan: Plan) -> None:
    if switches := tuple(switch for switch in plan.switches if not switch.owned):
        schedule.add(
            InstallSwitches(switches), plan, UNDISTURBED, switches[0].name, key=InstallSwitches.kind
        )
    for number, array in enumerate(physical_arrays(plan), start=1):
        if not array.owned:
            work = InstallArray(array, is_file_server=plan.type_of(array) == "smb")
            schedule.add(work, plan, UNDISTURBED, array.name, key=f"{work.kind}.array-{number}")


def _wave_tasks(plan: Plan, waves: Sequence[MoveVms]) -> list[Task]:
    schedule = TaskList(plan)
    memory = NewMemory(plan, plan) if has_known_memory(plan) else None
    for number, wave in enumerate(with_room(plan, waves), start=1):
        work = replace(
            wave,
            title=wave_title(plan, wave, number),
            remarks=tuple(wave_remarks(plan, wave)),
            has_unnamed_vms=any(name in unnamed_vms(plan) for name in wave.vms),
        )
        effect = host_wave_effect(plan, wave)
        if memory:
            effect = memory.receive(wave, effect)
        reason = PILOT_REASON if wave.is_pilot else ""
        if wave.moves_last and 1 < number == len(waves):
            reason = "This wave comes last, because the earlier ones may need its VMs."
        schedule.add(work, plan, effect, reason=reason, key=wave.key)
        # A wave that is only assumed to be live is scheduled as live too.
        needs_window = effect.downtime in ("some", "all")
        schedule.tasks[-1] = replace(
            schedule.tasks[-1], risk=wave_risk(wave), needs_window=needs_window
        )
    return schedule.tasks


def _origin(plan: Plan) -> str:
    return "the physical servers" if has_only_physical(plan) else ORIGINS[source_platform(plan)]


def _retirement(plan: Plan, waves: Sequence[MoveVms]) -> RetireHosts:
    return RetireHosts(
        name=_origin(plan),
        nodes=(),
        vms=tuple(retired_appliances(plan)),
        hosts=tuple(host.name for host in choices_of(plan).hosts),
        rollback_days=rollback_days(plan),
        has_source_vms=any(wave.keeps_source for wave in waves),
    )

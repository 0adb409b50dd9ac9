"""Assembles the change plan of a plan."""

from collections.abc import Mapping
from dataclasses import replace

from planner.engine.analysis.new_cluster import (
    NEEDS_NEW_CLUSTER,
    SEPARATE_STORAGE,
    new_cluster_reason,
)
from planner.engine.change_plan import feasibility
from planner.engine.change_plan.approaches import Course, best_course
from planner.engine.change_plan.confirmations import (
    confirmations,
    free_fibers,
    free_ports,
)
from planner.engine.change_plan.edits.keys import RENAME, TaskKeys
from planner.engine.change_plan.edits.own_edits import with_own_edits
from planner.engine.change_plan.edits.own_order import (
    USES_NEW_NAMES,
    adds_downtime,
    misplaced_task,
    permitted_order,
    rearranged,
)
from planner.engine.change_plan.effects.array_claims import drains_for_claim
from planner.engine.change_plan.effects.domain_outages import with_domain_outages
from planner.engine.change_plan.effects.iscsi_reach import iscsi_obstacle
from planner.engine.change_plan.effects.simulation import NO_PROCEDURE
from planner.engine.change_plan.effects.states import Done, Operation
from planner.engine.change_plan.effects.storage_effects import single_path_arrays
from planner.engine.change_plan.explanations import (
    DRAINS,
    reason_for_place,
    with_path_risk,
)
from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.new_cluster.from_hosts import from_hosts
from planner.engine.change_plan.new_cluster.tasks import beside_old_cluster
from planner.engine.change_plan.operations.leftover_data import leftover_confirmations
from planner.engine.change_plan.operations.repairs import needs_repairs, with_repairs
from planner.engine.change_plan.operations.temporary_vlans import temporary_vlans
from planner.engine.change_plan.operations.urgent_work import adds_missing_witness, is_urgent
from planner.engine.change_plan.operations.validation import final_validation, full_validation
from planner.engine.change_plan.operations.vmm import vmm_confirmations
from planner.engine.change_plan.prerequisites import NoSpareError
from planner.engine.change_plan.schedule.windows import dated
from planner.engine.change_plan.starting_point import StartingPoint, as_change, starting_point
from planner.engine.change_plan.task_list import TaskList, tpm_vms
from planner.engine.change_plan.work import Manual, Prepare
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.core.running.health import without_health
from planner.engine.core.text.formatting import join_names
from planner.engine.offers.purchases import purchases


@once_per_plan
def change_plan(plan: Plan) -> ChangePlan:
    """Return the tasks of a change, of ``cluster.upgrade_from``, or of a migration."""
    plan = as_change(plan)
    if plan.baseline:
        change = _from_healthy_cluster(plan, without_health(plan.baseline))
    elif plan.moves_from_hosts:
        change = _with_own_work(plan, from_hosts(plan))
    else:
        return ChangePlan()
    return dated(with_domain_outages(change), plan)


def _from_healthy_cluster(plan: Plan, today: Plan) -> ChangePlan:
    if not today.nodes or not plan.nodes:
        cluster = "planned" if today.nodes else "running"
        return ChangePlan(obstacles=(f"The {cluster} cluster has no nodes. Add them first.",))
    start, target = starting_point(plan), without_baseline(plan)
    reason = new_cluster_reason(plan)
    blockers = feasibility.introduced_blockers(start.cluster, plan)
    if reason and (kept := feasibility.kept_servers(start, target)):
        obstacle = f"{reason} Plan new servers for it, since the VMs still need {join_names(kept)}."
        return ChangePlan(blockers=blockers, obstacles=(obstacle,))
    if blockers:
        return ChangePlan(blockers=blockers)
    if obstacle := iscsi_obstacle(start.cluster, target):
        return ChangePlan(obstacles=(obstacle,))
    if reason:
        return _with_common_checks(plan, _with_new_cluster(plan, today, start, reason))
    try:
        course = best_course(start, target)
    except NoSpareError as error:
        return ChangePlan(obstacles=(str(error),))
    if dead_end := course.dead_end:
        if dead_end.lost_connection and feasibility.replaces_everything(start, target):
            reason = NEEDS_NEW_CLUSTER.format(SEPARATE_STORAGE)
            return _with_common_checks(plan, _with_new_cluster(plan, today, start, reason))
        return ChangePlan(obstacles=(dead_end.obstacle,))
    if not (course.order or start.renames or needs_repairs(plan.baseline or today)):
        return ChangePlan()
    return _with_common_checks(plan, _in_running_cluster(plan, today, start, target, course))


def _with_common_checks(plan: Plan, change: ChangePlan) -> ChangePlan:
    if change.is_blocked:
        return change
    return replace(
        change,
        confirmations=(
            *change.confirmations,
            *free_ports(plan),
            *free_fibers(plan, change.tasks),
            *leftover_confirmations(change),
            *vmm_confirmations(change),
        ),
    )


def _with_new_cluster(plan: Plan, today: Plan, start: StartingPoint, reason: str) -> ChangePlan:
    change = with_repairs(plan, beside_old_cluster(plan, today, start, reason))
    tasks = tuple(map(TaskKeys(start.cluster, plan).assign, change.tasks))
    return _with_own_work(plan, replace(change, tasks=tasks))


def _with_own_work(plan: Plan, change: ChangePlan) -> ChangePlan:
    """Apply the consultant's edits to the tasks around a new cluster, where only turns can move."""
    if change.is_blocked:
        return change
    tasks = change.tasks
    refusal = change.order_refusal or misplaced_task(tasks, plan.work.order)
    suggested = rearranged({task.key: task.key for task in tasks}, change.suggested_order)
    change = replace(change, suggested_order=tuple(suggested), order_refusal=refusal)
    return with_own_edits(change, plan.work)


def _in_running_cluster(
    plan: Plan, today: Plan, start: StartingPoint, target: Plan, course: Course
) -> ChangePlan:
    task_keys = TaskKeys(start.cluster, plan)
    keys = {
        operation: task_keys.take(operation.work, operation.subject)
        for operation in course.simulation.states.operations
    }
    order, refusal = permitted_order(course, keys, plan.work.order)
    change = _in_order(
        today, start, target, course, {keys[operation]: operation for operation in order}
    )
    suggested = {keys[operation]: operation for operation in course.order}
    if misplaced := misplaced_task(change.tasks, plan.work.order, movable=suggested):
        change, refusal = _in_order(today, start, target, course, suggested), misplaced
    suggested_order = rearranged({task.key: task.key for task in change.tasks}, list(suggested))
    if not start.new_servers and change.tasks[-1].needs_delivery and not purchases(plan):
        tasks = tuple(replace(task, needs_delivery=False) for task in change.tasks)
        change = replace(change, tasks=tasks)
    change = with_own_edits(with_repairs(plan, change), plan.work)
    changing = [task for task in change.calculated_tasks if task.kind not in ("repair", "prepare")]
    return replace(
        change,
        suggested_order=tuple(suggested_order),
        order_refusal=refusal,
        confirmations=confirmations(start.cluster, target, changing),
    )


def _in_order(
    today: Plan, start: StartingPoint, target: Plan, course: Course, order: Mapping[str, Operation]
) -> ChangePlan:
    simulation, states = course.simulation, course.simulation.states
    schedule = TaskList(today)
    moves_vms = any(
        operation.work.kind in ("add_node", *DRAINS) or drains_for_claim(today, operation.work)
        for operation in states.operations
    )
    preparation = Prepare(tpm_vms(today) if moves_vms else (), start.labels)
    schedule.add(preparation, today if start.renames else states.start, key=preparation.kind)
    if start.renames:
        subject = start.renames[0].new if len(start.renames) == 1 else ""
        reason = USES_NEW_NAMES if states.operations else ""
        schedule.add(Manual(start.renames), states.start, NO_PROCEDURE, subject, reason, RENAME)

    preparation_count = len(schedule.tasks)
    done: Done = frozenset()
    for index, (key, operation) in enumerate(order.items()):
        effect = simulation.effect(done, operation)
        is_as_suggested = course.order[index] is operation and done == set(course.order[:index])
        reason = reason_for_place(simulation, done, operation) if is_as_suggested else ""
        done |= {operation}
        schedule.add(operation.work, states.after(done), effect, operation.subject, reason, key)
        if is_urgent(states, operation) or adds_missing_witness(operation):
            schedule.tasks[-1] = replace(schedule.tasks[-1], is_urgent=True)

    work_tasks = schedule.tasks[preparation_count:]
    vlans = temporary_vlans(start.cluster, target, {task.number: task.after for task in work_tasks})
    tests = final_validation(target, work_tasks, removes_vlans=bool(vlans))
    schedule.add(tests, target, key=tests.kind)
    if validation := full_validation(target, work_tasks):
        work, effect = validation
        schedule.add(work, target, effect, key=work.kind)
    known = {name for plan in (today, states.start, target) for name in single_path_arrays(plan)}
    tasks = tuple(with_path_risk(task, known) for task in schedule.tasks)
    return ChangePlan(
        tasks=tasks,
        temporary_vlans=vlans,
        order_adds_downtime=adds_downtime(course, list(order.values())),
    )

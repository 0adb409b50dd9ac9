"""Selects the procedure and the rollback for each kind of task."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from typing import Any

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.replication import AddReplicaBroker
from planner.engine.change_plan.operations.routines import MoveDomain
from planner.engine.change_plan.work import (
    AddNode,
    CableArray,
    InstallArray,
    InstallSwitches,
    Kind,
    Reconnect,
    RemoveNode,
    RetireCluster,
    SetWitness,
    UpgradeWindows,
    VisitNode,
)
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.handover import hand_over_change
from planner.engine.documents.build_steps.migration.beside_cluster import printed_plan
from planner.engine.documents.build_steps.migration.move import last_steps
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.networks.temporary_vlans import allow_temporary_vlans
from planner.engine.documents.change_steps import (
    arrays,
    domain_move,
    membership,
    new_cluster,
    node_visit,
    reconnection,
    replication,
    routines,
    settings,
    switches,
    validation,
    volumes,
    witness,
)
from planner.engine.documents.change_steps.blanks import with_guesses
from planner.engine.documents.change_steps.domain_controllers import (
    add_domain_controller,
)
from planner.engine.documents.change_steps.draining import start_vms, stop_vms
from planner.engine.documents.change_steps.drive_retirement import restore_drives
from planner.engine.documents.change_steps.load_balancing import pausing_task, with_balancing_paused
from planner.engine.documents.change_steps.preparation import prepare
from planner.engine.documents.change_steps.repairs import repair
from planner.engine.documents.change_steps.retirement import retire_cluster
from planner.engine.documents.change_steps.storage_migration import move_storage, with_real_vm_path
from planner.engine.documents.change_steps.transition import Transition
from planner.engine.schema import Node

# Each procedure takes the task's transition and its work. The build plan has the steps for a new
# cluster.
PROCEDURES: dict[Kind, Callable[[Transition, Any], Iterable[Step]] | None] = {
    "repair": repair,
    "prepare": prepare,
    "set_witness": witness.set_witness,
    "add_domain_controller": add_domain_controller,
    "add_switch": switches.add_switch,
    "remove_switch": switches.remove_switch,
    "cable_array": arrays.cable_array,
    "visit_node": node_visit.visit_node,
    "add_node": membership.add_node,
    "remove_node": membership.remove_node,
    "add_drives": volumes.add_drives,
    "add_volumes": volumes.add_volumes,
    "extend_volumes": volumes.extend_volumes,
    "add_array": arrays.add_array,
    "move_storage": move_storage,
    "remove_array": arrays.remove_array,
    "upgrade_windows": membership.upgrade_windows,
    "raise_functional_level": membership.raise_functional_level,
    "update_vm_versions": membership.update_vm_versions,
    "change_settings": settings.change_settings,
    "expand_array": routines.expand_array,
    "mirror_array": routines.mirror_array,
    "replace_drives": routines.replace_drives,
    "split_stack": routines.split_stack,
    "adjust_settings": routines.adjust_settings,
    "add_route": routines.add_route,
    "add_witness_site": routines.add_witness_site,
    "set_up_backup": routines.set_up_backup,
    "set_up_replica": replication.set_up_replica,
    "add_replica_broker": replication.add_replica_broker,
    "move_domain": domain_move.move_domain,
    "manual": settings.change_by_hand,
    "full_validation": validation.validate_fully,
    "validate": validation.validate,
    "build_cluster": None,
    "own": None,  # The consultant writes its instructions.
    "move_vms": new_cluster.move_vms,
    "install_switches": new_cluster.install_switches,
    "install_array": new_cluster.install_array,
    "retire_cluster": retire_cluster,
}


def procedure(plan: Plan, task: Task) -> Iterator[Step]:
    write = PROCEDURES[task.kind]
    if write is None:
        return
    change = transition(plan, task)
    if isinstance(task.work, MoveDomain):
        yield domain_move.prepare_move(change, task.work)
    if isinstance(task.work, Reconnect):
        yield reconnection.plan_outage(task.work)
        work: Iterable[Step] = reconnection.reconnect(change, task.work)
    else:
        work = write(change, task.work)
    if (first := pausing_task(change.overview)) and first.number == task.number:
        work = with_balancing_paused(work, change)
    vlans = [vlan for vlan in change.overview.temporary_vlans if vlan.first_task == task.number]
    steps = list(_with_downtime(task, change, work))
    position = len(steps) if task.kind == "add_switch" else 0  # the link must exist first
    steps[position:position] = allow_temporary_vlans(vlans)
    yield from steps
    if isinstance(task.work, RetireCluster):
        yield from last_steps(change.after, change.overview)
    elif _ends_change(change.overview, task):
        yield hand_over_change()


def _ends_change(overview: ChangePlan, task: Task) -> bool:
    """Return whether a task is the last standard one. A replacement ends with its retirement."""
    standard_tasks = [other for other in overview.tasks if other.kind != "own"]
    return not overview.new_cluster and task.key == standard_tasks[-1].key


def rollback(plan: Plan, task: Task) -> Iterator[Step]:
    if not task.is_reversible:
        return
    change = transition(plan, task).reversed()
    match task.work:
        case VisitNode() as visit:
            yield from _with_downtime(task, change, node_visit.visit_node(change, visit))
        case MoveVms() as wave:
            yield from new_cluster.move_back(change.reversed(), wave)
        case CableArray() as cabling:
            yield from _with_downtime(task, change, arrays.restore_array(change, cabling))
        case AddNode(node=node, predecessor=predecessor):
            if predecessor:
                yield restore_drives(change, predecessor)
            yield from membership.remove_node(change, RemoveNode(node))
        case SetWitness(retired_volume=None, old=old) if old.type:
            yield witness.configure_witness(change)


def _with_downtime(task: Task, change: Transition, steps: Iterable[Step]) -> tuple[Step, ...]:
    work = tuple(steps)
    if task.kind == "move_vms":  # A wave stops its VMs on one cluster, and starts them on another.
        return work
    if not work or not task.stops_vms:
        return work
    return stop_vms(change, task), *work, start_vms(change)


def transition(plan: Plan, task: Task) -> Transition:
    if isinstance(
        task.work, InstallSwitches | InstallArray | AddReplicaBroker | MoveVms | RetireCluster
    ):
        old = with_guesses(task.before, plan)
        return Transition(old, printed_plan(plan), task.subject, change_plan(plan))
    earlier = change_plan(plan).tasks[: task.number - 1]
    before = with_real_vm_path(task.before, earlier)
    after = with_real_vm_path(task.after, (*earlier, task))
    match task.work:
        case VisitNode() as visit:
            before = _as_seen_from(visit.old, visit.old_setup, before)
            after = _as_seen_from(visit.new, visit.new_setup, after)
        case AddNode(node=node, setup=setup):
            after = _as_seen_from(node, setup, after)
        case UpgradeWindows(node=node, setup=setup, new=version):
            after = _as_seen_from(replace(node, windows_server=version), setup, after)
    return Transition(
        with_guesses(before, plan),
        with_guesses(after, plan),
        task.subject,
        change_plan(plan),
        receives_stopped_vms=task.kind == "visit_node" and task.downtime == "some",
    )


def _as_seen_from(node: Node, setup: Plan, state: Plan) -> Plan:
    """Return a state with one node's own teams and settings, which a plan has only once."""
    return replace(
        state,
        nodes=tuple(node if other.name == node.name else other for other in state.nodes),
        networks=tuple((state.network_by_name | setup.network_by_name).values()),
        teams=setup.teams,
        virtual_switches=setup.virtual_switches,
        host=replace(setup.host, vm_path=state.host.vm_path),
        storage=replace(state.storage, mpio=setup.storage.mpio),
    )

"""The steps that move VMs from standalone hosts with Hyper-V's own tools, for all waves.

Each step passes over the VMs that have already left their host. While something is unknown about a
host, the steps that its VMs may need instead are optional.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.old_hosts import hosts_of, missing_answers
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import placeholder
from planner.engine.documents.build_steps.migration.waves import (
    arrival,
    attached_disks,
    records,
    transfer,
)
from planner.engine.documents.build_steps.migration.waves.methods import (
    transfer_steps,
    uses_move_vm,
)
from planner.engine.documents.build_steps.migration.waves.rollback import RESUME_BACKUPS
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.model import DESK, Step, once
from planner.engine.documents.content.steps import Caution, Instruction

ROLL_BACK = "return-to-hosts"


def route_from_hosts(plan: Plan) -> Route:
    return Route(None, plan, placeholder("wave"))


def planned_steps(plan: Plan, wave: MoveVms) -> Iterator[Step]:
    """Yield the steps that one wave follows if the plan's assumptions hold."""
    route = route_from_hosts(plan)
    if route.has_cmdlets:
        yield _record(route, with_hardware=wave.recreates)
        yield from transfer_steps(route, wave)
        yield arrival.add_roles(route)
    if not route.has_cmdlets or _has_2008r2_host(plan, wave):
        yield _by_hand(route)
    yield arrival.accept(are_recreated=wave.recreates)


def shared_steps(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[Step]:
    route = route_from_hosts(plan)
    planned = {step.key for wave in waves for step in planned_steps(plan, wave)}
    conditions = dict(_fallbacks(route)) if route.has_cmdlets else {}
    may_recreate = arrival.recreate(route).key in (*planned, *conditions)
    for step in _all_steps(route, waves, may_recreate=may_recreate):
        if step.key in planned:
            yield step
        elif step.key in conditions:
            condition = conditions[step.key]
            body = (f"Do this only {condition}.", *step.body) if condition else step.body
            yield replace(step, optional=True, body=body)
    may_copy = may_recreate or transfer.export(route).key in (*planned, *conditions)
    yield _roll_back(route, may_move=any(map(uses_move_vm, waves)), may_copy=may_copy)


def offline_keys(steps: Sequence[Step]) -> tuple[str, ...]:
    """Return the keys of the shared steps that concern only VMs that are shut down."""
    keys = [step.key for step in steps]
    if transfer.SHUT_DOWN not in keys:
        return ()
    return tuple(keys[keys.index(transfer.SHUT_DOWN) : keys.index(arrival.ADD_ROLES)])


def _shut_down(route: Route, waves: Sequence[MoveVms]) -> Step:
    if all(wave.needs_shutdown for wave in waves):
        return transfer.shut_down(route)
    advice = (
        "In a live wave, do this only for VMs that could not be live migrated. Once they are off "
        "and any shared disks are detached, repeat the previous step."
    )
    if any(wave.needs_shutdown for wave in waves):
        advice += " In a wave with planned downtime, name all of its VMs."
    return transfer.shut_down_named(route, advice)


def _all_steps(route: Route, waves: Sequence[MoveVms], *, may_recreate: bool) -> Iterator[Step]:
    if route.has_cmdlets:
        yield _record(route, with_hardware=may_recreate)
        yield transfer.migrate(route, is_live=True)
        yield _shut_down(route, waves)
        yield attached_disks.detach(route)
        yield transfer.migrate(route, is_live=False)
        yield transfer.export(route)
        yield arrival.register(route)
        yield transfer.copy_disks(route)
        yield arrival.recreate(route)
        yield attached_disks.attach(route)
        yield arrival.add_roles(route)
    yield _by_hand(route)
    yield arrival.accept(are_recreated=may_recreate)


def _fallbacks(route: Route) -> Iterator[tuple[str, str]]:
    """Yield the key of each step that a wrong assumption would call for, and its condition."""
    plan = route.new
    missing = {answer for host in hosts_of(plan) for answer in missing_answers(plan, host)}
    yield transfer.SHUT_DOWN, ""
    if "domain" in missing:
        yield transfer.export(route).key, "if the host is not in a trusted domain"
        yield arrival.register(route).key, "after an export"
    if "version" in missing:
        yield (
            transfer.copy_disks(route).key,
            "if the new nodes cannot run the VMs' configuration version",
        )
        yield arrival.recreate(route).key, "after copying the disks"


def _record(route: Route, *, with_hardware: bool) -> Step:
    return records.record_wave(
        route,
        [{}],
        "The wave's own step lists the VMs of each destination. Run the script once for each. "
        "Give each wave a unique name, and use it in all of that wave's steps.",
        with_hardware=with_hardware,
    )


def _has_2008r2_host(plan: Plan, wave: MoveVms) -> bool:
    vms = (vm_instances(plan)[name].vm for name in wave.vms)
    return any(host.windows_server == "2008r2" for vm in vms for host in hosts_of(plan, vm))


def _by_hand(route: Route) -> Step:
    if not route.has_cmdlets:
        return arrival.recreate_by_hand()
    step = arrival.recreate_by_hand(
        "Use this step instead of the scripts for the VMs of any host with Windows Server 2008 "
        "R2, which has no Hyper-V cmdlets."
    )
    return replace(step, key="recreate-vms-by-hand", title="Move the VMs of older hosts manually")


def _roll_back(route: Route, *, may_move: bool, may_copy: bool) -> Step:
    how: list[Instruction] = []
    if may_move:
        how += [
            Caution("A VM that was moved has no copy on its source host, so never delete it."),
            "To return a moved VM, remove its role in Failover Cluster Manager. In Hyper-V "
            "Manager, select Move, and move it to its source host with all its files. If that host "
            "refuses its processor features, shut it down first.",
        ]
    if may_copy:
        how += [
            Caution(
                "The original of a copied VM lacks any newer data. Never start an outdated domain "
                "controller without the directory team."
            ),
            "To roll back a copied VM, shut down and delete the new VM, and start the original.",
            "Before you copy it again, delete its .copied file in the wave's folder."
            if route.has_cmdlets
            else "",
        ]
    return once(
        "Return a VM to its source host if it fails its tests",
        DESK,
        key=ROLL_BACK,
        how=(*how, RESUME_BACKUPS),
        expected="After a rollback, the VM runs only on its source host.",
        optional=True,
    )

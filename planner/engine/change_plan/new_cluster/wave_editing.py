"""Turns the consultant's choice of a wave's VMs and date into the plan's fixed waves."""

import datetime
from collections.abc import Collection, Mapping
from dataclasses import replace

from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.change_plan.new_cluster.fixed_waves import (
    all_as_fixed,
    edited_waves,
    planned_waves,
    vm_origin,
    wave_contents,
)
from planner.engine.change_plan.new_cluster.shared_disks import separated_vms, separation_message
from planner.engine.change_plan.new_cluster.wave_names import WAVE, numbered_names
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.schema import FixedWave

RELOAD = "Reload the page, and choose again."


class WaveEditError(Exception):
    """The message says why the waves cannot be changed like that, and what to do."""


def with_vms_moved(
    plan: Plan, targets: Mapping[str, str | None], started: Collection[str] = ()
) -> Plan:
    """Move VMs to the named waves, or to one new wave for None.

    This fixes all waves, since the others would otherwise be regrouped around the moved VMs.
    """
    homes = {vm: wave.name for wave in planned_waves(plan) for vm in wave.vms}
    if unknown := [vm for vm in targets if vm not in homes]:
        raise WaveEditError(f"No wave moves {join_names(unknown)}. {RELOAD}")
    waves = all_as_fixed(plan)
    new_name = next(numbered_names(WAVE, {*waves, *started, *edited_waves(plan.work)}))
    moved = {}
    for vm, target in targets.items():
        if target != homes[vm]:
            for name in filter(None, (homes[vm], target)):
                _check_open(plan, name, vm, started)
            moved[vm] = target or new_name
    if not moved:
        return plan
    for names in separated_vms(vm_origin(plan), homes | moved):
        if not moved.keys().isdisjoint(names):
            raise WaveEditError(separation_message(names))

    if new_name in moved.values():
        waves[new_name] = FixedWave(name=new_name)
    leaving = {vm.casefold() for vm in moved}
    for name, wave in waves.items():
        vms = {vm for vm in wave.vms if vm.casefold() not in leaving}
        vms.update(vm for vm, target in moved.items() if target == name)
        waves[name] = replace(wave, vms=tuple(natural_sorted(vms)))
    edited = replace(plan, work=replace(plan.work, waves=tuple(waves.values())))
    _check_turns(plan, edited)
    return edited


def _check_turns(plan: Plan, edited: Plan) -> None:
    if not kept_hosts(plan):
        return
    turns = planned_turns(edited)
    new_refusal = "" if planned_turns(plan).order_refusal else turns.order_refusal
    if reason := turns.obstacle or new_refusal:
        raise WaveEditError(f"The VMs cannot move in those waves. {reason} Choose another wave.")


def with_earliest_date(plan: Plan, name: str, day: datetime.date | None) -> Plan:
    """Set the day before which a wave does not start. This too fixes all waves."""
    _check_exists(plan, name)
    waves = all_as_fixed(plan)
    not_before = day.isoformat() if day else None
    if waves[name].not_before == not_before:
        return plan
    waves[name] = replace(waves[name], not_before=not_before, keeps_date=None)
    return replace(plan, work=replace(plan.work, waves=tuple(waves.values())))


def _check_exists(plan: Plan, name: str) -> None:
    if name not in wave_contents(plan):
        raise WaveEditError(f"The wave “{name}” no longer exists. {RELOAD}")


def _check_open(plan: Plan, name: str, vm: str, started: Collection[str]) -> None:
    _check_exists(plan, name)
    if name in started:
        raise WaveEditError(
            f"{vm} cannot leave or join a wave that has started. Move VMs only between waves "
            "without recorded progress."
        )
    if volumes := wave_contents(plan)[name].volumes:
        raise WaveEditError(
            f"The handover of {join_names(volumes)} moves exactly the VMs that are stored there. "
            f"To change the wave of {vm}, change the volume of its disks."
        )

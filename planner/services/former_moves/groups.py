"""Adds up the groups of an export's rows as earlier versions did."""

from collections.abc import Iterable
from dataclasses import replace

from planner.engine.analysis.waves import MoveGroup, join_groups
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.schema import Application
from planner.engine.vm_moves.groups import DATABASE, Separation, Unit, group_vms, moves_last
from planner.engine.vm_moves.obstacles import (
    OBSTACLES,
    ObstacleLevel,
    count_remediations,
    obstacles_of,
)
from planner.engine.vm_moves.rows import used_gib


def propose_groups(
    vms: Iterable[SourceVm],
    max_vms: int = 20,
    *,
    applications: Iterable[Application] = (),
    changes_only: bool = False,
) -> tuple[MoveGroup, ...]:
    """Return the groups of ``group_vms``, with their totals."""
    entered, suggested, separation = group_vms(list(vms), max_vms, tuple(applications))
    groups = (
        *(_application_group(application, units, separation) for application, units in entered),
        *(join_groups(name, _pieces(units, separation)) for name, units in suggested),
    )
    return tuple(map(_copied_in_advance, groups)) if changes_only else groups


def _copied_in_advance(group: MoveGroup) -> MoveGroup:
    return replace(group, changes_only=True, pieces=tuple(map(_copied_in_advance, group.pieces)))


def _application_group(
    application: Application, units: list[Unit], separation: Separation
) -> MoveGroup:
    group = _as_group(application.name, [vm for unit in units for vm in unit], separation)
    return replace(
        group, criticality=application.criticality or "medium", is_pilot=bool(application.pilot)
    )


def _pieces(units: Iterable[Unit], separation: Separation) -> list[MoveGroup]:
    """Return a group for each unit, or for each VM of a row that stands for several VMs."""
    pieces = []
    for unit in units:
        row = unit[0]
        is_divisible = len(unit) == 1 and row.count > 1 and not row.ties
        if is_divisible:
            one_vm = _as_group("", [replace(row, count=1)], separation)
            other_half = frozenset((rule, 1 - half) for rule, half in one_vm.apart)
            pieces += [one_vm] * (row.count - row.count // 2)
            pieces += [replace(one_vm, apart=other_half)] * (row.count // 2)
        else:
            pieces.append(_as_group("", unit, separation))
    return pieces


def _count_complications(vm: SourceVm) -> int:
    """Count the reasons not to start with a VM. A misread name only changes the pilot."""
    return count_remediations(vm) + bool(DATABASE.search(vm.name))


def _as_group(name: str, unit: Unit, separation: Separation) -> MoveGroup:
    blockers = (
        f"{OBSTACLES[key].title}: {OBSTACLES[key].remedy}"
        for vm in unit
        for key in obstacles_of(vm)
        if OBSTACLES[key].level is ObstacleLevel.BLOCKED
    )
    return MoveGroup(
        name=name,
        vms=sum(vm.count for vm in unit),
        data_gib=sum(vm.count * used_gib(vm) for vm in unit),
        memory_gib=sum(vm.count * (vm.memory_gib or 0) for vm in unit),
        systems=frozenset(parse_guest_os(vm.guest_os).family for vm in unit if vm.guest_os),
        blockers=tuple(dict.fromkeys(blockers)),
        complications=max(map(_count_complications, unit)),
        names=tuple(vm.name for vm in unit),
        apart=separation.halves(unit),
        moves_last=moves_last(unit),
    )

"""Describes the move of each VM from VMware or from standalone hosts, with its method and group."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.waves import VMS_IN_WAVE, MoveGroup
from planner.engine.change_plan.new_cluster.copying import fill_levels, vm_data_gib
from planner.engine.change_plan.new_cluster.methods import cause_for_vm
from planner.engine.change_plan.new_cluster.moves import VmMove, criticality_of
from planner.engine.change_plan.new_cluster.old_hosts import cause_on_hosts, host_causes
from planner.engine.change_plan.new_cluster.packing import ranked_group
from planner.engine.change_plan.new_cluster.wave_members import WaveMember
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.core.caching import once_per_plan, shared_by_revisions
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.core.workload.vms import is_outdated
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.rules.checks.vms.guest_systems import is_unlisted_linux
from planner.engine.schema import Application, Vm
from planner.engine.schema.migration import Criticality, Method
from planner.engine.vm_moves.appliances import separate_vms
from planner.engine.vm_moves.choices import (
    choices_of,
    chosen_method,
    max_vms_per_wave,
    source_platform,
    wave_method,
)
from planner.engine.vm_moves.groups import DATABASE, Grouping, Halves, group_vms, moves_last
from planner.engine.vm_moves.method_limits import leaves_disks_unattached, method_for_vm
from planner.engine.vm_moves.obstacles import ASK, BLOCKED, OBSTACLES, obstacles_of
from planner.engine.vm_moves.rows import planned_row

# The other issues arise only when a VM changes its hypervisor.
HYPER_V_ISSUES = ("old_guest", "physical", "powered_off", "snapshots")
CAUSES_BY_TRAIT: dict[str, StopCause] = {
    "shared_disk": "shared",
    "physical_raw_disk": "lun",
    "host_device": "device",
}


class _Place(NamedTuple):
    """Where a VM belongs. A unit and a bundle are identified by their first VM."""

    unit: str
    bundle: str
    application: str = ""
    criticality: Criticality | None = None
    is_pilot: bool = False


def move_inputs(plan: Plan) -> tuple[object, ...]:
    """Return all that ``host_moves`` reads, which leaves out most of the hardware."""
    return (
        (plan.scenario, plan.moves_from_hosts, plan.windows_server, plan.oldest_version),
        (plan.work.waves, plan.work.even_waves, bool(kept_hosts(plan))),
        (plan.vms, plan.migration, host_causes(plan), fill_levels(plan)),
    )


@once_per_plan
@shared_by_revisions(move_inputs)
def host_moves(plan: Plan) -> tuple[VmMove, ...]:
    vms, rows = {}, {}
    for vm in migrated_rows(plan):
        row = planned_row(vm)
        for name in instance_names(vm):
            vms[name] = vm
            rows[name] = row if name == row.name else replace(row, name=name)
    max_vms = min(max_vms_per_wave(plan), VMS_IN_WAVE)
    grouping = group_vms(list(rows.values()), max_vms, list(_applications(plan)))
    places = dict(_places(grouping, vms))
    methods = _methods_in_fixed_waves(plan)
    moves = []
    for name, row in rows.items():
        wanted = methods.get(name.casefold()) or chosen_method(plan)
        apart = grouping.separation.halves([row])
        moves.append(_move(plan, vms[name], row, places[name], apart, wanted))
    return tuple(moves)


def _methods_in_fixed_waves(plan: Plan) -> dict[str, Method]:
    """Return the methods by case-folded VM name. A VM counts where it is listed first."""
    methods: dict[str, Method] = {}
    for wave in reversed(plan.work.waves):
        methods |= dict.fromkeys(map(str.casefold, wave.vms), wave_method(plan, wave.name))
    return methods


def groups_of(plan: Plan) -> tuple[MoveGroup, ...]:
    """Return the entered and the suggested applications. Any other VM is a group of its own."""
    bundles = by_key((move.bundle, move) for move in host_moves(plan))
    return tuple(
        ranked_group(moves[0].member.application or name, [move.group for move in moves])
        for name, moves in bundles.items()
    )


def _applications(plan: Plan) -> Iterator[Application]:
    """Yield the entered applications, in which the name of a row stands for all of its VMs."""
    rows = {vm.name.casefold(): instance_names(vm) for vm in plan.vms if vm.count > 1}
    for entered in choices_of(plan).applications:
        vms = tuple(vm for name in entered.vms for vm in rows.get(name.casefold(), (name,)))
        yield replace(entered, vms=vms)


def _places(grouping: Grouping, vms: dict[str, Vm]) -> Iterator[tuple[str, _Place]]:
    for entered, units in grouping.entered:
        first = units[0][0].name
        place = _Place(
            first, first, entered.name, entered.criticality or "medium", bool(entered.pilot)
        )
        yield from ((row.name, place) for unit in units for row in unit)
    for name, units in grouping.suggested:
        for unit in units:
            first = unit[0].name
            # The names of VMs that were typed in say little about their applications.
            if len(units) > 1 and vms[first].source:
                place = _Place(first, units[0][0].name, _as_spelled(name, units[0][0].name))
            else:
                place = _Place(first, first)
            yield from ((row.name, place) for row in unit)


def _as_spelled(group: str, vm: str) -> str:
    """Spell a group that is named for the start of a VM's name as that VM does."""
    return vm[: len(group)] if vm[: len(group)].casefold() == group else group


def _move(
    plan: Plan, vm: Vm, row: SourceVm, place: _Place, apart: Halves, wanted: Method
) -> VmMove:
    platform = source_platform(plan)
    method, fallback_reason = method_for_vm(row, wanted, platform)
    issues = obstacles_of(row, plan.windows_server)
    if "hyper_v" in (platform, method):
        issues = tuple(key for key in issues if key in HYPER_V_ISSUES)
    own_cause = _own_cause(vm, row) if method == "hyper_v" else None
    has_sizes = bool(vm.disks) and all(disk.size_gib is not None for disk in vm.disks)
    member = WaveMember(
        name=row.name,
        data_gib=vm_data_gib(plan, vm),
        is_size_known=has_sizes or row.used_gib is not None,
        method=method,
        fallback_reason=fallback_reason,
        cause=(_host_cause(plan, vm) or own_cause) if method == "hyper_v" else "conversion",
        application=place.application,
        criticality=place.criticality or criticality_of(vm),
        issues=issues,
        has_unattached_disks=leaves_disks_unattached(row, method),
    )
    remediation_count = sum(OBSTACLES[key].level is not ASK for key in issues)
    group = MoveGroup(
        name=row.name,
        names=(row.name,),
        vms=1,
        data_gib=member.cutover_gib,
        criticality=member.criticality,
        systems=frozenset([parse_guest_os(vm.guest_os).family] if vm.guest_os else []),
        is_pilot=place.is_pilot,
        blockers=tuple(key for key in issues if OBSTACLES[key].level is BLOCKED),
        complications=remediation_count + bool(DATABASE.search(row.name)),
        apart=apart,
        moves_last=wanted != "hyper_v" and moves_last([row]),
    )
    # VMs that share a disk cannot run on both sides.
    is_separate = vm.name in separate_vms(plan) and "shared_disk" not in row.traits
    return VmMove(
        member,
        group,
        row.name,
        own_cause,
        unit=f"{row.name} alone" if is_separate else place.unit,
        bundle=place.bundle,
        has_unlisted_guest=is_unlisted_linux(parse_guest_os(row.guest_os)),
        is_separate=is_separate,
    )


def _host_cause(plan: Plan, vm: Vm) -> StopCause | None:
    if is_outdated(vm) and at_least(plan.oldest_version, "2022"):
        return "version"
    return cause_on_hosts(plan, vm)


def _own_cause(vm: Vm, row: SourceVm) -> StopCause | None:
    causes = (cause for trait, cause in CAUSES_BY_TRAIT.items() if trait in row.traits)
    return next(causes, None) or cause_for_vm(vm)

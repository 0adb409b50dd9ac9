"""Describes the move of each single VM, as the material for the waves."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.waves import DOMAIN_CONTROLLERS, MoveGroup, is_domain_controller
from planner.engine.change_plan.effects.vm_files import unlocated_vms, vm_volumes
from planner.engine.change_plan.new_cluster.copying import data_gib
from planner.engine.change_plan.new_cluster.dropped_vms import retired_vms
from planner.engine.change_plan.new_cluster.methods import cause_for_all, cause_for_vm
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.successors import vm_successors
from planner.engine.change_plan.new_cluster.volumes import ReusedVolumes
from planner.engine.change_plan.new_cluster.wave_members import WaveMember
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.schema import Vm, Volume
from planner.engine.schema.migration import Criticality

CRITICALITIES: dict[str | None, Criticality] = {
    "no_auto_start": "low",
    "low": "low",
    "high": "high",
}


@dataclass(frozen=True, slots=True)
class VmMove:
    """One VM, as a wave lists it and as a ``group`` with the data that its cutover copies.

    ``luns`` are the case-folded names of the volumes that are handed over with it. VMs with the
    same ``unit`` are inseparable, and those with the same ``bundle`` share a wave if they fit.
    """

    member: WaveMember
    group: MoveGroup
    planned_name: str
    own_cause: StopCause | None = None  # what would stop it even if the others could keep running
    luns: frozenset[str] = frozenset()
    keeps_files: bool = False
    unit: str = ""
    bundle: str = ""
    has_unlisted_guest: bool = False  # a Linux version that Microsoft does not support
    is_separate: bool = False  # It may be an appliance, so it has no effect on the other waves.

    @property
    def cause(self) -> StopCause | None:
        return self.member.cause

    @property
    def is_size_known(self) -> bool:
        return self.member.is_size_known


def criticality_of(vm: Vm) -> Criticality:
    return "high" if vm.roles else CRITICALITIES.get(vm.priority, "medium")


def vm_moves(old: Plan, new: Plan, volumes: ReusedVolumes) -> Iterator[VmMove]:
    common_cause = cause_for_all(old, new)
    handed_over, shares = _keys(volumes.handed_over), _keys(volumes.shares)
    successors, retired = vm_successors(old, new), set(retired_vms(old, new))
    members = Counter[str]()
    for name, instance in vm_instances(old).items():
        if name in retired:
            continue
        vm, planned_name = instance.vm, successors.get(name, name)
        origins = _places(old, vm)
        destinations = _places(new, vm_instances(new).get(planned_name, instance).vm)
        luns = destinations & handed_over
        if luns:
            luns = origins & handed_over or luns
        keeps_files = bool(origins) and origins | destinations <= shares
        is_copied = not (keeps_files or (luns and origins <= luns))
        disks = [
            disk for disk in vm.disks if is_copied and (disk.volume or "").casefold() not in luns
        ]
        rules = _separating_rules(vm)
        group = MoveGroup(
            name=name,
            vms=1,
            data_gib=sum(data_gib(old, vm, disk) for disk in disks),
            criticality=criticality_of(vm),
            names=(name,),
            systems=frozenset([parse_guest_os(vm.guest_os).family] if vm.guest_os else []),
            apart=frozenset((rule, members[rule] % 2) for rule in rules),
        )
        members.update(rules)
        has_sizes = bool(disks) and all(disk.size_gib is not None for disk in disks)
        own_cause = cause_for_vm(vm)
        member = WaveMember(
            name=name,
            data_gib=group.data_gib,
            is_size_known=has_sizes or not is_copied,
            cause=common_cause or own_cause,
            criticality=group.criticality,
        )
        yield VmMove(member, group, planned_name, own_cause, luns, keeps_files)


def has_guessed_placement(cluster: Plan) -> bool:
    """Return whether any VM could be on another volume than the plan says."""
    return bool(unlocated_vms(cluster)) or any(
        is_assumed(cluster, "vms", vm.name, "disks", disk.name, "volume")
        for vm in cluster.vms
        for disk in vm.disks
    )


def _keys(volumes: Iterable[Volume]) -> frozenset[str]:
    return frozenset(volume.name.casefold() for volume in volumes)


def _places(cluster: Plan, vm: Vm) -> frozenset[str]:
    """Return the volumes that hold a VM's files, or that may if the plan does not say."""
    places = frozenset(disk.volume.casefold() for disk in vm.disks if disk.volume)
    if vm.disks and all(disk.volume for disk in vm.disks):
        return places
    return places | _keys(vm_volumes(cluster))


def _separating_rules(vm: Vm) -> list[str]:
    """Return the sets of redundant VMs that this one belongs to, which must not move at once."""
    rules = [vm.anti_affinity.casefold()] if vm.anti_affinity else []
    if is_domain_controller(vm.name, vm.roles):
        rules.append(DOMAIN_CONTROLLERS)
    return rules


def wave_of(name: str, moves: Sequence[VmMove], gb_per_hour: int) -> MoveVms:
    if not moves:
        return MoveVms(name=name, gb_per_hour=gb_per_hour, is_size_known=False)
    members = {move.member.name: move.member for move in moves}
    names = tuple(natural_sorted(members))
    methods = Counter(members[vm].method for vm in names)
    return MoveVms(
        name=name,
        vms=names,
        members=tuple(members[vm] for vm in names),
        method=methods.most_common()[0][0],
        is_blocked=any(move.group.blockers for move in moves),
        renamed_vms=tuple(
            (move.group.name, move.planned_name)
            for move in moves
            if move.planned_name != move.group.name
        ),
        cause=stop_cause(moves),
        moves_last=all_move_last(moves),
        keeps_files=all(move.keeps_files for move in moves),
        has_attachments=any(move.own_cause for move in moves),
        data_gib=sum(move.member.data_gib for move in moves),
        is_size_known=all(move.is_size_known for move in moves),
        gb_per_hour=gb_per_hour,
    )


def all_move_last(moves: Iterable[VmMove]) -> bool:
    """Return whether a wave has only VMs that the earlier ones need, such as the backup server."""
    return all(move.group.moves_last for move in moves)


def stop_cause(moves: Sequence[VmMove]) -> StopCause | None:
    """Return what stops a wave. A fixed wave stops as a whole once any of its VMs must."""
    causes = [move.cause for move in moves if move.cause]
    # Creating a VM again, or else exporting it, also works for the VMs with any other cause.
    return min(causes, key=lambda cause: (cause != "version", cause != "domain"), default=None)

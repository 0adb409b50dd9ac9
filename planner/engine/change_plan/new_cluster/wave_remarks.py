"""Says what needs attention before a wave of a migration starts."""

import math
from collections.abc import Iterator, Mapping

from planner.engine.analysis.waves import DOMAIN_CONTROLLERS
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.packing import window_hours
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours, join_names, whole_gib
from planner.engine.core.workload.appliance_names import BACKUP, VMWARE_OWN
from planner.engine.vm_moves.choices import choices_of, chosen_method
from planner.engine.vm_moves.method_limits import FROM_BACKUP
from planner.engine.vm_moves.methods import METHODS, SHORTER_CUTOVER
from planner.engine.vm_moves.obstacles import BLOCKED, OBSTACLES


def wave_remarks(plan: Plan, wave: MoveVms) -> Iterator[str]:
    yield from _about_members(wave)
    if wave.needs_shutdown:
        yield from _about_downtime(plan, wave)
    limit = choices_of(plan).max_vms_per_wave
    if limit and len(wave.vms) > limit:
        yield f"This wave has {len(wave.vms):,} VMs, which exceeds the limit of {limit:,}."
    if wave.room_gib is not None and wave.room_gib < 0:
        yield (
            f"After this wave, the cluster lacks {whole_gib(math.ceil(-wave.room_gib))} of memory "
            "for its planned resilience and growth. Add memory or a node."
        )


def _about_members(wave: MoveVms) -> Iterator[str]:
    for key, names in by_key((key, vm.name) for vm in wave.members for key in vm.issues).items():
        issue = OBSTACLES[key]
        if issue.level is BLOCKED:
            yield f"{issue.title}: {join_names(names)}. {issue.remedy}"
    fallbacks = by_key(((vm.fallback_reason, vm.method), vm.name) for vm in wave.members)
    for (reason, method), names in fallbacks.items():
        if reason:
            tool = "a full restore from backup" if method == "backup" else METHODS[method].title
            yield f"{reason} Use {tool} for {join_names(names)}."
    if names := [vm.name for vm in wave.members if vm.has_unattached_disks]:
        yield (
            "VMM attaches only four disks of a BIOS-based VM. After the conversion, attach the "
            f"other disks of {join_names(names)}."
        )


def _about_downtime(plan: Plan, wave: MoveVms) -> Iterator[str]:
    if names := [vm.name for vm in wave.members if not vm.cause]:
        yield f"This wave stops as a whole. In another one, {join_names(names)} could keep running."
    backup_servers = [name for name in wave.vms if BACKUP.search(name)]
    restored = [
        vm for vm in wave.members if vm.method in FROM_BACKUP and not VMWARE_OWN.search(vm.name)
    ]
    if backup_servers and restored:
        yield (
            f"If the restores need {join_names(backup_servers)}, they must finish first. Move the "
            "backup server to a later wave."
        )
    stopped = set(wave.vms)
    for rule, names in _redundant_vms(plan).items():
        if stopped.issuperset(names):
            vms = "domain controllers" if rule == DOMAIN_CONTROLLERS else "redundant VMs"
            yield f"The {vms} {join_names(names)} stop together. Move one of them to another wave."
    if wave.minutes > 60 * window_hours(plan):
        window = "the window" if plan.work.window else "a usual window"
        remedies = ["Agree on a longer window"]
        if len(wave.vms) > 1:
            remedies.append("divide the wave")
        if not METHODS[chosen_method(plan)].changes_only:
            remedies.append(SHORTER_CUTOVER)
        yield (
            f"The cutover takes {hours(wave.minutes / 60)}, which exceeds {window} of "
            f"{hours(window_hours(plan))}. {', or '.join(remedies)}."
        )


@once_per_plan
def _redundant_vms(plan: Plan) -> Mapping[str, list[str]]:
    """Return the VMs of each anti-affinity rule, except those that must stop for a shared disk."""
    moves = [
        move
        for move in host_moves(plan)
        if move.own_cause != "shared" and "shared_disk" not in move.member.issues
    ]
    rules = by_key(
        (rule, move.member.name) for move in moves for rule, _ in sorted(move.group.apart)
    )
    return {rule: names for rule, names in rules.items() if len(names) > 1}

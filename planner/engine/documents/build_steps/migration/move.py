"""The build steps of a migration's tasks, from VMware or from standalone hosts.

The procedure of each method in use is printed once, and each wave's step refers to it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.storage_need import sizes_after_retirement
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import ChangePlan, change_plan
from planner.engine.change_plan.effects.vm_versions import can_import
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility, ReuseHost
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.old_hosts import may_have_replicas
from planner.engine.change_plan.work import AddTemporaryController, BuildCluster, RetireHosts, Work
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.workload.vm_origins import has_only_physical, rows_of, source_servers
from planner.engine.documents.build_steps.handover import hand_over
from planner.engine.documents.build_steps.migration.conversion import procedure, tools
from planner.engine.documents.build_steps.migration.datastores import release_datastores
from planner.engine.documents.build_steps.migration.hyper_v_migration import (
    FIRST_STEP,
    OUTSIDE_CONTROLLER,
    RETIRE_HOSTS,
    keeps_controller_outside,
    prepare_hosts,
)
from planner.engine.documents.build_steps.migration.migration_tasks import REVIEW_VMS, in_task
from planner.engine.documents.build_steps.migration.wave_steps import wave_step
from planner.engine.documents.build_steps.migration.waves import access, standalone
from planner.engine.documents.build_steps.migration.waves.methods import uses_move_vm
from planner.engine.documents.build_steps.model import DESK, Reference, Step, once
from planner.engine.documents.build_steps.name_lists import MAX_NAMES, all_names
from planner.engine.documents.build_steps.nodes.erasure import erasure_caution
from planner.engine.documents.build_steps.nodes.processor_mode import after_version_update
from planner.engine.documents.build_steps.nodes.temporary_controller import (
    add_temporary_controller,
    remove_temporary_controller,
)
from planner.engine.documents.build_steps.workload.recovery import other_site
from planner.engine.documents.build_steps.workload.vms import create_new_vms, place_vms
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.choices import source_platform
from planner.engine.vm_moves.methods import METHODS
from planner.engine.vm_moves.obstacles import ASK, OBSTACLES

SKIPPED_DISKS = (
    "List the disks that a backup or a conversion can skip: independent disks, physical RDMs, "
    "shared disks, a guest's iSCSI disks, and the backup jobs' exclusions. Agree on how to "
    "copy or reconnect each one. A guest's iSCSI needs its VLANs on the virtual switch."
)
HYPER_V_OBSTACLES = (
    "Look for old configuration versions, shared or pass-through disks and host devices now, "
    "because such a VM needs a window."
)
HOST_DEVICES = (
    "Look for host devices, such as PCI passthrough and SR-IOV adapters, which a list of VMs can "
    "miss. A conversion does not carry them over."
)
CHECK_REPLICATION = (
    "Run Get-VMReplication on each existing host, and note the VMs and replicas that it lists.",
    "Just before a replicated VM first moves, even to another existing host, check its backup. "
    "Then remove its replication on both sides in Hyper-V Manager, and delete only the copy whose "
    "mode was Replica. Do the same before you erase a host that holds replicas. Tell the client "
    "that these VMs have no replica from then on.",
)
UNPLUG = "and unplug the network and storage cables."
# The steps that someone who goes straight to the first wave would miss.
BEFORE_WAVES: dict[type[Work], str] = {
    EnableCompatibility: "enable-compatibility",
    AddTemporaryController: "promote-temporary-controller",
}


def review_vms(plan: Plan) -> Step:
    """Return the step that finds out, before the build, what could keep a VM from moving."""
    members = (member for wave in change_plan(plan).vm_moves for member in wave.members)
    names = by_key((key, member.name) for member in members for key in member.issues)
    rows = tuple(
        (issue.title, describe_vms(plan, names[key], MAX_NAMES), issue.remedy)
        for key, issue in OBSTACLES.items()
        if key in names and issue.level is not ASK
    )
    is_physical, platform = has_only_physical(plan), source_platform(plan)
    originals = "the physical servers" if is_physical else "those on the existing hosts"
    return once(
        "Review the VMs to migrate",
        DESK,
        key=REVIEW_VMS,
        how=(
            f"Compare the plan's VMs with {originals}, and check the result of the client's test "
            "restore.",
            SKIPPED_DISKS if platform == "vmware" else "",
            "" if is_physical else HYPER_V_OBSTACLES if platform == "hyper_v" else HOST_DEVICES,
            *(CHECK_REPLICATION if may_have_replicas(plan) else ()),
            "Check that each of these issues is resolved before the VM's wave. The build kit's "
            "waves.xlsx lists them for every VM."
            if rows
            else "",
            Checklist(("Migration issue", "VMs", "Remediation"), rows),
        ),
        expected="Every VM that the client keeps is in a wave and has a backup.",
    )


def _hyper_v_waves(change: ChangePlan) -> list[MoveVms]:
    return [wave for wave in change.vm_moves if "hyper_v" in wave.methods]


def needs_delegation(change: ChangePlan) -> bool:
    return any(map(uses_move_vm, _hyper_v_waves(change)))


def prepare_waves(plan: Plan, change: ChangePlan) -> list[Step]:
    """Return the steps that are done once. They belong to the build if that has hours for them."""
    if hyper_v_waves := _hyper_v_waves(change):
        schedule = _schedule(plan, change, "Schedule the waves", "schedule-waves")
        steps = [*prepare_hosts(plan, hyper_v_waves), schedule]
    else:
        steps = [_schedule(plan, change, "Prepare for migration", FIRST_STEP)]
    earlier_work = [task.work for task in change.tasks[: change.waves[0].number]]
    has_hours = any(isinstance(work, BuildCluster) and work.setup_hours for work in earlier_work)
    # A host that joins in between would keep the build open, because its steps come first.
    if has_hours and not any(isinstance(work, ReuseHost) for work in earlier_work):
        return [replace(step, task_key=BuildCluster.kind) for step in steps]
    return steps


def wave_procedures(plan: Plan, change: ChangePlan) -> tuple[list[Step], list[Step]]:
    """Return the steps that all waves share, and the step of each wave."""
    hyper_v_waves = _hyper_v_waves(change)
    methods = dict.fromkeys(method for wave in change.vm_moves for method in wave.methods)
    conversions: list[Method] = [method for method in methods if method != "hyper_v"]
    shared = list(standalone.shared_steps(plan, hyper_v_waves)) if hyper_v_waves else []
    waves = list(_waves(plan, change, conversions, standalone.offline_keys(shared)))
    if conversions:
        shared += procedure.conversion_steps(plan, conversions)
        shared.append(procedure.roll_back(plan, conversions))
    return shared, waves


def migration_steps(plan: Plan, change: ChangePlan) -> Iterator[Step]:
    yield from prepare_waves(plan, change)
    for task in change.tasks:
        if isinstance(task.work, AddTemporaryController):
            yield from in_task(add_temporary_controller(), change, task)
    shared, waves = wave_procedures(plan, change)
    yield from (*shared, *waves, *create_new_vms(plan), *place_vms(plan), *other_site(plan))
    for task in change.tasks:
        if isinstance(task.work, RetireHosts):
            yield from in_task(retire_hosts(plan, task.work), change, task)
    # The delegation outlasts the rollback period, because moving a VM back depends on it.
    if needs_delegation(change):
        yield _remove_delegation(plan)
    yield from last_steps(plan, change)


def retire_hosts(plan: Plan, work: RetireHosts) -> Iterator[Step]:
    """Release the old storage, and then turn off the hosts that have not become nodes."""
    has_hosts = bool(work.hosts) or not kept_hosts(plan)
    if source_platform(plan) == "vmware":
        yield from release_datastores(plan, work, has_hosts=has_hosts)
        work = replace(work, has_source_vms=False)  # They go with their datastores.
    yield from _extend_into_freed_space(plan)
    if has_hosts:
        yield _decommission(plan, work)


def last_steps(plan: Plan, change: ChangePlan) -> Iterator[Step]:
    """Yield the steps with which every migration and every replacement ends."""
    yield from remove_temporary_controller(change)
    yield hand_over(plan)


def _schedule(plan: Plan, change: ChangePlan, title: str, key: str) -> Step:
    tests = "the preceding tests" if change.keeps_hosts else "its acceptance tests"
    step = once(
        title,
        DESK,
        key=key,
        how=(
            f"Start only after the cluster has passed {tests}. Agree on each wave's "
            "date and downtime, and on a tester for each application.",
            *tools.set_up(plan, {method for wave in change.vm_moves for method in wave.methods}),
            "Let the first wave run for a business day before you continue."
            if len(change.waves) > 1
            else "",
        ),
        expected="Each wave has an agreed date, and each application has a named tester.",
    )
    lead = (
        "Each wave has a step that lists its VMs and says which of the following steps to repeat "
        "for them. Do one wave at a time, starting with"
    )
    references = [Reference(lead, (change.vm_moves[0].step_key,))]
    works = (type(task.work) for task in change.tasks[: change.waves[0].number])
    if keys := tuple(BEFORE_WAVES[work] for work in works if work in BEFORE_WAVES):
        references.insert(0, Reference("Before the first wave, complete", keys))
    return replace(step, references=tuple(references))


def _waves(
    plan: Plan, change: ChangePlan, conversions: Sequence[Method], offline_keys: tuple[str, ...]
) -> Iterator[Step]:
    keys: dict[Method, tuple[str, ...]] = {
        method: tuple(step.key for step in procedure.conversion_steps(plan, [method]))
        for method in conversions
    }
    for task, wave in zip(change.waves, change.vm_moves, strict=True):
        references, rollbacks = [], []
        for method in wave.methods:
            lead = f"For “{METHODS[method].title},” follow" if len(wave.methods) > 1 else "Follow"
            if method == "hyper_v":
                steps = standalone.planned_steps(plan, wave)
                references.append(Reference(lead, tuple(step.key for step in steps)))
                rollbacks.append(standalone.ROLL_BACK)
            else:
                references.append(Reference(lead, keys[method]))
                rollbacks.append(procedure.ROLL_BACK)
        if not wave.needs_shutdown:
            choice = "choose from" if len(offline_keys) > 1 else "see"
            lead = f"If a VM cannot move while it runs, agree on a window, and {choice}"
            references.append(Reference(lead, offline_keys))
        references.append(Reference("If a VM fails its tests, see", tuple(rollbacks)))
        yield wave_step(change, task, wave, references)


def _remove_delegation(plan: Plan) -> Step:
    step = access.remove_delegation(plan)
    timing = "Do this after the rollback period, but before you delete the hosts' accounts."
    return replace(step, body=(timing, *step.body))


def _extend_into_freed_space(plan: Plan) -> Iterator[Step]:
    rows = tuple(
        (name, gib(plan.volume_by_name[name.casefold()].size_gib), gib(size_gib))
        for name, size_gib in sizes_after_retirement(plan).items()
    )
    if rows:
        in_windows = "Then rescan the disks on each volume's owner node, and extend its partition."
        yield once(
            "Extend the volumes for growth",
            key="extend-volumes",
            how=(
                "Once the datastores are deleted, have the storage team extend these volumes.",
                Checklist(("Volume", "Before", "Afterward"), rows),
                "" if plan.has_storage("smb") else in_windows,
            ),
            expected="Each volume is online, with its new size.",
        )


def _decommission(plan: Plan, work: RetireHosts) -> Step:
    hosts = "VMware hosts" if source_platform(plan) == "vmware" else source_servers(plan)
    return once(
        f"Decommission {all_names(work.hosts) if kept_hosts(plan) else f'the {hosts}'}",
        DESK,
        key=RETIRE_HOSTS if plan.is_hyper_v_migration else "decommission-platform",
        how=_retirement_actions(plan, work),
        expected="All migrated VMs run on the new cluster, and the retired hosts are off.",
    )


def _retirement_actions(plan: Plan, work: RetireHosts) -> Iterator[Instruction]:
    conditions = "the client has accepted every VM"
    if work.rollback_days:
        conditions += (
            f", and for at least {pluralize(work.rollback_days, 'day')} after the last wave"
        )
    yield Caution(f"You cannot roll back afterward. Wait until {conditions}.")
    yield "Test a restore from the new cluster's backups."
    if keeps_controller_outside(plan):
        yield OUTSIDE_CONTROLLER
    if has_only_physical(plan):
        yield "Check that no data that the client still needs is left on the servers."
        yield erasure_caution()
        yield f"Shut down each server, {UNPLUG}"
        yield "Erase it, remove its backup job and stop monitoring it."
        return
    if work.has_source_vms:
        yield "Delete the source VMs that were migrated, and remove their backup jobs."
    hosts = all_names(work.hosts) or "the hosts"
    yield f"Check that no VM or data that the client still needs is left on {hosts}."
    yield erasure_caution()
    if kept_hosts(plan):
        yield f"The other hosts are nodes now. Shut down only {hosts}, {UNPLUG}"
    else:
        yield f"Shut down each existing host once it runs no VM, {UNPLUG}"
    yield "Erase each unplugged host, and stop monitoring it."
    if rows_of(plan, "physical"):
        yield "Do the same with each physical server that has become a VM."
    yield vm_version_note(plan)


def vm_version_note(plan: Plan) -> str:
    can_update = can_import(plan) and at_least(plan.oldest_version, "2016")
    if can_update and source_platform(plan) == "hyper_v":
        note = "If a VM still has an older version, run Update-VMVersion at its next shutdown."
        return f"{note} {after_version_update(plan)}".strip()
    return ""

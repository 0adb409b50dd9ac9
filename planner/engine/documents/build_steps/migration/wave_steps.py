"""The step of each wave in a migration, with its date, VMs, method, downtime and rollback."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.sides import Sides
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, hours, pluralize, storage_size
from planner.engine.core.workload.appliance_names import BACKUP
from planner.engine.documents.build_steps.migration.conversion.tools import may_run_from_backup
from planner.engine.documents.build_steps.migration.migration_tasks import task_facts
from planner.engine.documents.build_steps.migration.waves import records
from planner.engine.documents.build_steps.model import DESK, Reference, Step, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes.temporary_controller import keep_domain_controller
from planner.engine.documents.build_steps.plan_terms import volume_folder
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.vm_moves.choices import choices_of
from planner.engine.vm_moves.methods import METHODS

METHOD, DOWNTIME, ROLLBACK = "Method", "Downtime", "Rollback"
ACCEPTED = "Every VM in the wave runs on the cluster and has been approved by its tester."


def wave_step(
    change: ChangePlan, task: Task, wave: MoveVms, references: Sequence[Reference]
) -> Step:
    plan = task.after
    expected = ACCEPTED
    if "instant_recovery" in wave.methods:
        expected = f"Migrate to production has finished. {ACCEPTED}"
    elif any(may_run_from_backup(plan, method) for method in wave.methods):
        expected = f"No VM still runs from its backup. {ACCEPTED}"
    step = once(
        task.title, DESK, key=wave.step_key, how=_actions(change, task, wave), expected=expected
    )
    return replace(
        step,
        task_key=task.key,
        facts=(*task_facts(change, task), *_facts(change, task, wave)),
        references=tuple(references),
    )


def _facts(change: ChangePlan, task: Task, wave: MoveVms) -> Iterator[tuple[str, str]]:
    yield "VMs", describe_vms(task.after, wave.vms) or "All VMs"
    if wave.vms and wave.is_size_known:
        yield "Data", f"{storage_size(wave.data_gib)} in {pluralize(len(wave.vms), 'VM')}"
    if task.sides:
        yield "Nodes", all_names(task.sides.cluster.names)
    yield METHOD, wave.method_label
    yield DOWNTIME, _downtime(task, wave)
    if minutes := wave.background_copy_minutes:
        yield "Afterward", f"Migrate to production takes about {hours(minutes / 60)}."
    deadline = f"Possible until {date(day)}. " if (day := change.rollback_deadline(task)) else ""
    yield ROLLBACK, deadline + task.way_back


def _downtime(task: Task, wave: MoveVms) -> str:
    if task.downtime == "none":
        return "None"
    if task.downtime == "unknown" and not wave.needs_shutdown:
        return "Unknown until live migration is confirmed"
    return f"About {hours(task.downtime_minutes / 60)}" if task.downtime_minutes else "Unknown"


def _actions(change: ChangePlan, task: Task, wave: MoveVms) -> Iterator[Instruction]:
    plan = task.after
    yield from map(Caution, wave.remarks)
    backup_servers = [name for name in wave.vms if BACKUP.search(name)]
    if backup_servers and wave.needs_shutdown:
        yield (
            f"Stop {all_names(backup_servers)} only while no backup or restore runs. Afterward, "
            "check the repositories, and run any first backups that earlier waves still lack."
        )
    for step in keep_domain_controller(task):
        yield Caution(step.how)
    if minutes := wave.advance_copy_minutes:
        yield f"Start copying at least {hours(minutes / 60)} ahead, while the VMs run."
    if "hyper_v" in wave.methods or len(wave.methods) > 1:
        yield _routes(plan, wave, change.sides_before(task))
    if "hyper_v" in wave.methods:
        yield records.spanning_note(plan, wave.vms)


def _routes(plan: Plan, wave: MoveVms, before: Sides | None) -> Checklist:
    """Return a row for the VMs of each host, method and destination, as far as those matter."""
    folders: dict[str, str] = {}
    for volume, names in records.vms_by_volume(plan, wave).items():
        folders |= dict.fromkeys(names, volume_folder(plan, volume) or "Cluster storage")
    columns = {}
    hosts = {name: _host_name(plan, name) for name in wave.vms}
    if before:  # A VM may have left its original host, which may be a node by now.
        hosts |= {vm: host.name for host in before.existing.servers for vm in host.vms}
    if any(hosts.values()):
        columns["Source host"] = {name: host or "Unknown" for name, host in hosts.items()}
    if len(wave.methods) > 1:
        columns["Method"] = {vm.name: METHODS[vm.method].title for vm in wave.members}
    columns["Destination"] = folders
    groups = by_key((tuple(cells[name] for cells in columns.values()), name) for name in wave.vms)
    rows = ((describe_vms(plan, names), *cells) for cells, names in sorted(groups.items()))
    return Checklist(("VMs", *columns), tuple(rows))


def _host_name(plan: Plan, vm: str) -> str:
    source, hosts = vm_instances(plan)[vm].vm.source, choices_of(plan).hosts
    if source and source.host:
        return source.host
    return hosts[0].name if len(hosts) == 1 else ""

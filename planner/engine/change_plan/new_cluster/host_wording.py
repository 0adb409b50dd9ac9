"""Words the tasks of a migration from VMware or from standalone hosts."""

from collections import Counter
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import describe_vms, has_invented_name, unnamed_vms
from planner.engine.change_plan.kept_hosts.wording import worded_build
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.new_cluster.controllers import (
    copied_controllers,
    except_controllers,
)
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_names import PILOT, is_numbered
from planner.engine.change_plan.wording import Wording, describe
from planner.engine.change_plan.work import (
    BuildCluster,
    InstallSwitches,
    PrepareMigration,
    RetireHosts,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.core.workload.vm_origins import has_only_physical, source_servers
from planner.engine.vm_moves.choices import choices_of, source_platform
from planner.engine.vm_moves.methods import METHODS, START_SOURCE

MAX_NAMES_IN_TITLE = 2
MAX_NAMES_IN_SUMMARY = 6


@describe.register
def _prepare(work: PrepareMigration, _after: Plan) -> Wording:
    summary = "Check every VM for the migration, and check the backups."
    if work.vms_to_remediate:
        vms = pluralize(len(work.vms_to_remediate), "VM")
        summary = f"Check every VM, review the migration issues of {vms}, and check the backups."
    return Wording("Prepare", summary)


@describe.register
def _retire(work: RetireHosts, after: Plan) -> Wording:
    condition = "a tested restore"
    if work.rollback_days:
        condition = f"{pluralize(work.rollback_days, 'day')} and {condition}"
    action = f"turn off and erase {join_names(work.hosts) if work.hosts else 'the hosts'}"
    if work.has_source_vms:
        action = f"delete the source VMs. Then {action}"
    action += ", once no VM is left there"
    if has_only_physical(after):
        action = "erase the servers"
    return Wording(
        f"Retire {work.name}",
        f"After {condition}, {action}.",
        "This is final, because no VM can return to an erased host.",
        is_reversible=False,
    )


def worded_for_hosts(task: Task) -> Task:
    """Reword a task that a replacement has too, where it refers to an old cluster."""
    plan = task.after
    match task.work:
        case InstallSwitches():
            return replace(task, summary="Mount, configure and link each new switch.")
        case BuildCluster() as work:
            nodes = pluralize(len(plan.nodes), "node") if plan.nodes else "the nodes"
            summary = f"Install {nodes}, and test the cluster before any VM moves."
            task = replace(
                task, summary=summary, way_back=f"Keep using the {source_servers(plan)}."
            )
            if task.sides:
                task = worded_build(task, task.sides)
            setup = " Then prepare the first wave." if work.setup_hours else ""
            return replace(task, summary=task.summary + setup)
        case MoveVms() as wave:
            vms = describe_vms(plan, wave.vms, MAX_NAMES_IN_SUMMARY) or "the VMs"
            summary = f"{'Migrate' if wave.needs_shutdown else 'Live migrate'} {vms}."
            way_back = except_controllers(plan, wave, _rollback(plan, wave))
            return replace(task, title=wave.title, summary=summary, way_back=way_back)
    return task


def wave_title(plan: Plan, wave: MoveVms, number: int) -> str:
    if not wave.vms:
        return "Migrate the VMs"
    if wave.name != PILOT and not is_numbered(wave.name):
        return f"Wave {number}: {wave.name}"
    return f"Wave {number}: {'pilot' if wave.is_pilot else _contents(plan, wave)}"


def _contents(plan: Plan, wave: MoveVms) -> str:
    """Name a wave's largest applications or VMs, and count the other VMs.

    A shared proposal shows the title, so it must not reveal a source folder or port group.
    """
    entered = {application.name for application in choices_of(plan).applications}
    application_sizes = Counter(member.application for member in wave.members)
    counts: Counter[str] = Counter()
    for member in sorted(wave.members, key=lambda member: -member.data_gib):
        row = unnamed_vms(plan).get(member.name)
        application = member.application
        is_public = application in entered or application.casefold() in member.name.casefold()
        if application and is_public and application_sizes[application] > 1:
            counts[application] += 1
        elif row is None:
            counts[member.name] += 1
        elif not has_invented_name(plan, row):
            counts[row.name] += 1
    named = dict(counts.most_common(MAX_NAMES_IN_TITLE))
    names = list(named)
    if other_count := len(wave.vms) - sum(named.values()):
        names = [f"{name} ({count} VMs)" if count > 1 else name for name, count in named.items()]
        names.append(pluralize(other_count, "more VM" if named else "VM"))
    return and_list(names)


def _rollback(plan: Plan, wave: MoveVms) -> str:
    physical = [member.name for member in wave.members if member.is_physical]
    if wave.keeps_source and physical and len(physical) == len(wave.members):
        return "Shut down the new VMs, and start the physical servers, which lack any newer data."
    if wave.keeps_source:
        way_back = START_SOURCE if wave.method == "hyper_v" else METHODS[wave.method].rollback
        removes_tools = any(METHODS[key].removes_tools for key in wave.methods)
        if removes_tools and source_platform(plan) == "vmware":
            way_back += " Then reinstall VMware Tools."
        if physical:
            way_back += f" For {join_names(physical)}, start the physical server instead."
        return way_back
    way_back = METHODS["hyper_v"].rollback
    excepted = copied_controllers(plan, wave)
    members = [member for member in wave.members if member.name not in excepted]
    if copied := [member.name for member in members if member.method != "hyper_v"]:
        way_back += f" For {join_names(copied)}, shut down the new VM and start the source instead."
    end = "its rollback period ends" if kept_hosts(plan) else "the existing hosts are retired"
    return f"{way_back} Do not update a moved VM's version until {end}."

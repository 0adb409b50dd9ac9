"""Determines what a migration's wave does to its VMs, and what that result assumes."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.vm_versions import (
    SOURCE_VERSIONS,
    drops_old_versions,
    knows_all_versions,
    vms_needing_sse42,
)
from planner.engine.change_plan.model import Confirmation
from planner.engine.change_plan.new_cluster.controllers import controller_confirmations
from planner.engine.change_plan.new_cluster.effects import COMPATIBLE, MOVABLE_VMS, UNTIL_FIRST_MOVE
from planner.engine.change_plan.new_cluster.methods import may_lack_features
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.old_hosts import (
    Answer,
    has_proven_processors,
    hosts_of,
    missing_answers,
    moves_in_compatibility_mode,
    processor_cause,
)
from planner.engine.change_plan.new_cluster.wording import STOP_REASONS
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.core.text.formatting import and_list, hours, join_names, pluralize, version
from planner.engine.core.workload.backup import sells_backup
from planner.engine.core.workload.vm_origins import has_only_physical, migrated_count
from planner.engine.core.workload.vms import MIN_VM_VERSION
from planner.engine.schema import OldHost
from planner.engine.vm_moves.appliances import retired_appliances
from planner.engine.vm_moves.choices import chosen_method, source_platform
from planner.engine.vm_moves.methods import METHODS

MAX_NAMES = 4
UNDISTURBED = Effect("none", "The VMs keep running on the existing hosts.")
EMPTIED = Effect("none", "All of the plan's VMs run on the new cluster by now.")
ANSWER_LABELS: dict[Answer, str] = {
    "version": "Windows Server version",
    "domain": "domain membership",
    "processor": "processor",
}


def host_wave_effect(plan: Plan, wave: MoveVms) -> Effect:
    if wave.cause:
        stops_all = len(wave.vms) == migrated_count(plan)
        outcome = " ".join((STOP_REASONS[wave.cause], *_other_copies(wave)))
        return Effect("all" if stops_all else "some", outcome, wave.vms)
    if missing := _missing(plan, _hosts(plan, [wave])):
        answers = and_list(ANSWER_LABELS[answer] for answer in missing)
        hosts = join_names({name for names in missing.values() for name in names})
        return Effect(
            "unknown",
            f"The plan assumes that the VMs move while they run. To confirm that, enter the "
            f"{answers} of {hosts} on the Nodes step.",
        )
    without_mode = vms_needing_sse42(plan).intersection(wave.vms)
    origins = (host.processor for host in _hosts(plan, [wave]))
    if without_mode and processor_cause(origins, (node.processor for node in plan.nodes)):
        return Effect(
            "unknown",
            f"A node with older processors may refuse {describe_vms(plan, without_mode, MAX_NAMES)}"
            ", whose guest OS cannot use a host's compatibility mode. A refused VM moves while it "
            "is off.",
        )
    return UNTIL_FIRST_MOVE if may_lack_features(None, plan) else COMPATIBLE


def _other_copies(wave: MoveVms) -> Iterator[str]:
    if minutes := wave.advance_copy_minutes:
        yield f"Beforehand, data is copied for about {hours(minutes / 60)} while they run."
    if minutes := wave.background_copy_minutes:
        yield f"Afterward, they run slowly from the backup for about {hours(minutes / 60)}."


def _hosts(plan: Plan, waves: Sequence[MoveVms]) -> list[OldHost]:
    """Return the hosts from which some waves may take VMs."""
    vms = [vm_instances(plan)[name].vm for wave in waves for name in wave.vms]
    names = {host.name for vm in vms for host in hosts_of(plan, vm)}
    names.update(host for wave in waves for host in wave.interim_hosts)
    return [host for host in hosts_of(plan) if host.name in names or not vms]


def _missing(plan: Plan, hosts: Sequence[OldHost]) -> dict[Answer, list[str]]:
    return by_key((answer, host.name) for host in hosts for answer in missing_answers(plan, host))


def host_confirmations(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[Confirmation]:
    if owned := [node.name for node in other_nodes(plan) if node.owned]:
        yield Confirmation(
            "empty-nodes",
            f"No VM runs on {join_names(owned)}, which the build erases before any VM moves.",
            "List the VMs on each server. If they run the VMs today, list the servers as existing "
            "hosts that become nodes.",
        )
    if plan.powered_off_vms:
        yield Confirmation(
            "powered-off-vms",
            f"The client no longer needs {pluralize(plan.powered_off_vms, 'powered-off VM')}, "
            "which no wave moves.",
            "Archive such VMs or add them to the plan before the existing hosts are erased.",
        )
    if appliances := retired_appliances(plan):
        yield Confirmation(
            "vmware-appliances",
            f"Only VMware needs {describe_vms(plan, appliances)}, which will be deleted after the "
            "last wave instead of migrated.",
            "Confirm this with the client. The Migration step can migrate such a VM instead.",
        )
    yield from controller_confirmations(plan)
    if imports := [wave for wave in waves if "hyper_v" in wave.methods and not wave.recreates]:
        yield from _about_imports(plan, _hosts(plan, imports))
    if live := [wave for wave in waves if not wave.needs_shutdown]:
        yield from _about_processors(plan, _hosts(plan, live))
        yield MOVABLE_VMS
    if chosen_method(plan) != "hyper_v":
        yield from _about_method(plan, waves)


def _about_imports(plan: Plan, hosts: Sequence[OldHost]) -> Iterator[Confirmation]:
    missing = _missing(plan, hosts)
    oldest, target = SOURCE_VERSIONS[plan.oldest_version][0], plan.oldest_version
    if names := missing.get("version"):
        yield Confirmation(
            "host-versions",
            f"The operating system of {join_names(names)} is at least {version(oldest)}, and no "
            "newer than that of the nodes.",
            "Run winver on each host.",
        )
    if names := missing.get("domain"):
        yield Confirmation(
            "host-domain",
            f"The cluster's domain, or a trusted one, includes {join_names(names)}.",
            "Look up each host's domain in Server Manager.",
        )
    may_be_old = any(drops_old_versions(host.windows_server or oldest, target) for host in hosts)
    if may_be_old and not knows_all_versions(plan):
        yield Confirmation(
            "vm-versions",
            f"Every VM has configuration version {MIN_VM_VERSION} or later. Updating one takes a "
            "shutdown.",
            "Get-VM | Format-Table Name, Version",
            is_command=True,
        )


def _about_processors(plan: Plan, hosts: Sequence[OldHost]) -> Iterator[Confirmation]:
    if moves_in_compatibility_mode(plan):  # Then only the vendor matters.
        hosts = [host for host in hosts if "processor" in missing_answers(plan, host)]
    if names := [host.name for host in hosts if not has_proven_processors(plan, host)]:
        yield Confirmation(
            "processors",
            f"The nodes' processors are from the same vendor as those of {join_names(names)}, and "
            "of the same or a newer generation.",
            "Compare the models before you order.",
        )


def _about_method(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[Confirmation]:
    key = chosen_method(plan)
    if key == "guest":
        return
    tool = "The backup software" if key == "backup" else METHODS[key].title
    how = "Migrate a test VM before the pilot."
    is_ours = key == "backup" and sells_backup(plan)
    ability = "bring VMs from the existing hosts to Hyper-V"
    if has_only_physical(plan):
        ability = "restore physical servers as Hyper-V VMs"
    yield Confirmation(
        "migration-method",
        f"{tool} can {ability}." if is_ours else f"{tool} is available, and can {ability}.",
        f"{how} {METHODS[key].limits}" if source_platform(plan) == "vmware" else how,
    )
    if key == "wac":
        yield Confirmation(
            "vddk",
            "A copy of VMware VDDK 8.0.3 is at hand, because Broadcom no longer offers it.",
            "Find the copy before the order. Without one, choose another method.",
        )
    members = [member for wave in waves for member in wave.members if member.method == key]
    if unknown := [member.name for member in members if "unknown_guest" in member.issues]:
        yield Confirmation(
            "guest-systems",
            f"{tool} and Hyper-V support the guest OS of {describe_vms(plan, unknown, MAX_NAMES)}.",
            "Enter each VM's guest OS, or import an inventory that lists it.",
        )

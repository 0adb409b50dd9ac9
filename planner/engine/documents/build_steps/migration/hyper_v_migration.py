"""Build steps that prepare a migration from standalone Hyper-V hosts or from an old cluster."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.vm_versions import can_import
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps.migration.waves import access, attached_disks
from planner.engine.documents.build_steps.migration.waves.methods import uses_move_vm
from planner.engine.documents.build_steps.migration.waves.route import Route, existing_hosts
from planner.engine.documents.build_steps.migration.waves.standalone import route_from_hosts
from planner.engine.documents.build_steps.model import DESK, Step, once, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.nodes.vmm import add_to_vmm
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.content.steps import Instruction
from planner.engine.vm_moves.choices import wanted_methods

FIRST_STEP = "prepare-migration"
RETIRE_HOSTS = "retire-hyper-v-hosts"
COPY_SCRIPTS = (
    "Copy the build kit's waves folder to each existing host and new node, and run the waves' "
    "scripts from there. Its README.txt explains how to allow them, or paste them instead."
)
OUTSIDE_CONTROLLER = "Check that a domain controller will keep running outside the cluster."


def keeps_controller_outside(plan: Plan) -> bool:
    return plan.directory.mode != "workgroup" and plan.directory.controller_outside is not False


def needs_migration_share(plan: Plan) -> bool:
    return (plan.is_migration or plan.moves_from_hosts) and "hyper_v" in wanted_methods(plan)


def prepare_replacement(plan: Plan) -> Iterator[Step]:
    waves = change_plan(plan).vm_moves
    yield _prepare(plan)
    yield from _connect(plan, needs_move_vm=any(map(uses_move_vm, waves)))
    yield from add_to_vmm(plan)


def prepare_hosts(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[Step]:
    route = route_from_hosts(plan)
    yield _prepare(plan)
    yield replace(check_vms(route), where=existing_hosts(plan))
    if route.has_cmdlets:
        yield from _connect(plan, needs_move_vm=any(map(uses_move_vm, waves)))


def _connect(plan: Plan, *, needs_move_vm: bool) -> Iterator[Step]:
    if can_import(plan):
        yield from access.copy_certificates(plan)
    if not is_2008r2(plan.baseline or plan):
        yield access.match_switches(plan)
    if needs_move_vm:
        yield from access.allow_migration(plan)


def _prepare(plan: Plan) -> Step:
    unsafe_places = "a VM or a volume that moves"
    remedy = "keep a standalone host for one, or promote another server"
    if awaits_nodes(plan):
        unsafe_places = "an existing host or one of its VMs"
        remedy = (
            "stop until the directory team has provided one elsewhere, which its sheet requires "
            "before the build"
        )
    actions = [
        "" if plan.is_change else "Have the client back up the VMs, and test a restore.",
        "Delete checkpoints, wait for them to merge, and eject ISO files.",
        "Note each guest's IP settings. A dynamic MAC address can change at the next start, so "
        "make it static at the next shutdown of any guest that depends on it, such as Linux.",
        "Create a migration share for the VMs' records, which only administrators can access. It "
        f"must not be on {unsafe_places}.",
        "Enter its path in the values file, and copy that to the new nodes."
        if plan.baseline and not is_2008r2(plan.baseline)
        else "",
        COPY_SCRIPTS if Route(plan.baseline, plan, name=None).has_cmdlets else "",
        "Keep the new nodes from installing updates and restarting during a wave.",
    ]
    if keeps_controller_outside(plan) and not plan.is_change:
        actions.append(
            "One domain controller with DNS must stay outside the cluster. If all of them are on "
            f"the existing hosts, {remedy}."
        )
    return once(
        "Prepare the VMs",
        DESK,
        key=FIRST_STEP,
        how=actions,
        expected="Every VM has a backup, no checkpoints and an agreed time for its migration.",
    )


def check_vms(route: Route, *, copies_vms: bool = True) -> Step:
    how: list[Instruction] = ["Look up each VM's disks and devices in Hyper-V Manager."]
    if route.has_cmdlets:
        how = [
            run(
                f"$all = {route.old_vms}",
                "$all | Format-Table Name, State, Version, Generation, Path",
                "$all.HardDrives | Format-List VMName, Path, DiskNumber, "
                "SupportPersistentReservations",
                "$all.FibreChannelHostBusAdapters | Format-Table",
                lead="List the VMs and their disks, and save the output.",
            )
        ]
    wave = "its host's last wave" if route.changes_between_waves else "the last wave"
    how.append(
        "A VM with a shared disk (SupportPersistentReservations), a pass-through disk "
        "(DiskNumber), a virtual HBA or a host device must be off while it moves. If the "
        f"plan does not provide for that, agree on a window, and leave it for {wave}."
    )
    if route.has_cmdlets and copies_vms:
        how.append(
            f"For such a VM, the kit has the scripts {attached_disks.DETACH} and "
            f"{attached_disks.ATTACH}, to run before and after it moves. Each begins with its "
            "instructions."
        )
    if can_import(replace(route.new, baseline=route.old)) and at_least(
        route.new.oldest_version, "2022"
    ):
        how.append(
            "The new nodes need configuration version 8.0 or later. If the plan does not provide "
            "for an older VM, agree on a window to shut it down and run Update-VMVersion. This "
            "needs Windows Server 2016 or later, and cannot be undone."
        )
    expected = "Every VM that is kept is in a wave."
    if not route.old:
        how.append("If VMs on different hosts have the same name, rename one in Hyper-V Manager.")
        if route.new.directory.mode != "workgroup":
            expected = "Every VM is in a wave, and a domain controller keeps running during each."
    return route.on_old(
        "Check the VMs for the migration",
        *how,
        key="check-vms",
        expected=expected,
    )

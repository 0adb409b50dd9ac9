"""Build steps that migrate VMs from standalone Hyper-V hosts, or prepare a cluster's replacement.

A replacement's waves are tasks of its change plan. Nothing is known about standalone hosts, so
their steps also cover the VMs that cannot be live migrated.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.analysis.unnamed_vms import describe_vms
from planner.change_plan import change_plan
from planner.change_plan.new_cluster.methods import can_migrate_live
from planner.change_plan.new_cluster.waves import standalone_waves
from planner.change_plan.vm_versions import can_import
from planner.change_plan.work import MoveVms
from planner.core.formatting import hours
from planner.core.plan import Plan, at_least
from planner.documents.build_steps.command_line import placeholder
from planner.documents.build_steps.model import DESK, Moves, Step, once, run
from planner.documents.build_steps.move import FIRST_STEP
from planner.documents.build_steps.name_lists import all_names
from planner.documents.build_steps.plan_terms import is_2008r2, volume_folder
from planner.documents.build_steps.vms import place_vms
from planner.documents.build_steps.waves import access, arrival, attached_disks, records, transfer
from planner.documents.build_steps.waves.methods import uses_move_vm
from planner.documents.build_steps.waves.route import Route
from planner.documents.content.steps import Caution, Checklist, Instruction

RETIRE_HOSTS = "retire-hyper-v-hosts"
OUTSIDE_CONTROLLER = "Check that a domain controller will keep running outside the cluster."


def describe_downtime(plan: Plan) -> str:
    if plan.is_change:
        return change_plan(plan).downtime_statement
    if can_migrate_live(plan):
        return "A VM that cannot be live migrated is down while its disks are copied."
    return "Each VM is down while its disks are copied."


def keeps_controller_outside(plan: Plan) -> bool:
    return plan.directory.mode != "workgroup" and plan.directory.controller_outside is not False


def prepare_replacement(plan: Plan) -> Iterator[Step]:
    waves = change_plan(plan).vm_moves
    yield _prepare(plan)
    yield from _connect(plan, needs_move_vm=any(map(uses_move_vm, waves)))


def migrate_from_hyper_v(plan: Plan, moves: Moves) -> Iterator[Step]:
    route = Route(None, plan, placeholder("wave"))
    yield _prepare(plan)
    yield check_vms(route)
    yield from _connect(plan, needs_move_vm=can_migrate_live(plan))
    yield _schedule(plan, () if moves else standalone_waves(plan))
    if route.has_cmdlets:
        call = "RecordVMs -Folder <destination> -Names <VMs on this host>"
        yield records.record_wave(
            route,
            [call],
            "Record the VMs of each destination with a line of their own.",
            with_hardware=True,
        )
        yield from _all_methods(route)
        yield arrival.add_roles(route)
    else:
        yield arrival.recreate_by_hand()
    yield arrival.accept(are_recreated=True)
    yield from place_vms(plan)
    if can_migrate_live(plan):
        yield access.remove_delegation(plan)
    yield _retire_hosts(plan)


def _connect(plan: Plan, *, needs_move_vm: bool) -> Iterator[Step]:
    if can_import(plan):
        yield from access.copy_certificates(plan)
    if not is_2008r2(plan.baseline or plan):
        yield access.match_switches(plan)
    if needs_move_vm:
        yield from access.allow_migration(plan)


def _prepare(plan: Plan) -> Step:
    actions = [
        "" if plan.is_change else "Back up the VMs, and test a restore.",
        "Delete checkpoints, wait for them to merge, and eject ISO files.",
        "Note each guest's IP settings. A dynamic MAC address can change at the next start, so "
        "make it static at the next shutdown of any guest that depends on it, such as Linux.",
        "Create a migration share for the VMs' records, which only administrators can access. It "
        "must not be on a VM or a volume that moves.",
        "Enter its path in the values file, and copy that to the new nodes."
        if plan.baseline and not is_2008r2(plan.baseline)
        else "",
        "Keep the new nodes from installing updates and restarting during a wave.",
    ]
    if keeps_controller_outside(plan) and not plan.is_change:
        actions.append(
            "One domain controller with DNS must stay outside the cluster. If all of them are on "
            "the existing hosts, keep a standalone host for one, or promote another server."
        )
    return once(
        "Prepare the VMs",
        DESK,
        key=FIRST_STEP,
        how=actions,
        expected="Every VM has a backup, no checkpoints and an agreed time for its migration.",
    )


def check_vms(route: Route) -> Step:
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
    how.append(
        "A VM with a shared disk (SupportPersistentReservations), a pass-through disk "
        "(DiskNumber), a virtual HBA or a host device must be off while it moves. If the "
        "plan does not provide for that, agree on a window, and leave it for the last wave."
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


def _schedule(plan: Plan, waves: Sequence[MoveVms]) -> Step:
    rows, folders = [], set()
    for wave in waves:
        for index, (volume, names) in enumerate(records.vms_by_volume(plan, wave).items()):
            duration = hours(wave.minutes / 60) if wave.is_size_known else "Unknown"
            effect = "VMs stop" if wave.needs_shutdown else "live"
            if folder := volume_folder(plan, volume):
                folders.add(folder)
            rows.append(
                (
                    wave.name,
                    describe_vms(plan, names) or "All VMs",
                    volume or "Cluster storage",
                    "" if index else f"{duration}, {effect}",
                )
            )
    return once(
        "Schedule the waves",
        DESK,
        key="schedule-waves",
        how=(
            "Do the following steps for one wave at a time, up to the test of its VMs. Let the "
            "first wave run for a business day before you continue.",
            Checklist(("Wave", "VMs", "Destination", "Time"), tuple(rows))
            if waves
            else "The waves are in waves.xlsx.",
            f"The VMs go in {all_names(sorted(folders))}." if folders else "",
            records.spanning_note(plan, (name for wave in waves for name in wave.vms)),
            "To roll back a copied VM, shut down and delete the new VM, and start the original. "
            "Before you try again, delete its .copied file in the wave's folder."
            if not is_2008r2(plan)
            else "",
        ),
        expected="The applications' owners have agreed to the dates.",
    )


def _all_methods(route: Route) -> Iterator[Step]:
    """Yield every way across. Each step passes over the VMs that have already left their host."""
    export, register = transfer.export(route), arrival.register(route)
    shut_down = transfer.shut_down(route)
    is_live = can_migrate_live(route.new)
    yield replace(attached_disks.detach(route), optional=True)
    if is_live:
        yield transfer.migrate(route, is_live=True)
        shut_down = _only_if(
            shut_down, "for VMs that could not be live migrated, and then repeat the previous step"
        )
        export = _only_if(export, "if the host is not in a trusted domain")
        register = _only_if(register, "after an export")
    yield from (shut_down, export, register)
    yield _only_if(
        transfer.copy_disks(route),
        "if the new nodes cannot run the VMs' configuration version, in place of an export",
    )
    yield _only_if(arrival.recreate(route), "after copying the disks")
    yield replace(attached_disks.attach(route), optional=True)


def _only_if(step: Step, condition: str) -> Step:
    return replace(step, optional=True, body=(f"Do this only {condition}.", *step.body))


def _retire_hosts(plan: Plan) -> Step:
    can_update = can_import(plan) and at_least(plan.oldest_version, "2016")
    return once(
        "Decommission the existing hosts",
        DESK,
        key=RETIRE_HOSTS,
        how=(
            Caution("You cannot roll back afterward. Wait until the client has accepted every VM."),
            OUTSIDE_CONTROLLER if keeps_controller_outside(plan) else "",
            "Shut down each existing host once it runs no VM, and stop monitoring it.",
            "At each VM's next shutdown, run Update-VMVersion." if can_update else "",
        ),
        expected="All migrated VMs run on the new cluster while the retired hosts are off.",
    )

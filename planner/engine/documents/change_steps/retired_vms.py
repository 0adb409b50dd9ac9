"""Steps that retire the VMs that do not move to a new cluster."""

from collections.abc import Iterator, Sequence

from planner.engine.documents.build_steps.command_line import Code, Value, literal
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.migration.waves.transfer import REQUIRE_OFF
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.change_steps.blanks import vm_list
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition
from planner.engine.documents.change_steps.vm_names import mark_guessed_names
from planner.engine.documents.content.steps import Caution, Instruction


def retire_vms(change: Transition, vms: Sequence[str]) -> Iterator[Step]:
    if not vms:
        return
    route = Route(change.before, change.after, None)
    names = vm_list(mark_guessed_names(change, vms), "VMs to retire")

    def for_each_vm(instruction: str, *lines: str) -> Instruction:
        if is_2008r2(change.before):
            return instruction
        return as_unit(*_for_each_named_vm(names, *lines), lead=instruction)

    yield once(
        "Confirm and back up the VMs to retire",
        "with the applications' owners",
        key="confirm-retired-vms",
        how=(
            f"This plan does not migrate {change.overview.describe_vms(vms)}. Have the client "
            "confirm in writing, by name, each VM that is no longer needed.",
            "Move any users and services off these VMs, and demote any domain controller.",
            "Take a final backup, test a restore, and agree on how long to keep the backup.",
        ),
        expected="Each VM to retire has the client's confirmation and a backup.",
    )
    yield route.on_old(
        "Shut down the VMs to retire",
        for_each_vm("Shut down the confirmed VMs.", "if ($vm.State -ne 'Off') { $vm | Stop-VM }"),
        key="stop-retired-vms",
        expected="Each of them is Off, and the remaining applications work without them.",
    )
    yield route.on_old(
        "Remove the retired VMs",
        Caution("Removing a VM deletes its configuration."),
        for_each_vm(
            "Remove each VM and its role, and note the paths of its virtual disks, which remain.",
            REQUIRE_OFF,
            "$vm.HardDrives.Path",
            *route.remove_role,
            "$vm | Remove-VM -Force",
        ),
        "On storage that the new cluster will use, delete those disks unless another VM uses them.",
        key="remove-retired-vms",
        expected="Hyper-V Manager no longer lists the VMs.",
    )


def _for_each_named_vm(names: Value, *lines: str) -> Iterator[str]:
    yield f"$names = {literal(names, 'VMs')}"
    yield from for_each(
        "name",
        Code("$names"),
        f"$vm = {ALL_VMS} | Where-Object {{ $_.Name -eq $name }}",
        'if (-not $vm) { Write-Warning "No VM is named $name."; continue }',
        'if (@($vm).Count -gt 1) { throw "Several VMs are named $name." }',
        *lines,
    )

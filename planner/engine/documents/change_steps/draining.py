"""Steps that take a node or VMs out of service, and return them."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.volume_space import NEARLY_FULL_PERCENT
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.model import Task
from planner.engine.core.text.formatting import gib
from planner.engine.documents.acceptance.conditions import (
    needs_storage_maintenance_mode,
)
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    Code,
    argument,
    command,
    literal,
    placeholder,
)
from planner.engine.documents.build_steps.model import Step, as_unit, run
from planner.engine.documents.build_steps.nodes.joining import migration_test
from planner.engine.documents.build_steps.nodes.leaving import (
    LOCKED_GUEST,
    drain_actions,
    health_check,
)
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.storage_maintenance import (
    END_MAINTENANCE,
    find_drives,
)
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition, on
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.rules.checks.storage.space import nearly_full_volumes

STOPPED_VMS = placeholder("VMs to stop")
# Get-VM omits a VM whose configuration has gone offline with its volume.
REGISTER_VMS = (
    "Get-ClusterResource | Where-Object { $_.ResourceType -like 'Virtual Machine Configuration' } "
    "| Start-ClusterResource"
)


def drain(change: Transition, *, pauses_drives: bool) -> Step:
    plan, node = change.before, change.old_node
    conditions = health_check(plan, has_repairs=bool(change.overview.preparation.repairs))
    how: list[Instruction] = [f"Start only if {conditions}."]
    # A volume that the change itself extends is no longer full at its end.
    for space in nearly_full_volumes(change.overview.tasks[-1].after):
        if space.volume.name.casefold() in plan.volume_by_name:
            how.append(
                f"Check that more than {100 - NEARLY_FULL_PERCENT}% of {space.volume.name} is free."
            )
    if change.is_rollback:
        how = [
            "Skip this step if the node is still paused, and any later one that has nothing to "
            "undo."
        ]
    how += drain_actions(plan, node.name, plan.version_of(node), pauses_drives=pauses_drives)
    verify = f"Get-VM -ComputerName {argument(node.name, 'node')}"
    expected = "lists no running VM. Move or shut down any that remain."
    if is_2008r2(plan):
        verify, expected = "", f"On {node.name}, Hyper-V Manager {expected}"
    return on(
        change.peer, f"Drain {node.name}", *how, key="drain-node", verify=verify, expected=expected
    )


def resume(change: Transition, *, tests_migration: bool) -> Step:
    """Return the step that resumes a node. After risky work, only a test VM moves to it."""
    plan, node = change.after, change.new_node
    lines: list[str] = []
    if needs_storage_maintenance_mode(plan):
        lines += [*find_drives(literal(node.name, "node")), END_MAINTENANCE]
    failback = "NoFailback" if tests_migration or change.receives_stopped_vms else "Immediate"
    lines.append(
        command(
            "Resume-ClusterNode", Name=node.name, Failback=OMIT if is_2008r2(plan) else failback
        )
    )
    how: list[Instruction] = [run(*lines, lead="Resume the node." if tests_migration else "")]
    if tests_migration:
        how += migration_test(plan, node.name, change.peer.name)
    return on(
        change.peer,
        f"Resume {node.name}",
        *how,
        key="resume-node",
        expected=f"Continue only when {health_check(plan)}.",
    )


def _vms_to_stop(task: Task) -> str:
    if task.downtime == "all":
        return "all VMs"
    if task.memory_to_free_gib:
        return "those that the client needs least"
    names = describe_vms(task.before, task.stopped_vms)
    if task.is_estimate:
        return f"{names} and any other affected VMs" if names else "the affected VMs"
    sizes = [vm_instances(task.before)[name].vm.memory_gib or 0 for name in task.stopped_vms]
    return f"{names} ({gib(sum(sizes))} of memory)" if task.drain and all(sizes) else names


def stop_vms(change: Transition, task: Task) -> Step:
    vms = _vms_to_stop(task)
    to_free = (
        f"Free at least {gib(task.memory_to_free_gib)} of memory, and more if a running VM would "
        "still fit on no other node."
    )
    stop = f"{ALL_VMS} | Where-Object {{ $_.Name -in {STOPPED_VMS.text} }} | Stop-VM"
    return on(
        change.peer,
        "Shut down the VMs",
        Caution("The downtime starts here."),
        f"Note which VMs are running. Shut down {vms}, with any domain controller last.",
        to_free if task.memory_to_free_gib else "",
        *(() if is_2008r2(change.before) else (run(stop), LOCKED_GUEST)),
        "Take the array's CSVs offline." if task.kind == "cable_array" else "",
        key="stop-vms",
        expected="The VMs are Off, not Saved.",
    )


def _move_stopped_vms(change: Transition) -> Iterator[Instruction]:
    """Yield how to get the stopped VMs off the nodes that the drain has filled."""
    if not change.receives_stopped_vms or is_2008r2(change.after):
        return
    name = change.new_node.name
    yield as_unit(
        f"$node = {literal(name, 'node')}",
        f"$groups = Get-ClusterGroup | Where-Object {{ $_.Name -in {STOPPED_VMS.text} }}",
        *for_each(
            "group",
            Code("$groups"),
            'if ("$($group.OwnerNode)" -eq $node) { continue }',
            "Move-ClusterGroup -Name $group.Name -Node $node",
        ),
        lead=f"Move the stopped VMs to {name}, whose memory is free.",
    )


def start_vms(change: Transition) -> Step:
    start = f"{ALL_VMS} | Where-Object {{ $_.Name -in {STOPPED_VMS.text} }} | Start-VM"
    return on(
        change.peer,
        "Start the VMs",
        "Check that the cluster is running, and bring any offline volume online.",
        *_move_stopped_vms(change),
        "Start the VMs that you shut down, with any domain controller first. Where memory is "
        "short, move a VM to another node before you start it.",
        "" if is_2008r2(change.after) else run(REGISTER_VMS, start),
        key="start-vms",
        expected="Every VM that you noted is running, and the application owners confirm that "
        "their services work.",
    )

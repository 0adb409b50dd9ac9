"""Chooses the tests after a change, following Microsoft's table of changes and validation tests."""

from collections.abc import Iterator, Sequence
from itertools import takewhile

from planner.engine.analysis.connections.storage_paths import stack_members, storage_ports
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.effects import UNNOTICED
from planner.engine.analysis.failures.simulation import simulate_failure
from planner.engine.analysis.quorum.witness_advice import BLOCK_STORAGE
from planner.engine.change_plan.effects.effect import Effect, stopping
from planner.engine.change_plan.effects.storage_effects import vms_on
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.work import (
    AddNode,
    AddSwitch,
    CableArray,
    FullValidation,
    MoveStorage,
    RaiseFunctionalLevel,
    Reconnect,
    Validate,
    VisitNode,
    Work,
)
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba


def full_validation(target: Plan, tasks: Sequence[Task]) -> tuple[FullValidation, Effect] | None:
    """Return the validation of the disks in use, if the change calls for one."""
    volumes = target.volumes_on(*BLOCK_STORAGE)
    in_use = {volume.name for volume in volumes if volume.purpose != "witness"}
    causes: list[str] = []
    for task in tasks:
        causes += _causes(task.work)
        if isinstance(task.work, MoveStorage) and in_use <= {
            volume.name for volume in task.work.new_volumes
        }:
            causes.clear()  # All LUNs have been validated while they were still empty.
    if not causes or not in_use:
        return None
    effect = stopping(target, vms_on(target, volumes), "The storage tests take the disks offline.")
    if effect.downtime == "none":
        return None
    return FullValidation(tuple(dict.fromkeys(causes))), effect


def _causes(work: Work) -> Iterator[str]:
    if isinstance(work, AddNode):
        yield "adding a node"
    if isinstance(work, AddSwitch) and work.switch.kind == "fibre_channel":
        yield "adding a Fibre Channel switch"
    if isinstance(work, Reconnect) and work.converted_arrays:
        yield "changing the storage type"
    if isinstance(work, VisitNode):
        if work.enables_mpio:
            yield "enabling MPIO"
        if Hba in map(type, work.removed_ports) and Hba in map(type, work.installed_ports):
            yield "replacing an HBA"


def final_validation(target: Plan, tasks: Sequence[Task], *, removes_vlans: bool) -> Validate:
    has_luns = bool(target.volumes_on(*BLOCK_STORAGE))
    # Raising the functional level starts with storage tests of its own.
    untested = takewhile(lambda task: task.kind != RaiseFunctionalLevel.kind, reversed(tasks))
    return Validate(
        tests_storage=has_luns and any(_changes_paths(task.work) for task in untested),
        tested_switches=tuple(_switches_to_test(target, tasks)),
        removes_vlans=removes_vlans,
    )


def _changes_paths(work: Work) -> bool:
    if any(_causes(work)):  # The full validation may be put off.
        return True
    if not isinstance(work, VisitNode):
        return isinstance(work, CableArray | Reconnect) or work.kind == "upgrade_windows"
    changes_hba = any(isinstance(port.old or port.new, Hba) for port in work.ports)
    changes_mpio = any(change.is_in("storage/mpio") for change in work.settings)
    old_ports = storage_ports(work.old_setup, work.old, "iscsi")
    return (
        changes_hba or changes_mpio or old_ports != storage_ports(work.new_setup, work.new, "iscsi")
    )


def _switches_to_test(target: Plan, tasks: Sequence[Task]) -> Iterator[str]:
    """Yield the switches of the same type as a new one, if no VM would notice their failure."""
    kinds = {task.work.switch.kind for task in tasks if isinstance(task.work, AddSwitch)}
    for switch in target.switches:
        if switch.kind in kinds and len(stack_members(target, switch.name)) == 1:
            result = simulate_failure(target, [Component("switch", (switch.name,))])
            if result.effect == UNNOTICED:
                yield switch.name


def tests_storage(tasks: Sequence[Task]) -> bool:
    """Return whether any of the tasks runs the storage tests on the finished cluster."""
    for task in tasks:
        if isinstance(task.work, FullValidation) or (
            isinstance(task.work, Validate) and task.work.tests_storage
        ):
            return True
    return False

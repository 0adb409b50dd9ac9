"""Finds the running VMs that a replacement drops, which are retired instead of moved."""

from dataclasses import replace

from planner.analysis.placement.model import instance_names, vm_instances
from planner.change_plan.new_cluster.successors import vm_successors
from planner.core.baseline import existing_device
from planner.core.name_ranges import natural_sorted
from planner.core.plan import Plan
from planner.schema import Vm


def dropped_vms(old: Plan, new: Plan) -> list[str]:
    """Return the VMs that ``new`` lacks, unless a fixed wave moves them."""
    missing, _ = _unmatched(old, new)
    fixed = {name.casefold() for wave in new.work.waves for name in wave.vms}
    return natural_sorted(name for name in missing if name.casefold() not in fixed)


def guessed_vms(old: Plan, new: Plan) -> dict[str, list[str]]:
    """Map each row of which nobody recorded the origin to the running VMs that it may stand for."""
    return _unmatched(old, new)[1]


def _unmatched(old: Plan, new: Plan) -> tuple[list[str], dict[str, list[str]]]:
    # A row without a record may hold running VMs under another name, so the most similar stay.
    if not new.vms:
        return [], {}
    successors = vm_successors(old, new)
    kept_names = set(successors.values())
    missing: dict[Vm, list[str]] = {}
    for name, instance in vm_instances(old).items():
        if name not in successors:
            missing.setdefault(instance.vm, []).append(name)
    guesses = {}
    for row in new.vms:
        if missing and row.origin != "new" and kept_names.isdisjoint(instance_names(row)):
            guesses[row.name] = _take_similar(missing, row)
    return [name for names in missing.values() for name in names], guesses


def _take_similar(missing: dict[Vm, list[str]], added: Vm) -> list[str]:
    def difference(vm: Vm) -> tuple[float, float]:
        memory_gib = abs((vm.memory_gib or 0) - (added.memory_gib or 0))
        return memory_gib, abs(_disk_gib(vm) - _disk_gib(added))

    taken: list[str] = []
    while missing and len(taken) < added.count:
        closest = min(missing, key=difference)
        taken.append(missing[closest].pop(0))
        if not missing[closest]:
            del missing[closest]
    return taken


def _disk_gib(vm: Vm) -> float:
    return sum(disk.size_gib or 0 for disk in vm.disks)


def retired_vms(old: Plan, new: Plan) -> tuple[str, ...]:
    return tuple(dropped_vms(old, new)) if new.work.retire_dropped_vms else ()


def with_retirement_decided(plan: Plan) -> Plan:
    """Record that a replacement retires the VMs that it drops.

    Version 1.4.0 moved them, and its plans may have started such a wave. They therefore keep their
    waves until the next save, which fixes the started ones.
    """
    if plan.baseline is None or plan.work.retire_dropped_vms is not None:
        return plan
    keeps_servers = any(existing_device(plan, node) for node in plan.nodes)
    if keeps_servers or not dropped_vms(plan.baseline, plan):
        return plan
    return replace(plan, work=replace(plan.work, retire_dropped_vms=True))

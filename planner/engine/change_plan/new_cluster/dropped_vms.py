"""Finds the running VMs that a replacement drops, which are retired instead of moved."""

from dataclasses import replace

from planner.engine.analysis.placement.model import instance_names, vm_instances
from planner.engine.change_plan.new_cluster.successors import vm_successors
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.core.workload.vm_origins import is_recorded_as_new
from planner.engine.schema import Vm

MAX_PAIRS = 5  # More rows than this share one question.


def dropped_vms(old: Plan, new: Plan) -> list[str]:
    """Return the VMs that ``new`` lacks, unless a fixed wave moves them."""
    missing, rows = _unmatched(old, new)
    if sum(row.count for row in rows) >= sum(map(len, missing.values())):
        return []
    for row in rows:
        _take_similar(missing, row)
    fixed = {name.casefold() for wave in new.work.waves for name in wave.vms}
    return natural_sorted(
        name for names in missing.values() for name in names if name.casefold() not in fixed
    )


def guessed_vms(old: Plan, new: Plan) -> list[tuple[list[str], list[str]]]:
    """Pair the rows whose origin nobody recorded with the running VMs that they may stand for."""
    missing, rows = _unmatched(old, new)
    if missing and len(rows) > MAX_PAIRS:
        dropped = set(dropped_vms(old, new))
        vms = [name for names in missing.values() for name in names if name not in dropped]
        return [([row.name for row in rows], vms)]
    return [([row.name], _take_similar(missing, row)) for row in rows if missing]


def _unmatched(old: Plan, new: Plan) -> tuple[dict[Vm, list[str]], list[Vm]]:
    """Return the running VMs without a successor, and the new rows that may hold them."""
    if not new.vms:
        return {}, []
    successors = vm_successors(old, new)
    kept_names = set(successors.values())
    missing: dict[Vm, list[str]] = {}
    for name, instance in vm_instances(old).items():
        if name not in successors:
            missing.setdefault(instance.vm, []).append(name)
    added = (row for row in new.vms if kept_names.isdisjoint(instance_names(row)))
    return missing, [row for row in added if not is_recorded_as_new(new, row)]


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

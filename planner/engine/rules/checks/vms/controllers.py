"""Rules about the virtual disk controllers of VMs."""

from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded
from planner.engine.core.workload.vms import disks_with_unusual_size, group_by_vm
from planner.engine.rules.base import Level, Problem, Unknown, rule, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.vm_limits import generation_of
from planner.engine.schema import Vm

IDE_DISKS = 4  # LIM-15
SCSI_DISKS = 4 * 64  # LIM-16, LIM-17
MAX_DISKS = {1: IDE_DISKS + SCSI_DISKS, 2: SCSI_DISKS}
GENERATION_1_BOOT_GIB = 2048  # LIM-23


@rule(
    Level.BLOCKER,
    title="Too many virtual disks for the VM",
    why="Hyper-V supports up to 256 SCSI disks per VM, plus four IDE disks on generation 1 VMs.",
    remedy="Use fewer, larger virtual disks.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("T-EE405267")),
    facts=("LIM-15", "LIM-16", "LIM-17"),
)
def too_many_disks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with more virtual disks than its generation supports."""
    lowest_limit = min(MAX_DISKS.values())
    for vm in plan.vms:
        number = len(vm.disks)
        if number <= lowest_limit:
            continue
        generation = generation_of(plan, vm)
        if generation is None and number <= max(MAX_DISKS.values()):
            yield Unknown(vm_subject(vm), "generation")
            continue
        if generation is None:  # Both limits are exceeded, so name the higher one.
            generation = 1
        max_disks = MAX_DISKS[generation]
        if number > max_disks:
            disk_count = f"{vm.name} has {number} disks"
            yield Problem(
                vm_subject(vm),
                f"{disk_count}, but a generation {generation} VM supports a maximum of "
                f"{max_disks}.",
            )


@rule(
    Level.BLOCKER,
    title="Boot disk too large for generation 1 VM",
    why="A generation 1 VM cannot boot from a disk larger than 2 TiB.",
    remedy=(
        "Use a system disk of up to 2 TiB and a separate data disk. On Windows Server 2012 R2 or "
        "later, you can use a generation 2 VM instead."
    ),
    source=source("W-GEN"),
    facts=("LIM-23",),
)
def boot_disk_too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each generation 1 VM that has no disk small enough to boot from."""
    for vm, _ in group_by_vm(disks_with_unusual_size(plan)):
        if not _all_too_large(vm):
            continue
        undecided = [disk for disk in vm.disks if disk.size_gib is None]
        generation = generation_of(plan, vm)
        if generation is None:
            yield Unknown(vm_subject(vm), "generation")
        elif generation == 1:
            for disk in undecided:
                yield Unknown(path("vms", vm.name, "disks", disk.name), "size_gib")
            if not undecided:
                smallest_gib = min(disk.size_gib or 0 for disk in vm.disks)
                reason = (
                    f"{vm.name} cannot boot because its smallest disk is "
                    f"{format_rounded(smallest_gib)} GiB"
                )
                message = (
                    f"{reason} and the boot disk of a generation 1 VM is limited to "
                    f"{GENERATION_1_BOOT_GIB:,} GiB."
                )
                yield Problem(vm_subject(vm), message)


def _all_too_large(vm: Vm) -> bool:
    """Return whether all of the VM's known disk sizes are too large for a generation 1 boot disk.

    Return ``False`` if no size is known.
    """
    sizes = [disk.size_gib for disk in vm.disks if disk.size_gib is not None]
    return bool(sizes) and min(sizes) > GENERATION_1_BOOT_GIB

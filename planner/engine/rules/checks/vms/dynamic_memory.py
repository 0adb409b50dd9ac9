"""Rules about Dynamic Memory: minimum, startup and maximum."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, join_names
from planner.engine.core.workload.guest_os import LINUX, parse_guest_os
from planner.engine.core.workload.vms import vms_with_dynamic_memory
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.facts import source

BLOCK_GIB = 0.125


def has_dynamic_memory(plan: Plan) -> bool:
    return bool(vms_with_dynamic_memory(plan))


@rule(
    Level.BLOCKER,
    title="Inconsistent Dynamic Memory limits",
    why="Hyper-V requires a VM's startup memory to be between its minimum and maximum memory.",
    remedy=("Make sure that the startup memory is between “Minimum memory” and “Maximum memory”."),
    source=source("W-DYNMEM"),
    facts=("MEM-06",),
    applies=has_dynamic_memory,
)
def bounds_out_of_order(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose minimum, startup and maximum memory are not in ascending order.

    The memory limit rule reports the open question if the startup memory is not set.
    """
    for vm in vms_with_dynamic_memory(plan):
        bounds = vm.dynamic_memory
        if bounds is None:
            continue
        minimum = bounds.minimum_gib
        start = vm.memory_gib
        maximum = bounds.maximum_gib
        sizes = [gib for gib in (minimum, start, maximum) if gib is not None]
        if sizes != sorted(sizes):
            steps = (("minimum", minimum), ("startup", start), ("maximum", maximum))
            settings = ", ".join(
                f"{label} {format_rounded(gib)} GiB" for label, gib in steps if gib is not None
            )
            yield Problem(
                vm_subject(vm),
                f"The Dynamic Memory settings for {vm.name} are inconsistent ({settings}).",
            )
            continue
        for field, value in (("minimum_gib", minimum), ("maximum_gib", maximum)):
            if value is None:
                yield Unknown(vm_subject(vm), f"dynamic_memory/{field}")


@rule(
    since("2012", Level.RISK),
    title="Linux memory settings not multiples of 128 MiB",
    why=(
        "If a Linux VM's startup, minimum and maximum memory are not multiples of 128 MiB, adding "
        "memory can fail, and the guest OS might never see an increase."
    ),
    remedy="Set “Memory”, “Minimum memory” and “Maximum memory” to multiples of 0.125 GiB.",
    source=source("PRACTICE"),
    more_sources=(source("W-UBUNTU"), source("W-RHEL"), source("W-SUSE")),
    source_note=(
        "The pages give this advice for Ubuntu, Red Hat and SUSE. The rule also applies it to "
        "Debian and Oracle Linux."
    ),
    facts=("HVS-13",),
    applies=has_dynamic_memory,
)
def not_in_blocks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Linux VM whose Dynamic Memory values are not multiples of 128 MiB.

    Other rules report open questions for missing values.
    """
    for vm in vms_with_dynamic_memory(plan):
        bounds = vm.dynamic_memory
        if bounds is None or parse_guest_os(vm.guest_os or "").family not in LINUX:
            continue
        amounts = (bounds.minimum_gib, vm.memory_gib, bounds.maximum_gib)
        misaligned = [f"{gib:g}" for gib in amounts if gib and gib % BLOCK_GIB]
        if misaligned:
            is_plural = len(set(misaligned)) > 1
            noun = "values" if is_plural else "value"
            verb = "are not multiples" if is_plural else "is not a multiple"
            message = (
                f"{vm.name} runs {vm.guest_os}, but its Dynamic Memory {noun} of "
                f"{join_names(misaligned)} GiB {verb} of 128 MiB."
            )
            yield Problem(vm_subject(vm), message)

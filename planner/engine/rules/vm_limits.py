"""Hyper-V limits for a VM, by VM generation and the host's Windows Server version."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.text.formatting import format_rounded
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Problem, Unknown
from planner.engine.schema import Vm
from planner.engine.schema.fields import Version

TIB = 1024  # in GiB
MAX_VHDX_GIB = 64 * 1024  # LIM-14


def _by_version(*values: float) -> dict[Version, float]:
    return dict(zip(VERSIONS, values, strict=True))


# LIM-09 to LIM-12, LIM-18, LIM-19. The keys are VM generations, and the values run from Windows
# Server 2008 R2 to 2025. A limit of 0 means that the version does not have that generation.
VCPUS = {
    1: _by_version(4, 64, 64, 64, 64, 64, 64),
    2: _by_version(0, 0, 64, 240, 240, 1024, 2048),
}
MEMORY_GIB = {
    1: _by_version(64, TIB, TIB, TIB, TIB, TIB, TIB),
    2: _by_version(0, 0, TIB, 12 * TIB, 12 * TIB, 240 * TIB, 240 * TIB),
}
NICS = {
    # For 2019 and later, Microsoft's pages give either 12 or 68, so only more than 68 is certainly
    # too many.
    1: _by_version(12, 12, 12, 12, 68, 68, 68),
    2: _by_version(0, 0, 8, 8, 64, 64, 64),
}


def generation_of(plan: Plan, vm: Vm) -> int | None:
    """Return the VM's generation, defaulting to 1 on hosts older than Windows Server 2012 R2."""
    if vm.generation is None and not at_least(plan.oldest_version, "2012r2"):
        return 1
    return vm.generation


def _find_exceeded_limit(
    plan: Plan, vm: Vm, value: float, limits: dict[int, dict[Version, float]]
) -> tuple[int, float] | Unknown | None:
    """Return (VM generation, limit) if ``value`` exceeds the VM's Hyper-V limit, otherwise None.

    ``value`` is an amount such as the VM's vCPU count. ``limits`` holds the maximum by VM
    generation and then by Windows Server version. Return an open question if the result depends on
    the generation and the generation is not set.
    """
    version = plan.oldest_version
    generation = generation_of(plan, vm)
    if generation is None:
        gen1_limit = limits[1][version]
        gen2_limit = limits[2][version]
        if value <= min(gen1_limit, gen2_limit):
            return None
        if value <= max(gen1_limit, gen2_limit):
            return Unknown(path("vms", vm.name), "generation")
        # Both limits are exceeded, so report the higher one.
        generation = 1 if gen1_limit > gen2_limit else 2
    limit = limits[generation][version]
    if generation == 2 and limit == 0:  # Another rule reports that the host lacks generation 2.
        return None
    return (generation, limit) if value > limit else None


def smallest_limit(plan: Plan, limits: dict[int, dict[Version, float]]) -> float:
    """Return the lower of the generation 1 and 2 limits, which is safe for every VM in the plan.

    ``limits`` holds a Hyper-V maximum by VM generation and then by Windows Server version. The
    plan's oldest version applies.
    """
    generation_limits = [by_version[plan.oldest_version] for by_version in limits.values()]
    return min(limit for limit in generation_limits if limit)


@once_per_plan
def vms_near_a_limit(plan: Plan) -> list[Vm]:
    """Return the VMs that may exceed a vCPU, memory or NIC limit.

    VMs whose vCPUs or memory are 0 or not set are included.
    """
    max_vcpus = smallest_limit(plan, VCPUS)
    max_nics = smallest_limit(plan, NICS)
    # Comparing a float with an int would take twice as long.
    max_gib = float(smallest_limit(plan, MEMORY_GIB))
    return [
        vm
        for vm in plan.vms
        if not vm.vcpus
        or vm.vcpus > max_vcpus
        or not vm.memory_gib
        or vm.memory_gib > max_gib
        or len(vm.nics) > max_nics
        or (vm.dynamic_memory and (vm.dynamic_memory.maximum_gib or 0.0) > max_gib)
    ]


def check_vm_limit(
    plan: Plan,
    vm: Vm,
    value: float,
    limits: dict[int, dict[Version, float]],
    value_text: str,
    unit: str = "",
) -> Iterator[Problem | Unknown]:
    """Yield a problem if ``value``, such as the VM's vCPU count, exceeds its Hyper-V limit.

    ``limits`` holds the maximum by VM generation and then by Windows Server version. In the
    message, ``value_text`` describes the value and ``unit`` follows the limit. Yield an open
    question instead if the result depends on the VM's generation and the generation is not set.
    """
    exceeded = _find_exceeded_limit(plan, vm, value, limits)
    if isinstance(exceeded, Unknown):
        yield exceeded
    elif exceeded is not None:
        generation, limit = exceeded
        host = f"a generation {generation} VM on {version_name(plan.oldest_version)}"
        message = (
            f"{vm.name} has {value_text}, but {host} supports a maximum of "
            f"{format_rounded(limit)}{unit}."
        )
        yield Problem(path("vms", vm.name), message)

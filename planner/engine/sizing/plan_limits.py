"""Checks a workload against the limits of one plan, before anything is designed for it."""

from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.limits import (
    MAX_PRINT_VIEW_VMS,
    MAX_PRINT_VIEW_VOLUMES,
    MAX_VMS,
    MAX_VOLUMES,
)
from planner.engine.core.plan import Plan
from planner.engine.sizing.volumes import volumes_needed


def limit_fault(before: Plan | None, after: Plan) -> str | None:
    """Return a message if a change takes a plan beyond a limit, or further beyond it."""
    for count, limit, message in (
        (_count_vms, MAX_VMS, "The workload has {:,} VMs"),
        (_count_volumes, MAX_VOLUMES, "The workload needs {:,} volumes"),
    ):
        total = count(after)
        if total > limit and (before is None or total > count(before)):
            return (
                f"{message.format(total)}, but the limit for one plan is {limit:,}. Check the "
                "quantities and sizes, or divide the VMs among several plans."
            )
    return None


def fits_print_view(plan: Plan) -> bool:
    return (
        _count_vms(plan) <= MAX_PRINT_VIEW_VMS
        and len(plan.storage.volumes) <= MAX_PRINT_VIEW_VOLUMES
    )


def _count_vms(plan: Plan) -> int:
    return sum(vm.count for vm in plan.vms)


def _count_volumes(plan: Plan) -> int:
    """Count the volumes for VMs, including those that the designer would add."""
    existing = sum(volume.purpose == "csv" for volume in plan.storage.volumes)
    is_designed = "storage/volumes/*/size_gib" in assumed_fields(plan)
    return max(existing, volumes_needed(plan, len(plan.nodes)) if is_designed else 0)

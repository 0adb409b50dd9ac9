"""Estimates the storage for a backup that is sold with the cluster. No rule reads it."""

from math import ceil

from planner.engine.core.plan import Plan
from planner.engine.core.text.quantities import GB_PER_GIB
from planner.engine.core.workload.backup import change_percent, sold_protection, sold_retention
from planner.engine.schema import Vm

REDUCTION = 2  # by compression and deduplication
WORKING_SPACE = 1.25  # in full backups
EXTRA_DAYS = 11  # With monthly points, a chain outlasts its retention.
CHAIN_DAYS = 7  # from one full backup to the next
DAYS_OF_CHANGE_PER_MONTH = 5  # The same blocks change again and again.


def repository_size(used: float, change: float, days: int, months: int) -> float:
    """Return the space for one full backup and its restore points, in the unit of ``used``."""
    increments = days + EXTRA_DAYS if months else days - 1
    older_months = max(0, months - days // 30)
    month = min(1, DAYS_OF_CHANGE_PER_MONTH * change)
    return used / REDUCTION * (1 + change * increments + month * older_months + WORKING_SPACE)


def backup_tb(plan: Plan) -> int:
    """Return the usable storage to buy for the first server, or 0 if no backup is sold."""
    protection = sold_protection(plan)
    return _server_tb(plan, 0 if protection.copy_site else protection.immutable_days)


def second_copy_tb(plan: Plan) -> int:
    protection = sold_protection(plan)
    return _server_tb(plan, protection.immutable_days) if protection.copy_site else 0


def _server_tb(plan: Plan, immutable_days: int) -> int:
    retention = sold_retention(plan)
    if retention is None:
        return 0
    used_gib = sum(vm.count * _used_gib(vm) for vm in plan.vms)
    used_tb = used_gib * (1 + plan.capacity.growth.disks / 100) * GB_PER_GIB / 1000
    change = change_percent(plan) / 100
    size = repository_size(used_tb, change, max(retention.days, immutable_days), retention.months)
    if immutable_days:  # A chain can be deleted only once its last backup is no longer locked.
        size += used_tb / REDUCTION * (1 + change * (CHAIN_DAYS - 1))
    return max(1, ceil(size))


def _used_gib(vm: Vm) -> float:
    if vm.source and vm.source.used_gib is not None:
        return vm.source.used_gib
    return sum(disk.size_gib or 0 for disk in vm.disks)

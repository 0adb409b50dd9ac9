"""Says whether a plan sells a backup, how long that keeps its restore points, and how safely."""

from dataclasses import replace
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.schema import Vm

BACKUP_FIELDS = (  # of ``Operations``
    "backup_days",
    "backup_months",
    "backup_change_percent",
    "backup_copy_site",
    "backup_immutable_days",
)
USUAL_CHANGE_PERCENT = 5


class Retention(NamedTuple):
    days: int
    months: int

    def __str__(self) -> str:
        daily = f"daily backups for {pluralize(self.days, 'day')}"
        if not self.months:
            return daily
        return f"{daily} and monthly ones for {pluralize(self.months, 'month')}"


class Protection(NamedTuple):
    """Immutability applies to the second server or, without one, to the only server."""

    copy_site: str = ""
    immutable_days: int = 0

    @property
    def needs_vm(self) -> bool:
        """Return whether no server may run the backup software."""
        return bool(self.immutable_days) and not self.copy_site


USUAL_RETENTION = Retention(days=30, months=12)


def may_sell_backup(plan: Plan) -> bool:
    """Return False for a running cluster as it is, and for one that already has our backup."""
    if plan.baseline is None:
        return not plan.is_existing
    return retention_of(plan.baseline) is None


def retention_of(plan: Plan) -> Retention | None:
    """Return the retention of our backup, even if an earlier project has sold it."""
    days, months = plan.operations.backup_days, plan.operations.backup_months
    return Retention(days, months or 0) if days else None


def sold_retention(plan: Plan) -> Retention | None:
    return retention_of(plan) if may_sell_backup(plan) else None


def sells_backup(plan: Plan) -> bool:
    return sold_retention(plan) is not None


def change_percent(plan: Plan) -> float:
    return plan.operations.backup_change_percent or USUAL_CHANGE_PERCENT


def protection_of(plan: Plan) -> Protection:
    operations = plan.operations
    return Protection(operations.backup_copy_site or "", operations.backup_immutable_days or 0)


def sold_protection(plan: Plan) -> Protection:
    return protection_of(plan) if sells_backup(plan) else Protection()


def backup_vm(plan: Plan) -> Vm | None:
    name = plan.operations.backup_vm
    return vm_by_name(plan).get(name.casefold()) if name else None


def without_backup_vm(plan: Plan) -> Plan:
    """Return the plan without a new VM that the setup of the backup creates."""
    vm = backup_vm(plan)
    if vm is None or vm.origin != "new" or not sold_protection(plan).needs_vm:
        return plan
    return replace(plan, vms=tuple(row for row in plan.vms if row is not vm))

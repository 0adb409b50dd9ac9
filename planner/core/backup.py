"""Says whether a plan sells a backup, and how long that keeps its restore points."""

from typing import NamedTuple

from planner.core.formatting import pluralize
from planner.core.plan import Plan

BACKUP_FIELDS = ("backup_days", "backup_months", "backup_change_percent")  # of ``Operations``
USUAL_CHANGE_PERCENT = 5


class Retention(NamedTuple):
    days: int
    months: int

    def __str__(self) -> str:
        daily = f"daily backups for {pluralize(self.days, 'day')}"
        if not self.months:
            return daily
        return f"{daily} and monthly ones for {pluralize(self.months, 'month')}"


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

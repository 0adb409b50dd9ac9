"""Counts the months for which a migration still needs VMware, from the dates of its tasks."""

import datetime
import math
from collections.abc import Sequence
from dataclasses import replace

from planner.engine.change_plan import ChangePlan
from planner.engine.vmware.costs import CostFacts

DAYS_PER_MONTH = 365.25 / 12


def with_migration_months(
    facts: CostFacts,
    changes: Sequence[ChangePlan],
    vmware_ends_on: datetime.date | str | None,
    today: datetime.date,
) -> CostFacts:
    """Return the facts with the months until the last cluster's existing hosts are retired.

    The renewal starts when the subscription ends, or today if that date is unknown or has passed.
    Tasks without dates cannot rule a renewal out, so they count the shortest one.
    """
    retirements = [change.last_host_task for change in changes]
    last_days = [task.ends_on for task in retirements if task and task.ends_on]
    if not last_days or len(last_days) < len(changes):
        return replace(facts, months_until_moved=1, months_together=0)
    if isinstance(vmware_ends_on, str):
        vmware_ends_on = datetime.date.fromisoformat(vmware_ends_on)
    last_day = max(last_days)
    cutovers = [wave.starts_on for change in changes for wave in change.waves if wave.starts_on]
    return replace(
        facts,
        months_until_moved=_months((last_day - max(vmware_ends_on or today, today)).days),
        months_together=_months((last_day - min(cutovers)).days + 1) if cutovers else 0,
    )


def _months(days: int) -> int:
    return max(0, math.ceil(days / DAYS_PER_MONTH))

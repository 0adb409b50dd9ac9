"""The steps of a migration wave, from agreeing on downtime to the last day for a rollback."""

import datetime
import math
from collections.abc import Iterator
from dataclasses import dataclass

from planner.core.formatting import hours
from planner.vm_moves.methods import MoveMethod
from planner.vmware.schedule import ScheduledWave

DAYS_OF_NOTICE = 7
MINUTES_APART = 15  # granularity of cutover times, which are only estimates


@dataclass(frozen=True, slots=True)
class MoveStep:
    """One step of a migration wave, scheduled for a time of day or only for a date.

    ``is_way_back`` marks the rollback deadline.
    """

    starts: datetime.datetime
    text: str
    has_time: bool = True
    is_way_back: bool = False


def wave_steps(wave: ScheduledWave, method: MoveMethod) -> Iterator[MoveStep]:
    """Yield the steps of a migration wave in order.

    The times depend on the copy speed, which the pilot wave measures.
    """
    rules, groups = wave.wave.rules, wave.wave.groups
    copy_ends = wave.starts + _round_up_to_quarter_hour(sum(map(rules.last_copy_hours, groups)))
    rollback_deadline = wave.ends - datetime.timedelta(minutes=rules.fixed_minutes)
    notice_day = wave.starts - datetime.timedelta(days=DAYS_OF_NOTICE)
    yield MoveStep(
        notice_day, "Agree on the downtime and assign a tester to each application", False
    )
    yield from (
        MoveStep(notice_day, f"Before the wave: {remark}", False) for remark in wave.wave.remarks
    )
    if method.changes_only:
        duration = rules.copy_hours(wave.wave.data_gib)
        start = wave.starts - datetime.timedelta(days=1) - _round_up_to_quarter_hour(duration)
        yield MoveStep(start, f"Copy the data while the VMs are running ({hours(duration)})")
    yield MoveStep(
        wave.starts,
        "Make the go/no-go decision: confirm that the latest backup is valid and the testers are "
        "available",
    )
    yield MoveStep(wave.starts, method.last_step)
    yield MoveStep(copy_ends, "Start the VMs on the cluster and test the applications")
    tools = ", and then reinstall VMware Tools on them" if method.removes_tools else ""
    yield MoveStep(
        max(rollback_deadline, copy_ends),
        f"Rollback deadline: shut down the new VMs and start the source VMs{tools}",
        is_way_back=True,
    )
    end = datetime.datetime.combine(wave.kept_until, datetime.time())
    yield MoveStep(
        end, "Delete the source VMs (keep them powered off and unchanged until this date)", False
    )


def _round_up_to_quarter_hour(duration: float) -> datetime.timedelta:
    """Convert a duration in hours to a timedelta, rounded up to a quarter of an hour."""
    steps = math.ceil(round(duration * 60 / MINUTES_APART, 6))
    return datetime.timedelta(minutes=steps * MINUTES_APART)

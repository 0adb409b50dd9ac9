"""Records progress on a wave."""

from django.utils import timezone

from planner.models import Plan as PlanRow, StepRecord

WAVE = "vendor-2"


def tick(row, wave=WAVE):
    """Record a wave's last step as version 1.4.0 did."""
    now = timezone.now()
    row.refresh_from_db()
    return StepRecord.objects.create(
        plan=row,
        plan_version=row.version,
        key=f"accept-wave:move_vms.{wave}",
        result="done",
        added_at=now,
        started_at=now,
        ended_at=now,
    )


def today_of(row):
    return PlanRow.objects.of_project(row).get(is_today=True)

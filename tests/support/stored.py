"""A test helper that reloads a plan from the database."""

from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot


def now(row):
    return snapshot(PlanRow.objects.get(pk=row.pk))

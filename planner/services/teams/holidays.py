"""Gives new plans the region of public holidays that their team has chosen."""

from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.schema import OwnWork
from planner.models import CompanyDetails, Plan as PlanRow, Team


def default_region(team: Team) -> str | None:
    regions = CompanyDetails.objects.filter(team=team).values_list("holidays", flat=True)
    return regions.first() or None


def with_default_holidays(plan: Plan, team: Team) -> Plan:
    """Return a new plan with the team's region. A running cluster has no work to schedule."""
    if plan.work.holidays or (plan.is_existing and not plan.is_change):
        return plan
    region = default_region(team)
    return replace(plan, work=replace(plan.work, holidays=region)) if region else plan


def with_project_holidays(change: Plan, today: PlanRow, earlier: PlanRow | None = None) -> Plan:
    """Return a new option with the closed days and the maintenance window of the other options.

    The first option gets the holidays and the window of the ``earlier`` plan for the same cluster,
    or else the team's region.
    """
    options = today.other_plans.filter(deleted_at=None).order_by("letter")
    others = [option.document.work for option in options]
    if not others:
        change = _with_site_of(change, earlier.chosen_option.document.work) if earlier else change
        return with_default_holidays(change, today.team)
    work, shared = change.work, others[0]
    closed, holidays = work.closed or shared.closed, work.holidays or shared.holidays
    window = next((other.window for other in (work, *others) if other.window), None)
    return replace(change, work=replace(work, closed=closed, holidays=holidays, window=window))


def _with_site_of(change: Plan, earlier: OwnWork) -> Plan:
    """Leave out the dates, which were for the earlier job."""
    work = change.work
    window = work.window or (earlier.window and replace(earlier.window, first_day=None))
    holidays = work.holidays or earlier.holidays
    return replace(change, work=replace(work, holidays=holidays, window=window))

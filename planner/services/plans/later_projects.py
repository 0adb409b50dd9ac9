"""Follows the links between the projects that deal with one cluster over the years.

A plan points to the Today of the next project (``Plan.next_today``). Only members of the team can
follow such a link, and it ends when either plan is deleted, moved or given to another client.
"""

from collections.abc import Iterable

from django.db.models import F, Q

from planner.models import Plan as PlanRow, Team, User
from planner.models.plans import PlanQuerySet


def next_today(row: PlanRow, user: User) -> PlanRow | None:
    """Return the Today of the project that directly continues ``row``, or None."""
    if row.next_today_id is None:
        return None
    linked = _linked_plans(user).filter(pk=row.pk).select_related("next_today__project").first()
    return linked.next_today if linked else None


def latest_today(row: PlanRow, user: User) -> PlanRow | None:
    """Return the Today of the last project that continues ``row``, or None."""
    latest = None
    while later := next_today(latest or row, user):
        latest = later
    return latest


def earlier_plan(row: PlanRow, user: User) -> PlanRow | None:
    """Return the plan that the project of ``row`` continues, or None."""
    today = row.project.first_plan
    return _linked_plans(user).filter(next_today=today).first() if today.is_today else None


def continued_projects(rows: Iterable[PlanRow], user: User) -> set[int]:
    """Return the IDs of the projects of ``rows`` that a later project continues."""
    linked = {row.project_id for row in rows if row.next_today_id}
    if not linked:
        return set()
    return set(_linked_plans(user).filter(project__in=linked).values_list("project", flat=True))


def _linked_plans(user: User) -> PlanQuerySet:
    has_kept_client = Q(client_since_at=None) | Q(client_since_at__lt=F("next_today__created_at"))
    return PlanRow.objects.filter(
        has_kept_client,
        team__in=Team.objects.of(user),
        deleted_at=None,
        next_today__team=F("team"),
        next_today__is_today=True,
        next_today__deleted_at=None,
        next_today__client_since_at=None,
    )

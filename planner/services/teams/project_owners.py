"""Assigns each project to the team member who is responsible for its next step.

This is unrelated to the team role Owner, and it grants no permissions. ``PlanQuerySet.with_owner``
decides whether the stored owner still counts.
"""

from collections import Counter

from django.db import transaction
from django.db.models import QuerySet

from planner.models import Membership, Plan as PlanRow, Project, Team, User
from planner.services import audit


def possible_owners(team: Team) -> QuerySet[User]:
    """Return the active members who may edit the team's plans."""
    memberships = Membership.objects.filter(team=team, role__in=Membership.WRITERS)
    users = User.objects.filter(is_active=True, memberships__in=memberships)
    return users.order_by("name", "email")


@transaction.atomic
def change_owner(*, row: PlanRow, to: User, by: User) -> None:
    """Make ``to``, one of the ``possible_owners``, the owner of the project of ``row``."""
    if Project.objects.filter(pk=row.project_id).exclude(owner=to).update(owner=to):
        event_text = f"made {to} the project owner"
        audit.record(
            team=row.team, kind="plan.owner", text=event_text, by=by, plan=row.proposal_plan
        )


def projects_by_owner(team: Team) -> Counter[int]:
    """Return the number of a team's projects by their owner's ID, without the recycle bin."""
    rows = PlanRow.objects.filter(team=team, deleted_at=None)
    owned = Project.objects.filter(pk__in=rows.values("project"), owner__in=possible_owners(team))
    return Counter(owned.values_list("owner", flat=True))


def hand_over_projects(team: Team, *, of: User, to: User) -> int:
    """Make ``to`` the owner of the team's projects that ``of`` owns, and return their number."""
    count = projects_by_owner(team)[of.pk]
    rows = PlanRow.objects.filter(team=team, project__owner=of)
    rows.lock()
    Project.objects.filter(pk__in=rows.values("project")).update(owner=to)
    return count

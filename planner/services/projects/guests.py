"""Changes the roles of a plan's guests, and removes guests."""

from typing import Any

from django.db import transaction
from django.db.models import OuterRef, Subquery
from django.utils import timezone

from planner.models import Guest, Invitation, Role, Team, User
from planner.services.teams import audit
from planner.services.teams.link_ownership import suspend_links
from planner.services.teams.teams import GUEST_ROLES


@transaction.atomic
def change_guest(*, guest: Guest, role: str, by: User) -> int:
    """Change a guest's role to any but owner, and return how many links that has suspended.

    This also restores access for a guest who was invited for a former client of the plan.
    """
    if role not in GUEST_ROLES:
        raise ValueError(f"a guest cannot have the {role} role")
    guest.role = role
    if guest.former_client:
        guest.former_client = ""
        guest.since = timezone.now()
    guest.save(update_fields=["role", "former_client", "since"])
    suspended = suspend_links(plan=guest.plan, made_by=guest.user)
    event_text = f"changed guest {guest.user}'s role to {Role(role).label.lower()}"
    audit.record(
        team=guest.plan.team,
        kind="guest.changed",
        text=event_text,
        by=by,
        plan=guest.plan,
        role=role,
    )
    return suspended


@transaction.atomic
def remove_guest(*, guest: Guest, by: User) -> int:
    """Remove a guest from a plan, and return how many links that has suspended."""
    plan = guest.plan
    user = guest.user
    guest.delete()
    suspended = suspend_links(plan=plan, made_by=user)
    is_leaving = user == by
    audit.record(
        team=plan.team,
        kind="guest.left" if is_leaving else "guest.removed",
        text="left the plan" if is_leaving else f"removed guest {user}",
        by=by,
        plan=plan,
    )
    return suspended


def guests_of_team(team: Team) -> list[Any]:
    """Return the guests of a team's plans, with the ``inviter_id`` and the ``inviter``'s name."""
    used = Invitation.objects.filter(
        plan=OuterRef("plan"), email__iexact=OuterRef("user__email"), used_at__isnull=False
    ).order_by("-used_at")
    guests = Guest.objects.filter(plan__team=team, plan__deleted_at=None, former_client="")
    annotated = guests.annotate(
        inviter_id=Subquery(used.values("invited_by")[:1]),
        inviter=Subquery(used.values("invited_by__name")[:1]),
    )
    return list(annotated.select_related("user", "plan").order_by("user__name", "user__email"))

"""Plan permission checks, shared by the web pages, the REST API and the save services."""

from collections.abc import Collection
from typing import cast
from uuid import UUID

from planner.models import Action, Plan as PlanRow, Role, User
from planner.models.access import actions_for_role


class NotAllowedError(Exception):
    """Raised when a user may read a plan, but their role does not allow the requested action."""

    def __init__(self, *, is_guest: bool) -> None:
        self.is_guest = is_guest
        super().__init__("Your role does not allow this action.")


def authorize(
    user: User,
    code: UUID,
    action: Action,
    *,
    for_team: bool = False,
    others: Collection[PlanRow] = (),
) -> PlanRow:
    """Return the plan with this code if the user may perform the action on it.

    ``others`` are further plans that the change writes to, and each must allow the action too. Set
    ``for_team`` for things that belong to the team rather than to one plan: the proposal, a
    project's options and stage, the library, and copying or deleting. A guest may do
    none of these.

    Raise ``Plan.DoesNotExist`` if the user may not read the plan, and ``NotAllowedError`` if they
    may read it but not perform the action.
    """
    rows = PlanRow.objects.with_roles_of(user)
    related = ("team", "changed_by", "project__first_plan")
    row = rows.visible_to(user).select_related(*related).get(code=code)
    affected_plans = [row]
    if others:
        affected_plans.extend(rows.filter(pk__in=[plan.pk for plan in others]))
    if not all(action in allowed_actions(plan, for_team=for_team) for plan in affected_plans):
        raise NotAllowedError(is_guest=not is_member(row))
    return row


def allowed_actions(row: PlanRow, *, for_team: bool = False) -> frozenset[Action]:
    """Return the actions that the user may perform on a plan returned by ``authorize``."""
    if for_team and not is_member(row):
        return frozenset()
    return actions_for_role(role_of(row))


def role_of(row: PlanRow) -> Role:
    """Return the user's role on a plan returned by ``authorize``."""
    return cast(Role, vars(row)["role"])  # annotated by ``with_roles_of``


def is_known_member(row: PlanRow) -> bool:
    """Return ``is_member``, or False for a plan that a share link or a worker has loaded."""
    return "is_member" in vars(row) and is_member(row)


def is_member(row: PlanRow) -> bool:
    """Return whether the user is a member of the team of a plan returned by ``authorize``."""
    return bool(vars(row)["is_member"])

"""Decides whether a person may do something with a plan. Pages, REST and saves all ask here."""

from collections.abc import Collection
from uuid import UUID

from planner.models import Action, Plan as PlanRow, User
from planner.models.access import allowed_to


class NotAllowedError(Exception):
    """The person may read the plan, but their role does not allow this action."""

    def __init__(self, *, is_guest: bool) -> None:
        self.is_guest = is_guest
        super().__init__("Your role does not allow this.")


def authorize(
    user: User,
    code: UUID,
    action: Action,
    *,
    for_team: bool = False,
    others: Collection[PlanRow] = (),
) -> PlanRow:
    """Return the plan with this code if the user may perform the action on it.

    ``others`` are the other plans that the change writes to; each of them has to allow it too.
    ``for_team`` marks what belongs to the team rather than to one plan: the proposal, the options
    and stage of a deal, the library, and copying or deleting. Only the role in the team counts
    there, never an invitation as a guest.

    Raises Plan.DoesNotExist if the user may not read the plan, and NotAllowedError if they may.
    """
    rows = PlanRow.objects.with_roles_of(user)
    row = rows.visible_to(user).select_related("team", "changed_by", "option_of").get(code=code)
    reached = [row, *rows.filter(pk__in=[each.pk for each in others])]
    if not all(action in allowed_actions(each, for_team=for_team) for each in reached):
        raise NotAllowedError(is_guest=not is_member(row))
    return row


def allowed_actions(row: PlanRow, *, for_team: bool = False) -> frozenset[Action]:
    """Everything that the person may do with a plan that ``authorize`` returned for them."""
    roles = vars(row)
    return allowed_to(roles["member_role"], None if for_team else roles["guest_role"])


def is_member(row: PlanRow) -> bool:
    """Whether the person is in the team of a plan that ``authorize`` returned for them."""
    return vars(row)["member_role"] is not None

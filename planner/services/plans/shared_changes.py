"""Propagates changes to the client and the requirements, which all plans in a deal share."""

from dataclasses import dataclass, replace

from planner.core.assumptions import follow_assumed
from planner.core.plan import Plan
from planner.core.shared_requirements import follow_requirements
from planner.models import Action, Plan as PlanRow, User
from planner.services.permissions import NotAllowedError, authorize
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.stored_plan import load_stored_plan


class SharedChangeError(Exception):
    """Raised when a save would change plans that the user may not edit. Nothing is saved.

    The message is shown to the user. It names no other plan, because the user may not be allowed to
    see it.
    """

    def __init__(self, subject: str) -> None:
        super().__init__(
            f"The {subject} apply to the whole project, but you have permission to edit only part "
            "of it. Revert your changes to them, or ask an editor on the team to make the "
            "changes."
        )


@dataclass(frozen=True, slots=True)
class PlanChange:
    """A locked plan with its content before and after a save."""

    row: PlanRow
    old: Plan
    new: Plan


def shared_changes(change: PlanChange, *, is_undo: bool) -> list[PlanChange]:
    """Return the changes that copy a save's client details and requirements to the whole deal.

    ``change`` is the save of one plan. The result has a ``PlanChange`` for each other plan in the
    deal that is affected. If either of the two changed, the other plans are locked.
    """
    old, new = change.old, change.new
    new_client, new_list = old.client != new.client, old.requirements != new.requirements
    if not (new_client or new_list):
        return []
    changes = []
    others = PlanRow.objects.of_deal(change.row).exclude(pk=change.row.pk).order_by("pk")
    for other in others.select_related("team").select_for_update(of=("self",)):
        plan = load_stored_plan(other)
        changed = follow_assumed(plan, replace(plan, client=new.client)) if new_client else plan
        if new_list:
            last = max(other.history_from, other.version - 1)
            before = plan_as_of(other, last, plan).requirements if is_undo else ()
            changed = follow_requirements(changed, old, new, before)
        if changed != plan:
            changes.append(PlanChange(other, plan, changed))
    return changes


def authorize_shared(
    change: PlanChange, others: list[PlanChange], by: User, *, for_team: bool
) -> None:
    """Raise ``SharedChangeError`` unless the user may edit every plan that a save affects.

    ``change`` is the save itself, and ``others`` are the changes that it causes in the deal's other
    plans. Set ``for_team`` if the save assigns the plan to another client. That affects the team's
    proposal, so only the user's team role counts.
    """
    if not (others or for_team):
        return
    rows = [each.row for each in others]
    try:
        authorize(by, change.row.code, Action.EDIT, for_team=for_team, others=rows)
    except NotAllowedError:
        parts = {
            "client details": change.old.client != change.new.client,
            "client requirements": any(e.old.requirements != e.new.requirements for e in others),
        }
        raise SharedChangeError(" and ".join(name for name in parts if parts[name])) from None

"""Carries what belongs to the whole project from the saved plan to the project's other plans.

The client and the requirements reach every plan. The title and the workload reach the open options
that the user may edit, so a guest's change stays in the options that were shared with the guest.
"""

from dataclasses import dataclass, replace
from uuid import UUID

from planner.core.assumptions import assumed_places, confirm, follow_assumed
from planner.core.edit_merge import merge_edits
from planner.core.formatting import join_names
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.core.shared_requirements import follow_requirements
from planner.designer.shared_workload import follow_workload, may_affect_workload
from planner.models import Action, Plan as PlanRow, Revision, User
from planner.services.permissions import NotAllowedError, authorize
from planner.services.plans.designing import is_committed
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.stored_plan import load_stored_plan


class SharedChangeError(Exception):
    """Raised when a save cannot be carried to the project's other plans. Nothing is saved.

    The message is shown to the user. It names no plan that the user may not see.
    """


@dataclass(frozen=True, slots=True)
class PlanChange:
    """A locked plan with its content before and after a save, and the revision that it undoes."""

    row: PlanRow
    old: Plan
    new: Plan
    undoes: int | None = None


def _has_other_plans(row: PlanRow) -> bool:
    return bool(row.letter or row.cluster or not row.is_first)


def lock_project(row: PlanRow) -> None:
    """Lock a project's plans in a fixed order, so that saves to two of them cannot deadlock."""
    if _has_other_plans(row):
        PlanRow.objects.of_project(row).lock()


def open_options(row: PlanRow, user: User, action: Action = Action.EDIT) -> list[PlanRow]:
    """Return the options that share a title and a workload with ``row``, including ``row``.

    Options that the client has rejected are left out, and so are those on which the user may not
    perform ``action``. A plan without options, such as one of several clusters, returns nothing.
    """
    if row.cluster or not _has_other_plans(row):
        return []
    rows = PlanRow.objects.allowed(user, action).of_project(row).filter(cluster=None)
    rows = rows.select_related("team", "project").order_by("letter")
    options = [plan for plan in rows if not plan.is_closed]
    return options if row in options else []


def saved_together(row: PlanRow, user: User) -> list[PlanRow]:
    """Return the other plans that the save of ``row``'s revision changed, if the user sees them."""
    if not _has_other_plans(row):
        return []
    batch = row.revisions.values_list("batch", flat=True).get(number=row.version)
    return plans_of_batches(row, user, [batch] if batch else []).get(batch, [])


def changed_only_details(row: PlanRow) -> bool:
    """Return whether the newest revision changed only the section with the title and client."""
    before = row.revisions.filter(number=row.version - 1).values_list("digests", flat=True).first()
    changed = {name for name, _ in row.digests.items() - (before or {}).items()}
    return changed - {"accepted"} == {"engagement"}  # "accepted" says whether the title is assumed.


def plans_of_batches(
    row: PlanRow, user: User, batches: list[UUID]
) -> dict[UUID | None, list[PlanRow]]:
    """Return the project's other plans that the user may see, by the saves that changed them."""
    if not batches:
        return {}
    rows = PlanRow.objects.visible_to(user).of_project(row).exclude(pk=row.pk).in_bulk()
    revisions = Revision.objects.filter(plan__in=rows.values(), batch__in=batches)
    pairs = revisions.order_by("plan__letter", "plan_id").values_list("batch", "plan_id")
    return by_key((batch, rows[pk]) for batch, pk in pairs)


def shared_changes(
    change: PlanChange,
    by: User,
    *,
    undoes: int | None = None,
    designs: bool = False,
    all_options: bool = True,
) -> list[PlanChange]:
    """Return a ``PlanChange`` for each other plan of the project that the save ``change`` affects.

    If the save undoes the revision ``undoes``, each option gets back what it had before that
    revision. Raise ``SharedChangeError`` if later changes to an option prevent that. With
    ``designs``, the options that are not committed are sized for a new workload. Without
    ``all_options``, they keep their title and workload.
    """
    row, old, new = change.row, change.old, change.new
    new_client, new_list = old.client != new.client, old.requirements != new.requirements
    reaches_options = _has_other_plans(row) and (
        undoes or old.title != new.title or may_affect_workload(old, new)
    )
    if not (new_client or new_list or reaches_options):
        return []
    options = open_options(row, by) if all_options else []
    undone = row.revisions.get(number=undoes) if undoes and options else None
    changes = []
    others = PlanRow.objects.of_project(row).exclude(pk=row.pk).order_by("pk")
    for other in others.select_related("team").select_for_update(of=("self",)):
        plan = load_stored_plan(other)
        reverted = _reverted(other, plan, undone) if undone and other in options else None
        if reverted:
            changes.append(reverted)
            continue
        changed = follow_assumed(plan, replace(plan, client=new.client)) if new_client else plan
        if new_list:
            last = max(other.history_from, other.version - 1)
            before = plan_as_of(other, last, plan).requirements if undoes else ()
            changed = follow_requirements(changed, old, new, before)
        # An option that is newer than the undone save has inherited its changes.
        if other in options and (undone is None or other.created_at > undone.made_at):
            resize = designs and not is_committed(other)
            changed = _follow_title(follow_workload(changed, old, new, resize=resize), old, new)
        changes.append(PlanChange(other, plan, changed))
    return [change for change in changes if change.old != change.new]


def with_title_of(plan: Plan, source: Plan) -> Plan:
    """Return ``plan`` with the title of ``source``, as confirmed if it is confirmed there."""
    plan = replace(plan, title=source.title)
    is_entered = "title" in assumed_places(plan) and "title" not in assumed_places(source)
    return confirm(plan, {"title"}) if is_entered else plan


def _follow_title(plan: Plan, old: Plan, new: Plan) -> Plan:
    """Return ``plan`` with a changed title. One that only followed the client replaces no other."""
    if old.title == new.title or (plan.title != old.title and "title" in assumed_places(new)):
        return plan
    return with_title_of(plan, new)


def _reverted(row: PlanRow, plan: Plan, undone: Revision) -> PlanChange | None:
    """Return the change that undoes an option's part of the save ``undone``, if it has one."""
    revisions = row.revisions.filter(batch=undone.batch, number__gt=row.history_from)
    revision = revisions.first() if undone.batch else None
    if revision is None:
        return None
    merged = merge_edits(
        plan_as_of(row, revision.number, plan), plan_as_of(row, revision.number - 1, plan), plan
    )
    if merged.open:
        values = join_names(conflict.description for conflict in merged.open)
        raise SharedChangeError(f"The same values were edited later in {row.part}: {values}.")
    if merged.faults:
        raise SharedChangeError(f"Later changes in {row.part} depend on it.")
    return PlanChange(row, plan, merged.plan, undoes=revision.number)


def authorize_shared(
    change: PlanChange, others: list[PlanChange], by: User, *, for_team: bool
) -> None:
    """Raise ``SharedChangeError`` unless the user may edit every plan that a save affects.

    ``change`` is the save itself, and ``others`` are the changes that it causes in the project's
    other plans. Set ``for_team`` if the save assigns the plan to another client. That affects the
    team's proposal, so only the user's team role counts.
    """
    if not (others or for_team):
        return
    rows = [other.row for other in others]
    try:
        authorize(by, change.row.code, Action.EDIT, for_team=for_team, others=rows)
    except NotAllowedError:
        parts = {
            "client details": change.old.client != change.new.client,
            "client requirements": any(
                other.old.requirements != other.new.requirements for other in others
            ),
        }
        raise SharedChangeError(
            f"The {' and '.join(name for name in parts if parts[name])} apply to the whole "
            "project, but you have permission to edit only part of it. Revert your changes to "
            "them, or ask an editor on the team to make the changes."
        ) from None

"""Carries what belongs to the whole project from the saved plan to the project's other plans.

The client and the requirements reach every plan. The title and the workload reach the open options
that the user may edit, so a guest's change stays in the options that were shared with the guest.
The revisions that one save writes to several plans have the same ``batch``.

Today receives no workload, because an option's VMs are planned. Everything that is corrected in
Today reaches the open options. An option that cannot follow becomes outdated (``today``).
The client's licenses reach both Today and the open options, wherever they are entered.
"""

from contextlib import suppress
from dataclasses import dataclass, replace
from uuid import UUID

from planner.engine.core.editing.assumptions import assumed_places, confirm, follow_assumed
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.stored_baseline import starts_from, with_shareable_baseline
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.shared_requirements import follow_requirements
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.engine.designer.design import design
from planner.engine.designer.shared_power import answered_feeds, follow_power_feeds
from planner.engine.designer.shared_workload import follow_workload, may_affect_workload
from planner.models import Action, Plan as PlanRow, Revision, User
from planner.services.permissions import NotAllowedError, authorize
from planner.services.plans.designing import is_committed
from planner.services.plans.revisions import plan_as_of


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

    @property
    def is_correction(self) -> bool:
        """Return whether an option now starts from another description of the running cluster."""
        return self.old.baseline is not None and not starts_from(self.new, self.old.baseline)


def _has_other_plans(row: PlanRow) -> bool:
    return bool(row.letter or row.cluster or row.is_today or not row.is_first)


def lock_project(row: PlanRow) -> None:
    """Lock a project's plans in a fixed order, so that saves to two of them cannot deadlock."""
    if _has_other_plans(row):
        PlanRow.objects.of_project(row).lock()


def open_options(row: PlanRow, user: User, action: Action = Action.EDIT) -> list[PlanRow]:
    """Return the options that share a title and a workload with ``row``, including ``row``.

    Options that the client has rejected are left out, and so are those on which the user may not
    perform ``action``. A plan without options, such as one of several clusters, returns nothing.
    """
    options = [plan for plan in _open_plans(row, user, action) if not plan.is_today]
    return options if row in options else []


def _open_plans(row: PlanRow, user: User, action: Action = Action.EDIT) -> list[PlanRow]:
    """Return Today and the open options, or nothing unless ``row`` is one of them."""
    if row.cluster or not _has_other_plans(row):
        return []
    rows = PlanRow.objects.allowed(user, action).of_project(row).filter(cluster=None)
    rows = rows.select_related("team", "project").order_by("letter")
    plans = [plan for plan in rows if not (plan.is_closed or plan.completed_in)]
    return plans if row in plans else []


def saved_together(row: PlanRow, user: User) -> list[PlanRow]:
    """Return the other plans that the save of ``row``'s revision changed, if the user sees them."""
    if not _has_other_plans(row):
        return []
    batch = row.revisions.values_list("batch", flat=True).get(number=row.version)
    if batch is None:
        return []
    return plans_of_batches(row, user, [batch]).get(batch, [])


def changed_only_details(row: PlanRow) -> bool:
    """Return whether the newest revision changed only the section with the title and client."""
    before = row.revisions.filter(number=row.version - 1).values_list("digests", flat=True).first()
    old_digests = before or {}
    changed = {name for name, digest in row.digests.items() if digest != old_digests.get(name)}
    changed.discard("accepted")  # This section lists the assumed values, which include the title.
    return changed == {"engagement"}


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
    row = change.row
    is_undo = bool(undoes)
    if not _may_affect_others(change, is_undo=is_undo):
        return []
    options = _open_plans(row, by) if all_options else []
    undone = row.revisions.get(number=undoes) if undoes and options else None

    changes = []
    others = PlanRow.objects.of_project(row).exclude(pk=row.pk).order_by("pk")
    for other in others.select_related("team").select_for_update(of=("self",)):
        plan = other.document
        if other not in options:
            new_plan = _follow_client_and_requirements(other, plan, change, is_undo=is_undo)
            changes.append(PlanChange(other, plan, new_plan))
        elif row.is_today:
            changes.append(_correct_option(other, plan, change, undone))
        elif undone:
            changes.append(_undo_in_option(other, plan, change, undone, designs=designs))
        else:
            changes.append(_edit_in_option(other, plan, change, designs=designs))
    changes = [replace(other, new=with_shareable_baseline(other.new)) for other in changes]
    return [other_change for other_change in changes if other_change.old != other_change.new]


def _correct_option(
    row: PlanRow, plan: Plan, edit: PlanChange, undone: Revision | None
) -> PlanChange:
    """Repeat an ``edit`` of Today in the option ``row``, as far as that needs no review."""
    may_correct = plan.is_change and edit.row.project.accepted_id != row.pk
    own_revision = _revision_saved_with(undone, row) if undone else None
    if may_correct and own_revision:
        with suppress(SharedChangeError):  # The undo then counts as any other correction.
            reverted = _revert_revision(row, plan, own_revision)
            if starts_from(reverted.new, edit.new):
                return reverted

    new_plan = _follow_client_and_requirements(row, plan, edit, is_undo=bool(undone))
    new_plan = _follow_title(new_plan, edit.old, edit.new)
    if may_correct and not starts_from(plan, edit.new):
        correction = apply_corrections(new_plan, edit.new)
        if not correction.needs_review:
            followed = with_corrected_hardware(new_plan, correction.plan)
            if followed == correction.plan or not is_committed(row):
                new_plan = followed
    if edit.row.project.accepted_id != row.pk:
        new_plan = _follow_licenses(row, new_plan, edit, designs=True)
    return PlanChange(row, plan, new_plan)


def _edit_in_option(row: PlanRow, plan: Plan, edit: PlanChange, *, designs: bool) -> PlanChange:
    """Repeat the shared parts of another option's ``edit`` in the open option ``row``."""
    new_plan = _follow_client_and_requirements(row, plan, edit, is_undo=False)
    new_plan = _follow_workload_and_title(row, new_plan, edit, designs=designs)
    return PlanChange(row, plan, new_plan)


def _undo_in_option(
    row: PlanRow, plan: Plan, undo: PlanChange, undone: Revision, *, designs: bool
) -> PlanChange:
    """Repeat another option's ``undo`` of its revision ``undone`` in the open option ``row``."""
    own_revision = _revision_saved_with(undone, row)
    if own_revision:
        return _revert_revision(row, plan, own_revision)

    new_plan = _follow_client_and_requirements(row, plan, undo, is_undo=True)
    # An option that was copied after the undone save has its changes, but no revision for them.
    if row.created_at > undone.made_at:
        new_plan = _follow_workload_and_title(row, new_plan, undo, designs=designs)
    return PlanChange(row, plan, new_plan)


def _may_affect_others(change: PlanChange, *, is_undo: bool) -> bool:
    old, new = change.old, change.new
    if old.client != new.client or old.requirements != new.requirements:
        return True
    if not _has_other_plans(change.row):
        return False
    if is_undo or change.row.is_today:
        return True
    if old.title != new.title or old.licenses != new.licenses:
        return True
    return may_affect_workload(old, new) or bool(answered_feeds(old, new))


def _follow_client_and_requirements(
    row: PlanRow, plan: Plan, change: PlanChange, *, is_undo: bool
) -> Plan:
    """Return ``plan``, the content of ``row``, with the client and requirements from ``change``."""
    new_plan = plan
    if change.old.client != change.new.client:
        new_plan = follow_assumed(plan, replace(plan, client=change.new.client))
    if change.old.requirements != change.new.requirements:
        # A requirement that an undo brings back regains the evidence that it had in this plan.
        previous_version = max(row.history_from, row.version - 1)
        restorable = plan_as_of(row, previous_version, plan).requirements if is_undo else ()
        new_plan = follow_requirements(new_plan, change.old, change.new, restorable)
    return new_plan


def _follow_workload_and_title(
    row: PlanRow, plan: Plan, change: PlanChange, *, designs: bool
) -> Plan:
    if not row.is_today and not change.is_correction:
        resize = designs and not is_committed(row)
        plan = follow_workload(plan, change.old, change.new, resize=resize)
        plan = follow_power_feeds(plan, change.old, change.new)
    plan = _follow_licenses(row, plan, change, designs=designs)
    return _follow_title(plan, change.old, change.new)


def _follow_licenses(row: PlanRow, plan: Plan, change: PlanChange, *, designs: bool) -> Plan:
    """Copy changed answers about the client's licenses. A suggested edition follows them."""
    if change.old.licenses == change.new.licenses:
        return plan
    answered = replace(plan, licenses=change.new.licenses)
    if designs and not row.is_today and not is_committed(row):
        return design(plan, answered)
    return answered


def with_title_of(plan: Plan, source: Plan) -> Plan:
    """Return ``plan`` with the title of ``source``, as confirmed if it is confirmed there."""
    plan = replace(plan, title=source.title)
    if _has_assumed_title(plan) and not _has_assumed_title(source):
        return confirm(plan, {"title"})
    return plan


def _has_assumed_title(plan: Plan) -> bool:
    """Return whether Clusterwright chose the title, and no user has confirmed it."""
    return "title" in assumed_places(plan)


def _follow_title(plan: Plan, old: Plan, new: Plan) -> Plan:
    """Copy a changed title to ``plan``, unless an assumed title would replace a different one."""
    if old.title == new.title:
        return plan
    has_own_title = plan.title != old.title
    if has_own_title and _has_assumed_title(new):
        return plan
    return with_title_of(plan, new)


def _revision_saved_with(revision: Revision, row: PlanRow) -> Revision | None:
    """Return the revision of ``row`` from the same save as another plan's ``revision``, or None."""
    if not revision.batch:
        return None
    return row.revisions.filter(batch=revision.batch, number__gt=row.history_from).first()


def _revert_revision(row: PlanRow, plan: Plan, revision: Revision) -> PlanChange:
    """Return the change that takes ``revision`` out of ``plan``, and keeps the later edits."""
    after_save = plan_as_of(row, revision.number, plan)
    before_save = plan_as_of(row, revision.number - 1, plan)
    # Going back is an edit of the saved state, which is merged with the later edits.
    merged = merge_edits(after_save, before_save, plan)
    if merged.open:
        values = join_names(conflict.description for conflict in merged.open)
        raise SharedChangeError(
            f"The same values were edited later in {row.display_name}: {values}."
        )
    if merged.faults:
        raise SharedChangeError(f"Later changes in {row.display_name} depend on it.")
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
        parts = []
        if change.old.client != change.new.client:
            parts.append("client details")
        if any(other.old.requirements != other.new.requirements for other in others):
            parts.append("client requirements")
        raise SharedChangeError(
            f"The {' and '.join(parts)} apply to the whole "
            "project, but you have permission to edit only part of it. Revert your changes to "
            "them, or ask an editor on the team to make the changes."
        ) from None

"""Saves the edit of a ``Node``, ``Nic``, ``Hba`` or ``Storage`` row as a revision of its plan."""

from django.core.exceptions import PermissionDenied, ValidationError
from django.db import transaction
from django.db.models import QuerySet

from planner.engine.comparison import changes_summary
from planner.models import Action, Hba, Membership, Nic, Plan as PlanRow, Role, User
from planner.services.plans.hardware_edits import HardwareEdit, HardwareRow
from planner.services.plans.hardware_rows import Columns
from planner.services.plans.merging import FaultyPlanError
from planner.services.plans.saving import ClosedOptionError, save_plan
from planner.services.plans.shared_changes import SharedChangeError, lock_project

SUMMARY = "Changed by a script"
IN_RECYCLE_BIN = "This plan is in the recycle bin. Restore the plan before you change its hardware."


def validate_hardware(model: type[HardwareRow], pk: int, values: Columns) -> None:
    """Raise ``ValidationError`` unless these column values can be saved."""
    row, edit = _load_edit(model, pk, values)
    if edit.edited_plan() != edit.plan:
        _check_editable(row)


@transaction.atomic
def save_hardware(model: type[HardwareRow], pk: int, values: Columns, by: User | None) -> None:
    """Apply column values to the plan's latest revision. See ``EditableRow.save``."""
    row = _plan_row(_load_hardware(model, pk))
    lock_project(row)
    PlanRow.objects.filter(pk=row.pk).lock()
    row, edit = _load_edit(model, pk, values)  # Another save may have held the lock.
    plan = edit.edited_plan()
    if plan == edit.plan:
        return
    _check_editable(row)
    author = by or _responsible_user(row)
    if not PlanRow.objects.allowed(author, Action.EDIT).filter(pk=row.pk).exists():
        raise PermissionDenied(f"{author} does not have permission to edit this plan.")

    if name := edit.values.get("name"):  # With many other changes, it would look like new hardware.
        QuerySet(model).filter(pk=pk).update(name=name)
    summary = f"{SUMMARY}: {changes_summary(edit.plan, plan) or 'spelling'}"
    try:
        save_plan(row=row, plan=plan, version=row.version, by=author, summary=summary)
    except (FaultyPlanError, SharedChangeError) as error:
        raise ValidationError(str(error), code="invalid") from error


def _load_edit(model: type[HardwareRow], pk: int, values: Columns) -> tuple[PlanRow, HardwareEdit]:
    stored = _load_hardware(model, pk)
    row = _plan_row(stored)
    plain_values = dict(values)
    for column, value in values.items():
        if hasattr(value, "resolve_expression"):  # such as F("memory_gib") * 2
            plain_values[column] = model.objects.values_list(value, flat=True).get(pk=pk)
    return row, HardwareEdit(row.document, stored, plain_values, is_today=row.is_today)


def _load_hardware(model: type[HardwareRow], pk: int) -> HardwareRow:
    plan_lookup = "node__plan" if issubclass(model, Nic | Hba) else "plan"
    stored = model.objects.select_related(f"{plan_lookup}__project").filter(pk=pk).first()
    if stored is None:
        raise model.DoesNotExist(
            f"This {model._meta.verbose_name} was removed or moved after it was loaded. "
            "Load it again by its name."
        )
    return stored


def _plan_row(hardware: HardwareRow) -> PlanRow:
    return hardware.node.plan if isinstance(hardware, Nic | Hba) else hardware.plan


def _check_editable(row: PlanRow) -> None:
    if row.deleted_at:
        raise ValidationError(IN_RECYCLE_BIN, code="read_only")
    if row.is_closed:
        raise ValidationError(str(ClosedOptionError()), code="read_only")


def _responsible_user(row: PlanRow) -> User:
    """Return the project's owner, or an owner of the team if the project is unassigned."""
    editors = row.team.memberships.filter(role__in=Membership.WRITERS, user__is_active=True)
    project_owner = editors.filter(user=row.project.owner).first()
    membership = project_owner or editors.filter(role=Role.OWNER).first()
    if membership is None:
        raise PermissionDenied("This plan has no active owner. Name the author with save(by=user).")
    return membership.user

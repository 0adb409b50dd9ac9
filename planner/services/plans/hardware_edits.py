"""Validates new values for the columns of a hardware row, and applies them to its plan.

This is the inverse of ``hardware_rows``. A column has the name of its plan field, with the prefix
``certification_`` or ``processor_`` if the field is in one of those parts.
"""

from dataclasses import replace
from typing import Any

from django.core.exceptions import ValidationError
from django.core.validators import MaxValueValidator
from django.db import models
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.core.editing.accepted_findings import move_accepted
from planner.engine.core.editing.renaming import rename_ports, rename_references
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.far_ends import PORT_LISTS
from planner.engine.core.hardware.model_changes import is_other_model
from planner.engine.core.paths import Names, find_item, find_value, path, replace_at, replace_part
from planner.engine.core.plan import Plan
from planner.engine.schema import Certification, StorageArray
from planner.engine.schema.fields import normalize_line
from planner.models import Hba, Nic, Node, Storage
from planner.services.plans.hardware_rows import MAX_INTEGER, Columns

HardwareRow = Node | Nic | Hba | Storage
NESTED_PARTS = ("certification", "processor")
READ_ONLY = {
    "is_certified": "This field is calculated. Set certification_status instead.",
    "is_array": "This field is calculated. Add or remove the array in the plan instead.",
    "plan_id": "Hardware cannot be moved to another plan.",
    "node_id": "A port cannot be moved to another node.",
}
ONLY_TYPE = "This storage has no array or file server, so only its type can be changed."
FIXED_OWNERSHIP = (
    "The client owns exactly the hardware of the running cluster, so this field cannot be changed."
)


class HardwareEdit:
    """The new ``values`` of the ``stored`` row, which raise ``ValidationError`` if invalid."""

    def __init__(self, plan: Plan, stored: HardwareRow, values: Columns, *, is_today: bool) -> None:
        self.plan = plan
        self.stored = stored
        self.has_fixed_ownership = is_today or (plan.is_change and plan.is_existing)
        self.names = _names_of(stored)
        self.part = find_value(plan, self.names)
        if self.part is None:
            raise stored.DoesNotExist(
                f"The plan has no hardware named “{stored.name}”. "
                "Run clusterwright rebuild_hardware to correct the rows."
            )
        self.values = self._clean(values)

    @property
    def _is_only_type(self) -> bool:
        return self.part is self.plan.storage

    def _current(self, column: str) -> Any:
        if column in READ_ONLY:
            return getattr(self.stored, column)
        if column == "type" and not self._is_only_type:
            return self.plan.type_of(self.part)
        return find_value(self.part, _field_names(column))

    def _changes(self, column: str) -> bool:
        return column in self.values and self.values[column] != self._current(column)

    def _clean(self, values: Columns) -> Columns:
        cleaned = {}
        errors = {}
        for field in self.stored._meta.fields:
            if field.attname in values:
                try:
                    cleaned[field.attname] = self._clean_value(field, values[field.attname])
                except ValidationError as error:
                    errors[field.name] = error
        if errors:
            raise ValidationError(errors)
        return cleaned

    def _clean_value(self, field: models.Field[Any, Any], value: Any) -> Any:
        column = field.attname
        current = self._current(column)
        if value in field.empty_values:
            value = None
        if value == current:
            return current
        if reason := self._read_only_reason(column):
            raise ValidationError(reason, code="read_only")
        value = _clean_for_plan(self.part, column, _clean_for_column(field, value))
        if column == "name":
            namesake = find_item(find_value(self.plan, self.names[:-1]), value)
            if namesake not in (None, self.part):
                message = f"The name “{namesake.name}” is already in use. Choose another name."
                raise ValidationError(message, code="unique")
        return value

    def _read_only_reason(self, column: str) -> str | None:
        if self._is_only_type and column != "type":
            return ONLY_TYPE
        if column == "owned" and self.has_fixed_ownership:
            return FIXED_OWNERSHIP
        return READ_ONLY.get(column)

    def edited_plan(self) -> Plan:
        """Return the plan with the new values, and with its references following a new name."""
        changed_columns = list(filter(self._changes, self.values))
        if not changed_columns:
            return self.plan
        if self._is_only_type:
            return _with_storage_type(self.plan, self.values["type"])

        part = self.part
        for column in changed_columns:
            if not column.startswith("certification_"):
                part = replace_at(part, _field_names(column), self.values[column])
        part = replace(part, certification=self._certification(model_name(part)))
        plan = replace_part(self.plan, path(*self.names), part)
        if self._changes("name"):
            plan = _follow_rename(plan, self.names, part.name)
        if self._changes("type"):
            plan = _follow_array_type(self.plan, plan, part)
        return plan

    def _certification(self, new_model: str) -> Certification | None:
        """Return the part's certification, in which a new status counts as checked today."""
        entered = {}
        for column, value in self.values.items():
            if column.startswith("certification_"):
                entered[column.removeprefix("certification_")] = value
        old: Certification | None = self.part.certification
        if old is None or is_other_model(model_name(self.part), new_model):
            old = Certification()
        new = old
        if entered.get("status") not in (old.status, "unknown", None):
            node = find_value(self.plan, self.names[:2]) if self.names[0] == "nodes" else None
            version = self.plan.version_of(node) if node else self.plan.windows_server
            new = replace(old, windows_server=version, checked_on=timezone.localdate().isoformat())
        new = replace(new, **entered)
        return None if new == Certification() else new


def _names_of(row: HardwareRow) -> Names:
    if isinstance(row, Node):
        return ("nodes", row.name)
    if isinstance(row, Storage):
        return ("storage", "arrays", row.name) if row.is_array else ("storage",)
    return ("nodes", row.node.name, "nics" if isinstance(row, Nic) else "hbas", row.name)


def _field_names(column: str) -> Names:
    prefix, _, name = column.partition("_")
    return (prefix, name) if prefix in NESTED_PARTS else (column,)


def _clean_for_column(field: models.Field[Any, Any], value: Any) -> Any:
    """Convert and validate a value as Django does, with the same limits on every database."""
    is_integer_column = isinstance(field, models.IntegerField)
    if isinstance(value, str):
        try:
            value = normalize_line(value) or None
        except ValueError as error:
            raise ValidationError(f"This value {error}.", code="invalid") from None
    elif is_integer_column and isinstance(value, float) and not value.is_integer():
        raise ValidationError("This value must be a whole number.", code="invalid")
    if value is None and not field.null:
        raise ValidationError(field.error_messages["blank"], code="blank")
    value = field.clean(value, None)
    if isinstance(value, int | float):
        MaxValueValidator(MAX_INTEGER if is_integer_column else plan_json.MAX_NUMBER)(value)
    return value


def _clean_for_plan(part: Any, column: str, value: Any) -> Any:
    """Validate a value as if it were in a plan file, and return its canonical form."""
    names = _field_names(column)
    document = {"name": part.name} if hasattr(part, "name") else {}
    document[names[0]] = value if len(names) == 1 else {names[1]: value}
    try:
        return find_value(plan_json.part_from_document(type(part), document), names)
    except plan_json.InvalidPlanError as error:
        raise ValidationError(f"This value {error.errors[0].message}.", code="invalid") from None


def _follow_rename(plan: Plan, old_names: Names, new_name: str) -> Plan:
    *owner, kind, old_name = old_names
    if kind in PORT_LISTS:
        plan = rename_ports(plan, kind, [(owner[-1], old_name, new_name)])
    else:
        plan = rename_references(plan, kind, old_name, new_name)
    return move_accepted(plan, [(path(*old_names), path(*owner, kind, new_name))])


def _follow_array_type(before: Plan, plan: Plan, array: StorageArray) -> Plan:
    """Give the plan an array's new type, unless it still has storage of its own type."""
    main_type = plan.storage.type
    if main_type and (plan.arrays_of(main_type) or not before.arrays_of(main_type)):
        return plan
    if len(plan.storage.arrays) == 1:  # It needs no type of its own.
        plan = replace_at(plan, ("storage", "arrays", 0, "type"), None)
    return _with_storage_type(plan, array.type or main_type)


def _with_storage_type(plan: Plan, storage_type: Any) -> Plan:
    return replace(plan, storage=replace(plan.storage, type=storage_type))

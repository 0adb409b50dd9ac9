"""The base class of the rows that copy a part of a plan, and are saved by changing that plan.

Models must not import services, so ``PlannerConfig`` connects the signals below to
``services.plans.hardware_saving``.
"""

from collections.abc import Collection, Iterable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from django.core.exceptions import ObjectDoesNotExist, ValidationError
from django.db import DEFAULT_DB_ALIAS
from django.db.models.signals import post_save, pre_save
from django.dispatch import Signal

from planner.models.copied_rows import CopiedRow, refuse_to_change_copy
from planner.models.plans import Plan
from planner.models.users import User

validate_edit = Signal()  # with ``pk`` and ``values``
save_edit = Signal()  # with ``pk``, ``values`` and ``by``


class EditableRow(CopiedRow):
    """A row that saves only the fields that were assigned since it was loaded or last saved.

    Comparing with the loaded values would not do. It would ignore a value that is assigned again
    after an undo or a rollback.
    """

    _assigned: frozenset[str] = frozenset()

    class Meta:
        abstract = True

    if not TYPE_CHECKING:  # so that mypy still reports misspelled attributes

        def __setattr__(self, name: str, value: Any) -> None:
            super().__setattr__(name, value)
            if not name.startswith("_") and not self._state.adding:
                self._assigned |= {name}

    def save(
        self, *, by: User | None = None, update_fields: Iterable[str] | None = None, **options: Any
    ) -> None:
        """Write the assigned fields to the plan as a new revision, and reload the row.

        ``by`` is the author, by default the project's owner. Raise ``ValidationError`` for an
        invalid value or a read-only field or plan, ``PermissionDenied`` if the author may not edit
        the plan, and ``DoesNotExist`` if the row is gone. A new row cannot be saved.
        """
        if self._is_new() or options.get("force_insert"):
            refuse_to_change_copy("Adding a row")
        for name, value in options.items():
            is_usual_database = name == "using" and value in (None, DEFAULT_DB_ALIAS)
            if not is_usual_database and name not in ("force_insert", "force_update"):
                raise TypeError(f"save() does not support {name}={value!r}.")
        requested = None if update_fields is None else frozenset(update_fields)
        if requested is not None:
            self._check_field_names(requested)
            if not requested:
                return

        model = type(self)
        arguments = {"raw": False, "using": DEFAULT_DB_ALIAS, "update_fields": requested}
        pre_save.send(model, instance=self, **arguments)
        columns = self._unsaved_columns() if requested is None else self._columns(requested)
        save_edit.send(model, pk=self.pk, values=self._values(columns), by=by)
        self._assigned = self._unsaved_columns() - columns
        self._state.adding = False
        self._reload_after_save()
        post_save.send(model, instance=self, created=False, **arguments)

    def clean_fields(self, exclude: Collection[str] | None = None) -> None:
        """Validate the assigned fields as ``save`` does, so that a form can show the errors."""
        if self._is_new():
            super().clean_fields(exclude)
            return
        columns = self._unsaved_columns() - self._columns(exclude or ())
        try:
            validate_edit.send(type(self), pk=self.pk, values=self._values(columns))
        except ObjectDoesNotExist as error:
            raise ValidationError(str(error), code="removed") from error

    def refresh_from_db(
        self,
        using: str | None = None,
        fields: Iterable[str] | None = None,
        from_queryset: Any = None,
    ) -> None:
        """Reload the row or some of its fields, and forget what was assigned to them."""
        names = None if fields is None else list(fields)
        super().refresh_from_db(using, names, from_queryset)
        self._assigned -= self._columns(names)

    def _is_new(self) -> bool:
        if self.pk is None:
            return True
        return self._state.adding and not type(self).objects.filter(pk=self.pk).exists()

    def _columns(self, names: Collection[str] | None = None) -> frozenset[str]:
        """Return the attribute names, such as ``node_id``, of these fields or of all but the ID."""
        fields = [field for field in self._meta.fields if not field.primary_key]
        if names is not None:
            fields = [field for field in fields if field.name in names or field.attname in names]
        return frozenset(field.attname for field in fields)

    def _unsaved_columns(self) -> frozenset[str]:
        return self._columns() if self._state.adding else self._columns() & self._assigned

    def _values(self, columns: Iterable[str]) -> dict[str, Any]:
        return {column: getattr(self, column) for column in columns}

    def _check_field_names(self, names: Iterable[str]) -> None:
        unknown = sorted(name for name in names if not self._columns([name]))
        if unknown:
            raise ValueError(f"Unknown fields in update_fields: {', '.join(unknown)}")

    def _reload_after_save(self) -> None:
        """Load what the plan now says, except into the fields that are still to be saved."""
        relations = {field.attname for field in self._meta.fields if field.is_relation}
        with suppress(ObjectDoesNotExist):  # A row with only a storage type goes with that type.
            self.refresh_from_db(fields=self._columns() - self._assigned - relations)
        self._refresh_loaded_plan()

    def _refresh_loaded_plan(self) -> None:
        for parent in self._state.fields_cache.values():
            if isinstance(parent, Plan):
                parent.refresh_from_db(fields=Plan.revision_fields)
            elif isinstance(parent, EditableRow):
                parent._refresh_loaded_plan()

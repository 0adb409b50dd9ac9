"""Base classes for the records from which a project's status is derived.

Saving, updating or deleting such a record expires the status that its project has cached. Only
``bulk_create`` and cascading deletes do not.
"""

from collections.abc import Collection, Iterable
from typing import Any, ClassVar, TypeVar

from django.apps import apps
from django.db import models, transaction

Source = TypeVar("Source", bound="StatusSource", covariant=True)


class StatusSourceQuerySet(models.QuerySet[Source]):
    def update(self, **values: Any) -> int:
        """Update the records, and expire the status of their projects."""
        if not self.model.affects_status(values):
            return super().update(**values)
        with transaction.atomic(savepoint=False):
            plans = self.model.affected_plans(self)
            count = super().update(**values)
            _expire_status(plans)
        return count

    @transaction.atomic(savepoint=False)
    def delete(self) -> tuple[int, dict[str, int]]:
        """Delete the records, and expire the status of their projects."""
        plans = self.model.affected_plans(self)
        deleted = super().delete()
        _expire_status(plans)
        return deleted

    delete.queryset_only = True  # type: ignore[attr-defined]  # managers must not offer it


class StatusSource(models.Model):
    """A record that ``services.projects.history`` reads.

    ``plan_lookup`` leads from the record to its plan. If ``status_fields`` is set, changes to other
    fields leave the status as it is.
    """

    plan_lookup: ClassVar[str] = "plan"
    status_fields: ClassVar[tuple[str, ...]] = ()

    objects = StatusSourceQuerySet.as_manager()

    class Meta:
        abstract = True

    @transaction.atomic(savepoint=False)
    def save(self, **options: Any) -> None:
        """Save the record, and expire the status of its project."""
        super().save(**options)
        names = options.get("update_fields")
        if names is None or self.affects_status(names):
            _expire_status(self._own_plans())

    @transaction.atomic(savepoint=False)
    def delete(self, *args: Any, **options: Any) -> tuple[int, dict[str, int]]:
        """Delete the record, and expire the status of its project."""
        plans = self._own_plans()
        deleted = super().delete(*args, **options)
        _expire_status(plans)
        return deleted

    @classmethod
    def affects_status(cls, names: Iterable[str]) -> bool:
        """Return whether a change to these fields can change a project's status."""
        if not cls.status_fields:  # By default, every field counts.
            return True
        return any(name.removesuffix("_id") in cls.status_fields for name in names)

    @classmethod
    def affected_plans(cls, records: models.QuerySet[Any]) -> set[int]:
        """Return the IDs of the plans whose projects depend on these records."""
        return set(records.order_by().values_list(cls.plan_lookup, flat=True)) - {None}

    def _own_plans(self) -> set[int]:
        return self.affected_plans(type(self)._default_manager.filter(pk=self.pk))


def _expire_status(plans: Collection[int]) -> None:
    """Lock the plans before their projects, in the same order as a save, to avoid deadlocks."""
    if plans:
        rows = apps.get_model("planner", "Plan").objects.filter(pk__in=plans).order_by("pk")
        projects = set(rows.select_for_update().values_list("project", flat=True))
        apps.get_model("planner", "Project").objects.filter(pk__in=projects).expire_status()

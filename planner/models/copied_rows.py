"""Rows that copy a part of a plan, and refuse any change that would not reach that plan.

Code that only brings the copies up to date uses a plain ``QuerySet(model)``.
"""

from typing import Any, ClassVar, NoReturn, Self, TypeVar

from django.core.exceptions import ValidationError
from django.db import models

Row = TypeVar("Row", bound=models.Model, covariant=True)


def refuse_to_change_copy(operation: str) -> NoReturn:
    raise ValidationError(
        f"{operation} would change only a copy in the database, and not the plan. Use save() to "
        "edit an existing node, NIC, HBA or storage row, and the REST API for anything else.",
        code="read_only",
    )


class CopiedRowQuerySet(models.QuerySet[Row]):
    def update(self, **values: Any) -> NoReturn:
        refuse_to_change_copy("Updating rows")

    def bulk_update(self, *args: Any, **options: Any) -> NoReturn:
        refuse_to_change_copy("Updating rows")

    def bulk_create(self, *args: Any, **options: Any) -> NoReturn:
        refuse_to_change_copy("Adding rows")

    def delete(self) -> NoReturn:
        refuse_to_change_copy("Deleting rows")

    delete.queryset_only = True  # type: ignore[attr-defined]  # as in Django, not on the manager


class CopiedRow(models.Model):
    objects: ClassVar[models.Manager[Self]] = CopiedRowQuerySet.as_manager()

    class Meta:
        abstract = True
        base_manager_name = "objects"  # for ``node.nics.add()``

    def save(self, **options: Any) -> None:
        refuse_to_change_copy("Adding a row" if self._state.adding else "Saving this row")

    def delete(self, *args: Any, **options: Any) -> NoReturn:
        refuse_to_change_copy("Deleting a row")

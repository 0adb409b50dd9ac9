"""Rows that copy a part of a plan, and warn whoever changes them without changing that plan.

Code that only brings the copies up to date uses a plain ``QuerySet(model)``, which does not warn.
"""

import inspect
import traceback
import warnings
from typing import Any, ClassVar, Self, TypeVar

from django.db import models

Row = TypeVar("Row", bound=models.Model, covariant=True)

LIBRARY_MODULES = ("django.", "planner.models.", "contextlib")


def warn_of_unchanged_plan(operation: str) -> None:
    """Issue a warning at the line of the script that started the operation."""
    level = 1
    for frame, _ in traceback.walk_stack(inspect.currentframe()):
        if not frame.f_globals.get("__name__", "").startswith(LIBRARY_MODULES):
            break
        level += 1
    warnings.warn(
        f"{operation} changes only a copy in the database, and not the plan. Use save() to edit "
        "an existing node, NIC, HBA or storage row, and the REST API for anything else.",
        RuntimeWarning,
        stacklevel=level,
    )


class CopiedRowQuerySet(models.QuerySet[Row]):
    def update(self, **values: Any) -> int:
        warn_of_unchanged_plan("Updating rows")
        return super().update(**values)

    def bulk_create(self, *args: Any, **options: Any) -> list[Row]:
        warn_of_unchanged_plan("Adding rows")
        return super().bulk_create(*args, **options)

    def delete(self) -> tuple[int, dict[str, int]]:
        warn_of_unchanged_plan("Deleting rows")
        return super().delete()

    delete.queryset_only = True  # type: ignore[attr-defined]  # as in Django, not on the manager


class CopiedRow(models.Model):
    objects: ClassVar[models.Manager[Self]] = CopiedRowQuerySet.as_manager()

    class Meta:
        abstract = True
        base_manager_name = "objects"  # for ``node.nics.add()``

    def save(self, **options: Any) -> None:
        warn_of_unchanged_plan("Adding a row" if self._state.adding else "Saving this row")
        super().save(**options)

    def delete(self, *args: Any, **options: Any) -> tuple[int, dict[str, int]]:
        warn_of_unchanged_plan("Deleting a row")
        return super().delete(*args, **options)

"""Base classes for the querysets and models from which a lookup can lead to a plan."""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, ClassVar, Self, TypeVar

from django.db import models
from django.db.models import Aggregate, Prefetch, Q

from planner.models.former_names.lookups import (
    FormerColumn,
    current_attribute_path,
    current_expression,
    current_lookup,
    current_ordering,
)

Row = TypeVar("Row", bound=models.Model, covariant=True)


class CompatibleQuerySet(models.QuerySet[Row]):
    """A queryset that also accepts former field names."""

    if not TYPE_CHECKING:  # so that mypy checks our own queries against the current fields

        def filter(self, *conditions: Any, **lookups: Any) -> Self:
            translated, remaining = _current_filter(self, conditions, lookups)
            return super().filter(*translated, **remaining)

        def exclude(self, *conditions: Any, **lookups: Any) -> Self:
            translated, remaining = _current_filter(self, conditions, lookups)
            return super().exclude(*translated, **remaining)

        def order_by(self, *fields: Any) -> Self:
            return super().order_by(*(current_ordering(self, field) for field in fields))

        def earliest(self, *fields: Any) -> Row:
            return super().earliest(*(current_ordering(self, field) for field in fields))

        def latest(self, *fields: Any) -> Row:
            return super().latest(*(current_ordering(self, field) for field in fields))

        def distinct(self, *fields: str) -> Self:
            return super().distinct(*(current_lookup(self, field) for field in fields))

        def annotate(self, *unnamed: Any, **named: Any) -> Self:
            remaining, translated = _current_annotations(self, unnamed, named)
            return super().annotate(*remaining, **translated)

        def alias(self, *unnamed: Any, **named: Any) -> Self:
            remaining, translated = _current_annotations(self, unnamed, named)
            return super().alias(*remaining, **translated)

        def aggregate(self, *unnamed: Any, **named: Any) -> dict[str, Any]:
            remaining, translated = _current_annotations(self, unnamed, named)
            return super().aggregate(*remaining, **translated)

        def values(self, *fields: Any, **expressions: Any) -> Self:
            rows = _with_former_columns(self, fields)
            return super(CompatibleQuerySet, rows).values(*fields, **expressions)

        def values_list(self, *fields: Any, **options: bool) -> Self:
            rows = _with_former_columns(self, fields)
            return super(CompatibleQuerySet, rows).values_list(*fields, **options)

        def only(self, *fields: str) -> Self:
            return super().only(*_current_paths(self, fields))

        def defer(self, *fields: str | None) -> Self:
            return super().defer(*_current_paths(self, fields))

        def prefetch_related(self, *lookups: Any) -> Self:
            return super().prefetch_related(*_current_paths(self, lookups))

        def select_related(self, *fields: str | None) -> Self:
            # A plan can have several moves now, so ``plan.move`` is loaded when it is read.
            joinable = [field for field in fields if not field or "move" not in field.split("__")]
            if fields and not joinable:
                return self.all()
            return super().select_related(*_current_paths(self, joinable))


class CompatibleModel(models.Model):
    """A model whose queries also accept former field names."""

    objects: ClassVar[models.Manager[Self]] = CompatibleQuerySet.as_manager()

    class Meta:
        abstract = True


def _current_filter(
    rows: models.QuerySet[Any], conditions: Iterable[Any], lookups: dict[str, Any]
) -> tuple[list[Any], dict[str, Any]]:
    """Return the positional and keyword arguments for ``filter``, with the current field names.

    A former lookup becomes a positional ``Q``. As a keyword, it could overwrite another one, as in
    ``filter(owner=a, project__owner=b)``.
    """
    translated = [current_expression(rows, condition) for condition in conditions]
    remaining = {}
    for lookup, value in lookups.items():
        if current_lookup(rows, lookup) == lookup:
            remaining[lookup] = current_expression(rows, value)
        else:
            translated.append(current_expression(rows, Q((lookup, value))))
    return translated, remaining


def _current_annotations(
    rows: models.QuerySet[Any], unnamed: Iterable[Any], named: dict[str, Any]
) -> tuple[list[Any], dict[str, Any]]:
    """Translate annotations, keeping their default names such as ``offers__count``."""
    remaining = []
    translated = {}
    for expression in unnamed:
        if isinstance(expression, Aggregate) and expression.default_alias not in named:
            translated[expression.default_alias] = current_expression(rows, expression)
        else:
            remaining.append(expression)
    for name, expression in named.items():
        translated[name] = current_expression(rows, expression)
    return remaining, translated


def _with_former_columns(rows: models.QuerySet[Any], fields: Iterable[Any]) -> models.QuerySet[Any]:
    """Annotate the former ones of ``fields``, so that results have the keys that were asked for."""
    for field in fields:
        if isinstance(field, str) and field not in rows.query.annotations:
            current = current_lookup(rows, field)
            if current != field:
                rows = rows.annotate(**{field: FormerColumn(current)})
    return rows


def _current_paths(rows: models.QuerySet[Any], lookups: Iterable[Any]) -> list[Any]:
    paths: list[Any] = []
    for lookup in lookups:
        if isinstance(lookup, Prefetch):
            path = current_attribute_path(rows, lookup.prefetch_through)
            is_current = path == lookup.prefetch_through
            paths.append(lookup if is_current else Prefetch(path, lookup.queryset, lookup.to_attr))
        elif lookup:
            paths.append(current_attribute_path(rows, lookup))
        else:  # None tells Django to clear the earlier lookups.
            paths.append(lookup)
    return paths

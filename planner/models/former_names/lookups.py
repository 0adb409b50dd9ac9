"""Translates lookups such as ``owner__email`` to the current fields."""

from copy import copy
from typing import Any

from django.core.exceptions import FieldDoesNotExist
from django.db.models import Expression, F, Func, Model, Q, QuerySet

# The current lookup for each former field, by model. Most project fields used to be set only on a
# project's first plan, which is also the only plan that has a ``started_project``.
FORMER_FIELDS = {
    "Plan": {
        "owner": "project__owner",
        "owner_id": "project__owner_id",
        "accepted": "started_project__accepted",
        "accepted_id": "started_project__accepted_id",
        "accepted_at": "started_project__accepted_at",
        "ordered_at": "started_project__ordered_at",
        "in_operation_at": "started_project__in_operation_at",
        "deal": "started_project__status",
        "turn": "started_project__waiting_on",
        "turn_until": "started_project__status_valid_until",
        "offer_value": "started_project__offer_value",
        "offers": "started_project__offers",
        "option_of": "added_to",
        "option_of_id": "added_to_id",
        "options": "added_plans",
        "move": "moves",
        "grounds": "verdict_rules",
        "judged_anew": "verdict_change",
    },
    "Offer": {"plan": "project__first_plan", "plan_id": "project__first_plan_id"},
}
FORMER_NAMES = {name for fields in FORMER_FIELDS.values() for name in fields}


class FormerColumn(Func):
    """A current field that is selected under its former name."""

    template = "%(expressions)s"


def current_lookup(rows: QuerySet[Any], lookup: str) -> str:
    """Return a lookup on ``rows`` with each former field replaced, also in related models."""
    names = lookup.split("__")
    if FORMER_NAMES.isdisjoint(names) or _is_annotation(rows, lookup):
        return lookup
    model: type[Model] | None = rows.model
    path = []
    for name in names:
        former_fields = FORMER_FIELDS.get(model.__name__, {}) if model else {}
        for step in former_fields.get(name, name).split("__"):
            path.append(step)
            model = _related_model(model, step) if model else None
    return "__".join(path)


def current_attribute_path(rows: QuerySet[Any], lookup: str) -> str:
    """Translate a lookup for ``select_related``, ``only`` and similar methods.

    The former attributes read from ``plan.project``, so that is the relation to load.
    """
    current = current_lookup(rows, lookup)
    return lookup if current == lookup else current.replace("started_project", "project")


def current_ordering(rows: QuerySet[Any], ordering: Any) -> Any:
    """Translate an argument of ``order_by``."""
    if not isinstance(ordering, str):
        return current_expression(rows, ordering)
    sign = "-" if ordering.startswith("-") else ""
    return sign + current_lookup(rows, ordering.removeprefix("-"))


def current_expression(rows: QuerySet[Any], value: Any) -> Any:
    """Translate the lookups in a condition or expression. Any other value is returned as it is."""
    if type(value) is F:  # Its subclass ``OuterRef`` refers to another query's model.
        return F(current_lookup(rows, value.name))  # type: ignore[attr-defined]
    if isinstance(value, Q):
        condition = copy(value)
        condition.children = [_current_condition(rows, child) for child in value.children]
        return condition
    if isinstance(value, Expression) and (sources := value.get_source_expressions()):
        expression = value.copy()
        expression.set_source_expressions([current_expression(rows, source) for source in sources])
        return expression
    return value


def _current_condition(rows: QuerySet[Any], condition: Any) -> Any:
    if not isinstance(condition, tuple):
        return current_expression(rows, condition)
    lookup, value = condition
    return current_lookup(rows, lookup), current_expression(rows, value)


def _is_annotation(rows: QuerySet[Any], lookup: str) -> bool:
    """Return whether the lookup starts with a name that the caller has annotated."""
    return any(
        f"{lookup}__".startswith(f"{name}__") and not isinstance(annotation, FormerColumn)
        for name, annotation in rows.query.annotations.items()
    )


def _related_model(model: type[Model], name: str) -> type[Model] | None:
    try:
        return model._meta.get_field(name).related_model
    except FieldDoesNotExist:  # a comparison such as ``isnull``, or a mistake that Django reports
        return None

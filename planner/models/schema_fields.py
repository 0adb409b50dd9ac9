"""Gives model fields the labels and choices of the plan fields that they copy."""

from typing import Any, TypedDict

from planner.engine.core.text.labels import FIELDS, choices, lower_first


class FieldOptions(TypedDict):
    """The arguments of a model field that follow from the schema."""

    verbose_name: str
    choices: dict[Any, str] | None


def from_schema(path: str) -> FieldOptions:
    """Return the ``verbose_name`` and ``choices`` of a plan field, such as ``"Nic.speed_gbps"``.

    A path that the schema lacks raises ``KeyError`` on import, and ``makemigrations --check``
    notices a changed label or choice, so a column cannot drift from its plan field.
    """
    part, name = path.split(".")
    info = FIELDS[part][name]
    label = lower_first(info.label)
    return {
        "verbose_name": f"{label} ({info.unit})" if info.unit else label,
        "choices": choices(part, name) or None,
    }

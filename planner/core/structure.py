"""Describes how the classes of a plan are nested, and what identifies the items of its lists."""

from dataclasses import fields, is_dataclass
from typing import Any, get_args, get_origin, get_type_hints

from planner.core.caching import cache_for_process

UNSET = (None, ())  # what a field or a list holds if it is not set

# Lists whose members have no name of their own, and the keys that identify them.
KEYS: dict[str, tuple[str, ...]] = {
    "addresses": ("network",),
    "interfaces": ("network", "via"),
    "accepted": ("rule", "subject"),
    "assumed": ("field",),
}


@cache_for_process
def field_annotations(part: type) -> dict[str, Any]:
    """Return the type annotations of a plan class's fields, including ``Annotated`` metadata."""
    hints = get_type_hints(part, include_extras=True)
    return {field.name: hints[field.name] for field in fields(part)}


@cache_for_process
def part_of(part: type, name: str) -> tuple[type, bool] | None:
    """Return (nested dataclass, is a list) for the field ``name`` of the dataclass ``part``.

    Return None if the field holds plain values instead of nested objects.
    """
    annotation = field_annotations(part).get(name)
    for candidate in (annotation, *get_args(annotation)):
        if isinstance(candidate, type) and is_dataclass(candidate):
            return candidate, get_origin(annotation) is tuple
    return None


@cache_for_process
def shape_of(part: type) -> dict[str, tuple[type, bool] | None]:
    """Return ``part_of`` for each field of a plan class, except for the records about the plan."""
    names = (field.name for field in fields(part) if field.name not in ("assumed", "accepted"))
    return {name: part_of(part, name) for name in names}


def member_name(member: Any) -> str:
    """Return a list item's name, or the network name for a nameless item such as an interface."""
    return str(getattr(member, "name", None) or member.network)


def identity(list_name: str, part: Any) -> str:
    """Return the key that identifies the item ``part`` in the plan's list ``list_name``.

    This is the item's name, unless ``KEYS`` gives other identifying fields for that list.
    """
    return "\n".join(getattr(part, key) for key in KEYS.get(list_name, ("name",)))

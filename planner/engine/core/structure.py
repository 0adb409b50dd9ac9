"""Describes how the classes of a plan are nested, and what identifies the items of its lists."""

from dataclasses import fields, is_dataclass
from typing import Any, NamedTuple, get_args, get_origin, get_type_hints

from planner.engine.core.caching import cache_for_process

UNSET = (None, ())  # what a field or a list holds if it is not set
HEALTH = ("observed", "health_checked_on", "health_source")
# These are not part of the design.
RECORDS = ("assumed", "accepted", "baseline", "declined_changes", "work", "migration", *HEALTH)

# Lists whose members have no name of their own, and the keys that identify them.
KEYS: dict[str, tuple[str, ...]] = {
    "addresses": ("network",),
    "interfaces": ("network", "via"),
    "accepted": ("rule", "subject"),
    "observed": ("kind", "subject"),
    "assumed": ("field",),
}


@cache_for_process
def field_annotations(part: type) -> dict[str, Any]:
    """Return the type annotations of a plan class's fields, including ``Annotated`` metadata."""
    hints = get_type_hints(part, include_extras=True)
    return {field.name: hints[field.name] for field in fields(part)}


class Nested(NamedTuple):
    """What a field holds if it does not hold plain values: one object, or a list of them."""

    part_class: type
    is_list: bool


@cache_for_process
def part_of(part: type, name: str) -> Nested | None:
    """Return what is nested in the field ``name`` of a plan class, or None for plain values.

    A baseline counts as one plain value, because its names refer only to its own parts.
    """
    if name == "baseline":
        return None
    annotation = field_annotations(part).get(name)
    for candidate in (annotation, *get_args(annotation)):
        if isinstance(candidate, type) and is_dataclass(candidate):
            return Nested(candidate, is_list=get_origin(annotation) is tuple)
    return None


@cache_for_process
def list_fields(part: type) -> tuple[str, ...]:
    """Return the names of a plan class's fields that hold lists of objects."""
    names = []
    for name in field_annotations(part):
        nested = part_of(part, name)
        if nested is not None and nested.is_list:
            names.append(name)
    return tuple(names)


def is_part_list(value: Any) -> bool:
    """Return whether a field's value is a list that has at least one object, such as a node."""
    return isinstance(value, tuple) and bool(value) and is_dataclass(value[0])


@cache_for_process
def shape_of(part: type) -> dict[str, Nested | None]:
    """Return ``part_of`` for each field of a plan class, except for the records about the plan."""
    names = (field.name for field in fields(part) if field.name not in RECORDS)
    return {name: part_of(part, name) for name in names}


def member_name(member: Any) -> str:
    """Return a list item's name, or else a fault's subject or an interface's network."""
    return str(getattr(member, "name", None) or getattr(member, "subject", None) or member.network)


def key_fields(list_name: str) -> tuple[str, ...]:
    """Return the fields that identify an item of a list, which is usually just its name."""
    return KEYS.get(list_name, ("name",))


def identity(list_name: str, part: Any) -> str:
    """Return the values of a list item's key fields, one per line."""
    return "\n".join(getattr(part, key) for key in key_fields(list_name))

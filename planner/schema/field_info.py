"""Declares the fields of a plan: label, unit, help and traits stand on the field, as in Django."""

from dataclasses import MISSING, dataclass, field, fields
from functools import cache
from typing import Any, TypeVar, dataclass_transform

T = TypeVar("T")
STRICT: dict[str, Any] = {"extra": "forbid", "strict": True}


@dataclass(frozen=True, slots=True)
class FieldInfo:
    """What forms, grids, documents and copies need to know about a field."""

    label: str
    help: str = ""
    unit: str = ""
    empty: str | None = None  # what an empty input means, where that is not "not set"
    # A test requires text fields and cables to state these two, so None means "not decided".
    client_data: bool | None = None  # removed from a copy for another client
    unique: bool | None = None  # left empty in a copy of the node, NIC or other list item
    in_library: bool = False  # part of a hardware model in the team's library
    added: bool = False  # newer than the format: written only where set, to keep fingerprints


def required(label: str, hint: str = "", **traits: Any) -> Any:
    return field(metadata={"info": FieldInfo(label, hint, **traits)})


def optional(
    label: str, hint: str = "", *, default: Any = None, factory: Any = None, **traits: Any
) -> Any:
    metadata = {"info": FieldInfo(label, hint, **traits)}
    return field(
        default=MISSING if factory else default,
        default_factory=factory or MISSING,
        metadata=metadata,
    )


@dataclass_transform(kw_only_default=True, frozen_default=True, field_specifiers=(required,))
def plan_model(cls: type[T]) -> type[T]:
    """Make a class a part of the plan: immutable, and strict about JSON."""
    cls.__pydantic_config__ = STRICT  # type: ignore[attr-defined]  # read by pydantic
    return dataclass(frozen=True, slots=True, kw_only=True)(cls)


@cache
def field_infos(model: type) -> dict[str, FieldInfo]:
    return {each.name: each.metadata["info"] for each in fields(model) if each.metadata}


def fields_with(model: type, trait: str) -> tuple[str, ...]:
    """The names of the fields that have a trait, such as ``client_data``."""
    return tuple(name for name, info in field_infos(model).items() if getattr(info, trait))

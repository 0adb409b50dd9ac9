"""Helpers that declare plan fields with metadata, such as a label, unit and help text."""

from dataclasses import MISSING, dataclass, field, fields
from functools import cache
from typing import Any, Literal, dataclass_transform

STRICT: dict[str, Any] = {"extra": "forbid", "strict": True}


@dataclass(frozen=True, slots=True)
class FieldInfo:
    """Metadata of a plan field, used by forms, grids and documents and when copying a plan."""

    label: str
    help: str = ""
    unit: str = ""
    empty: str | None = None  # meaning of an empty input, if other than "not set"
    comma_separated: bool = False  # a list of texts that is entered on one line
    # A test requires text fields and cables to state these two, so None means "not decided".
    client_data: bool | None = None  # removed when the plan is copied for another client
    unique: bool | None = None  # left empty in a copy of the node, NIC or other list item
    in_library: bool = False  # part of a hardware model in the team's library
    # The field was added to the format later. It is left out of the JSON while it is not set, so
    # that older plans keep their fingerprints.
    added: bool = False
    # Whether a new value in a planned change takes work: "always" for a setting, "never" for a
    # record such as a serial number, and "if_changed" for a fact that may merely be filled in. A
    # test requires added fields to state this, and the others are settings unless they do.
    work: Literal["always", "if_changed", "never"] | None = None
    removable: bool = False  # Clearing the value removes something, instead of making it unknown.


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
def plan_model[T](cls: type[T]) -> type[T]:
    """Turn a class into a frozen plan dataclass with strict JSON validation."""
    cls.__pydantic_config__ = STRICT  # type: ignore[attr-defined]  # read by pydantic
    return dataclass(frozen=True, slots=True, kw_only=True)(cls)


@cache
def field_infos(model: type) -> dict[str, FieldInfo]:
    return {
        attribute.name: attribute.metadata["info"]
        for attribute in fields(model)
        if attribute.metadata
    }


def fields_with(model: type, trait: str) -> tuple[str, ...]:
    """Return the names of a plan class's fields that have a given ``FieldInfo`` flag set.

    ``trait`` is the name of the flag, such as ``client_data``.
    """
    return tuple(name for name, info in field_infos(model).items() if getattr(info, trait))

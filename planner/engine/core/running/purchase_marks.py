"""Clears the *marks* of a device: the fields that say what the client has and what is bought."""

from dataclasses import replace
from typing import Any

from planner.engine.schema import Node, StorageArray, Switch

MARK_FIELDS = (
    "owned",
    "owned_cable",
    "owned_memory_gib",
    "owned_sockets",
    "owned_cores_per_socket",
    "owned_processor_model",
    "owned_gpu_count",
    "owned_usable_gib",
    "owned_type",
)
PART_LISTS: dict[type, tuple[str, ...]] = {
    Node: ("nics", "hbas", "drives"),
    StorageArray: ("ports",),
}


def without_marks[Part](part: Part, *, owned: bool | None = None) -> Part:
    """Return a device or a part of one with no mark other than its own ``owned``."""
    values: dict[str, Any] = {name: None for name in MARK_FIELDS if hasattr(part, name)}
    values["owned"] = owned
    for name in PART_LISTS.get(type(part), ()):
        values[name] = tuple(map(without_marks, getattr(part, name)))
    if all(getattr(part, name) == value for name, value in values.items()):
        return part
    return replace(part, **values)  # type: ignore[type-var]  # All parts are dataclasses.


def as_new[Part](part: Part) -> Part:
    """Return a device or a part of one as something to buy as a whole."""
    return without_marks(part, owned=False)


def as_delivered[SomeDevice: Node | Switch | StorageArray](device: SomeDevice) -> SomeDevice:
    """Return a device with nothing left to buy. If ``owned`` is not set, it stays that way."""
    return without_marks(device, owned=None if device.owned is None else True)

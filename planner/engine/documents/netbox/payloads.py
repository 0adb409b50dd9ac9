"""Converts planned objects and their references to payloads for NetBox's REST API."""

from collections.abc import Iterator, Mapping

from planner.engine.documents.netbox.objects import Item, Value
from planner.engine.documents.netbox.rest import Row
from planner.engine.documents.netbox.rows import CABLE_END_FIELDS

TYPES = {  # NetBox's model names for generic references
    "interfaces": "dcim.interface",
    "vm-interfaces": "virtualization.vminterface",
    "sites": "dcim.site",
}


def _items(value: Value) -> tuple[Item, ...]:
    if isinstance(value, Item):
        return (value,)
    return value if isinstance(value, tuple) else ()


def referenced_items(item: Item) -> Iterator[Item]:
    for value in item.values.values():
        yield from _items(value)


def to_payload(values: Mapping[str, Value], ids: Mapping[Item, int]) -> Row:
    """Convert values to an API payload, skipping references to objects that are not in ``ids``."""
    payload: Row = {}
    for name, value in values.items():
        if any(item not in ids for item in _items(value)):
            continue
        if name in CABLE_END_FIELDS:
            payload[name] = [_generic_reference("object", item, ids) for item in _items(value)]
        elif name in ("assigned_object", "scope"):
            payload |= _generic_reference(name, value if isinstance(value, Item) else None, ids)
        elif isinstance(value, tuple):
            payload[name] = sorted(ids[item] for item in value)
        else:
            payload[name] = ids[value] if isinstance(value, Item) else value
    return payload


def _generic_reference(name: str, item: Item | None, ids: Mapping[Item, int]) -> Row:
    if item is None:
        return {f"{name}_type": None, f"{name}_id": None}
    return {f"{name}_type": TYPES[item.kind], f"{name}_id": ids[item]}

"""Helpers to identify objects from the NetBox API and compare them with planned values."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from planner.engine.documents.netbox.objects import TAG_PREFIX, Item, slug
from planner.engine.documents.netbox.rest import Row

CABLE_END_FIELDS = ("a_terminations", "b_terminations")  # the two ends of a cable


def plan_tags(row: Row) -> set[str]:
    """Return the slugs of the tags that mark which plans a NetBox object belongs to."""
    return {tag["slug"] for tag in row.get("tags", ()) if tag["slug"].startswith(slug(TAG_PREFIX))}


def as_payload_value(value: Any) -> Any:
    """Convert a field value from a NetBox response to the form that write requests use.

    For example, a nested object becomes its ID, and a choice becomes its plain value.
    """
    if isinstance(value, dict):
        return value["value"] if "value" in value else value.get("id")
    if isinstance(value, list):
        if value and "object_id" in value[0]:  # the terminations of a cable
            return [
                {"object_type": end["object_type"], "object_id": end["object_id"]} for end in value
            ]
        return sorted(related["id"] for related in value)
    return value


def differences(row: Row, payload: Row) -> Row:
    """Return the entries of the API ``payload`` that differ from the NetBox object ``row``."""
    changes = {}
    for name, value in payload.items():
        if not _same(as_payload_value(row.get(name)), value):
            changes[name] = value
    if any(name in changes for name in CABLE_END_FIELDS):
        existing_ends = _cable_ends(row)
        are_ends_only_swapped = all(end in existing_ends for end in _cable_ends(payload))
        if are_ends_only_swapped:
            return {name: value for name, value in changes.items() if name not in CABLE_END_FIELDS}
    return changes


def _cable_ends(cable: Row) -> list[Row]:
    return [end for name in CABLE_END_FIELDS for end in as_payload_value(cable[name])]


def _same(old: Any, new: Any) -> bool:
    if isinstance(old, str) and isinstance(new, str) and ":" in new:  # WWNs, IPv6
        return old.casefold() == new.casefold()
    are_both_empty = old in (None, "", False) and new in (None, "", False)
    return are_both_empty or bool(old == new)


def lookup_keys(row: Row, fields: Sequence[str]) -> Iterator[tuple[Any, ...]]:
    """Yield a NetBox object's values for ``fields`` as one tuple, for use as a lookup key.

    Yield nothing if one of those fields is empty. If the fields are a cable's ends, yield an
    (object type, object ID) key for each end instead.
    """
    if fields[0] in CABLE_END_FIELDS:
        for name in fields:
            yield from ((end["object_type"], end["object_id"]) for end in row.get(name) or ())
        return
    key = tuple(_normalize_key_value(name, as_payload_value(row.get(name))) for name in fields)
    if not any(part in (None, "") for part in key):
        yield key


def _normalize_key_value(name: str, value: Any) -> Any:
    if name == "address" and value:  # the prefix length may change
        return value.partition("/")[0]
    return value.casefold() if isinstance(value, str) else value


def index_rows(rows: Iterable[Row], fields: Sequence[str]) -> dict[tuple[Any, ...], Row]:
    return {key: row for row in rows for key in lookup_keys(row, fields)}


def find_row(index: dict[tuple[Any, ...], Row], payload: Row, fields: Sequence[str]) -> Row | None:
    """Return the object in ``index`` that has the same values for ``fields`` as ``payload``."""
    for key in lookup_keys(payload, fields):
        if key in index:
            return index[key]
    return None


def text(value: Any) -> str:
    """Format a NetBox value for display."""
    if isinstance(value, Item):
        return value.name
    if isinstance(value, dict):
        return str(value.get("display") or value.get("label") or "")
    if isinstance(value, list | tuple):
        return ", ".join(map(_element_text, value))
    return "" if value is None else str(value)


def _element_text(element: Any) -> str:
    if isinstance(element, dict) and "object" in element:  # a cable termination wraps its port
        return text(element["object"])
    return text(element)

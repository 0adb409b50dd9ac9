"""Describes what a NetBox sync created, changed and refused."""

from collections import defaultdict
from dataclasses import dataclass, field

from planner.engine.documents.netbox.objects import Item
from planner.engine.documents.netbox.rest import Row
from planner.engine.documents.netbox.rows import text


@dataclass(slots=True)
class ObjectChange:
    """A changed object. ``fields`` maps each field name to its old and new value as text."""

    kind: str
    name: str
    fields: dict[str, tuple[str, str]]


@dataclass(slots=True)
class Result:
    """The outcome of a NetBox sync or dry run.

    ``others`` lists NetBox objects that differ from the plan but do not belong exclusively to it.
    ``shared`` counts the objects that already belong to another plan and get this plan's tag as
    well. ``obsolete`` holds, by NetBox model, the objects that have this plan's tag but are no
    longer in the plan.
    """

    created: dict[str, list[str]] = field(default_factory=lambda: defaultdict(list))
    changed: list[ObjectChange] = field(default_factory=list)
    unchanged: int = 0
    shared: int = 0
    others: list[ObjectChange] = field(default_factory=list)
    refused: list[str] = field(default_factory=list)
    obsolete: dict[str, list[Row]] = field(default_factory=lambda: defaultdict(list))


def describe_change(item: Item, row: Row, patch: Row) -> ObjectChange:
    """Describe how ``patch`` changes the NetBox object ``row`` to match the planned ``item``."""
    fields = {}
    for name in patch:
        field_name = name
        if name not in item.values:
            # A reference such as "scope" is sent as the two fields "scope_type" and "scope_id".
            field_name = name.removesuffix("_id").removesuffix("_type")
        fields[field_name] = (text(row.get(field_name)), text(item.values[field_name]))
    return ObjectChange(item.kind, item.name, fields)

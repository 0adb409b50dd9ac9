"""Copies of plan objects without the values that belong to only one, such as a serial number."""

import re
from dataclasses import MISSING, fields, replace
from typing import Any

from planner.engine.core.running.purchase_marks import as_new
from planner.engine.core.structure import part_of
from planner.engine.schema import Node, StorageArray, Switch
from planner.engine.schema.field_info import fields_with


def copy_as[T](item: T, name: str) -> T:
    """Return a copy of a list item under another name. A node's IQN follows the name.

    The copy of a device is another device, which the client does not have yet.
    """
    copy: Any = replace(_without_unique(item), name=name)
    if isinstance(item, Node | Switch | StorageArray) and item.owned:
        copy = as_new(copy)
    if isinstance(item, Node):
        copy = replace(copy, iscsi_initiator=_derive_iqn(item.iscsi_initiator, item.name, name))
    return copy  # type: ignore[no-any-return]  # ``replace`` keeps the class


def _without_unique(item: Any) -> Any:
    """Return a copy of an item with its unique fields cleared, including in its nested lists."""
    unique = fields_with(type(item), "unique")
    changes = {}
    for field in fields(item):
        nested = part_of(type(item), field.name)
        if field.name in unique and field.default is not MISSING:
            changes[field.name] = field.default
        elif nested and nested.is_list:
            changes[field.name] = tuple(map(_without_unique, getattr(item, field.name)))
    return replace(item, **changes)


def _derive_iqn(iqn: str | None, old: str, new: str) -> str | None:
    """Return the IQN with the old node name replaced by the new one.

    Microsoft's default IQN contains the node name. Return None if this IQN does not.
    """
    if iqn is None or old.casefold() not in iqn.casefold():
        return None
    return re.sub(re.escape(old), lambda _: new.lower(), iqn, flags=re.IGNORECASE)

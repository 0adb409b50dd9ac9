"""Finds the differences between two clusters that take work, as opposed to mere descriptions."""

from collections.abc import Iterator
from dataclasses import dataclass, is_dataclass
from typing import Any

from planner.engine.core.paths import Names, is_within, item_names_in, owner_class, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import KEYS, UNSET, shape_of
from planner.engine.core.text.formatting import value_text
from planner.engine.core.text.labels import label, lower_first
from planner.engine.schema.field_info import FieldInfo, field_infos


@dataclass(frozen=True, slots=True)
class Difference:
    """A value that changes, or a whole list item that is added or removed.

    ``names`` is its path in the plan, and ``field`` the matching pattern, such as ``vms/*/vcpus``.
    The pattern of an item ends with ``*``, and the item is None on the side that lacks it.
    """

    field: str
    names: Names
    old: Any
    new: Any

    @property
    def is_item(self) -> bool:
        return self.field.endswith("*")

    def is_in(self, *patterns: str) -> bool:
        return any(is_within(self.field, pattern) for pattern in patterns)

    @property
    def label(self) -> str:
        """Return what changes, such as ``HV01 / NIC2, driver``."""
        items = " / ".join(item_names_in(Plan, path(*self.names)))
        if self.is_item:
            return items
        field_label = label(self._owner.__name__, self.names[-1])
        return f"{items}, {lower_first(field_label)}" if items else field_label

    @property
    def old_text(self) -> str:
        return self._text(self.old)

    @property
    def new_text(self) -> str:
        return self._text(self.new)

    @property
    def _owner(self) -> type:
        return owner_class(Plan, tuple(self.field.removesuffix("/*").split("/")))

    def _text(self, value: Any) -> str:
        if self.is_item:
            return value_text(self._owner, self.names[-2], value) if value else "None"
        if self.names[-1] in KEYS:
            addresses = [f"{item.network}: {item.address or 'no address'}" for item in value]
            return ", ".join(addresses) or "None"
        return value_text(self._owner, self.names[-1], value)


def differences(old: Any, new: Any, names: Names = (), prefix: str = "") -> Iterator[Difference]:
    """Yield the work between two plans, or between two parts at ``names`` with that ``prefix``."""
    part_class: type = type(new)
    infos = field_infos(part_class)
    for field, nested in shape_of(part_class).items():
        if infos[field].work == "never":
            continue
        before, after = getattr(old, field), getattr(new, field)
        if before is after or before == after:
            continue
        place, pattern = (*names, field), prefix + field
        if nested and nested.is_list and field not in KEYS:
            yield from _item_differences(before, after, place, f"{pattern}/*")
        elif is_dataclass(before) and is_dataclass(after):
            yield from differences(before, after, place, f"{pattern}/")
        elif _is_work(field, infos[field], before, after):
            yield Difference(pattern, place, before, after)


def _item_differences(old: Any, new: Any, names: Names, pattern: str) -> Iterator[Difference]:
    old_items = {item.name.casefold(): item for item in old}
    for item in new:
        old_item = old_items.pop(item.name.casefold(), None)
        if old_item is None:
            yield Difference(pattern, (*names, item.name), None, item)
        elif old_item is not item and old_item != item:
            yield from differences(old_item, item, (*names, item.name), f"{pattern}/")
    for item in old_items.values():
        yield Difference(pattern, (*names, item.name), item, None)


def _is_work(field: str, info: FieldInfo, old: Any, new: Any) -> bool:
    if old in UNSET and new in UNSET:
        return False
    if new is None:
        return bool(old) and info.removable
    if old is None and field == "network_setup":
        return bool(new != "scripts")  # An unset value already stands for scripts.
    if old is None:
        is_off_by_default = field in ("direct_cable", "processor_compatibility") and not new
        return info.work != "if_changed" and not is_off_by_default and new != "none"
    if isinstance(old, str) and isinstance(new, str):
        return old.casefold() != new.casefold()
    if isinstance(old, tuple) and field not in ("dns_servers", "more_volumes", "networks"):
        return set(old) != set(new)  # Only the order of those three lists has a meaning.
    return True

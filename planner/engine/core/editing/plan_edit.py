"""Pairs each value of an edited plan with the value that it had before, even across renames.

If HV01 was renamed to NODE1, for example, ``nodes/NODE1/memory_gib`` in the edited plan is paired
with ``nodes/HV01/memory_gib`` in the old one.
"""

from collections.abc import Iterator
from functools import cached_property
from typing import Any, NamedTuple

from planner.engine.core.editing.rename_detection import moved_paths
from planner.engine.core.hardware.far_ends import PORT_LISTS, renamed_far_end
from planner.engine.core.paths import Names, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of
from planner.engine.core.structure import UNSET, field_annotations, member_name


class ValuePair(NamedTuple):
    """One field of an object, before and after an edit.

    ``old_names`` and ``names`` are the steps of the field's path, and ``old_owner`` and ``owner``
    are the objects that have the field. ``old_owner`` is None if the edit added the object.
    """

    old_names: tuple[str, ...]
    names: tuple[str, ...]
    old_owner: Any
    owner: Any

    @property
    def old_path(self) -> str:
        return path(*self.old_names)

    @property
    def path(self) -> str:
        return path(*self.names)

    @property
    def old_value(self) -> Any:
        return getattr(self.old_owner, self.names[-1], None)

    @property
    def value(self) -> Any:
        return getattr(self.owner, self.names[-1])


class _Match(NamedTuple):
    """The same object or list before and after an edit, with the names that lead to each.

    ``old`` is None if the edit added it.
    """

    old_names: Names
    names: Names
    old: Any
    new: Any


class PlanEdit:
    """A plan before and after an edit."""

    def __init__(self, before: Plan, after: Plan) -> None:
        self.before = before
        self.after = after

    @cached_property
    def _former_name_by_path(self) -> dict[str, str]:
        """Map the new path of each renamed item to its case-folded former name."""
        moves = moved_paths(self.before, self.after)
        return {new: names_in(old)[-1] for old, new in moves.items()}

    @cached_property
    def _renames(self) -> set[tuple[str, str]]:
        """Return the case-folded old and new name of each renamed item."""
        return {
            (old_name, names_in(new_path)[-1].casefold())
            for new_path, old_name in self._former_name_by_path.items()
        }

    @cached_property
    def _new_far_ends(self) -> dict[str, str]:
        """Map the former names of devices and ports to their new ones, as a cable names them."""
        new_names = {}
        for new_path, old_name in self._former_name_by_path.items():
            match names_in(new_path):
                case ("nodes", device) | ("storage", "arrays", device):
                    new_names[old_name] = device
                case (*device_list, device, kind, port) if kind in PORT_LISTS:
                    old_device = self.former_name(*device_list, device)
                    new_names[f"{old_device} {old_name}"] = f"{device} {port}"
        return new_names

    @property
    def has_renames(self) -> bool:
        return bool(self._former_name_by_path)

    def pairs(self, pattern: str) -> Iterator[ValuePair]:
        """Yield each value that is set at a pattern such as ``nodes/*/name`` after the edit."""
        *steps_to_owner, field = names_in(pattern)
        matches = [_Match((), (), self.before, self.after)]
        for step in steps_to_owner:  # Go down one level at a time, in both plans at once.
            if step == "*":
                matches = list(self._match_items(matches))
            else:
                matches = list(self._match_field(matches, step))
        for owner in matches:
            pair = ValuePair((*owner.old_names, field), (*owner.names, field), owner.old, owner.new)
            if pair.value not in UNSET:
                yield pair

    def former_name(self, *names: str) -> str:
        """Return the case-folded name that the item at a path had before the edit."""
        return self._former_name_by_path.get(path(*names), names[-1].casefold())

    def is_unchanged(self, pair: ValuePair) -> bool:
        """Return whether a value is as before, or is a reference that only followed a rename."""
        old, new = pair.old_value, pair.value
        if old == new:
            return True
        if old and pair.names[-1] == "switch_port":
            return bool(new == renamed_far_end(old, self._new_far_ends))
        annotation = field_annotations(type(pair.owner))[pair.names[-1]]
        is_reference = ref_of(annotation) is not None
        if old is None or not is_reference:
            return False
        if isinstance(new, str):
            return self._is_same_item(old, new)
        # The field lists several names, such as a VM's possible owners.
        return len(old) == len(new) and all(map(self._is_same_item, old, new, strict=False))

    def _is_same_item(self, old_name: str, new_name: str) -> bool:
        old_name, new_name = old_name.casefold(), new_name.casefold()
        return old_name == new_name or (old_name, new_name) in self._renames

    @staticmethod
    def _match_field(owners: list[_Match], field: str) -> Iterator[_Match]:
        """Yield the object or list that each owner has in a field, unless it is now empty."""
        for owner in owners:
            old = getattr(owner.old, field, None)
            new = getattr(owner.new, field)
            if new is not None:
                yield _Match((*owner.old_names, field), (*owner.names, field), old, new)

    def _match_items(self, lists: list[_Match]) -> Iterator[_Match]:
        """Yield each item of the edited lists with the one that had its present or former name."""
        for old_names, names, old_items, new_items in lists:
            old_item_by_name = {member_name(item).casefold(): item for item in old_items or ()}
            for item in new_items:
                name = member_name(item)
                old_item = old_item_by_name.get(name.casefold())
                if old_item is None:
                    old_item = old_item_by_name.get(self._former_item_name(names, item))
                old_name = member_name(old_item) if old_item else name
                yield _Match((*old_names, old_name), (*names, name), old_item, item)

    def _former_item_name(self, list_names: tuple[str, ...], item: Any) -> str:
        """Return an item's former name. An interface or address goes by its network's name."""
        if hasattr(item, "name"):
            return self.former_name(*list_names, item.name)
        return self.former_name("networks", item.network)

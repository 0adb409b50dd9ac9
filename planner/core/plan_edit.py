"""Pairs each value of an edited plan with the value that it had before, even across renames."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any, NamedTuple

from planner.core.paths import names_in, path
from planner.core.plan import Plan
from planner.core.references import ref_of
from planner.core.rename_detection import moved_paths
from planner.core.structure import field_annotations, member_name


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
    def old_place(self) -> str:
        return path(*self.old_names)

    @property
    def place(self) -> str:
        return path(*self.names)

    @property
    def old_value(self) -> Any:
        return getattr(self.old_owner, self.names[-1], None)

    @property
    def value(self) -> Any:
        return getattr(self.owner, self.names[-1])


class PlanEdit:
    """A plan before and after an edit."""

    def __init__(self, before: Plan, after: Plan) -> None:
        self.before = before
        self.after = after

    @cached_property
    def _old_names(self) -> dict[str, str]:
        """Map the new path of each renamed item to its case-folded former name."""
        moves = moved_paths(self.before, self.after)
        return {new: names_in(old)[-1] for old, new in moves.items()}

    @cached_property
    def _renames(self) -> set[tuple[str, str]]:
        return {(old, names_in(new)[-1].casefold()) for new, old in self._old_names.items()}

    def pairs(self, pattern: str) -> Iterator[ValuePair]:
        """Yield each value that is set at a pattern such as ``nodes/*/name`` after the edit."""
        return self._pairs(tuple(names_in(pattern)), ValuePair((), (), self.before, self.after))

    def former_name(self, *names: str) -> str:
        """Return the case-folded name that the item at a path had before the edit."""
        return self._old_names.get(path(*names), names[-1].casefold())

    def is_unchanged(self, pair: ValuePair) -> bool:
        """Return whether a value is as before, or is a reference that only followed a rename."""
        old, new = pair.old_value, pair.value
        if old == new:
            return True
        if old is None or not ref_of(field_annotations(type(pair.owner))[pair.names[-1]]):
            return False
        old, new = ((old,), (new,)) if isinstance(new, str) else (old, new)
        return len(old) == len(new) and all(
            old_name.casefold() == new_name.casefold()
            or (old_name.casefold(), new_name.casefold()) in self._renames
            for old_name, new_name in zip(old, new, strict=True)
        )

    def _pairs(self, keys: tuple[str, ...], at: ValuePair) -> Iterator[ValuePair]:
        old_names, names, old, new = at
        if new is None:
            return
        if keys[0] == "*":
            old_items = {member_name(item).casefold(): item for item in old or ()}
            for item in new:
                name = member_name(item)
                old_item = old_items.get(name.casefold()) or old_items.get(
                    self._former_key(names, item)
                )
                old_name = member_name(old_item) if old_item else name
                below = ValuePair((*old_names, old_name), (*names, name), old_item, item)
                yield from self._pairs(keys[1:], below)
            return
        pair = ValuePair((*old_names, keys[0]), (*names, keys[0]), old, new)
        if len(keys) > 1:
            below = ValuePair(pair.old_names, pair.names, pair.old_value, pair.value)
            yield from self._pairs(keys[1:], below)
        elif pair.value not in (None, ()):
            yield pair

    def _former_key(self, list_names: tuple[str, ...], item: Any) -> str:
        """Return an item's former name, or that of its network if it has no name."""
        if hasattr(item, "name"):
            return self.former_name(*list_names, item.name)
        return self.former_name("networks", item.network)

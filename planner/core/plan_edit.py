"""Pairs each value of an edited plan with the value that it had before, even across renames."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any, NamedTuple

from planner.core.paths import Names, names_in, path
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
        """Return the case-folded old and new name of each renamed item."""
        return {
            (old_name, names_in(new_path)[-1].casefold())
            for new_path, old_name in self._old_names.items()
        }

    def pairs(self, pattern: str) -> Iterator[ValuePair]:
        """Yield each value that is set at a pattern such as ``nodes/*/name`` after the edit."""
        return self._descend(names_in(pattern), (), (), self.before, self.after)

    def former_name(self, *names: str) -> str:
        """Return the case-folded name that the item at a path had before the edit."""
        return self._old_names.get(path(*names), names[-1].casefold())

    def is_unchanged(self, pair: ValuePair) -> bool:
        """Return whether a value is as before, or is a reference that only followed a rename."""
        old, new = pair.old_value, pair.value
        if old == new:
            return True
        annotation = field_annotations(type(pair.owner))[pair.names[-1]]
        if old is None or not ref_of(annotation):
            return False
        if isinstance(new, str):
            return self._is_same_item(old, new)
        return len(old) == len(new) and all(map(self._is_same_item, old, new))

    def _is_same_item(self, old_name: str, new_name: str) -> bool:
        old_name, new_name = old_name.casefold(), new_name.casefold()
        return old_name == new_name or (old_name, new_name) in self._renames

    def _descend(
        self, steps: list[str], old_names: Names, names: Names, old: Any, new: Any
    ) -> Iterator[ValuePair]:
        """Follow the remaining steps of a pattern in both plans at once.

        ``old`` and ``new`` are the objects or lists that ``old_names`` and ``names`` lead to.
        """
        if new is None:
            return
        step, later_steps = steps[0], steps[1:]
        if step == "*":
            old_items = {member_name(item).casefold(): item for item in old or ()}
            for item in new:
                name = member_name(item)
                old_item = old_items.get(name.casefold())
                if old_item is None:
                    old_item = old_items.get(self._former_key(names, item))
                old_name = member_name(old_item) if old_item else name
                yield from self._descend(
                    later_steps, (*old_names, old_name), (*names, name), old_item, item
                )
            return
        pair = ValuePair((*old_names, step), (*names, step), old, new)
        if later_steps:
            yield from self._descend(
                later_steps, pair.old_names, pair.names, pair.old_value, pair.value
            )
        elif pair.value not in (None, ()):
            yield pair

    def _former_key(self, list_names: tuple[str, ...], item: Any) -> str:
        """Return an item's former name, or that of its network if it has no name."""
        if hasattr(item, "name"):
            return self.former_name(*list_names, item.name)
        return self.former_name("networks", item.network)

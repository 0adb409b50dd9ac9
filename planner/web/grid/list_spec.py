"""One description of a list: for its grid, its table, its items' pages, copies, and paste."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from planner.core.field_paths import Leaf, leaves
from planner.core.formatting import LabelledValue, leaf_value
from planner.core.labels import field_info
from planner.core.plan import Plan, path
from planner.core.positions import part_at, replace_at
from planner.core.references import WORDS, part_of

LABELS = {"certification_status": "Certification", "certification_windows_server": "Certified for"}

When = Callable[[Plan], bool]


def never(plan: Plan) -> bool:
    """Condition of a column for rare values: shown only where a cell has one."""
    return False


def has(at: str, *values: str) -> When:
    """Return a test whether the plan has something at a path of keys, or one of these values."""

    def test(plan: Plan) -> bool:
        parts: list[Any] = [plan]
        for key in at.split("/"):
            values_there = (getattr(part, key) for part in parts)
            parts = [
                each for one in values_there for each in (one if isinstance(one, tuple) else (one,))
            ]
        return any(part in values if values else part for part in parts)

    return test


def storage_is(*types: str, known: bool = False) -> When:
    """Return a test whether the storage is of one of the types or, unless ``known``, not set."""
    return lambda plan: plan.has_storage(*types) or (plan.storage.type is None and not known)


@dataclass(frozen=True, slots=True)
class Column:
    """``key`` of a field, or ``list.key``: of the only member of a nested list.

    ``width`` is one of xs, s, m, l, xl; ``head`` replaces the field's own label. A column with
    ``when`` is left out of plans for which it returns False, unless a cell has a value. Where the
    values should be equal (``alike``), the page highlights differences. A ``shared`` field also
    covers several members while they have the same value, and then sets all of them. One with
    ``more`` is shown on demand, where there is room, or where a cell needs attention; if it is
    ``rare``, never for the room, and an item's page has it among the less common fields.
    """

    key: str
    width: str = "s"
    head: str = ""
    when: When | None = None
    alike: bool = False
    shared: bool = False
    more: bool = False
    rare: bool = False


@dataclass(frozen=True)
class ListSpec:
    """The list at ``at`` in the plan: ``networks``, or ``nodes/nics`` for the NICs of every node.

    Its items have a page with their ``fields`` (all by default), those of the columns first, and
    with ``rows``, the lists inside them. Without ``grows``,
    items cannot be added or removed here. ``starters`` are the names of members that a cell of a
    column ``list.key`` creates, ``spare`` is the number of empty rows in an empty grid, ``like``
    offers copies of an item. Instead of a grid, a ``matrix`` has a row per node and a column per
    network.
    """

    at: str
    title: str
    one: str
    columns: tuple[Column, ...] = ()
    rows: tuple[ListSpec, ...] = ()
    fields: tuple[str, ...] = ()
    lead: str = ""
    when: When | None = None
    grows: bool = True
    like: bool = False
    spare: int = 0
    page_size: int = 50
    starters: tuple[tuple[str, str], ...] = ()
    matrix: bool = False

    @cached_property
    def _found(self) -> tuple[tuple[str, ...], str, type]:
        """Place, inner key and class of its members."""
        steps = tuple(self.at.split("/"))
        kind: type = Plan
        place = steps
        for depth, step in enumerate(steps, start=1):
            part = part_of(kind, step)
            if part is None:
                raise ValueError(f"the plan has no list {self.at}")
            kind = part[0]
            if part[1] and depth < len(steps):
                place = steps[:depth]
        return place, "".join(steps[len(place) :]), kind

    @cached_property
    def place(self) -> tuple[str, ...]:
        """The keys that lead to the list in the plan; of a nested one, to that of its owners."""
        return self._found[0]

    @cached_property
    def inner(self) -> str:
        """The key of a nested list in its owners, else ""."""
        return self._found[1]

    @cached_property
    def kind(self) -> type:
        return self._found[2]

    @cached_property
    def name(self) -> str:
        """Its own key, the prefix of its inputs."""
        return self.inner or self.place[-1]

    @cached_property
    def slug(self) -> str:
        """Its part in the address of an item's page, which is that of the owner of a nested one."""
        return self.place[-1].replace("_", "-")

    @property
    def pattern(self) -> str:
        """The path of every member: ``nodes/*/nics/*``."""
        inner = ("*", self.inner) if self.inner else ()
        return path(*self.place, *inner, "*")

    @property
    def ref_kind(self) -> str:
        """Its name in references to its items; "" where there are none."""
        return self.name if not self.inner and self.name in WORDS else ""

    @property
    def owner(self) -> str:
        return "Node" if self.place == ("nodes",) else "Array"

    def items(self, plan: Plan) -> tuple[Any, ...]:
        """The members of the list; the owners of a nested one."""
        items: tuple[Any, ...] = part_at(plan, self.place)
        return items

    def with_items(self, plan: Plan, items: tuple[Any, ...]) -> Plan:
        changed: Plan = replace_at(plan, self.place, items)
        return changed

    def entries(self, plan: Plan) -> list[tuple[str, Any]]:
        """Owner's name ("" unless nested) and member, in the plan's order."""
        items = self.items(plan)
        if not self.inner:
            return [("", item) for item in items]
        return [(item.name, each) for item in items for each in getattr(item, self.inner)]

    def subject(self, owner: str, name: str) -> str:
        """The path by names of a member; ``owner`` is "" unless nested."""
        inner = (owner, self.inner) if self.inner else ()
        return path(*self.place, *inner, name)

    def fitted(self, plan: Plan) -> ListSpec | None:
        """The list with the columns that a plan needs, None where it needs none of it."""
        items = [item for _, item in self.entries(plan)]
        columns = tuple(each for each in self.columns if self._needed(each, plan, items))
        if self.when is not None and not self.when(plan) and not self._used(columns, items):
            return None
        if not columns or (not self.grows and len(columns) == 1):  # only names
            return None
        return self if columns == self.columns else replace(self, columns=columns)

    def _needed(self, column: Column, plan: Plan, items: Sequence[Any]) -> bool:
        return column.when is None or column.when(plan) or self._used((column,), items)

    def _used(self, columns: Sequence[Column], items: Sequence[Any]) -> bool:
        fields = [self.leaf(column) for column in columns if "." not in column.key]
        return any(leaf.of(item) not in (None, ()) for leaf in fields for item in items)

    def leaf(self, column: Column) -> Leaf:
        name, dot, key = column.key.rpartition(".")
        inner = part_of(self.kind, name) if dot else None
        kind = inner[0] if inner else self.kind
        return next(each for each in leaves(kind) if each.key == key)

    @property
    def keys(self) -> tuple[str, ...]:
        own = tuple(column.key for column in self.columns if "." not in column.key)
        return own if self.grows else tuple(key for key in own if key != "name")

    def usual_keys(self, plan: Plan) -> tuple[str, ...]:
        """Fields that an item's page shows first; () for all."""
        fitted = self.fitted(plan) or self
        rare = {column.key for column in self.columns if column.rare}
        return tuple(key for key in fitted.keys if key not in rare)

    def child_keys(self) -> dict[str, tuple[str, ...]]:
        """Fields of the only member of each nested list, by list."""
        keys: dict[str, tuple[str, ...]] = {}
        for column in self.columns:
            name, dot, key = column.key.partition(".")
            if dot:
                keys[name] = (*keys.get(name, ()), key)
        return keys

    def common_keys(self, name: str, members: Sequence[Any]) -> tuple[str, ...]:
        """Fields of members of a nested list: of several, their common value."""
        keys = self.child_keys()[name]
        if len(members) < 2:
            return keys
        shared = {column.key for column in self.columns if column.shared}
        return tuple(
            key
            for key in keys
            if f"{name}.{key}" in shared and len({getattr(each, key) for each in members}) == 1
        )

    def label(self, column: Column) -> str:
        leaf = self.leaf(column)
        return column.head or LABELS.get(leaf.key) or field_info(leaf.part, leaf.name).label

    @cached_property
    def heads(self) -> tuple[str, ...]:
        """The labels of all columns, with their units."""
        return tuple(map(self.head, self.columns))

    def head(self, column: Column) -> str:
        leaf = self.leaf(column)
        unit = field_info(leaf.part, leaf.name).unit
        return f"{self.label(column)}, {unit}" if unit else self.label(column)

    def value(self, column: Column, item: Any) -> LabelledValue:
        """The value of a column in words; of a nested list, those of all its members."""
        name, dot, _ = column.key.partition(".")
        leaf = self.leaf(column)
        values = [leaf_value(leaf, each) for each in (getattr(item, name) if dot else (item,))]
        text = ", ".join(dict.fromkeys(each.text for each in values)) or "None"
        return LabelledValue(self.label(column), text, any(each.decided for each in values))

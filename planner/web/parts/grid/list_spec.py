"""Declarative specs of plan lists, which drive grids, tables, item pages, copying and pasting."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, NamedTuple

from planner.engine.core.field_paths import Leaf, leaves
from planner.engine.core.paths import names_in, part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.references import WORDS
from planner.engine.core.structure import part_of
from planner.engine.core.text.formatting import LabelledValue, leaf_value
from planner.engine.core.text.labels import field_info, lower_first
from planner.web.parts.forms.field_groups import FieldGroup

LABELS = {"certification_status": "Certification", "certification_windows_server": "Certified for"}

When = Callable[[Plan], bool]


def never(plan: Plan) -> bool:
    """Return False for every plan.

    Pass this as a column's ``when`` to hide the column unless one of its cells has a value.
    """
    return False


def has(key_path: str, *values: str) -> When:
    """Return a predicate that tests whether a plan has a value at ``key_path``.

    The path names no items, so "nodes/rack" stands for the rack of any node. If ``values`` are
    given, the value must be one of them.
    """

    def test(plan: Plan) -> bool:
        plan_values = _collect_values(plan, key_path)
        if values:
            return any(value in values for value in plan_values)
        return any(plan_values)

    return test


def _collect_values(plan: Plan, key_path: str) -> list[Any]:
    """Follow a path of field names, through every item of each list along the way."""
    parts: list[Any] = [plan]
    for key in names_in(key_path):
        children: list[Any] = []
        for part in parts:
            value = getattr(part, key)
            if isinstance(value, tuple):
                children.extend(value)
            else:
                children.append(value)
        parts = children
    return parts


def storage_is(*types: str, known: bool = False) -> When:
    """Return a predicate that tests whether a plan's storage is one of the given types.

    A storage type that is not set also matches, unless ``known`` is true.
    """
    return lambda plan: plan.has_storage(*types) or (plan.storage.type is None and not known)


@dataclass(frozen=True, slots=True)
class Column:
    """A column of a grid.

    ``key`` is a field name, or ``list.key`` for a field of the single item in a nested list.
    ``width`` is one of xs, s, m, l and xl. ``header`` overrides the field's label. If ``when``
    returns False for a plan, the column is omitted unless a cell has a value.

    ``alike`` means that all rows should have the same value, so the page highlights differences. A
    ``shared`` column also covers several nested items as long as they have the same value, and then
    sets all of them.

    An ``optional`` column is shown on request, when there is room, or when a cell needs
    attention. If it is also ``rare``, it is never shown just because there is room, and the item's
    page lists it among the less common fields. An ``on_site`` column is filled in late in a
    project, so it takes up spare room only once a cell has a value.

    If all rows share the value of an ``alike`` column, it moves to a form above the grid. A
    ``pinned`` column is in that form as well, but stays in the grid.
    """

    key: str
    width: str = "s"
    header: str = ""
    when: When | None = None
    alike: bool = False
    shared: bool = False
    optional: bool = False
    rare: bool = False
    on_site: bool = False
    pinned: bool = False

    @property
    def child_list(self) -> str:
        """Return "disks" for the key ``disks.size_gib``, or "" for a field of the item itself."""
        return self.key.rpartition(".")[0]

    @property
    def field_key(self) -> str:
        """Return the key without its list, such as "size_gib" for ``disks.size_gib``."""
        return self.key.rpartition(".")[2]


class _ResolvedPath(NamedTuple):
    outer_list: tuple[str, ...]
    nested_list: str
    item_class: type


@dataclass(frozen=True)
class ListSpec:
    """Describes one of the plan's lists and how it is shown and edited.

    ``list_path`` locates the list in the plan: ``networks``, or ``nodes/nics`` for the NICs of
    every node. Each item has a page that shows its ``fields`` (all by default, column fields first)
    and the nested lists in ``rows``. If ``grows`` is false, items cannot be added or removed here.

    ``starters`` gives the name of the nested item that a cell in a ``list.key`` column creates.
    ``spare`` is the number of blank rows in an empty grid, and ``can_add_copies`` enables adding
    copies of an item. If ``matrix`` is true, the list is shown with a row per node and a column per
    network instead of as a grid. A ``rare`` list that shares a tab is folded while it is empty,
    and a ``folded`` one unless it has a finding.
    ``groups`` arranges the fields of an item's page under headings. ``owner_keys`` are fields of a
    nested list's owner that its page shows with this list.
    """

    list_path: str
    title: str
    item_noun: str  # the noun for a single item, such as "node"
    columns: tuple[Column, ...] = ()
    rows: tuple[ListSpec, ...] = ()
    fields: tuple[str, ...] = ()
    lead: str = ""
    when: When | None = None
    grows: bool = True
    can_add_copies: bool = False
    spare: int = 0
    page_size: int = 50
    starters: tuple[tuple[str, str], ...] = ()
    matrix: bool = False
    rare: bool = False
    folded: bool = False
    groups: tuple[FieldGroup, ...] = ()
    owner_keys: tuple[str, ...] = ()
    plural: str = ""  # the noun for several items, if the title is not that noun

    @cached_property
    def _resolved_path(self) -> _ResolvedPath:
        """Split the path after its outer list: ``nodes/nics`` gives ("nodes",), "nics" and Nic."""
        steps = tuple(names_in(self.list_path))
        item_class: type = Plan
        outer_list = steps
        nested_list = ""
        for depth, step in enumerate(steps, start=1):
            part = part_of(item_class, step)
            if part is None:
                raise ValueError(f"the plan has no list {self.list_path}")
            item_class, is_list = part
            if is_list and depth < len(steps):
                outer_list = steps[:depth]
                nested_list = steps[depth]
        return _ResolvedPath(outer_list, nested_list, item_class)

    @cached_property
    def place(self) -> tuple[str, ...]:
        """Return the path from the plan to the list, as a tuple of keys.

        For a nested list such as ``nodes/nics``, return the path of the outer list: ``("nodes",)``.
        """
        return self._resolved_path.outer_list

    @cached_property
    def nested_list(self) -> str:
        """Return a nested list's key, such as "nics" for ``nodes/nics``, or "" if not nested."""
        return self._resolved_path.nested_list

    @cached_property
    def kind(self) -> type:
        return self._resolved_path.item_class

    @cached_property
    def name(self) -> str:
        """Return the last key of the list's path, which is also the prefix of its input names."""
        return self.nested_list or self.place[-1]

    @cached_property
    def slug(self) -> str:
        """Return the URL segment that identifies this list in the URLs of its item pages.

        A nested list uses the segment of its outer list, so ``nodes/nics`` uses that of ``nodes``.
        """
        return self.place[-1].replace("_", "-")

    @property
    def pattern(self) -> str:
        """Return the wildcard path that matches every item, such as ``nodes/*/nics/*``."""
        return self.subject(owner="*", name="*")

    @property
    def ref_kind(self) -> str:
        """Return the type name by which plan fields refer to items of this list.

        The name is a key of ``WORDS``, such as "networks". Return "" if the list is nested or
        nothing in a plan can refer to its items.
        """
        return self.name if not self.nested_list and self.name in WORDS else ""

    @property
    def has_quantity(self) -> bool:
        """Return whether a row can stand for several items, such as nine identical drives."""
        return any(column.key == "count" for column in self.columns)

    @property
    def many(self) -> str:
        """Return the plural noun for the list's items, for use in the middle of a sentence."""
        return self.plural or lower_first(self.title)

    @property
    def owner(self) -> str:
        return "Node" if self.place == ("nodes",) else "Array"

    def items(self, plan: Plan) -> tuple[Any, ...]:
        """Return the list's items or, for a nested list, the items of the outer list.

        For ``nodes/nics``, this returns the nodes rather than their NICs.
        """
        items: tuple[Any, ...] = part_at(plan, self.place)
        return items

    def with_items(self, plan: Plan, items: tuple[Any, ...]) -> Plan:
        changed: Plan = replace_at(plan, self.place, items)
        return changed

    def entries(self, plan: Plan) -> list[tuple[str, Any]]:
        """Return a (parent name, item) pair for every item, in plan order.

        For ``nodes/nics``, each pair holds a node's name and one of its NICs. The parent name is ""
        unless the list is nested.
        """
        items = self.items(plan)
        if not self.nested_list:
            return [("", item) for item in items]
        return [(item.name, member) for item in items for member in getattr(item, self.nested_list)]

    def subject(self, owner: str, name: str) -> str:
        """Return the plan path of the item called ``name``, such as ``nodes/HV01/nics/NIC1``.

        ``owner`` names the parent object, here HV01, and is ignored unless the list is nested.
        """
        nested_steps = (owner, self.nested_list) if self.nested_list else ()
        return path(*self.place, *nested_steps, name)

    def fit_to_plan(self, plan: Plan) -> ListSpec | None:
        """Return this spec with only the columns the plan needs, or None to hide the list."""
        items = [item for _, item in self.entries(plan)]
        columns = tuple(
            column for column in self.columns if self._is_column_needed(column, plan, items)
        )
        is_needed = self.when is None or self.when(plan) or self._has_values(columns, items)
        if not is_needed:
            return None
        if not columns or (not self.grows and len(columns) == 1):  # only the name column is left
            return None
        return self if columns == self.columns else replace(self, columns=columns)

    def _is_column_needed(self, column: Column, plan: Plan, items: Sequence[Any]) -> bool:
        return column.when is None or column.when(plan) or self._has_values((column,), items)

    def _has_values(self, columns: Sequence[Column], items: Sequence[Any]) -> bool:
        fields = [self.leaf(column) for column in columns if "." not in column.key]
        return any(leaf.of(item) not in (None, ()) for leaf in fields for item in items)

    def leaf(self, column: Column) -> Leaf:
        """Return the schema field that a column edits."""
        kind = self.kind
        if column.child_list and (nested := part_of(kind, column.child_list)):
            kind, _ = nested
        field_key = column.field_key
        return next(leaf for leaf in leaves(kind) if leaf.key == field_key)

    @property
    def keys(self) -> tuple[str, ...]:
        """Return the item's own fields that a row edits. Only a list that grows allows renaming."""
        direct_keys = tuple(column.key for column in self.columns if "." not in column.key)
        return direct_keys if self.grows else tuple(key for key in direct_keys if key != "name")

    def usual_keys(self, plan: Plan) -> tuple[str, ...]:
        """Return the fields that an item's page shows first, or () to show all fields."""
        fitted = self.fit_to_plan(plan) or self
        rare = {column.key for column in self.columns if column.rare}
        return tuple(key for key in fitted.keys if key not in rare)

    def child_keys(self) -> dict[str, tuple[str, ...]]:
        """Return the field keys of the ``list.key`` columns, grouped by nested list name."""
        keys: dict[str, tuple[str, ...]] = {}
        for column in self.columns:
            if name := column.child_list:
                keys[name] = (*keys.get(name, ()), column.field_key)
        return keys

    def common_keys(self, name: str, members: Sequence[Any]) -> tuple[str, ...]:
        """Return the fields of the nested list ``name`` that a grid row can edit.

        ``members`` are the row's entries in that list, such as a VM's disks. If there are several,
        a field is editable only if its column is ``shared`` and all entries have the same value.
        """
        keys = self.child_keys()[name]
        if len(members) < 2:
            return keys
        shared = {column.key for column in self.columns if column.shared}
        return tuple(
            key
            for key in keys
            if f"{name}.{key}" in shared and len({getattr(member, key) for member in members}) == 1
        )

    def label(self, column: Column) -> str:
        leaf = self.leaf(column)
        return column.header or LABELS.get(leaf.key) or field_info(leaf.part, leaf.name).label

    @cached_property
    def headers(self) -> tuple[str, ...]:
        """Return the headers of all columns, including units."""
        return tuple(map(self.column_header, self.columns))

    def unit(self, column: Column) -> str:
        leaf = self.leaf(column)
        return field_info(leaf.part, leaf.name).unit

    def column_header(self, column: Column) -> str:
        unit = self.unit(column)
        text = self.label(column)
        if not unit:
            return text
        return f"{text} in {unit}" if text.endswith(")") else f"{text} ({unit})"

    def value(self, column: Column, item: Any) -> LabelledValue:
        """Return the column's label and the display text of ``item``'s value in that column.

        If the column shows a field of a nested list, such as a VM's disks, the text joins the
        distinct values of all entries in that list.
        """
        parts = getattr(item, column.child_list) if column.child_list else (item,)
        leaf = self.leaf(column)
        values = [leaf_value(leaf, part) for part in parts]
        text = ", ".join(dict.fromkeys(value.text for value in values)) or "None"
        return LabelledValue(self.label(column), text, any(value.decided for value in values))

"""Editable grids for the lists of a plan, with one row per item and an HTML input per cell.

Each row is a ``PartForm`` over the grid's columns. The hidden input ``was`` (plus ``of`` for a
nested list) identifies the item that the row edits. Items that are not on the page are left
unchanged, so saving one page of a long list affects only that page.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property, partial
from typing import Any

from django.http import QueryDict

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.engine.core.structure import KEYS, identity, part_of
from planner.engine.core.text.name_series import next_name
from planner.web.parts.forms.fields import SeveralAmounts
from planner.web.parts.forms.part_form import PartForm, posted_name, row_count
from planner.web.parts.grid.list_spec import Column, ListSpec
from planner.web.parts.grid.new_names import CreateOffer

MAX_ROWS = 400


@dataclass(slots=True)
class GridRow:
    """A grid row, with its position on the page, the plan item that it edits and its forms."""

    index: int | str
    saved_name: str  # "" for a new row
    saved_owner: str  # the node or array of a saved item in a nested list
    owner: str  # the same, or the owner entered in a new row
    original: Any  # the saved item, or None for a new row
    form: PartForm
    children: dict[str, PartForm]  # forms for the item's own lists, such as a VM's disks
    is_removed: bool = False
    owner_error: str = ""
    owner_offers: list[CreateOffer] = field(default_factory=list)
    unnamed: str = ""  # label for a new row that has no name yet

    @property
    def name(self) -> str:
        """Return the item's name in the plan, or the entered name if the row is new."""
        entered_name = self.form["name"].value() if "name" in self.form.fields else ""
        return self.saved_name or str(entered_name or "").strip()

    @property
    def key(self) -> tuple[str, str]:
        """Return the casefolded (parent name, item name) pair that identifies this row.

        The parent is the node or array that the item belongs to, if the list is nested.
        """
        return self.owner.casefold(), self.name.casefold()

    @property
    def title(self) -> str:
        """Return the row's name for use in labels, including its node or array if it has one."""
        name = self.name.partition("\n")[0]  # unnamed items go by their network
        if not name:
            return self.unnamed
        return f"{name} on {self.owner}" if self.owner else name

    @property
    def blank(self) -> bool:
        """Return whether this is a new row in which nothing was entered."""
        forms = (self.form, *self.children.values())
        return self.original is None and not any(form.has_changed() for form in forms)

    @property
    def needs_attention(self) -> bool:
        """Return whether the row is new, is being removed, or has an error or an unsaved change."""
        form = self.form
        is_edited = form.is_bound and (form.has_changed() or bool(form.errors))
        return self.original is None or self.is_removed or is_edited

    def forms(self) -> Iterator[PartForm]:
        yield self.form
        yield from self.children.values()

    def form_for(self, column: Column) -> PartForm:
        return self.children[column.child_list] if column.child_list else self.form

    def has_child_field(self, name: str, key: str) -> bool:
        """Return whether the row has an input for field ``key`` of its nested list ``name``."""
        return name in self.children and key in self.children[name].fields

    def part(self, current: Any = None) -> Any:
        """Return the row's plan item with the posted values applied.

        Call this only after the row's forms have validated. ``current`` is the item with the
        changes from other grids already applied, or None if the item is new.
        """
        part = self.form.part(current)
        for list_name, form in self.children.items():
            members = _apply_child_form(form, getattr(part, list_name))
            part = replace(part, **{list_name: members})
        return part


def _apply_child_form(form: PartForm, members: tuple[Any, ...]) -> tuple[Any, ...]:
    """Apply a row's cells to one of its item's own lists, such as a VM's disks.

    The cells create the first disk, edit the only one, or set the values that several disks share.
    """
    if not members:
        return _expand_amounts(form.part()) if form.has_changed() else ()
    if len(members) == 1:
        return _expand_amounts(form.part(members[0]))
    shared_values = {key: form.cleaned_data[key] for key in form.fields}
    return tuple(replace(member, **shared_values) for member in members)


def _expand_amounts(member: Any) -> tuple[Any, ...]:
    """Expand a list item whose grid cell holds several amounts into one item per amount.

    For example, two sizes in a VM's disk cell become two disks. Any other item is returned alone in
    a tuple.
    """
    for member_field in fields(member):
        values = getattr(member, member_field.name)
        if isinstance(values, SeveralAmounts):
            names = [member.name]
            while len(names) < len(values):
                names.append(next_name("Disk 1", names))
            return tuple(
                replace(member, **{"name": name, member_field.name: value})
                for name, value in zip(names, values, strict=True)
            )
    return (member,)


class Grid:
    """One page of a plan list as editable rows, which ``apply_to()`` writes back to the plan."""

    def __init__(
        self,
        data: QueryDict | None,
        *,
        spec: ListSpec,
        plan: Plan,
        page: Sequence[int] | None = None,
        pending_names: Mapping[str, Sequence[str]] | None = None,
        form: Callable[..., PartForm] | None = None,
        members: Sequence[Any] | None = None,
    ) -> None:
        """Build the rows from the POST data, or from the plan if ``data`` is None.

        ``page`` holds the list indexes to show when there is no POST data. ``pending_names`` holds
        unsaved names that cells may already refer to. To edit the nested items of a single object,
        such as one node's NICs, pass those items as ``members`` and a factory for their forms as
        ``form``.
        """
        self.spec = spec
        self.plan = plan
        make_compact_form = partial(
            PartForm, plan=plan, pending_names=pending_names, compact=True, keys=spec.keys
        )
        self._make_form = form or make_compact_form
        if members is None:
            entries = spec.entries(plan)
            page_size = spec.page_size
        else:
            entries = [("", member) for member in members]
            page_size = len(members)
        self.total = len(entries)
        self.page = range(page_size) if page is None else page
        self._saved_items = {
            (saved_owner, identity(spec.name, item)): item for saved_owner, item in entries
        }
        self._items_with_row: set[tuple[str, str]] = set()
        self._rows_by_position: dict[tuple[int | str, ...], GridRow] = {}
        self.rows = list(
            self._build_initial_rows(entries) if data is None else self._build_posted_rows(data)
        )
        new = (row for row in self.rows if row.original is None)
        for number, row in enumerate(new, start=1):
            row.unnamed = f"new {spec.item_noun} {number}"

    def _build_initial_rows(self, entries: list[tuple[str, Any]]) -> Iterator[GridRow]:
        page_entries = [entries[index] for index in self.page if index < len(entries)]
        for index, (saved_owner, item) in enumerate(page_entries):
            yield self._build_row(None, index, saved_owner, identity(self.spec.name, item))
        if not entries and self.spec.grows:
            yield from (self._build_row(None, index, "", "") for index in range(self.spec.spare))

    def _build_posted_rows(self, data: QueryDict) -> Iterator[GridRow]:
        for index in range(row_count(data, self.spec.name, MAX_ROWS)):
            saved_owner = posted_name(data, f"{self.spec.name}-{index}-of")
            saved_name = posted_name(data, f"{self.spec.name}-{index}-was")
            row = self._build_row(data, index, saved_owner, saved_name)
            if self.spec.grows or row.original is not None:
                yield row

    def unbound_row(self, saved_owner: str, saved_name: str) -> GridRow:
        """Return an unbound row for a list item that is not on the current page."""
        return self._build_row(None, 0, saved_owner, saved_name)

    def _build_row(
        self, data: QueryDict | None, index: int | str, saved_owner: str, saved_name: str
    ) -> GridRow:
        prefix = f"{self.spec.name}-{index}"
        original = self._claim_item(saved_owner, saved_name)
        is_new = original is None
        owner = saved_owner
        if is_new and data is not None:
            owner = data.get(f"{prefix}-owner", "").strip()
        return GridRow(
            index=index,
            saved_name="" if is_new else saved_name,
            saved_owner="" if is_new else saved_owner,
            owner=owner,
            original=original,
            form=self._make_form(data, kind=self.spec.kind, original=original, prefix=prefix),
            children=self._build_child_forms(data, original, prefix),
            is_removed=data is not None and self.spec.grows and f"{prefix}-gone" in data,
        )

    def _claim_item(self, owner: str, name: str) -> Any:
        """Return the saved item for a row, or None if there is none or another row edits it."""
        if not name or (owner, name) in self._items_with_row:
            return None
        self._items_with_row.add((owner, name))
        return self._saved_items.get((owner, name))

    def _build_child_forms(
        self, data: QueryDict | None, original: Any, prefix: str
    ) -> dict[str, PartForm]:
        """Return a form for each of an item's own lists that the grid has columns for."""
        forms = {}
        for list_name in self.spec.child_keys():
            members = getattr(original, list_name) if original is not None else ()
            nested = part_of(self.spec.kind, list_name)
            keys = self.spec.common_keys(list_name, members)
            if nested is None or not keys:
                continue
            member_class, _ = nested
            form = self._make_form(
                data,
                kind=member_class,
                original=members[0] if members else None,
                prefix=f"{prefix}-{list_name}",
                keys=keys,
            )
            form.starter = dict(self.spec.starters).get(list_name, list_name)
            forms[list_name] = form
        return forms

    def __iter__(self) -> Iterator[GridRow]:
        return iter(self.rows)

    @property
    def kept(self) -> list[GridRow]:
        """Return the rows to save, which excludes removed rows and blank new rows."""
        return [row for row in self.rows if not row.is_removed and not row.blank]

    def forms(self) -> Iterator[PartForm]:
        for row in self.kept:
            yield from row.forms()

    @property
    def removed(self) -> list[GridRow]:
        return [row for row in self.rows if row.is_removed and row.original is not None]

    def check_names(self) -> None:
        """Report each new name that another item has, including items on other pages."""
        newly_named_rows = [row for row in self.kept if "name" in row.form.changed_data]
        freed = {(row.saved_owner, row.saved_name) for row in (*newly_named_rows, *self.removed)}
        used_names = defaultdict[str, set[str]](set)
        for owner, name in self._saved_items.keys() - freed:
            used_names[owner.casefold()].add(name.casefold())
        for row in newly_named_rows:
            row.form.claim_name(used_names[row.owner.casefold()])

    def find_orphan_rows(self, plan: Plan) -> list[GridRow]:
        """Return the new rows that belong to a node or array that is not in the plan.

        Only a nested list, such as the NICs of all nodes, can have such rows.
        """
        if not self.spec.nested_list:
            return []
        names = {item.name.casefold() for item in self.spec.items(plan)}
        new = (row for row in self.kept if row.original is None)
        return [row for row in new if row.owner.casefold() not in names]

    def apply_to(self, plan: Plan) -> Plan:
        """Return the plan with the grid's rows written to the list.

        Call this only after the forms have validated. In a nested list, the node or array that each
        row belongs to must already exist in the plan.
        """
        items = self.spec.items(plan)
        new = self._merge_into_owners(items) if self.spec.nested_list else self.merge_rows(items)
        return self.spec.with_items(plan, new)

    def _merge_into_owners(self, owners: tuple[Any, ...]) -> tuple[Any, ...]:
        list_name = self.spec.nested_list
        by_owner = by_key((row.owner.casefold(), row) for row in self.rows)
        new = []
        for index, owner in enumerate(owners):
            rows = by_owner.get(owner.name.casefold())
            if rows:
                members = self.merge_rows(getattr(owner, list_name), (index,), rows)
                owner = replace(owner, **{list_name: members})
            new.append(owner)
        return tuple(new)

    def merge_rows(
        self,
        items: tuple[Any, ...],
        owner_position: Position = (),
        rows: list[GridRow] | None = None,
    ) -> tuple[Any, ...]:
        """Return the list ``items`` with the rows' additions, edits and removals applied.

        ``rows`` defaults to all rows of the grid. Each row's new position is recorded, so that
        errors can be traced back to it. In a nested list, it starts with ``owner_position``.
        """
        if rows is None:
            rows = self.rows
        row_by_name = {row.saved_name: row for row in rows if row.original is not None}
        merged_items: list[Any] = []

        def append_row(row: GridRow, item: Any) -> None:
            self._rows_by_position[(*owner_position, len(merged_items))] = row
            merged_items.append(row.part(item))

        for item in items:
            row = row_by_name.get(identity(self.spec.name, item))
            if row is None:  # The item is on another page.
                merged_items.append(item)
            elif not row.is_removed:
                append_row(row, item)
        for row in rows:
            if row.original is None and not row.blank and not row.is_removed:
                append_row(row, None)
        return tuple(merged_items)

    def renames(self) -> list[tuple[str, str, str]]:
        """Return a (parent name, old name, new name) tuple for every renamed item.

        The parent is the node or array that the item belongs to, if the list is nested.
        """
        has_unnamed_items = self.spec.name in KEYS
        if not self.spec.grows or has_unnamed_items:
            return []
        renames = []
        for row in self.kept:
            name = row.form.cleaned_data["name"]
            if row.original is not None and name != row.saved_name:
                renames.append((row.owner, row.saved_name, name))
        return renames

    def attach_error(self, place: Position, message: str) -> bool:
        """Add an error to the grid cell that edits the plan path ``place``.

        Return whether the grid has that cell. List indexes in ``place`` refer to the plan that
        ``apply_to()`` returned.
        """
        row, field_steps = self._locate_row(place)
        if row is None:
            return False
        match field_steps:
            case [str(list_name), int(), *child_steps] if list_name in row.children:
                return row.children[list_name].attach_error(_form_key(child_steps), message)
        title_key = "name" if "name" in row.form.fields else "network"
        return row.form.attach_error(_form_key(field_steps) or title_key, message)

    def _locate_row(self, place: Position) -> tuple[GridRow | None, list[str | int]]:
        """Split a position into the row that it leads to, if any, and the steps within that row."""
        depth = len(self.spec.place)
        if place[:depth] != self.spec.place:
            return None, []
        match place[depth:]:
            case [index, *field_steps] if not self.spec.nested_list:
                return self._rows_by_position.get((index,)), field_steps
            case [owner_index, list_name, index, *field_steps] if (
                list_name == self.spec.nested_list
            ):
                return self._rows_by_position.get((owner_index, index)), field_steps
        return None, []

    @cached_property
    def anchors(self) -> dict[str, GridRow]:
        """Map each item's casefolded plan path, such as ``nodes/hv01``, to its grid row.

        The paths use the names as entered, which may not be saved yet.
        """
        return {
            self.spec.subject(row.owner, self.entered_name(row)).casefold(): row
            for row in self.kept
        }

    def entered_name(self, row: GridRow) -> str:
        """Return the name in a row's input, or its saved name if the grid cannot rename items."""
        if not self.spec.grows:
            return row.saved_name
        return str(row.form["name"].value() or "").strip()

    @cached_property
    def model(self) -> GridRow:
        """Return the blank template row that the browser copies to add a row.

        Its inputs use ``__n__`` in place of the row number.
        """
        row = self._build_row(None, "__n__", "", "")
        row.unnamed = f"new {self.spec.item_noun} __k__"
        return row


def _form_key(steps: Sequence[Any]) -> str:
    return "_".join(step for step in steps if isinstance(step, str))

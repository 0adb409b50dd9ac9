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

from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.paths import Position, path
from planner.core.plan import Plan
from planner.core.structure import KEYS, identity, part_of
from planner.web.forms.fields import SeveralAmounts
from planner.web.forms.part_form import PartForm, row_count
from planner.web.grid.list_spec import ListSpec
from planner.web.grid.new_names import CreateOffer

MAX_ROWS = 400


@dataclass(slots=True)
class GridRow:
    """A grid row, with its position on the page, the plan item that it edits and its forms."""

    index: int | str
    was: str
    of: str
    owner: str
    original: Any
    form: PartForm
    children: dict[str, PartForm]
    gone: bool = False
    owner_error: str = ""
    owner_offers: list[CreateOffer] = field(default_factory=list)
    unnamed: str = ""  # label for a new row that has no name yet

    @property
    def name(self) -> str:
        """Return the item's name in the plan, or the entered name if the row is new."""
        entered_name = self.form["name"].value() if "name" in self.form.fields else ""
        return self.was or str(entered_name or "").strip()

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
        return f"{name} on {self.owner}" if name and self.owner else name or self.unnamed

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
        return self.original is None or self.gone or is_edited

    def forms(self) -> Iterator[PartForm]:
        yield self.form
        yield from self.children.values()

    def has_child_field(self, name: str, key: str) -> bool:
        """Return whether the row has an input for field ``key`` of its nested list ``name``."""
        return name in self.children and key in self.children[name].fields

    def part(self, now: Any = None) -> Any:
        """Return the row's plan item with the posted values applied.

        Call this only after the row's forms have validated. ``now`` is the item with the changes
        from other grids already applied, or None if the item is new.
        """
        part = self.form.part(now)
        for name, form in self.children.items():
            before = getattr(part, name)
            if len(before) > 1:
                answers = {key: form.cleaned_data[key] for key in form.fields}
                part = replace(
                    part, **{name: tuple(replace(member, **answers) for member in before)}
                )
            elif before or form.has_changed():
                part = replace(part, **{name: _expand_amounts(form.part(*before))})
        return part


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
        typed: Mapping[str, Sequence[str]] | None = None,
        form: Callable[..., PartForm] | None = None,
        members: Sequence[Any] | None = None,
    ) -> None:
        """Build the rows from the POST data, or from the plan if ``data`` is None.

        ``page`` holds the list indexes to show when there is no POST data. ``typed`` holds unsaved
        names that cells may already refer to. To edit the nested items of a single object, such as
        one node's NICs, pass those items as ``members`` and a factory for their forms as ``form``.
        """
        self.spec = spec
        self.plan = plan
        cells = partial(PartForm, plan=plan, typed=typed, compact=True, keys=spec.keys)
        self._form = form or cells
        entries = spec.entries(plan) if members is None else [("", member) for member in members]
        self.total = len(entries)
        page_size = spec.page_size if members is None else len(members)
        self.page = range(page_size) if page is None else page
        self._known = {
            (saved_owner, identity(spec.name, item)): item for saved_owner, item in entries
        }
        self._taken: set[tuple[str, str]] = set()
        self._rows_by_position: dict[tuple[int | str, ...], GridRow] = {}
        self.rows = list(
            self._build_initial_rows(entries) if data is None else self._build_posted_rows(data)
        )
        new = (row for row in self.rows if row.original is None)
        for number, row in enumerate(new, start=1):
            row.unnamed = f"new {spec.one} {number}"

    def _build_initial_rows(self, entries: list[tuple[str, Any]]) -> Iterator[GridRow]:
        page_entries = [entries[index] for index in self.page if index < len(entries)]
        for index, (saved_owner, item) in enumerate(page_entries):
            yield self._row(None, index, saved_owner, identity(self.spec.name, item))
        if not entries and self.spec.grows:
            yield from (self._row(None, index, "", "") for index in range(self.spec.spare))

    def _build_posted_rows(self, data: QueryDict) -> Iterator[GridRow]:
        name = self.spec.name
        for index in range(row_count(data, name, MAX_ROWS)):
            saved_owner, saved_name = (
                data.get(f"{name}-{index}-{key}", "") for key in ("of", "was")
            )
            row = self._row(
                data, index, saved_owner.replace("\r\n", "\n"), saved_name.replace("\r\n", "\n")
            )
            if self.spec.grows or row.original is not None:
                yield row

    def member(self, of: str, saved_name: str) -> GridRow:
        """Return an unbound row for a list item that is not on the current page.

        ``saved_name`` is the item's saved name. In a nested list, ``of`` names the node or array
        that it belongs to.
        """
        return self._row(None, 0, of, saved_name)

    def _row(
        self, data: QueryDict | None, index: int | str, saved_owner: str, saved_name: str
    ) -> GridRow:
        key = (saved_owner, saved_name)
        original = self._known.get(key) if saved_name and key not in self._taken else None
        if original is not None:
            self._taken.add(key)
        prefix = f"{self.spec.name}-{index}"
        kind = self.spec.kind
        form = self._form(data, kind=kind, original=original, prefix=prefix)
        children = {}
        for name in self.spec.child_keys():
            members = getattr(original, name) if original is not None else ()
            nested = part_of(kind, name)
            keys = self.spec.common_keys(name, members)
            if nested is None or not keys:
                continue
            member = members[0] if members else None
            children[name] = self._form(
                data, kind=nested[0], original=member, prefix=f"{prefix}-{name}", keys=keys
            )
            children[name].starter = dict(self.spec.starters).get(name, name)
        is_saved = original is not None
        return GridRow(
            index,
            saved_name if is_saved else "",
            saved_owner if is_saved else "",
            saved_owner if is_saved or data is None else data.get(f"{prefix}-owner", "").strip(),
            original,
            form,
            children,
            data is not None and self.spec.grows and f"{prefix}-gone" in data,
        )

    def __iter__(self) -> Iterator[GridRow]:
        return iter(self.rows)

    @property
    def kept(self) -> list[GridRow]:
        """Return the rows to save, which excludes removed rows and blank new rows."""
        return [row for row in self.rows if not row.gone and not row.blank]

    def forms(self) -> Iterator[PartForm]:
        for row in self.kept:
            yield from row.forms()

    @property
    def removed(self) -> list[GridRow]:
        return [row for row in self.rows if row.gone and row.original is not None]

    def check_names(self) -> None:
        """Report each new name that another item has, including items on other pages."""
        newly_named_rows = [row for row in self.kept if "name" in row.form.changed_data]
        freed = {(row.of, row.was) for row in (*newly_named_rows, *self.removed)}
        used_names = defaultdict[str, set[str]](set)
        for owner, name in self._known.keys() - freed:
            used_names[owner.casefold()].add(name.casefold())
        for row in newly_named_rows:
            row.form.claim_name(used_names[row.owner.casefold()])

    def find_orphan_rows(self, plan: Plan) -> list[GridRow]:
        """Return the new rows that belong to a node or array that is not in the plan.

        Only a nested list, such as the NICs of all nodes, can have such rows.
        """
        if not self.spec.inner:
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
        new = self._merge_into_owners(items) if self.spec.inner else self.merge_rows(items)
        return self.spec.with_items(plan, new)

    def _merge_into_owners(self, holders: tuple[Any, ...]) -> tuple[Any, ...]:
        list_name = self.spec.inner
        by_owner = by_key((row.owner.casefold(), row) for row in self.rows)
        new = []
        for index, holder in enumerate(holders):
            rows = by_owner.get(holder.name.casefold())
            if rows:
                members = self.merge_rows(getattr(holder, list_name), (index,), rows)
                holder = replace(holder, **{list_name: members})
            new.append(holder)
        return tuple(new)

    def merge_rows(
        self,
        items: tuple[Any, ...],
        above: tuple[int | str, ...] = (),
        rows: list[GridRow] | None = None,
    ) -> tuple[Any, ...]:
        """Return the list ``items`` with the rows' additions, edits and removals applied.

        ``rows`` defaults to all rows of the grid. For a nested list, such as a node's NICs,
        ``above`` is the position of the parent object, which is recorded so that errors can be
        traced back to their rows.
        """
        rows = self.rows if rows is None else rows
        by_name = {row.was: row for row in rows if row.original is not None}
        pairs = [(by_name.get(identity(self.spec.name, item)), item) for item in items]
        pairs += [(row, None) for row in rows if row.original is None and not row.blank]
        pairs = [(row, item) for row, item in pairs if row is None or not row.gone]
        self._rows_by_position |= {
            (*above, index): row for index, (row, _) in enumerate(pairs) if row is not None
        }
        return tuple(item if row is None else row.part(item) for row, item in pairs)

    def renames(self) -> list[tuple[str, str, str]]:
        """Return a (parent name, old name, new name) tuple for every renamed item.

        The parent is the node or array that the item belongs to, if the list is nested.
        """
        if not self.spec.grows or self.spec.name in KEYS:
            return []
        renames = []
        for row in self.kept:
            name = row.form.cleaned_data["name"]
            if row.original is not None and name != row.was:
                renames.append((row.owner, row.was, name))
        return renames

    def complain(self, place: Position, message: str) -> bool:
        """Add an error to the grid cell that edits the plan path ``place``.

        Return whether the grid has that cell. List indexes in ``place`` refer to the plan that
        ``apply_to()`` returned.
        """
        spec, depth = self.spec, len(self.spec.place)
        if place[:depth] != spec.place:
            return False
        steps = list(place[depth:])
        if spec.inner:
            if len(steps) < 3 or steps[1] != spec.inner:
                return False
            index: tuple[Any, ...] = (steps[0], steps[2])
            steps = steps[3:]
        else:
            index, steps = tuple(steps[:1]), steps[1:]
        row = self._rows_by_position.get(index)
        if row is None:
            return False
        if len(steps) > 1 and steps[0] in row.children and isinstance(steps[1], int):
            return row.children[str(steps[0])].complain(_key(steps[2:]), message)
        title_key = "name" if "name" in row.form.fields else "network"
        return row.form.complain(_key(steps) or title_key, message)

    @cached_property
    def anchors(self) -> dict[str, GridRow]:
        """Map each item's casefolded plan path, such as ``nodes/hv01``, to its grid row.

        The paths use the names as entered, which may not be saved yet.
        """
        rows = {}
        for row in self.kept:
            name = str(row.form["name"].value() or "").strip() if self.spec.grows else row.was
            owner = (row.owner, self.spec.inner) if self.spec.inner else ()
            rows[path(*self.spec.place, *owner, name).casefold()] = row
        return rows

    @cached_property
    def model(self) -> GridRow:
        """Return the blank template row that the browser copies to add a row.

        Its inputs use ``__n__`` in place of the row number.
        """
        row = self._row(None, "__n__", "", "")
        row.unnamed = f"new {self.spec.one} __k__"
        return row


def _key(steps: Sequence[Any]) -> str:
    return "_".join(step for step in steps if isinstance(step, str))

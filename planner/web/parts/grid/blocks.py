"""Form blocks that edit a single plan object, with a card for each item of its nested lists."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from functools import partial
from operator import attrgetter
from typing import Any

from crispy_forms.helper import FormHelper
from django.http import QueryDict

from planner.engine.core.editing.accepted_findings import move_accepted
from planner.engine.core.editing.renaming import rename_ports, rename_references
from planner.engine.core.field_paths import leaves
from planner.engine.core.hardware.far_ends import PORT_LISTS
from planner.engine.core.paths import Position, part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS
from planner.engine.core.text.name_series import next_name
from planner.engine.schema import Node, StorageArray
from planner.engine.schema.field_info import fields_with
from planner.web.parts.forms.field_groups import FieldGroup
from planner.web.parts.forms.part_form import PartForm, row_count
from planner.web.parts.grid.grid import MAX_ROWS, Grid
from planner.web.parts.grid.list_spec import ListSpec, When


@dataclass(frozen=True, slots=True)
class Block:
    """The definition of a form block for one plan object: its path, fields and nested lists.

    ``only`` limits the block to some of the object's fields, and ``common`` names those to show
    first. ``rows`` are the nested lists. Empty ``rare`` fields are hidden unless ``needs_rare``
    says that the plan needs them.
    """

    place: Position
    kind: type
    title: str = ""
    only: tuple[str, ...] = ()
    common: tuple[str, ...] = ()
    rows: tuple[ListSpec, ...] = ()
    lead: str = ""
    rare: tuple[str, ...] = ()
    needs_rare: When | None = None
    groups: tuple[FieldGroup, ...] = ()

    @classmethod
    def of_item(cls, spec: ListSpec, index: int, plan: Plan) -> Block:
        """Return the block that edits the list item at ``index``.

        An ``index`` equal to the length of the list stands for a new item.
        """
        common = spec.usual_keys(plan)
        place: Position = (*spec.place, index)
        groups = spec.groups
        if common and not groups:
            other_keys = tuple(key for key in spec.keys if key not in common)
            groups = (FieldGroup("", shown=common, folded=other_keys),)
        block = cls(
            place, spec.kind, only=spec.fields, common=common, rows=spec.rows, groups=groups
        )
        if spec.kind in DEVICE_LISTS:
            identity_keys = ("former_name", "replacement")
            return replace(block, rare=identity_keys, needs_rare=attrgetter("is_change"))
        return block

    @property
    def prefix(self) -> str:
        """Return the form prefix, such as "quorum". It is "item" for list items and the plan."""
        last_step = self.place[-1] if self.place else None
        return last_step if isinstance(last_step, str) else "item"

    @property
    def asks(self) -> bool:
        """Return whether the block has fields of its own, apart from its nested lists."""
        return not self.only or any(leaf.path[0] in self.only for leaf in leaves(self.kind))

    def visible_fields(self, plan: Plan) -> tuple[str, ...]:
        """Return the names of the fields to show, or an empty tuple for all of them."""
        if self.needs_rare is None or self.needs_rare(plan):
            return self.only
        part = part_at(plan, self.place)
        empty = [name for name in self.rare if getattr(part, name, None) is None]
        names = self.only or tuple(field.name for field in fields(self.kind))
        return tuple(name for name in names if name not in empty)


class BoundBlock:
    """A ``Block`` bound to its form, and to a full form for each item of its nested lists."""

    def __init__(
        self,
        data: QueryDict | None,
        spec: Block,
        *,
        plan: Plan,
        readonly: bool,
        pending_names: Mapping[str, Sequence[str]],
    ) -> None:
        self.spec = spec
        self.original = part_at(plan, spec.place)  # None for a new item
        make_form = partial(PartForm, plan=plan, readonly=readonly, pending_names=pending_names)
        self.form = make_form(
            data,
            kind=spec.kind,
            original=self.original,
            prefix=spec.prefix,
            only=spec.visible_fields(plan),
            common=spec.common,
        )
        self.form.block_title = spec.title
        self.form.groups = spec.groups
        make_card_form = partial(make_form, own_nics=_own_nics(self.original, data), in_row=True)
        self.rows = [
            Grid(
                data,
                spec=list_spec,
                plan=plan,
                form=partial(make_card_form, common=list_spec.usual_keys(plan)),
                members=getattr(self.original, list_spec.name, ()),
            )
            for list_spec in spec.rows
        ]
        for grid in self.rows:
            for row in grid:
                row.form.show_errors = not row.blank
        self.form.elsewhere = [key for list_spec in spec.rows for key in list_spec.owner_keys]
        self._unneeded = [grid for grid in self.rows if self._is_unneeded(grid, plan)]

    def _is_unneeded(self, rows: Grid, plan: Plan) -> bool:
        """Return whether the plan's storage does not call for a list, and nothing uses it."""
        spec = rows.spec
        if rows.rows or spec.when is None or spec.when(plan):
            return False
        return not any(getattr(self.original, key, None) for key in spec.owner_keys)

    @property
    def lists(self) -> Iterator[tuple[Grid, FormHelper | None, bool]]:
        """Yield each nested list, the layout of its related fields, and whether it is unneeded."""
        for rows in sorted(self.rows, key=lambda grid: grid in self._unneeded):
            keys = rows.spec.owner_keys
            helper = self.form.helper_for(keys, rows.spec.title) if keys else None
            yield rows, helper, rows in self._unneeded

    def forms(self) -> Iterator[PartForm]:
        yield self.form
        for rows in self.rows:
            yield from rows.forms()

    def check_names(self, plan: Plan) -> None:
        """Report a name that another item in the same list already has."""
        for rows in self.rows:
            rows.check_names()
        place = self.spec.place
        is_list_item = place and isinstance(place[-1], int)
        if is_list_item and "name" in self.form.fields:
            others = (
                sibling for sibling in part_at(plan, place[:-1]) if sibling is not self.original
            )
            self.form.claim_name({other.name.casefold() for other in others})

    def apply_to_plan(self, plan: Plan, ref_kind: str) -> Plan:
        """Return the plan with this block's posted values applied.

        ``ref_kind`` is the edited object's type, such as "networks", or "" if nothing can refer to
        the object. If the object was renamed, references to it are updated.
        """
        place = self.spec.place
        part = self.form.part(part_at(plan, place))  # with the changes of the blocks above
        for grid in self.rows:
            saved_members = getattr(self.original, grid.spec.name, ())
            owner_position = place[len(grid.spec.place) :]
            part = replace(part, **{grid.spec.name: grid.merge_rows(saved_members, owner_position)})
        return self._follow_renames(replace_at(plan, place, part), part, ref_kind)

    def _follow_renames(self, plan: Plan, part: Any, ref_kind: str) -> Plan:
        """Update what refers to the edited object, or to one of its ports, by a former name."""
        original = self.original
        if ref_kind and original is not None and original.name != part.name:
            plan = rename_references(plan, ref_kind, original.name, part.name)
            list_steps = [str(step) for step in self.spec.place[:-1]]
            old_path = path(*list_steps, original.name)
            new_path = path(*list_steps, part.name)
            plan = move_accepted(plan, [(old_path, new_path)])
        for grid in self.rows:
            if grid.spec.name in PORT_LISTS and isinstance(part, Node | StorageArray):
                renames = [(part.name, old, new) for _, old, new in grid.renames()]
                plan = rename_ports(plan, grid.spec.name, renames)
        return plan

    def attach_error(self, place: Position, message: str) -> bool:
        """Add an error to the form field that edits the plan path ``place``.

        Return whether this block contains that field.
        """
        block_position = self.spec.place
        if place[: len(block_position)] != block_position:
            return False
        if any(rows.attach_error(place, message) for rows in self.rows):
            return True
        keys = [step for step in place[len(block_position) :] if isinstance(step, str)]
        return self.form.attach_error("_".join(keys) or "name", message)


def _own_nics(original: Any, data: QueryDict | None) -> list[str]:
    """Return the names of a node's NICs, including unsaved ones in the posted data."""
    names = [nic.name for nic in original.nics] if isinstance(original, Node) else []
    for key, value in (data or {}).items():
        if key.startswith("nics-") and key.endswith("-name"):
            names.append(str(value).strip())
    return list(dict.fromkeys(filter(None, names)))


def with_new_row(data: QueryDict, specs: Sequence[ListSpec]) -> QueryDict | None:
    """Return the POST data with one more row if a list's add or copy button was clicked.

    ``specs`` describes the lists on the page. Return None if no such button was clicked.
    """
    for spec in specs:
        for key in data:
            pressed = re.fullmatch(rf"add-{spec.name}|copy-{spec.name}-([0-9]{{1,4}})", key)
            if pressed:
                return _with_row(data, spec, pressed[1])
    return None


def _with_row(data: QueryDict, spec: ListSpec, copied_index: str | None) -> QueryDict:
    """Return the POST data with a row appended to the list that ``spec`` describes.

    ``copied_index`` is the index of the row to copy, or None for an empty row.
    """
    new_data = data.copy()
    name = spec.name
    total = row_count(data, name, MAX_ROWS)
    if total == MAX_ROWS:
        return new_data
    new_data[f"{name}-total"] = str(total + 1)
    if copied_index is None:
        return new_data

    copied_prefix = f"{name}-{copied_index}-"
    unique_fields = fields_with(spec.kind, "unique")
    unique = {leaf.key for leaf in leaves(spec.kind) if leaf.path[0] in unique_fields}
    for key in [key for key in data if key.startswith(copied_prefix)]:
        field = key.removeprefix(copied_prefix)
        # "was" ties a row to its saved item, and "gone" marks it for removal.
        if field not in ("was", "gone", *unique):
            new_data.setlist(f"{name}-{total}-{field}", data.getlist(key))
    if copied_name := data.get(f"{copied_prefix}name"):
        used_names = [data.get(f"{name}-{index}-name", "") for index in range(total)]
        new_data[f"{name}-{total}-name"] = next_name(copied_name, used_names)
    return new_data

"""Values that are identical in all rows of a list, edited in a single form above the grid."""

from collections.abc import Iterator, Mapping, Sequence

from django.http import QueryDict

from planner.core.assumptions import assumed_fields
from planner.core.formatting import LabelledValue
from planner.core.plan import Plan
from planner.schema import Node
from planner.web.forms.part_form import PartForm, row_count
from planner.web.grid.grid import MAX_ROWS, GridRow
from planner.web.grid.list_actions import with_values_of
from planner.web.grid.list_spec import Column, ListSpec


def common_columns(spec: ListSpec, plan: Plan) -> tuple[Column, ...]:
    """Return the grid columns whose value can be edited once for all rows of the list.

    These are the columns that are expected to match across rows (``alike``) and currently do. A
    list with fewer than two rows has no such columns.
    """
    items = [item for _, item in spec.entries(plan)]
    if len(items) < 2:
        return ()
    columns = ((column, spec.leaf(column)) for column in spec.columns if column.alike)
    return tuple(
        column
        for column, leaf in columns
        if all(leaf.of(item) == leaf.of(items[0]) for item in items)
    )


def with_common_values_in_rows(data: QueryDict, spec: ListSpec, plan: Plan) -> QueryDict:
    """Return the POST data with the common values copied into the cells of every row.

    A cell of a pinned column keeps what the user entered in it. Use this before the page changes
    its columns or rows.
    """
    prefix = f"all-{spec.name}"
    if prefix not in data:
        return data
    stored = CommonValues(None, spec=spec, plan=plan, typed={}, is_shown=True).form
    before = {field.html_name: str(field.value() or "") for field in stored or ()}
    new = data.copy()
    del new[prefix]
    for name in [name for name in data if name.startswith(f"{prefix}-")]:
        for index in range(row_count(data, spec.name, MAX_ROWS)):
            row = f"{spec.name}-{index}"
            cell = name.replace(prefix, row, 1)
            untouched = before.get(name, "") if data.get(f"{row}-was") else ""
            if data.get(cell, untouched) == untouched:
                new.setlist(cell, data.getlist(name))
    return new


class CommonValues:
    """The form above a grid that edits the values shared by all rows.

    ``values`` holds the display text of the shared values that are set, except for optional
    (``more``) columns and those that the grid shows too.
    """

    def __init__(
        self,
        data: QueryDict | None,
        *,
        spec: ListSpec,
        plan: Plan,
        typed: Mapping[str, Sequence[str]],
        is_shown: bool,
    ) -> None:
        self.spec = spec
        prefix = f"all-{spec.name}"
        # A page that shows every column has none of these fields.
        is_shown = is_shown if data is None else prefix in data
        self.columns = common_columns(spec, plan) if is_shown else ()
        self.form: PartForm | None = None
        self.values: list[LabelledValue] = []
        if self.columns:
            _, item = spec.entries(plan)[0]
            keys = tuple(column.key for column in self.columns)
            self.form = PartForm(
                data,
                kind=spec.kind,
                original=item,
                plan=plan,
                prefix=prefix,
                keys=keys,
                typed=typed,
            )
            values = (
                spec.value(column, item)
                for column in self.columns
                if not column.more and not column.pinned
            )
            self.values = [value for value in values if value.decided]

    def forms(self) -> Iterator[PartForm]:
        if self.form is not None:
            yield self.form

    def apply_to(self, plan: Plan, rows: Sequence[GridRow]) -> Plan:
        """Return the plan with this form's values written to every item of the list.

        Existing items get only the values that changed, and new items get all of them. A value
        that the user entered in one of the grid's ``rows`` takes precedence.
        """
        if self.form is None:
            return plan
        model = self.form.part()
        changed, every = self.form.changed_data, list(self.form.fields)
        if self.spec.kind is Node:  # The designer supplies these, so that they stay assumed.
            fields = {
                key: "/".join(("nodes/*", *leaf.path)) for key, leaf in self.form.leaves.items()
            }
            every = [
                key
                for key in every
                if key in changed or fields.get(key) not in assumed_fields(plan)
            ]
        new = {row.key for row in rows if row.original is None}
        if not changed and not new:
            return plan
        entered = {row.key: row.form.changed_data for row in rows}

        def keys_of(item: tuple[str, str]) -> list[str]:
            entered_keys = entered.get(item, [])
            return [key for key in (every if item in new else changed) if key not in entered_keys]

        return with_values_of(plan, self.spec, model, keys_of)

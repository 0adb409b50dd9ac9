"""Values that are identical in all rows of a list, edited in a single form above the grid."""

from collections.abc import Iterator, Mapping, Sequence

from django.http import QueryDict

from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LabelledValue
from planner.engine.schema import Node
from planner.web.parts.forms.part_form import PartForm, row_count
from planner.web.parts.grid.grid import MAX_ROWS, GridRow
from planner.web.parts.grid.list_actions import with_values_of
from planner.web.parts.grid.list_spec import Column, ListSpec


def common_columns(spec: ListSpec, plan: Plan) -> tuple[Column, ...]:
    """Return the grid columns whose value can be edited once for all rows of the list.

    These are the columns that are expected to match across rows (``alike``) and currently do. A
    list with fewer than two rows has no such columns.
    """
    items = [item for _, item in spec.entries(plan)]
    if len(items) < 2:
        return ()

    def is_same_in_all_rows(column: Column) -> bool:
        leaf = spec.leaf(column)
        return all(leaf.of(item) == leaf.of(items[0]) for item in items)

    return tuple(column for column in spec.columns if column.alike and is_same_in_all_rows(column))


def with_common_values_in_rows(data: QueryDict, spec: ListSpec, plan: Plan) -> QueryDict:
    """Return the POST data with the common values copied into the cells of every row.

    A cell of a pinned column keeps what the user entered in it. Use this before the page changes
    its columns or rows.
    """
    # The common input "all-nodes-model" fills the cells "nodes-0-model", "nodes-1-model" and so on.
    # The bare prefix is posted as a marker whenever the page has the form for common values.
    prefix = f"all-{spec.name}"
    if prefix not in data:
        return data
    saved_form = CommonValues(None, spec=spec, plan=plan, pending_names={}, is_shown=True).form
    saved_texts = {field.html_name: str(field.value() or "") for field in saved_form or ()}
    common_inputs = [name for name in data if name.startswith(f"{prefix}-")]
    new_data = data.copy()
    del new_data[prefix]
    for common_input in common_inputs:
        for index in range(row_count(data, spec.name, MAX_ROWS)):
            row_prefix = f"{spec.name}-{index}"
            cell_input = common_input.replace(prefix, row_prefix, 1)
            is_new_row = not data.get(f"{row_prefix}-was")
            initial_text = "" if is_new_row else saved_texts.get(common_input, "")
            is_edited = data.get(cell_input, initial_text) != initial_text
            if not is_edited:
                new_data.setlist(cell_input, data.getlist(common_input))
    return new_data


class CommonValues:
    """The form above a grid that edits the values shared by all rows.

    ``values`` holds the display text of the shared values that are set, except for optional
    columns and those that the grid shows too.
    """

    def __init__(
        self,
        data: QueryDict | None,
        *,
        spec: ListSpec,
        plan: Plan,
        pending_names: Mapping[str, Sequence[str]],
        is_shown: bool,
    ) -> None:
        self.spec = spec
        prefix = f"all-{spec.name}"
        if data is not None:
            is_shown = prefix in data  # A page that shows every column has none of these fields.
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
                pending_names=pending_names,
            )
            values = (
                spec.value(column, item)
                for column in self.columns
                if not column.optional and not column.pinned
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
        changed_keys = self.form.changed_data
        new_rows = {row.key for row in rows if row.original is None}
        if not changed_keys and not new_rows:
            return plan
        keys_for_new_rows = self._keys_for_new_rows(self.form, plan)
        entered_keys = {row.key: row.form.changed_data for row in rows}

        def keys_to_copy(row_key: tuple[str, str]) -> list[str]:
            keys = keys_for_new_rows if row_key in new_rows else changed_keys
            return [key for key in keys if key not in entered_keys.get(row_key, ())]

        return with_values_of(plan, self.spec, self.form.part(), keys_to_copy)

    def _keys_for_new_rows(self, form: PartForm, plan: Plan) -> list[str]:
        """Return all of the form's keys, except those of a node's assumed values.

        The designer supplies these to a new node, so that they stay marked as assumed.
        """
        if self.spec.kind is not Node:
            return list(form.fields)
        assumed_patterns = assumed_fields(plan)
        return [
            key
            for key, leaf in form.leaves.items()
            if key in form.changed_data or path("nodes", "*", *leaf.path) not in assumed_patterns
        ]

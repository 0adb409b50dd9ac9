"""Merges rows pasted from a spreadsheet into a grid's POST data, without saving them."""

import re
from collections.abc import Iterable
from typing import Any, cast

from django import forms
from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.importers.column_headers import NO, YES, matching_option
from planner.engine.importers.import_report import report_lines
from planner.web.parts.forms.fields import NameList, ParsedField
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.grid import MAX_ROWS, Grid, GridRow
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.pasted_headers import OWNER
from planner.web.parts.grid.pasted_rows import PastedRows, read_pasted

MAX_NAMED = 5  # maximum number of VMs that a message names


def paste_into_grid(data: QueryDict, spec: ListSpec, plan: Plan) -> tuple[QueryDict, list[str]]:
    """Return the POST data with the pasted rows filled into the grid, plus user messages.

    If the first line has headers, they identify the columns. Otherwise the grid's column order
    applies. A pasted row updates the grid row with the same name, or is added if there is none.

    The POST field ``<grid>-at`` identifies the cell that the text was pasted into. If it is given
    and the text has no headers or no name column, the rows are filled in by position from that
    cell.
    """
    new_data = data.copy()
    text_input = f"{spec.name}-text"
    cell_pattern = rf"{spec.name}-(?P<row>[0-9]{{1,4}})-(?P<column>.+)"
    start_cell = re.fullmatch(cell_pattern, data.get(f"{spec.name}-at", ""))
    start_column = start_cell["column"].replace("-", ".") if start_cell else ""
    target = PasteTarget(new_data, spec, plan)
    try:
        pasted = read_pasted(data.get(text_input, ""), spec, target.field_for_column, start_column)
    except ValueError as error:
        return new_data, [f"The pasted text {error}."]

    has_name_header = pasted.named and pasted.has_headers
    if not pasted.rows:
        messages = ["There is nothing to paste."]
    elif start_cell and not has_name_header:
        messages = target.paste_rows(pasted.rows, start_index=int(start_cell["row"]))
    elif pasted.named:
        messages = target.paste_rows(pasted.rows)
    else:
        return new_data, _report_missing_names(spec, pasted)
    new_data[text_input] = ""
    return new_data, [*messages, *report_lines(pasted.report(target.remarks))]


def _report_missing_names(spec: ListSpec, pasted: PastedRows) -> list[str]:
    header = next(spec.column_header(column) for column in spec.columns if column.key == "name")
    return [
        f"Nothing was pasted because the header row has no “{header}” column.",
        *report_lines(pasted.report()),
    ]


def _has_next_page(rows: list[GridRow], saved_names: list[tuple[str, str]]) -> bool:
    """Return whether the list, given as (owner, name) pairs, continues after a page's rows."""
    names_on_page = [(row.saved_owner, row.saved_name) for row in rows]
    if not rows or names_on_page[-1] not in saved_names:
        return False
    later_names = saved_names[saved_names.index(names_on_page[-1]) + 1 :]
    return any(name not in names_on_page for name in later_names)


class PasteTarget:
    """A grid's POST data while pasted rows are being written into it."""

    def __init__(self, data: QueryDict, spec: ListSpec, plan: Plan) -> None:
        self.data = data
        self.spec = spec
        self.unbound_grid = Grid(None, spec=spec, plan=plan, page=())
        self.model = self.unbound_grid.model  # a blank row

        # The rows on the page. A key is the casefolded pair of an owner and a name.
        grid = Grid(data, spec=spec, plan=plan)
        self.total = len(grid.rows)
        self.row_by_index = {row.index: row for row in grid.rows}
        self.blank_indexes = [int(row.index) for row in grid.rows if row.blank]
        self.index_by_key = {
            (row.owner.casefold(), grid.entered_name(row).casefold()): int(row.index)
            for row in grid.rows
            if not row.blank
        }

        # The items of the whole list, including those on other pages.
        saved_names = [(owner, item.name) for owner, item in spec.entries(plan)]
        self.saved_names_by_key = {
            (owner.casefold(), name.casefold()): (owner, name) for owner, name in saved_names
        }
        self.has_next_page = _has_next_page(grid.rows, saved_names)

        self.pasted_indexes: set[int] = set()
        self.skipped_vms: list[str] = []  # those with several disks or NICs
        self.remarks: list[str] = []

    def field_for_column(self, column: str) -> Any:
        """Return the form field that edits ``column``, or None if the grid has no such column.

        A read-only name has no field but still identifies rows, so its key is returned instead.
        """
        name, dot, key = column.partition(".")
        if dot:
            form = self.model.children.get(name)
            return form.fields.get(key) if form else None
        if column == "name":
            return self.model.form.fields.get("name") or column
        return self.model.form.fields.get(column)

    def paste_rows(self, rows: list[dict[str, str]], start_index: int | None = None) -> list[str]:
        """Write the rows from ``start_index`` on, or else by name, and return user messages."""
        count = 0
        for values in rows:
            if start_index is None:
                is_pasted = self.paste_by_name(values)
            else:
                is_pasted = self.paste_at_index(start_index + count, values)
            if not is_pasted:
                break
            count += 1
        return self.summarize(count, len(rows))

    def paste_by_name(self, values: dict[str, str]) -> bool:
        """Write the values to the row with the same name, adding a row if there is none.

        Return False if no row can be added.
        """
        owner = values.get(OWNER, "")
        name = values.get("name", "")
        key = (owner.casefold(), name.casefold())
        index = self.index_by_key.get(key) if name else None
        if index is None:
            index = self._add_row_for(key)
        if index is None:
            return False
        if index in self.pasted_indexes:
            title = f"{owner} {name}" if owner else name
            self.remarks.append(f"“{title}” is listed more than once, so its last row was used.")
        self.pasted_indexes.add(index)
        self._set_cells(index, values)
        return True

    def _add_row_for(self, key: tuple[str, str]) -> int | None:
        """Give a row to a new item, or to a saved one from another page, and return its index.

        Return None if the page is full, or if the item is new and the list cannot grow.
        """
        saved_names = self.saved_names_by_key.get(key)
        if not saved_names and not self.spec.grows:
            return None
        if self.blank_indexes and self.spec.grows:
            index = self.blank_indexes.pop(0)
        elif self.total < MAX_ROWS:
            index = self._append_row()
        else:
            return None
        row = self.unbound_grid.unbound_row(*saved_names) if saved_names else self.model
        self._initialize_row(index, row)
        self.index_by_key[key] = index
        return index

    def paste_at_index(self, index: int, values: dict[str, str]) -> bool:
        """Write the values to the row at ``index``, adding a row if that is past the end.

        Return False if no row can be added.
        """
        if index >= self.total:
            if not self.spec.grows or self.has_next_page or self.total >= MAX_ROWS:
                return False
            owner = self.row_by_index[self.total - 1].owner if self.total else ""
            index = self._append_row()
            self._initialize_row(index, self.model)
            values = {OWNER: owner, **values} if self.spec.nested_list else values
        self._set_cells(index, values)
        return True

    def summarize(self, pasted_count: int, total_count: int) -> list[str]:
        """Return the messages that say how many rows were pasted, and why others were not."""
        skipped_count = total_count - pasted_count
        messages = []
        if skipped_count and self.total >= MAX_ROWS:
            messages.append(
                f"Only {pasted_count} of {total_count} rows were pasted because a page is limited "
                f"to {MAX_ROWS} rows. Save your changes, then paste the remaining rows."
            )
        else:
            messages.append(f"{_rows_were(pasted_count)} pasted. Review the changes, then save.")
            if skipped_count:
                messages.append(
                    f"{_rows_were(skipped_count)} skipped because this page has no more rows. To "
                    "update rows on other pages, include the column headers and the name column "
                    "when you paste."
                )
        if self.skipped_vms:
            suffix = " and others" if len(self.skipped_vms) > MAX_NAMED else ""
            names = ", ".join(self.skipped_vms[:MAX_NAMED]) + suffix
            messages.append(
                "Some values were skipped for VMs that have more than one disk or NIC. Edit "
                f"these VMs on their own pages: {names}."
            )
        return messages

    def _append_row(self) -> int:
        self.total += 1
        self.data[f"{self.spec.name}-total"] = str(self.total)
        return self.total - 1

    def _initialize_row(self, index: int, row: GridRow) -> None:
        """Write what a browser would post if the page showed the unbound ``row`` at ``index``."""
        self.row_by_index[index] = row
        prefix = f"{self.spec.name}-{index}"
        self.data[f"{prefix}-was"] = row.saved_name
        self.data[f"{prefix}-of"] = row.saved_owner
        self._write_initial_values(row.form, prefix)
        for list_name, form in row.children.items():
            self._write_initial_values(form, f"{prefix}-{list_name}")

    def _write_initial_values(self, form: PartForm, prefix: str) -> None:
        for key, form_field in form.fields.items():
            initial = form[key].value()
            if not isinstance(form_field, forms.BooleanField):
                values = initial if isinstance(initial, list | tuple) else [initial]
                texts = ["" if value is None else str(value) for value in values]
                self.data.setlist(f"{prefix}-{key}", texts)
            elif initial:
                self.data[f"{prefix}-{key}"] = "on"

    def _set_cells(self, index: int, values: dict[str, str]) -> None:
        for column, text in values.items():
            if text or self.row_by_index[index].original is not None:  # a new row keeps its default
                self._set_cell(index, column, text)

    def _set_cell(self, index: int, column: str, text: str) -> None:
        input_name = f"{self.spec.name}-{index}-{column.replace('.', '-')}"
        if column == OWNER:
            self.data[input_name] = text
            return
        row = self.row_by_index[index]
        list_name, _, key = column.rpartition(".")
        if list_name and not row.has_child_field(list_name, key):
            if text and row.saved_name not in self.skipped_vms:
                self.skipped_vms.append(row.saved_name)
            return
        form_field = self.field_for_column(column)
        if isinstance(form_field, forms.Field):
            self._set_input(input_name, form_field, text)

    def _set_input(self, input_name: str, form_field: forms.Field, text: str) -> None:
        values = _as_posted(form_field, text)
        label = form_field.label
        is_unchecked_box = isinstance(form_field, forms.BooleanField) and values == [""]
        if is_unchecked_box:
            self.data.pop(input_name, None)
            if text and text.casefold() not in NO:
                self.remarks.append(f"“{text}” was interpreted as “No” for “{label}”.")
            return
        self.data.setlist(input_name, values)
        if isinstance(form_field, forms.ChoiceField):
            for value in values:
                if value and not form_field.valid_value(value):
                    self.remarks.append(f"“{value}” is not a valid choice for “{label}”.")


def _rows_were(count: int) -> str:
    return "1 row was" if count == 1 else f"{count} rows were"


def _as_posted(form_field: forms.Field, text: str) -> list[str]:
    """Convert the text of a pasted cell to the values a browser would post for the field."""
    if isinstance(form_field, NameList):
        return [
            _choice_value(form_field, name) for name in re.split(r"[,;\n]\s*", text) if name.strip()
        ]
    if isinstance(form_field, forms.ChoiceField):
        return [_choice_value(form_field, text)]
    if isinstance(form_field, forms.BooleanField):
        return ["on" if text.casefold() in YES else ""]
    holds_list = isinstance(form_field, ParsedField) and form_field.empty == ()
    separator = ", " if holds_list else " "
    return [re.sub(r"\s*\n\s*", separator, text)]


def _choice_value(form_field: forms.ChoiceField, text: str) -> str:
    options = {str(value): str(label) for value, label in cast(Iterable[Any], form_field.choices)}
    option = matching_option(text, options)
    return text if option is None else option

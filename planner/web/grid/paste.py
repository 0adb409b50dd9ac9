"""Merges rows pasted from a spreadsheet into a grid's POST data, without saving them."""

import re
from collections.abc import Iterable
from typing import Any, cast

from django import forms
from django.http import QueryDict

from planner.core.plan import Plan
from planner.importers.column_headers import NO, YES, matching_option
from planner.importers.import_report import report_lines
from planner.web.forms.fields import NameList, ParsedField
from planner.web.forms.part_form import PartForm
from planner.web.grid.grid import MAX_ROWS, Grid, GridRow
from planner.web.grid.list_spec import ListSpec
from planner.web.grid.pasted_rows import OWNER, read_pasted

MAX_SAID = 5  # maximum number of VMs that a message names


def paste_into_grid(data: QueryDict, spec: ListSpec, plan: Plan) -> tuple[QueryDict, list[str]]:
    """Return the POST data with the pasted rows filled into the grid, plus user messages.

    If the first line has headers, they identify the columns. Otherwise the grid's column order
    applies. A pasted row updates the grid row with the same name, or is added if there is none.

    The POST field ``<grid>-at`` identifies the cell that the text was pasted into. If it is given
    and the text has no headers or no name column, the rows are filled in by position from that
    cell.
    """
    new = data.copy()
    place = re.fullmatch(rf"{spec.name}-([0-9]{{1,4}})-(.+)", data.get(f"{spec.name}-at", ""))
    start = place[2].replace("-", ".") if place else ""
    page = _Page(new, spec, plan)
    try:
        pasted = read_pasted(data.get(f"{spec.name}-text", ""), spec, page.field_for_column, start)
    except ValueError as error:
        return new, [f"The pasted text {error}."]
    new[f"{spec.name}-text"] = ""
    if not pasted.rows:
        return new, ["There is nothing to paste.", *report_lines(pasted.report())]
    by_name = pasted.named and (pasted.has_headers or place is None)
    if not by_name and place is None:
        new[f"{spec.name}-text"] = data.get(f"{spec.name}-text", "")
        name = next(spec.column_header(column) for column in spec.columns if column.key == "name")
        return new, [
            f"Nothing was pasted because the header row has no “{name}” column.",
            *report_lines(pasted.report()),
        ]
    start_index = int(place[1]) if place else 0
    count = 0
    for row in pasted.rows:
        if not (
            page.paste_by_name(row) if by_name else page.paste_at_index(start_index + count, row)
        ):
            break
        count += 1
    report = pasted.report(page.strange)
    return new, [*page.summarize(count, len(pasted.rows)), *report_lines(report)]


class _Page:
    """A grid's POST data while pasted rows are being written into it."""

    def __init__(self, data: QueryDict, spec: ListSpec, plan: Plan) -> None:
        self.data = data
        self.spec = spec
        self.unbound_grid = Grid(None, spec=spec, plan=plan, page=())
        posted_grid = Grid(data, spec=spec, plan=plan)
        self.total = len(posted_grid.rows)
        self.free = [int(row.index) for row in posted_grid.rows if row.blank]
        self.index_by_key = {
            (row.owner.casefold(), self._name(row).casefold()): int(row.index)
            for row in posted_grid.rows
            if not row.blank
        }
        entries = spec.entries(plan)
        self.known = {
            (owner.casefold(), item.name.casefold()): (owner, item.name) for owner, item in entries
        }
        names_on_page = {(row.of, row.was) for row in posted_grid.rows if row.was}
        last = (posted_grid.rows[-1].of, posted_grid.rows[-1].was) if posted_grid.rows else ("", "")
        names = [(owner, item.name) for owner, item in entries]
        after = names[names.index(last) + 1 :] if last in names else []
        self.goes_on = any(name not in names_on_page for name in after)  # the list has a next page
        self.model = self.unbound_grid.model
        self.asked = {row.index: row for row in posted_grid.rows}
        self.several: list[str] = []
        self.strange: list[str] = []
        self.pasted: set[int] = set()

    def _name(self, row: GridRow) -> str:
        return str(row.form["name"].value() or "").strip() if self.spec.grows else row.was

    def field_for_column(self, column: str) -> Any:
        """Return the form field that edits ``column``, or None if the grid has no such column."""
        name, dot, key = column.partition(".")
        if dot:
            form = self.model.children.get(name)
            return form.fields.get(key) if form else None
        if column == "name":
            # The name is read-only in a list that cannot grow, so it has no form field.
            return self.model.form.fields.get("name") or column
        return self.model.form.fields.get(column)

    def paste_by_name(self, values: dict[str, str]) -> bool:
        """Write the values to the row with the same name, adding a row if there is none.

        Return False if no row can be added.
        """
        key = (values.get(OWNER, "").casefold(), values.get("name", "").casefold())
        index = self.index_by_key.get(key) if key[1] else None
        if index is None:
            saved_names = self.known.get(key)
            if self.free and self.spec.grows:
                index = self.free.pop(0)
            elif self.total < MAX_ROWS and (self.spec.grows or saved_names):
                index = self._append_row()
            else:
                return False
            self._initialize_row(
                index, self.unbound_grid.member(*saved_names) if saved_names else self.model
            )
            self.index_by_key[key] = index
        if index in self.pasted:
            name = " ".join(filter(None, (values.get(OWNER), values["name"])))
            self.strange.append(f"“{name}” is listed more than once, so its last row was used.")
        self.pasted.add(index)
        self._set_cells(index, values)
        return True

    def paste_at_index(self, index: int, values: dict[str, str]) -> bool:
        """Write the values to the row at ``index``, adding a row if that is past the end.

        Return False if no row can be added.
        """
        if index >= self.total:
            if not self.spec.grows or self.goes_on or self.total >= MAX_ROWS:
                return False
            owner = self.asked[self.total - 1].owner if self.total else ""
            index = self._append_row()
            self._initialize_row(index, self.model)
            values = {OWNER: owner, **values} if self.spec.inner else values
        self._set_cells(index, values)
        return True

    def summarize(self, count: int, rows: int) -> list[str]:
        """Return the messages that tell the user the outcome of a paste.

        ``rows`` is the number of pasted rows, and ``count`` is how many of them were written to the
        grid.
        """
        messages = [
            (
                f"{count} row{' was' if count == 1 else 's were'} pasted. Review the changes, then "
                "save."
            )
        ]
        if count < rows and self.total >= MAX_ROWS:
            messages = [
                (
                    f"Only {count} of {rows} rows were pasted because a page is limited to "
                    f"{MAX_ROWS} rows. Save your changes, then paste the remaining rows."
                )
            ]
        elif count < rows:
            skipped_count = rows - count
            messages.append(
                f"{skipped_count} row{' was' if skipped_count == 1 else 's were'} skipped "
                "because this page has no "
                "more rows. To update rows on other pages, include the column headers and the "
                "name column when you paste."
            )
        if self.several:
            suffix = " and others" if len(self.several) > MAX_SAID else ""
            names = ", ".join(self.several[:MAX_SAID]) + suffix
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
        self.asked[index] = row
        prefix = f"{self.spec.name}-{index}"
        self.data[f"{prefix}-was"], self.data[f"{prefix}-of"] = row.was, row.of
        for form in row.forms():
            for key in form.fields:
                value = form[key].value()
                values = value if isinstance(value, list | tuple) else [value]
                name = form.add_prefix(key).replace(
                    str(form.prefix), _rebase_prefix(form, prefix), 1
                )
                if isinstance(form.fields[key], forms.BooleanField):
                    if value:
                        self.data[name] = "on"
                    continue
                self.data.setlist(
                    name,
                    ["" if posted_value is None else str(posted_value) for posted_value in values],
                )

    def _set_cells(self, index: int, values: dict[str, str]) -> None:
        for column, text in values.items():
            if text or self.asked[index].original is not None:  # a new row keeps its default
                self._set(index, column, text)

    def _set(self, index: int, column: str, text: str) -> None:
        prefix = f"{self.spec.name}-{index}"
        if column == OWNER:
            self.data[f"{prefix}-{OWNER}"] = text
            return
        name, dot, key = column.partition(".")
        if dot and not self.asked[index].has_child_field(name, key):
            if text and self.asked[index].was not in self.several:
                self.several.append(self.asked[index].was)
            return
        form_field = self.field_for_column(column)
        if not isinstance(form_field, forms.Field):
            return
        field = f"{prefix}-{name}-{key}" if dot else f"{prefix}-{column}"
        values = _as_posted(form_field, text)
        if isinstance(form_field, forms.BooleanField) and values == [""]:
            self.data.pop(field, None)
            if text and text.casefold() not in NO:
                self.strange.append(f"“{text}” was interpreted as “No” for “{form_field.label}”.")
        else:
            self.data.setlist(field, values)
        if isinstance(form_field, forms.ChoiceField):
            valid_values = {str(value) for value, _ in cast(Iterable[Any], form_field.choices)} | {
                ""
            }
            self.strange += [
                f"“{value}” is not a valid choice for “{form_field.label}”."
                for value in values
                if value not in valid_values
            ]


def _rebase_prefix(form: PartForm, prefix: str) -> str:
    """Return the Django form prefix that ``form`` would have in another grid row.

    ``prefix`` is the prefix of that other row. It replaces the list name and row number at the
    start of the form's own prefix.
    """
    start = str(form.prefix).split("-")
    return "-".join([prefix, *start[2:]])


def _as_posted(form_field: forms.Field, text: str) -> list[str]:
    """Convert the text of a pasted cell to the values a browser would post for the field."""
    if isinstance(form_field, NameList):
        return [_value(form_field, name) for name in re.split(r"[,;\n]\s*", text) if name.strip()]
    if isinstance(form_field, forms.ChoiceField):
        return [_value(form_field, text)]
    if isinstance(form_field, forms.BooleanField):
        return ["on" if text.casefold() in YES else ""]
    separator = ", " if isinstance(form_field, ParsedField) and form_field.empty == () else " "
    return [re.sub(r"\s*\n\s*", separator, text)]


def _value(form_field: forms.ChoiceField, text: str) -> str:
    options = {str(value): str(label) for value, label in cast(Iterable[Any], form_field.choices)}
    option = matching_option(text, options)
    return text if option is None else option

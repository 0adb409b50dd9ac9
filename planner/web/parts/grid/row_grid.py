"""Editable grids for lists that are not part of a plan, with one Django form per row.

They look and work like the plan grids, with the same cells, keyboard handling, pasting, and buttons
that work without JavaScript. Only the posted rows are kept, so saving replaces the whole list.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict

from planner.engine.importers.import_report import ImportReport, report_lines
from planner.web.parts.forms.part_form import row_count
from planner.web.parts.grid.grid import MAX_ROWS
from planner.web.parts.grid.grid_cells import GridCell, cell_options
from planner.web.parts.grid.row_form import RowForm, is_empty
from planner.web.parts.grid.row_paste import paste_into_row_grid


@dataclass(slots=True)
class Line:
    """A ``RowGrid`` row as rendered by ``parts/grid/_grid_row.html``.

    ``marks`` maps field names to notes that are shown with those cells.
    """

    index: int
    form: RowForm
    marks: Mapping[str, str]
    is_removed: bool
    original: bool  # false for a new row
    unnamed: str  # the title while the row has no name
    show_errors: bool
    editable: bool = True
    saved_name: str = ""  # identifies the stored row, even after the user edits it
    url: str = ""

    @property
    def row(self) -> Line:
        """Return this line, because the template shared with plan grids expects a ``row``."""
        return self

    @property
    def title(self) -> str:
        fields = self.form.fields
        value = self.form["name" if "name" in fields else next(iter(fields))].value()
        return str(value or "").strip()[:60] or self.unnamed

    @property
    def blank(self) -> bool:
        """Return whether no text was entered in the row. Choices and checkboxes do not count."""
        return is_empty(self.form)

    @property
    def cells(self) -> list[GridCell]:
        """Return the row's cells in column order."""
        cells = [self._cell(name) for name in self.form.fields]
        return cells if self.editable else [_as_read_only(cell) for cell in cells]

    def _cell(self, name: str) -> GridCell:
        field = self.form.fields[name]
        value = self.form[name].value()
        cell = GridCell(
            kind="text",
            label=f"{field.label} for {self.title}",
            width=self.form.widths.get(name, "s"),
            name=self.form[name].html_name,
            header=str(field.label),
            differs=self.marks.get(name, ""),
        )
        if self.show_errors:
            cell.errors = [str(error) for error in self.form.errors.get(name, ())]
        if isinstance(field, forms.ChoiceField):
            cell.kind = "select"
            cell.options = cell_options(field, {str(value or "")})
        elif isinstance(field, forms.BooleanField):
            cell.kind = "check"
            cell.value = "on" if value else ""
        else:
            cell.value = "" if value is None else str(value)
            cell.mode = field.widget.attrs.get("inputmode", "")
            # The style sheet recognizes an empty cell by its placeholder, so each cell needs one.
            cell.hint = field.widget.attrs.get("placeholder", " ")
            cell.long = isinstance(field.widget, forms.Textarea)
            cell.names = (self.form.names[name],) if name in self.form.names else ()
        return cell


def _as_read_only(cell: GridCell) -> GridCell:
    text = cell.value
    if cell.kind == "select":
        text = cell.picked
    elif cell.kind == "check" and cell.value:
        text = "yes"
    return GridCell(
        "fixed", cell.label, cell.width, value=text, header=cell.header, differs=cell.differs
    )


def with_unedited_rows(data: QueryDict, name: str, rows: Sequence[Mapping[str, Any]]) -> QueryDict:
    """Add what a page would have posted for a grid that it did not show."""
    data = data.copy()
    data[f"{name}-total"] = str(len(rows))
    for index, cells in enumerate(rows):
        for column, value in cells.items():
            data[f"{name}-{index}-{column}"] = str(value)
    return data


class RowGrid:
    """An editable grid for a list outside the plan, built from stored rows or from POST data."""

    # The template shared with plan grids reads these as it would from a ``ListSpec``.
    nested_list = owner = ""
    place = ()

    def __init__(
        self,
        data: QueryDict | None,
        *,
        name: str,
        title: str,
        item_noun: str,
        form: type[RowForm],
        rows: Sequence[Mapping[str, Any]] = (),
        marks: Sequence[Mapping[str, str]] = (),
        editable: bool = True,
        lead: str = "",
        file: UploadedFile[Any] | None = None,
        takes_files: bool = False,
    ) -> None:
        """Build the grid from the POST data, or from ``rows`` if ``data`` is None.

        ``rows`` holds each row's initial values and ``marks`` the notes to show with its cells,
        both by field name. ``item_noun`` is the singular noun for a row, such as "line". A row's
        "was" value is posted back unchanged, so it identifies the original row even after the user
        edits it.
        """
        self.name = name
        self.title = title
        self.item_noun = item_noun
        self.form = form
        self.lead = lead
        self.max_rows = max(MAX_ROWS, len(rows))  # A program can have stored more.
        self.takes_files = takes_files
        self.takes_rows = not form.paste_refusal
        self.editable = self.grows = editable
        self.paste_messages: list[str] = []
        self.report = ImportReport()
        self.is_adding_rows = False  # true after a click on a grid button, which does not save
        self._stored = rows, marks
        if data is not None:
            self.is_adding_rows = any(key.startswith(("add-", "paste-")) for key in data)
            if f"paste-{name}" in data:
                data = self._paste(data, file)
            self.lines = self._posted_lines(data)

    @cached_property
    def lines(self) -> list[Line]:
        """Return the stored rows, unless others were posted. A page may never show them."""
        rows, marks = self._stored
        if self.editable and not rows:
            return [self._line(None, 0)]
        marks_by_index = dict(enumerate(marks))
        return [
            self._line(None, index, row, marks_by_index.get(index))
            for index, row in enumerate(rows)
        ]

    def _paste(self, data: QueryDict, file: UploadedFile[Any] | None) -> QueryDict:
        """Return the POST data with the pasted or uploaded rows, and record what to report."""
        if self.form.paste_refusal:
            self.paste_messages = [self.form.paste_refusal]
            return data
        if self.max_rows > MAX_ROWS:
            self.paste_messages = [
                f"Nothing was pasted. The limit is {MAX_ROWS} rows, so remove some."
            ]
            return data
        data, outcome, report = paste_into_row_grid(data, self.name, self.form, file)
        self.paste_messages = [outcome]
        if file:
            self.report = report
        else:
            self.paste_messages += report_lines(report)
        return data

    def _posted_lines(self, data: QueryDict) -> list[Line]:
        lines = [
            self._line(data, index) for index in range(row_count(data, self.name, self.max_rows))
        ]
        if f"add-{self.name}" in data and len(lines) < MAX_ROWS:
            lines.append(self._line(None, len(lines)))
        return lines

    def _line(
        self,
        data: QueryDict | None,
        index: int,
        initial: Mapping[str, Any] | None = None,
        marks: Mapping[str, str] | None = None,
    ) -> Line:
        """Build a row from the POST data or else from ``initial``. Without either, it is blank."""
        prefix = f"{self.name}-{index}"
        initial = dict(initial or {})
        saved_name = initial.get("was", "") if data is None else data.get(f"{prefix}-was", "")
        return Line(
            index=index,
            form=self.form(data, prefix=prefix, initial=initial),
            marks=marks or {},
            is_removed=data is not None and f"{prefix}-gone" in data,
            original=bool(initial),
            unnamed=f"new {self.item_noun} {index + 1}",
            show_errors=data is not None and not self.is_adding_rows,
            editable=self.editable,
            saved_name=str(saved_name),
        )

    def __iter__(self) -> Iterator[Line]:
        return iter(self.lines)

    @property
    def kept(self) -> list[Line]:
        """Return the rows to save, which excludes removed and blank rows."""
        return [line for line in self.lines if not line.is_removed and not line.blank]

    def is_valid(self) -> bool:
        """Return whether every row is valid and no add or paste button was clicked."""
        return not self.is_adding_rows and all(line.form.is_valid() for line in self.kept)

    def values(self) -> list[dict[str, Any]]:
        """Return the cleaned data of the rows to save. Call ``is_valid()`` first."""
        return [line.form.cleaned_data for line in self.kept]

    @property
    def errors(self) -> list[tuple[str, str]]:
        """Return the input ID and message of each error, for the page's error summary."""
        if self.is_adding_rows:
            return []
        errors = []
        for line in self.kept:
            for cell in line.cells:
                errors += [(cell.id, f"{line.title}: {error}") for error in cell.errors]
        return errors

    @property
    def headers(self) -> list[tuple[str, str]]:
        return [(cell.header, cell.header_class) for cell in self.model.cells]

    @cached_property
    def model(self) -> Line:
        """Return the blank template row that the browser copies to add a row.

        The browser replaces ``__n__`` in its inputs and ``__k__`` in its title with numbers.
        """
        return Line(
            index=-1,
            form=self.form(None, prefix=f"{self.name}-__n__", initial={}),
            marks={},
            is_removed=False,
            original=False,
            unnamed=f"new {self.item_noun} __k__",
            show_errors=False,
            editable=self.editable,
        )

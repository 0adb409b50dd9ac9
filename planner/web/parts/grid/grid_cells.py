"""Turns form fields into grid cells and renders their inputs as HTML."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, cast

from django import forms
from django.forms.utils import flatatt
from django.template.loader import render_to_string
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from planner.engine.core.field_paths import Leaf
from planner.engine.core.grouping import by_key
from planner.engine.core.text.labels import choices
from planner.web.parts.forms.fields import UNDECIDED, NameList, show_number
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.grid import GridRow
from planner.web.parts.grid.list_spec import Column, ListSpec
from planner.web.parts.grid.new_names import CreateOffer, offers_of_field


@dataclass(slots=True)
class GridCell:
    """A grid cell, with everything needed to render its input.

    ``kind`` is "text", "select", "check", "picks" (several checkboxes) or "fixed" (read-only text).
    """

    kind: str
    label: str
    width: str
    name: str = ""
    value: str = ""
    options: list[tuple[str, str, bool]] = field(default_factory=list)  # value, text, is selected
    errors: list[str] = field(default_factory=list)
    mono: bool = False
    mode: str = ""  # the ``inputmode`` of a numeric cell
    hint: str = ""  # placeholder
    names: tuple[str, ...] = ()  # the plan lists whose names the browser suggests
    differs: str = ""  # note for a value that differs from the other rows
    assumed: str = ""  # note for a value that is not confirmed yet
    changed: bool = False  # edited but not saved yet
    long: bool = False  # holds several sentences of text
    header: str = ""  # column header, for when the grid is shown as cards
    offers: list[CreateOffer] = field(default_factory=list)

    @classmethod
    def read_only(cls, label: str, text: str, width: str) -> GridCell:
        """Create a read-only cell for a value that is edited elsewhere."""
        return cls("fixed", label, width, value=text)

    @property
    def id(self) -> str:
        return f"id_{self.name}"

    @property
    def header_class(self) -> str:
        """Return the CSS class that gives the column its width and aligns its header."""
        return f"{'n' if self.mode else 'w'}-{self.width}"

    @property
    def remarks(self) -> str:
        """Return a note if the cell's value differs from other rows or is only assumed.

        An assumed value was filled in for the user and is not yet confirmed. Return "" if neither
        applies.
        """
        return ". ".join(filter(None, (self.differs, self.assumed)))

    @property
    def marks(self) -> SafeString:
        return _attributes(
            ("data-label", self.header),
            ("class", "assumed" if self.assumed else ""),
            ("data-differs", bool(self.differs)),
            ("title", self.remarks),
        )

    @property
    def picked(self) -> str:
        return ", ".join(text for _, text, ticked in self.options if ticked)

    @property
    def html(self) -> SafeString:
        """Return the HTML for the cell's input and its errors.

        It is built in Python because a template takes three times as long.
        """
        if self.kind == "fixed":
            return format_html('<span class="fixed">{}</span>', self.value)
        notes = _attributes(("aria-description", self.remarks))
        if self.errors and self.kind != "picks":
            notes = _attributes(("aria-invalid", "true"), ("aria-describedby", f"{self.id}-e"))
        html = format_html(_INPUT_HTML[self._input_kind], **self._html_values, notes=notes)
        if self.errors:
            html += render_to_string("parts/grid/_cell_errors.html", {"cell": self})
        return html

    @property
    def _input_kind(self) -> str:
        is_multiline = self.kind == "text" and (self.long or "\n" in self.value)
        return "lines" if is_multiline else self.kind

    @property
    def _html_values(self) -> dict[str, str]:
        """Return the values to substitute into the cell's format string in ``_INPUT_HTML``."""
        texts = {"id": self.id, "name": self.name, "label": self.label, "value": self.value}
        if self.kind == "text":
            names = f"names-{'-'.join(self.names)}" if self.names else ""
            css = f"cell{' mono' if self.mono else ''}{' num' if self.mode else ''}"
            attributes = (("inputmode", self.mode), ("placeholder", self.hint), ("list", names))
            texts["more"] = _attributes(("class", css), *attributes)
            texts["entered"] = _attributes(("value", self.value))
        elif self.kind == "check":
            texts["more"] = _attributes(("checked", bool(self.value)))
        elif self.kind == "select":
            texts["options"] = _options(tuple(self.options))
        else:
            box = '<label><input type="checkbox" name="{}" value="{}"{}> {}</label>'
            boxes = [
                (self.name, value, _attributes(("checked", is_checked)), text)
                for value, text, is_checked in self.options
            ]
            texts["options"] = format_html_join("", box, boxes)
            texts["picked"] = self.picked or UNDECIDED
        return texts


_INPUT_HTML = {
    "text": '<input id="{id}" name="{name}"{entered} aria-label="{label}"{more}{notes}>',
    "lines": '<textarea class="cell" id="{id}" name="{name}" rows="1" placeholder=" "'
    ' aria-label="{label}"{notes}>\n{value}</textarea>',
    "select": '<select class="cell" id="{id}" name="{name}" aria-label="{label}"{notes}>'
    "{options}</select>",
    "check": '<input type="checkbox" class="form-check-input" id="{id}" name="{name}"'
    ' aria-label="{label}"{more}{notes}>',
    "picks": '<details class="picks"><summary id="{id}"{notes}>'
    '<span class="visually-hidden">{label}: </span><span>{picked}</span></summary>'
    '<div role="group" aria-label="{label}">{options}</div></details>',
}


@lru_cache(maxsize=1024)
def _attributes(*attributes: tuple[str, str | bool]) -> SafeString:
    """Render HTML attributes, omitting those whose value is empty or False."""
    return flatatt({name: value for name, value in attributes if value})


@lru_cache(maxsize=1024)
def _options(options: tuple[tuple[str, str, bool], ...]) -> SafeString:
    rows = [(value, _attributes(("selected", picked)), text) for value, text, picked in options]
    return format_html_join("", '<option value="{}"{}>{}</option>', rows)


def grid_cell(form: PartForm, key: str, label: str, width: str) -> GridCell:
    form_field = form.fields[key]
    value = form[key].value()
    value_text = "" if value is None else str(value)
    cell = GridCell("text", label, width, name=form[key].html_name)
    cell.changed = form.is_bound and key in form.changed_data
    if form.is_bound and form.show_errors:
        cell.errors = [str(error) for error in form.errors.get(key, ())]
        cell.offers = offers_of_field(form, key)

    if isinstance(form_field, NameList):
        cell.kind = "picks"
        cell.options = cell_options(form_field, {str(name) for name in value or ()})
    elif isinstance(form_field, forms.ChoiceField):
        cell.kind = "select"
        cell.options = cell_options(form_field, {value_text})
        if not any(is_selected for _, _, is_selected in cell.options):
            cell.options.append((value_text, value_text, True))  # Keep an invalid value in view.
    elif isinstance(form_field, forms.BooleanField):
        cell.kind = "check"
        cell.value = "on" if value else ""
    else:
        attrs = form_field.widget.attrs
        cell.value = value_text
        cell.mono = "mono" in attrs.get("class", "")
        cell.mode = attrs.get("inputmode", "")
        cell.hint = form.hint(key)
        cell.names = form.names_of(key)
    return cell


def cell_options(form_field: forms.ChoiceField, selected: set[str]) -> list[tuple[str, str, bool]]:
    """Return the value and text of each choice, and whether it is among the ``selected`` values."""
    field_choices = _flatten_choices(cast(Iterable[Any], form_field.choices))
    return [(value, text, value in selected) for value, text in field_choices]


def _flatten_choices(choices: Iterable[Any]) -> Iterable[tuple[str, str]]:
    for value, text in choices:
        if isinstance(text, list | tuple):
            yield from _flatten_choices(text)
        else:
            yield str(value), str(text)


def find_usual_value(values: Iterable[Hashable]) -> Hashable | None:
    """Return the most common value, or None if the values do not differ.

    The earliest value wins a tie. Values that are not set (None) are ignored.
    """
    counts = Counter(value for value in values if value is not None)
    return max(counts, key=counts.__getitem__) if len(counts) > 1 else None


def row_cells(spec: ListSpec, row: GridRow, usual: UsualValues) -> list[GridCell]:
    """Return the cells of a grid row in column order.

    ``usual`` holds the most common value of each column, which is used to flag cells that differ.
    """
    title = row.title
    cells = []
    for column, header in zip(spec.columns, spec.headers, strict=True):
        cell = _row_cell(row, column, f"{header} for {title}", usual)
        cell.header = header
        cells.append(cell)
    return cells


def _row_cell(row: GridRow, column: Column, label: str, usual: UsualValues) -> GridCell:
    if column.child_list and not row.has_child_field(column.child_list, column.field_key):
        members = getattr(row.original, column.child_list)
        noun = "NICs" if column.child_list == "nics" else column.child_list
        return GridCell.read_only(label, f"{len(members)} {noun}", column.width)
    form = row.form_for(column)
    if column.field_key not in form.fields:
        return GridCell.read_only(label, row.saved_name, column.width)
    cell = grid_cell(form, column.field_key, label, column.width)
    if row.original is not None:
        cell.differs = usual.difference_note(row.original, column.key)
    return cell


class UsualValues:
    """The most common value in each ``alike`` column, used to flag cells that differ.

    In a nested list, only items with the same name are compared, such as NIC1 on every node.
    """

    def __init__(self, spec: ListSpec, items: Sequence[Any]) -> None:
        self._is_nested = bool(spec.nested_list)
        self._leaves = {column.key: spec.leaf(column) for column in spec.columns if column.alike}
        self._usual: dict[tuple[str, str], Hashable | None] = {}
        if not self._leaves:
            return
        for group, members in by_key((self._group(item), item) for item in items).items():
            for key, leaf in self._leaves.items():
                self._usual[group, key] = find_usual_value(leaf.of(member) for member in members)

    def _group(self, item: Any) -> str:
        return item.name if self._is_nested else ""

    def difference_note(self, item: Any, key: str) -> str:
        """Return a "Most common value: …" note if the item has another value, or else ""."""
        usual_value = self._usual.get((self._group(item), key))
        if usual_value is None:
            return ""
        leaf = self._leaves[key]
        if leaf.of(item) in (None, usual_value):
            return ""
        return f"Most common value: {_format_value(leaf, usual_value)}"


def _format_value(leaf: Leaf, value: Any) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    choice_label = choices(leaf.part, leaf.name).get(value)
    return choice_label or (show_number(value) if isinstance(value, int | float) else str(value))

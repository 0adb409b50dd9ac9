"""Parses pasted spreadsheet text into grid rows, matching headers and converting units."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.core.amounts import (
    NO_ANSWER,
    NOTHING,
    AmbiguousError,
    AmountReader,
    Values,
    unambiguous_text,
)
from planner.core.units import conversion_factor
from planner.importers.column_headers import ColumnHeader, join_second_row, read_headers, split_unit
from planner.importers.columns import SourceTable
from planner.importers.left_out import reason_left_out
from planner.importers.text_tables import parse_pasted_cells
from planner.importers.vms import platform_values
from planner.importers.vms.list_columns import DISK_COUNT, SIZES, TOGETHER, ListColumns
from planner.schema import Vm
from planner.web.grid.list_spec import ListSpec

OWNER = "owner"
ENOUGH_HEADS = 3  # a row with this many known headers is a header row
LAST_HEAD = 5  # number of leading rows that are searched for the headers

Texts = list[str]


@dataclass(slots=True)
class PastedRows:
    """Pasted rows, each a dict of field keys to the text to post.

    \\n``said`` holds remarks for the user about values that were changed or skipped.
    """

    rows: list[dict[str, str]] = field(default_factory=list)
    with_heads: bool = False
    said: Texts = field(default_factory=list)

    @property
    def named(self) -> bool:
        return any("name" in row for row in self.rows)


def read_pasted(
    text: str, spec: ListSpec, field_of: Callable[[str], Any], start: str = ""
) -> PastedRows:
    """Parse pasted text into rows for a grid.

    Text without headers is mapped to the grid's columns in order, beginning with ``start``.
    ``field_of`` returns the form field for a column key, or None if the grid has none. Raise
    ``ValueError`` if the text is too long. Its message completes the sentence "The pasted text …".
    """
    labels = _labels(spec)
    cells = _cells(text, spec, labels)
    pasted = PastedRows()
    if not cells:
        return pasted
    width = max(map(len, cells))
    cells = [[*row, *[""] * (width - len(row))] for row in cells]
    both = join_second_row(spec.kind.__name__, *cells[:2]) if len(cells) > 2 else None
    cells = [both, *cells[2:]] if both else cells
    heads = _known(cells, spec, labels)
    pasted.with_heads = _are_heads(heads, cells[1:])
    if pasted.with_heads and spec.kind is Vm:
        heads, cells = _with_vcpus(heads, cells, pasted.said)
    first, names = cells[0], next((at for at, head in enumerate(heads) if head.key == "name"), None)
    if pasted.with_heads:
        cells = cells[1:]
        heads = _checked(heads, field_of, pasted.said)
    else:
        order = list(labels)
        keys = order[order.index(start) if start in order else 0 :]
        if width > len(keys):
            pasted.said.append(f"Only the first {len(keys)} of {width} columns have a place here.")
        heads = [ColumnHeader(labels[key], key) for key in keys[:width]]
    columns = [
        (head.key, list(_texts([row[at] for row in cells], head, field_of(head.key), pasted.said)))
        for at, head in enumerate(heads)
        if head.key
    ]
    for at, texts_of_row in enumerate(cells):
        name = next((text for text in texts_of_row if text), "")
        reason = reason_left_out(texts_of_row, first, names) if pasted.with_heads else ""
        if reason:
            pasted.said.append(f"“{name}” was left out: it is a {reason.casefold()}.")
            continue
        row: dict[str, str] = {}
        for key, texts in columns:
            row[key] = "; ".join(filter(None, [row.get(key, ""), texts[at]]))
        if pasted.with_heads and not row.get("name", name):
            row_text = "; ".join(filter(None, texts_of_row))
            pasted.said.append(f"“{row_text}” was left out: it has no name.")
            continue
        if pasted.rows and not row.get(OWNER, OWNER):  # cells of one owner may be merged
            row[OWNER] = pasted.rows[-1][OWNER]
        pasted.rows.append(row)
    return pasted


def _cells(text: str, spec: ListSpec, labels: Mapping[str, str]) -> list[Texts]:
    """Split tab-separated text, or CSV text with known headers, into rows of cells.

    Title rows above the headers are dropped.
    """
    for delimiter in "\t" if "\t" in text else ";,|":
        cells = parse_pasted_cells(text, delimiter)
        for at, row in enumerate(cells[:LAST_HEAD]):
            heads = read_headers(row, spec.kind.__name__, labels)
            if sum(bool(head.key) for head in heads) > 1:
                return cells[at:]
            if sum(map(bool, row)) > 1:  # a title row has only one cell
                break
    return parse_pasted_cells(text)


def _labels(spec: ListSpec) -> dict[str, str]:
    """Return the grid's headers without units, keyed by field and in column order."""
    labels = {OWNER: spec.owner} if spec.inner else {}
    return labels | {column.key: split_unit(spec.head(column))[0] for column in spec.columns}


def _known(cells: Sequence[Texts], spec: ListSpec, labels: Mapping[str, str]) -> list[ColumnHeader]:
    """Match the cells of the first row, read as headers, to the grid's fields.

    For VMs, a "Disks" column that holds the number of disks is ignored. If no column lists
    individual disk sizes, the total size is used as a single disk.
    """
    heads = read_headers(cells[0], spec.kind.__name__, labels)
    if not any(head.key == "name" for head in heads):
        heads = [
            replace(head, key="name") if head.text.casefold() == "name" else head for head in heads
        ]
    if spec.kind is not Vm:
        return heads
    counts = ListColumns(SourceTable(cells[0], cells[1:])).places[DISK_COUNT]
    heads = [replace(head, key="") if at in counts else head for at, head in enumerate(heads)]
    if any(head.key == SIZES for head in heads):
        return heads
    return [replace(head, key=SIZES) if head.key == TOGETHER else head for head in heads]


def _with_vcpus(
    heads: list[ColumnHeader], cells: list[Texts], remarks: Texts
) -> tuple[list[ColumnHeader], list[Texts]]:
    """Return the headers and cells with the socket and core columns combined into vCPUs."""
    columns = ListColumns(SourceTable(cells[0], cells[1:]))
    sockets, vcpus = (columns.places[key][:1] for key in ("sockets", "vcpus"))
    if not (sockets and vcpus) or columns.cores_per_socket is False:
        return heads, cells
    rows = [
        [
            str(columns.vcpus(row, []) or text) if [at] == vcpus else text
            for at, text in enumerate(row)
        ]
        for row in cells[1:]
    ]
    remarks += columns.said.values()
    heads = [
        ColumnHeader("")
        if [at] == sockets
        else replace(head, key="vcpus")
        if [at] == vcpus
        else head
        for at, head in enumerate(heads)
    ]
    return heads, [cells[0], *rows]


def _are_heads(heads: Sequence[ColumnHeader], below: Sequence[Texts]) -> bool:
    """Return whether the first pasted row holds headers rather than values.

    It does if enough of its cells are known headers, or if it has text above a numeric column.
    """
    texts = [head.text for head in heads if head.text]
    known = sum(bool(head.key) for head in heads)
    if known >= ENOUGH_HEADS or known * 2 > len(texts):
        return True
    if any(map(_is_figure, texts)):
        return False
    columns = ([row[at] for row in below if row[at]] for at, head in enumerate(heads) if head.text)
    return any(column and all(map(_is_figure, column)) for column in columns)


def _is_figure(text: str) -> bool:
    return re.match(r"[0-9]+([.,' ][0-9]+)*\s*[^\W\d_]*$", text) is not None


def _checked(
    heads: Sequence[ColumnHeader], field_of: Callable[[str], Any], remarks: Texts
) -> list[ColumnHeader]:
    """Return the headers with unusable columns unmapped, and report those in ``remarks``.

    A column is unusable if the grid has no such field, it repeats an earlier column, or its unit
    cannot be converted.
    """
    strange: Texts = []
    taken: list[ColumnHeader] = []
    for head in heads:
        known = head.key == OWNER or field_of(head.key) is not None
        again = head.key != SIZES and any(head.key == each.key for each in taken)
        reader = getattr(field_of(head.key), "amounts", None)
        if head.text and (not known or again):
            strange.append(head.text)
        elif head.unit and reader and conversion_factor(head.unit, reader.unit) is None:
            remarks.append(f"“{head.text}” was not taken: it is in {head.unit}, not {reader.unit}.")
        else:
            taken.append(head)
            continue
        taken.append(ColumnHeader(head.text))
    if strange:
        remarks.append(f"No column of this grid is called: {', '.join(strange)}.")
    return taken


def _texts(cells: Texts, head: ColumnHeader, question: Any, remarks: Texts) -> Iterator[str]:
    """Yield the text to post for each cell of a column, with amounts in the field's unit."""
    reader: AmountReader | None = getattr(question, "amounts", None)
    empty = NOTHING if reader else NO_ANSWER
    cells = ["" if empty.fullmatch(cell) else cell for cell in cells]
    if head.key.endswith("vlan"):
        tags = ((cell, platform_values.single_vlan(cell)) for cell in cells)
        cells = [cell if tag is None else str(tag) for cell, tag in tags]
    if reader is None:
        yield from cells
        return
    several = head.key == SIZES
    fitted = reader.fitted(cells, said=head.unit, several=several)
    if not head.unit and fitted.said not in (reader.said, reader.unit):
        remarks.append(f"“{head.text}” names no unit: its figures were read in {fitted.said}.")
    likely: dict[str, str] = {}
    for cell in cells:
        values: Values = ()
        try:
            if cell:
                values = fitted.several(cell) if several else (fitted.one(cell),)
                values = tuple(filter(None, values)) if several else values
        except ValueError as error:
            values = _whole(error)
            if not values:
                remarks.append(f"“{cell}” under {head.text} {error}.")
                yield f"{cell} {fitted.said}".strip() if cell[-1].isdigit() else cell
                continue
            likely[cell] = _written(values)
        yield _written(values)
    if likely:
        cell, text = next(iter(likely.items()))
        others = ", and others like it" if len(likely) > 1 else ""
        remarks.append(f"“{cell}” under {head.text} was read as {text}{others}.")


def _whole(error: ValueError) -> Values:
    """Return the likely values of an ambiguous cell if they are all integers, or else ().

    An integer result means that the comma or period was a thousands separator.
    """
    likely = (error.likely if isinstance(error, AmbiguousError) else None) or ()
    return likely if all(value == int(value) for value in likely) else ()


def _written(values: Values) -> str:
    return "; ".join(map(unambiguous_text, values))

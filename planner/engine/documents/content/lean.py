"""Simplifies tables by removing empty columns and fitting the others to their content."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.documents.content.blocks import (
    DASH,
    Heading,
    Table,
    TableCell,
    column_percentages,
)

# A column that has only these texts is removed.
UNINFORMATIVE = frozenset({"", DASH, "none", "default", "not applicable", "single site"})
SHOWN_AS_DASH = frozenset({"", "none", "not applicable"})
HANDWRITTEN_KINDS = ("check", "blank")
ROOMY_COLUMNS = 6  # up to this many columns are easier to read than a note
LINE = 102  # characters across the page
SWATCH, HANDWRITING = 3, 24  # characters that a color sample and a blank take
PADDING = 2  # characters between columns
LONGEST_WORD, LONGEST_LINE = 30, 60  # characters beyond which a column does not grow
CODE, BOLD, CAPITAL = 1.15, 1.1, 1.35  # widths relative to an average character


def lean(table: Table, keep: int = 1, sentences: Mapping[str, str] | None = None) -> Table:
    """Return the table without its empty columns, and with a dash in cells that are not set.

    The first ``keep`` columns are never removed. ``sentences`` maps column headers to templates
    such as "All networks use an MTU of {}." While the table is crowded, such a column is replaced
    by its sentence if all rows have the same value.
    """
    kept_columns = list(range(len(table.headings)))
    uniform_columns: dict[int, str] = {}
    for index, texts in _removable_columns(table, keep):
        if texts <= UNINFORMATIVE:
            kept_columns.remove(index)
        elif len(texts) == 1:
            uniform_columns[index] = texts.pop()

    notes = []
    for label, sentence in (sentences or {}).items():
        for index, text in uniform_columns.items():
            if table.headings[index].label == label and len(kept_columns) > ROOMY_COLUMNS:
                notes.append(sentence.format(text))
                kept_columns.remove(index)

    headings = [table.headings[index] for index in kept_columns]
    rows = (tuple(_dash_if_empty(row[index]) for index in kept_columns) for row in table.rows)
    return replace(
        table,
        headings=_with_widths(headings, [heading.width for heading in headings]),
        rows=tuple(rows),
        note=" ".join(filter(None, (*notes, table.note))),
    )


def _removable_columns(table: Table, keep: int) -> Iterator[tuple[int, set[str]]]:
    """Yield the index and the distinct texts of each column that may be removed."""
    for index in range(keep, len(table.headings)):
        cells = _column_cells(table, index)
        if cells and not any(cell.kind in HANDWRITTEN_KINDS for cell in cells):
            yield index, {"" if cell.is_open else cell.text.strip() for cell in cells}


def _column_cells(table: Table, column: int) -> list[TableCell]:
    return [row[column] for index, row in enumerate(table.rows) if index not in table.groups]


def _with_widths(headings: Sequence[Heading], widths: Sequence[float]) -> tuple[Heading, ...]:
    percentages = zip(headings, column_percentages(widths), strict=True)
    return tuple(replace(heading, width=percent) for heading, percent in percentages)


def _dash_if_empty(cell: TableCell) -> TableCell:
    is_empty = cell.is_open or (cell.text.strip() in SHOWN_AS_DASH and not cell.lead)
    return TableCell(DASH, cell.kind) if is_empty and cell.kind not in HANDWRITTEN_KINDS else cell


def _width(text: str, kind: str) -> float:
    """Estimate the width of a text in average characters."""
    if kind == "code":
        return CODE * len(text)
    width = sum(
        CAPITAL if character.isupper() or character.isdigit() else 1
        for character in text[:LONGEST_LINE]
    )
    return width * (BOLD if kind == "strong" else 1)


def fit_columns(table: Table, characters: int = LINE) -> Table:
    """Return the table with column widths that suit its content.

    Every column gets room for its longest word, so that names, addresses and numbers do not break
    or run into the next column. The remaining width goes to the columns with the longest lines.
    """
    limits = [
        _min_and_ideal_width(heading, _column_cells(table, index))
        for index, heading in enumerate(table.headings)
    ]
    min_total = sum(minimum for minimum, _ in limits)
    ideal_total = sum(ideal for _, ideal in limits)
    # All columns get the same share of the way to their ideal width, and split any surplus evenly.
    share = min(1, max(0, characters - min_total) / max(1, ideal_total - min_total))
    surplus = max(0, characters - ideal_total) / len(limits)
    widths = [minimum + share * (ideal - minimum) + surplus for minimum, ideal in limits]
    return replace(table, headings=_with_widths(table.headings, widths))


def _min_and_ideal_width(heading: Heading, cells: list[TableCell]) -> tuple[float, float]:
    """Return the widths that a column needs for its longest word and for its longest line."""

    def widest(*texts: str) -> float:
        return max((_width(text, heading.kind) for text in texts), default=0)

    lines = [line for cell in cells for line in cell.text.split("\n")]
    words = lines if heading.kind == "number" else " ".join(lines).split(" ")
    word_width = max(1, widest(*words, *heading.label.split()))
    line_width = max(word_width, widest(*lines, heading.label))
    if any(cell.swatch for cell in cells):
        line_width += SWATCH
    if any(cell.kind == "blank" for cell in cells):
        line_width = max(line_width, HANDWRITING)
    return min(word_width, LONGEST_WORD) + PADDING, min(line_width, LONGEST_LINE) + PADDING

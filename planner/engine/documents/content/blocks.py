"""The format-independent content model for documents: sections, tables, cells and other blocks.

Templates render the blocks as PDF and HTML, and ``documents.word`` renders them as Word files. Text
contains no markup, so user input stays unchanged. Emphasis is expressed with the ``Strong`` class.
"""

from __future__ import annotations

import base64
import math
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from html import unescape
from itertools import pairwise
from typing import ClassVar, Literal

from django.utils.safestring import SafeString

from planner.engine.core.text.formatting import UNDECIDED
from planner.engine.documents.content.steps import AcceptanceTable, StepBlock
from planner.engine.documents.content.widths import all_words_are_short

Kind = Literal[
    "text",
    "number",
    "code",
    "check",
    "blank",  # a line to write on
    "lines",
    "was",  # the value before a change, which is struck through
    "is",  # the value after a change
    "strong",
    "option",  # used in tables that compare options
    "chosen",
]
Tone = Literal["", "good", "caution", "bad"]
# What a block of a proposal states, if users must change its source instead of rewriting it.
Calculated = Literal["", "amounts", "dates", "downtime", "risks", "scope", "order"]

SHORT_ROWS = 8  # tables up to this many rows are kept on one page
SUM_ROWS = 24  # the limit for tables with totals, which are read with their inputs
SHORT_LINES = 36  # with more, even a few rows may not fit on a page below their heading
BRIEF_ROWS, BRIEF_TEXT = 12, 1000  # the limits in rows and characters for rows with little text

DASH = "\u2013"  # shown in empty cells
BLANK = "_" * 8  # stands for a value that the reader writes in
DESCRIPTION = re.compile(r"<(?:title|desc)\b[^>]*>([^<]*)<")  # the image's own text comes first
SVG_SIZE = re.compile(r'<svg[^>]* width="([\d.]+)" height="([\d.]+)"')
TEXT_WIDTH_MM = 174
MAX_FIGURE_MM = 200
FULL_WIDTH = 570  # pixels; narrower images are not enlarged further, or their text would be too big


class Strong(str):
    """A string that is rendered with emphasis within a line of text."""

    __slots__ = ()


class LinkedText(str):
    """A passage of the editor's preview. Layouts measure its text, but templates print ``html``."""

    __slots__ = ("html",)
    html: SafeString

    def __html__(self) -> SafeString:
        return self.html


Line = str | tuple[str, ...]  # plain text, or fragments that may be ``Strong``


def runs(line: Line) -> tuple[tuple[str, bool], ...]:
    """Split a line into (text, is_emphasized) pairs."""
    pieces = (line,) if isinstance(line, str) else line
    return tuple((str(piece), isinstance(piece, Strong)) for piece in pieces)


def _paragraph_runs(line: Line) -> tuple[tuple[str, bool], ...]:
    """Return the runs, with a space between two of them at the start of the second.

    If only a run's last space overflows the line, WeasyPrint breaks that run after its first word.
    """
    if isinstance(line, LinkedText):
        return ((line, False),)
    moved_runs = []
    space = ""
    for text, is_emphasized in runs(line):
        moved_runs.append((space + text.removesuffix(" "), is_emphasized))
        space = " " if text.endswith(" ") else ""
    return tuple(moved_runs)


@dataclass(frozen=True, slots=True)
class TableCell:
    """A table cell with its text and format.

    ``is_open`` marks a value that is not set. ``lead`` is an emphasized first line,
    and ``note`` is a last line in small print. ``tone`` colors the words in ``highlight``, or
    else the whole text.
    """

    text: str
    kind: Kind = "text"
    is_open: bool = False
    lead: str = ""
    note: str = ""
    tone: Tone = ""
    swatch: str = ""  # the kind of traffic whose color in the drawings precedes the text
    highlight: str = ""

    @property
    def line(self) -> tuple[str, ...]:
        """Return the text in fragments, of which the highlight is ``Strong``."""
        if not self.highlight:
            return (self.text,)
        before, words, after = self.text.partition(self.highlight)
        return before, Strong(words), after

    @property
    def runs(self) -> tuple[tuple[str, bool], ...]:
        return runs(self.line)

    @property
    def full_text(self) -> str:
        return "\n".join(filter(None, (self.lead, self.text, self.note)))


@dataclass(frozen=True, slots=True)
class Heading:
    """A column header. ``width`` is the column's percentage of the table width."""

    label: str
    width: int
    kind: Kind


@dataclass(frozen=True, slots=True)
class Table:
    """A table block with a caption, column headers and rows.

    ``empty`` is the text to print if there are no rows. ``totals`` holds the zero-based indexes of
    total rows, and ``groups`` those of rows whose first cell is a group heading. ``dense`` reduces
    the row spacing. ``is_shortfall`` prints the final total as a warning instead of as a result.
    """

    template: ClassVar[str] = "documents/_table.html"

    caption: str
    headings: tuple[Heading, ...]
    rows: tuple[tuple[TableCell, ...], ...]
    empty: str = ""
    note: str = ""
    totals: frozenset[int] = frozenset()
    dense: bool = False
    groups: frozenset[int] = frozenset()
    is_shortfall: bool = False
    calculated: Calculated = ""

    @property
    def is_short(self) -> bool:
        """Return whether the table is short enough to be kept together on one page."""
        has_few_rows = len(self.rows) <= (SUM_ROWS if self.totals else SHORT_ROWS)
        return (has_few_rows or _is_brief(self.rows)) and self._line_count() <= SHORT_LINES

    def _line_count(self) -> int:
        """Estimate the lines of text, of which about one character fits in 1% of the width."""
        total = 0
        for row in self.rows:
            cells = zip(row, self.headings, strict=False)
            total += max(math.ceil(len(cell.full_text) / heading.width) for cell, heading in cells)
        return total

    @property
    def kept_with_previous(self) -> set[int]:
        """Return the indexes of the rows in groups that are too short to split across pages."""
        indexes: set[int] = set()
        for start, end in pairwise((*sorted(self.groups), len(self.rows))):
            if _is_brief(self.rows[start:end]):
                indexes.update(range(start + 1, end))
        return indexes

    @property
    def labeled_rows(self) -> list[list[tuple[str, TableCell]]]:
        """Return the rows with each cell paired with its column's label, for narrow screens."""
        labels = [heading.label for heading in self.headings]
        return [list(zip(labels, row, strict=True)) for row in self.rows]


def _is_brief(rows: Sequence[Sequence[TableCell]]) -> bool:
    """Return whether rows take so little height that moving them to the next page leaves no gap."""
    if len(rows) > BRIEF_ROWS:
        return False
    return sum(len(cell.text) for row in rows for cell in row) <= BRIEF_TEXT


@dataclass(frozen=True, slots=True)
class Figure:
    """An SVG image with a caption. ``alt`` is the alt text for an SVG without a description.

    ``max_height_mm`` applies only in a panel or a technical document (``Document.dense``).
    """

    template: ClassVar[str] = "documents/_figure.html"

    svg: SafeString
    caption: str
    alt: str = ""
    max_height_mm: int = MAX_FIGURE_MM
    calculated: Calculated = ""
    has_values: bool = False  # in ``alt``, to which the caption refers

    @property
    def description(self) -> str:
        """Return the alt text, for output formats that cannot read it from the SVG."""
        return self.alt or ". ".join(unescape(text) for text in DESCRIPTION.findall(self.svg)[:2])

    @property
    def size(self) -> tuple[float, float] | None:
        """Return the width and the height in pixels, if the image states them."""
        match = SVG_SIZE.search(self.svg)
        return (float(match[1]), float(match[2])) if match else None

    @property
    def width_percent(self) -> int:
        """Return the share of the text width that the image takes in a technical document."""
        if not self.size:
            return 100
        width, height = self.size
        natural_share = width / FULL_WIDTH
        share_at_max_height = self.max_height_mm * width / height / TEXT_WIDTH_MM
        return math.ceil(100 * min(1, natural_share, share_at_max_height))

    @property
    def address(self) -> str:
        """Return the image as a ``data:`` URL."""
        return f"data:image/svg+xml;base64,{base64.b64encode(self.svg.encode()).decode()}"


@dataclass(frozen=True, slots=True)
class Text:
    """A paragraph or subheading, styled according to ``role``."""

    template: ClassVar[str] = "documents/_text.html"

    text: Line
    role: Literal["body", "lead", "small", "heading"] = "body"
    calculated: Calculated = ""

    @property
    def runs(self) -> tuple[tuple[str, bool], ...]:
        """Return the text as (text, is_emphasized) pairs."""
        return _paragraph_runs(self.text)


@dataclass(frozen=True, slots=True)
class Bullets:
    """A bulleted list with an introductory line. ``mark`` selects the bullet symbol."""

    template: ClassVar[str] = "documents/_bullets.html"

    lead: str
    items: tuple[str, ...]
    mark: Literal["dash", "tick", "cross", "box"] = "dash"
    calculated: Calculated = ""


@dataclass(frozen=True, slots=True)
class KeyFigures:
    template: ClassVar[str] = "documents/_key_figures.html"

    items: tuple[tuple[str, str], ...]

    @property
    def has_short_words(self) -> bool:
        return all_words_are_short(self.items)


@dataclass(frozen=True, slots=True)
class Callout:
    """A highlighted box with an optional title. A warning does not use the accent color."""

    template: ClassVar[str] = "documents/_callout.html"

    title: str
    text: Line
    is_warning: bool = False
    calculated: Calculated = ""

    @property
    def runs(self) -> tuple[tuple[str, bool], ...]:
        """Return the text as (text, is_emphasized) pairs."""
        return _paragraph_runs(self.text)


@dataclass(frozen=True, slots=True)
class Panel:
    """One titled column in a ``Panels`` block."""

    title: str
    body: tuple[Block, ...]


@dataclass(frozen=True, slots=True)
class Panels:
    """A document block with up to three titled columns side by side."""

    template: ClassVar[str] = "documents/_panels.html"

    panels: tuple[Panel, ...]


@dataclass(frozen=True, slots=True)
class Definitions:
    """A definition list of (term, description) pairs."""

    template: ClassVar[str] = "documents/_definitions.html"

    items: tuple[tuple[str, str], ...]
    calculated: Calculated = ""
    editable_terms: tuple[str, ...] = ()  # the exceptions to ``calculated``


@dataclass(frozen=True, slots=True)
class Signatures:
    """A signature block that holds each party's name and the labels of its signature lines."""

    template: ClassVar[str] = "documents/_signatures.html"

    sides: tuple[tuple[str, tuple[str, ...]], ...]


@dataclass(frozen=True, slots=True)
class StageOpening:
    """A stage's goal, needs and drawing, below a bar that names the ``stages``.

    ``number`` is this stage's position among them, starting at 1.
    """

    template: ClassVar[str] = "documents/_stage.html"
    max_marks: ClassVar[int] = 8

    goal: str
    needs: str
    stages: tuple[str, ...]
    number: int
    drawing: Figure | None = None

    @property
    def marks(self) -> list[tuple[int, str]]:
        """Return the numbers and titles of the nearest stages, as far as they fit in the bar."""
        last = min(max(self.number + self.max_marks // 2, self.max_marks), len(self.stages))
        return list(enumerate(self.stages[:last], start=1))[-self.max_marks :]


Block = (
    Table
    | Figure
    | Text
    | Bullets
    | KeyFigures
    | Callout
    | Panels
    | Definitions
    | Signatures
    | StepBlock
    | AcceptanceTable
    | StageOpening
)


@dataclass(frozen=True, slots=True)
class Column[T]:
    """A column definition: header label, relative width and a function that returns cell text.

    ``text`` returns None for a value that is not set.
    """

    label: str
    width: float
    text: Callable[[T], str | None]
    kind: Kind = "text"


@dataclass(frozen=True, slots=True)
class Section:
    """A numbered, titled section of a document, with its paragraphs, tables and other blocks.

    With ``starts_page``, it begins on a new page even in a document whose sections run on.
    ``part`` names the part of a build plan that it belongs to, which replaces the printed number.
    """

    number: str
    title: str
    body: tuple[Block, ...] = ()
    starts_page: bool = False
    part: str = ""
    is_whole: bool = False  # kept on one page
    is_in_header: bool = False  # named at the top of each of its pages
    key: str = ""  # identifies a chapter of a proposal, whose title varies

    @property
    def page_header(self) -> str:
        return f"{self.part} · {self.title}" if self.is_in_header else self.part

    @property
    def anchor(self) -> str:
        """Return the HTML ID that links use to refer to this section."""
        return f"section-{self.number}"


def table[T](
    caption: str,
    things: Iterable[T],
    columns: tuple[Column[T], ...],
    *,
    empty: str = "",
    note: str = "",
) -> Table:
    """Build a table with one row for each object in ``things``.

    The column widths are scaled to total 100%. ``empty`` is the text to print if there are no rows,
    and ``note`` is printed with the table only if there are rows.
    """
    widths = column_percentages([column.width for column in columns])
    headings = tuple(
        Heading(column.label, width, column.kind)
        for column, width in zip(columns, widths, strict=True)
    )
    rows = tuple(
        tuple(make_cell(column.text(thing), column.kind) for column in columns) for thing in things
    )
    return Table(caption, headings, rows, empty, note if rows else "")


def make_trimmed_table(headings: Sequence[Heading], rows: Iterable[Sequence[TableCell]]) -> Table:
    """Build a table without a caption, dropping columns that are completely empty.

    The remaining columns take up the freed width, and their empty cells show a dash.
    """
    lines = tuple(rows)
    used_columns = [
        index for index in range(len(headings)) if any(line[index].text.strip() for line in lines)
    ] or [0]
    widths = column_percentages([headings[index].width for index in used_columns])
    used_headings = tuple(
        replace(headings[index], width=width)
        for index, width in zip(used_columns, widths, strict=True)
    )
    trimmed_rows = [tuple(_with_dash(line[index]) for index in used_columns) for line in lines]
    return Table("", used_headings, tuple(trimmed_rows))


def _with_dash(cell: TableCell) -> TableCell:
    return cell if cell.text.strip() or cell.kind == "check" else replace(cell, text=DASH)


def column_percentages(widths: Sequence[float]) -> list[int]:
    """Convert relative column widths to integer percentages that total 100.

    A higher total would make the table wider than the page. Percentages are rounded down, and the
    leftover points go to the columns that lost the most by rounding. Each column gets at least 1%.
    """
    total = sum(widths)
    exact = [100 * width / total for width in widths]
    shares = [max(1, int(share)) for share in exact]
    by_remainder = sorted(range(len(exact)), key=lambda index: shares[index] - exact[index])
    for index in by_remainder[: max(0, 100 - sum(shares))]:
        shares[index] += 1
    return shares


def make_cell(text: str | None, kind: Kind = "text") -> TableCell:
    """Create a table cell, marking it as not set if the text is None or ``UNDECIDED``."""
    if text is None or text == UNDECIDED:
        return TableCell(UNDECIDED, "number" if kind == "number" else "text", is_open=True)
    return TableCell("", "blank") if text == BLANK else TableCell(text, kind)


def comma_list(names: Iterable[str], none: str | None = None) -> str | None:
    """Join names with commas, or return ``none`` if there are no names."""
    return ", ".join(names) or none

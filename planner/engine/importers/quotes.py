"""Reads the cells of a distributor's quote, and the rows that have an amount."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.engine.core.text.amounts import decimal_separator, possible_values
from planner.engine.core.text.formatting import TIMES
from planner.engine.core.text.money import MAX_CENTS, without_currency

MAX_ROWS = 500
MAX_COLUMNS = 50
MAX_AMOUNT_CHARACTERS = 40

QUANTITY_HEADER = re.compile(
    r"qty|quant|qt[e\u00e9]|menge|anz\b|anzahl|aantal|antal|cantidad|\bunits\b|\bpcs\b",
    re.IGNORECASE,
)
# A number with any short sign or unit, such as "R 8 410,50", "(500.00)" or "2 sockets".
_NUMBER = re.compile(
    r"(?P<before>[^\d.,]{0,4})(?P<figures>\d[\d.,'\u2019\s]*?)\s*(?:[^\d\s%.,][^\d%]{0,7})?"
)
_MINUS_BEFORE = re.compile(r"[-(\u2013\u2014\u2212]")
_MINUS_AFTER = re.compile(r"\d\s*(?:[-\u2212]|CR)$")
# A product can start like a footer, as "Total Care" does. A footer's label has only these words.
_FOOTER_WORDS = re.compile(
    r"\w*(?:totals?|totaal|summe)|sub|grand|quote|order|net|gross|ex|ex[ck]l|in[ck]l?|sales"
    r"|estimated|amount|vat|gst|tax|tva|btw|mwst|ust|zzgl|ht|ttc",
    re.IGNORECASE,
)
_FOOTER = re.compile(
    r"(\w+ |sub-?|zwischen|gesamt|netto)?(totals?|totaal|summe|vat|gst|tax|tva|btw|mwst|ust)\b",
    re.IGNORECASE,
)
_TOTAL_WORD = re.compile(r"(?:totals?|totaal|summe)\b", re.IGNORECASE)
_OPTION_HEADING = re.compile(r"(?:option|alternative|variante?)(?:\W+\w{1,3}\b|$)", re.IGNORECASE)
# A price can be for many pieces. In the electrical trade, C is a hundred and M a thousand.
PIECES = {"10": 10, "100": 100, "C": 100, "1000": 1000, "M": 1000}
PRICE_UNITS = (1, 10, 25, 50, 100, 500, 1000)
_PER_PIECES = re.compile(r"(?:/|\b(?i:per|je|pro|par))\s*(10{1,3}|C|M)\)?$")
_PRICE_UNIT_HEADER = re.compile(
    r"unit|per|pe|uom|u/m|pric(?:e|ing) ?(?:unit|per|basis)|(?:preis)?einheit", re.IGNORECASE
)


class Columns(NamedTuple):
    """The indexes of the columns to read. None means that there is none, or that it is unclear."""

    name: int | None = None
    quantity: int | None = None
    unit: int | None = None
    total: int | None = None

    @property
    def costs(self) -> list[int]:
        return [column for column in (self.unit, self.total) if column is not None]


@dataclass(frozen=True, slots=True)
class SheetDetails:
    """What a workbook says about a quote beyond its cells.

    ``other_sheets`` have prices too, and ``format_texts`` are those of the ``Sheet``.
    """

    name: str = ""
    other_sheets: tuple[str, ...] = ()
    hidden_rows: frozenset[int] = frozenset()
    format_texts: tuple[tuple[int, str], ...] = ()


PASTED = SheetDetails()


@dataclass(slots=True)
class QuoteRow:
    """A row with an amount. One without a ``quantity`` is a total, a tax or a charge.

    ``parts`` names the rows below it that have no amount. ``is_consistent`` is false if its line
    total is not its quantity times its unit cost. The first item, and the first after a total, a
    tax or an option's heading, ``starts_section``. An item does not count if it ``is_left_out``,
    as the ``components`` of a bundle do not.
    """

    index: int
    name: str
    quantity: float | None
    cents: int
    is_consistent: bool = True
    unit_cents: int | None = None
    is_total: bool = False
    is_hidden: bool = False
    is_left_out: bool = False
    starts_section: bool = False
    section: int = 0
    parts: list[str] = field(default_factory=list)
    components: list[QuoteRow] = field(default_factory=list)
    unread: str = ""  # a cost that is not an amount
    remark: str = ""  # a word in place of the line total

    @property
    def has_unit_cost(self) -> bool:
        return self.unit_cents is not None

    @property
    def is_item(self) -> bool:
        return bool(self.quantity) and not self.is_left_out

    @property
    def is_charge(self) -> bool:
        """Return whether this is an amount such as freight or a discount, without a quantity."""
        return not (self.quantity or self.is_total or _FOOTER.match(self.name))

    @property
    def names(self) -> list[str]:
        """Return the names of everything that this row's amount pays for."""
        return [self.name, *self.parts, *(name for row in self.components for name in row.names)]

    @property
    def has_total_word(self) -> bool:
        return _TOTAL_WORD.search(self.name) is not None


class Quote:
    """The ``cells`` of a quote and their ``numbers``. The ``body`` follows the ``headers``."""

    def __init__(self, rows: Sequence[Sequence[str]], sheet: SheetDetails = PASTED) -> None:
        """Raise ``ValueError`` with a message for the user if there is nothing to review."""
        self.width = max(map(len, rows), default=0)
        if len(rows) > MAX_ROWS or self.width > MAX_COLUMNS:
            raise ValueError(
                f"A quote can have up to {MAX_ROWS} rows and {MAX_COLUMNS} columns. Import a "
                "larger one in parts."
            )
        self.sheet = sheet
        self.cells = [[*row, *[""] * (self.width - len(row))] for row in rows]
        self.numbers = _read_numbers(self.cells)
        header_index = self._find_header_row()
        self.headers = self.cells[header_index] if header_index >= 0 else [""] * self.width
        self.body = range(header_index + 1, len(rows))
        self.price_unit_column = next(filter(self._has_price_units, range(self.width)), None)

    def _find_header_row(self) -> int:
        """Return the row that names a quantity, or else the one above the first item, or -1."""
        counts = [sum(number is not None for number in row) for row in self.numbers]
        first_item = next((index for index, count in enumerate(counts) if count > 1), None)
        if first_item is None:
            raise ValueError(
                "No row has both a quantity and a price. Copy the cells from a spreadsheet, or "
                "select the distributor's Excel or .csv file."
            )
        for index, row in enumerate(self.cells):
            has_headers = counts[index] < 2 and sum(map(bool, row)) > 2
            if has_headers and any(map(QUANTITY_HEADER.search, row)):
                return index
        for index in range(first_item - 1, -1, -1):  # Skip any section heading under the header.
            if (texts := sum(map(bool, self.cells[index]))) > 1:
                return index if texts > 2 else first_item - 1
        return first_item - 1

    def _has_price_units(self, column: int) -> bool:
        """Return whether a column may say for how many pieces each price is."""
        values = [value for row in self.body if (value := self.numbers[row][column])]
        is_headed = _PRICE_UNIT_HEADER.fullmatch(self.headers[column]) is not None
        return is_headed and sum(value in PRICE_UNITS for value in values) * 2 >= len(values)

    def pieces_per_price(self, index: int, columns: Columns) -> int:
        """Return for how many pieces the price in a row seems to be."""
        if columns.unit is None:
            return 1
        for text in (self.cells[index][columns.unit], self.headers[columns.unit]):
            if match := _PER_PIECES.search(text):
                return PIECES[match[1]]
        column = self.price_unit_column
        if column is None or column in (columns.quantity, *columns.costs):
            return 1
        text = self.cells[index][column]
        is_coded = any(self.cells[row][column] in ("C", "E") for row in self.body)  # or M is meters
        if match := _PER_PIECES.search(f"/{text}" if is_coded else text):
            return PIECES[match[1]]
        value = self.numbers[index][column]
        return int(value) if value and value in PRICE_UNITS else 1

    def percent(self, index: int, column: int) -> float | None:
        text = self.cells[index][column]
        return _number(_figures(text.removesuffix("%").strip()), "") if text.endswith("%") else None

    def rows(self, columns: Columns, *, per_pieces: bool = False) -> list[QuoteRow]:
        """Return the rows with an amount. The others become parts of the row above them.

        If ``per_pieces``, a price without a line total is for its ``pieces_per_price``.
        """
        rows: list[QuoteRow] = []
        is_after_heading = False
        for index in self.body:
            row = self._read_row(index, columns, per_pieces=per_pieces)
            if row.cents or (row.unread and not row.is_hidden):
                row.starts_section, is_after_heading = is_after_heading, False
                rows.append(row)
            elif not row.quantity and _OPTION_HEADING.match(row.name):
                is_after_heading = True
            elif rows and row.name and not row.is_hidden:
                rows[-1].parts.append(self._describe_unpriced(row, columns))
        return rows

    def _read_row(self, index: int, columns: Columns, *, per_pieces: bool) -> QuoteRow:
        """Read a row's amount from its line total, or else from its unit cost."""
        numbers = self.numbers[index]
        _, quantity, unit, total = (
            None if column is None else numbers[column] for column in columns
        )
        name = self._name(index, columns.name)
        pieces = self.pieces_per_price(index, columns)
        is_consistent = not (quantity and unit and total) or multiplies(
            quantity, unit, total, pieces
        )
        has_only_footer_words = all(map(_FOOTER_WORDS.fullmatch, re.findall(r"[^\W\d]+", name)))
        may_be_product = is_consistent and (unit or _TOTAL_WORD.search(name))
        looks_like_item = may_be_product and not has_only_footer_words
        if _FOOTER.match(name) and not looks_like_item:
            quantity, is_consistent = None, True
        if unit and quantity and per_pieces:
            unit /= pieces
        amount = total if total is not None else (unit or 0) * (quantity or 1)
        if quantity == 0 or abs(amount) * 100 > MAX_CENTS:
            amount = 0
        row = QuoteRow(index, name, quantity, round(amount * 100), is_consistent)
        row.unit_cents = round(unit * 100) if quantity and unit else None
        row.is_total = not quantity and row.has_total_word
        row.is_hidden = index in self.sheet.hidden_rows
        if quantity and unit and total is None and columns.total is not None:
            text = self.cells[index][columns.total]
            row.remark = text if any(map(str.isalpha, text)) else ""
        if quantity and unit is None and total is None:
            texts = (self.cells[index][column] for column in columns.costs)
            row.unread = next((text for text in texts if re.search(r"\d", text)), "")
        return row

    def _name(self, index: int, column: int | None) -> str:
        """Return a row's description, or else its longest text, such as the label of a total."""
        name = "" if column is None else self.cells[index][column]
        if not name:
            cells = zip(self.cells[index], self.numbers[index], strict=True)
            name = max((text for text, number in cells if number is None), key=len, default="")
        return " ".join(name.split())

    def _describe_unpriced(self, row: QuoteRow, columns: Columns) -> str:
        """Name a row without an amount, with any word in its place, such as "Included"."""
        if columns.unit is None or self.numbers[row.index][columns.unit] is not None:
            return _describe(row)
        word = self.cells[row.index][columns.unit]
        return f"{_describe(row)} ({word})" if word and word != row.name else _describe(row)


def multiplies(quantity: float, unit: float, total: float, pieces: int = 1) -> bool:
    """Allow for a unit cost that was rounded to cents for printing, or is for several pieces."""
    counts = (quantity, quantity / pieces)
    return any(abs(count * unit - total) <= 0.005 * abs(count) + 0.005 for count in counts)


def _describe(row: QuoteRow) -> str:
    return f"{row.quantity:g} {TIMES} {row.name}" if row.quantity else row.name


def _read_numbers(cells: Sequence[Sequence[str]]) -> list[list[float | None]]:
    """Read each column with its own decimal sign, or else with that of the whole quote."""
    figures = [[_figures(text) for text in row] for row in cells]
    usual_sign = decimal_separator({text for row in figures for text in row})
    signs = [decimal_separator(set(column)) or usual_sign for column in zip(*figures, strict=True)]
    return [list(map(_number, row, signs, strict=False)) for row in figures]


def _figures(text: str) -> str:
    """Return a cell's number without its currency or unit, or "" if the cell is not a number."""
    if not text or len(text) > MAX_AMOUNT_CHARACTERS:
        return ""
    text = without_currency(_PER_PIECES.sub("", text))
    match = _NUMBER.fullmatch(text)
    if match is None or re.search(r"\w-", match["before"]):  # such as the part number "SRV-1"
        return ""
    is_negative = _MINUS_BEFORE.search(match["before"]) or _MINUS_AFTER.search(text)
    return f"-{match['figures']}" if is_negative else match["figures"]


def _number(figures: str, decimal_sign: str) -> float | None:
    values = possible_values(figures.removeprefix("-"), decimal_sign) if figures else ()
    if not values:
        return None
    return -values[0] if figures.startswith("-") else values[0]

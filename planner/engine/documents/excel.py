"""Exports a proposal's prices as an Excel workbook with live formulas."""

import datetime
import io
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from xlsxwriter import Workbook
from xlsxwriter.utility import xl_rowcol_to_cell
from xlsxwriter.worksheet import Worksheet

from planner.engine.importers.table_export import write_text
from planner.engine.offers.prices import IN_TOTAL, PriceLine, known_sum
from planner.engine.offers.schema import Group
from planner.engine.schema.fields import printable_text

BASE_STYLE = {"font_name": "Calibri", "font_size": 11}
EDITABLE_STYLE = {"bg_color": "#ecf2f2"}
ITEM_WIDTH, AMOUNT_WIDTH = 58, 15
WIDTHS = (14, ITEM_WIDTH, 14, AMOUNT_WIDTH)  # group, item, unit and all further columns
MAX_HEADER = 60  # characters per side, because Excel allows 255 for a whole print header
PRICE_COLUMN = 3  # column of the unit price
LINE_HEIGHT, MAX_HEIGHT = 18, 409  # points, the maximum in Excel


@dataclass(frozen=True, slots=True)
class Discount:
    """A discount in percent, with its amount in cents for each option."""

    label: str
    percent: float
    cents: tuple[int | None, ...]
    group: Group | None = None  # None stands for all groups
    fixed_cents: int | None = None  # instead of the percentage


@dataclass(frozen=True, slots=True)
class Tax:
    """A tax's row in a price sheet: its label, the rate, and the tax in cents per option.

    An option is one of the alternative designs in the proposal. Its tax is None while its total is
    incomplete.
    """

    label: str
    percent: float
    cents: tuple[int | None, ...]
    groups: tuple[Group, ...] = ()  # those that are taxed, unless the whole total is


@dataclass(frozen=True, slots=True)
class CostSheet:
    """Data for the sheet that compares the cost of the current platform with that of migrating.

    Each of the ``lines`` is (name, amounts in cents, source of the figures), and ``headers`` has
    the column headers in the same order. The amounts come in pairs: the cost of staying, then the
    cost of migrating. ``saved`` is the label of the row that shows the difference within each pair.
    """

    title: str
    headers: tuple[str, ...]
    lines: tuple[tuple[str, tuple[int | None, ...], str], ...]
    total: str
    saved: str


@dataclass(frozen=True, slots=True)
class PriceSheet:
    """All data and display text for the Excel workbook with a proposal's prices.

    ``keys`` identifies the proposal's options (the alternative designs), and ``totals`` holds each
    option's total in cents. ``headers`` are the column headers for group, item, unit and price,
    followed by those for the options' quantities and totals. Price lines that are excluded from the
    total appear below it under the heading ``extras``. ``open`` is the text shown in place of a
    missing amount, and ``notes`` explain why amounts are missing.
    """

    title: str
    about: str
    author: str
    made_on: str
    headers: tuple[str, ...]
    keys: tuple[str, ...]
    groups: Mapping[Group, str]
    monthly: str
    lines: tuple[tuple[str, PriceLine], ...]
    total: str
    totals: tuple[int | None, ...]
    taxes: tuple[Tax, ...]
    gross_total: str
    extras: str
    open: str
    notes: tuple[str, ...] = ()
    costs: CostSheet | None = None
    discount: Discount | None = None
    decimals: int = 2  # to which the formulas round


def workbook(prices: PriceSheet) -> bytes:
    """Return the price workbook, in which totals recalculate when a price or quantity changes."""
    data = io.BytesIO()
    with Workbook(data, {"in_memory": True}) as book:
        book.set_properties(
            {
                "title": printable_text(prices.about),
                "author": printable_text(prices.author),
                "created": datetime.datetime.fromisoformat(prices.made_on),
            }
        )
        sheet = _Sheet(book, prices)
        sheet.write()
        if prices.costs:
            _write_costs(book, prices.costs, sheet.formats, prices.open)
        for worksheet in book.worksheets():
            is_prices = worksheet.name == prices.title
            title = prices.about if is_prices else f"{prices.about}: {worksheet.name}"
            worksheet.set_header(f"&L{_header_text(title)}&R{_header_text(prices.author)}")
            worksheet.set_footer("&RPage &P of &N")
    return data.getvalue()


def _header_text(text: str) -> str:
    """Shorten a text to fit a print header, and escape the character that starts a header code."""
    return " ".join(printable_text(text).split())[:MAX_HEADER].replace("&", "&&")


def _write_costs(
    book: Workbook, costs: CostSheet, formats: Mapping[str, Any], missing_text: str
) -> None:
    """Add the cost comparison worksheet, with formulas for its totals and savings.

    ``missing_text`` is the text to show in place of a missing amount.
    """
    sheet = book.add_worksheet(costs.title)
    source_column = len(costs.headers) - 1
    for column, header in enumerate(costs.headers):
        is_amount = 0 < column < source_column
        write_text(sheet, 0, column, header, formats["head_right" if is_amount else "head"])
    for row, (name, cents, source) in enumerate(costs.lines, start=1):
        write_text(sheet, row, 0, name, formats["text"])
        write_text(sheet, row, source_column, source, formats["source"])
        sheet.set_row(row, _row_height(max(name, source, key=len)))
        for column, amount in enumerate(cents, start=1):
            if amount is None:
                write_text(sheet, row, column, missing_text, formats["typed_money"])
            else:
                sheet.write_number(row, column, amount / 100, formats["typed_money"])
    _write_cost_totals(sheet, costs, formats, missing_text)

    sheet.set_column(0, 0, ITEM_WIDTH)
    sheet.set_column(1, source_column - 1, AMOUNT_WIDTH)
    sheet.set_column(source_column, source_column, ITEM_WIDTH)
    sheet.freeze_panes(1, 1)
    sheet.set_landscape()
    sheet.set_paper(9)  # A4
    sheet.fit_to_pages(1, 0)


def _write_cost_totals(
    sheet: Worksheet, costs: CostSheet, formats: Mapping[str, Any], missing_text: str
) -> None:
    """Write each column's total, and the savings below each total cost of migrating."""
    total_row = len(costs.lines) + 1
    savings_row = total_row + 1
    write_text(sheet, total_row, 0, costs.total, formats["total"])
    write_text(sheet, savings_row, 0, costs.saved, formats["strong"])
    amount_columns = range(1, len(costs.headers) - 1)
    total_by_column = {}
    for column in amount_columns:
        total = _sum(cents[column - 1] for _, cents, _ in costs.lines)
        total_by_column[column] = total
        cells = f"{xl_rowcol_to_cell(1, column)}:{xl_rowcol_to_cell(total_row - 1, column)}"
        formula = f'=IF(COUNTIF({cells},"{missing_text}"),"{missing_text}",SUM({cells}))'
        cached_value = missing_text if total is None else total
        sheet.write_formula(total_row, column, formula, formats["total"], cached_value)

    # The columns alternate between the cost of staying and the cost of migrating.
    for move_column in amount_columns[1::2]:
        stay_column = move_column - 1
        stay_cost = total_by_column[stay_column]
        move_cost = total_by_column[move_column]
        savings = missing_text if stay_cost is None or move_cost is None else stay_cost - move_cost
        stay_cell = xl_rowcol_to_cell(total_row, stay_column)
        move_cell = xl_rowcol_to_cell(total_row, move_column)
        formula = f'=IF(COUNT({stay_cell}:{move_cell})=2,{stay_cell}-{move_cell},"{missing_text}")'
        sheet.write_formula(savings_row, move_column, formula, formats["strong"], savings)


def _sum(cents: Iterable[int | None]) -> float | None:
    """Sum amounts in cents and convert to currency units, or return None if any is missing."""
    amounts = [*cents]
    known_amounts = [amount for amount in amounts if amount is not None]
    return sum(known_amounts) / 100 if len(known_amounts) == len(amounts) else None


def _row_height(name: str) -> float:
    """Return the row height in points for text that may wrap onto several lines."""
    lines = sum(1 + len(line) // ITEM_WIDTH for line in name.split("\n"))
    return min(MAX_HEIGHT, LINE_HEIGHT * lines)


class _Sheet:
    def __init__(self, book: Workbook, prices: PriceSheet) -> None:
        self.prices = prices
        self.sheet = book.add_worksheet(prices.title)
        self.first_total_column = PRICE_COLUMN + 1 + len(prices.keys)
        money = {"num_format": "#,##0.00"}
        styles: dict[str, dict[str, Any]] = {
            "head": {"bold": True, "bottom": 1, "valign": "vcenter"},
            "head_right": {"bold": True, "bottom": 1, "valign": "vcenter", "align": "right"},
            "text": {"text_wrap": True, "valign": "vcenter"},
            "typed": {**EDITABLE_STYLE, "valign": "vcenter"},
            "typed_money": {**EDITABLE_STYLE, **money, "valign": "vcenter"},
            "source": {"text_wrap": True, "valign": "vcenter", "indent": 1},
            "money": {**money, "valign": "vcenter"},
            "strong": {"bold": True, **money},
            "total": {"bold": True, "top": 1, **money},
        }
        self.formats = {
            name: book.add_format({**BASE_STYLE, **style}) for name, style in styles.items()
        }

    def write(self) -> None:
        prices = self.prices
        for column, header in enumerate(prices.headers):
            cell_format = self.formats["head" if column < PRICE_COLUMN else "head_right"]
            write_text(self.sheet, 0, column, header, cell_format)
        self.sheet.set_row(0, 2 * LINE_HEIGHT)
        row = self._write_lines(
            1, ((name, line) for name, line in prices.lines if not line.is_extra)
        )
        row = self._write_discount(row)
        row = self._write_total(row)
        row = self._write_tax(row)
        for note in prices.notes:
            row += 1
            write_text(self.sheet, row, 1, note, self.formats["text"])
            self.sheet.set_row(row, _row_height(printable_text(note)))
        extras = [(name, line) for name, line in prices.lines if line.is_extra]
        if extras:
            write_text(self.sheet, row + 1, 1, prices.extras, self.formats["strong"])
            self._write_lines(row + 2, extras)
        for column in range(len(prices.headers)):
            self.sheet.set_column(column, column, WIDTHS[min(column, PRICE_COLUMN)])
        self.sheet.freeze_panes(1, 2)
        self.sheet.set_landscape()
        self.sheet.set_paper(9)  # A4
        self.sheet.fit_to_pages(1, 0)
        self.sheet.repeat_rows(0)

    def _write_lines(self, row: int, lines: Iterable[tuple[str, PriceLine]]) -> int:
        """Write price lines starting at ``row``, and return the next free row."""
        for name, line in lines:
            is_monthly = line.period == "month"
            group = self.prices.monthly if is_monthly else self.prices.groups[line.group]
            for column, text in enumerate((group, name, line.unit)):
                write_text(self.sheet, row, column, text, self.formats["text"])
            self.sheet.set_row(row, _row_height(printable_text(name)))
            if line.unit_price_cents is None:
                write_text(
                    self.sheet, row, PRICE_COLUMN, self.prices.open, self.formats["typed_money"]
                )
            else:
                price = line.unit_price_cents / 100
                self.sheet.write_number(row, PRICE_COLUMN, price, self.formats["typed_money"])
            for option_index, key in enumerate(self.prices.keys):
                column = PRICE_COLUMN + 1 + option_index
                self.sheet.write_number(row, column, line.quantity(key), self.formats["typed"])
                price_cell = xl_rowcol_to_cell(row, PRICE_COLUMN)
                count = xl_rowcol_to_cell(row, column)
                formula = f"ROUND({price_cell}*{count},{self.prices.decimals})"
                if line.unit_price_cents is None:
                    # A quantity of 0 needs no price. Excel's N() turns the text in its cell into 0.
                    can_calculate = f"OR(ISNUMBER({price_cell}),{count}=0)"
                    product = f"ROUND(N({price_cell})*{count},{self.prices.decimals})"
                    formula = f"IF({can_calculate},{product},{self.quoted_missing_text})"
                self._write_formula(row, option_index, f"={formula}", line.cents(key), "money")
            row += 1
        return row

    def _write_discount(self, row: int) -> int:
        """Write the discount on the lines above ``row``, if any, and return the next free row."""
        discount = self.prices.discount
        has_lines = row > 1
        if discount is None or not has_lines:
            return row
        write_text(self.sheet, row, 1, discount.label, self.formats["text"])
        for option_index, cents in enumerate(discount.cents):
            cells = f"{self._cell(1, option_index)}:{self._cell(row - 1, option_index)}"
            subtotal = f"SUM({cells})"
            if discount.group:
                subtotal = self._sum_of([discount.group], row, option_index)
            formula = f"-ROUND({subtotal}*{discount.percent!r}/100,{self.prices.decimals})"
            if discount.fixed_cents:
                formula = f"-MIN({subtotal},{discount.fixed_cents / 100!r})"
            if cents is None:
                formula = self._if_none_missing(cells, formula)
            deduction = None if cents is None else -cents
            self._write_formula(row, option_index, f"={formula}", deduction, "money")
        return row + 1

    def _write_total(self, row: int) -> int:
        """Write the total of the lines above ``row``, and return the next free row."""
        self._write_total_label(row, self.prices.total)
        for option_index, cents in enumerate(self.prices.totals):
            cells = f"{self._cell(1, option_index)}:{self._cell(row - 1, option_index)}"
            formula = f"SUM({cells})" if row > 1 else "0"
            if cents is None:
                formula = self._if_none_missing(cells, formula)
            self._write_formula(row, option_index, f"={formula}", cents, "total")
        return row + 1

    def _write_tax(self, row: int) -> int:
        """Write each tax and the gross total below the net total, and return the next free row."""
        taxes = self.prices.taxes
        if not taxes:
            return row
        net_row = row - 1
        gross_row = row + len(taxes)
        for tax_row, tax in enumerate(taxes, start=row):
            write_text(self.sheet, tax_row, 1, tax.label, self.formats["text"])
            for option_index, cents in enumerate(tax.cents):
                basis = net_cell = self._cell(net_row, option_index)
                if tax.groups and net_row > 1:
                    basis = self._discounted_sum_of(tax.groups, net_row, option_index)
                formula = f"ROUND({basis}*{tax.percent!r}/100,{self.prices.decimals})"
                if cents is None:
                    formula = self._if_number(net_cell, formula)
                self._write_formula(tax_row, option_index, f"={formula}", cents, "money")
        self._write_total_label(gross_row, self.prices.gross_total)
        for option_index, net_cents in enumerate(self.prices.totals):
            cells = [self._cell(summed, option_index) for summed in range(net_row, gross_row)]
            gross_cents = known_sum((net_cents, *(tax.cents[option_index] for tax in taxes)))
            formula = "+".join(cells)
            if gross_cents is None:
                formula = self._if_number(cells[0], formula)
            self._write_formula(gross_row, option_index, f"={formula}", gross_cents, "total")
        return gross_row + 1

    def _sum_of(self, groups: Iterable[Group], row: int, option_index: int) -> str:
        """Return the formula for the lines of some price groups above ``row``."""
        cells = f"{self._cell(1, option_index)}:{self._cell(row - 1, option_index)}"
        titles = (self.prices.groups[group] for group in groups)
        return "+".join(f'SUMIF(A2:A{row},"{title}",{cells})' for title in titles)

    def _discounted_sum_of(self, groups: tuple[Group, ...], row: int, option_index: int) -> str:
        formula = self._sum_of(groups, row, option_index)
        discount = self.prices.discount
        if discount and (reduced := [group for group in groups if discount.group in (None, group)]):
            subtotal = self._sum_of(reduced, row, option_index)
            share = f"{discount.percent!r}/100"
            if discount.fixed_cents:
                all_reduced = (discount.group,) if discount.group else IN_TOTAL
                basis = self._sum_of(all_reduced, row, option_index)
                deducted = discount.fixed_cents / 100
                share = f"{deducted!r}/MAX({deducted!r},{basis})"
            formula += f"-ROUND(({subtotal})*{share},{self.prices.decimals})"
        return f"({formula})"

    @property
    def quoted_missing_text(self) -> str:
        """Return the text for a missing amount, quoted for use in a formula."""
        return f'"{self.prices.open}"'

    def _if_number(self, cell: str, formula: str) -> str:
        """Make a formula give the text for a missing amount unless ``cell`` holds a number."""
        return f"IF(ISNUMBER({cell}),{formula},{self.quoted_missing_text})"

    def _if_none_missing(self, cells: str, formula: str) -> str:
        """Make a formula give the text for a missing amount if any of ``cells`` holds that text."""
        missing = self.quoted_missing_text
        return f"IF(COUNTIF({cells},{missing}),{missing},{formula})"

    def _write_total_label(self, row: int, text: str) -> None:
        for column in range(len(self.prices.headers)):
            self.sheet.write_blank(row, column, None, self.formats["total"])
        write_text(self.sheet, row, 1, text, self.formats["total"])

    def _cell(self, row: int, option: int) -> str:
        return xl_rowcol_to_cell(row, self.first_total_column + option)

    def _write_formula(
        self, row: int, option: int, formula: str, cents: int | None, format_name: str
    ) -> None:
        """Write a formula into ``row``, in the column of the proposal option at index ``option``.

        ``cents`` is stored as the cached result, because file previews and phone apps do not
        calculate formulas. If it is None, the text for a missing amount is stored.
        """
        result = self.prices.open if cents is None else cents / 100
        self.sheet.write_formula(
            row, self.first_total_column + option, formula, self.formats[format_name], result
        )

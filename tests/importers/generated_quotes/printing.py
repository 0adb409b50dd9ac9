"""Prints the contents of a quote in a random layout, as the sheets of a workbook."""

import random
from dataclasses import dataclass, field

from planner.engine.importers.vms.workbook import Sheet
from tests.importers.generated_quotes import currencies, layouts
from tests.importers.generated_quotes.contents import Contents, Item, Seller
from tests.importers.generated_quotes.layouts import pick

QUOTE_SHEET = "Quote"
TAX_RATE = 0.19
SEPARATORS = [",.", ",.", ".,", " ,", "'."]  # for thousands and for decimals
LETTERHEAD = ["Northwind Distribution", "Quote no.|Q-20417", "Date|2026-03-02|Valid for|30 days"]


@dataclass
class Row:
    """A printed row. Its ``kind`` is "item", "total", "freight", "tax" or "text".

    Freight with a quantity looks like any item, so the user ignores it without being asked.
    """

    cells: list[str]
    kind: str = "text"
    item: Item | None = None
    is_ignored: bool = False

    @property
    def is_hidden(self):
        return bool(self.item and self.item.is_hidden)


@dataclass
class GeneratedQuote:
    """A workbook and the truth about it. ``traits`` name what makes it hard to read."""

    contents: Contents
    proposal_currency: str
    is_foreign: bool
    keys: list[str]
    rows: list[Row]
    sheets: list[Sheet] = field(default_factory=list)
    cell_format: str | None = None
    traits: set[str] = field(default_factory=set)

    @property
    def hints_at_other_currency(self):
        """Return whether another currency appears where it need not be that of the amounts."""
        hints = {f"currency in {place}" for place in currencies.HINTS}
        is_hinted = self.is_foreign and bool(hints & self.traits)
        return is_hinted or "note on another currency" in self.traits

    @property
    def is_complete(self):
        """Return whether the quote is for one option, and has unit costs, amounts and a total."""
        return {"unit", "total"} <= set(self.keys) and not {"options", "no total"} & self.traits

    def __str__(self):
        lines = [f"The proposal is in {self.proposal_currency}. {sorted(self.traits)}"]
        for row in self.rows:
            lines.append("|".join(row.cells) + " (hidden)" * row.is_hidden)
        return "\n".join(lines)


def generate_quote(seed):
    return Printer(random.Random(seed)).print_quote()  # noqa: S311


class Printer:
    """Makes the choices that hold for a whole quote, and then prints it row by row."""

    def __init__(self, rng):
        self.rng = rng
        self.rows, self.traits = [], set()
        self.language = rng.choice(layouts.LANGUAGES)
        self.currency, self.other_currency = rng.sample(currencies.CURRENCIES, 2)
        self.currency_place = rng.choice([*currencies.STATEMENTS, *currencies.HINTS, "", "", ""])
        self.currency_text = rng.choice([self.currency.code, rng.choice(self.currency.words)])
        self.is_foreign = bool(self.currency_place) and rng.random() < 0.2
        has_format = self.currency_place == "format"
        self.amount_pattern = "{}"
        if self.currency_place == "amounts":
            self.amount_pattern = rng.choice(self.currency.amounts)
        self.separators = "" if has_format or rng.random() < 0.2 else rng.choice(SEPARATORS)
        self.discount_style = rng.choice(["percent", "percent", "number", "amount"])
        self.total_quantity = rng.choice(["", "", "", "sum", "sum", "one"])
        self.headers = layouts.choose_headers(rng, self.language, may_shuffle=not has_format)
        self.price_units, self.price_suffixes = {}, {}
        self.discount_by_item_id = {}

        # The workbook helper applies a format only to whole numbers.
        has_round_prices = has_format or rng.random() < 0.3
        has_small_parts = "unit" in self.headers and rng.random() < 0.15
        seller = Seller(rng, has_round_prices=has_round_prices, has_small_parts=has_small_parts)
        self.contents = seller.contents()
        if rng.random() < 0.2:
            seller.hide_rows(self.contents)
            self.traits.add("hidden rows")

    def print_quote(self):
        self._complete_headers()
        if self.rng.random() < 0.4:
            self._add_text("\n".join(LETTERHEAD))
        remark, is_remark_above = self._currency_remark(), self.rng.random() < 0.6
        if is_remark_above:
            self._add_text(remark)
        self._add(self.headers)
        self._add_sections()
        if not is_remark_above:
            self._add_text(remark)
        proposal_currency = self.other_currency if self.is_foreign else self.currency
        quote = GeneratedQuote(
            self.contents, proposal_currency.code, self.is_foreign, list(self.headers), self.rows
        )
        quote.sheets = self._sheets()
        quote.cell_format = self.currency.cell_format if self.currency_place == "format" else None
        quote.traits = self.traits | self._other_traits()
        return quote

    def _other_traits(self):
        is_present = {
            f"currency in {self.currency_place}": bool(self.currency_place),
            "foreign": self.is_foreign,
            "options": self.contents.has_options,
            "net column": "list" in self.headers,
            "bundle": any(item.is_component for item in self.contents.items),
        }
        return {trait for trait in is_present if is_present[trait]}

    def _complete_headers(self):
        rng = self.rng
        if any(item.pieces > 1 for item in self.contents.items):
            self.traits.add("price per hundred")
            if rng.random() < 0.7 or self.currency_place == "format":
                self.headers["price unit"], self.price_units = rng.choice(layouts.PRICE_UNITS)
            else:
                self.price_suffixes = rng.choice(layouts.PRICE_SUFFIXES)
        if self.currency_place == "currency column":
            self.headers["currency"] = pick(rng, "Currency|Curr.|Ccy")
        if self.currency_place == "header":
            pattern = pick(rng, "{} ({})|{} {}|{} in {}")
            for key in self.headers.keys() & {"unit", "total", "list", "list total"}:
                self.headers[key] = pattern.format(self.headers[key], self.currency_text)

    def _currency_remark(self):
        if self.currency_place == "label":
            return self.rng.choice(currencies.LABELS).format(self.currency_text)
        if self.currency_place == "note":
            return self.rng.choice(currencies.NOTES).format(self.currency_text)
        if not self.is_foreign and self.rng.random() < 0.04:
            self.traits.add("note on another currency")
            return self.rng.choice(currencies.ASIDES).format(self.other_currency.code)
        return ""

    def _add(self, cells, kind="text", item=None):
        self.rows.append(Row([cells.get(key, "") for key in self.headers], kind, item))

    def _add_text(self, text):
        self.rows += [Row(line.split("|")) for line in text.splitlines()]

    def _money(self, cents):
        if self.separators:
            figures = f"{abs(cents) / 100:,.2f}".translate(str.maketrans(",.", self.separators))
        else:  # a cell that holds a number
            figures = f"{abs(cents) / 100:.2f}".rstrip("0").removesuffix(".")
        return "-" * (cents < 0) + self.amount_pattern.format(figures)

    def _add_sections(self):
        rng, contents = self.rng, self.contents
        has_totals = self.currency_place == "total" or rng.random() < 0.75
        has_subtotals = has_totals and len(contents.sections) > 1 and rng.random() < 0.6
        for section in contents.sections:
            if section.heading:
                self._add({"name": section.heading})
            for item in section.items:
                self._add_item(item)
                if rng.random() < 0.1:
                    self._add({"name": "Mounting kit, included", "quantity": str(item.quantity)})
            if contents.has_options and has_totals:
                self._add_footer(section.items)
            elif has_subtotals:
                self._add_total(self.language.subtotal, section.items)
            if rng.random() < 0.2:
                self._add({})
        if has_totals and not contents.has_options:
            self._add_footer(contents.items)
        if not has_totals:
            self.traits.add("no total")

    def _add_item(self, item):
        rng = self.rng
        percent = rng.choice([0, 10, 25, 40] if self.discount_by_item_id else [10, 25, 40])
        percent = 0 if item.cents < 0 or item.is_lump_sum else percent
        list_price = round(item.cents * 100 / (100 - percent))
        list_amount = round(list_price * item.quantity / item.pieces)
        self.discount_by_item_id[id(item)] = list_amount - item.amount
        discounts = {
            "percent": f"{percent}%",
            "number": str(percent),
            "amount": self._money(list_amount - item.amount),
        }
        grams, decimal_sign = rng.randint(11, 300) * 100, self.separators[1:] or "."
        suffix = self.price_suffixes.get(item.pieces, "")
        cells = {
            "name": item.name,
            "quantity": str(item.quantity),
            "unit": self._money(item.cents) + suffix,
            "total": self._money(item.amount),
            "list": self._money(list_price) + suffix,
            "list total": self._money(list_amount),
            "discount": discounts[self.discount_style],
            "tax": self._money(round(item.amount * TAX_RATE)),
            "with tax": self._money(round(item.amount * (1 + TAX_RATE))),
            "price unit": self.price_units.get(item.pieces, ""),
            "currency": self.currency.code,
            "number": str(len(self.discount_by_item_id)),
            "part number": f"P{rng.randint(10_000, 99_999)}-B21",
            "stock": str(rng.randint(0, 250)),
            "weight": f"{grams / 1000:.1f}".replace(".", decimal_sign),
            "total weight": f"{grams * item.quantity / 1000:.1f}".replace(".", decimal_sign),
        }
        if item.is_lump_sum and "total" in self.headers:
            del cells["unit"], cells["list"]
        self._add(cells, "item", item)

    def _add_footer(self, items):
        rng, language = self.rng, self.language
        has_freight, has_tax = rng.random() < 0.3, rng.random() < 0.4
        if (has_freight or has_tax) and rng.random() < 0.75:
            self._add_total(language.subtotal, items)
        net = sum(item.amount for item in items if item.counts)
        freight = rng.choice([4500, 9000, 10_000, 25_000]) * has_freight
        tax = round((net + freight) * TAX_RATE) * has_tax
        if has_freight:
            cells = {"name": pick(rng, language.freight), self._sum_key: self._money(freight)}
            is_item = rng.random() < 0.25
            if is_item:
                cells |= {"quantity": "1", "unit": self._money(freight)}
                cells |= {"list": cells["unit"], "list total": cells["unit"]}
            self._add(cells, "freight")
            self.rows[-1].is_ignored = is_item
        if has_tax:
            label = f"{pick(rng, language.tax)} {TAX_RATE:.0%}"
            self._add({"name": label, self._sum_key: self._money(tax)}, "tax")
        self._add_total(language.total, items, freight + tax)

    @property
    def _sum_key(self):
        return "total" if "total" in self.headers else "unit"

    def _add_total(self, labels, items, charges=0):
        sold = [item for item in items if item.counts]
        net = sum(item.amount for item in sold)
        label = pick(self.rng, labels)
        if self.currency_place == "total":
            label = f"{label} ({self.currency_text})"
        cells = {"name": label, self._sum_key: self._money(net + charges)}
        if not charges:
            discount = sum(self.discount_by_item_id[id(item)] for item in sold)
            cells["list total"] = self._money(net + discount)
        if self.total_quantity and not charges:
            quantity = sum(item.quantity for item in sold) if self.total_quantity == "sum" else 1
            cells["quantity"] = str(quantity)
            self.traits.add("total with a quantity")
        self._add(cells, "total")

    def _sheets(self):
        """Return the quote's sheet among others, which are longer or have other prices."""
        rng = self.rng
        cells = [row.cells for row in self.rows]
        hidden = [number for number, row in enumerate(self.rows, 1) if row.is_hidden]
        format_texts = []
        for column, key in enumerate(self.headers):
            if self.currency_place == "format" and key in {"unit", "total", "list", "list total"}:
                format_texts.append((column, self.currency.format_text))
        sheets = [Sheet(QUOTE_SHEET, cells, 1, hidden, format_texts=format_texts)]
        if rng.random() < 0.2:
            self.traits.add("other sheets")
            former = [["Description", "Qty", "Price", "Total"], ["Server", "3", "5000", "15000"]]
            former += [[f"Former part {number}", "3", "110", "330"] for number in range(len(cells))]
            terms = [[str(number), "These terms apply to every order."] for number in range(1, 60)]
            others = [
                Sheet("Revision 1", former, 1, (), is_hidden=True),
                Sheet("Template", [["FIELD", "quote/line"]] * 600, 1, (), is_hidden=True),
                Sheet("Terms", terms, 1, ()),
            ]
            sheets += rng.sample(others, rng.randint(1, 2))
            rng.shuffle(sheets)
        return sheets

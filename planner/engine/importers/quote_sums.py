"""Decides which rows of a quote count, and leaves to the user what its totals do not prove.

A row may be a total under any label, a component of the bundle above it, or hidden. Counting one
of these twice, or not at all, changes a cost without any sign.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import accumulate, combinations, groupby
from operator import attrgetter
from typing import Literal, NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.core.text.money import CURRENCY
from planner.engine.importers.quote_headers import DISCOUNT, NET, TAX
from planner.engine.importers.quotes import Columns, Quote, QuoteRow

Kind = Literal["total", "bundle", "hidden", "remark", "price-unit", "discount"]
SUBTOTAL = re.compile(r"\b(?:sub|zwischen|sous)", re.IGNORECASE)
MAX_SEPARATE_DOUBTS = 8  # With more before one total, those of a kind stand or fall together.


class Doubt(NamedTuple):
    """A question about ``rows``, which the user answers with yes or no.

    It is whether they are a total of ``total_cents``, whether they are components of the
    ``bundle``, whether they count although they are hidden or have a remark, whether their prices
    are for several ``pieces``, or whether a discount reduces the items above it. If a total
    ``is_likely``, only the quote's other totals can overrule that.
    """

    kind: Kind
    rows: Sequence[QuoteRow]
    bundle: QuoteRow | None = None
    pieces: int = 1
    total_cents: int = 0
    is_likely: bool = False

    @property
    def key(self) -> str:
        return self.kind if self.kind == "price-unit" else f"{self.kind}-{self.rows[0].index}"

    @property
    def cents(self) -> int:
        return sum(row.cents for row in self.rows)


def read_rows(
    quote: Quote, columns: Columns, answers: Mapping[str, bool]
) -> tuple[list[QuoteRow], list[Doubt]]:
    """Return the rows, and the doubts that need ``answers``. Until then, those rows are out."""
    rows, questions = _priced_rows(quote, columns, answers)
    _negate_discounts(rows)
    doubts = _find_totals(rows)
    doubts += _find_bundles(rows, _indexes(doubts))
    doubts += _find_hidden(rows, _indexes(doubts))
    doubted = _indexes(doubts)
    doubts += (Doubt("remark", [row]) for row in rows if row.remark and row.index not in doubted)
    proven = _prove(rows, doubts)
    while doubts:
        doubts.sort(key=lambda doubt: doubt.rows[0].index)
        doubt = doubts.pop(0)
        is_left_out = proven.get(doubt.key, True)
        if doubt.key not in proven and not doubt.is_likely:
            questions.append(doubt)
            if doubt.key in answers:
                is_left_out = answers[doubt.key] != (doubt.kind in ("hidden", "remark"))
            if doubt.kind == "bundle" and not is_left_out:
                doubts += _find_hidden(doubt.rows, ())
        if is_left_out:
            _leave_out(doubt)
    _mark_sections(rows)
    spread = set()  # These rows are dropped, so that nobody deducts them again.
    quoted_cents = {row.index: row.cents for row in rows}
    for position, row in enumerate(rows):
        if not (row.quantity or row.is_hidden) and (
            items := _discounted_items(rows[:position], row, quoted_cents)
        ):
            questions.append(Doubt("discount", [row]))
            if answers.get(questions[-1].key):
                _spread(row, items)
                spread.add(row.index)
    return [row for row in rows if row.index not in spread], questions


def _negate_discounts(rows: Sequence[QuoteRow]) -> None:
    """Read a row such as "Less discount" as a deduction, even without a minus sign."""
    for row in rows:
        if DISCOUNT.search(row.name) and not (row.quantity or row.is_total or NET.search(row.name)):
            row.cents = -abs(row.cents)


def _discounted_items(
    above: Sequence[QuoteRow], discount: QuoteRow, quoted_cents: Mapping[int, int]
) -> list[QuoteRow]:
    """Return the items that a row would reduce: its section's, unless a subtotal covers all."""
    items = [row for row in above if row.is_item]
    if discount.cents >= 0 or discount.is_total or not items:
        return []
    totals = [row.cents for row in above if row.is_total and row.index > items[-1].index]
    item_sums = {sum(row.cents for row in items), sum(quoted_cents[row.index] for row in items)}
    if item_sums.isdisjoint(totals):
        items = [row for row in items if row.section == items[-1].section]
    return items if sum(row.cents for row in items) > -discount.cents else []


def _spread(discount: QuoteRow, items: Sequence[QuoteRow]) -> None:
    """Deduct a discount in proportion to the items' amounts, so that no cent is lost."""
    total = sum(row.cents for row in items)
    gross = deducted = 0
    for row in items:
        gross += row.cents
        share = round(discount.cents * gross / total) - deducted
        row.cents += share
        deducted += share


def unexplained_total(rows: Sequence[QuoteRow], subtotal: QuoteRow) -> QuoteRow | None:
    """Return the first total after ``subtotal`` that the charges and taxes do not lead to.

    A discount explains nothing until it has been deducted from the items.
    """
    footers = [
        row for row in rows if row.index > subtotal.index and not (row.quantity or row.is_hidden)
    ]
    sums = [subtotal.cents]
    discounted_cents = subtotal.cents
    may_be_converted = not SUBTOTAL.search(subtotal.name)  # Only a final total is.
    for row in footers:
        is_large = row.cents > 0 and row.cents * 3 > discounted_cents  # A tax is smaller.
        if row.cents in sums:
            may_be_converted = may_be_converted or row.is_total
        elif is_large and (row.is_total or row is footers[-1]):
            is_with_tax = row.cents > subtotal.cents and TAX.search(row.name)
            is_explained = is_with_tax or (may_be_converted and CURRENCY.search(row.name))
            if not is_explained or discounted_cents < subtotal.cents:
                return row
        else:
            sums.append(sums[-1] + max(row.cents, 0))
            discounted_cents += min(row.cents, 0)
    return None


def _priced_rows(
    quote: Quote, columns: Columns, answers: Mapping[str, bool]
) -> tuple[list[QuoteRow], list[Doubt]]:
    """Read the prices for one piece or for several, whichever a total or the user says."""
    per_piece, per_pieces = quote.rows(columns), quote.rows(columns, per_pieces=True)
    amounts = {row.index: row.cents for row in per_pieces}
    differing = [row for row in per_piece if row.cents != amounts.get(row.index)]
    if not differing or _adds_up(per_piece):
        return per_piece, []
    if _adds_up(per_pieces):
        return per_pieces, []
    pieces = quote.pieces_per_price(differing[0].index, columns)
    doubt = Doubt("price-unit", differing, pieces=pieces)
    return per_pieces if answers.get(doubt.key) else per_piece, [doubt]


def _adds_up(rows: Sequence[QuoteRow]) -> bool:
    cents = sum(row.cents for row in rows if row.quantity)
    return any(row.cents == cents for row in rows if not row.quantity)


def _indexes(doubts: Sequence[Doubt]) -> set[int]:
    return {row.index for doubt in doubts for row in doubt.rows}


def _subsets[Member](members: Sequence[Member]) -> Iterator[tuple[Member, ...]]:
    for count in range(len(members) + 1):
        yield from combinations(members, count)


def _find_totals(rows: Sequence[QuoteRow]) -> list[Doubt]:
    """Mark the totals that have no quantity, and return those that look like an item."""
    hidden = {row.index for row in rows if row.is_hidden}
    charges = {row.index for row in rows if not row.quantity}
    components = _indexes(_find_bundles(rows, ()))
    has_unit_costs = any(row.has_unit_cost for row in rows)
    doubts: list[Doubt] = []
    above: list[QuoteRow] = []  # without the rows that are certainly totals
    section_start: int | None = None  # the index of its first item
    for row in rows:
        suspects = _indexes([doubt for doubt in doubts if not doubt.is_likely])
        runs = _Runs(above, [hidden, charges, components, suspects], section_start)
        doubt = _as_total(row, runs, has_unit_costs=has_unit_costs)
        is_total = row.is_total or bool(doubt and doubt.is_likely)
        if not row.quantity:
            row.is_total = is_total
        elif doubt:
            doubts.append(doubt)
        if not is_total:
            above.append(row)
        if is_total or (doubt and row.quantity):
            section_start = None
        elif row.quantity and not row.is_hidden and section_start is None:
            section_start = row.index
    return doubts


class _Runs(NamedTuple):
    """The rows ``above`` one that may be their total, which may skip any ``optional`` group."""

    above: Sequence[QuoteRow]
    optional: Sequence[Collection[int]]
    section_start: int | None

    def making(self, cents: int, *, ends_anywhere: bool = False) -> list[QuoteRow]:
        """Return the items of a run that makes an amount: several if possible, and the earliest."""
        runs = []
        for skipped in _subsets(list(filter(None, self.optional))) if cents > 0 else ():
            skipped_indexes = set[int]().union(*skipped)
            kept = [row for row in self.above if row.index not in skipped_indexes]
            sums = list(accumulate(map(attrgetter("cents"), kept), initial=0))
            start_by_sum = dict(zip(reversed(sums), range(len(kept), -1, -1), strict=True))
            for end in range(len(kept) + 1) if ends_anywhere else (len(kept),):
                start = start_by_sum.get(sums[end] - cents, end)
                if items := [row for row in kept[start:end] if row.quantity]:
                    runs.append(items)
        return min(runs, key=lambda items: (len(items) == 1, items[0].index), default=[])

    def fill_section(self, items: Sequence[QuoteRow]) -> bool:
        return bool(items) and (self.section_start is None or items[0].index <= self.section_start)


def _as_total(row: QuoteRow, runs: _Runs, *, has_unit_costs: bool) -> Doubt | None:
    """Return the doubt whether a row is a total, or None if nothing suggests that."""
    if row.unit_cents is not None:
        for cents in dict.fromkeys((row.cents, row.unit_cents)):
            summed = runs.making(cents)
            if runs.fill_section(summed) and (row.has_total_word or _sums_up(row, summed, cents)):
                return Doubt("total", [row], total_cents=cents)
        return None
    summed = runs.making(row.cents, ends_anywhere=has_unit_costs)
    is_sum = len(summed) > 1
    is_likely = is_sum and (has_unit_costs or not row.quantity)
    is_likely = is_likely or (row.has_total_word and bool(summed))
    if is_likely or is_sum or row.has_total_word or runs.fill_section(summed):
        return Doubt("total", [row], total_cents=row.cents, is_likely=is_likely)
    return None


def _sums_up(row: QuoteRow, items: Sequence[QuoteRow], cents: int) -> bool:
    """Judge a row with a unit cost by its quantity too, because round prices add up by chance."""
    is_in_price_column = len(items) > 1 and cents != row.cents
    quantities = (1, sum(item.quantity or 0 for item in items))
    return is_in_price_column or (row.quantity in quantities and row.name != items[-1].name)


def _find_bundles(rows: Sequence[QuoteRow], totals: Collection[int]) -> list[Doubt]:
    """Return each run of two or more items that add up to the item above them."""
    doubts: list[Doubt] = []
    taken = set(totals)

    def is_free(row: QuoteRow) -> bool:
        return bool(row.quantity) and row.index not in taken

    for shown in (rows, [row for row in rows if not row.is_hidden]):
        sums = list(accumulate(row.cents for row in shown))
        positions_by_sum = by_key((cents, position) for position, cents in enumerate(sums))
        for position, row in enumerate(shown):
            ends = positions_by_sum.get(sums[position] + row.cents, ())
            last = next((end for end in ends if end > position + 1), position)
            components = list(shown[position + 1 : last + 1])
            if row.cents and components and all(map(is_free, (row, *components))):
                doubts.append(Doubt("bundle", components, bundle=row))
                taken.update(item.index for item in components)
    return doubts


def _find_hidden(rows: Sequence[QuoteRow], doubted: Collection[int]) -> list[Doubt]:
    def is_open(row: QuoteRow) -> bool:
        return row.is_hidden and bool(row.quantity) and row.index not in doubted

    return [Doubt("hidden", list(run)) for is_hidden, run in groupby(rows, is_open) if is_hidden]


def _prove(rows: Sequence[QuoteRow], doubts: Sequence[Doubt]) -> dict[str, bool]:
    """Return for each doubt that one of the totals decides whether its rows are left out."""
    likely_totals = {doubt.rows[0].index: doubt.total_cents for doubt in doubts if doubt.is_likely}
    proven: dict[str, bool] = {}
    section_start, is_section_over = 0, False
    for position, row in enumerate(rows):
        if row.quantity and row.index not in likely_totals:
            section_start, is_section_over = position if is_section_over else section_start, False
        elif position and not row.is_hidden:
            cents = likely_totals.get(row.index, row.cents)
            for start in (section_start, 0):
                proven |= _explain(cents, rows[start:position], doubts, proven)
            is_section_over = is_section_over or not row.is_charge
    return proven


def _explain(
    cents: int, rows: Sequence[QuoteRow], doubts: Sequence[Doubt], proven: Mapping[str, bool]
) -> dict[str, bool]:
    """Return what is left out in every way in which ``rows`` make a total, and what in none."""
    indexes = {row.index for row in rows}
    doubts = [doubt for doubt in doubts if doubt.rows[0].index in indexes]
    open_doubts = [doubt for doubt in doubts if doubt.key not in proven]
    item_cents = sum(row.cents for row in rows if row.quantity)
    item_cents -= sum(doubt.cents for doubt in doubts if proven.get(doubt.key))
    charges = (row.cents for row in rows if not (row.quantity or row.is_total))
    with_charges = set(accumulate(charges, initial=item_cents))  # Freight comes before the tax.
    groups = [[doubt] for doubt in open_doubts]
    if len(groups) > MAX_SEPARATE_DOUBTS:
        groups = list(by_key((doubt.kind, doubt) for doubt in open_doubts).values())
    ways = []
    for chosen in _subsets(groups):
        left_out = [doubt for group in chosen for doubt in group]
        if cents + sum(doubt.cents for doubt in left_out) in with_charges:
            ways.append({doubt.key for doubt in left_out})
    outcomes = {doubt.key: {doubt.key in way for way in ways} for doubt in open_doubts}
    return {key: outcome.pop() for key, outcome in outcomes.items() if len(outcome) == 1}


def _leave_out(doubt: Doubt) -> None:
    for row in doubt.rows:
        if doubt.kind == "total":
            row.quantity, row.cents = None, doubt.total_cents
            row.is_total = row.is_consistent = True
        else:
            row.is_left_out = True
    if doubt.bundle:
        doubt.bundle.components = list(doubt.rows)


def _mark_sections(rows: Sequence[QuoteRow]) -> None:
    section, is_in_section = 0, False
    for row in rows:
        is_in_section = is_in_section and not row.starts_section  # below an option's heading
        row.starts_section = row.is_item and not (is_in_section or row.unread)
        section += row.starts_section
        row.section = section
        if row.is_item and not row.unread:
            is_in_section = True
        elif not (row.quantity or row.is_charge or row.is_hidden):
            is_in_section = False

"""Finds the prices in an offer that are missing or no longer match its options' plans.

An item (``Piece``) is hardware or a license in an exact configuration, and a line (``Price``) is a
row of the price table. A line's ``piece`` is the item that it prices. Its ``counts`` is ``DESIGN``
if the quantity follows the plan, or a name such as "server" if the quantity was entered manually
and is only compared with the plan.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from math import ceil
from typing import Literal

from planner.engine.core.plan import Plan
from planner.engine.offers.pieces import count_of, is_counted, priced_quantities
from planner.engine.offers.prices import sums
from planner.engine.offers.schema import DESIGN, Group, Offer, Piece, Price

Reason = Literal["line", "price", "configuration", "quantity", "plan", "work"]


@dataclass(frozen=True, slots=True, kw_only=True)
class OpenPrice:
    """A missing or outdated price that leaves the total of option ``key`` incomplete.

    ``reason`` is "line" if the offer has no line for the item, "price" if the line has no price,
    "configuration" if the price is for another configuration, "quantity" if the quantity differs
    from the plan, "plan" if the plan lacks a value, or "work" if work is promised but not priced.

    ``piece`` is the item that the plan needs, or None for other lines. ``lines`` are the indexes of
    its lines in the offer. ``priced_piece`` is the item that these lines were priced for, or None
    if the offer does not say.
    """

    key: str
    reason: Reason
    name: str = ""
    piece: Piece | None = None
    lines: tuple[int, ...] = ()
    priced_piece: Piece | None = None
    in_offer: float = 0
    in_plan: float = 0


def group_of(piece: Piece) -> Group:
    return "licences" if piece.kind == "licences" else "hardware"


def open_prices(offer: Offer, plans: Mapping[str, Plan]) -> tuple[OpenPrice, ...]:
    """Return all missing or outdated prices in an offer, ordered by option.

    If an option has none, its total covers everything that its plan needs.
    """
    prices: list[OpenPrice] = []
    for key, plan in plans.items():
        prices += _PriceCheck(offer.prices or (), key, plan).run()
        prices += _unpriced_work(offer, key)
    return tuple(prices)


def _unpriced_work(offer: Offer, key: str) -> Iterator[OpenPrice]:
    if offer.day_rate_cents is None and any(phase.days.get(key) for phase in offer.phases or ()):
        yield OpenPrice(key=key, reason="price")
    is_promised = offer.phases or (offer.duties and offer.duties.provider)
    other_lines = tuple(line for line in offer.prices or () if not line.is_side_work)
    if is_promised and "services" not in sums(replace(offer, prices=other_lines), key):
        yield OpenPrice(key=key, reason="work")


class _PriceCheck:
    """Compares the price lines of the option ``key`` with the items that its plan needs.

    ``unreported`` starts with the lines in the option's total, by index. Each step removes those
    that it reports, so that no line is reported twice. ``retired`` holds the lines that kept their
    price when their item left all designs.
    """

    def __init__(self, lines: Sequence[Price], key: str, plan: Plan) -> None:
        self.lines = lines
        self.key = key
        self.plan = plan
        self.needed = priced_quantities(plan)
        self.unreported: dict[int, Price] = {}
        self.retired: dict[int, Price] = {}
        for index, line in enumerate(lines):
            if line.quantity.get(key) and not (line.is_extra or line.is_client_hardware):
                self.unreported[index] = line
            elif line.counts == DESIGN and not line.quantity and line.unit_price_cents is not None:
                self.retired[index] = line

    def run(self) -> Iterator[OpenPrice]:
        yield from self._report_needed_items()
        yield from self._report_surplus_lines()
        yield from self._report_manual_quantities()
        yield from self._report_unpriced_lines()

    def _report_needed_items(self) -> Iterator[OpenPrice]:
        """Yield the plan's items that the offer does not have in the right quantity."""
        for piece, count in self.needed.items():
            indexes = [index for index, line in self.unreported.items() if line.piece == piece]
            # A whole license pack may stand in for the 2-core packs.
            if self._quantity(indexes) in (count, ceil(count)) and not piece.lacks:
                continue
            reason: Reason
            priced_piece = None
            if indexes:
                reason = "quantity"
            elif predecessors := self._predecessors(piece):
                reason = "configuration"
                indexes = [predecessors[0]]
                priced_piece = self.lines[predecessors[0]].piece
            else:
                reason = "line"
            for index in indexes:
                self.unreported.pop(index, None)
            yield OpenPrice(
                key=self.key,
                reason="plan" if piece.lacks else reason,
                name=self.lines[indexes[0]].name if indexes else "",
                piece=piece,
                lines=tuple(indexes),
                priced_piece=priced_piece,
                in_offer=self._quantity(indexes),
                in_plan=count,
            )

    def _report_surplus_lines(self) -> Iterator[OpenPrice]:
        for index, line in self._surplus_lines().items():
            del self.unreported[index]
            yield OpenPrice(
                key=self.key,
                reason="quantity",
                name=line.name,
                lines=(index,),
                in_offer=line.quantity[self.key],
            )

    def _report_manual_quantities(self) -> Iterator[OpenPrice]:
        for mismatch in _find_quantity_mismatches(self.lines, self.key, self.plan):
            (index,) = mismatch.lines
            if index in self.unreported:
                del self.unreported[index]
                yield mismatch

    def _report_unpriced_lines(self) -> Iterator[OpenPrice]:
        for index, line in self.unreported.items():
            if line.unit_price_cents is None:
                predecessors = _similar_lines(line.piece, self.retired) if line.piece else []
                yield OpenPrice(
                    key=self.key,
                    reason="price",
                    name=line.name,
                    piece=line.piece,
                    lines=(index,),
                    priced_piece=self.lines[predecessors[0]].piece if predecessors else None,
                )

    def _quantity(self, indexes: Sequence[int]) -> float:
        return sum(self.lines[index].quantity.get(self.key, 0) for index in indexes)

    def _surplus_lines(self) -> dict[int, Price]:
        """Return the lines for items that the plan no longer needs."""
        return {
            index: line
            for index, line in self.unreported.items()
            if line.piece and line.piece not in self.needed
        }

    def _predecessors(self, piece: Piece) -> list[int]:
        """Return the indexes of the lines whose item ``piece`` may have replaced, best first."""
        indexes = _similar_lines(piece, self._surplus_lines())
        for index, line in self.unreported.items():
            counts_piece = line.counts and is_counted(piece, line.counts)
            if line.piece is None and line.group == group_of(piece) and counts_piece:
                indexes.append(index)
        return indexes + _similar_lines(piece, self.retired)


def _similar_lines(piece: Piece, lines: dict[int, Price]) -> list[int]:
    """Return the indexes of the lines for this kind of item: the same model first, then newest."""
    same_model = []
    other_models = []
    for index, line in reversed(lines.items()):
        if line.piece and line.piece.kind == piece.kind and line.piece.cluster == piece.cluster:
            if line.piece.model == piece.model:
                same_model.append(index)
            else:
                other_models.append(index)
    return same_model + other_models


def changed_quantities(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[OpenPrice]:
    """Yield an ``OpenPrice`` for each price line whose quantity differs from an option's plan.

    ``plans`` maps each option's key to its plan. Lines that are linked to a specific hardware or
    license item (``piece``) are skipped unless they are optional or annual.
    """
    for key, plan in plans.items():
        yield from _find_quantity_mismatches(offer.prices or (), key, plan)


def _find_quantity_mismatches(lines: Sequence[Price], key: str, plan: Plan) -> Iterator[OpenPrice]:
    """Yield an ``OpenPrice`` for each price line whose quantity differs from the plan's count.

    ``key`` identifies the proposal option that uses ``plan``. Several lines for the same item are
    not reported as long as their quantities add up to the plan's count.
    """
    for index, price in enumerate(lines):
        is_checked_by_item = price.piece and not price.is_extra
        if price.counts in (None, DESIGN) or is_checked_by_item:
            continue
        in_offer = price.quantity.get(key, 0)
        # The client's own servers also need work, licenses and support.
        in_plan = count_of(plan, price.counts, with_owned=price.group != "hardware")
        similar_lines = (
            line for line in lines if line.counts == price.counts and line.piece == price.piece
        )
        in_similar_lines = sum(line.quantity.get(key, 0) for line in similar_lines)
        if in_plan not in (in_offer, in_similar_lines):
            yield OpenPrice(
                key=key,
                reason="quantity",
                name=price.name,
                lines=(index,),
                in_offer=in_offer,
                in_plan=in_plan,
            )


def with_open_lines(
    offer: Offer, missing_prices: Sequence[OpenPrice], line_of: Callable[[Piece], Price]
) -> Offer:
    """Return the offer for display, with an unpriced line for each entry in ``missing_prices``.

    The affected option is taken out of its outdated lines, and gets the plan's quantity in the new
    line instead. ``line_of`` returns a line with the name and unit for an item.
    """
    lines = list(offer.prices or ())
    # Options share a new line if it is for the same item or, without one, replaces the same line.
    new_lines: dict[Piece | tuple[int, ...], Price] = {}
    for open_price in missing_prices:
        if open_price.reason in ("price", "work"):  # The line exists already, or is not an item.
            continue
        template = line_of(open_price.piece) if open_price.piece else lines[open_price.lines[0]]
        for index in open_price.lines:
            lines[index] = _without_option(lines[index], open_price.key)
        identity = open_price.piece or open_price.lines
        quantities = dict(new_lines[identity].quantity) if identity in new_lines else {}
        quantities[open_price.key] = open_price.in_plan or open_price.in_offer
        new_lines[identity] = replace(template, unit_price_cents=None, quantity=quantities)
    return replace(offer, prices=(*lines, *new_lines.values()))


def _without_option(line: Price, key: str) -> Price:
    quantities = {option: count for option, count in line.quantity.items() if option != key}
    return replace(line, quantity=quantities)

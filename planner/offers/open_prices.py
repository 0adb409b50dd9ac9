"""Finds the prices in an offer that are missing or no longer match its options' plans."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from planner.core.plan import Plan
from planner.offers.pieces import count_of, is_counted, pieces
from planner.offers.prices import sums
from planner.offers.schema import DESIGN, Group, Offer, Piece, Price

Reason = Literal["line", "price", "configuration", "quantity", "plan", "work"]


@dataclass(frozen=True, slots=True, kw_only=True)
class OpenPrice:
    """A missing or outdated price that leaves the total of option ``key`` incomplete.

    ``reason`` is "line" if the offer has no line for the item, "price" if the line has no price,
    "configuration" if the price is for another configuration, "quantity" if the quantity differs
    from the plan, "plan" if the plan lacks a value, or "work" if work is promised but not priced.

    ``piece`` is the item that the plan needs, or None for other lines. ``lines`` are the indexes of
    its lines in the offer. ``was`` is the item that these lines were priced for, or None if the
    offer does not say.
    """

    key: str
    reason: Reason
    name: str = ""
    piece: Piece | None = None
    lines: tuple[int, ...] = ()
    was: Piece | None = None
    in_offer: float = 0
    in_plan: int = 0


def group_of(piece: Piece) -> Group:
    return "licences" if piece.kind == "licences" else "hardware"


def open_prices(offer: Offer, plans: Mapping[str, Plan]) -> tuple[OpenPrice, ...]:
    """Return all missing or outdated prices in an offer, ordered by option.

    If an option has none, its total covers everything that its plan needs.
    """
    return tuple(
        open_price
        for key, plan in plans.items()
        for open_price in (*_hardware(offer.prices or (), key, plan), *_work(offer, key))
    )


def _work(offer: Offer, key: str) -> Iterator[OpenPrice]:
    if offer.day_rate_cents is None and any(phase.days.get(key) for phase in offer.phases or ()):
        yield OpenPrice(key=key, reason="price")
    is_promised = offer.phases or (offer.duties and offer.duties.provider)
    if is_promised and "services" not in sums(offer, key):
        yield OpenPrice(key=key, reason="work")


def _hardware(lines: Sequence[Price], key: str, plan: Plan) -> Iterator[OpenPrice]:
    needed = pieces(plan)
    bought = {
        index: price
        for index, price in enumerate(lines)
        if price.quantity.get(key) and not (price.is_extra or price.is_client_hardware)
    }
    former = {
        index: price for index, price in bought.items() if price.piece and price.piece not in needed
    }
    others = {index: price for index, price in bought.items() if price.piece is None}
    replaced = {  # prices of items that the design no longer has
        index: price
        for index, price in enumerate(lines)
        if price.counts == DESIGN and not price.quantity and price.unit_price_cents is not None
    }
    priced = dict(bought)  # lines whose quantity is correct
    for piece, count in needed.items():
        indexes = tuple(index for index, price in bought.items() if price.piece == piece)
        number = sum(bought[index].quantity[key] for index in indexes)
        if number == count and not piece.lacks:
            continue
        former_index = None if indexes else _former_line(piece, former, others, replaced)
        indexes = indexes if former_index is None else (former_index,)
        yield OpenPrice(
            key=key,
            reason="plan" if piece.lacks else _reason(indexes, former_index),
            name=lines[indexes[0]].name if indexes else "",
            piece=piece,
            lines=indexes,
            was=None if former_index is None else lines[former_index].piece,
            in_offer=sum(lines[index].quantity.get(key, 0) for index in indexes),
            in_plan=count,
        )
        for index in indexes:
            for group in (former, others, priced):
                group.pop(index, None)
    for index, price in former.items():
        number = priced.pop(index).quantity[key]
        yield OpenPrice(
            key=key, reason="quantity", name=price.name, lines=(index,), in_offer=number
        )
    for changed in _find_quantity_mismatches(lines, key, plan):
        if changed.lines[0] in others:
            priced.pop(changed.lines[0])
            yield changed
    for index, price in priced.items():
        if price.unit_price_cents is None:
            former_index = _former_line(price.piece, {}, {}, replaced) if price.piece else None
            yield OpenPrice(
                key=key,
                reason="price",
                name=price.name,
                piece=price.piece,
                lines=(index,),
                was=None if former_index is None else lines[former_index].piece,
            )


def _reason(indexes: tuple[int, ...], was: int | None) -> Reason:
    if was is not None:
        return "configuration"
    return "quantity" if indexes else "line"


def _former_line(
    piece: Piece,
    former: Mapping[int, Price],
    others: Mapping[int, Price],
    replaced: Mapping[int, Price],
) -> int | None:
    """Return the index of the price line for the item that ``piece`` has replaced, or None.

    Three mappings of price lines by index are searched in order. ``former`` has the lines for items
    that the plan no longer needs, ``others`` those not linked to an item, and ``replaced`` those
    that kept a price but have no quantity. A line for the same model is preferred.
    """
    same_model, same_kind = _alike(piece, former)
    before, older = _alike(piece, replaced)
    unknown = [
        index
        for index, price in others.items()
        if price.counts and price.group == group_of(piece) and is_counted(piece, price.counts)
    ]
    return next(iter((*same_model, *same_kind, *unknown, *before, *older)), None)


def _alike(piece: Piece, lines: Mapping[int, Price]) -> tuple[list[int], list[int]]:
    """Return the indexes of the price lines for items like ``piece``, as two lists.

    The first list has the lines for the same model. The second has all lines for the same kind of
    item, such as servers. Both list the newest line first.
    """
    kind = piece.kind, piece.cluster
    same_kind = {
        index: price.piece
        for index, price in lines.items()
        if price.piece and (price.piece.kind, price.piece.cluster) == kind
    }
    same_model = [index for index, other in same_kind.items() if other.model == piece.model]
    return same_model[::-1], [*same_kind][::-1]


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
        if price.counts in (None, DESIGN) or (price.piece and not price.is_extra):
            continue
        in_offer = price.quantity.get(key, 0)
        # The client's own servers also need work, licenses and support.
        in_plan = count_of(plan, price.counts, with_owned=price.group != "hardware")
        similar_lines = (
            line for line in lines if line.counts == price.counts and line.piece == price.piece
        )
        if in_plan not in (in_offer, sum(line.quantity.get(key, 0) for line in similar_lines)):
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

    ``missing_prices`` lists the missing or outdated prices. Each added line has the quantity from
    the plan. ``line_of`` returns a line with the name and unit for a hardware or license item.
    """
    lines = list(offer.prices or ())
    added: dict[Piece | tuple[int, ...], Price] = {}
    for open_price in missing_prices:
        if open_price.reason in ("price", "work"):
            continue
        line = line_of(open_price.piece) if open_price.piece else lines[open_price.lines[0]]
        for index in open_price.lines:
            lines[index] = replace(
                lines[index], quantity=_without(lines[index].quantity, open_price.key)
            )
        line_key = open_price.piece or open_price.lines
        quantity = added[line_key].quantity if line_key in added else {}
        quantity = {**quantity, open_price.key: open_price.in_plan or open_price.in_offer}
        added[line_key] = replace(line, unit_price_cents=None, quantity=quantity)
    return replace(offer, prices=(*lines, *added.values()))


def _without(quantity: Mapping[str, float], key: str) -> dict[str, float]:
    return {name: number for name, number in quantity.items() if name != key}

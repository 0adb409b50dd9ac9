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
        each
        for key, plan in plans.items()
        for each in (*_hardware(offer.prices or (), key, plan), *_work(offer, key))
    )


def _work(offer: Offer, key: str) -> Iterator[OpenPrice]:
    if offer.day_rate_cents is None and any(each.days.get(key) for each in offer.phases or ()):
        yield OpenPrice(key=key, reason="price")
    is_promised = offer.phases or (offer.duties and offer.duties.provider)
    if is_promised and "services" not in sums(offer, key):
        yield OpenPrice(key=key, reason="work")


def _hardware(lines: Sequence[Price], key: str, plan: Plan) -> Iterator[OpenPrice]:
    needed = pieces(plan)
    bought = {
        index: each
        for index, each in enumerate(lines)
        if each.quantity.get(key) and not (each.is_extra or each.is_client_hardware)
    }
    former = {
        index: each for index, each in bought.items() if each.piece and each.piece not in needed
    }
    others = {index: each for index, each in bought.items() if each.piece is None}
    replaced = {  # prices of items that the design no longer has
        index: each
        for index, each in enumerate(lines)
        if each.counts == DESIGN and not each.quantity and each.unit_price_cents is not None
    }
    priced = dict(bought)  # lines whose quantity is correct
    for piece, count in needed.items():
        own = tuple(index for index, each in bought.items() if each.piece == piece)
        number = sum(bought[index].quantity[key] for index in own)
        if number == count and not piece.lacks:
            continue
        was = None if own else _former_line(piece, former, others, replaced)
        own = own if was is None else (was,)
        yield OpenPrice(
            key=key,
            reason="plan" if piece.lacks else _reason(own, was),
            name=lines[own[0]].name if own else "",
            piece=piece,
            lines=own,
            was=None if was is None else lines[was].piece,
            in_offer=sum(lines[index].quantity.get(key, 0) for index in own),
            in_plan=count,
        )
        for index in own:
            for group in (former, others, priced):
                group.pop(index, None)
    for index, each in former.items():
        number = priced.pop(index).quantity[key]
        yield OpenPrice(key=key, reason="quantity", name=each.name, lines=(index,), in_offer=number)
    for changed in _find_quantity_mismatches(lines, key, plan):
        if changed.lines[0] in others:
            priced.pop(changed.lines[0])
            yield changed
    for index, each in priced.items():
        if each.unit_price_cents is None:
            was = _former_line(each.piece, {}, {}, replaced) if each.piece else None
            yield OpenPrice(
                key=key,
                reason="price",
                name=each.name,
                piece=each.piece,
                lines=(index,),
                was=None if was is None else lines[was].piece,
            )


def _reason(own: tuple[int, ...], was: int | None) -> Reason:
    if was is not None:
        return "configuration"
    return "quantity" if own else "line"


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
    same, alike = _alike(piece, former)
    before, older = _alike(piece, replaced)
    unknown = [
        index
        for index, each in others.items()
        if each.counts and each.group == group_of(piece) and is_counted(piece, each.counts)
    ]
    return next(iter((*same, *alike, *unknown, *before, *older)), None)


def _alike(piece: Piece, lines: Mapping[int, Price]) -> tuple[list[int], list[int]]:
    """Return the indexes of the price lines for items like ``piece``, as two lists.

    The first list has the lines for the same model. The second has all lines for the same kind of
    item, such as servers. Both list the newest line first.
    """
    kind = piece.kind, piece.cluster
    alike = {
        index: e.piece
        for index, e in lines.items()
        if e.piece and (e.piece.kind, e.piece.cluster) == kind
    }
    same = [index for index, each in alike.items() if each.model == piece.model]
    return same[::-1], [*alike][::-1]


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
        typed = price.quantity.get(key, 0)
        # The client's own servers also need work, licenses and support.
        there = count_of(plan, price.counts, with_owned=price.group != "hardware")
        alike = (e for e in lines if e.counts == price.counts and e.piece == price.piece)
        if there not in (typed, sum(each.quantity.get(key, 0) for each in alike)):
            yield OpenPrice(
                key=key,
                reason="quantity",
                name=price.name,
                lines=(index,),
                in_offer=typed,
                in_plan=there,
            )


def with_open_lines(
    offer: Offer, open_ones: Sequence[OpenPrice], line_of: Callable[[Piece], Price]
) -> Offer:
    """Return the offer for display, with an unpriced line for each entry in ``open_ones``.

    ``open_ones`` lists the missing or outdated prices. Each added line has the quantity from the
    plan. ``line_of`` returns a line with the name and unit for a hardware or license item.
    """
    lines = list(offer.prices or ())
    added: dict[Piece | tuple[int, ...], Price] = {}
    for each in open_ones:
        if each.reason in ("price", "work"):
            continue
        line = line_of(each.piece) if each.piece else lines[each.lines[0]]
        for index in each.lines:
            lines[index] = replace(lines[index], quantity=_without(lines[index].quantity, each.key))
        same = each.piece or each.lines
        quantity = added[same].quantity if same in added else {}
        quantity = {**quantity, each.key: each.in_plan or each.in_offer}
        added[same] = replace(line, unit_price_cents=None, quantity=quantity)
    return replace(offer, prices=(*lines, *added.values()))


def _without(quantity: Mapping[str, float], key: str) -> dict[str, float]:
    return {name: number for name, number in quantity.items() if name != key}

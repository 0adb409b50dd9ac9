"""Names the price inputs, and finds them again after a colleague has changed a design."""

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import replace

from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.core.text.money import cents_text
from planner.engine.offers.margin import cost_key
from planner.engine.offers.same_product import same_products
from planner.engine.offers.schema import Offer, Piece, Price

PREFIX = "price-"


def _field_name(piece: Piece) -> str:
    return f"{PREFIX}{hashlib.sha256(repr(piece).encode()).hexdigest()[:10]}"


def price_fields(offer: Offer) -> dict[str, Price]:
    """Return the offer's price lines for items in the designs, keyed by form field name.

    The name contains a hash of the item's configuration, such as a server model with its memory. An
    entered price therefore stays with that configuration even if a colleague changes the design in
    the meantime.
    """
    line_by_name: dict[str, Price] = {}
    for line in offer.prices or ():
        if line.piece and not line.piece.owned and any(line.quantity.values()):
            name = _field_name(line.piece)
            # Earlier versions allowed duplicates, such as servers the client already owns.
            while name in line_by_name:
                name += "-"
            line_by_name[name] = line
    return line_by_name


def with_current_names(
    data: QueryDict, lines: Mapping[str, Price], plans: Mapping[str, Plan]
) -> QueryDict:
    """Move each posted price and cost to the product that only had a name filled in since."""
    moved = data.copy()
    for name, line in lines.items():
        if name in data or line.piece is None:
            continue
        pieces = (piece for plan in plans.values() for piece in same_products(plan, line.piece))
        earlier = next((piece for piece in pieces if _field_name(piece) in data), None)
        if earlier is None:
            continue
        moved[name] = data.get(_field_name(earlier), "")
        if _field_name(earlier) not in lines:
            moved.pop(_field_name(earlier), None)
        if cost := data.get(cost_key(replace(line, piece=earlier))):
            moved[cost_key(line)] = cost
    return moved


def lost_prices(data: QueryDict, lines: Mapping[str, Price], stored: Offer) -> Iterator[str]:
    """Yield the prices that were typed for items that are no longer in a design."""
    stored_cents = {
        _field_name(line.piece): line.unit_price_cents for line in stored.prices or () if line.piece
    }
    for name in data:
        text = data.get(name, "")
        if text and name.startswith(PREFIX) and name not in lines:
            cents = stored_cents.get(name.rstrip("-"))
            if cents is None or text != cents_text(cents):
                yield text

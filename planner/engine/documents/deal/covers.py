"""Says which purchases a price line covers. Keywords only guess where the line does not say."""

import re
from functools import lru_cache

from planner.engine.documents.deal.kinds import DOMAIN_CONTROLLER, GOODS, PARTS, PURCHASES, WORK
from planner.engine.offers.schema import Group, Offer, Price, SidePurchase

KIND_BY_KEYWORDS: dict[str, SidePurchase] = {
    DOMAIN_CONTROLLER: "domain_controller",
    **{purchase.keywords: kind for kind, purchase in PURCHASES.items()},
}
MAX_CACHED_NAMES = 4096


def mentions(keywords: str, text: str) -> bool:
    return re.search(keywords, text, re.IGNORECASE) is not None


def kinds_of(line: Price) -> tuple[SidePurchase, ...]:
    """Return what a line says that it covers, or else the kinds that its name suggests."""
    if line.supplies:
        return (line.supplies,)
    return _guessed_kinds(line.group, line.name, is_piece=line.piece is not None)


@lru_cache(maxsize=MAX_CACHED_NAMES)
def _guessed_kinds(group: Group, name: str, *, is_piece: bool) -> tuple[SidePurchase, ...]:
    kinds = []
    for kind, purchase in PURCHASES.items():
        # A device's name lists its components, which are not the parts that another device needs.
        if is_piece and kind in GOODS | WORK | PARTS:
            continue
        if kind in PARTS and group != "hardware":
            continue
        if mentions(purchase.keywords, f"{group}: {name}"):
            kinds.append(kind)
    return tuple(kinds)


def listed_kind(line: Price) -> SidePurchase | None:
    """Return the purchase whose place a line takes on the order list, if any.

    A name that mentions cables or parts is too weak a sign for that, and so is a service's.
    """
    if line.supplies:
        return line.supplies
    candidates = WORK if line.group == "services" else (*GOODS, "hardware_support")
    return next((kind for kind in kinds_of(line) if kind in candidates), None)


def covers(line: Price, keywords: str) -> bool:
    """Return whether a line is for the purchase or other side cost that ``keywords`` recognize."""
    kind = KIND_BY_KEYWORDS.get(keywords)
    if kind and (line.supplies or keywords == PURCHASES[kind].keywords):
        return kind in kinds_of(line)
    return mentions(keywords, f"{line.group}: {line.name}")


def matching_lines(offer: Offer, keywords: str, key: str) -> list[Price]:
    """Return an option's price lines that match ``keywords``, including optional ones."""
    lines = (line for line in offer.prices or () if line.quantity.get(key))
    return [line for line in lines if covers(line, keywords)]


def is_priced(offer: Offer, keywords: str, key: str) -> bool:
    return any(not line.optional for line in matching_lines(offer, keywords, key))

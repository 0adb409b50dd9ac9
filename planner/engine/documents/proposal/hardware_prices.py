"""Matches an offer's price lines with the hardware and licenses that its plans need.

An item (``Piece``) is hardware or a license in an exact configuration. A line is linked to an item
by its ``piece``, and has ``counts=DESIGN`` if its quantity follows the plans.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.documents.proposal.standard_texts import StandardTexts
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack, stated_cores
from planner.engine.offers.open_prices import OpenPrice, group_of, open_prices, with_open_lines
from planner.engine.offers.pieces import (
    by_license_item,
    is_counted,
    owned_pieces,
    priced_quantities,
    server_piece,
)
from planner.engine.offers.same_product import line_before_naming
from planner.engine.offers.schema import DESIGN, Offer, Piece, Price

KINDS = ("server", "drive", "storage", "switch", "upgrade", "licences")


def _quantities(
    plans: Mapping[str, Plan], items: Callable[[Plan], Mapping[Piece, float]] = priced_quantities
) -> dict[Piece, dict[str, float]]:
    """Map each hardware and license item to its quantity in each option, in price table order."""
    counts: dict[Piece, dict[str, float]] = {}
    for key, plan in plans.items():
        for piece, count in items(plan).items():
            counts.setdefault(piece, {})[key] = count
    clusters = [*dict.fromkeys(piece.cluster for piece in counts)]
    ordered = sorted(
        counts, key=lambda piece: (clusters.index(piece.cluster), KINDS.index(piece.kind))
    )
    return {piece: counts[piece] for piece in ordered}


def plan_prices(plans: Mapping[str, Plan], texts: StandardTexts) -> tuple[Price, ...]:
    """Return a price line, without a price yet, for each hardware and license item in ``plans``.

    ``plans`` maps each option's key to its plan. ``texts`` supplies the names and units of the
    lines.
    """
    return _lines(_quantities(plans), texts)


def _lines(counts: Mapping[Piece, dict[str, float]], texts: StandardTexts) -> tuple[Price, ...]:
    names = texts.price_names(counts)
    return tuple(
        Price(
            group=group_of(piece),
            name=names[piece],
            unit=texts.price_unit(piece),
            unit_price_cents=0 if piece.owned else None,
            quantity=quantity,
            counts=DESIGN,
            piece=piece,
        )
        for piece, quantity in counts.items()
    )


def with_pieces(offer: Offer, plans: Mapping[str, Plan], texts: StandardTexts) -> Offer:
    """Return the offer with each price line linked to the hardware or license item it prices.

    Quantities are updated from ``plans``, which maps each option's key to its plan. A line that was
    entered manually or saved by an earlier Clusterwright version has no link yet. Such a line is
    matched by name, and its quantity stays as entered. Hardware keeps its price when its vendor or
    model is filled in. The client's own hardware is listed last, at a price of 0.
    """
    if offer.prices is None:
        return offer
    items = _PlannedItems(plans, texts)
    lines = [items.update_line(line) for line in offer.prices if not line.is_client_hardware]
    listed_pieces = {line.piece for line in lines}
    for piece, quantity in items.to_buy.items():
        if piece in listed_pieces:
            continue
        line = line_before_naming(offer.prices, piece, plans)
        if line and line.unit_price_cents is not None:
            lines.append(replace(line, piece=piece, name=items.names[piece], quantity=quantity))
    lines = [_with_deduction(line, plans) for line in lines]
    offer = replace(offer, prices=(*lines, *_lines(items.owned, texts)))
    return texts.with_planned_purchases(offer, plans)


def _with_deduction(line: Price, plans: Mapping[str, Plan]) -> Price:
    """Deduct only the larger of a line's owned packs and the licenses that a plan states."""
    deducted = {}
    if line.owned and line.piece and is_pack(line.piece):
        for key, plan in plans.items():
            cores = by_license_item(plan, stated_cores).get(line.piece, 0)
            deducted[key] = max(0, line.owned - cores / CORES_IN_A_PACK) if cores else line.owned
    return replace(line, deducted=deducted or None)


class _PlannedItems:
    """The hardware and licenses in the options' plans, with their names and quantities."""

    def __init__(self, plans: Mapping[str, Plan], texts: StandardTexts) -> None:
        self.texts = texts
        self.to_buy = _quantities(plans)
        self.owned = _quantities(plans, owned_pieces)
        self.names = texts.price_names(self.to_buy)
        self.by_name = {name: piece for piece, name in self.names.items()}

    def update_line(self, line: Price) -> Price:
        """Return the line linked to its item, with the planned quantity unless it has its own."""
        if line.piece is None:
            if line.supplies:
                return line
            line = replace(line, piece=self._find_piece(line))
        needed = self.to_buy.get(line.piece, {}) if line.piece else None
        matches_design = needed == line.quantity and not line.is_extra
        if line.counts == DESIGN or matches_design:
            line = replace(line, counts=DESIGN, quantity=needed or {})
        # A line is renamed if its name is now the generated name of a different item.
        names_other_item = self.by_name.get(line.name) not in (None, line.piece)
        if names_other_item and line.piece and line.piece in self.names:
            line = replace(line, name=self.names[line.piece])
        return line

    def _find_piece(self, line: Price) -> Piece | None:
        if line.name in self.by_name:
            return self.by_name[line.name]
        matches = [piece for piece in self.to_buy if self._refers_to(line, piece)]
        if not matches:
            # A line that sells what the client owns is linked too, so its quantity is reported.
            candidates = (replace(piece, owned=None) for piece in self.owned)
            matches = [piece for piece in candidates if self._refers_to(line, piece)]
        return matches[0] if len(matches) == 1 else None

    def _refers_to(self, line: Price, piece: Piece) -> bool:
        return (
            line.group == group_of(piece)
            and (not line.counts or is_counted(piece, line.counts))
            and self.texts.is_name_of(line.name, piece)
        )


def with_adapters(offer: Offer, plans: Mapping[str, Plan], texts: StandardTexts) -> Offer:
    """Return the offer with each server line stating the adapters that its price includes."""
    servers = by_key(
        (replace(server_piece(node), cluster=name if len(clusters) > 1 else ""), node)
        for clusters in map(clusters_of, plans.values())
        for name, cluster in clusters
        for node in cluster.nodes
    )

    def with_includes(line: Price) -> Price:
        nodes = servers.get(line.piece) if line.piece else None
        return replace(line, includes=(texts.adapters(nodes) or None) if nodes else None)

    return replace(offer, prices=offer.prices and tuple(map(with_includes, offer.prices)))


def as_planned(
    offer: Offer, plans: Mapping[str, Plan], texts: StandardTexts
) -> tuple[Offer, tuple[OpenPrice, ...]]:
    """Add unpriced lines to an offer for everything that its plans need but it does not price.

    Return the new offer and a tuple of the missing or outdated prices.
    """
    missing = open_prices(offer, plans)
    offer = _with_unpriced_items(offer, missing, plans, texts)
    if work_quantities := {price.key: 1.0 for price in missing if price.reason == "work"}:
        work = replace(texts.unpriced_work, quantity=work_quantities)
        offer = replace(offer, prices=(*(offer.prices or ()), work))
    return offer, missing


def as_editable(
    offer: Offer, plans: Mapping[str, Plan], texts: StandardTexts
) -> tuple[Offer, tuple[OpenPrice, ...]]:
    """Return the editor's variant of ``as_planned``.

    Manually entered quantities are kept even if they differ from the plans. No line is added for
    unpriced work, because the editor has its own fields for that.
    """
    missing = open_prices(offer, plans)
    to_add = [price for price in missing if price.reason != "quantity"]
    return _with_unpriced_items(offer, to_add, plans, texts), missing


def _with_unpriced_items(
    offer: Offer, missing: Sequence[OpenPrice], plans: Mapping[str, Plan], texts: StandardTexts
) -> Offer:
    line_by_piece = {line.piece: line for line in plan_prices(plans, texts)}
    return with_open_lines(offer, missing, lambda piece: line_by_piece[piece])

"""Compares a plan's bill of materials with the hardware and licenses that the client accepted."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from math import ceil

from planner.core.formatting import TIMES, number
from planner.core.ownership import can_be_today
from planner.core.plan import Plan
from planner.offers.bill_of_materials import bill_of_materials
from planner.offers.materials import Material, in_group_order
from planner.offers.pieces import pieces
from planner.offers.schema import Piece, Price
from planner.offers.unnamed_pieces import unnamed_pieces

ORDER_ONCE = "If this item is also listed above, order it only once."


@dataclass(frozen=True)
class Sale:
    """A cluster's ``plan``, and the accepted price ``lines`` for it in the option ``key``.

    ``selected`` holds the optional items that the client added. Optional items are ``unconfirmed``
    if the team recorded the acceptance, because only the signed order form shows the selection.
    """

    plan: Plan
    lines: tuple[Price, ...]
    key: str
    selected: tuple[Price, ...] = ()
    unconfirmed: tuple[Price, ...] = ()

    @property
    def materials(self) -> tuple[Material, ...]:
        """Return the bill of materials, together with the items that only the proposal has."""
        custom = [price for price in self._manual_lines if not price.counts]
        added = self._as_materials((*custom, *self._unplanned_licenses))
        added += self._as_materials(self.selected, "The client selected this optional item.")
        return in_group_order((*map(self._with_owned, bill_of_materials(self.plan)), *added))

    @property
    def unconfirmed_materials(self) -> list[Material]:
        return self._as_materials(self.unconfirmed)

    def _as_materials(self, prices: Iterable[Price], remark: str = "") -> list[Material]:
        materials = []
        for price in prices:
            count = ceil(price.quantity[self.key]) - (price.owned or 0)
            if count > 0:
                text = f"{remark} {ORDER_ONCE}".strip() if price.supplies else remark
                materials.append(Material("Also in the proposal", price.name, count, remark=text))
        return materials

    def differences(self) -> Iterator[str]:
        """Yield a sentence for each item whose number differs between the order and the design."""
        planned_counts: Counter[Piece] = Counter()
        for piece, count in pieces(self.plan).items():
            if accepted_piece := self._accepted_as(piece):
                planned_counts[accepted_piece] += count
        line_by_piece = {
            line.piece: line
            for line in self.lines
            if line.piece
            and not (line.piece.lacks or line.piece.owned)
            and line not in self._unplanned_licenses
        }
        reported_kinds: set[str] = set()
        for piece, line in line_by_piece.items():
            accepted = sum(price.quantity[self.key] for price in self.lines if price.piece == piece)
            if accepted != planned_counts[piece]:
                reported_kinds.add(piece.kind)
                yield (
                    f"The client accepted {number(accepted)} {TIMES} {line.name}, but the design "
                    f"has {planned_counts[piece] or 'none'} of these."
                )
        # A manual line may cover anything unless it says what it supplies.
        if all(line.supplies for line in self._manual_lines):
            yield from self._describe_missing_items(reported_kinds)

    def _describe_missing_items(self, reported_kinds: set[str]) -> Iterator[str]:
        """Yield a sentence for each item that only the design has.

        ``reported_kinds`` are skipped, so that replacing a server, for example, is one difference.
        """
        for material in bill_of_materials(self.plan):
            piece, quantity = material.piece, material.quantity
            if piece is None or piece.kind in reported_kinds:
                continue
            if quantity and self._accepted_as(piece) is None:
                yield f"The accepted order does not include {quantity} {TIMES} {material.item}."

    @property
    def _unplanned_licenses(self) -> list[Price]:
        """Return the licenses that were sold for a running cluster whose plan now orders none."""
        if not can_be_today(self.plan):
            return []
        return [price for price in self.lines if price.piece and price.piece.kind == "licences"]

    @property
    def _manual_lines(self) -> list[Price]:
        return [price for price in self.lines if price.piece is None]

    def _accepted_as(self, piece: Piece) -> Piece | None:
        """Return the accepted item for one in the design, even if its model was filled in later."""
        accepted_pieces = {price.piece for price in self.lines}
        for candidate in (piece, *unnamed_pieces(self.plan, piece)):
            if candidate in accepted_pieces:
                return candidate
        return None

    def _with_owned(self, line: Material) -> Material:
        piece = line.piece and self._accepted_as(line.piece)
        owned = sum(price.owned or 0 for price in self.lines if piece and price.piece == piece)
        if not owned:
            return line
        remark = f"Deduct the {owned} that the client already owns. {line.remark}"
        return replace(line, remark=remark.strip())

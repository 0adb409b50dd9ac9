"""Compares a plan's bill of materials with the hardware and licenses that the client accepted."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from math import ceil

from planner.core.formatting import TIMES, number
from planner.core.plan import Plan
from planner.offers.bill_of_materials import bill_of_materials
from planner.offers.materials import Material, in_group_order
from planner.offers.pieces import pieces
from planner.offers.schema import Piece, Price
from planner.offers.unnamed_pieces import unnamed_pieces


@dataclass(frozen=True)
class Sale:
    """A cluster's ``plan``, and the accepted price ``lines`` for it in the option ``key``."""

    plan: Plan
    lines: tuple[Price, ...]
    key: str

    @property
    def materials(self) -> tuple[Material, ...]:
        """Return the bill of materials, together with the items that only the proposal has."""
        added = (
            Material("Also in the proposal", each.name, count)
            for each in self._unlinked
            if not each.counts and (count := ceil(each.quantity[self.key]) - (each.owned or 0)) > 0
        )
        return in_group_order((*map(self._with_owned, bill_of_materials(self.plan)), *added))

    def differences(self) -> Iterator[str]:
        """Yield a sentence for each item whose number differs between the order and the design."""
        planned: Counter[Piece | None] = Counter()
        for piece, count in pieces(self.plan).items():
            planned[self._sold_as(piece)] += count
        sold = {e.piece: e for e in self.lines if e.piece and not (e.piece.lacks or e.piece.owned)}
        changed = set()
        for piece, line in sold.items():
            accepted = sum(e.quantity[self.key] for e in self.lines if e.piece == piece)
            if accepted != planned[piece]:
                changed.add(piece.kind)
                yield (
                    f"The client accepted {number(accepted)} {TIMES} {line.name}, but the design "
                    f"has {planned[piece] or 'none'} of these."
                )
        if self._unlinked:  # a line that was entered manually may cover anything
            return
        for each in bill_of_materials(self.plan):
            is_unsold = each.piece and not (each.piece.kind in changed or self._sold_as(each.piece))
            if is_unsold and each.quantity:
                yield f"The accepted order does not include {each.quantity} {TIMES} {each.item}."

    @property
    def _unlinked(self) -> list[Price]:
        return [each for each in self.lines if each.piece is None]

    def _sold_as(self, piece: Piece) -> Piece | None:
        """Return the accepted item for one in the design, which may have been named since."""
        sold = {each.piece for each in self.lines}
        return next((e for e in (piece, *unnamed_pieces(self.plan, piece)) if e in sold), None)

    def _with_owned(self, line: Material) -> Material:
        piece = line.piece and self._sold_as(line.piece)
        owned = sum(each.owned or 0 for each in self.lines if piece and each.piece == piece)
        if not owned:
            return line
        remark = f"Deduct the {owned} that the client already owns. {line.remark}"
        return replace(line, remark=remark.strip())

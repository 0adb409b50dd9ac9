"""Compares a plan's bill of materials with the hardware and licenses that the client accepted."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from math import ceil

from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import can_be_today, with_ownership
from planner.engine.core.text.formatting import TIMES, number
from planner.engine.core.workload.backup import Retention, sold_protection, sold_retention
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.license_materials import pack_lines
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack
from planner.engine.offers.materials import OWNED, Material, in_group_order, merge_identical
from planner.engine.offers.pieces import priced_quantities, switch_piece
from planner.engine.offers.published import OfferedBackup
from planner.engine.offers.same_product import counted_as_sold, sold_as
from planner.engine.offers.schema import Piece, Price, SidePurchase
from planner.engine.offers.switch_materials import switch_line
from planner.engine.offers.switch_sizes import least_size, ordered_size, own_size
from planner.engine.schema import Switch

NOT_ORDERED = "The accepted order does not include this item."
NOT_SOLD = "The accepted order does not include this item, so the client provides it."
BACKUP_KINDS = ("backup_server", "backup_licenses")


@dataclass(frozen=True)
class Sale:
    """A cluster's ``plan``, and the accepted price ``lines`` for it in the option ``key``.

    ``listed`` is the list of what was sold, and ``unsold`` has the kinds on it that the order
    lacks. Optional items are ``unconfirmed`` if the team recorded the acceptance, because only the
    signed order form shows the selection. ``backup`` is the one that was offered.
    """

    plan: Plan
    lines: tuple[Price, ...]
    key: str
    listed: tuple[Material, ...]
    unconfirmed: tuple[Price, ...] = ()
    unsold: Collection[SidePurchase] = ()
    backup: OfferedBackup | None = None
    other_differences: tuple[str, ...] = ()  # in the purchases that have no piece

    @property
    def materials(self) -> tuple[Material, ...]:
        """Return the list without the hardware and licenses that the client already owns."""
        lines = self._as_materials(self._unplanned_licenses)
        listed_packs = set()
        for line in self._designed_materials:
            if line.supplies in self.unsold and line.group != OWNED:
                is_agreed = self.backup and line.supplies in BACKUP_KINDS
                lines.append(replace(line, remark=NOT_SOLD if is_agreed else NOT_ORDERED))
            elif line.piece is None or not is_pack(line.piece):
                lines.append(self._with_owned(line))
            elif line.piece not in listed_packs:
                listed_packs.add(line.piece)
                lines += self._license_packs(line.piece)
        return in_group_order(lines)

    @property
    def goods(self) -> list[Material]:
        """Return the lines that have to be ordered."""
        lines = (line for line in self.materials if line.group != OWNED)
        return [line for line in lines if line.supplies not in self.unsold]

    @cached_property
    def _smaller_switches(self) -> dict[str, Piece]:
        """Return each switch that was sold smaller than designed, but has room for its cables."""
        sold: Counter[Piece | None] = Counter()
        for price in self.lines:
            if price.piece and price.piece.kind == "switch" and not price.piece.owned:
                sold[price.piece] += round(price.quantity.get(self.key, 0))
        smaller = {}
        for switch in self._new_switches:
            unnamed = replace(switch, model=None)
            sizings = (least_size, own_size, ordered_size)
            fitting = [switch_piece(self.plan, unnamed, sizing) for sizing in sizings]
            if piece := next((piece for piece in fitting if sold[piece]), None):
                sold[piece] -= 1
                if piece != fitting[-1]:
                    smaller[switch.name] = piece
        return smaller

    @property
    def _new_switches(self) -> list[Switch]:
        return [switch for switch in with_ownership(self.plan).switches if not switch.owned]

    @cached_property
    def _designed_materials(self) -> Sequence[Material]:
        """Return the list with the smaller switches as they were sold."""
        if not self._smaller_switches:
            return self.listed
        others = (line for line in self.listed if line.group != "Switches")
        return [*merge_identical(self._switch_lines()), *others]

    def _switch_lines(self) -> Iterator[Material]:
        for switch in self._new_switches:
            piece = switch_piece(self.plan, switch)
            if not piece.model:
                piece = self._smaller_switches.get(switch.name, piece)
            yield switch_line(self.plan, piece, switch)

    @property
    def _planned_counts(self) -> Mapping[Piece, float]:
        """Return the design's quantities, each under the item that was sold for it."""
        quantities = dict(priced_quantities(self.plan))
        for name, sold in self._smaller_switches.items():
            designed = switch_piece(self.plan, self.plan.switch_by_name[name.casefold()])
            quantities[designed] = quantities.get(designed, 0) - 1
            quantities[sold] = quantities.get(sold, 0) + 1
        return counted_as_sold(self.plan, quantities, self._pieces)

    def _license_packs(self, piece: Piece) -> Iterator[Material]:
        """Yield a license's packs as they were sold, without those that the client owns."""
        lines = [line for line in self.lines if line.piece == piece]
        accepted = sum(line.quantity.get(self.key, 0) for line in lines)
        deducted = accepted - sum(line.to_buy(self.key) for line in lines)
        packs = priced_quantities(self.plan)[piece]
        if accepted == ceil(packs):
            packs = accepted
        note = ""
        if deducted:
            cores = number(deducted * CORES_IN_A_PACK)
            note = f"The proposal deducts {cores} cores that the client already owns."
        cluster = dict(clusters_of(self.plan))[piece.cluster]
        for line in pack_lines(cluster, replace(piece, cluster=""), max(0, packs - deducted), note):
            yield replace(line, cluster=piece.cluster, piece=piece)

    @property
    def unconfirmed_materials(self) -> list[Material]:
        return self._as_materials(self.unconfirmed)

    def _as_materials(self, prices: Iterable[Price]) -> list[Material]:
        counts = ((price.name, ceil(price.to_buy(self.key))) for price in prices)
        return [Material("Also in the proposal", name, count) for name, count in counts if count]

    def differences(self) -> Iterator[str]:
        """Yield a sentence for each item whose number differs between the order and the design."""
        planned_counts = self._planned_counts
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
            if accepted not in (planned_counts[piece], ceil(planned_counts[piece])):
                reported_kinds.add(piece.kind)
                yield miscount(line, accepted, planned_counts[piece])
        # A manual line may cover anything unless it says what it supplies.
        if all(line.supplies for line in self._manual_lines):
            yield from self._describe_missing_items(reported_kinds)
        yield from self._backup_differences()
        yield from self.other_differences

    def _backup_differences(self) -> Iterator[str]:
        planned, backup = sold_retention(self.plan), self.backup
        if backup is None:
            if planned:
                yield "The accepted order does not include a backup."
            return
        accepted = Retention(backup.days, backup.months)
        copy_site, immutable_days = sold_protection(self.plan)
        if planned != accepted:
            now = f"keeps {planned}" if planned else "has no backup"
            yield f"The client accepted {accepted}, but the design {now}."
        elif (bool(copy_site), immutable_days) != (backup.has_copy, backup.immutable_days or 0):
            yield "The backup's second copy or its immutability differs from the accepted order."

    def _describe_missing_items(self, reported_kinds: set[str]) -> Iterator[str]:
        """Yield a sentence for each item that only the design has.

        ``reported_kinds`` are skipped, so that replacing a server, for example, is one difference.
        """
        for material in self._designed_materials:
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

    @property
    def _pieces(self) -> set[Piece | None]:
        return {price.piece for price in self.lines}

    def _accepted_as(self, piece: Piece) -> Piece | None:
        return sold_as(self.plan, piece, self._pieces)

    def _with_owned(self, line: Material) -> Material:
        piece = line.piece and self._accepted_as(line.piece)
        owned = sum(price.owned or 0 for price in self.lines if piece and price.piece == piece)
        if not owned:
            return line
        remark = f"Deduct the {owned} that the client already owns. {line.remark}"
        return replace(line, remark=remark.strip())


def miscount(line: Price, accepted: float, planned: float) -> str:
    return (
        f"The client accepted {number(accepted)} {TIMES} {line.name}, but the design has "
        f"{planned or 'none'} of these."
    )
